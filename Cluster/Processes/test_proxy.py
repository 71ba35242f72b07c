"""The API, uploads and media behind nginx and HAProxy. test_proxy_pages.py has the same in a browser."""

import hashlib
import json
import os
import random
import re
import socket
import ssl
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from http.client import HTTPSConnection
from urllib.parse import urljoin

import pytest
from cluster import MARQUEE, request, wait_until
from private_network import PRIVATE, VIEWER_ADDRESS
from production import (
    MEDIA,
    PASSWORD,
    PROXIES,
    PROXY,
    SITE,
    Viewer,
    api,
    clip,
    emailed_link,
    fetch,
    is_intact,
    media_files,
    production,
)

pytestmark = pytest.mark.peers
BRITISH = "81.2.69.142"
AMERICAN = "8.8.8.8"
GOOGLE_FRONT = "34.120.0.9"
# X-Forwarded-For as each provider documents it, after a client has sent a header of its own.
FORMATS = {
    "AWS": "{forged}, {client}",
    "AWS with client ports": "{forged}, {client}:8080",
    "Google": "{forged},{client}," + GOOGLE_FRONT,
    "Azure": "{forged}, {client}:50123",
    "Cloudflare": "{forged},198.51.100.101,{client}",
    "Cloudflare before a balancer": "{forged},{client}, 2400:cb00::7",
}
# Every packet from a node to the proxy, with its TCP, TLS and HTTP overhead.
COUNT_ORIGIN_BYTES = f"""add table ip origin
add chain ip origin input {{ type filter hook input priority 0; }}
add rule ip origin input ip daddr {PROXY} counter"""


@pytest.mark.slow
def test_any_node_takes_an_upload_and_serves_media(directory):
    with production(directory) as bed, bed.proxies.running("nginx"):
        with pytest.raises(OSError, match="unreachable"):
            socket.create_connection((bed.cluster.nodes[0], 8443))
        token, others = (bed.cluster.hire(name, "content", PASSWORD) for name in ("eve", "cleo"))
        padding = 12 << 20
        source = clip(directory / "film.mp4", 16, "640x360").read_bytes() + padding.to_bytes(4) + b"free"
        source += random.Random(1).randbytes(padding - 8)
        upload = str(uuid.uuid4())
        for offset in range(0, len(source), 5 << 20):
            assert api("GET", f"uploads/{upload}/bytes", token=token) == {"offset": offset}
            api("PUT", f"uploads/{upload}/bytes?offset={offset}", source[offset : offset + (5 << 20)], token)
        assert api("GET", f"uploads/{upload}/bytes", token=others) == {"offset": 0}
        for _ in bed.cluster.nodes:
            api("PUT", f"uploads/{upload}/checksum", {"sha256": hashlib.sha256(source).hexdigest()}, token)
        assert [file.name for file in directory.glob("**/uploads/*")] == [upload]
        order = {"upload_id": upload, "video_id": "film", "profile": "fixed_ladder", "preset": "veryfast"}
        job = api("POST", "encodes", order | {"publish": True}, token)["job_id"]
        wait_until(lambda: api("GET", f"encodes/{job}", token=token)["state"] == "published", 240, "it is published")
        viewer = Viewer("ada")
        for _ in bed.cluster.nodes:
            api("GET", "videos/film/encoding", token=token)
        url = max(media_files(viewer.playlist("film")), key=lambda url: len(fetch(url)))
        whole = fetch(url)
        assert len(whole) > 1 << 20, "a relayed response has several pieces"
        assert all(is_intact(url) for _ in bed.cluster.nodes)
        assert {fetch(url, "70000-") for _ in bed.cluster.nodes} == {whole[70000:]}
        assert len(list(directory.rglob(f".sums/{url.split('/')[-1]}"))) == 3

        forged = {"Host": "evil.test", "X-Forwarded-Host": "evil.test"}
        request("POST", f"{SITE}/api/v1/password/letters", {"email": "ada@example.org"}, headers=forged)
        emailed_link(directory / "mail", f"{SITE}/password#")
        assert not any(b"evil.test" in file.read_bytes() for file in (directory / "mail").iterdir())
        assert round(bed.metric("certificate_expiry_seconds") / 86400) == 5 * 2 * 825
        assert "accepts only HTTPS" in bed.cluster.marquee("doctor")


@pytest.mark.parametrize("program", ["nginx", "haproxy", pytest.param("caddy", marks=pytest.mark.slow)])
def test_a_players_heartbeats_keep_to_one_node(directory, program):
    calls = {
        "playbackHeartbeat": ("PUT", "playback/heartbeat", {}),
        "playbackManifest": ("POST", "playback/manifest", {}),
        "profiles": ("GET", "profiles", None),
    }

    def counts():
        return [bed.metric_by_node(f"http_requests_total.*{operation}") for operation in calls]

    def nodes_reached(tokens):
        before = counts()
        for token in tokens:
            for method, path, body in calls.values():
                request(method, f"{SITE}/api/v1/{path}", body, token=token)
        return [{at for at, one in enumerate(new) if one > old[at]} for old, new in zip(before, counts(), strict=True)]

    def keeps_to_one_node():
        heartbeats, manifests, profiles = nodes_reached(["one"] * 20)
        return len(heartbeats) == 1 and len(profiles) > 1 and (manifests == heartbeats) == (program != "nginx")

    with production(directory) as bed, bed.proxies.running(program):
        # A node that misses a health check on a starved machine rightly loses its players for a moment.
        wait_until(keeps_to_one_node, 30, "a player's heartbeats keep to one node, and other requests do not")
        assert len(nodes_reached([f"player{number}" for number in range(20)])[0]) > 1


def test_a_proxys_body_limit_is_named(directory):
    with production(directory, machines=1) as bed, bed.proxies.running("nginx", {"body_size 0": "body_size 1k"}):
        command = [MARQUEE, "encode", clip(directory / "a.mp4", 1, "160x90"), "--title", "A", "--node", f"{SITE}:443"]
        command += ["--video-id", "a", "--ca-file", bed.proxies.certificate]
        environment = os.environ | {"MARQUEE_TOKEN": bed.cluster.token("content")}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60)
        assert "client_max_body_size" in done.stderr


@pytest.mark.slow
def test_cloud_balancers_headers_give_the_country_and_the_rate_limit(directory):
    settings = {"listen.http_proxies": [PROXIES, GOOGLE_FRONT, "2400:cb00::/32"], "limits.http_requests_per_s": 20}
    with production(directory, settings, machines=1) as bed, bed.proxies.running("nginx"), bed.network.inside():
        bed.publish("film")
        bed.cluster.marquee("licence", "add", "film", "--territories", "GB")
        node = bed.cluster.nodes[0]
        trusted, untrusted = (HTTPSConnection(node, 8443, source_address=(one, 0)) for one in (PROXY, f"{PRIVATE}.9.9"))

        def status(forwarded, method="GET", path="/health", body=None, token="", connection=trusted):
            connection.request(method, path, body, {"X-Forwarded-For": forwarded, "Authorization": f"Bearer {token}"})
            with connection.getresponse() as response:
                response.read()
                return response.status

        def plays(forwarded, **options):
            viewer = Viewer(uuid.uuid4().hex)
            body = json.dumps(viewer.question("film"))
            answer = status(forwarded, "POST", "/api/v1/playback/manifest", body, viewer.token, **options)
            return {200: True, 403: False}[answer]

        for number, (provider, text) in enumerate(FORMATS.items()):
            assert plays(text.format(forged=AMERICAN, client=BRITISH)), provider
            assert not plays(text.format(forged=BRITISH, client=AMERICAN)), provider
            flood = (text.format(forged=f"9.9.9.{turn % 250}", client=f"203.0.113.{number}") for turn in range(5000))
            assert 429 in map(status, flood), provider
            neighbour = text.format(forged="9.9.9.1", client=f"192.0.2.{number}")
            assert {status(neighbour) for _ in range(10)} == {200}, provider
        for forwarded in ("[2001:4860:4860::8888]:8080", "unknown", f"{BRITISH}, junk", ""):
            assert not plays(forwarded), forwarded
        assert plays(AMERICAN, connection=untrusted)


def test_the_proxy_protocol_names_the_client(directory):
    with production(directory, {"listen.proxy_protocol": True}, machines=1) as bed:
        node = bed.cluster.nodes[0]
        bed.cluster.hire("eve", "content", PASSWORD)
        for count, version in enumerate(("send-proxy", "send-proxy-v2"), 1):
            with bed.proxies.running("haproxy", {"option forwardfor": "", "check inter": f"{version} check inter"}):
                member = {"name": "eve", "password": PASSWORD}
                request("POST", f"{SITE}/api/v1/staff/sessions", member, headers={"X-Forwarded-For": AMERICAN})
            assert bed.cluster.log(node).count(f"from={VIEWER_ADDRESS}") == count
        with bed.network.inside(), ExitStack() as connections:
            # AWS's Network Load Balancer sends no header for a client that stays silent.
            for _ in range(200):
                connections.enter_context(socket.create_connection((node, 8443), source_address=(PROXY, 0)))
            last = connections.enter_context(socket.create_connection((node, 8443), source_address=(PROXY, 0)))
            last.sendall(f"PROXY TCP4 {AMERICAN} {PROXY} 1 443\r\n".encode())
            ssl.create_default_context().wrap_socket(last, server_hostname=node).close()
        assert "no valid PROXY header" not in bed.cluster.log(node)
        with bed.network.inside(), pytest.raises(OSError, match=r"EOF|reset"):
            HTTPSConnection(node, 8443, source_address=(PROXY, 0)).connect()
        assert "no valid PROXY header" in bed.cluster.log(node)


@pytest.mark.slow
@pytest.mark.parametrize(("machines", "count"), [(1, 5), pytest.param(5, 50, marks=pytest.mark.slow)])
def test_viewers_share_one_cached_copy_and_still_need_a_pass(directory, machines, count):
    settings = {"listen.media_url": MEDIA, "listen.drain_s": 0}
    with production(directory, settings, machines) as bed, bed.proxies.running("nginx"):
        bed.publish("film", seconds=4 + count // 2, size="854x480")
        viewers = [Viewer(f"viewer{number}") for number in range(count)]
        playlists = [viewer.playlist("film") for viewer in viewers]
        assert all(url.startswith(MEDIA) for url in playlists)
        with bed.network.inside():
            subprocess.run(["nft", "-f", "-"], input=COUNT_ORIGIN_BYTES, text=True, check=True)
        with ThreadPoolExecutor(count) as pool:
            [title_bytes] = set(pool.map(watch, playlists))
        with bed.network.inside():
            origin_bytes = int(re.search(rb"bytes (\d+)", subprocess.check_output(["nft", "list", "ruleset"]))[1])
        print(f"{count} viewers of {title_bytes} bytes took {origin_bytes / title_bytes:.3f} times that from the nodes")
        assert title_bytes <= origin_bytes <= 1.2 * title_bytes

        url, other, *_ = media_files(playlists[0])
        media_pass, permit, name = url.split("/")[-3:]
        for altered in (
            url.replace(media_pass, playlists[1].split("/")[-3]),
            url.replace(permit, permit[::-1]),
            # A rendition above the viewer's plan is kept from them in this way.
            url.replace(name, other.split("/")[-1]),
        ):
            assert request("GET", altered)[0] == 403
        url = media_files(viewers[0].playlist("film"))[0]
        bed.cluster.configure({"limits.media_pass_s": 5})
        bed.cluster.stop(*bed.cluster.nodes)
        assert request("GET", url)[0] >= 500, "without a node's word, the cache serves no new URL"
        bed.cluster.start(*bed.cluster.nodes)
        wait_until(lambda: request("GET", url)[0] == 200, 30, "the cache reaches a node again")
        short_lived = media_files(viewers[0].playlist("film"))[0]
        wait_until(lambda: b"address-ended" in request("GET", short_lived)[2], 30, "the expired URL is refused")
        assert is_intact(url)


def watch(playlist):
    """Fetches every rendition segment by segment, and returns the number of bytes."""
    total = 0
    for name in re.findall(r"^\.\./.*", fetch(playlist).decode(), re.MULTILINE):
        text = fetch(urljoin(playlist, name)).decode()
        url = urljoin(playlist, re.findall(r"^\.\./.*", text, re.MULTILINE)[0])
        for size, start in re.findall(r"BYTERANGE\D+(\d+)@(\d+)", text):
            total += len(fetch(url, f"{start}-{int(start) + int(size) - 1}"))
    return total
