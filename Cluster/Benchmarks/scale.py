"""Looks for work that grows with the size of the cluster. `Tools/bench --scale` runs it.

real        idle nodes, and nodes with viewers in proportion, as processes
simulated   the same in the simulator, where half of the viewers watch one title
values      the replica map and gossip with 3,000 members

The model of `marquee size` is fitted on 3 and 12 nodes, and has to predict the largest.
"""

import argparse
import json
import random
import statistics
import sys
from pathlib import Path
from typing import Any

from bars import Bar, run_benchmark
from cluster import ROOT
from ring_oracle import count_differences
from scale_plot import Panel, plot
from scale_runs import Run, marquee, run_real, simulate

PARTS = ["real", "simulated", "values"]
REAL_SIZES = [3, 12, 24, 36]
SIMULATED_SIZES = [3, 12, 48, 150]
# In the sizes between, whether a scan for new viewings falls into the idle period is a matter of chance.
FITTED = [3, 12]
IDLE_ONLY = 24
REQUESTS = {"starting": "manifest", "playing": "heartbeat"}
RANDOM_RINGS = 30


def show(kind: str, nodes: int, run: Run) -> Run:
    for name, phase in run.items():
        busiest = ", ".join(f"{value:,.0f} {figure}" for figure, value in phase.busiest_node.items())
        mean = ", ".join(f"{value:,.0f}" for value in phase.mean_node.values())
        line = f"{nodes} {kind} nodes, {name}, per second: busiest node {busiest} (mean {mean})"
        if partition := phase.busiest_partition:
            line += f"; busiest partition {partition['operations']:,.0f} operations ({partition['table']})"
            line += f", most rows {partition['rows']:,.0f}"
            line += f"; in all {phase.range_reads_per_node:,.0f} range reads a node"
        print(line, flush=True)
    return run


def unit_costs(run: Run) -> dict[str, dict[str, float]]:
    """One size as a costs file has it. The simulator counts no CPU."""
    idle = {figure: run["idle"].mean_node.get(figure, 0) for figure in ("operations", "bytes", "cpu_us")}
    requests = run["idle"].coordinated_requests
    costs = {"idle": idle | {"own_operations": idle["operations"] * min(requests) / statistics.mean(requests)}}
    for name, request in REQUESTS.items():
        phase = run[name]
        costs[request] = {
            figure: max(0, phase.mean_node.get(figure, 0) - rate) / phase.requests_per_node
            for figure, rate in idle.items()
        }
    return {work: {figure: round(value, 2) for figure, value in one.items()} for work, one in costs.items()}


def write_costs(source: Path, runs: dict[int, Run], target: Path) -> None:
    scale = {str(nodes): unit_costs(run) for nodes, run in runs.items() if nodes in FITTED}
    target.write_text(json.dumps(json.loads(source.read_text()) | {"scale": scale}, indent=2) + "\n")


def check_model(kind: str, runs: dict[int, Run], directory: Path) -> list[Bar]:
    nodes = max(runs)
    write_costs(ROOT / "Cluster" / "costs" / "costs.json", runs, directory / "costs.json")
    work = marquee("size", "--costs", directory / "costs.json", "--subscribers", 1, "--titles", 0, "--nodes", nodes)[
        "work"
    ]
    bars = []
    for name in ("idle", *REQUESTS):
        phase = runs[nodes][name]
        for figure in ("operations", "bytes"):
            predicted = work["idle"][figure]
            if name in REQUESTS:
                predicted += phase.requests_per_node * work[REQUESTS[name]][figure]
            error = abs(predicted / phase.mean_node[figure] - 1)
            bars.append(Bar(f"the model's error for {nodes} {kind} nodes, {name}, {figure}", error, 0.25))
    return bars


def measure_real(directory: Path, panels: dict[str, Panel], costs: Path | None) -> list[Bar]:
    runs = {nodes: show("real", nodes, run_real(directory, nodes, nodes != IDLE_ONLY)) for nodes in REAL_SIZES}
    if costs:
        write_costs(costs, runs, costs)
    bars = []
    for figure, title, unit in (("operations", "replica operations/s", 1), ("bytes", "internode kB/s", 1_000)):
        busiest = {nodes: run["idle"].busiest_node[figure] / unit for nodes, run in runs.items()}
        mean = {nodes: run["idle"].mean_node[figure] / unit for nodes, run in runs.items()}
        panels[f"Idle real nodes: {title}"] = {"busiest node": busiest, "mean": mean}
        bars.append(Bar(f"idle, busiest node's {figure}, 24 over 3 real nodes", busiest[24] / busiest[3], 1.5))
    return bars + check_model("real", runs, directory)


def measure_simulated(directory: Path, panels: dict[str, Panel]) -> list[Bar]:
    runs = {nodes: show("simulated", nodes, simulate(nodes)) for nodes in SIMULATED_SIZES}
    bars = []
    for name in ("starting", "playing", "premiere"):
        panel = {
            "busiest node": {nodes: run[name].busiest_node["operations"] for nodes, run in runs.items()},
            "busiest partition": {nodes: run[name].busiest_partition["operations"] for nodes, run in runs.items()},
        }
        if name != "premiere":
            panels[f"Simulated premiere, {name}: operations/s"] = panel
        partition = panel["busiest partition"]
        bars.append(
            Bar(f"{name}, busiest partition's operations, 150 over 12 nodes", partition[150] / partition[12], 2)
        )
        for figure in ("operations", "rows"):
            growth = runs[150][name].busiest_node[figure] / runs[12][name].busiest_node[figure]
            bars.append(Bar(f"{name}, busiest node's {figure}, 150 over 12 nodes", growth, 1.5))
    scans = {nodes: run["restarting"].range_reads_per_node for nodes, run in runs.items()}
    bars.append(Bar("restarting, a node's range reads, 150 over 12 nodes", scans[150] / scans[12], 2))
    return bars + check_model("simulated", runs, directory)


def measure_values() -> list[Bar]:
    def ring(members: int, *words: object) -> Any:
        return marquee("sim", "ring", "--members", members, *words)

    pairs = [(ring(3_000)["microseconds"], ring(300)["microseconds"]) for _ in range(5)]
    print(f"the replica map of 3,000 and of 300 members, µs: {pairs}")
    rng = random.Random(1)
    differences = 0
    for seed in range(1, RANDOM_RINGS + 1):
        found = ring(rng.randint(1, 120), "--cores", rng.choice([1, 2, 4, 8, 32]), "--seed", seed, "--replicas")
        differences += count_differences(found["members"])
    gossip = marquee("sim", "gossip", "--members", 3_000)
    print(f"gossip among 3,000 members: {gossip}", flush=True)
    return [
        Bar("the replica map, 3,000 over 300 members", statistics.median(large / small for large, small in pairs), 15),
        Bar(f"tokens of {RANDOM_RINGS} random rings whose replicas differ from the driver's", differences, 0),
        Bar("steady gossip of the busiest member, kB/s", gossip["bytes_per_second"] / 1_000, 100),
        Bar("members wrongly declared down", gossip["false_deaths"], 0),
        Bar("seconds until all know of a death", gossip["node_death_seconds"], 15),
    ]


def measure(directory: Path, arguments: argparse.Namespace) -> list[Bar]:
    panels: dict[str, Panel] = {}
    bars = []
    if "real" in arguments.only:
        bars += measure_real(directory, panels, arguments.costs)
    if "simulated" in arguments.only:
        bars += measure_simulated(directory, panels)
    if "values" in arguments.only:
        bars += measure_values()
    if arguments.output and panels:
        arguments.output.write_text(plot(panels))
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--output", type=Path, help="the plot, as SVG")
    parser.add_argument("--costs", type=Path, help="a costs file of `marquee size`, to which the real sizes are added")
    parsed = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, parsed)))
