"""The public storefront and the editors' rows, on a real node, behind a caching nginx, and in the desk."""

import json
import re
import uuid
from xml.etree import ElementTree

import pytest
from browser import browser
from cluster import ROOT, address, request, wait_until
from harness import running_cluster
from pages import SITE as NODE
from pages import plays, sign_up
from private_network import VIEWER_ADDRESS
from production import PROXIES, SITE, clip, is_intact, media_files, production
from test_console import PASSWORD
from test_desk import open_desk
from test_pages import has_no_faults

BILLING = "billing:\n  provider: test\n"
# A visitor's address in X-Forwarded-For, with the title and the price that only that country gets.
BRITISH = ("81.2.69.142", "alder", "£")
AMERICAN = ("8.8.8.8", "birch", "$")


def operator(cluster):
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    cluster.marquee("schema", "apply", *options)
    return lambda *words: cluster.marquee(*words, *options)


def publish(marquee, directory, video_id, *details, seconds=1):
    marquee("title", "edit", video_id, "--title", video_id.title(), "--rating", "PG", *details)
    source = clip(directory / f"{video_id}.mp4", seconds, "128x72")
    marquee("encode", source, "--video-id", video_id, "--profile", "fixed_ladder", "--preset", "veryfast")


def visit(url, visitor):
    status, headers, body = request("GET", url, headers={"X-Forwarded-For": visitor[0]})
    return status, headers, body.decode()


def open_in_two_countries(marquee, directory, site):
    for video_id, country in (("alder", "GB"), ("birch", "US")):
        marquee("licence", "add", video_id, "--territories", country)
        publish(marquee, directory, video_id)
    assert "Alder" not in visit(f"{site}/title/alder", BRITISH)[2]
    marquee("storefront", "on")
    wait_until(lambda: "birch" in visit(f"{site}/sitemap.xml", AMERICAN)[2], 30, "the storefront has the titles")


def each_country_gets_its_own(site):
    """Returns the headers of the four public pages."""
    seen = []
    for visitor, (_, other_title, other_price) in ((BRITISH, AMERICAN), (AMERICAN, BRITISH)):
        _, title, price = visitor
        for path in ("/", f"/title/{title}"):
            status, headers, page = visit(site + path, visitor)
            assert status == 200 and "private" in headers["Cache-Control"]
            assert title.title() in page and f"From {price}" in page
            assert other_title not in page and other_price not in page
            seen.append(headers)
        assert other_title.title() not in visit(f"{site}/title/{other_title}", visitor)[2]
        sitemap = ElementTree.fromstring(visit(f"{site}/sitemap.xml", visitor)[2])
        assert [url.text for url in sitemap.iterfind(".//{*}loc")] == [f"{site}/", f"{site}/title/{title}"]
    return seen


def test_two_countries_share_a_nodes_cache_and_a_trailer_opens_nothing_else(directory):
    with running_cluster(directory, configuration=BILLING, listen=", http_proxies: [127.0.0.0/8]") as cluster:
        marquee = operator(cluster)
        open_in_two_countries(marquee, directory, NODE)

        def is_warm():
            hits = 'marquee_storefront_pages_total{cache="hit"}'
            before = cluster.metrics(1)[hits]
            return len(each_country_gets_its_own(NODE)) == cluster.metrics(1)[hits] - before

        wait_until(is_warm, 20, "all pages come from the cache")

        publish(marquee, directory, "teaser", "--draft")
        marquee("title", "edit", "alder", "--trailer", "teaser")
        route = f"{NODE}/api/v1/storefront/titles/alder/trailer"
        wait_until(lambda: visit(route, BRITISH)[0] == 200, 20, "the trailer is offered")
        assert visit(route, AMERICAN)[0] == 404
        playlist = json.loads(visit(route, BRITISH)[2])["manifests"]["hls"]
        video = media_files(playlist)[0]
        assert is_intact(video)
        token = cluster.token(uuid.uuid4(), "content")
        film = json.loads(request("GET", f"{NODE}/api/v1/videos/alder/encoding", token=token)[2])["manifests"]["hls"]
        for own, other in ((playlist, film), (video, media_files(film)[0])):
            for parts in (1, 2):
                assert request("GET", "/".join(own.split("/")[:-parts] + other.split("/")[-parts:]))[0] == 403
        marquee("licence", "take-down", "alder", "--why", "A claim")
        wait_until(lambda: "alder" not in visit(f"{NODE}/", BRITISH)[2], 20, "the title leaves the landing page")
        assert visit(route, BRITISH)[0] == 404


@pytest.mark.slow
@pytest.mark.peers
def test_two_countries_share_the_manuals_nginx_cache(directory):
    manual = (ROOT / "Cluster" / "docs" / "storefront.md").read_text()
    zone, locations = re.findall(r"```nginx\n(.*?)```", manual, re.DOTALL)
    # The test is a trusted proxy in front of nginx, so that it can name its visitors' addresses.
    settings = {"billing.provider": "test", "listen.http_proxies": [PROXIES, VIEWER_ADDRESS]}
    with production(directory, settings, machines=1) as bed:
        zone = zone.replace("/var/lib/nginx", str(bed.proxies.folder))
        additions = {"upstream marquee {": zone, "location /assets/ {": locations}
        with bed.proxies.running("nginx", {place: text + place for place, text in additions.items()}):
            open_in_two_countries(bed.cluster.marquee, directory, SITE)

            def is_warm():
                return all(headers["X-Cache"] == "HIT" for headers in each_country_gets_its_own(SITE))

            wait_until(is_warm, 30, "all pages come from nginx's cache")
            german = request("GET", f"{SITE}/", headers={"X-Forwarded-For": BRITISH[0], "Accept-Language": "de"})[2]
            assert b'lang="de"' in german and 'lang="en"' in visit(f"{SITE}/", BRITISH)[2]
            for coding in ("gzip", "identity", "gzip"):
                asked = {"X-Forwarded-For": BRITISH[0], "Accept-Encoding": coding}
                headers = request("GET", f"{SITE}/", headers=asked)[1]
                assert headers.get("Content-Encoding", "identity") == coding
            bed.cluster.marquee("licence", "take-down", "alder", "--why", "A claim")
            wait_until(lambda: "alder" not in visit(f"{SITE}/", BRITISH)[2], 30, "the title leaves the cache")


def test_collection_set_changes_only_what_it_names(directory):
    def changed(*options):
        answer = json.loads(marquee("collection", "set", "week", *options, "--json"))
        return {key: value for key, value in answer.items() if key not in ("version", "titles")}

    with running_cluster(directory) as cluster:
        marquee = operator(cluster)
        for name in "ab":
            marquee("title", "edit", name, "--title", name)
        limits = ("--countries", "GB", "--from", "2100-01-01", "--until", "2101-01-01", "--translations", "de=A;fr=B")
        first = changed("--billboard", "--name", "Week", "--titles", "a,b", "--position", "3", *limits)
        assert changed("--titles", "b,a") == first | {"video_ids": ["b", "a"]}
        last = changed("--row", "--countries", "all", "--from", "none", "--translations", "de=")
        assert (last["placement"], last["countries"], last["translations"]) == ("row", [], {"fr": "B"})
        assert "starts_at_ms" not in last and last["ends_at_ms"] == first["ends_at_ms"]


@pytest.mark.slow
@pytest.mark.peers
def test_the_desk_opens_the_storefront_and_arranges_its_rows(directory):
    with running_cluster(directory) as cluster, browser() as device:
        marquee = operator(cluster)
        publish(marquee, directory, "teaser", "--draft", seconds=8)
        publish(marquee, directory, "alder")
        publish(marquee, directory, "birch", "--trailer", "teaser")
        marquee("collection", "set", "week", "--billboard", "--name", "This week", "--titles", "birch")
        cluster.hire("eve", "content,operator", PASSWORD)

        open_desk(device, "eve", "/collections")
        device.click("button", "New collection")
        device.type("Name", "<b>Trees</b>")
        device.click("button", "Add Alder")
        device.click("button", "Save")
        device.sees("at least two titles")
        for button in ("Add Birch", "Move Birch up", "Save"):
            device.click("button", button)
        device.find("button", "Edit <b>Trees</b>")
        has_no_faults(device)
        device.devtools("Network.clearBrowserCookies")
        open_desk(device, "eve", "/storefront", f"http://{address(1)}:10000")
        device.click("checkbox", "Show the storefront to visitors")
        device.click("button", "Save")
        device.sees("The storefront is on")

        def shows_the_choices():
            assert device.run("document.querySelector('.row').textContent") == "<b>Trees</b>BirchAlder"
            assert re.search("This week ?Birch", device.run("document.querySelector('.billboard').textContent"))
            device.click("link", "Birch")
            device.click("button", "Trailer")
            plays(device)
            has_no_faults(device)

        device.open(f"{NODE}/")
        shows_the_choices()
        sign_up(device)
        shows_the_choices()
