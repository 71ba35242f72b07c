"""Reading a map that has one live entry and thousands of dead ones. `Tools/bench --dead-elements` runs it.

The table has no grace period, and many other rows, so that sampling does not find the map. It is read once a second.
"""

import argparse
import statistics
import sys
import time
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import Cluster, address
from counts import Client, bigint

OTHER_ROWS, READS, PAIRS = 20_000, 10_000, 5
# Counted from the last write, which is before purging is allowed.
WAIT_SECONDS = 60
FRESH, EXPIRED, REMOVED, REPLACED = map(bigint, range(-4, 0))
HISTORIES = {"expired": EXPIRED, "removed": REMOVED, "replaced": REPLACED}


def write_histories(client: Client, nodes: int, entries: int) -> None:
    def run(statement: str, rows: list[list[bytes]]) -> None:
        client.run(client.prepare(statement), rows)

    def elements(key: bytes) -> list[list[bytes]]:
        return [[bigint(number), key] for number in range(entries)]

    client.query(f"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {nodes}}}")
    client.query("CREATE TABLE k.t (key bigint PRIMARY KEY, m map<bigint, text>) WITH gc_grace_seconds = 0")
    run("UPDATE k.t SET m[0] = 'other' WHERE key = ?", [[bigint(number)] for number in range(OTHER_ROWS)])
    run("UPDATE k.t USING TTL 1 SET m[?] = 'gone' WHERE key = ?", elements(EXPIRED))
    run("UPDATE k.t SET m[?] = 'gone' WHERE key = ?", elements(REMOVED) + elements(REPLACED))
    run("DELETE m[?] FROM k.t WHERE key = ?", elements(REMOVED))
    run("UPDATE k.t SET m = {} WHERE key = ?", [[REPLACED]])
    # A time to live keeps a row out of the row cache.
    run("UPDATE k.t USING TTL 9999 SET m[-1] = 'live' WHERE key = ?", [[key] for key in (FRESH, *HISTORIES.values())])


def measure(directory: Path, nodes: int, entries: int) -> list[Bar]:
    cluster = Cluster(directory, nodes)

    def read_seconds(key: bytes) -> float:
        before = cluster.cpu_seconds()
        client.run(select, [[key]] * READS)
        return float(cluster.cpu_seconds() - before)

    def ratio(key: bytes) -> float:
        return statistics.median(read_seconds(key) / read_seconds(FRESH) for _ in range(PAIRS))

    try:
        cluster.up()
        client = Client(address(1), "QUORUM")
        write_histories(client, nodes, entries)
        select = client.prepare("SELECT m FROM k.t WHERE key = ?")
        deadline = time.monotonic() + WAIT_SECONDS
        while time.monotonic() < deadline:
            client.run(select, [[key] for key in HISTORIES.values()])
            time.sleep(1)
        return [
            Bar(f"{name} entries, CPU of a read over a fresh map's", ratio(key), 3) for name, key in HISTORIES.items()
        ]
    finally:
        cluster.down()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--entries", type=int, default=5_000)
    arguments = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, arguments.nodes, arguments.entries)))
