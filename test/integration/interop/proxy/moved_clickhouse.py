"""Inserts into a KeeperMap table of ClickHouse's engine. See proxy-clients.test.ts."""

import select
import sys

import chdb

hosts, path = sys.argv[1:]
NODE = "<node><host>%s</host><port>%s</port></node>"
nodes = "".join(NODE % tuple(host.split(":")) for host in hosts.split(","))
with open("clickhouse.xml", "w", encoding="utf-8") as file:
    file.write(f"<clickhouse><zookeeper>{nodes}</zookeeper>")
    file.write(f"<keeper_map_path_prefix>{path}</keeper_map_path_prefix></clickhouse>")
connection = chdb.connect(":memory:?config-file=clickhouse.xml")


def run(query):
    return connection.query(query).bytes().decode()


def session_count():
    return int(run("select value from system.events where event = 'ZooKeeperInit'"))


run("create table km (k UInt64, v String) engine=KeeperMap('/km') primary key k")
first = session_count()
print("ready", flush=True)
failures = writes = 0
while not select.select([sys.stdin], [], [], 0.1)[0]:
    try:
        run(f"insert into km settings keeper_map_strict_mode=1 values ({writes + failures}, 'x')")
        writes += 1
    except RuntimeError:
        failures += 1
differences = abs(int(run("select count() from km")) - writes)
print(session_count() - first, failures, writes, differences, flush=True)
