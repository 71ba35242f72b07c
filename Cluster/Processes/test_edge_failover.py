"""Players in Chromium go on when the edge that serves them is killed."""

import json
import time
from urllib.parse import quote

import fleet
import pytest
import test_players
import viewers
from browser import browser
from cluster import wait_until
from harness import running_cluster
from pages import BUNNY, SITE, plays, publish, sign_up, video
from titles import beeps, ffmpeg

pytestmark = pytest.mark.peers
# A little longer than the time between two renewals.
PASS_SECONDS = 24
# At this speed our player's buffer of 60 seconds lasts for 6.
SPEED = 10
AUTOPLAY = ["--autoplay-policy=no-user-gesture-required"]


def publish_film(cluster, directory, seconds):
    clip = directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", f"testsrc2=s=160x90:r=3:d={seconds}", "-preset", "ultrafast", clip)
    publish(cluster, [BUNNY], [("bunny", clip, {})])


def play_past_the_buffer(device):
    end = device.run(video("video.buffered.end(video.buffered.length - 1)"))
    device.until(video(f"video.currentTime > {end} + 5"), 60)


@pytest.mark.alone
@pytest.mark.slow
def test_our_player_outlives_its_edge_its_site_and_all_nodes(directory):
    configuration = f"limits: {{media_pass_s: {PASS_SECONDS}}}\n"
    with running_cluster(directory, 3, configuration) as cluster, browser() as device:
        publish_film(cluster, directory, 800)
        edges = fleet.Fleet(cluster, 6)
        edges.fill()
        sites = {name: edge["site"] for name, edge in edges.edges().items()}
        (viewer,) = viewers.make(cluster, ["GB"])
        manifest = fleet.manifest(viewer, "bunny")
        sign_up(device)
        device.click("link", "Play")
        plays(device)
        device.run(video(f"(video.playbackRate = {SPEED})"))
        stream = {"api": SITE, "token": viewer.token, "stream": manifest["playback_session_id"], "every": 0}
        device.run(test_players.HOOKS.read_text() + f"window.address = marquee.addresses({json.dumps(stream)})")
        renewed = device.run("address('/media/old/file')")
        assert renewed != "/media/old/file"

        serving = max(edges.names, key=edges.sent_bytes)
        cluster.kill(serving)
        play_past_the_buffer(device)
        site = [name for name in edges.names if sites[name] == sites[serving] and name != serving]
        assert any(map(edges.sent_bytes, site))
        for name in site:
            cluster.kill(name)
        play_past_the_buffer(device)
        others = [name for name in edges.names if sites[name] != sites[serving]]
        assert any(map(edges.sent_bytes, others))
        for node in (1, 2, 3):
            cluster.kill(node)
        began = time.monotonic()
        wait_until(lambda: any(edges.metrics(name)["grace_requests_total"] for name in others), 60, "the pass expires")
        play_past_the_buffer(device)

        stalls = device.run("seen.stalls")
        assert all(stall.get("ms", 9999) <= 1000 for stall in stalls), stalls
        assert not device.run("seen.faults")
        assert device.run("address('/media/old/file')") == renewed
        print(f"        {len(stalls)} stalls; {time.monotonic() - began:.0f} s without a node", flush=True)


@pytest.mark.peers("players")
@pytest.mark.slow
def test_three_web_players_play_through_the_death_of_their_edge(directory):
    with running_cluster(directory) as cluster, test_players.pages() as base, browser(flags=AUTOPLAY) as device:
        clip = directory / "film.mp4"
        ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=6:d=36", *beeps(36), "-preset", "ultrafast", clip)
        publish(cluster, [BUNNY], [("bunny", clip, {})])
        edges = fleet.Fleet(cluster, 2)
        manifest = fleet.steered_manifest(viewers.make(cluster, ["GB"])[0], "bunny", edges=2)
        first, second = (edge["id"] for edge in manifest["edges"])
        pages = [
            f"{player}.html?buffer=4&src={quote(manifest['manifests'][kind], safe='')}"
            for player, kind in test_players.PLAYERS
        ]
        device.open(f"{base}/all.html#[]")
        device.run(
            f"{json.dumps(pages)}.forEach(src => document.body.appendChild(document.createElement('iframe')).src = src)"
        )

        def reports():
            return [json.loads(text) for text in device.run("Array.from(frames, frame => frame.report?.() ?? '{}')")]

        # Each pauses once it plays, so that a slow start of one does not let another finish.
        pause = "frame => frame.harness?.video.currentTime > 0 && (frame.harness.video.pause(), true)"
        device.until(f"Array.from(frames, {pause}).every(Boolean)", 120)
        assert edges.sent_bytes(first) and not edges.sent_bytes(second)
        cluster.kill(first)
        assert all(report["buffered"][-1][1] < 30 for report in reports()), reports()
        device.run("Array.from(frames, ({harness: {video}}) => { video.playbackRate = 2; video.play() })")
        # dash.js reports each failed download as an error, and goes on.
        wait_until(lambda: all(report["ended"] for report in reports()), 180, "all have played to the end")
        for (player, kind), report in zip(test_players.PLAYERS, reports(), strict=True):
            assert report["playedSeconds"] > 34, report
            print(f"        {player} {kind}: stalls of {[stall['ms'] for stall in report['stalls']]} ms", flush=True)
        assert edges.sent_bytes(second)
