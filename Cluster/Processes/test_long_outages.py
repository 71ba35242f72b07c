"""Chromium plays on from a node and from an edge, and browses, while the quorum or an external store is lost."""

import json
import subprocess
import time
from contextlib import contextmanager

import pytest
from cassandra_peer import STORE, cassandra
from cluster import MARQUEE, request, wait_until
from pages import plays, sign_up, video
from private_network import PUBLIC_ADDRESS
from production import MEDIA, PASSWORD, SITE, api, production, trusting_browser

pytestmark = [pytest.mark.peers, pytest.mark.slow, pytest.mark.alone]
EDGE_PORT = 8444
EDGE = f"{MEDIA}:{EDGE_PORT}"
# A little longer than the time between two heartbeats.
SHORT_PASSES = {"limits.media_pass_s": 24}
# The film also plays before and after the outage.
SPARE_SECONDS = 300
# A published encode is on every node's home page within this time.
NEW_ENCODE_SECONDS = 2
AUTOPLAY = "--autoplay-policy=no-user-gesture-required"
NOTE_ORIGINS = """window.origins = new Set()
new PerformanceObserver(list => list.getEntries().filter(one => one.name.includes(".mp4"))
  .forEach(one => origins.add(new URL(one.name).origin))).observe({type: "resource"})"""
FAKE_RESPONSES = """{
  const real = fetch
  window.fetch = async (url, options) => {
    const fake = JSON.parse(localStorage.fake ?? "null")
    if (!fake || !new RegExp(`/api/v1/${fake.path}`).test(url)) return real(url, options)
    return new Response(fake.body, fake)
  }
}"""


def test_fifteen_minutes_without_a_quorum(directory):
    with production(directory, machines=3) as bed:
        drill(bed, "nginx", two_nodes_down(bed), 900)


@pytest.mark.parametrize("program", ["nginx", "haproxy", "caddy"])
def test_a_minute_without_a_quorum(directory, program):
    with production(directory, SHORT_PASSES, machines=3) as bed:
        drill(bed, program, two_nodes_down(bed), 60)


@pytest.mark.cassandra
def test_a_minute_without_the_external_store(directory):
    settings = SHORT_PASSES | {"store.external.contact_points": [STORE]}
    with (
        cassandra(directory) as store,
        production(directory, settings, machines=3, prepare=lambda: store.run("up", 1)) as bed,
    ):
        drill(bed, "nginx", store_stopped(bed, store), 60)


def test_failed_requests_lose_no_position_session_or_download(directory):
    def fake(path, status, body="<h1>A proxy's page</h1>", **headers):
        response = {"path": path, "status": status, "body": body, "headers": headers}
        device.run(f"localStorage.fake = JSON.stringify({json.dumps(response)})")

    with production(directory, machines=1) as bed, bed.proxies.running("nginx"), trusting_browser(bed) as device:
        bed.publish("film", 60, "64x36")
        device.devtools("Page.addScriptToEvaluateOnNewDocument", source=FAKE_RESPONSES)
        start_film(bed, device, "Ada")
        fake("playback/heartbeat", 200, '{"position_problem": {"status": 503}}')
        device.until("localStorage.outbox?.includes('position_ms')", 30)
        fake("(playback/|home/rows|titles/film/|account|downloads)", 503)
        device.run(video("(video.currentTime = 35)"))
        position = pause(device)
        browses(device)
        device.run("delete localStorage.fake")
        is_saved("ada", position)
        device.until("localStorage.outbox == '[]'")

        device.open(f"{SITE}/title/film")
        device.click("button", "Download")
        device.find("button", "Downloaded")
        for fault in [("", 421, '{"type": "no-quorum"}'), ("", 502), ("", 200), ("titles", 401, '{"type": "token"}')]:
            fake(*fault)
            device.open(f"{SITE}/title/film")
            device.find("link", "Go to Downloads")
            assert "signed out" not in device.text
        # The app opens offline, and then reaches a replica that lacks the profile.
        fake("", 503)
        device.open(f"{SITE}/downloads")
        device.sees("film")
        fake("profiles", 200, '{"profiles": []}', Consistency="one")
        device.until("performance.getEntriesByName(`${location.origin}/api/v1/downloads`).length", 40)
        time.sleep(3)
        device.run("delete localStorage.fake")
        device.open(f"{SITE}/title/film")
        device.find("button", "Downloaded")


@contextmanager
def two_nodes_down(bed):
    bed.cluster.kill(*bed.cluster.nodes[:2])
    yield
    bed.cluster.start(*bed.cluster.nodes[:2])


@contextmanager
def store_stopped(bed, store):
    store.run("kill", 1)
    yield
    with bed.network.inside():
        store.run("start", 1)


def drill(bed, program, outage, seconds):
    bed.publish("film", seconds + SPARE_SECONDS, "64x36")
    with bed.proxies.running(program), trusting_browser(bed, AUTOPLAY) as ada, trusting_browser(bed) as bob:
        # Ada's stream begins before there is an edge.
        start_film(bed, ada, "Ada")
        with running_edge(bed):
            start_film(bed, bob, "Bob")
            with outage:
                end = time.monotonic() + seconds
                while time.monotonic() < end:
                    time.sleep(5)
                    assert sign_in("ada")[0] == 503
                has_played_on(ada, SITE, seconds)
                has_played_on(bob, EDGE, seconds)
                before = plays(ada)
                ada.open(f"{SITE}/watch/film")
                assert before - 1 < plays(ada) < before + 60, "a reloaded player keeps its stream and its position"
                position = pause(ada)
                browses(ada)
            is_saved("ada", position)
            has_played_on(bob, EDGE, seconds)
            is_saved("bob", pause(bob))


@contextmanager
def running_edge(bed):
    folder = bed.proxies.folder
    options = ["--url", EDGE, "--site", "london", "--capacity", "1G", "--save-key", folder / "edge-key"]
    bed.cluster.marquee("edge", "add", "edge-1", *options)
    (folder / "edge.yaml").write_text(
        f"name: edge-1\nkey_file: edge-key\ncache_directory: edge\nnodes: ['{SITE}']\nca_file: public.pem\n"
        f"listen: {{address: {PUBLIC_ADDRESS}, https_port: {EDGE_PORT},"
        " certificate_file: public.pem, private_key_file: public.pem.key}\n"
    )
    with bed.network.inside(), (folder / "edge.log").open("wb") as log:
        edge = subprocess.Popen([MARQUEE, "edge", "--config", folder / "edge.yaml"], stdout=log, stderr=log)

    def is_offered():
        return all("edge-1" in api("GET", "steering?edges=edge-1")["PATHWAY-PRIORITY"] for _ in range(6))

    try:
        wait_until(is_offered, 60, "the nodes offer the edge")
        yield
    finally:
        edge.kill()
        edge.wait()


def start_film(bed, device, name):
    time.sleep(NEW_ENCODE_SECONDS)
    # A small window costs less to draw.
    device.resize(480, 360)
    sign_up(device, name, SITE)
    bed.cluster.marquee("account", "plan", f"{name.lower()}@example.org", "standard")
    device.run(NOTE_ORIGINS)
    device.click("link", "Play")
    plays(device)


def has_played_on(device, origin, seconds):
    position = plays(device, beyond=seconds)
    ahead = device.run(video("video.buffered.end(video.buffered.length - 1)")) - position
    stalls = device.run("seen.stalls")
    print(f"{origin}: at {position:.0f} s with {ahead:.0f} s buffered; stalls: {stalls}", flush=True)
    assert ahead > 45, "the buffer is running down"
    assert all(stall.get("ms", 9999) < 1000 for stall in stalls)
    assert device.run("[...origins]") == [origin]
    assert not device.run("seen.faults")


def pause(device):
    position = device.run(video("(video.pause(), video.currentTime)"))
    time.sleep(1)
    return position


def browses(device):
    """Each page is loaded anew, so it needs a new token."""
    pages = [("/", "link", "More info"), ("/title/film", "heading", "film"), ("/browse?q=film", "link", "film…")]
    for path, role, name in pages:
        device.open(SITE + path)
        device.find(role, name)
        device.find("button", "Profile and account")
        assert not device.run("seen.faults")


def sign_in(name):
    return request(
        "POST", f"{SITE}/api/v1/sessions", {"email": f"{name}@example.org", "password": PASSWORD}, seconds=30
    )


def is_saved(name, seconds):
    """Another device would resume there."""

    def new_token():
        status, _, body = sign_in(name)
        return status < 300 and json.loads(body)["access_token"]

    token = wait_until(new_token, 120, "sign-ins work again")
    profile = api("GET", "profiles", token=token)["profiles"][0]["profile_id"]

    def resumes_there():
        time.sleep(1)
        start = {"video_id": "film", "profile_id": profile, "device": {"type": "web"}}
        status, _, body = request("POST", f"{SITE}/api/v1/playback/manifest", start, token)
        return status == 200 and abs(json.loads(body)["bookmarks"]["resume_position_ms"] / 1000 - seconds) < 0.5

    wait_until(resumes_there, 60, f"{name} resumes at {seconds} s")
