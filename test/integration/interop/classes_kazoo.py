"""kazoo's classes, driven by recipe-classes.test.ts with the lines of ClassesCurator.java.

Usage: classes_kazoo.py HOSTS
"""

import sys
import threading

from kazoo.client import KazooClient

zk = KazooClient(sys.argv[1], timeout=30.0)
zk.start(timeout=60)
leave = {}


def elect(path):
    elected, done = threading.Event(), threading.Event()

    def lead():
        elected.set()
        done.wait()

    threading.Thread(target=zk.Election(path, "other").run, args=(lead,), daemon=True).start()
    elected.wait()
    return done.set


def enter(kind, path):
    if kind == "Election":
        return elect(path)
    if kind == "Barrier":
        zk.Barrier(path).create()
        return zk.Barrier(path).remove
    if kind == "DoubleBarrier":
        barrier = zk.DoubleBarrier(path, 2)
        barrier.enter()
        return barrier.leave
    if kind == "Party":
        party = zk.Party(path, "other")
        party.join()
        return party.leave
    if kind == "LockingQueue":
        queue = zk.LockingQueue(path)
        queue.get()
        return queue.release
    lock = getattr(zk, kind)(path)
    lock.acquire()
    return lock.release


def run(verb, kind, path, text=""):
    if verb == "enter":
        leave[path] = enter(kind, path)
    elif verb == "leave":
        leave.pop(path)()
    elif verb == "pass":
        zk.Barrier(path).wait()
    elif verb == "put":
        getattr(zk, kind)(path).put(text.encode())
    elif verb == "take":
        queue = getattr(zk, kind)(path)
        data = queue.get()
        if kind == "LockingQueue":
            assert queue.consume()
        return data.decode()
    elif verb == "add":
        return (zk.Counter(path) + int(text)).post_value
    else:
        return ",".join(sorted(zk.Party(path)))
    return "ok"


for line in sys.stdin:
    print(run(*line.split()), flush=True)
