"""Downloads in the web app, and the app without a network."""

import itertools
import json
import re
import threading
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import harness
import pytest
from browser import browser
from cluster import address, request
from pages import PASSWORD, SITE, plays, sign_in, video
from test_pages import has_no_faults, module
from test_television import CUE, OtherDevice, service, shoot

pytestmark = pytest.mark.peers
FILM = "Big Buck Bunny"
EPISODE = "Short Rides S1:E1"
# Records the requests for segments, and fails them once `allowed` have been made.
FAILING_NETWORK = """{
  const real = fetch
  Object.assign(window, {fetched: [], allowed: Infinity})
  window.fetch = (url, options) => {
    const range = options?.headers?.Range
    if (range && !range.startsWith("bytes=0-")) {
      if (fetched.length >= allowed) return Promise.reject(new TypeError("Failed to fetch"))
      fetched.push(url.split("/").pop() + range)
    }
    return real(url, options)
  }
}"""
STORED_PIECES = """new Promise(resolve => indexedDB.open("marquee").onsuccess = ({target}) => {
  target.result.transaction("pieces").objectStore("pieces").count().onsuccess = event => resolve(event.target.result)
  target.result.close()
})"""


@pytest.mark.slow
def test_downloads_survive_failures_and_play_without_any_node(directory):
    with service(directory, ("bunny", 90, {}), ("rides-1", 6, {"protection": "cbcs"})) as cluster:
        account = OtherDevice()
        with browser(390, 844, profile=directory / "phone") as phone:
            downloads_despite_failures(phone, account)
            downloads_an_episode(phone)
        cluster.stop(1)
        with browser(390, 844, profile=directory / "phone") as phone:
            position = plays_offline(phone)
            expires(phone)
            cluster.start(1)
            catches_up(phone, account, position)
            is_reported(cluster)
            loses_what_is_taken_down(phone, cluster)
            signs_out(phone, account)


@pytest.mark.slow
def test_a_launch_without_a_network_asks_for_the_pin(directory):
    with service(directory, ("rides-1", 6, {})) as cluster:
        account = OtherDevice()
        account.ask("PUT", f"/profiles/{account.profile}/pin", {"pin": "1815", "password": PASSWORD})
        with browser(390, 844, profile=directory / "phone") as phone:
            phone.open(f"{SITE}/sign-in")
            sign_in(phone)
            phone.click("button", "Ada")
            phone.type("PIN", "1815")
            phone.press("Enter")
            phone.find("heading", "Home")
            downloads_an_episode(phone)
        cluster.stop(1)
        with browser(390, 844, profile=directory / "phone") as phone:
            phone.open(SITE)
            for pin, words in ("1852", "That PIN isn"), ("1815", "Your downloads still play"):
                phone.type("PIN", pin)
                shoot(phone, "phone-offline-pin")
                phone.press("Enter")
                phone.sees(words)


def downloads_despite_failures(phone, account):
    phone.devtools("Page.addScriptToEvaluateOnNewDocument", source=FAILING_NETWORK)
    phone.open(f"{SITE}/title/bunny")
    sign_in(phone, account.name)
    phone.find("button", "Download")
    assert phone.run("navigator.serviceWorker.getRegistrations()") == [], "streaming needs no service worker"
    shoot(phone, "phone-title")
    phone.devtools("Storage.overrideQuotaForOrigin", origin=SITE, quotaSize=100_000)
    phone.click("button", "Download")
    phone.sees("out of space")
    phone.devtools("Storage.overrideQuotaForOrigin", origin=SITE)
    phone.run("fetched = []; allowed = 1")
    phone.run("document.querySelector('.offers > button').click()")
    phone.click("link", "Downloads")
    phone.sees("Interrupted.", 60)
    assert 0 < int(phone.run("document.querySelector('.meter').ariaValueNow")) < 100
    shoot(phone, "phone-interrupted")
    # While another tab is downloading, this one waits.
    phone.run("new Promise(held => navigator.locks.request('download', () => new Promise(() => held())))")
    phone.run("dispatchEvent(new Event('online'))")
    phone.click("button", f"Pause downloading {FILM}")
    phone.sees("Paused at")
    phone.click("button", f"Resume downloading {FILM}")
    phone.find("button", f"Pause downloading {FILM}")
    [stored] = phone.run("fetched")
    phone.open(f"{SITE}/downloads")
    phone.find("button", f"Play {FILM}")
    assert stored not in phone.until("fetched"), "it began anew"
    has_no_faults(phone)


def downloads_an_episode(phone):
    phone.open(f"{SITE}/title/rides")
    phone.click("button", "Download: The First Street")
    phone.find("button", "Downloaded: The First Street")
    shoot(phone, "phone-episodes")
    phone.run("navigator.serviceWorker.ready")
    phone.devtools("Network.clearBrowserCache")
    has_no_faults(phone)


def plays_offline(phone):
    phone.open(SITE)
    phone.sees("Your downloads still play")
    shoot(phone, "phone-downloads")
    phone.click("button", f"Play {EPISODE}")
    phone.sees("The End", 60)
    assert phone.run(video("!!video.mediaKeys && video.played.start(0) < 0.5 && video.played.end(0) > 5.5"))
    phone.click("link", "Go to Downloads")
    phone.click("button", f"Play {FILM}")
    plays(phone)
    phone.click("button", "Audio and subtitles")
    phone.click("button", "English")
    phone.sees(CUE)
    phone.press("Escape", "l", "l", "l")
    plays(phone, 30)
    shoot(phone, "phone-player")
    phone.click("button", "Back")
    phone.click("button", f"Play {FILM}")
    assert plays(phone) > 30
    phone.press("k")
    position = phone.run(video("video.currentTime"))
    phone.click("button", "Back")
    phone.find("heading", "Downloads")
    return position


def expires(phone):
    phone.run("window.realNow = Date.now; Date.now = () => realNow() + 31 * 86400e3")
    phone.run(f"{module('router')}.then(({{go}}) => go('/watch/rides?episode=rides-1&download=1'))")
    phone.sees("This download has expired")
    has_no_faults(phone)
    # The clock is right again in the next document.
    phone.open(f"{SITE}/downloads")
    phone.find("button", f"Renew {EPISODE}")


def catches_up(phone, account, position):
    phone.until("localStorage.outbox == '[]'", 60)
    question = {"video_id": "bunny", "profile_id": account.profile, "device": {"type": "phone"}}
    resume = account.ask("POST", "/playback/manifest", question)["bookmarks"]["resume_position_ms"]
    assert resume / 1000 == pytest.approx(position, abs=0.5)
    history = account.ask("GET", f"/history?profile_id={account.profile}")["viewings"]
    assert [one["completed"] for one in history if one["video_id"] == "rides"] == [True], history
    phone.click("button", f"Renew {EPISODE}")
    phone.click("button", f"Play {EPISODE}")
    phone.click("link", "Go to Downloads")
    phone.click("button", f"Remove {FILM}")
    phone.wait(lambda: len(account.ask("GET", "/downloads")["downloads"]) == 1, "its place is free")


def is_reported(cluster):
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret", "--json"]
    film, series = json.loads(cluster.marquee("reports", "viewing", *options))["rows"]
    assert film["offline_ms"] == film["played_ms"] > 0 and film["completions"] == 0, film
    assert series["offline_ms"] / series["plays"] == pytest.approx(6000, abs=500), series
    assert series["completions"] == series["plays"] and series["viewers"] == 1, series


def loses_what_is_taken_down(phone, cluster):
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    cluster.marquee("licence", "take-down", "rides", "--why", "a test", *options)
    phone.click("button", f"Play {EPISODE}")
    phone.click("link", "Go to Downloads")
    phone.sees("No downloads yet")
    assert phone.run(STORED_PIECES) == 0


def signs_out(phone, account):
    """Here, and then from another device."""
    for is_here in (True, False):
        phone.open(f"{SITE}/title/bunny")
        if not is_here:
            sign_in(phone, account.name)
        phone.click("button", "Download")
        phone.find("button", "Downloaded")
        assert phone.run(STORED_PIECES) > 10
        has_no_faults(phone)
        if is_here:
            phone.click("button", "Profile and account")
            phone.click("button", "Sign out")
        else:
            account.ask("DELETE", "/sessions")
            phone.open(f"{SITE}/downloads")
        phone.find("heading", "Sign in")
        assert phone.run(STORED_PIECES) == 0


class Balancer(BaseHTTPRequestHandler):
    """Presents one node as nodes of several releases. Each has only its own assets, and nothing is retried."""

    DOCUMENTS = ("/downloads", "/sign-in")

    def do_GET(self):
        server = self.server
        release = next(server.turns.setdefault(self.path, itertools.cycle(server.releases)))
        path = self.path.replace(f"/assets/{release}_", "/assets/")
        is_lost = release == "down" or (release == "broken" and path.endswith("support.js"))
        status, headers, body = (502, {}, b"") if is_lost else request("GET", SITE + path)
        if path in self.DOCUMENTS:
            body = body.replace(b"/assets/", f"/assets/{release}_".encode())
        with suppress(OSError):
            self.send_response(status)
            for name in ("Content-Type", "Content-Security-Policy"):
                self.send_header(name, headers.get(name, ""))
            self.send_header("Cache-Control", "no-store")
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextmanager
def balancer():
    """Gives its URL, and a function that sets the releases behind it."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Balancer) as server:

        def deploy(*releases):
            server.releases = releases
            # The document comes from the last of them, and each asset is first asked of the first.
            server.turns = {path: itertools.cycle(releases[::-1]) for path in Balancer.DOCUMENTS}

        server.socket.listen(64)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", deploy
        finally:
            server.shutdown()


@pytest.mark.slow
def test_the_cached_app_follows_a_rolling_upgrade(directory):
    def launch(*releases):
        deploy(*releases)
        device.open(f"{site}/sign-in")
        device.find("heading", "Sign in")
        # It is granted after the app has updated its copy.
        device.run("navigator.locks.request('app cache', () => {})")
        return re.search(r"/assets/([a-z]+)_", device.run("app.src"))[1]

    with harness.running_cluster(directory), balancer() as (site, deploy), browser() as device:
        cache_app = f"{module('app-cache')}.then(({{cacheApp}}) => cacheApp()).then(() => true, () => false)"
        launch("old")
        assert device.run(cache_app)
        device.run("navigator.serviceWorker.ready")
        deploy("broken")
        assert not device.run(cache_app)
        assert launch("down") == "old"
        assert launch("old", "old", "new") == "new"
        assert launch("down") == "new"
        cached = device.run("caches.open('app').then(cache => cache.keys()).then(all => all.map(one => one.url))")
        assert set(re.findall(r"/assets/([a-z]+)_", " ".join(cached))) == {"new"}
        has_no_faults(device)
