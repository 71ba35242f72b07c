"""The store on three nodes at QUORUM, in turns with the last release. `Tools/bench --peers --last-release` runs it."""

import argparse
import os
import statistics
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import cluster as harness
import conditional
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect
from latte import Latte
from pairs import IN_FLIGHT

KEYS, TRANSACTION_KEYS = 100_000, 10_000
# A machine's speed drifts within seconds, so each pair is the sum of several short turns.
TURNS = 4
# The script, its function, and the operations of a pair.
WORKLOADS = {
    "point write": ("kv.rn", "write", 100_000),
    "point read": ("kv.rn", "read", 100_000),
    "conditional write": (conditional.SCRIPT, "run", 20_000),
}


@dataclass
class Side:
    cluster: Cluster
    latte: Latte

    def select(self, script: str) -> None:
        self.latte.rows = KEYS if script == "kv.rn" else TRANSACTION_KEYS

    def cpu_seconds(self, script: str, function: str, first: int, operations: int) -> float:
        """Summed over the nodes."""
        self.select(script)
        before: float = self.cluster.cpu_seconds()
        errors = self.latte.run(script, function, operations, IN_FLIGHT, options=["--start-cycle", first])["errors"]
        expect(errors == 0, f"{errors} operations failed")
        return float(self.cluster.cpu_seconds()) - before


@contextmanager
def running(directory: Path, peers: str, binary: Path, network: str) -> Iterator[Side]:
    harness.MARQUEE = binary
    harness.NETWORK = network
    directory.mkdir()
    latte = Latte(peers, directory, [address(node) for node in (1, 2, 3)], "QUORUM")
    side = Side(Cluster(directory / "cluster", 3), latte)
    try:
        side.cluster.up()
        for script in ("kv.rn", conditional.SCRIPT):
            side.select(script)
            latte.prepare(script, 3)
        yield side
    finally:
        harness.MARQUEE = binary
        side.cluster.down()


def pair_us(sides: list[Side], script: str, function: str, operations: int) -> list[float]:
    costs = [0.0, 0.0]
    count = operations // TURNS
    if script == conditional.SCRIPT:
        # Resets the versions, so that every update applies.
        for side in sides:
            side.select(script)
            side.latte.load(script)
    for turn in range(TURNS):
        for index in (turn % 2, 1 - turn % 2):
            costs[index] += sides[index].cpu_seconds(script, function, turn * count, count) / operations * 1e6
    return costs


def measure(directory: Path, peers: str, pairs: int) -> list[Bar]:
    with (
        running(directory / "new", peers, harness.MARQUEE, "127.0.1") as current,
        running(directory / "old", peers, Path(os.environ["MARQUEE_LAST_RELEASE"]), "127.0.2") as released,
    ):
        rounds = [
            {name: pair_us([current, released], *workload) for name, workload in WORKLOADS.items()}
            for _ in range(pairs)
        ]
    bars = []
    for name in WORKLOADS:
        costs = [one[name] for one in rounds]
        print(f"{name}, µs: " + ", ".join(f"{new:.1f} against {old:.1f}" for new, old in costs))
        ratio = statistics.median(new / old for new, old in costs)
        bars.append(Bar(f"{name}, CPU over the last release's", ratio, 1))
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True, help="the folder that holds latte/")
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, arguments.peers, arguments.pairs)))
