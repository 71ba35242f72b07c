"""Published files rot, nodes die while they encode, uploads break off: the bytes that arrive are the right ones."""
import hashlib
import json
import random
import re
import socket
import uuid
from http.client import IncompleteRead
from urllib.parse import urljoin
from urllib.request import urlopen

import harness
import pytest
from cluster import TOOLS, address, cqlsh, expect, request, wait_until
from test_bad_clips import USER, load_schema, manifest
from titles import Title, beeps, ffmpeg, flashes


def folder(cluster, node):
    return cluster.directory / f"node-{node}" / "data" / "media"


def is_whole(name, content):
    return hashlib.sha256(content).hexdigest() in str(name)


def tracks(cluster, video_id):
    """Their addresses, in a new playback."""
    code, _, body = manifest(cluster, video_id)
    expect(code == 200, body)
    url = json.loads(body)["manifests"]["dash"]
    found = [urljoin(url, name) for name in re.findall("<BaseURL>(.*?)<", request("GET", url)[2].decode())]
    expect(found, f"{url} names nothing")
    return found


def expect_whole(urls):
    for url in urls:
        code, _, body = request("GET", url, seconds=60)
        expect(code == 200 and is_whole(url, body), f"{url} answered {code} with {len(body)} other bytes")


def flip(file):
    with open(file, "r+b") as opened:
        opened.seek(file.stat().st_size // 2)
        byte = opened.read(1)[0]
        opened.seek(-1, 1)
        opened.write(bytes([byte ^ 1]))


def short_clip(directory):
    ffmpeg(*flashes(2), *beeps(2), directory / "short.mp4")
    return directory / "short.mp4"


@pytest.mark.slow
def test_a_damaged_file_is_never_served_and_is_healed(directory):
    with harness.running_cluster(directory, 3, lambda node: "media: {scrub_s: 1}\n" * (node == 3)) as cluster:
        load_schema()
        Title(cluster, short_clip(directory), "film").ended("published")
        url = tracks(cluster, "film")[0]
        files = [folder(cluster, node) / "media" / url.rpartition("/")[2] for node in (1, 2, 3)]
        expect(all(file.exists() for file in files), "it has fewer copies than the keyspace")
        expect_whole([url])
        flip(files[2])
        wait_until(lambda: is_whole(files[2], files[2].read_bytes()), 60, "the scrub heals what nobody asks for")
        for damage in (flip, lambda file: file.write_bytes(file.read_bytes()[:-1]), lambda file: file.unlink()):
            damage(files[0])
            expect_whole([url])
        expect(cluster.metrics(1)["marquee_media_healed_total"] == 3, "it is not counted")
        cluster.kill(3)
        flip(files[0])
        flip(files[1])
        expect(request("GET", url)[0] == 503, "without a good copy it is not refused")
        expect(request("GET", url, headers={"Marquee-Can-Retry": "1"})[0] == 421, "a balancer is not sent elsewhere")
        cluster.start(3)
        wait_until(lambda: request("GET", url)[0] == 200, 60, "it is healed once a good copy is back")
        expect_whole([url])


@pytest.mark.slow
def test_a_long_file_is_checked_as_it_goes_out(directory):
    with harness.running_cluster(directory, 2) as cluster:
        load_schema()

        def publish(content, kind):
            files = [folder(cluster, node) / "media" / f"{hashlib.sha256(content).hexdigest()}.{kind}" for node in (1, 2)]
            for file in files:
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_bytes(content)
            return files

        film = random.Random(1).randbytes(40_000_000)
        files = publish(film, "mp4")
        root = publish(f"<BaseURL>{files[0].name}</BaseURL>".encode(), "mpd")[0].name
        host = cqlsh(1, "-e", "SELECT host_id FROM system.local").split()[2]
        cqlsh(1, "-e", f"INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('long', '{root}', '{root}', {{'{host}'}})")
        url = tracks(cluster, "long")[0]
        parts = request("GET", url, headers={"Range": "bytes=7-9000000,30000000-"})[2]
        expect(film[7:9_000_001] + b"\r\n--" in parts and film[30_000_000:] + b"\r\n--" in parts, "two long ranges are not whole")
        flip(files[0])
        expect_whole([url])
        for file in files:
            flip(file)
        try:
            expect(False, f"it was answered {len(urlopen(url).read())} bytes")
        except IncompleteRead as cut:
            expect(cut.partial and film.startswith(cut.partial), "what came before the cut is not the film's")


@pytest.mark.slow
def test_a_title_plays_while_the_worker_of_its_next_encode_is_killed(directory):
    with harness.running_cluster(directory, 3, lambda node: "encoding: {workers: 0}\n" * (node == 1)) as cluster:
        load_schema()
        Title(cluster, short_clip(directory), "film").ended("published")
        old = tracks(cluster, "film")
        again = Title(cluster, TOOLS / "clips" / "bikes.mp4", "film")
        cluster.kill(wait_until(lambda: next((node for node in (2, 3) if any(folder(cluster, node).glob("work/*/shot.mp4"))), 0), 180, "ffmpeg runs"))

        def is_replaced():
            now = tracks(cluster, "film")
            expect_whole(old + now)
            return now[0][-68:] != old[0][-68:]

        wait_until(is_replaced, 180, "the new encode is published")
        again.ended("published", [2])


@pytest.mark.slow
def test_an_upload_breaks_three_times_and_ends_on_another_node(directory):
    dice = random.Random(1)
    clip = b"".join(dice.randbytes(100_000_000) for _ in range(3))
    with harness.running_cluster(directory, 3) as cluster:
        load_schema()
        upload, token = uuid.uuid4(), cluster.token(USER, "content")

        def ask(node, method, what, body=None, token=token):
            code, _, answer = request(method, f"http://{address(node)}:8080/api/v1/uploads/{upload}/{what}", body, token=token, seconds=120)
            expect(code == 200, f"{method} {what}: {answer}")
            return json.loads(answer)

        offset = 0
        for node, following in ((1, 1), (1, 2), (2, 3)):
            with socket.create_connection((address(node), 8080)) as connection:
                connection.sendall(f"PUT /api/v1/uploads/{upload}/bytes?offset={offset} HTTP/1.1\r\nHost: a\r\n"
                                   f"Authorization: Bearer {token}\r\nContent-Length: {len(clip) - offset}\r\n\r\n".encode())
                connection.sendall(clip[offset:offset + 80_000_000])
                if node == following:
                    cluster.kill(node)
                    cluster.start(node)
                    cluster.wait_for_views([1, 2, 3], [1, 2, 3])
            before, offset = offset, ask(following, "GET", "bytes")["offset"]
            expect(before < offset <= before + 80_000_000, f"from {before} to {offset}")
        expect(ask(3, "GET", "bytes", token=cluster.token(uuid.uuid4(), "content")) == {"offset": 0}, "another editor sees it")
        ask(3, "PUT", f"bytes?offset={offset}", clip[offset:])
        ask(3, "PUT", "checksum", {"sha256": hashlib.sha256(clip).hexdigest()})
        left = [file for node in (1, 2, 3) for file in folder(cluster, node).glob("uploads/*")]
        expect([file.name for file in left] == [str(upload)] and left[0].read_bytes() == clip, f"the nodes have {left}")
