"""What a minute of one stream costs on three nodes and on twelve, now and with the last release.

`Tools/bench --streams` runs it. The two take turns, on two clusters with billing on. Requests are sent as fast
as they are answered, or at `--rate`. The manifest and the first report are left out: they come once in a viewing.
Token refreshes and steering requests are included, as often as each release needs them.
"""

import argparse
import json
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import cluster as harness
import releases
import viewers
from bars import Bar, max_release_ratio, run_benchmark
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw

VIEWERS, TITLES = 2_000, 200
# A stream's viewing history is written once in so many.
MINUTES = 5
FILM_MS = 6_000_000
TOKEN_MINUTES = 5
# For so long after that, a heartbeat with a lease may use the token.
EXPIRED_TOKEN_MINUTES = 60
Words = tuple[str, str, dict[str, Any] | None, str]


class LargeCluster(Cluster):
    """`marquee cluster up` starts at most nine nodes. The others join them one at a time."""

    MAX_MANAGED = 9

    def __init__(self, directory: Path, nodes: int, configuration: str) -> None:
        super().__init__(directory, min(nodes, self.MAX_MANAGED), configuration)
        self.wanted = nodes
        self.processes: list[subprocess.Popen[bytes]] = []

    def up(self) -> None:
        super().up()
        for node in range(self.nodes + 1, self.wanted + 1):
            self._configure(node)
            folder = self.directory / f"node-{node}"
            with (folder / "node.log").open("w") as log:
                command = [str(harness.MARQUEE), "serve", "--config", str(folder / "marquee.yaml")]
                self.processes.append(subprocess.Popen(command, stdout=log, stderr=log))
            (folder / "pid").write_text(str(self.processes[-1].pid))
            self.nodes = node
            wait_until(partial(self.is_ready, node), 300, f"node {node} has joined")

    def is_ready(self, node: int) -> bool:
        with suppress(OSError):
            return bool(request("GET", f"http://{address(node)}:10000/health")[0] == 200)
        return False

    def down(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()
        super().down()


class Audience:
    """Viewers who have each begun a stream, and keep to one node."""

    def __init__(self, people: list[viewers.Viewer], titles: list[str], nodes: int = 3, rate: int = 0) -> None:
        self.rate = rate
        self.nodes = nodes
        self.people = people
        self.titles = titles
        self.streams: dict[int, str] = {}
        self.leases: dict[int, str] = {}
        self.seconds = 0
        self.send(self.manifest, lambda at, body: self.streams.update({at: json.loads(body)["playback_session_id"]}))

    def send(self, words: Callable[[int], Words], answered: Callable[[int, bytes], None] | None = None) -> None:
        load = Load([(1 + at % self.nodes, raw(*words(at))) for at in range(len(self.people))], self.rate, answered)
        expect(not load.failed, f"{len(load.failed)} requests failed: {[why for _, why in load.failed[:1]]}")

    def words(self, at: int, method: str, path: str, body: dict[str, Any]) -> Words:
        words: Words = self.people[at].words(method, path, body)
        return words

    def title(self, at: int) -> str:
        return self.titles[at % len(self.titles)]

    def manifest(self, at: int) -> Words:
        body = {"video_id": self.title(at), "device": {"type": "web"}}
        return self.words(at, "POST", "playback/manifest", body)

    def position(self, at: int) -> dict[str, Any]:
        return {"video_id": self.title(at), "playback_session_id": self.streams[at], "position_ms": self.seconds * 1000}

    def events(self, at: int) -> dict[str, Any]:
        batch: dict[str, Any] = viewers.events(self.title(at), "heartbeat") | {"playback_session_id": self.streams[at]}
        batch["events"][0]["sequence"] = self.seconds
        return batch

    def heartbeat(self, at: int) -> Words:
        body = self.position(at) | {"lease": self.leases.get(at)} | (self.events(at) if self.seconds % 60 == 0 else {})
        return self.words(at, "PUT", "playback/heartbeat", body)

    def keep_lease(self, at: int, body: bytes) -> None:
        answer = json.loads(body)
        expect("position_problem" not in answer and "events_problem" not in answer, answer)
        self.leases[at] = answer["lease"]

    def play_with_heartbeats(self, seconds: int) -> None:
        for _ in range(seconds // 20):
            self.seconds += 20
            self.send(self.heartbeat, self.keep_lease)


class SignedInAudience(Audience):
    """Devices with sessions. Their minutes pass faster than the clock's, so their tokens are aged by hand."""

    def __init__(self, cluster: Cluster, titles: list[str], rate: int) -> None:
        self.secret = (cluster.directory / "token-secret").read_bytes().strip()
        people = viewers.make(cluster, ["US"] * VIEWERS)
        session = (
            "INSERT INTO marquee_strong.accounts (user_id, kind, id, device, turn, created_at, used_at)"
            " VALUES (?, 'session', ?, 'TV', 0, toTimestamp(now()), toTimestamp(now()))"
        )
        viewers.insert((session, ([(one.id, one.id)] for one in people)))
        for one in people:
            one.token = self.token(one, "marquee", 86_400)
        self.refresh_tokens = [self.token(one, "marquee-refresh", 86_400, jti="0") for one in people]
        super().__init__(people, titles, cluster.nodes, rate)
        self.play_with_heartbeats(20)
        self.refresh_minutes = TOKEN_MINUTES + (EXPIRED_TOKEN_MINUTES if self.expire_tokens() else 0)
        steering = request("GET", f"http://{address(1)}:8080/api/v1/steering")[2]
        self.steering_seconds: int = json.loads(steering)["TTL"]

    def token(self, viewer: viewers.Viewer, audience: str, seconds_left: int, **more: str) -> str:
        now = int(time.time())
        claims = {"sub": str(viewer.id), "sid": str(viewer.id), "aud": audience, "iat": now - 60}
        return str(viewers.signed(claims | {"exp": now + seconds_left} | more, self.secret))

    def expire_tokens(self) -> bool:
        """Gives all devices expired tokens, if heartbeats take those."""
        method, path, body, _ = self.heartbeat(0)
        expired = self.token(self.people[0], "marquee", -1)
        status, _, answer = request(method, f"http://{address(1)}:8080{path}", body, token=expired)
        if status == 401:
            return False
        self.keep_lease(0, answer)
        for one in self.people:
            one.token = self.token(one, "marquee", -1)
        return True

    def play_minute(self) -> None:
        self.play_with_heartbeats(60)
        for _ in range(60 // self.steering_seconds):
            self.send(lambda _: ("GET", "/api/v1/steering", None, ""))
        due = range(self.seconds // 60 % self.refresh_minutes, len(self.people), self.refresh_minutes)

        def keep(number: int, body: bytes) -> None:
            answer = json.loads(body)
            self.refresh_tokens[due[number]] = answer["refresh_token"]
            if self.refresh_minutes == TOKEN_MINUTES:
                self.people[due[number]].token = answer["access_token"]

        def refresh(at: int) -> bytes:
            return bytes(raw("POST", "/api/v1/sessions/refresh", {"refresh_token": self.refresh_tokens[at]}))

        load = Load([(1 + at % self.nodes, refresh(at)) for at in due], self.rate, keep)
        expect(not load.failed, f"{len(load.failed)} refreshes failed: {[why for _, why in load.failed[:1]]}")


def publish_titles() -> list[str]:
    titles = [f"film-{number}" for number in range(TITLES)]
    # An encode has three copies in a datacenter.
    hosts = {node["host_id"] for node in json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"][:3]}
    statement = (
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders)"
        " VALUES (?, 'm.mpd', 'm.m3u8', ?, ?)"
    )
    viewers.insert((statement, ([(title, FILM_MS, hosts)] for title in titles)))
    return titles


@dataclass
class Streams:
    cluster: Cluster
    network: str
    audience: SignedInAudience

    def minute_us(self) -> float:
        """Plays a minute of every stream, and returns the CPU microseconds of one."""
        harness.NETWORK = self.network
        before = self.cluster.cpu_seconds()
        self.audience.play_minute()
        return float(self.cluster.cpu_seconds() - before) * 1e6 / VIEWERS


@contextmanager
def playing(directory: Path, binary: Path, network: str, nodes: int, rate: int) -> Iterator[Streams]:
    harness.MARQUEE = binary
    harness.NETWORK = network
    cluster = LargeCluster(directory, nodes, "billing: {provider: test}\n")
    try:
        cluster.up()
        cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", directory / "token-secret")
        yield Streams(cluster, network, SignedInAudience(cluster, publish_titles(), rate))
    finally:
        harness.MARQUEE = binary
        cluster.down()


def measure(directory: Path, nodes: int, pairs: int, rate: int) -> Bar:
    last_release = releases.last_binary()
    ratios = []
    with (
        playing(directory / f"new-{nodes}", harness.MARQUEE, "127.0.1", nodes, rate) as current,
        playing(directory / f"old-{nodes}", last_release, "127.0.2", nodes, rate) as released,
    ):
        for warm in (current, released) * 2:
            warm.minute_us()
        for _ in range(pairs):
            minutes = [(current.minute_us(), released.minute_us()) for _ in range(MINUTES)]
            new, old = map(statistics.mean, zip(*minutes, strict=True))
            print(f"a stream-minute on {nodes} nodes: {new:.0f} CPU µs, {old:.0f} in the last release", flush=True)
            ratios.append(new / old)
    limit = max_release_ratio(0.5)
    return Bar(f"CPU per stream-minute on {nodes} nodes, over the last release's", statistics.median(ratios), limit)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--nodes", type=int, nargs="+", default=[3, 12])
    parser.add_argument("--rate", type=int, default=0, help="heartbeats a second, over all nodes")
    arguments = parser.parse_args()
    settings = (arguments.pairs, arguments.rate)
    sys.exit(run_benchmark(lambda folder: [measure(folder, nodes, *settings) for nodes in arguments.nodes]))
