"""What indexes and counters cost on one node, in turns with a warmed Cassandra.

`Tools/bench --peers --indexes` runs it. CPU is user and system time of the server, divided by operations."""

import argparse
import statistics
import sys
from dataclasses import dataclass
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import Cluster, address, expect
from latte import Latte
from pairs import IN_FLIGHT, Cassandra, paired

SCRIPT = Path(__file__).with_name("indexes.rn")
FUNCTIONS = {"write": "indexed write", "lookup": "index lookup", "increment": "counter increment"}
OPERATIONS = 30_000
ORACLE = 100


@dataclass
class Side:
    name: str
    server: Cluster | Cassandra
    latte: Latte

    def cpu_us(self, function: str, operations: int = OPERATIONS) -> float:
        before = self.server.cpu_seconds()
        report = self.latte.run(SCRIPT, function, operations, IN_FLIGHT)
        expect(report["errors"] == 0, f"{self.name}: {report['errors']} operations failed")
        return float(self.server.cpu_seconds() - before) / operations * 1e6


def operations(sides: list[Side], warming: int) -> list[Bar]:
    bars = []
    for function, what in FUNCTIONS.items():
        for side in sides:
            side.cpu_us(function, warming)
        rounds = paired(sides, 3, lambda side, function=function: side.cpu_us(function))
        ours, theirs = (statistics.median(figures) for figures in zip(*rounds, strict=True))
        print(f"{what}: {ours:.0f} CPU-us, Cassandra {theirs:.0f}", flush=True)
        bars.append(Bar(f"{what}, ours over Cassandra's", statistics.median(a / b for a, b in rounds), 0.5))
    return bars


def growth(side: Side) -> Bar:
    costs = []
    for rows in (100_000, 1_000_000):
        side.latte.rows = rows
        side.latte.load(SCRIPT)
        costs.append(statistics.median(side.cpu_us("lookup") for _ in range(5)))
        print(f"index lookup in {rows:,} rows: {costs[-1]:.0f} CPU-us", flush=True)
    return Bar("index lookup, a million rows over 100,000", costs[1] / costs[0], 2)


def measure(directory: Path, arguments: argparse.Namespace) -> list[Bar]:
    cluster = Cluster(directory / "marquee", nodes=1)
    cassandra = Cassandra(arguments.peers, directory / "cassandra", 1, ORACLE, 7_199)
    sides = [
        Side(name, server, Latte(arguments.peers, directory, [address(node)], "ONE"))
        for name, server, node in (("Marquee", cluster, 1), ("Cassandra", cassandra, ORACLE + 1))
    ]
    try:
        cluster.up()
        cassandra.up()
        for side in sides:
            side.latte.prepare(SCRIPT, 1)
        return [*operations(sides, arguments.warming), growth(sides[0])]
    finally:
        cassandra.down()
        cluster.down()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True)
    parser.add_argument("--warming", type=int, default=200_000, help="operations of each kind before it measures")
    arguments = parser.parse_args()
    return run_benchmark(lambda directory: measure(directory, arguments))


if __name__ == "__main__":
    sys.exit(main())
