#!/usr/bin/env python3
"""How soon a dropped table's disk space is free, compared with the time that loading it took.

`Tools/bench --dropping` runs it, on one node."""

import argparse
import os
import sys
import time
from pathlib import Path

from bars import Bar, run_benchmark
from bulk_data import disk_bytes, write_rows
from cluster import Cluster, wait_until
from strict_load import KEYSPACE, session

VALUE_BYTES = 16
BATCH_ROWS = 100


def load_and_drop(cluster: Cluster, arguments: argparse.Namespace) -> list[Bar]:
    with session() as opened:
        opened.execute(KEYSPACE % 1)
        opened.execute("CREATE TABLE t.rows (p int, c int, v blob, PRIMARY KEY (p, c))")
        empty = disk_bytes(cluster, 1)
        rows = ((*divmod(n, arguments.partition_rows), os.urandom(VALUE_BYTES)) for n in range(arguments.rows))
        cpu = cluster.cpu_seconds()
        began = time.monotonic()
        write_rows(opened, "INSERT INTO t.rows (p, c, v) VALUES (?, ?, ?)", rows, BATCH_ROWS)
        loading = time.monotonic() - began
        size = disk_bytes(cluster, 1) - empty
        print(
            f"loaded {arguments.rows:,} rows in partitions of {arguments.partition_rows}: {size / 1e6:.1f} MB, "
            f"{loading:.1f} s, {cluster.cpu_seconds() - cpu:.1f} s of the node's CPU",
            flush=True,
        )
        cpu = cluster.cpu_seconds()
        began = time.monotonic()
        opened.execute("DROP TABLE t.rows")
        patience = round(max(30, 3 * loading))
        wait_until(lambda: disk_bytes(cluster, 1) - empty <= size / 10, patience, "90% of the space is free")
        dropping = time.monotonic() - began
    print(f"90% of the space was free {dropping:.1f} s after DROP, for {cluster.cpu_seconds() - cpu:.1f} s of CPU")
    return [Bar("time to free the space, over the time to load", dropping / loading, 1)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--partition-rows", type=int, default=100, help="rows in one partition")
    arguments = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        # A snapshot would keep the table's files for a day.
        cluster = Cluster(directory / "cluster", nodes=1, configuration="snapshots: {auto_snapshot: false}\n")
        try:
            cluster.up()
            return load_and_drop(cluster, arguments)
        finally:
            cluster.down()

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
