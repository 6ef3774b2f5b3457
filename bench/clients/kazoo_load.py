"""Benchmarks kazoo. The output and the arguments, except the first, are those of node.ts.

Usage: kazoo_load.py HOSTS OPERATION OUTSTANDING SECONDS
"""

import sys
import time
from collections import deque

from kazoo.client import KazooClient

HOSTS, OPERATION, OUTSTANDING, SECONDS = sys.argv[1:]
PATH = "/bench"
DATA = b"x" * 1024
WARM_UP = 6.0


def main():
    zk = KazooClient(HOSTS)
    zk.start()
    call = (lambda: zk.get_async(PATH)) if OPERATION == "get" else (lambda: zk.set_async(PATH, DATA))
    latencies = []
    under_way = deque()
    begin = time.perf_counter() + WARM_UP
    end = begin + float(SECONDS)
    processor = None
    while True:
        now = time.perf_counter()
        if processor is None and now >= begin:
            processor = time.process_time()
        if now >= end:
            break
        under_way.append((now, call()))
        if len(under_way) == int(OUTSTANDING):
            started, result = under_way.popleft()
            result.get()
            if started >= begin:
                latencies.append((time.perf_counter() - started) * 1000)
    used = time.process_time() - processor
    latencies.sort()
    count = len(latencies)
    print(
        count / float(SECONDS),
        latencies[count // 2],
        latencies[count * 99 // 100],
        used * 1e6 / count,
    )


main()
