"""A browser that reaches only the load balancer: from an upload to a receipt, and through restarts and a kill."""

import json
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from cluster import request
from pages import plays, sign_in, sign_up, video
from production import (
    LEAK,
    MEDIA,
    PASSWORD,
    SITE,
    Viewer,
    api,
    clip,
    emailed_link,
    fetch,
    media_files,
    production,
    trusting_browser,
)
from test_console import PASSWORD as STAFF_PASSWORD
from test_desk import open_desk
from test_pages import has_no_faults

pytestmark = [pytest.mark.peers, pytest.mark.slow]
FILM_SECONDS = 240
# Searches each document and each response but video. `failures` requests get a proxy's 502 instead.
WITNESS = """{
  const search = text => {
    localStorage.searched = Number(localStorage.searched ?? 0) + 1
    if (new RegExp(LEAK).test(text)) localStorage.leak = text
  }
  const real = fetch
  window.fetch = async (...words) => {
    if (window.failures-- > 0) return new Response("<h1>Bad Gateway</h1>", {status: 502})
    const response = await real(...words)
    if (response.status >= 500) localStorage.failed = `${response.status} ${response.url}`
    search([response.url, ...response.headers].join())
    if (!response.url.includes(".mp4")) response.clone().text().then(search, () => {})
    return response
  }
  addEventListener("DOMContentLoaded", () => search(location.href + document.documentElement.outerHTML))
}""".replace("LEAK", json.dumps(LEAK))


@contextmanager
def outside_browser(bed):
    with trusting_browser(bed) as device:
        device.devtools("Page.addScriptToEvaluateOnNewDocument", source=WITNESS)
        yield device


@pytest.mark.parametrize("program", ["nginx", "haproxy"])
def test_a_service_is_launched_and_survives_restarts(directory, program):
    media = MEDIA if program == "nginx" else SITE
    settings = {"billing.provider": "test", "listen.media_url": media}
    with production(directory, settings) as bed, bed.proxies.running(program), outside_browser(bed) as device:
        pays(device)
        recovers(device)
        reads_a_receipt(device)
        resets_the_password(device, directory)
        publishes(bed, device)
        follow(device, "Play")
        plays(device)
        fetched = device.run("performance.getEntriesByType('resource').map(one => one.name)")
        assert {url.partition("/media/")[0] for url in fetched if ".mp4" in url} == {media}
        restarts_and_kills(bed, device)
        position = plays(device)
        follow(device, "Resume")
        assert plays(device) > position - 25 > 0
        assert device.run("localStorage.leak") is None
        assert int(device.run("localStorage.searched")) > 100
        assert not re.search(LEAK, "".join(file.read_text() for file in (directory / "mail").iterdir()))


def follow(device, link):
    """Other nodes learn of a change within seconds."""

    def is_offered():
        device.open(f"{SITE}/title/film")
        device.find("heading", "")
        return device.all("link", link)

    device.wait(is_offered, f"the title's page offers {link}")
    device.click("link", link)


def publishes(bed, desk):
    bed.cluster.hire("eve", "licensing", STAFF_PASSWORD)
    source = clip(bed.cluster.directory / "film.mp4", FILM_SECONDS, "128x72", rate=3)
    # An MP4 box of free space makes it three parts long.
    source.write_bytes(source.read_bytes() + (17 << 20).to_bytes(4) + b"free" + bytes((17 << 20) - 8))
    open_desk(desk, "eve", "/upload", SITE)
    desk.attach("Choose videos", source)
    desk.choose("Encoder effort", "Very fast")
    desk.click("button", "Start the upload")
    desk.sees("queued for encoding", 60)
    desk.click("link", "Follow the encode")
    desk.click("link", "film")
    desk.sees("It has a published encode", 400)
    desk.click("button", "Publish")
    desk.sees("can play it")
    has_no_faults(desk)


def pays(device):
    sign_up(device, site=SITE, lands="")
    device.choose("Country", "Germany")
    device.click("link", "Choose the Standard plan")
    device.click("button", "Add a card")
    device.click("button", "A card whose bank asks for a second factor")
    device.click("button", "Pay …")
    device.click("button", "Yes, it is me")
    device.find("heading", "Home")


def restarts_and_kills(bed, device):
    viewers = [Viewer(name) for name in ("bob", "cleo")]
    for viewer in viewers:
        request("POST", api("POST", "billing/card-setups", {}, viewer.token)["url"].partition("?")[0] + "/good")
        api("POST", "billing/refresh", token=viewer.token)
        api("PUT", "billing/subscription", {"plan": "basic"}, viewer.token)
    is_over = threading.Event()
    # A small machine may have shed the desk's polling while it encoded.
    device.run("delete localStorage.failed")

    def load(viewer):
        """Nothing is retried here."""
        rounds = 0
        while not is_over.wait(0.05):
            api("GET", f"home?profile_id={viewer.profile}", token=viewer.token)
            fetch(media_files(viewer.playlist("film"))[0], "0-9999")
            rounds += 1
        return rounds

    with ThreadPoolExecutor(2) as pool:
        loads = [pool.submit(load, viewer) for viewer in viewers]
        try:
            for node in bed.cluster.nodes:
                bed.cluster.stop(node)
                bed.cluster.start(node)
        finally:
            is_over.set()
        print(f"rolling restart: {sum(one.result() for one in loads)} rounds of six or more requests, none failed")
        assert device.run("localStorage.failed") is None
        buffered = device.run(video("video.buffered.end(video.buffered.length - 1)"))
        assert buffered < FILM_SECONDS - 30, "the rest of the film has yet to be fetched"
        # Requests that the killed node was serving may fail.
        for viewer in 300 * viewers:
            pool.submit(request, "GET", f"{SITE}/api/v1/home?profile_id={viewer.profile}", token=viewer.token)
        bed.cluster.kill(next(node for node in bed.cluster.nodes if any(bed.cluster.folder(node).rglob(".sums/*.mp4"))))
        device.until(video(f"video.currentTime > {buffered} + 2"), 120)
    stalls = device.run("seen.stalls.map(stall => stall.ms)")
    print(f"stalls, ms: {stalls}")
    assert all(stall < 1000 for stall in stalls)
    has_no_faults(device)


def recovers(device):
    """One 502 is not noticed. After many, the error page goes away by itself."""
    for failures in (1, 1000):
        device.open(SITE)
        device.find("heading", "Home")
        device.run(f"failures = {failures}")
        device.click("link", "My List")
        if failures > 1:
            device.sees("reach Marquee")
            device.run("failures = 0")
        device.find("heading", "My List")
        device.wait(lambda: "reach Marquee" not in device.text, "the error goes away")


def reads_a_receipt(device):
    device.open(f"{SITE}/membership")
    device.open(device.until("document.querySelector('a[target]')?.href"))
    device.sees("ada@example.org")


def resets_the_password(device, directory):
    device.devtools("Network.clearBrowserCookies")
    device.open(f"{SITE}/forgotten")
    device.type("Email", "ada@example.org")
    device.click("button", "Send the link")
    device.open(emailed_link(directory / "mail", f"{SITE}/password#"))
    device.type("New password", PASSWORD)
    device.click("button", "Save")
    device.find("heading", "Sign in")
    sign_in(device)
    device.find("heading", "Home")
