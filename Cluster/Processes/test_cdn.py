"""Segments through a CDN that checks signed URLs itself: Debian's Varnish, with the supplied VCL file."""

import hashlib
import json
import re
import secrets
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from urllib.parse import urlsplit

import fleet
import pytest
import viewers
from cdn_viewer import bunny_query, dash_tracks, hls_tracks
from cluster import TOOLS, address, request, wait_until
from harness import running_cluster
from pages import BUNNY, publish
from published_title import fetch
from titles import WORKERS, ffmpeg
from varnish import LISTEN, SITE, URL, Varnish

pytestmark = pytest.mark.peers
SECONDS = 12
NO_SIGNATURE_CHECK = {"call marquee_check_signature;": "if (false) { call marquee_check_signature; }"}
NO_EXPIRY_CHECK = {"call marquee_check_expiry;": "if (false) { call marquee_check_expiry; }"}


def film(directory, size="640x360", seconds=SECONDS, rate=12):
    video = f"testsrc2=s={size}:r={rate}:d={seconds},noise=alls=30:allf=t"
    sources = ["-f", "lavfi", "-i", video, "-f", "lavfi", "-i", f"sine=d={seconds}"]
    ffmpeg(*sources, "-preset", "ultrafast", directory / "film.mp4")
    return directory / "film.mp4"


def wait_for_gauge(cluster, name, value):
    def is_everywhere():
        return all(cluster.metrics(node)[f"marquee_cdn_{name}"] == value for node in range(1, cluster.nodes + 1))

    wait_until(is_everywhere, 120, f"marquee_cdn_{name} is {value} on every node")


@contextmanager
def cluster_with_cdn(directory, nodes):
    cdn = Varnish(directory, nodes)
    with running_cluster(directory, nodes, WORKERS + cdn.section(), LISTEN) as cluster:
        yield cluster, cdn


def doctor(cluster):
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret", "--json"]
    done = cluster.run("doctor", *options)
    return done.returncode, [one for one in json.loads(done.stdout)["findings"] if one["subject"].startswith("cdn")]


def status(url, method="GET", **headers):
    return request(method, url, headers=headers)[0]


def count_frames(url):
    command = [TOOLS / "ffmpeg", "-nostdin", "-xerror", "-v", "error", "-i", url, "-an", "-f", "framecrc", "-"]
    return len(re.findall(r"(?m)^0,", subprocess.check_output(command, text=True, timeout=120)))


@pytest.mark.slow
def test_fifty_viewers_cost_the_nodes_one_copy_and_bad_urls_are_refused(directory):
    with cluster_with_cdn(directory, 3) as (cluster, cdn), cdn.running():
        publish(cluster, [BUNNY], [("bunny", film(directory), {})])
        wait_for_gauge(cluster, "in_use", 1)
        audience = viewers.make(cluster, ["GB"] * 50)

        def watch(number):
            manifests = fleet.manifest(audience[number], "bunny", number % 3 + 1)["manifests"]
            tracks = hls_tracks(manifests["hls"]) if number % 2 else dash_tracks(manifests["dash"])
            assert len(tracks.urls) == 3
            return tracks, {urlsplit(url).path: fetch(url) for track in tracks.urls for url in track}

        with ThreadPoolExecutor(10) as pool:
            watched = list(pool.map(watch, range(50)))
        assert all(parts == watched[0][1] for _, parts in watched)
        tracks = watched[0][0].urls
        title_bytes = 0
        for track in tracks:
            whole = fetch(track[0].replace("init.", "index.")) + b"".join(map(fetch, track[1:]))
            assert hashlib.sha256(whole).hexdigest() in track[0]
            title_bytes += len(whole)
        sent = sum(cluster.metrics(node)["marquee_cdn_origin_bytes_total"] for node in (1, 2, 3))
        manifest_bytes = sum(one.manifest_bytes for one, _ in watched)
        print(f"{sent / title_bytes:.3f} times the title in segments, {manifest_bytes / title_bytes:.3f} in manifests")
        assert sent + manifest_bytes <= 1.2 * title_bytes

        manifests = fleet.manifest(audience[0], "bunny")["manifests"]
        assert [count_frames(manifests[kind]) for kind in ("hls", "dash")] == [12 * SECONDS] * 2
        assert [fetch(url) for url in dash_tracks(manifests["dash"], "origin").urls[0]] == list(map(fetch, tracks[0]))
        is_a_metered_stream_kept_from_the_cdn(audience[1])
        does_the_origin_serve_only_the_cdn(cdn, tracks[0][1], len(tracks[0]))

        for node in (1, 2, 3):
            cluster.kill(node)
        assert all(fetch(url) == watched[0][1][urlsplit(url).path] for track in tracks for url in track)
        are_bad_urls_refused(cdn, tracks[0][1], tracks[1][1])


def is_a_metered_stream_kept_from_the_cdn(viewer):
    wish = {"video_id": "bunny", "device": {"type": "tv"}, "keep_alive": "media"}
    url = viewer.ask(1, "POST", "playback/manifest", wish)["manifests"]["dash"]
    assert "cdn" not in urlsplit(url).query
    assert URL.encode() not in fetch(url.partition("?")[0] + "?cdn=1")


def does_the_origin_serve_only_the_cdn(cdn, url, count):
    origin = SITE + urlsplit(url).path
    for secret in ("", "0" * 64, cdn.origin_secret[:-1], cdn.key):
        refusal = request("GET", origin, headers={"Marquee-Origin-Secret": secret})
        assert (refusal[0], refusal[1]["Cache-Control"]) == (403, "no-store")
    proof = {"Marquee-Origin-Secret": cdn.origin_secret}
    segment = fetch(url)
    for place in (origin, url):
        assert request("GET", place, headers=proof | {"Range": "bytes=8-99999999"})[2] == segment[8:]
        assert status(place, **proof, Range=f"bytes={len(segment)}-") == 416
    for name in ("0", "01", "+1", "-1", str(count), "1" * 30):
        assert status(origin.replace("/1.mp4", f"/{name}.mp4"), **proof) == 404
    assert status(origin.removesuffix("/1.mp4"), **proof) == 404


def are_bad_urls_refused(cdn, url, other_track):
    path, query = url.split("?")
    folder = urlsplit(url).path.removesuffix("1.mp4")
    expires = int(query.rpartition("=")[2])
    assert query == bunny_query(cdn.key, folder, expires)
    assert expires > time.time() + 7000
    assert status(f"{url}&CMCD=br%3D300") == 200
    for same in ("&".join(query.split("&")[::-1]), query.replace("%2F", "/"), query.replace("%2F", "%2f")):
        assert status(f"{path}?{same}") == 200, same
    altered = [query[:at] + ("1" if query[at] == "0" else "0") + query[at + 1 :] for at in range(len(query))]
    expired = bunny_query(cdn.key, folder, int(time.time()) - 2)
    others = [other_track.split("?")[1], expired, f"{expired}&expires={expires}", bunny_query("", folder, expires)]
    others += [f"expires={expires}&{expired}", f"x{query}"]
    for bad in [path, *(f"{path}?{one}" for one in altered + others)]:
        assert status(bad) == 403, bad
        assert status(bad, **{"Marquee-Token": "valid", "Marquee-Expires": str(expires)}) == 403, bad
    assert status(f"{URL}{folder}..{urlsplit(other_track).path.removeprefix('/cdn')}?{query}") == 403


def test_a_purged_cache_does_not_get_a_blocked_title_again(directory):
    with cluster_with_cdn(directory, 1) as (cluster, cdn), cdn.running():
        publish(cluster, [BUNNY], [("bunny", film(directory, "128x72", 2), {})])
        wait_for_gauge(cluster, "in_use", 1)
        (viewer,) = viewers.make(cluster, ["GB"])
        segments = [track[1] for track in hls_tracks(fleet.manifest(viewer, "bunny")["manifests"]["hls"]).urls]

        def origin_answers(expected, *words):
            cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")
            urls = [f"http://{address(1)}:8080{urlsplit(url).path}" for url in segments]
            secret = {"Marquee-Origin-Secret": cdn.origin_secret}
            wait_until(lambda: {status(url, **secret) for url in urls} == {expected}, 20, f"{expected} after {words}")

        origin_answers(403, "licence", "take-down", "bunny", "--why", "a court order")
        assert {status(url) for url in segments} == {403}
        origin_answers(200, "licence", "restore", "bunny")
        origin_answers(403, "title", "delete", "bunny")
        origin_answers(200, "title", "undelete", "bunny")
        assert {status(url) for url in segments} == {200}


def test_doctor_names_each_mistake_in_the_caches_setup(directory):
    with cluster_with_cdn(directory, 1) as (cluster, cdn):
        mistakes = [
            (NO_SIGNATURE_CHECK, "altered", "marquee_check_signature"),
            (NO_EXPIRY_CHECK, "expired", "marquee_check_expiry"),
            ({"return (hash);": "return (pass);"}, "does not hit its cache", "vcl_recv"),
            ({"beresp.uncacheable = true": "beresp.uncacheable = false", "ttl = 1s": "ttl = 1m"}, "caches errors", ""),
            (
                {"vcl_deliver {\n    set": "vcl_deliver {\n    unset resp.http.Access-Control-Allow-Origin; #"},
                "Access",
                "",
            ),
            ({"unset req.http.Cookie;": "unset req.http.Range;"}, "byte ranges", "Range header"),
            ({cdn.key: "0" * 64}, "refuses a correctly signed", "cdn.key_file"),
            ({cdn.origin_secret: "0" * 64}, "Marquee-Origin-Secret", "cdn.origin_secret_file"),
        ]
        cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        wait_until(lambda: status(f"{SITE}/ready") == 200, 60, "the node is ready")
        code, (finding,) = doctor(cluster)
        assert (code, finding["state"]) == (1, "fail") and "cdn.url" in finding["remedy"]
        for changes, text, remedy in mistakes:
            with cdn.running(changes):
                code, (finding,) = doctor(cluster)
            assert code == 1 and text in finding["text"] and remedy in finding["remedy"], finding
        with cdn.running():
            code, (finding,) = doctor(cluster)
        assert (code, finding["state"]) == (0, "good")


@pytest.mark.slow
def test_manifests_leave_a_failing_cdn_and_keys_rotate(directory):
    with cluster_with_cdn(directory, 1) as (cluster, cdn):
        with cdn.running():
            publish(cluster, [BUNNY], [("bunny", film(directory, "320x180"), {})])
            (viewer,) = viewers.make(cluster, ["GB"])
            wait_for_gauge(cluster, "in_use", 1)
            old = dash_tracks(fleet.manifest(viewer, "bunny")["manifests"]["dash"]).urls[0][1]

        def plays_from_the_nodes():
            wait_for_gauge(cluster, "failing", 1)
            wait_for_gauge(cluster, "in_use", 0)
            assert json.loads(fetch(f"{SITE}/api/v1/cdn-steering"))["PATHWAY-PRIORITY"] == ["origin", "cdn"]
            for url in fleet.manifest(viewer, "bunny")["manifests"].values():
                assert count_frames(url) == 12 * SECONDS

        plays_from_the_nodes()
        key, secret = secrets.token_hex(32), secrets.token_hex(32)
        cdn.key_file.write_text(key)
        cdn.secret_file.write_text(f"{secret}\r\n{cdn.origin_secret}\r\n")
        with cdn.running():
            cluster.stop(1)
            cluster.start(1)
            plays_from_the_nodes()
        with cdn.running({'Second-Key = ""': f'Second-Key = "{key}"', cdn.origin_secret: secret}):
            wait_for_gauge(cluster, "in_use", 1)
            new = dash_tracks(fleet.manifest(viewer, "bunny")["manifests"]["dash"]).urls[0][1]
            assert new != old and fetch(new) == fetch(old)
        with cdn.running(NO_SIGNATURE_CHECK | NO_EXPIRY_CHECK):
            plays_from_the_nodes()
            assert status(new.partition("?")[0]) == 403
