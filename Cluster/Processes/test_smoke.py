"""The shortest path through the whole product. `Tools/test` runs it on the debug binary."""

import re

import data_formats
import harness
import steady_inserts
from cluster import address
from test_accounts import ask, sign_up
from titles import ffmpeg

ROWS = 200


def test_rows_and_a_title_survive_a_killed_node(directory):
    with harness.running_cluster(directory, 3) as cluster:
        secret = ["--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("schema", "apply", *secret)
        written = steady_inserts.insert(steady_inserts.options("insert", rows=ROWS, rate=100, connections=1))
        assert written["acknowledged"] == ROWS, written
        data_formats.make_clip(directory / "film.mp4")
        cluster.marquee("encode", directory / "film.mp4", "--video-id", "film", "--preset", "veryfast", *secret)
        token = sign_up(1, "ada@example.org")[1]["access_token"]

        cluster.kill(1)
        cluster.wait_for_views((2, 3), up=(2, 3))

        assert steady_inserts.read(steady_inserts.options("read", rows=ROWS, addresses=[address(2)]))["right"] == ROWS
        profile = ask(2, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
        wanted = {"video_id": "film", "profile_id": profile, "device": {"type": "web"}}
        status, manifest = ask(3, "POST", "/playback/manifest", wanted, token)
        assert status == 200, manifest
        frames, _ = ffmpeg("-xerror", "-i", manifest["manifests"]["hls"], "-map", "0:v:0", "-f", "framecrc", "-")
        assert len(re.findall(rb"^0,", frames, re.MULTILINE)) == data_formats.FRAMES
