"""The load that `Tools/record-profile` records: the commonest statements on one node and on three, and heartbeats."""

import os
import sys
from dataclasses import replace
from pathlib import Path

import cluster as harness
import large
import last_release
from bars import Bar, run_benchmark
from paced_client import PacedClient
from players import Playback, add_players, expect_no_failures
from sample_service import running
from streaming import publish_titles

NETWORK = "127.0.1"
# Enough for compactions, and for reads that miss the caches.
LARGE_ROWS = 300_000
STREAMS = 4_000
STREAM_SECONDS = 200


def load_one_node(directory: Path, peers: str) -> None:
    bench = large.Bench(directory, peers, pairs=1)
    with last_release.single_node(bench, "small", harness.MARQUEE, NETWORK) as server:
        for workload in large.SMALL:
            server.cpu_us(replace(workload, operations=workload.operations // 2))
        server.fill(LARGE_ROWS, large.LARGE_BYTES)
        for workload in (large.RANDOM_READ, large.OVERWRITE):
            server.cpu_us(replace(workload, operations=workload.operations // 2))


def load_three_nodes(directory: Path, peers: str) -> None:
    with last_release.running(directory / "quorum", peers, harness.MARQUEE, NETWORK) as side:
        for script, function, operations in last_release.WORKLOADS.values():
            side.cpu_seconds(script, function, 0, operations // 5)
    with running(directory / "streams", harness.MARQUEE, NETWORK) as service:
        players = add_players(service, STREAMS, publish_titles())
        playback = Playback(players, service.hosts, PacedClient(), is_round_robin=False)
        with playback.running() as sleep:
            sleep(STREAM_SECONDS)
        expect_no_failures("streams", playback.client.results)


def load(directory: Path) -> list[Bar]:
    peers = os.environ["MARQUEE_PEERS"]
    print("profile: loading one node", flush=True)
    load_one_node(directory, peers)
    print("profile: loading three nodes", flush=True)
    load_three_nodes(directory, peers)
    return []


if __name__ == "__main__":
    sys.exit(run_benchmark(load))
