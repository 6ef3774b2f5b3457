"""The client of frozen-server.test.ts with ClickHouse. Arguments: HOST:PORT TIMEOUT_MS idle|busy

Its operation timeout is a third of its session timeout, as by default.
"""

import sys
import time

import chdb

address, timeout_ms, load = sys.argv[1:]
host, port = address.split(":")
config = f"clickhouse-{load}.xml"
with open(config, "w") as file:
    file.write(
        f"<clickhouse><zookeeper><node><host>{host}</host><port>{port}</port></node>"
        f"<session_timeout_ms>{timeout_ms}</session_timeout_ms>"
        f"<operation_timeout_ms>{int(timeout_ms) // 3}</operation_timeout_ms>"
        "</zookeeper><keeper_map_path_prefix>/maps</keeper_map_path_prefix></clickhouse>"
    )
connection = chdb.connect(":memory:?config-file=" + config)
connection.query(f"create table map (k UInt64, v String) engine=KeeperMap('/{load}') primary key k")
QUERY = "select v from map where k = 1"
connection.query(QUERY)
print("ready", flush=True)
while True:
    if load == "busy":
        connection.query(QUERY)
    time.sleep(1)
