"""Pipelines writes through kazoo. See leader-crashes.ts for the protocol."""

import collections
import sys
import threading
import time

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException

IN_FLIGHT = 20
WRITES = 200


class Round:
    def __init__(self, hosts, path):
        self.zk = KazooClient(hosts, timeout=30)
        self.path = path
        self.losses = self.acknowledged = self.failed = self.disordered = self.last_version = 0
        self.is_stopped = False

    def run(self):
        self.zk.start()
        self.zk.add_listener(self.on_state)
        self.zk.create(self.path)
        writer = threading.Thread(target=self.write)
        writer.start()
        self.await_writes()
        print("ready", flush=True)
        sys.stdin.readline()
        self.await_writes()
        self.is_stopped = True
        writer.join()
        version = self.zk.set(self.path, b"").version - 1
        print(self.losses, 0, self.acknowledged, self.failed, self.disordered, version, flush=True)
        self.zk.stop()
        self.zk.close()

    def on_state(self, state):
        self.losses += state != KazooState.CONNECTED

    def await_writes(self):
        wanted = self.acknowledged + WRITES
        while self.acknowledged < wanted:
            time.sleep(0.005)

    def write(self):
        results = collections.deque()
        while results or not self.is_stopped:
            while len(results) < IN_FLIGHT and not self.is_stopped:
                results.append(self.zk.set_async(self.path, bytes(100)))
            if results:
                self.take(results.popleft())

    def take(self, result):
        try:
            version = result.get().version
        except KazooException:
            self.failed += 1
            return
        self.disordered += version <= self.last_version
        self.last_version = version
        self.acknowledged += 1


for line in iter(sys.stdin.readline, ""):
    Round(*line.split()).run()
