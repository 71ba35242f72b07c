"""Players that never change their URLs, on a node and on an edge."""

import json
import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from itertools import cycle, product
from pathlib import Path
from urllib.parse import urljoin

import fleet
import pytest
import viewers
from cluster import Cluster, request, wait_until
from harness import running_cluster
from pages import BUNNY, SITE, publish
from titles import ffmpeg

EDGE = f"http://{fleet.edge_address('edge-1')}:{fleet.PORT}"
FRAME_RATE = 2
# Each plays in real time, and prints one line for each frame.
PLAYERS = {
    "ffmpeg": ["ffmpeg", "-v", "error", "-re", "-i", "{}", "-map", "0:v:0", "-f", "framecrc", "-"],
    "gstreamer": ["gst-launch-1.0", "--quiet", "playbin3", "uri={}", "video-sink=checksumsink sync=true"],
}


class Stream:
    def __init__(self, viewer: viewers.Viewer, video_id: str, keep_alive: str) -> None:
        body = {"video_id": video_id, "device": {"type": "smart_tv"}, "keep_alive": keep_alive}
        self.manifest = viewer.ask(1, "POST", "playback/manifest", body)
        self.viewer = viewer
        self.keep_alive = keep_alive
        self.renewal = {"video_id": video_id, "playback_session_id": self.manifest["playback_session_id"]}

    def heartbeat(self) -> int:
        method, path, body, token = self.viewer.words("PUT", "playback/heartbeat", self.renewal)
        status, _, answer = request(method, SITE + path, body, token=token, seconds=30)
        if status == 200:
            self.renewal["lease"] = json.loads(answer)["lease"]
        return int(status)


def outcome(url: str, byte_range: str = "0-9") -> str:
    """The name of the refusal, or "served"."""
    status, _, body = request("GET", url, headers={"Range": f"bytes={byte_range}"}, seconds=60)
    return "served" if status == 206 else str(json.loads(body)["type"].rpartition(":")[2])


def outcomes(url: str) -> set[str]:
    return {outcome(fleet.at(origin, url)) for origin in (SITE, EDGE)}


def publish_films(cluster: Cluster, names: list[str], seconds: int, **recipe: str) -> None:
    clip = cluster.directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", f"testsrc2=s=64x36:r={FRAME_RATE}:d={seconds}", "-preset", "ultrafast", clip)
    publish(cluster, [BUNNY | {"video_id": name} for name in names], [(name, clip, recipe) for name in names])


def test_urls_outlive_their_pass_until_a_take_down(directory: Path) -> None:
    with running_cluster(directory, 1, "limits: {media_pass_s: 5}\n") as cluster:
        edges = fleet.Fleet(cluster, 1)
        edges.publish({"film": [1000]})
        first, second = viewers.make(cluster, ["GB"] * 2)
        metered_url = fleet.media_urls(Stream(first, "film", "media").manifest)[0]
        renewed = Stream(second, "film", "heartbeat")
        url = fleet.media_urls(renewed.manifest)[0]
        access_url = url.replace("/media/", "/api/v1/media-access/")

        wait_until(lambda: outcomes(url) == {"address-ended"}, 30, "the URL of a silent stream expires")
        assert request("GET", access_url)[0] == 403
        assert outcomes(metered_url) == {"served"}
        wait_until(lambda: renewed.heartbeat() == 200 and outcomes(url) == {"served"}, 30, "a renewal revives it")
        wait_until(lambda: renewed.heartbeat() == 200 and request("GET", access_url)[0] == 204, 30, "also in a cache")

        edges.run("licence", "take-down", "film", "--why", "a test")
        wait_until(lambda: renewed.heartbeat() == 403 and outcomes(url) == {"address-ended"}, 30, "the URL expires")
        wait_until(lambda: outcomes(metered_url) == {"taken-down"}, 30, "the metered stream ends")


def test_a_node_and_an_edge_share_one_byte_budget(directory: Path) -> None:
    size = 2_000_000
    with running_cluster(directory) as cluster:
        fleet.Fleet(cluster, 1).publish({"film": [size]})
        (viewer,) = viewers.make(cluster, ["GB"])
        wait_until(lambda: "edges" in Stream(viewer, "film", "media").manifest, 30, "it is steered to the edge")
        manifest = Stream(viewer, "film", "media").manifest
        url = fleet.media_urls(manifest)[0]
        assert outcome(url.replace("/media/", "/api/v1/media-access/")) == "address", "a cache would not count bytes"
        # An edge sends a file that is still arriving in pieces, and the last response would be cut off.
        assert outcome(fleet.at(EDGE, url), "0-") == "served"
        fitting = manifest["stream_limits"]["max_bytes"] // size - 1
        origins = cycle((SITE, EDGE))
        answers = [outcome(fleet.at(next(origins), url), "0-") for _ in range(fitting + 2)]
        assert fitting - 1 <= answers.count("served") <= fitting
        assert answers[-2:] == ["stream-budget"] * 2


def test_a_cbcs_playlist_has_all_that_a_player_of_identity_keys_needs(directory: Path) -> None:
    with running_cluster(directory) as cluster:
        publish_films(cluster, ["film"], 4, protection="cbcs")
        fleet.Fleet(cluster, 1)
        (viewer,) = viewers.make(cluster, ["GB"])
        master = fleet.at(EDGE, Stream(viewer, "film", "media").manifest["manifests"]["hls"])

        def fetch(path: str) -> bytes:
            status, _, body = request("GET", urljoin(master, path), seconds=60)
            assert status == 200, body
            return bytes(body)

        playlist = fetch(re.findall(r"(?m)^\.\./.*", fetch("").decode())[0]).decode()
        ((key_path, vector),) = re.findall(r'SAMPLE-AES,URI="(.*)",KEYFORMAT="identity".*,IV=0x(\w{32})\n', playlist)
        track = directory / "track.mp4"
        track.write_bytes(fetch(re.findall(r"(?m)^\.\./.*", playlist)[0]))
        assert bytes.fromhex(vector) in track.read_bytes()
        key = fetch(key_path).hex()
        source = cluster.directory / "film.mp4"
        _, log = ffmpeg("-decryption_key", key, "-i", track, "-i", source, "-lavfi", "ssim", "-f", "null", "-")
        assert float(re.findall(r"All:(\S+)", log)[0]) > 0.9


@contextmanager
def playing(player: str, url: str, log: Path) -> Iterator[subprocess.Popen[bytes]]:
    command = [word.format(url) for word in PLAYERS[player]]
    with log.open("wb") as output, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output) as process:
        try:
            yield process
        finally:
            process.kill()


def play_in_real_time(directory: Path, seconds: int, configuration: str, heartbeat_seconds: int) -> None:
    """Four players finish one title, while four others lose theirs to a take-down."""
    setups = [
        ("ffmpeg", SITE, "heartbeat"),
        ("ffmpeg", EDGE, "media"),
        ("gstreamer", SITE, "media"),
        ("gstreamer", EDGE, "heartbeat"),
    ]
    with running_cluster(directory, 1, configuration) as cluster, ExitStack() as stack:
        publish_films(cluster, ["kept", "removed"], seconds)
        edges = fleet.Fleet(cluster, 1)
        audience = viewers.make(cluster, ["GB"] * 2 * len(setups))
        streams: list[Stream] = []
        processes: dict[Path, subprocess.Popen[bytes]] = {}
        for video_id, (player, origin, keep_alive) in product(["kept", "removed"], setups):
            streams.append(Stream(audience.pop(), video_id, keep_alive))
            log = directory / f"{video_id}-{player}-{keep_alive}"
            url = fleet.at(origin, streams[-1].manifest["manifests"]["hls"])
            processes[log] = stack.enter_context(playing(player, url, log))

        def frames(log: Path) -> int:
            return len(re.findall(r"(?m)^0[,:]", log.read_text()))

        def send_heartbeats() -> bool:
            for stream in streams:
                if stream.keep_alive == "heartbeat":
                    stream.heartbeat()
            time.sleep(heartbeat_seconds)
            return True

        wait_until(lambda: send_heartbeats() and all(map(frames, processes)), 120, "all players start")
        edges.run("licence", "take-down", "removed", "--why", "a test")
        wait_until(
            lambda: send_heartbeats() and all(process.poll() is not None for process in processes.values()),
            seconds + 120,
            "all players end",
        )
        print({log.name: f"{frames(log) / FRAME_RATE} s" for log in processes})
        for log, process in processes.items():
            if log.name.startswith("kept"):
                assert (process.returncode, frames(log)) == (0, seconds * FRAME_RATE), log.name
            else:
                assert frames(log) < 0.9 * seconds * FRAME_RATE, log.name


@pytest.mark.alone
@pytest.mark.peers
@pytest.mark.slow
def test_stock_players_outlast_a_short_pass(directory: Path) -> None:
    play_in_real_time(directory, 80, "limits: {media_pass_s: 10}\n", heartbeat_seconds=2)


@pytest.mark.peers
@pytest.mark.slow
def test_stock_players_finish_15_minutes_with_default_settings(directory: Path) -> None:
    play_in_real_time(directory, 900, "", heartbeat_seconds=20)
