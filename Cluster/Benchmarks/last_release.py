"""The store on three nodes at QUORUM, in turns with the last release. `Tools/bench --peers --last-release` runs it."""

import argparse
import os
import statistics
import sys
from pathlib import Path

import cluster as harness
import conditional
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect
from latte import Latte
from pairs import IN_FLIGHT

OPERATIONS, TRANSACTIONS, TRANSACTION_KEYS = 100_000, 20_000, 10_000


def costs_us(directory: Path, peers: str, binary: Path) -> dict[str, float]:
    """CPU per operation, summed over the nodes of a new cluster."""
    harness.MARQUEE = binary
    directory.mkdir()
    cluster = Cluster(directory / "cluster", 3)
    latte = Latte(peers, directory, [address(node) for node in (1, 2, 3)], "QUORUM")
    costs = {}
    try:
        cluster.up()
        latte.prepare("kv.rn", 3)
        for function in ("write", "read"):
            before = cluster.cpu_seconds()
            errors = latte.run("kv.rn", function, OPERATIONS, IN_FLIGHT)["errors"]
            expect(errors == 0, f"{errors} operations failed")
            costs[f"point {function}"] = (cluster.cpu_seconds() - before) / OPERATIONS * 1e6
        latte._run("schema", latte.folder / conditional.SCRIPT, "-P", "rf=3")
        result = conditional.loaded(cluster, latte, IN_FLIGHT, TRANSACTION_KEYS, TRANSACTIONS)
        costs["conditional write"] = result["cpu_us"]
    finally:
        cluster.down()
    return costs


def measure(directory: Path, peers: str, pairs: int) -> list[Bar]:
    current, released = harness.MARQUEE, Path(os.environ["MARQUEE_LAST_RELEASE"])
    rounds = [
        (costs_us(directory / f"new-{pair}", peers, current), costs_us(directory / f"old-{pair}", peers, released))
        for pair in range(pairs)
    ]
    bars = []
    for name in rounds[0][0]:
        print(f"{name}, µs: " + ", ".join(f"{new[name]:.1f} against {old[name]:.1f}" for new, old in rounds))
        ratio = statistics.median(new[name] / old[name] for new, old in rounds)
        bars.append(Bar(f"{name}, CPU over the last release's", ratio, 1))
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True, help="the folder that holds latte/")
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, arguments.peers, arguments.pairs)))
