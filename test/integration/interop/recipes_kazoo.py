"""Uses a recipe through kazoo. Run by recipes.test.ts.

It prints lines and reads a reply to each: `enter TOKEN`, `write TOKEN` and `leave TOKEN` as a
holder, and `took DATA` for a queue. It exits at the end of its input.

Usage: recipes_kazoo.py HOSTS RECIPE PATH
"""

import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, LockTimeout
from kazoo.retry import KazooRetry

HOSTS, RECIPE, PATH = sys.argv[1:]
WRITES = 4


def tell(line):
    print(line, flush=True)
    answer = sys.stdin.readline()
    if not answer:
        raise SystemExit(0)
    return answer.strip()


def token_of(zk, lock):
    return zk.retry(zk.exists, PATH + "/" + lock.node).czxid


def hold(token):
    if tell("enter %d" % token) == "stale":
        return
    for _ in range(WRITES):
        time.sleep(0.005)
        if tell("write %d" % token) == "stale":
            break
    tell("leave %d" % token)


def main():
    zk = KazooClient(HOSTS, timeout=4.0, connection_retry=KazooRetry(max_tries=-1, max_delay=0.5))
    zk.start()
    while True:
        try:
            if RECIPE == "queue":
                queue = zk.Queue(PATH)
                data = queue.get()
                if data is None:
                    time.sleep(0.01)
                    tell("idle")
                else:
                    tell("took " + data.decode())
            elif RECIPE == "semaphore":
                semaphore = zk.Semaphore(PATH, max_leases=2)
                semaphore.acquire(timeout=10)
                hold(0)
                semaphore.release()
            elif RECIPE == "election":
                election = zk.Election(PATH, "kazoo")
                election.run(lambda: hold(token_of(zk, election.lock)))
            else:
                lock = zk.Lock(PATH, "kazoo")
                lock.acquire(timeout=10)
                hold(token_of(zk, lock))
                lock.release()
        except (KazooException, LockTimeout, AttributeError) as error:
            tell("trouble " + type(error).__name__)
            time.sleep(0.1)


main()
