"""A rolling restart behind each balancer, when a starting node is ready, and what nginx refuses by itself."""

import json
import socket
import subprocess
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from http.client import HTTPSConnection

import pytest
from cluster import request, wait_until
from production import PASSWORD, SITE, Viewer, api, fetch, media_files, production

pytestmark = pytest.mark.peers
TITLES = 500


def status(bed, node, path="/ready", headers=None):
    with bed.network.inside(), suppress(OSError):
        return request("GET", f"https://{node}:8443{path}", headers=headers)[0]
    return None


def wait_until_ready(bed, *nodes):
    wait_until(lambda: all(status(bed, node) == 200 for node in nodes), 120, f"{nodes} are ready")


@contextmanager
def repeating(actions):
    """Each runs in a thread of its own, and fails by raising."""
    is_over = threading.Event()
    runs = Counter()
    failures = []

    def repeat(name):
        while not is_over.wait(0.1):
            runs[name] += 1
            try:
                actions[name]()
            except Exception as error:
                failures.append(f"{name}: {error!r}")

    with ThreadPoolExecutor(len(actions)) as pool:
        pool.map(repeat, actions)
        try:
            yield
        finally:
            is_over.set()
    assert not failures, f"{len(failures)} of {runs.total()} failed: {failures[:10]}"
    assert min(runs[name] for name in actions) >= 10, runs


def mixed_load(viewer, other):
    profile = f"profile_id={viewer.profile}"
    manifest = api("POST", "playback/manifest", viewer.question("film"), viewer.token)
    media = media_files(manifest["manifests"]["hls"])[0]
    beat = {"video_id": "film", "profile_id": viewer.profile, "playback_session_id": manifest["playback_session_id"]}

    def search():
        assert api("GET", f"titles?{profile}&q=film", token=viewer.token)["titles"]

    def heartbeat():
        beat["lease"] = api("PUT", "playback/heartbeat", beat, viewer.token)["lease"]

    def change_list():
        for method in ("PUT", "DELETE"):
            api(method, f"my-list/t1?{profile}", token=viewer.token)

    return {
        "search": search,
        "home": lambda: api("GET", f"home?{profile}", token=viewer.token),
        "page": lambda: fetch(f"{SITE}/"),
        "media": lambda: fetch(media, "0-999"),
        "heartbeat": heartbeat,
        "list": change_list,
        "start": lambda: other.playlist("film"),
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    "program", ["nginx", *(pytest.param(program, marks=pytest.mark.slow) for program in ("haproxy", "caddy"))]
)
def test_a_rolling_restart_fails_no_request(directory, program):
    with production(directory, machines=3) as bed, bed.proxies.running(program):
        bed.publish("film")
        file = directory / "titles.csv"
        file.write_text("video_id,title\n" + "".join(f"t{number},Film {number}\n" for number in range(TITLES)))
        bed.cluster.marquee("import", file)
        actions = mixed_load(Viewer("ada"), Viewer("bob"))
        wait_until(lambda: min(bed.metric_by_node("search_titles")) > TITLES, 60, "every node has the titles")
        with repeating(actions):
            for node in bed.cluster.nodes:
                bed.cluster.stop(node)
                bed.cluster.start(node)
                wait_until_ready(bed, node)


@pytest.mark.slow
def test_a_stopping_node_finishes_a_slow_request(directory):
    with production(directory, {"listen.drain_s": 1}, machines=1) as bed, bed.network.inside():
        (node,) = bed.cluster.nodes
        wait_until_ready(bed, node)
        body = json.dumps({"email": "ada@example.org", "password": PASSWORD, "country": "GB"}).encode()
        connection = HTTPSConnection(node, 8443)

        def slowly():
            yield body[:1]
            bed.cluster.processes[node].terminate()
            for byte in body[1:10]:
                time.sleep(1)
                yield bytes([byte])
            yield body[10:]

        headers = {"Content-Type": "application/json", "Content-Length": str(len(body))}
        connection.request("POST", "/api/v1/accounts", slowly(), headers)
        assert connection.getresponse().status == 201


def test_a_node_is_ready_once_its_live_peers_reach_it(directory):
    def nft(rules):
        with bed.network.inside():
            subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)

    def start_without_waiting(node):
        running, bed.cluster.processes = bed.cluster.processes, {}
        try:
            bed.cluster.start(node)
        finally:
            bed.cluster.processes |= running

    with production(directory, {"listen.drain_s": 0}, machines=3) as bed:
        *others, node = bed.cluster.nodes
        wait_until_ready(bed, *bed.cluster.nodes)
        bed.cluster.stop(node)
        nft(f"""add table ip cut
        add chain ip cut out {{ type filter hook output priority 0; }}
        add rule ip cut out ip daddr {socket.gethostbyname(node)} tcp dport 7000 reject with tcp reset""")
        start_without_waiting(node)

        def is_unreached():
            with bed.network.inside():
                return b"cannot connect to this one" in request("GET", f"https://{node}:8443/ready")[2]

        wait_until(is_unreached, 60, "the node has its catalogue, and waits for its peers")
        for path in ("/", "/api/v1/home", "/media/a/b/c"):
            assert status(bed, node, path, {"Marquee-Can-Retry": "1"}) == 421, path
        assert (status(bed, node), status(bed, node, "/live"), status(bed, node, "/")) == (503, 200, 200)
        nft("delete table ip cut")
        wait_until_ready(bed, node)

        bed.cluster.kill(*others)
        wait_until(lambda: status(bed, node, "/quorum") == 404, 30, "the node has lost its quorum")
        assert status(bed, node) == 200
        bed.cluster.stop(node)
        bed.cluster.start(node)
        wait_until_ready(bed, node)


def test_nodes_count_the_pages_that_nginx_has_no_connection_for(directory):
    def page(_):
        return request("GET", f"{SITE}/api/v1/home?profile_id={viewer.profile}", token=viewer.token)

    def is_delayed():
        began = time.monotonic()
        return page(0)[0] == 200 and time.monotonic() - began >= 1

    with production(directory, machines=1) as bed, bed.proxies.running("nginx", {"max_conns=32": "max_conns=1"}):
        viewer = Viewer("ada")
        bed.cluster.marquee("filter", "set", "slow", "delay", "--operation", "home", "--ms", 1000)
        wait_until(is_delayed, 30, "the filter applies")
        with ThreadPoolExecutor(6) as pool:
            refusals = [headers for code, headers, _ in pool.map(page, range(6)) if code == 503]
        assert refusals and all(headers["Retry-After"] and headers["X-Request-Id"] for headers in refusals)
        assert bed.metric('shed_requests_total{priority="browsing') == len(refusals)
