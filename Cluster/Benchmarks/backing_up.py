#!/usr/bin/env python3
"""What backups cost on three nodes: the target's size, memory, a write's CPU, and the writes lost with a cluster.

`Tools/bench --backups` runs it."""

import argparse
import os
import signal
import statistics
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import backups
from bars import Bar, run_benchmark
from bulk_data import write_rows
from cassandra import ConsistencyLevel
from cluster import Cluster, wait_until
from latte import Latte
from strict_load import KEYSPACE, session

VALUE_BYTES = 996
ROW_BYTES = VALUE_BYTES + 4
NODES = (1, 2, 3)


@contextmanager
def running(directory: Path, configuration: str = "") -> Iterator[Cluster]:
    cluster = Cluster(directory, len(NODES), configuration)
    try:
        cluster.up()
        yield cluster
    finally:
        cluster.down()


def back_up(cluster: Cluster, target: Path) -> int:
    """Returns the node's peak anonymous memory, less what stays afterwards: the store's caches and indexes."""
    began, peak = time.monotonic(), 0
    process = backups.start(cluster, "create", "--to", target)
    while process.poll() is None:
        peak = max(peak, cluster.anonymous_bytes(1))
        time.sleep(0.05)
    result = backups.finish(process)
    rest: int = cluster.anonymous_bytes(1)
    print(
        f"{result['backups'][0]['rows']:,} rows: {time.monotonic() - began:.1f} s, "
        f"{result['uploaded_bytes']:,} bytes uploaded, at most {peak >> 20} MiB of memory, then {rest >> 20}",
        flush=True,
    )
    return peak - rest


def sizes(directory: Path, megabytes: int) -> list[Bar]:
    """Random bytes, which do not compress. The caches are small, so that a tenth of the rows fills them."""
    rows, peaks = megabytes * 1_000_000 // ROW_BYTES, []
    with running(directory / "cluster", "memory: {block_cache_mib: 8, row_cache_mib: 8}\n") as cluster:
        with session(list(NODES), ConsistencyLevel.ALL) as opened:
            opened.execute(KEYSPACE % 3)
            opened.execute("CREATE TABLE t.rows (k int PRIMARY KEY, v blob)")
        for keys in (range(rows // 10), range(rows // 10, rows)):
            with session(list(NODES), ConsistencyLevel.ALL) as opened:
                values = ((k, os.urandom(VALUE_BYTES)) for k in keys)
                write_rows(opened, "INSERT INTO t.rows (k, v) VALUES (?, ?)", values, batch_rows=40)
            # jemalloc keeps freed pages for ten seconds, so it would add less to a short backup than to a long one.
            os.environ["MALLOC_CONF"] = "dirty_decay_ms:0"
            cluster.stop(1)
            cluster.start(1)
            del os.environ["MALLOC_CONF"]
            target = directory / f"target-{keys.stop}"
            peaks.append(back_up(cluster, target))
        first = backups.folder_bytes(target)
        back_up(cluster, target)
        second = backups.folder_bytes(target) - first
    with running(directory / "restored") as cluster:
        began = time.monotonic()
        backups.run(cluster, "restore", "--from", target)
        print(f"restored onto three nodes in {time.monotonic() - began:.1f} s", flush=True)
    return [
        Bar("the backup's size, over the live rows'", first / (rows * ROW_BYTES), 1.1),
        Bar(f"a second backup ({second:,} bytes), in percent of the first", 100 * second / first, 1),
        Bar("the backup's own memory, over that for a tenth of the rows", peaks[1] / peaks[0], 1.25),
    ]


def write_cost(directory: Path, peers: Path, is_continuous: bool, seconds: int) -> tuple[float, float]:
    """Returns microseconds of all nodes' CPU for a write at QUORUM, and the seconds lost when all nodes are killed."""
    target = directory / "target"
    with running(directory, f"backup: {{target: {target}, test_interval_s: 0}}\n" * is_continuous) as cluster:
        latte = Latte(peers, directory, ["127.0.0.1"], "QUORUM")
        latte.prepare("kv.rn", 3)
        if is_continuous:
            loaded = time.time()
            wait_until(lambda: backups.restorable() > loaded, 120, "the load is shipped")
        cpu = cluster.cpu_seconds()
        report = latte.run("kv.rn", "write", f"{seconds}s", 128)
        cost = (cluster.cpu_seconds() - cpu) / report["operations"] * 1e6
        if not is_continuous:
            return cost, 0
        killed = time.time()
        for node in NODES:
            os.kill(cluster.pid(node), signal.SIGKILL)
    with running(directory / "reader") as cluster:
        return cost, killed - backups.run(cluster, "list", "--from", target)["windows"][-1]["to_ms"] / 1000


def writes(directory: Path, arguments: argparse.Namespace) -> list[Bar]:
    ratios, losses = [], []
    for number in range(arguments.rounds):
        plain, _ = write_cost(directory / f"plain-{number}", arguments.peers, False, arguments.seconds)
        logged, lost = write_cost(directory / f"logged-{number}", arguments.peers, True, arguments.seconds)
        print(f"a write: {plain:.1f} us, and {logged:.1f} with continuous backup; {lost:.1f} s lost", flush=True)
        ratios.append(logged / plain)
        losses.append(lost)
    return [
        Bar("a write's CPU with continuous backup, over that without (median)", statistics.median(ratios), 1.1),
        Bar("seconds of writes lost with the whole cluster (worst)", max(losses), 15),
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", type=Path, required=True)
    parser.add_argument("--only", choices=["sizes", "writes"])
    parser.add_argument("--megabytes", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=20, help="of writes in each round")
    arguments = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        bars = [] if arguments.only == "writes" else sizes(directory, arguments.megabytes)
        return bars if arguments.only == "sizes" else bars + writes(directory, arguments)

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
