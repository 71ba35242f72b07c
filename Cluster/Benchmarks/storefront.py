"""The CPU of a public page beside that of a cold home page, in one run: `Tools/bench --storefront`.

CPU is that of all nodes. A cold home page is a profile's first, and an uncached title page is that title's first.
"""

import argparse
import json
import random
import sys
import time
from pathlib import Path

import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw
from sample_service import film

VIEWINGS = 20
WARM_TITLES = 30


def fill(cluster: Cluster, size: int) -> list[viewers.Viewer]:
    """Titles that count as encoded, profiles that have watched some, a recommender, and an open storefront."""
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    cluster.marquee("schema", "apply", *options)
    people: list[viewers.Viewer] = viewers.make(cluster, ["GB"] * size)
    ids = [f"f{number}" for number in range(size)]
    hosts = {node["host_id"] for node in json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]}
    rng = random.Random(1)
    now = int(time.time() * 1000)
    viewings = [[(one.id, name, now - age) for age, name in enumerate(rng.sample(ids, VIEWINGS))] for one in people]
    encode = "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES (?, 'm.mpd', 'm.m3u8', ?)"
    viewing = "INSERT INTO marquee.{} (profile_id, video_id, {}, completed) VALUES (?, ?, ?, 6000000, true)"
    viewers.insert(
        (viewing.format("bookmarks", "updated_at, position_ms"), viewings),
        (viewing.format("viewing_history", "watched_at, progress_ms"), viewings),
        (encode, [[(name, hosts)] for name in ids]),
    )
    file = cluster.directory / "films.ndjson"
    file.write_text("".join(json.dumps(film(number)) + "\n" for number in range(size)))
    cluster.marquee("import", file, *options)
    cluster.marquee("recommend", "train", *options, seconds=900)
    cluster.marquee("storefront", "on", *options)
    return people


def is_ready(cluster: Cluster, size: int) -> bool:
    """Whether every node has all titles, and has come to rest."""
    for node in range(1, cluster.nodes + 1):
        page = request("GET", f"http://{address(node)}:8080/")[2]
        if cluster.metrics(node)["marquee_search_titles"] < size or page.count(b'class="card"') < 24:
            return False
    before = cluster.cpu_seconds()
    Load([(1, raw("GET", "/health"))] * 3, rate=1)
    return bool(cluster.cpu_seconds() - before < 0.2)


def cost(cluster: Cluster, name: str, requests: list[bytes], rate: int, proof: bytes) -> float:
    """CPU microseconds for each request. Every answer must contain `proof`."""
    before = cluster.cpu_seconds()
    spread = [(1 + number % cluster.nodes, text) for number, text in enumerate(requests)]
    load = Load(spread, rate, answered=lambda _, body: expect(proof in body, f"{name}: an answer lacks {proof!r}"))
    expect(not load.failed, f"{name}: {[answer for _, answer in load.failed[:1]]}")
    microseconds = float(cluster.cpu_seconds() - before) * 1e6 / len(requests)
    print(f"{name:<22}{microseconds:>8.0f} CPU-us {load.bytes // len(requests):>8} bytes", flush=True)
    return microseconds


def measure(directory: Path, size: int, nodes: int, rate: int) -> list[Bar]:
    cluster = Cluster(directory / "cluster", nodes, "billing:\n  provider: test\n")
    try:
        cluster.up()
        people = fill(cluster, size)
        wait_until(lambda: is_ready(cluster, size), 300, "every node shows the storefront")
        home = cost(cluster, "cold home page", [raw(*one.words("GET", "home")) for one in people], rate, b"because_you")
        pages = {
            "uncached title page": [f"/title/f{number}" for number in range(size)],
            "cached title page": [f"/title/f{number % min(size, WARM_TITLES)}" for number in range(size)],
            "landing page": ["/"] * size,
        }
        bars = []
        for name, paths in pages.items():
            public = cost(cluster, name, [raw("GET", path) for path in paths], rate, b'class="price"')
            bars.append(Bar(f"{name} / cold home page", public / home, 1))
        return bars
    finally:
        cluster.down()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=3000, help="titles, and as many profiles")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--rate", type=int, default=300, help="requests a second")
    arguments = parser.parse_args()
    return run_benchmark(lambda directory: measure(directory, arguments.size, arguments.nodes, arguments.rate))


if __name__ == "__main__":
    sys.exit(main())
