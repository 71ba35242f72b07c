"""The edge caches of a cluster on loopback, and synthetic titles for them. Edge N is named edge-N."""

import hashlib
import json
import random
import re
from pathlib import Path
from typing import Any
from urllib.parse import urljoin, urlsplit

import viewers
from cluster import Cluster, address, expect, request, wait_until

Json = dict[str, Any]
PORT = 8081


def edge_address(name: str) -> str:
    return f"127.0.1.{name.removeprefix('edge-')}"


def at(origin: str, url: str) -> str:
    """The same media URL on another host."""
    return origin + urlsplit(url).path


def media_urls(manifest: Json) -> list[str]:
    """The files that a playback's MPD names, on the node."""
    url = manifest["manifests"]["dash"].partition("?")[0]
    return [urljoin(url, path) for path in re.findall(r"<BaseURL>(.*?)<", request("GET", url)[2].decode())]


class Fleet:
    def __init__(self, cluster: Cluster, count: int) -> None:
        """Adds the edges to a cluster that is up. `Cluster.down` stops them."""
        self.cluster = cluster
        self.names = [f"edge-{number}" for number in range(1, count + 1)]
        cluster.marquee("cluster", "up", "--edges", count, "--directory", cluster.directory)

    def run(self, *words: object) -> str:
        """Runs an operator's command."""
        secret = self.cluster.directory / "token-secret"
        return str(self.cluster.marquee(*words, "--node", address(1), "--secret-file", secret))

    def edges(self) -> dict[str, Json]:
        return {edge["name"]: edge for edge in json.loads(self.run("edge", "list", "--json"))["edges"]}

    def plan(self) -> Json:
        return dict(json.loads(self.run("delivery", "plan", "--json")))

    def fill(self) -> None:
        self.plan()
        self.run("delivery", "fill", "--wait")

    def pid(self, name: str) -> int:
        return int((self.cluster.directory / name / "pid").read_text())

    def metrics(self, name: str) -> dict[str, float]:
        """Without the prefix marquee_edge_."""
        lines = request("GET", f"http://{edge_address(name)}:10001/metrics")[2].decode().splitlines()
        samples = (line.rsplit(" ", 1) for line in lines if not line.startswith("#"))
        return {key.removeprefix("marquee_edge_"): float(value) for key, value in samples}

    def sent_bytes(self, name: str) -> float:
        return self.metrics(name)['sent_bytes_total{to="player"}']

    def chunks(self, name: str, url: str) -> list[Path]:
        """The cached parts of a file."""
        return sorted((self.cluster.directory / name).glob(f"data/cache/*/{url.rpartition('/')[2]}/[0-9]*"))

    def reconfigure(self, name: str, **values: object) -> None:
        """Changes keys of an edge's file, and restarts it."""
        self.cluster.stop(name)
        file = self.cluster.directory / name / "edge.yaml"
        text = file.read_text()
        for key, value in values.items():
            text, count = re.subn(rf"(?m)^( *{key}:) .*$", rf"\1 {value}", text)
            expect(count == 1, f"{file} has no key {key}")
        file.write_text(text)
        self.cluster.start(name)

    def steering(self, names: list[str], node: int = 1) -> list[str]:
        url = f"http://{address(node)}:8080/api/v1/steering?edges={','.join(names)}"
        return list(json.loads(request("GET", url)[2])["PATHWAY-PRIORITY"])

    def publish(self, titles: dict[str, list[int]]) -> dict[str, list[Path]]:
        """Puts titles of random bytes on node 1 without encoding them. Each is given by the sizes of its renditions."""
        folder = self.cluster.directory / "node-1" / "data" / "media" / "media"
        folder.mkdir(parents=True, exist_ok=True)
        ring = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])
        holder = next(node["host_id"] for node in ring["nodes"] if node["address"] == address(1))

        def store(content: bytes, kind: str) -> Path:
            file = folder / f"{hashlib.sha256(content).hexdigest()}.{kind}"
            file.write_bytes(content)
            return file

        files, rows = {}, []
        for video_id, sizes in titles.items():
            source = random.Random(video_id)
            files[video_id] = [store(source.randbytes(size), "mp4") for size in sizes]
            names = "".join(f"<BaseURL>{file.name}</BaseURL>\n" for file in files[video_id])
            mpd = store(f'<MPD >\n<AdaptationSet contentType="video">\n{names}</MPD>\n'.encode(), "mpd")
            playlist = store(f"#EXTM3U\n# {video_id}\n".encode(), "m3u8")
            rows.append([(video_id, mpd.name, playlist.name, {holder})])
        viewers.insert(
            ("INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES (?, ?, ?, ?)", rows)
        )
        return files


def manifest(viewer: viewers.Viewer, video_id: str, node: int = 1) -> Json:
    """Each call replaces the viewer's last playback."""
    return dict(viewer.ask(node, "POST", "playback/manifest", {"video_id": video_id, "device": {"type": "web"}}))


def steered_manifest(viewer: viewers.Viewer, video_id: str, edges: int, node: int = 1) -> Json:
    """The same, once it names so many edges."""

    def attempt() -> Json | None:
        found = manifest(viewer, video_id, node)
        return found if len(found.get("edges", [])) == edges else None

    return dict(wait_until(attempt, 30, f"a manifest names {edges} edges"))
