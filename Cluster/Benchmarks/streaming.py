"""Large clusters, titles to play, and viewers whose heartbeats follow each other faster than the clock allows."""

import json
import subprocess
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import cluster as harness
import viewers
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw

TITLES = 200
FILM_MS = 7_200_000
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
