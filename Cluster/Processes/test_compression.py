"""What a browser fetches for its first page, and which responses of a real node are compressed."""

import gzip
import json
import re
import time

import pytest
from browser import browser
from cluster import address, load_schemas, request, wait_until
from harness import running_cluster
from pages import PASSWORD, SITE, sign_up
from test_failures import ACCESS_LOG
from test_storefront import BILLING, operator, publish

ADMIN = f"http://{address(1)}:10000"
GZIP = {"Accept-Encoding": "gzip, deflate, br"}
MAX_REQUESTS = 15
IMAGES = re.compile("poster|artwork|backdrop")
# The transferred and the decoded size of the document, the scripts, the styles and the API's responses.
SIZES = """performance.getEntries().filter(one => one.decodedBodySize >= 1024 && one.initiatorType !== "img")
  .map(one => [one.name, one.encodedBodySize, one.decodedBodySize])"""


def requests_of(log, load):
    """The routes that the node answered, apart from artwork. Icons and a service worker's fetches are among them."""

    def settled_lines():
        before = log.read_text()
        time.sleep(1.5)
        return log.read_text() == before and before.splitlines()

    first = len(wait_until(settled_lines, 30, "the requests end"))
    load()
    routes = [json.loads(line).get("route", "") for line in wait_until(settled_lines, 30, "the requests end")[first:]]
    return [route for route in routes if not IMAGES.search(route)]


@pytest.mark.peers
@pytest.mark.slow
def test_a_first_page_takes_few_requests_and_comes_compressed(directory):
    with running_cluster(directory, 1, ACCESS_LOG) as cluster, browser(flags=["--accept-lang=de"]) as visitor:
        log = cluster.directory / "node-1" / "data" / "access-log" / "access.jsonl"
        marquee = operator(cluster)
        publish(marquee, directory, "teaser", "--draft")
        publish(marquee, directory, "alder", "--trailer", "teaser")
        marquee("storefront", "on")
        wait_until(lambda: b"data-trailer" in request("GET", f"{SITE}/title/alder")[2], 30, "the title is public")

        def check(device, path, words):
            def load():
                device.devtools("Network.clearBrowserCache")
                device.open(SITE + path)
                device.sees(words)

            routes = requests_of(log, load)
            assert 3 < len(routes) <= MAX_REQUESTS, routes
            sizes = [one for one in device.run(SIZES) if not IMAGES.search(one[0])]
            assert len(sizes) > 3 and [name for name, sent, whole in sizes if sent >= whole] == []

        for path, words in (("/", "Alder"), ("/title/alder", "Alder"), ("/sign-in", "Anmelden")):
            check(visitor, path, words)
        with browser() as member:
            sign_up(member)
            check(member, "/", "Alder")


def test_pages_and_reports_are_compressed_and_secrets_are_not(directory):
    with running_cluster(directory, 1, BILLING) as cluster:
        load_schemas()
        operator(cluster)("title", "edit", "alder", "--title", "Alder", "--rating", "PG", "--synopsis", "Trees. " * 300)
        _, headers, body = request(
            "POST", f"{SITE}/api/v1/accounts", {"email": "ada@example.org", "password": PASSWORD}, headers=GZIP
        )
        token = json.loads(body)["access_token"]
        assert "Content-Encoding" not in headers
        for number in range(3):
            request("POST", f"{SITE}/api/v1/profiles", {"name": f"Profile {number}"}, token)
        profile = json.loads(request("GET", f"{SITE}/api/v1/profiles", token=token)[2])["profiles"][0]["profile_id"]
        title = f"{SITE}/api/v1/titles/alder?profile_id={profile}"
        wait_until(lambda: request("GET", title, token=token)[0] == 200, 30, "the title is there")

        for url in (f"{SITE}/", f"{SITE}/desk", f"{SITE}/api/v1/openapi.json", f"{ADMIN}/console", title):
            plain = request("GET", url, token=token)[2]
            _, headers, packed = request("GET", url, token=token, headers=GZIP)
            assert (gzip.decompress(packed) if len(plain) >= 1024 else packed) == plain, url
            assert headers["Vary"] == "Accept-Encoding"
        head = request("HEAD", title, token=token, headers=GZIP)[1]
        assert (head["Content-Encoding"], int(head["Content-Length"])) == ("gzip", len(packed))
        assert request("GET", title, token=token, headers={**GZIP, "If-None-Match": headers["ETag"]})[0] == 304
        assert request("GET", title, token=token, headers={**GZIP, "Range": "bytes=0-9"})[::2] == (200, packed)

        status, headers, body = request("GET", f"{SITE}/api/v1/account/data", token=token, headers=GZIP)
        assert status == 200 and len(body) > 1024 and "Content-Encoding" not in headers


def test_the_metrics_are_compressed_and_show_the_loops_lag(directory):
    with running_cluster(directory):
        packed = request("GET", f"{ADMIN}/metrics", headers=GZIP)[2]
        text = gzip.decompress(packed).decode()
        assert len(packed) * 5 < len(text)
        values = dict(line.rsplit(" ", 1) for line in text.splitlines() if line.startswith("marquee_event_loop"))
        assert int(values['marquee_event_loop_turn_seconds_count{clock="wall"}']) > 0
        wall, cpu = (
            float(values[f'marquee_event_loop_longest_turn_seconds{{clock="{clock}",window="1m"}}'])
            for clock in ("wall", "cpu")
        )
        assert wall > 0 and wall >= cpu
