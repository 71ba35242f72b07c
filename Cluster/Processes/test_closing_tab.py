"""A tab that is closed after heartbeats have let its access token expire."""

import time

import harness
import pytest
from browser import browser
from cluster import cqlsh, wait_until
from library import ffmpeg
from pages import BUNNY, plays, publish, sign_up, video
from titles import WORKERS

pytestmark = [pytest.mark.peers, pytest.mark.slow]
TOKEN = "import(app.src).then(({session: {session}}) => session.token)"
TOKEN_SECONDS = 300


def column(query):
    return [line.strip() for line in cqlsh(1, "-e", query).splitlines()[3:-2]]


def test_it_saves_its_position_and_frees_its_slot(directory):
    clip = directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=6:d=120", "-preset", "ultrafast", clip)
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as device:
        publish(cluster, [BUNNY], [("bunny", clip, {})])
        sign_up(device)
        device.click("link", "Play")
        plays(device)
        device.press("k")
        token = device.run(TOKEN)
        time.sleep(TOKEN_SECONDS + 5)
        device.press("k")
        plays(device, device.run(video("video.currentTime")) + 3)
        assert device.run(TOKEN) == token, "heartbeats have refreshed the token"
        assert "stream" in column("SELECT kind FROM marquee_strong.accounts")
        last_ms = int(1000 * device.run(video("video.currentTime")))
        device.open("about:blank")

        wait_until(lambda: "stream" not in column("SELECT kind FROM marquee_strong.accounts"), 20, "the slot is free")
        assert int(column("SELECT position_ms FROM marquee.bookmarks")[0]) >= last_ms
        assert "stop" in column("SELECT kind FROM marquee.playback_events")
