"""CPU per request over all processes, on three nodes with the embedded store and then on three beside three of
Cassandra. `Tools/bench --external-store` runs it."""

import argparse
import functools
import json
import sys
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

import steady_inserts
import viewers
from bars import Bar, run_benchmark
from cassandra.concurrent import execute_concurrent_with_args
from cassandra_peer import STORE, cassandra
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw

VIEWERS = 2000
TITLES = 2000
ENCODED = 100
RATE = 200
# All but the last warm Java's compiler up.
ROUNDS = 3
IDLE_SECONDS = 10
Meter = Callable[[], list[float]]
Words = tuple[str, str, Any, str]


def fill(cluster: Cluster, catalog: str, store: str) -> tuple[list[viewers.Viewer], list[str]]:
    """Returns the viewers, and the titles that can be played."""
    options = ["--secret-file", cluster.directory / "token-secret", "--node", address(1)]
    cluster.marquee("schema", "apply", *options, seconds=600)
    films = viewers.films(catalog)[:TITLES]
    ids = [film["video_id"] for film in films[:ENCODED]]
    secret = (cluster.directory / "token-secret").read_bytes().strip()
    people = [viewers.Viewer(number, "GB", secret) for number in range(VIEWERS)]
    hosts = {line["host_id"] for line in json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]}
    rows: dict[str, list[tuple[Any, ...]]] = {
        "users (user_id, subscription, country) VALUES (?, 'premium', 'GB')": [(one.id,) for one in people],
        "profiles (user_id, profile_id, name) VALUES (?, ?, 'Ada')": [(one.id, one.id) for one in people],
        "encodes (video_id, dash_path, hls_path, holders) VALUES (?, 'm.mpd', 'm.m3u8', ?)": [
            (video_id, hosts) for video_id in ids
        ],
    }
    driver, session = steady_inserts.connect([store], "QUORUM")
    try:
        for text, values in rows.items():
            execute_concurrent_with_args(session, session.prepare(f"INSERT INTO marquee.{text}"), values, 16)
    finally:
        driver.shutdown()
    file = cluster.directory / "films.ndjson"
    file.write_text("".join(json.dumps(film) + "\n" for film in films))
    cluster.marquee("import", file, *options, seconds=600)
    wait_until(lambda: all(cluster.metrics(n)["marquee_search_titles"] == TITLES for n in (1, 2, 3)), 120, "indexed")
    return people, ids


def costs(people: list[viewers.Viewer], ids: list[str], meter: Meter) -> dict[str, list[float]]:
    """Microseconds by request, for each of the meter's processes. What they use when idle is included."""
    sessions: dict[int, str] = {}
    leases: dict[int, str] = {}
    found = {}

    def run(name: str, words: Callable[[viewers.Viewer, int], Words], keep: Callable[[int, Any], None]) -> None:
        requests = [(1 + at % 3, raw(*words(one, at))) for at, one in enumerate(people)]
        before = meter()
        load = Load(requests, RATE, lambda at, body: keep(at, json.loads(body)))
        expect(len(load.failed) <= len(people) // 20, f"{name}: {len(load.failed)} failed: {load.failed[:1]}")
        found[name] = [(after - first) * 1e6 / len(people) for first, after in zip(before, meter(), strict=True)]
        print(f"  {name}: {sum(found[name]):.0f} us, p99 {load.p99_ms():.0f} ms, {len(load.failed)} failed", flush=True)

    def manifest(one: viewers.Viewer, at: int) -> Words:
        body = {"video_id": ids[at % ENCODED], "device": {"type": "web"}}
        words: Words = one.words("POST", "playback/manifest", body)
        return words

    def heartbeat(one: viewers.Viewer, at: int) -> Words:
        stream = sessions.get(at, str(uuid.uuid1()))
        body = {"video_id": ids[at % ENCODED], "playback_session_id": stream, "position_ms": 20_000}
        words: Words = one.words("PUT", "playback/heartbeat", body | {"lease": leases.get(at)})
        return words

    for _ in range(ROUNDS):
        leases.clear()
        run("home page", lambda one, _: one.words("GET", "home"), lambda *_: None)
        run("manifest", manifest, lambda at, answer: sessions.update({at: answer["playback_session_id"]}))
        run("first heartbeat", heartbeat, lambda at, answer: leases.update({at: answer["lease"]}))
        run("heartbeat", heartbeat, lambda *_: None)
    before = meter()
    time.sleep(IDLE_SECONDS)
    found["idle second"] = [(after - first) * 1e6 / IDLE_SECONDS for first, after in zip(before, meter(), strict=True)]
    return found


def on_cluster(cluster: Cluster, catalog: str, store: str, others: Meter) -> dict[str, list[float]]:
    try:
        cluster.up()
        return costs(*fill(cluster, catalog, store), lambda: [cluster.cpu_seconds(), *others()])
    finally:
        cluster.down()


def measure(arguments: argparse.Namespace, directory: Path) -> list[Bar]:
    embedded = on_cluster(Cluster(directory / "embedded"), arguments.catalog, address(1), list)
    with cassandra(directory) as store:
        store.run("up", 3)
        cluster = Cluster(directory / "external", 3, f"store: {{external: {{contact_points: [{STORE}]}}}}\n")
        external = on_cluster(cluster, arguments.catalog, STORE, lambda: [store.cpu_seconds()])
    print(f"{'CPU, microseconds':<18}{'embedded':>10}{'external':>10}{'Marquee':>10}{'Cassandra':>11}{'ratio':>7}")
    for name, (own,) in embedded.items():
        nodes, others = external[name]
        total = nodes + others
        print(f"{name:<18}{own:>10.0f}{total:>10.0f}{nodes:>10.0f}{others:>11.0f}{total / own:>7.1f}")
    return []


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--catalog", required=True)
    sys.exit(run_benchmark(functools.partial(measure, parser.parse_args())))
