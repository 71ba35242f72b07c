"""Compares a heartbeat's work on 150 simulated nodes with that on 12. `Tools/bench --stream-scale` runs it."""

import argparse
import sys
from concurrent.futures import ThreadPoolExecutor

from bars import Bar, run_benchmark
from scale_runs import marquee

SIZES = [12, 150]
MAX_GROWTH = 1.2
# A stream's own rows are written once in so long.
MINUTES = 5


def simulate(nodes: int, viewers: int) -> dict[str, float]:
    report = marquee("sim", "streams", "--nodes", nodes, "--viewers", viewers, "--minutes", MINUTES)
    tables = ", ".join(f"{one['table']} {one['operations']}" for one in report["tables"] if one["operations"])
    print(f"{nodes} nodes, a heartbeat: {report['heartbeat']}; operations a stream and minute: {tables}", flush=True)
    return dict(report["heartbeat"])


def measure(viewers: int) -> list[Bar]:
    with ThreadPoolExecutor() as pool:
        small, large = pool.map(lambda nodes: simulate(nodes, viewers), SIZES)
    return [Bar(f"a heartbeat's {name}, 150 over 12 nodes", large[name] / small[name], MAX_GROWTH) for name in small]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--viewers", type=int, default=200, help="streams for each node")
    parsed = parser.parse_args()
    sys.exit(run_benchmark(lambda _: measure(parsed.viewers)))
