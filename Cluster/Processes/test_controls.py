"""The player's keys and taps, and a season's downloads, in a browser."""

from contextlib import contextmanager

import harness
import pytest
from browser import KEYS, browser
from cluster import ROOT
from library import ffmpeg
from pages import SITE, plays, publish, sign_up, video
from titles import WORKERS

pytestmark = [pytest.mark.peers, pytest.mark.slow]
SCREENSHOTS = ROOT / ".build" / "screenshots"
POSITION = video("video.currentTime")
USED_SLOTS = """import(app.src).then(({api}) => api.ask("GET", "/downloads"))
  .then(({downloads}) => downloads.map(one => one.video_id.slice(-1)).sort().join(""))"""


@contextmanager
def phone_with_series(directory, count, seconds, markers=()):
    clip = directory / "episode.mp4"
    ffmpeg("-f", "lavfi", "-i", f"testsrc2=s=160x90:r=6:d={seconds}", "-preset", "ultrafast", clip)
    episodes = [
        {"season_number": 1, "episode_number": number, "episode_id": f"rides-{number}", "title": f"Street {number}"}
        for number in range(1, count + 1)
    ]
    series = {"video_id": "rides", "title": "Short Rides", "type": "series", "genres": ["Documentary"]}
    series |= {"maturity_rating": "G", "popularity": 900, "episodes": episodes, "markers": markers}
    with harness.running_cluster(directory, configuration=WORKERS) as cluster:
        publish(cluster, [series], [(one["episode_id"], clip, {}) for one in episodes])
        with browser(390, 844) as phone:
            sign_up(phone)
            phone.wait(lambda: open_series(phone) == count, "all episodes are offered")
            yield phone
            assert phone.run("seen.faults") == []


def open_series(phone):
    phone.open(f"{SITE}/title/rides")
    phone.find("heading", "Episodes")
    return phone.run("document.querySelectorAll('a.episode').length")


def shoot(phone, name):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    phone.screenshot(SCREENSHOTS / f"phone-{name}.jpg")


def test_keys_and_taps_pause_and_seek_while_a_prompt_shows(directory):
    def right(kind):
        phone.devtools("Input.dispatchKeyEvent", type=kind, key="ArrowRight", windowsVirtualKeyCode=KEYS["ArrowRight"])

    intro = {"kind": "intro", "from_ms": 0, "to_ms": 70_000, "episode_id": "rides-1"}
    with phone_with_series(directory, 1, 90, [intro]) as phone:
        phone.click("link", "Play…")
        plays(phone)
        phone.find("button", "Skip intro")
        phone.press(" ")
        start = phone.run(POSITION)
        assert phone.run(video("video.paused")) and start < 70
        slider = "document.querySelector('.rail input').valueAsNumber"
        phone.wait(lambda: right("keyDown") or phone.run(slider) > start + 25, "the preview moves")
        right("keyUp")
        shoot(phone, "seeking")
        assert phone.run(POSITION) == pytest.approx(start + 30, abs=0.1)
        phone.until("document.querySelector('.bubble .thumbnail').style.backgroundImage")
        phone.press("Enter")
        phone.until(f"{POSITION} == 70")

        phone.devtools("Emulation.setTouchEmulationEnabled", enabled=True)
        now = phone.run("Date.now() / 1000")
        for step, points in enumerate([[{"x": 40, "y": 400}], []] * 2):
            kind = "touchStart" if points else "touchEnd"
            phone.devtools("Input.dispatchTouchEvent", type=kind, touchPoints=points, timestamp=now + step / 20)
        phone.until(f"{POSITION} == 60")
        assert phone.run(video("video.paused && !document.fullscreenElement"))
        phone.run("document.querySelector('[aria-label=Settings]').focus()")
        phone.press(" ")
        assert phone.run(video("!video.paused && !document.querySelector('dialog')"))


def test_a_season_survives_the_limit_a_full_disk_a_closed_tab_and_eviction(directory):
    with phone_with_series(directory, 6, 6) as phone:
        phone.click("button", "Watched: Street 1")
        phone.until("document.querySelector('.marks [aria-pressed=true]')")
        phone.devtools("Storage.overrideQuotaForOrigin", origin=SITE, quotaSize=100_000)
        # The transfers wait until all are queued.
        phone.run("new Promise(held => navigator.locks.request('download', () => new Promise(r => held(go = r))))")
        phone.click("button", "Download season")
        phone.sees("Episodes added: 5 of 6. Your plan has no room")
        assert phone.run(USED_SLOTS) == "23456"
        phone.run("go()")
        phone.sees("out of space")
        phone.find("button", "Resume download: Street 6")
        shoot(phone, "season")
        assert phone.run("seen.faults") == []

        phone.devtools("Storage.overrideQuotaForOrigin", origin=SITE)
        phone.open(f"{SITE}/downloads")
        phone.wait(lambda: len(phone.all("button", "Play Short Rides…")) == 5, "all are downloaded", 60)
        phone.click("button", "Remove Short Rides S1:E6")
        phone.wait(lambda: phone.run(USED_SLOTS) == "2345", "its slot is free")

        # Safari evicts everything but cookies.
        phone.devtools("Storage.clearDataForOrigin", origin=SITE, storageTypes="indexeddb,local_storage,cache_storage")
        phone.open(SITE)
        phone.wait(lambda: phone.run(USED_SLOTS) == "", "the launch frees all slots")
        if phone.run("location.pathname") == "/profiles":
            phone.click("button", "Ada")
        phone.click("link", "Downloads")
        phone.click("button", "Download Street 2 again")
        phone.find("button", "Play Short Rides S1:E2")
        phone.wait(lambda: len(phone.all("button", "Download Street…")) == 3, "three are still evicted")
        shoot(phone, "evicted")

        # Only the database is lost, while the app is open.
        phone.click("link", "Home")
        phone.devtools("Storage.clearDataForOrigin", origin=SITE, storageTypes="indexeddb")
        phone.click("link", "Downloads")
        phone.find("button", "Download Street 2 again")
        assert phone.run(USED_SLOTS) == ""
