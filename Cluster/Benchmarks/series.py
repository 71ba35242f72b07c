"""What the length of a series costs its page and its manifest, in one run: `Tools/bench --series`.

Every episode has a release date and video, and the profile has watched them all. CPU and reads are those of all three
nodes, less what they use while idle.
"""

import json
import sys
import time
from collections.abc import Callable
from pathlib import Path

import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect, request

SIZES = [10, 100, 1000]
REQUESTS = 300
IDLE_SECONDS = 10


def fill(cluster: Cluster) -> viewers.Viewer:
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    cluster.marquee("schema", "apply", *options)
    viewer: viewers.Viewer = viewers.make(cluster, ["GB"])[0]
    hosts = {node["host_id"] for node in json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]}
    encode = "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES (?, 'm.mpd', 'm.m3u8', ?)"
    file = cluster.directory / "series.json"
    for size in SIZES:
        ids = [f"s{size}e{number}" for number in range(size)]
        texts = {"title": "An episode", "synopsis": "A stranger comes to town. " * 6, "season_number": 1}
        episodes = [texts | {"episode_number": number, "episode_id": name} for number, name in enumerate(ids)]
        file.write_text(json.dumps({"video_id": f"s{size}", "title": "Show", "type": "series", "episodes": episodes}))
        cluster.marquee("import", file, *options)
        viewers.insert((encode, [[(name, hosts)] for name in ids]))
        cluster.marquee("title", "release", f"s{size}", "--season", 1, "--from", "2020-01-01", *options)
        for name in ids:
            viewer.ask(1, "PUT", "playback/position", {"video_id": name, "position_ms": 0, "completed": True})
    return viewer


def cost(meter: Callable[[], float], ask: Callable[[int], object], proof: str) -> float:
    """For each request. They go one at a time: a device's concurrent starts would compete, and be retried."""
    for node in (1, 2, 3):
        ask(node)
    start = meter()
    time.sleep(IDLE_SECONDS)
    before = meter()
    began = time.monotonic()
    for number in range(REQUESTS):
        expect(proof in json.dumps(ask(1 + number % 3)), f"an answer lacks {proof}")
    idle = (before - start) * (time.monotonic() - began) / IDLE_SECONDS
    return (meter() - before - idle) / REQUESTS


def measure(directory: Path) -> list[Bar]:
    cluster = Cluster(directory / "cluster", 3)

    def reads() -> float:
        names = ["marquee_coordinator_reads_total", "marquee_coordinator_serial_reads_total"]
        return float(sum(cluster.metrics(node)[name] for node in (1, 2, 3) for name in names))

    def manifest_reads(size: int) -> int:
        body = {"video_id": f"s{size}", "device": {"type": "web"}}
        return round(cost(reads, lambda node: viewer.ask(node, "POST", "playback/manifest", body), "next_episode"))

    def page_cpu(size: int) -> float:
        return cost(cluster.cpu_seconds, lambda node: viewer.ask(node, "GET", f"titles/s{size}"), '"is_watched": true')

    try:
        cluster.up()
        viewer = fill(cluster)
        counts = [manifest_reads(10), manifest_reads(1000)]
        seconds = [page_cpu(100), page_cpu(1000)]
        print(f"reads of a manifest: {counts}; CPU-us of a page: {[round(one * 1e6) for one in seconds]}")
        return [
            Bar("a manifest's reads, 1,000 / 10 episodes", counts[1] / counts[0], 1),
            Bar("a page's CPU, 1,000 / 100 episodes", seconds[1] / seconds[0], 10),
        ]
    finally:
        cluster.down()


if __name__ == "__main__":
    sys.exit(run_benchmark(measure))
