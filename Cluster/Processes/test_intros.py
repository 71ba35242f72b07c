"""An intro is detected in published episodes, reviewed in the desk, and skipped in the player."""

import random

import pytest
from api_calls import operate, report
from browser import browser
from cluster import wait_until
from harness import running_cluster
from pages import SITE, plays, publish, sign_up, video
from test_console import PASSWORD
from test_desk import SCREENSHOTS, open_desk, photograph
from titles import WORKERS, ffmpeg

pytestmark = [pytest.mark.peers, pytest.mark.slow]
RECIPES = {"tides-1": {}, "tides-2": {"protection": "cenc"}, "tides-3": {"protection": "cbcs"}}


def episode(directory, number):
    """16 parts of two seconds, each with its own notes. The five after the first `number` are the intro.

    The next three are one shot, which the encoder divides, and the intro's music ends under it.
    """
    frames = samples = b""
    for part in range(-number, 16 - number):
        shot = 5 if 5 <= part < 8 else part
        frames += random.Random(shot if 0 <= shot < 5 else f"{number} {shot}").randbytes(48) * 12
        chance = random.Random(part if 0 <= part < 6 else f"{number} {part}")
        for _ in range(8):
            pitch = chance.uniform(0.04, 0.12)
            level = chance.uniform(8, 90)
            samples += bytes(int(128 + level * (at * pitch % 1 - 0.5)) for at in range(2000))
    (directory / "frames").write_bytes(frames)
    (directory / "samples").write_bytes(samples)
    inputs = ["-f", "rawvideo", "-pix_fmt", "gray", "-s", "8x6", "-r", 6, "-i", directory / "frames"]
    inputs += ["-f", "u8", "-ar", 8000, "-i", directory / "samples"]
    ffmpeg(*inputs, "-vf", "scale=64:48,format=yuv420p", "-c:a", "flac", directory / f"{number}.mkv")
    return directory / f"{number}.mkv"


def intros(answer):
    markers = [marker for one in answer["videos"] for marker in one["markers"] if marker["kind"] == "intro"]
    return [(marker["from_ms"], marker["to_ms"], marker["state"]) for marker in markers]


def test_an_intro_is_detected_reviewed_and_skipped(directory):
    def settled():
        answer = report(cluster, "marker", "list", "tides")
        assert not any("problem" in one for one in answer["videos"]), answer
        return [one["is_queued"] for one in answer["videos"]] == [False] * 3 and answer

    episodes = [{"season_number": 1, "episode_number": n, "episode_id": f"tides-{n}", "title": "A"} for n in (1, 2, 3)]
    markers = [{"kind": "credits", "from_ms": at, "to_ms": at + 4000} for at in (13_000, 20_000)]
    markers = [{**marker, "episode_id": "tides-1"} for marker in markers]
    series = {"video_id": "tides", "title": "Tides", "type": "series", "episodes": episodes, "markers": markers}
    series |= {"maturity_rating": "G", "popularity": 900, "genres": ["Drama"]}
    with running_cluster(directory, configuration=WORKERS) as cluster:
        publish(cluster, [series], [(name, episode(directory, int(name[-1])), RECIPES[name]) for name in RECIPES])
        found = intros(wait_until(settled, 90, "the season is analysed"))
        assert found == [(2000 * n, 2000 * n + 10_000, "detected") for n in (1, 2, 3)]
        report(cluster, "marker", "dismiss", "tides-1", "intro")
        report(cluster, "marker", "accept", "tides-2", "intro")
        report(cluster, "marker", "detect", "tides")
        wait_until(settled, 90, "the season is analysed again")
        assert "dismissed" in operate(cluster, "marker", "list", "tides-1")

        cluster.hire("eve", "content", PASSWORD)
        with browser(1280, 800) as device:
            open_desk(device, "eve", "/title?id=tides&task=video")
            device.click("button", "View intro S1:E2")
            device.until(video("video.currentTime == 4"))
            photograph(device, "markers", 2200)
            device.click("button", "Accept intro S1:E1")
            device.find("button", "Dismiss intro S1:E1")
            adjusts_an_intro(device, cluster)
            keeps_released_episodes(device)
            device.resize(1280, 800)
            skips_all_but_the_last_scene(device)


def test_proposals_wait_in_the_inbox(directory):
    episodes = [{"season_number": 1, "episode_number": n, "episode_id": f"tides-{n}", "title": "A"} for n in (1, 2)]
    series = {"video_id": "tides", "title": "Tides", "type": "series", "episodes": episodes}
    with running_cluster(directory, configuration=WORKERS) as cluster, browser() as desk:
        publish(cluster, [series], [(f"tides-{n}", episode(directory, n), {}) for n in (1, 2)])
        wait_until(lambda: len(intros(report(cluster, "marker", "list", "tides"))) == 2, 90, "both are analysed")
        cluster.hire("eve", "content", PASSWORD)
        open_desk(desk, "eve")
        desk.find("link", "Review intro of Tides S1:E1")
        photograph(desk, "inbox-markers")
        desk.click("link", "Review intro of Tides S1:E2")
        desk.until(video("video.currentTime == 4"))
        desk.click("button", "Save and accept")
        desk.find("button", "Dismiss intro S1:E2")
        desk.click("link", "Inbox")
        desk.click("button", "Select all markers")
        desk.click("button", "Dismiss markers")
        desk.sees("No intro or credits wait")
        assert [state for *_, state in intros(report(cluster, "marker", "list", "tides"))] == ["dismissed", "accepted"]


def adjusts_an_intro(device, cluster):
    device.click("button", "Adjust intro S1:E3")
    device.until(video("video.currentTime == 6 && !video.seeking"))
    device.run(video("(video.currentTime = 7)"))
    device.until(video("!video.seeking"))
    device.click("button", "Set the start here")
    photograph(device, "marker-adjustment", 1200)
    device.click("button", "Save and accept")
    device.sees("0:07")
    (intro, *_) = report(cluster, "marker", "list", "tides-3")["videos"][0]["markers"]
    assert (intro["from_ms"], intro["to_ms"], intro["state"]) == (7000, 16_000, "accepted")


def keeps_released_episodes(device):
    device.click("button", "Episodes")
    photograph(device, "series-episodes", 1200)
    device.click("button", "Release a season")
    device.click("button", "Save the release")
    device.sees("No unreleased episode is left")
    device.press("Escape")


def skips_all_but_the_last_scene(device):
    sign_up(device)
    device.open(f"{SITE}/title/tides")
    device.click("link", "Play…")
    plays(device)
    device.run(video("video.pause()"))
    for start, name, end in (3, "Skip intro", 12), (14, "Skip credits", 17), (21, "Skip credits", 24):
        device.run(video(f"(video.currentTime = {start})"))
        device.find("button", name)
        device.screenshot(SCREENSHOTS / "skip-credits.jpg")
        device.press("Enter")
        device.until(video(f"video.currentTime == {end} && !document.querySelector('.prompt button')"))
    device.run(video("void (video.currentTime = 31, video.play())"))
    device.sees("S1:E2")
