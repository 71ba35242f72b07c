"""The services on three Cassandra nodes with the default Paxos, v1. `Tools/bench --default-cassandra` runs it.

premiere     200 viewers start one title together, and then 200 start different titles
pause        home pages, before and while one Cassandra node is paused
tombstones   encode tasks go through the scheduler and the workers; each fails at once, since its source is no video
"""

import argparse
import functools
import signal
import statistics
import sys
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import external_store
import http_load
from bars import Bar, run_benchmark
from cassandra_peer import STORE, Cassandra, cassandra
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw
from viewers import Viewer

PARTS = ["premiere", "pause", "tombstones"]
NODES = (1, 2, 3)
AUDIENCE = 200
ROUNDS = 10
HOME_RATE = 50
TASKS = 5_000
TASKS_AT_ONCE = 25


def configuration(masters: Path) -> str:
    store = f"store: {{external: {{contact_points: [{STORE}]}}}}\n"
    return store + f"encoding: {{workers: 16, source_folders: [{masters}]}}\n"


def start(people: list[Viewer], ids: list[str], rate: int | None = None) -> Load:
    bodies = [{"video_id": ids[at % len(ids)], "device": {"type": "web"}} for at in range(len(people))]
    words = [one.words("POST", "playback/manifest", body) for one, body in zip(people, bodies, strict=True)]
    return Load([(NODES[at % 3], raw(*one)) for at, one in enumerate(words)], rate)


def premiere(people: list[Viewer], ids: list[str]) -> list[Bar]:
    print("warming up", flush=True)
    start(people[:1_000], ids, rate=40)
    http_load.CONNECTIONS = AUDIENCE
    ratios = []
    failures = 0
    for number in range(ROUNDS):
        first = 2 * AUDIENCE * number % len(people)
        same = start(people[first : first + AUDIENCE], ids[:1])
        different = start(people[first + AUDIENCE : first + 2 * AUDIENCE], ids)
        for name, load in (("one title", same), ("different titles", different)):
            expect(load.seconds, f"{name}: all failed: {load.failed[:1]}")
            print(f"{name}: p99 {load.p99_ms():.0f} ms, {len(load.failed)} failed", flush=True)
        ratios.append(same.p99_ms() / different.p99_ms())
        failures += len(same.failed)
    return [
        Bar("failed starts of one title", failures, 0),
        Bar("p99, one title over many", statistics.median(ratios), 2),
    ]


def pause(people: list[Viewer], store: Cassandra) -> list[Bar]:
    def browse(shift: int, rate: int | None = HOME_RATE) -> Load:
        """Each node sees a viewer only once, so no page comes from its cache."""
        some = people[:1_000] if rate else people[1_000:]
        return Load([(NODES[(at + shift) % 3], raw(*one.words("GET", "home"))) for at, one in enumerate(some)], rate)

    http_load.CONNECTIONS = 8
    for shift in range(3):
        browse(shift, rate=None)
    http_load.CONNECTIONS = AUDIENCE
    browse(0)
    before = browse(1)
    store.signal(2, signal.SIGSTOP)
    try:
        during = browse(2)
    finally:
        store.signal(2, signal.SIGCONT)
    for name, load in (("before the pause", before), ("during it", during)):
        print(f"home pages {name}: p99 {load.p99_ms():.0f} ms, slowest {1_000 * max(load.seconds):.0f} ms", flush=True)
    return [Bar("failed home pages", len(during.failed), 0), Bar("p99, paused", during.p99_ms() / before.p99_ms(), 5)]


def tombstones(cluster: Cluster, store: Cassandra, masters: Path) -> list[Bar]:
    source = masters / "film.mp4"
    source.write_text("no video")
    token = cluster.token(str(uuid.uuid4()), "content")

    def submit(number: int) -> None:
        api = f"http://{address(NODES[number % 3])}:8080/api/v1"
        body = {"video_id": f"clip-{number}", "source_path": str(source)}
        status, _, answer = request("POST", f"{api}/encodes", body, token, seconds=60)
        expect(status < 300, f"an encode was refused: {answer!r}")

    def have_run(count: int) -> bool:
        return bool(sum(cluster.log_tail(node, 10 * TASKS).count("encode task failed") for node in NODES) >= count)

    with ThreadPoolExecutor(4) as pool:
        for first in range(0, TASKS, TASKS_AT_ONCE):
            list(pool.map(submit, range(first, first + TASKS_AT_ONCE)))
            wait_until(functools.partial(have_run, first), 300, "the tasks have run")
    wait_until(functools.partial(have_run, TASKS), 300, "the last tasks have run")
    lines = [line for node in NODES for line in Path(store.run("log", node).strip()).read_text().splitlines()]
    warnings = [line for line in lines if line.startswith(("WARN", "ERROR")) and "tombstone" in line]
    print(*warnings[:3], sep="\n")
    return [Bar(f"tombstone warnings after {TASKS:,} tasks", len(warnings), 0)]


def measure(arguments: argparse.Namespace, directory: Path) -> list[Bar]:
    settings = directory / "defaults.yaml"
    settings.write_text("paxos_variant: v1\npaxos_state_purging: legacy\n")
    masters = directory / "masters"
    masters.mkdir()
    cluster = Cluster(directory / "cluster", len(NODES), configuration(masters))
    external_store.ENCODED = AUDIENCE
    bars = []
    # Java's second compiler would compete with the requests for the whole run.
    with cassandra(directory, PEER_YAML=str(settings), JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1") as store:
        store.run("up", len(NODES))
        try:
            cluster.up()
            people, ids = external_store.fill(cluster, arguments.catalog, STORE)
            doctor = cluster.run("doctor", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
            expect("paxos_variant v1" in doctor.stdout, f"the doctor does not show Paxos v1: {doctor.stdout}")
            if "tombstones" in arguments.only:
                bars += tombstones(cluster, store, masters)
            if "premiere" in arguments.only:
                bars += premiere(people, ids)
            if "pause" in arguments.only:
                bars += pause(people, store)
        finally:
            cluster.down()
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--catalog", required=True)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    sys.exit(run_benchmark(functools.partial(measure, parser.parse_args())))
