"""The client of frozen-server.test.ts with kazoo. Arguments: HOST:PORT TIMEOUT_MS idle|busy"""

import sys
import time

from kazoo.client import KazooClient

hosts, timeout_ms, load = sys.argv[1:]
zk = KazooClient(hosts, timeout=int(timeout_ms) / 1000)
zk.start(timeout=60)
print("ready", flush=True)
while True:
    if load == "busy":
        zk.exists_async("/")
    time.sleep(1)
