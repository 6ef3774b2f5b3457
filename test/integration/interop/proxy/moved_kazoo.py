"""Writes a znode under a DataWatch of kazoo. See proxy-clients.test.ts."""

import select
import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

hosts, path = sys.argv[1:]
zk = KazooClient(hosts)
zk.start()
changes = []
versions = []
zk.add_listener(changes.append)
zk.create(path, ephemeral=True)
zk.DataWatch(path, lambda data, stat: versions.append(stat.version))
print("ready", flush=True)
failures = writes = 0
while not select.select([sys.stdin], [], [], 0.01)[0]:
    try:
        writes = zk.set(path, b"", writes).version
    except KazooException:
        failures += 1
deadline = time.monotonic() + 5
while versions[-1] != writes and time.monotonic() < deadline:
    time.sleep(0.05)
print(len(changes), failures, writes, abs(versions[-1] - writes), flush=True)
