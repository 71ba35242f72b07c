#!/usr/bin/env python3
"""What a repair costs when a few of many small rows differ. `Tools/bench --repair` runs it.

Three nodes hold every row, one row a partition. Node 3 is down, without hints, while some rows are overwritten. CPU is
the user and system time of all three nodes' processes. Clients' latency is measured in further repairs, so that their
reads do not count as the repair's CPU."""

import argparse
import fcntl
import json
import math
import os
import random
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bars import Bar, run_benchmark
from bulk_data import write_rows
from cassandra import ConsistencyLevel
from cluster import Cluster, address, expect, wait_until
from filling import BURNER
from latte import Latte
from pairs import Cassandra
from strict_load import session

NODES = [1, 2, 3]
STALE = 3
VALUE_BYTES = 32
# The table that latte's kv.rn reads.
INSERT = "INSERT INTO latte.kv (key, value) VALUES (?, ?)"
CONFIGURATION = "recovery: {hinted_handoff_enabled: false, auto_repair_enabled: false}\n"
CASSANDRA_CONFIGURATION = "hinted_handoff_enabled: false\nwrite_request_timeout: 15000ms\n"
# Cassandra's node N has the IP address of node BASE + N.
BASE = 100
JMX = 7100
QUIET_CORES = 0.1
BAR_CPU = 0.5
BAR_SENT = 1.5
BAR_P99 = 2.0


@dataclass
class Cost:
    seconds: float
    cpu: float

    def __str__(self) -> str:
        return f"{self.cpu:.2f} s of CPU in {self.seconds:.1f} s"


def cost(system: Cluster | Cassandra, work: Callable[[], object]) -> Cost:
    cpu = system.cpu_seconds()
    began = time.monotonic()
    work()
    return Cost(time.monotonic() - began, system.cpu_seconds() - cpu)


def idle_cost(system: Cluster | Cassandra, seconds: float) -> Cost:
    return cost(system, lambda: time.sleep(seconds))


def settle(system: Cluster | Cassandra) -> None:
    """Gives the background work after a load or a restart up to two minutes to end."""
    for _ in range(60):
        if idle_cost(system, 2).cpu < 2 * QUIET_CORES:
            return
    print("  the nodes are still busy; measuring anyway", flush=True)


def load(nodes: list[int], rows: int) -> None:
    values = random.Random(0)
    began = time.monotonic()
    with session(nodes, ConsistencyLevel.ALL) as opened:
        opened.execute("CREATE KEYSPACE latte WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
        opened.execute("CREATE TABLE latte.kv (key bigint PRIMARY KEY, value blob)")
        write_rows(opened, INSERT, ((key, values.randbytes(VALUE_BYTES)) for key in range(rows)))
    print(f"  loaded {rows:,} rows in {time.monotonic() - began:.0f} s", flush=True)


def overwrite(node: int, arguments: argparse.Namespace, seed: int) -> dict[int, bytes]:
    values = random.Random(seed)
    changes = {key: values.randbytes(VALUE_BYTES) for key in values.sample(range(arguments.rows), arguments.differing)}
    with session(node, ConsistencyLevel.QUORUM) as opened:
        write_rows(opened, INSERT, changes.items())
    return changes


def expect_changes(node: int, changes: dict[int, bytes]) -> None:
    """The other nodes must be down."""
    with session(node) as opened:
        select = opened.prepare("SELECT value FROM latte.kv WHERE key = ?")
        right = sum(opened.execute(select, (key,)).one() == (value,) for key, value in changes.items())
    expect(right == len(changes), f"the stale node has only {right} of {len(changes)} changed rows after the repair")
    print(f"  the stale node alone has all {right:,} changed rows at ONE", flush=True)


def make_stale(cluster: Cluster, arguments: argparse.Namespace, seed: int) -> dict[int, bytes]:
    cluster.stop(STALE)
    cluster.wait_for_views([1, 2], [1, 2])
    changes = overwrite(1, arguments, seed)
    cluster.start(STALE)
    cluster.wait_for_views(NODES, NODES)
    settle(cluster)
    return changes


def repair(cluster: Cluster) -> Any:
    options = ("--json", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
    done = cluster.run("repair", "latte", "kv", *options, seconds=3600)
    expect(done.returncode == 0, f"marquee repair exited {done.returncode}: {done.stdout}{done.stderr}")
    return json.loads(done.stdout)


def read_p99(latte: Latte, arguments: argparse.Namespace, seconds: float) -> float:
    options = ["-r", arguments.rate, "-P", f"rows={arguments.rows}"]
    report = latte.run("kv.rn", "read", f"{max(1000, round(seconds * 1000))}ms", 64, options=options)
    expect(report["errors"] == 0, f"{report['errors']} reads failed")
    return float(report["p99_ms"])


def p99_ratio(cluster: Cluster, latte: Latte, arguments: argparse.Namespace, repairing: Cost) -> float:
    """Reads for as long as a repair takes: during one, then beside busy loops that use as much CPU."""
    with ThreadPoolExecutor(1) as pool:
        report = pool.submit(repair, cluster)
        during = read_p99(latte, arguments, repairing.seconds)
        report.result()
    settle(cluster)
    cores = repairing.cpu / repairing.seconds
    count = math.floor(cores) + 1
    burners = [subprocess.Popen([sys.executable, "-c", BURNER, str(cores / count)]) for _ in range(count)]
    try:
        beside = read_p99(latte, arguments, repairing.seconds)
    finally:
        for burner in burners:
            burner.kill()
            burner.wait()
    print(
        f"  p99 of {arguments.rate} reads/s at QUORUM: {during:.2f} ms during a repair, "
        f"{beside:.2f} ms beside a load of {cores:.2f} cores",
        flush=True,
    )
    return during / beside


def measure_marquee(directory: Path, arguments: argparse.Namespace) -> tuple[Cost, list[Bar]]:
    print("Marquee", flush=True)
    cluster = Cluster(directory / "cluster", len(NODES), CONFIGURATION)
    latte = Latte(arguments.peers, directory, [address(node) for node in NODES], "QUORUM")
    report: dict[str, int] = {}
    ratios = []
    try:
        cluster.up()
        load(NODES, arguments.rows)
        changes = make_stale(cluster, arguments, seed=1)
        repairing = cost(cluster, lambda: report.update(repair(cluster)))
        print(f"  marquee repair: {repairing}; idle: {idle_cost(cluster, repairing.seconds)}")
        print(
            f"  {report['rows_compared']:,} rows compared, {report['rows_differing']:,} found to differ "
            f"of {len(changes):,} changed, {report['rows_sent']:,} sent; {report['bytes_sent']:,} bytes sent"
        )
        for node in (1, 2):
            cluster.stop(node)
        expect_changes(STALE, changes)
        for node in (1, 2):
            cluster.start(node)
        for number in range(arguments.rounds):
            make_stale(cluster, arguments, seed=2 + number)
            ratios.append(p99_ratio(cluster, latte, arguments, repairing))
    finally:
        cluster.down()
    bars = [Bar("rows sent, over the rows that differ", report["rows_sent"] / len(changes), BAR_SENT)]
    if ratios:
        bars.append(Bar("p99 during a repair, over that beside an equal CPU load", statistics.median(ratios), BAR_P99))
    return repairing, bars


def flush(cassandra: Cassandra, nodes: list[int]) -> None:
    """Flushes the memtables, and waits for the compactions that follow."""

    def is_compacted() -> bool:
        reports = (cassandra._peer("nodetool", node, "compactionstats") for node in nodes)
        return all(re.search(r"pending tasks:?\s+0\b", report) for report in reports)

    for node in nodes:
        cassandra._peer("nodetool", node, "flush")
    wait_until(is_compacted, 600, "Cassandra's compactions end")


def wait_for_cassandra(cassandra: Cassandra, nodes: list[int]) -> None:
    """Until each of `nodes` sees as many nodes up."""

    def agree() -> bool:
        reports = (cassandra._peer("nodetool", node, "status") for node in nodes)
        return all(len(re.findall("^UN", report, re.MULTILINE)) == len(nodes) for report in reports)

    wait_until(agree, 180, f"Cassandra's nodes {nodes} are up")


def measure_cassandra(directory: Path, arguments: argparse.Namespace) -> Cost:
    print("Cassandra", flush=True)
    cassandra = Cassandra(arguments.peers, directory / "cassandra", len(NODES), BASE, JMX)
    (directory / "cassandra.yaml").write_text(CASSANDRA_CONFIGURATION)
    cassandra.environment["PEER_YAML"] = str(directory / "cassandra.yaml")

    def full_repair() -> None:
        cassandra._peer("nodetool", 1, "repair", "-full", "latte", "kv")

    try:
        cassandra.up()
        wait_for_cassandra(cassandra, NODES)
        load([BASE + node for node in NODES], arguments.rows)
        flush(cassandra, [STALE])
        cassandra._peer("kill", STALE)
        changes = overwrite(BASE + 1, arguments, seed=1)
        cassandra._peer("start", STALE)
        wait_for_cassandra(cassandra, NODES)
        flush(cassandra, NODES)
        settle(cassandra)
        repairing = cost(cassandra, full_repair)
        settle(cassandra)
        print(f"  nodetool repair -full: {repairing}; idle: {idle_cost(cassandra, repairing.seconds)}", flush=True)
        print(f"  again, with warm JVMs and no differences: {cost(cassandra, full_repair)}", flush=True)
        for node in (1, 2):
            cassandra._peer("kill", node)
        wait_for_cassandra(cassandra, [STALE])
        expect_changes(BASE + STALE, changes)
    finally:
        cassandra.down()
    return repairing


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", type=os.path.abspath, required=True, help="the folder of latte/ and cassandra/")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--differing", type=int, help="rows that the stale node misses (default: 0.1%%)")
    parser.add_argument("--rounds", type=int, default=3, help="repairs under client load; 0 needs no latte")
    parser.add_argument("--rate", type=int, default=1000, help="the clients' reads a second")
    parser.add_argument("--against-cassandra", action="store_true")
    parser.add_argument("--lock", type=Path, default="/tmp/cassandra.lock", help="held while Cassandra runs")
    arguments = parser.parse_args()
    arguments.differing = arguments.differing or max(1, arguments.rows // 1000)
    for needed, program in ((arguments.rounds, "latte/latte"), (arguments.against_cassandra, "cassandra/lib")):
        if needed and not Path(arguments.peers, program).exists():
            parser.error(f"{program} is not in {arguments.peers}; MARQUEE_PEERS names another folder")

    def measure(directory: Path) -> list[Bar]:
        ours, bars = measure_marquee(directory, arguments)
        if arguments.against_cassandra:
            with arguments.lock.open("w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                theirs = measure_cassandra(directory, arguments)
            bars.append(Bar("CPU of the repair, over Cassandra's", ours.cpu / theirs.cpu, BAR_CPU))
        return bars

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
