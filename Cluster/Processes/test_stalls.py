"""The web player in real browsers: each wait ends in a recovery, or in a message and one reported error."""

import json
from contextlib import contextmanager

import harness
import pytest
from browser import browser
from engines import engine
from library import ffmpeg
from pages import BUNNY, SITE, plays, publish, sign_up, video
from titles import WORKERS

pytestmark = pytest.mark.peers
# Keeps each key session, each manifest request, and the events that a node has accepted.
SPY = """void (() => {
  Object.assign(window, {sessions: [], manifests: [], events: []})
  const {createSession} = MediaKeys.prototype, real = fetch
  MediaKeys.prototype.createSession = function () { return sessions[sessions.push(createSession.call(this)) - 1] }
  window.fetch = async (url, options) => {
    if (window.blocked && String(url).includes(blocked)) throw new TypeError("Failed to fetch")
    const response = await real(url, options)
    const body = typeof options?.body == "string" ? JSON.parse(options.body) : {}
    if (body.reports_events) manifests.push(body)
    if (body.reports_events && window.lostAnswers-- > 0) throw new TypeError("Failed to fetch")
    if (response.ok) events.push(...body.events ?? [])
    return response
  }
})()"""
ERRORS = "events.filter(one => one.kind == 'error').map(one => one.error)"
# Drops what the first segments have after 1.5 seconds.
GAPS = """void (() => {
  const {appendBuffer} = SourceBuffer.prototype
  window.restore = () => SourceBuffer.prototype.appendBuffer = appendBuffer
  SourceBuffer.prototype.appendBuffer = function (bytes) {
    if (!this.buffered.length) this.appendWindowEnd = 1.5
    else if (this.buffered.end(0) > 1.3) this.appendWindowEnd = Infinity
    appendBuffer.call(this, bytes)
  }
})()"""


def clip(directory, rate, seconds):
    file = directory / f"{rate}.mp4"
    sources = ["-f", "lavfi", "-i", f"testsrc2=s=160x90:r={rate}:d={seconds}", "-f", "lavfi", "-i", f"sine=d={seconds}"]
    ffmpeg(*sources, "-preset", "ultrafast", file)
    return file


@contextmanager
def film(directory, **recipe):
    with harness.running_cluster(directory, configuration=WORKERS) as cluster:
        publish(cluster, [BUNNY], [("bunny", clip(directory, 12, 30), recipe)])
        yield cluster


def goes_on(device, seconds):
    plays(device, device.run(video("video.currentTime")) + seconds)


def loses_its_key(device):
    sign_up(device)
    device.run(SPY)
    device.click("link", "Play")
    plays(device)
    device.run("Promise.all(sessions.map(one => one.close()))")
    goes_on(device, 3)
    assert device.run("sessions.length") == 2
    assert device.run(f"[{ERRORS}, seen.faults]") == [[], []]


@pytest.mark.slow
def test_a_lost_key_session_is_replaced(directory):
    with film(directory, protection="cenc"), browser() as device:
        loses_its_key(device)


@pytest.mark.slow
def test_firefox_replaces_a_lost_key_session(directory):
    with film(directory, protection="cenc"), engine("firefox", 800, 600) as device:
        loses_its_key(device)


@pytest.mark.slow
def test_gaps_blocked_media_and_a_dead_decoder(directory):
    with film(directory), browser() as device:
        sign_up(device)
        device.run(SPY)
        for step in (
            counts_lost_answers_as_retries,
            jumps_a_gap,
            reports_blocked_media_once,
            gives_up_on_a_dead_decoder,
        ):
            device.run("events.length = manifests.length = 0")
            step(device)
            device.press("Escape")
            device.find("heading", "Home")
        assert device.run("seen.faults") == []


def start(device):
    device.run("import(app.src).then(({router}) => router.go('/watch/bunny?anew'))")


def counts_lost_answers_as_retries(device):
    device.run("window.lostAnswers = 2")
    start(device)
    plays(device)
    attempts = """import(app.src).then(({api}) => api.ask("GET", "/account/data"))
      .then(data => data.playback_decisions)
      .then(all => all.flatMap(({attempt}) => attempt ? [attempt.outcome, attempt.retries] : []))"""
    device.wait(lambda: device.run(attempts) == ["started", 2], "one attempt has started", 40)


def jumps_a_gap(device):
    device.run(GAPS)
    start(device)
    plays(device, 3)
    assert device.run(video("video.buffered.length")) == 2
    assert device.run(f"restore(), {ERRORS}") == []


def reports_blocked_media_once(device):
    device.run("window.blocked = '/media/'")
    start(device)
    device.until("manifests.length == 2", 90)
    device.sees("reach Marquee", 60)
    device.run("window.blocked = null")
    plays(device)
    first, *retries = device.run("manifests.map(one => one.attempt_id)")
    assert first is None and len(set(retries)) == 1 and None not in retries
    assert device.run(ERRORS) == ["network"]


def gives_up_on_a_dead_decoder(device):
    """No browser can be made to hang, so the element's clock is held for the page."""
    start(device)
    plays(device)
    device.run(video("void Object.defineProperty(video, 'currentTime', {get: () => 1, set() {}})"))
    device.sees("The picture broke up", 90)
    device.until(f"{ERRORS} == 'decoder-frozen'")
    device.click("button", "Try again")
    plays(device, 1)


def series(rate):
    episodes = [
        {"season_number": 1, "episode_number": number, "episode_id": f"at{rate}-{number}", "title": f"Part {number}"}
        for number in (1, 2)
    ]
    return {
        "video_id": f"at{rate}",
        "title": f"At {rate}",
        "type": "series",
        "maturity_rating": "G",
        "episodes": episodes,
    }


@pytest.mark.slow
@pytest.mark.parametrize("name", ["firefox", "webkit"])
def test_an_engine_plays_seeks_and_goes_on_at_12_and_60_frames_a_second(directory, name):
    rates = (12, 60)
    clips = {rate: clip(directory, rate, 16) for rate in rates}
    with harness.running_cluster(directory, configuration=WORKERS) as cluster:
        episodes = [(f"at{rate}-{number}", clips[rate], {}) for rate in rates for number in (1, 2)]
        publish(cluster, [series(rate) for rate in rates], episodes)
        with engine(name, 800, 600) as device:
            sign_up(device)
            for rate in rates:
                watches_two_episodes(device, rate)
            downloads_an_episode(device)


def shows_frames(device):
    frames = "video.getVideoPlaybackQuality().totalVideoFrames"
    before = device.run(video(frames))
    goes_on(device, 0.5)
    device.until(video(f"{frames} != {before}"))


def watches_two_episodes(device, rate):
    device.open(f"{SITE}/title/at{rate}")
    device.click("link", "Play")
    plays(device, 0.5)
    shows_frames(device)
    device.run(video("void (video.currentTime = 12)"))
    plays(device, 12)
    shows_frames(device)
    device.sees("S1:E2", 40)
    device.until(f"location.search.includes({json.dumps(f'at{rate}-2')})", 40)
    device.until(video("video.currentTime < 8"))
    plays(device, 0.5)
    device.press("l")
    plays(device, 10)
    device.press("j")
    device.until(video("video.currentTime < 8"))
    shows_frames(device)
    assert device.run("seen.faults") == []


def downloads_an_episode(device):
    """WebKitGTK has no `navigator.storage`."""
    device.open(f"{SITE}/title/at12")
    device.click("button", "Download: …")
    device.find("button", "Downloaded: …")
    device.open(f"{SITE}/downloads")
    device.click("button", "Play At 12…")
    plays(device, 0.5)
    assert device.run("seen.faults") == []
