"""Whether the report on attempts to play is right, finds planted regressions, and costs the same with ten times the
attempts. `Tools/bench --attempts` runs it.

figures: a node counts the rows of six hours, and its reports are compared with this script's own figures.
ranking: for each seed, two weeks without a regression, and then with each of five in turn.
cost: the node's CPU for a week's report, with one and with ten attempts for each generated request.
"""

import argparse
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import generated_attempts as generated
import stored_attempts as stored
from bars import Bar, run_benchmark
from cassandra.cluster import Session
from cluster import Cluster, wait_until
from generated_attempts import DAY, HOUR, PLANTS, Audience

COST_ROUNDS = 3


class Bed:
    def __init__(self, cluster: Cluster, session: Session, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.session = session
        self.count = options.count
        self.seeds = range(options.first_seed, options.first_seed + options.seeds)
        self.token = cluster.hire("olga", "operator", "open sesame")
        self.now = time.time_ns() // 1_000_000
        # Earlier than any day that the node counts itself.
        self.until = (self.now // DAY - 1) * DAY

    def fortnight(self, seed: int) -> Audience:
        return Audience(seed, self.count, self.until - 14 * DAY, self.until)

    def week(self) -> dict[str, Any]:
        return stored.report(self.token, days=7, until_ms=self.until - 1)


def figures(bed: Bed) -> list[Bar]:
    # A silent attempt takes two minutes to fail.
    until = (bed.now - 180_000) // HOUR * HOUR
    audience = Audience(bed.seeds[0], bed.count, until - 6 * HOUR, until)
    attempts = audience.planted(audience.attempts(), PLANTS[0])
    stored.write_rows(bed.session, attempts)

    def report(**query: str) -> dict[str, Any]:
        return stored.report(bed.token, hours=3, until_ms=until - 1, **query)

    def is_counted() -> bool:
        time.sleep(10)
        found = report()
        return bool(found["current"]["attempts"] + found["previous"]["attempts"] == bed.count)

    wait_until(is_counted, 1800, "the attempts are counted")
    comparison = generated.Comparison()
    for by in ("video_id", "episode_id", "device", "source", "error"):
        generated.compare(report(by=by), attempts, comparison)
    generated.compare(report(by="system", **PLANTS[0].conditions), attempts, comparison)
    changes = report()["changes"]
    print(
        f"{comparison.figures} figures compared; first change: {describe(changes[:1])}",
        *comparison.wrong[:10],
        sep="\n",
    )
    return [
        Bar("counts and shares that differ", len(comparison.wrong), 0),
        Bar("the worst percentile's error, %", 100 * comparison.worst_percentile_error, 5),
        Bar("a counted regression is not first", not (changes and generated.names(changes[0], PLANTS[0])), 0),
    ]


def describe(changes: list[dict[str, Any]]) -> str:
    def one(change: dict[str, Any]) -> str:
        where = ", ".join(value["value"] for value in change["slice"])
        return f"{change['metric']} [{where}] {change['affected']} of {change['base']}, not {change['expected']:.0f}"

    return "; ".join(map(one, changes)) or "none"


def ranking(bed: Bed) -> list[Bar]:
    missed = 0
    invented = 0
    others = 0
    for seed in bed.seeds:
        audience = bed.fortnight(seed)
        attempts = audience.attempts()
        stored.write_totals(bed.session, attempts, DAY)
        changes = bed.week()["changes"]
        invented += len(changes)
        print(f"seed {seed}, no regression: {describe(changes)}", flush=True)
        for plant in PLANTS:
            week = [one for one in audience.planted(attempts, plant) if one.at_ms >= audience.middle_ms]
            stored.write_totals(bed.session, week, DAY)
            changes = bed.week()["changes"]
            is_first = bool(changes) and generated.names(changes[0], plant)
            missed += not is_first
            others += len(changes[1:])
            print(f"  {'first ' if is_first else 'MISSED'} {plant.name}: {describe(changes)}", flush=True)
    print(f"further changes listed below the first: {others}")
    return [
        Bar(f"of {len(PLANTS) * len(bed.seeds)} regressions, not ranked first", missed, 0),
        Bar(f"changes named in {len(bed.seeds)} weeks without one", invented, 0),
    ]


def cost(bed: Bed) -> list[Bar]:
    audience = bed.fortnight(bed.seeds[0])
    seconds = []
    for times in (1, 10):
        stored.write_totals(bed.session, audience.attempts(times), DAY)
        first = bed.week()
        rounds = []
        for _ in range(COST_ROUNDS):
            before = bed.cluster.cpu_seconds()
            bed.week()
            rounds.append(bed.cluster.cpu_seconds() - before)
        seconds.append(statistics.median(rounds))
        attempts = first["current"]["attempts"] + first["previous"]["attempts"]
        print(f"{attempts:,} attempts: {seconds[-1]:.2f} s of CPU ({min(rounds):.2f} to {max(rounds):.2f})", flush=True)
    return [Bar("a week's CPU with ten times the attempts, as a ratio", seconds[1] / seconds[0], 2)]


# The counting goes on for minutes after its last result, so it comes last.
PARTS: dict[str, Callable[[Bed], list[Bar]]] = {"ranking": ranking, "cost": cost, "figures": figures}


def measure(directory: Path, options: argparse.Namespace) -> list[Bar]:
    cluster = Cluster(directory / "cluster", nodes=1)
    try:
        cluster.up()
        with stored.connected(cluster) as session:
            bed = Bed(cluster, session, options)
            return [bar for name, part in PARTS.items() if name in options.only for bar in part(bed)]
    finally:
        cluster.down()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--count", type=int, default=100_000)
    parser.add_argument("--seeds", type=int, default=10)
    parser.add_argument("--first-seed", type=int, default=1)
    options = parser.parse_args()
    return run_benchmark(lambda directory: measure(directory, options))


if __name__ == "__main__":
    sys.exit(main())
