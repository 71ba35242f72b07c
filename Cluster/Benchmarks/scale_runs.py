"""Runs the platform at one size, on real nodes or in the simulator, and counts the work of its nodes."""

import json
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import cluster as harness
import http_load
import viewers
from cluster import address, expect
from streaming import Audience, LargeCluster, publish_titles

IDLE_SECONDS = 20
# The catalogue is swept once more after the tables have been created.
SETTLE_SECONDS = 60
REAL_VIEWERS_PER_NODE = 100
REAL_HEARTBEATS_PER_NODE_SECOND = 50
REAL_MANIFESTS_PER_NODE_SECOND = 10
SIMULATED_VIEWERS_PER_NODE = 60
# Figures by name: operations, bytes, and rows or cpu_us.
Counts = dict[str, float]


@dataclass
class Phase:
    """Rates are per second. Bytes are those sent and received between nodes."""

    busiest_node: Counts
    mean_node: Counts
    requests_per_node: float = 0
    busiest_partition: dict[str, Any] = field(default_factory=dict)
    # Over the whole phase.
    range_reads_per_node: float = 0
    # By node, over the whole phase.
    coordinated_requests: list[float] = field(default_factory=list)


# By name: idle, starting, playing, and in the simulator premiere, which is the last two together, and restarting.
Run = dict[str, Phase]


def marquee(*words: object) -> Any:
    done = subprocess.run([str(harness.MARQUEE), *map(str, words), "--json"], capture_output=True, text=True)
    expect(done.returncode == 0, f"marquee {words}: {done.stderr[-500:]}")
    return json.loads(done.stdout)


def simulate(nodes: int, start_seconds: int = 2) -> Run:
    report = marquee(
        "sim", "scale", "--nodes", nodes, "--viewers", SIMULATED_VIEWERS_PER_NODE, "--start-seconds", start_seconds
    )
    requests = {"starting": SIMULATED_VIEWERS_PER_NODE, "playing": 3 * SIMULATED_VIEWERS_PER_NODE}
    run: Run = {}
    for name, phase in report.items():
        seconds = phase["seconds"]
        partitions = phase["busiest_partitions"]
        run[name] = Phase(
            {figure: count / seconds for figure, count in phase["busiest_node"].items()},
            {figure: count / seconds / nodes for figure, count in phase["all_nodes"].items()},
            requests.get(name, 0) / seconds,
            {
                "table": partitions[0]["table"],
                "operations": partitions[0]["operations"] / seconds,
                "rows": max(partition["rows"] for partition in partitions) / seconds,
            },
            sum(table["reads"] for table in phase["range_reads"]) / nodes,
            phase["coordinated_requests"],
        )
    return run


def read_counters(cluster: LargeCluster, node: int) -> Counts:
    metrics = cluster.metrics(node)
    return {
        "operations": metrics["marquee_storage_reads_total"] + metrics["marquee_storage_mutations_total"],
        "bytes": metrics["marquee_peer_sent_bytes_total"] + metrics["marquee_peer_received_bytes_total"],
        "requests": metrics["marquee_coordinator_reads_total"] + metrics["marquee_coordinator_writes_total"],
        "cpu_us": cluster.cpu_seconds([node]) * 1e6,
        "seconds": time.monotonic(),
    }


def count(cluster: LargeCluster, work: Callable[[], object], requests_per_node: int = 0) -> Phase:
    nodes = range(1, cluster.nodes + 1)
    before = [read_counters(cluster, node) for node in nodes]
    work()
    after = [read_counters(cluster, node) for node in nodes]
    changes = [{name: new[name] - old[name] for name in new} for old, new in zip(before, after, strict=True)]
    rates = {name: [one[name] / one["seconds"] for one in changes] for name in ("operations", "bytes", "cpu_us")}
    return Phase(
        {name: max(values) for name, values in rates.items()},
        {name: sum(values) / len(values) for name, values in rates.items()},
        requests_per_node * len(changes) / sum(one["seconds"] for one in changes),
        coordinated_requests=[one["requests"] for one in changes],
    )


def play(cluster: LargeCluster) -> Run:
    nodes = cluster.nodes
    # The load generator can wait on at most 1,024 sockets.
    http_load.CONNECTIONS = 16
    people = viewers.make(cluster, ["US"] * (REAL_VIEWERS_PER_NODE * nodes))
    first, *others = publish_titles()
    # Viewers are dealt to the nodes in turn.
    titles = [others[at % len(others)] if at // nodes % 2 else first for at in range(len(people))]
    made: list[Audience] = []
    starting = count(
        cluster,
        lambda: made.append(Audience(people, titles, nodes, REAL_MANIFESTS_PER_NODE_SECOND * nodes)),
        REAL_VIEWERS_PER_NODE,
    )
    audience = made[0]
    audience.rate = REAL_HEARTBEATS_PER_NODE_SECOND * nodes
    # A stream's first heartbeats cost more, and are few in a viewing.
    audience.play_with_heartbeats(60)
    playing = count(cluster, lambda: audience.play_with_heartbeats(120), 6 * REAL_VIEWERS_PER_NODE)
    return {"starting": starting, "playing": playing}


def run_real(directory: Path, nodes: int, with_viewers: bool) -> Run:
    cluster = LargeCluster(directory / f"nodes-{nodes}", nodes, "billing: {provider: test}\n")
    try:
        cluster.up()
        cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        time.sleep(SETTLE_SECONDS)
        idle = {"idle": count(cluster, lambda: time.sleep(IDLE_SECONDS))}
        return idle | play(cluster) if with_viewers else idle
    finally:
        cluster.down()
