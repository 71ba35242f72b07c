"""Counts the web app's round trips. The page's requests are held back, and let go one round at a time."""

import base64
import itertools
import json
import uuid
from contextlib import suppress

import harness
import pytest
import repeated_title
from account_client import ask
from account_client import sign_up as sign_up_by_api
from browser import browser
from cluster import StepFailed, request, wait_until
from library import ffmpeg
from pages import SITE, plays, publish, sign_up, video
from titles import WORKERS

pytestmark = pytest.mark.peers
EPISODES = [{"season_number": 1, "episode_number": n, "episode_id": f"show-{n}", "title": f"Part {n}"} for n in (1, 2)]
SHOW = {"video_id": "show", "title": "Show", "maturity_rating": "G", "type": "series", "episodes": EPISODES}
GATE = """
window.gate = {isShut: false, held: [], passed: []}
const plainFetch = fetch
window.fetch = async (url, options) => {
  const kind = /playback.(manifest|preparation)/.exec(url)?.[1] ?? /\\.(key|mpd|mp4)(\\?|$)/.exec(url)?.[1]
  const range = options?.headers?.Range
  let name = kind
  if (range) name = range.startsWith("bytes=0-") ? "index" : "segment"
  // Only a prepared episode's segments have no range.
  const isHeld = name && name !== "mp4" && gate.isShut
  if (isHeld) await new Promise(open => gate.held.push({name, open, signal: options.signal}))
  const response = await plainFetch(url, options)
  gate.passed.push(name)
  return response
}
gate.waiting = () => gate.held.filter(one => !one.signal.aborted).map(one => one.name).sort().join(" ")
gate.release = () => gate.held.splice(0).forEach(one => one.open())
// A held request must not count as a silent node.
const plainTimeout = setTimeout
window.setTimeout = (act, delay) => plainTimeout(act, delay >= 2500 ? 60_000 : delay)
"""
RECORDS = """import(app.src).then(({api}) => Promise.all([api.ask("GET", "/streams"), api.ask("GET", "/account/data")]))
  .then(([{streams}, data]) => ({streams: streams.map(one => one.stream_id), data: JSON.stringify(data)}))"""


def round_trip(device, requests):
    with suppress(StepFailed):
        wait_until(lambda: device.run("gate.waiting()") == requests, 20, "it asks")
    assert device.run("gate.waiting()") == requests, device.text
    device.run("gate.release()")


def open_gate(device):
    device.run("gate.isShut = false; gate.release()")


def manifest_with_start(token, profile, episode, position_ms):
    """A node that has not read the indexes yet may answer without."""
    wish = {"video_id": "show", "episode_id": episode, "profile_id": profile, "device": {"type": "web"}}
    wish["start"] = {"position_ms": position_ms}

    def attempt():
        manifest = ask(1, "POST", "/playback/manifest", wish, token)[1]
        return "start" in manifest and manifest

    return wait_until(attempt, 30, "a manifest has its start")


def mid_segment(start):
    """A moment that is well inside a segment of each track, so that one of each is enough to play."""

    def is_inside(index, seconds):
        starts = itertools.accumulate(index["durations"], initial=index["first_ticks"])
        return all(not -0.1 < ticks / index["timescale"] - seconds < 0.7 for ticks in starts)

    moments = (600 + tenths / 10 for tenths in range(20))
    return next(one for one in moments if all(is_inside(track["index"], one) for track in start["tracks"]))


@pytest.mark.slow
def test_a_start_takes_two_round_trips_a_seek_one_and_the_next_episode_none(directory):
    clip = directory / "clip.mp4"
    sources = ["-f", "lavfi", "-i", "testsrc2=s=256x144:r=24:d=10", "-f", "lavfi", "-i", "sine=d=10"]
    ffmpeg(*sources, "-preset", "ultrafast", "-crf", 40, clip)
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as device:
        publish(cluster, [SHOW], [(one["episode_id"], clip, {"protection": "cenc"}) for one in EPISODES])
        short = repeated_title.read_row("show-1")
        long = repeated_title.repeat(repeated_title.media_folder(cluster), short, 1200)
        repeated_title.write_row("show-1", long)
        token = sign_up_by_api(1, f"{uuid.uuid4()}@example.org")[1]["access_token"]
        profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
        manifest_with_start(token, profile, "show-2", 0)
        middle = manifest_with_start(token, profile, "show-1", 600_000)
        assert len(json.dumps(middle["start"])) < 8000
        resume = mid_segment(middle["start"])
        key = request("GET", middle["drm"]["license_url"])[2]
        inits = [base64.urlsafe_b64decode(track["index"]["init"] + "==") for track in middle["start"]["tracks"]]
        assert len(key) == 16 and not any(key in init for init in inits)

        device.devtools("Page.addScriptToEvaluateOnNewDocument", source=GATE)
        sign_up(device)
        position = {"video_id": "show", "episode_id": "show-1", "position_ms": round(resume * 1000)}
        device.run(f"import(app.src).then(({{api}}) => api.tellFor('PUT', '/playback/position', {position}))")
        device.open(f"{SITE}/title/show")
        device.run("gate.isShut = true")
        device.click("link", "Resume…")
        round_trip(device, "manifest")
        round_trip(device, "key segment segment")
        plays(device, resume)

        open_gate(device)
        device.until(video("video.buffered.end(0) > 659 && gate.passed.includes('index')"))
        device.run(video("(video.pause(), gate.isShut = true, video.currentTime = 1)"))
        round_trip(device, "segment segment")
        device.until(video("!video.seeking && video.readyState > 2"))

        open_gate(device)
        before = device.run(RECORDS)
        device.run(video("(gate.passed = [], video.currentTime = video.duration - 15, video.play())"))
        device.until("gate.passed.includes('key')")
        # Two segments of each track make up the first four seconds.
        device.until("gate.passed.filter(one => one == 'mp4').length > 3")
        after = device.run(RECORDS)
        assert after["streams"] == before["streams"] and "show-2" not in after["data"]
        device.until(video("video.buffered.end(video.buffered.length - 1) > video.duration - 0.5"))
        device.run(video("(gate.isShut = true, video.currentTime = video.duration - 0.5)"))
        device.until(video("video.duration < 11 && video.currentTime > 0.2"))
        assert device.run("gate.waiting()") == "manifest"
        open_gate(device)
        device.run(video("(video.playbackRate = 4)"))
        device.sees("The End")
        assert "show-2" in device.run(RECORDS)["data"]
        assert device.run("seen.faults") == []
