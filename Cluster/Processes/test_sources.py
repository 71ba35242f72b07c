"""How masters reach the workers: uploads that resume or are refused early, and folders that the nodes share."""

import gzip
import json
import os
import re
import socket
import socketserver
import subprocess
import threading
import uuid
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urljoin

import fleet
import harness
import pytest
from cluster import MARQUEE, address, request, wait_until
from test_bad_clips import USER, encode, load_schema
from test_media_store import folder, short_clip
from titles import FILM, Title, beeps, ffmpeg, flashes

MIB = 1 << 20
FIXED = ("--profile", "fixed_ladder")


def encode_words(cluster, source, *more):
    secret = cluster.directory / "token-secret"
    return ["encode", source, "--video-id", "film", "--preset", "veryfast", "--secret-file", secret, *more]


@contextmanager
def stalling_relay(limit):
    """A port that passes `limit` bytes on to the first node, and then sets an event and passes no more."""
    stalled = threading.Event()
    sent = [0]

    def copy(source, target, is_counted):
        with suppress(OSError):
            while piece := source.recv(1 << 16):
                sent[0] += len(piece) * is_counted
                if sent[0] > limit:
                    stalled.set()
                else:
                    target.sendall(piece)

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            with socket.create_connection((address(1), 8080)) as node:
                threading.Thread(target=copy, args=(node, self.request, False), daemon=True).start()
                copy(self.request, node, True)

    with socketserver.ThreadingTCPServer((address(1), 0), Relay) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"{address(1)}:{server.server_address[1]}", stalled
        finally:
            server.shutdown()


@pytest.mark.slow
def test_the_same_command_resumes_an_upload(directory):
    source = short_clip(directory)
    os.truncate(source, 40 * MIB)
    with harness.running_cluster(directory) as cluster:
        load_schema()
        with stalling_relay(20 * MIB) as (relay, stalled):
            words = map(str, [MARQUEE, *encode_words(cluster, source, "--node", relay)])
            with subprocess.Popen(words, stdout=subprocess.DEVNULL) as command:
                assert stalled.wait(60)
                command.kill()
        cluster.kill(1)
        cluster.start(1)
        said = cluster.marquee(*encode_words(cluster, source))
        arrived = re.search(r"resuming the upload: ([\d.]+) MiB of 40.0 MiB", said)
        assert arrived and 16 <= float(arrived[1]) <= 20 and "published as film" in said, said


def test_an_incomplete_upload_is_discarded_on_every_node(directory):
    upload = uuid.uuid4()
    with harness.running_cluster(directory, 2) as cluster:
        load_schema()

        def send(method, node, user, query="", body=None):
            url = f"http://{address(node)}:8080/api/v1/uploads/{upload}/bytes{query}"
            return request(method, url, body, token=cluster.token(user, "content"))

        send("PUT", 1, USER, "?offset=0", b"12345")
        assert send("DELETE", 2, uuid.uuid4())[0] == 204 and json.loads(send("GET", 1, USER)[2])["offset"] == 5
        assert send("DELETE", 2, USER)[0] == 204 and json.loads(send("GET", 1, USER)[2])["offset"] == 0


def test_a_source_that_does_not_fit_is_refused_before_its_first_byte(directory):
    source = short_clip(directory)
    with harness.running_cluster(directory, 1, "limits: {upload_mib: 8388608, uploads_mib: 8388608}\n") as cluster:
        load_schema()
        space = os.statvfs(directory)
        for size, words in ((9 << 40, "limits.upload_mib"), (space.f_bavail * space.f_frsize, "Free some space")):
            os.truncate(source, size)
            status, said = encode(cluster, source, "film")
            assert status != 0 and words in said, said
        assert not list(folder(cluster, 1).glob("uploads/*"))


def start_in_place(cluster, source, node=1, recipe=FIXED):
    """Starts the job with the command, and leaves it."""
    words = encode_words(cluster, source, "--in-place", *recipe, "--node", address(node))
    with subprocess.Popen(map(str, [MARQUEE, *words]), stdout=subprocess.PIPE, text=True) as command:
        job = next(match[1] for line in command.stdout if (match := re.search(r"job (\S+);", line)))
        command.kill()
    return Title.of_job(cluster, "film", job)


def shared_folder(directory, settings=""):
    masters = directory / "masters"
    masters.mkdir()
    return masters, f"encoding: {{source_folders: [{masters}], {settings}}}\n"


@pytest.mark.slow
def test_a_job_from_a_shared_folder_outlasts_the_node_that_took_it(directory):
    masters, configuration = shared_folder(directory, "chunk_s: 2")
    source = masters / "a film (1).mp4"
    ffmpeg(*flashes(12, "128x72"), *beeps(12), source)
    with harness.running_cluster(directory, 3, configuration) as cluster:
        load_schema()
        title = start_in_place(cluster, source, node=2)
        wait_until(lambda: title.job()["progress_percent"] > 10, 120, "chunks are done")
        cluster.kill(2)
        assert not [*cluster.directory.glob("**/uploads/*"), *cluster.directory.glob("**/clip")]
        title.plays(300, 25, flashes=11)


def test_only_unchanged_files_below_the_folder_are_encoded(directory):
    masters, configuration = shared_folder(directory)
    outside = short_clip(directory)
    (masters / "link.mp4").symlink_to(outside)
    (masters / "up").symlink_to(directory)
    os.mkfifo(masters / "pipe.mp4")
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        for path, words in {
            outside: "is not below encoding.source_folders",
            masters / ".." / outside.name: "is not below encoding.source_folders",
            masters / "link.mp4": "is a symbolic link",
            masters / "up" / outside.name: "is a symbolic link",
            masters / "pipe.mp4": "is not a regular file",
            masters / "none.mp4": "No such file",
        }.items():
            done = cluster.run(*encode_words(cluster, path, "--in-place"))
            assert done.returncode != 0 and words in done.stderr, done.stderr

        growing = masters / "growing.mp4"
        growing.write_bytes(outside.read_bytes())
        title = start_in_place(cluster, growing)
        with growing.open("ab", buffering=0) as file:
            wait_until(lambda: file.write(b"\0") and title.job()["state"] == "failed", 60, "the job fails")
        title.is_refused("the source changed during the job")
        assert growing.exists()


@pytest.mark.slow
def test_the_cpu_limit_is_named_after_one_attempt(directory):
    masters, configuration = shared_folder(directory, "cpu_seconds: 1")
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=1920x1080:r=25:d=1", "-preset", "ultrafast", directory / "part.mp4")
    ffmpeg("-stream_loop", 99, "-i", directory / "part.mp4", "-c", "copy", masters / "long.ts")
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        start_in_place(cluster, masters / "long.ts").is_refused("more than encoding.cpu_seconds (1)")


@pytest.mark.parametrize(
    ("colour", "recipe", "decibels"),
    [("null", ("--target-vmaf", 97, "--floor-vmaf", 97), 28), ("hue=s=0,format=yuv422p10", FIXED, 30)],
    ids=["saturated", "grey"],
)
def test_chunks_of_a_telecined_source_are_sought(directory, colour, recipe, decibels):
    """The saturated source's chroma is resampled across its fields, so only its luma repeats."""
    masters, configuration = shared_folder(directory, "chunk_s: 4, workers: 4")
    film = f"testsrc2=s=128x96:r=24000/1001:d=12.012,{colour},scroll=h=0.02"
    ffmpeg(
        "-f", "lavfi", "-i", f"{film},telecine,setfield=tff", "-c:v", "prores", "-flags", "+ildct", masters / "a.mov"
    )
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        title = (
            start_in_place(cluster, masters / "a.mov", recipe=recipe)
            .has_remarks("pulldown")
            .plays(288, FILM)
            .is_like(f"{film},scale=out_color_matrix=bt709,format=yuv420p", decibels)
        )
        assert title.job()["chunks"] == 3 and "wrong frames" not in cluster.log_tail(1, 1000)


def test_progressive_and_interlaced_video_is_not_taken_for_telecine(directory: Path) -> None:
    masters, configuration = shared_folder(directory, "workers: 2")
    video = ["-f", "lavfi", "-i", "testsrc2=s=128x96:r=60000/1001:d=2.002,scroll=h=0.02", "-c:v", "prores"]
    ffmpeg(*video, "-vf", "framestep=2", masters / "progressive.mov")
    ffmpeg(*video, "-vf", "interlace", "-flags", "+ildct", masters / "interlaced.mov")
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        start_in_place(cluster, masters / "progressive.mov").has_remarks().plays(60, 30000 / 1001)
        start_in_place(cluster, masters / "interlaced.mov").plays(120, 60000 / 1001)


@pytest.mark.slow
def test_nodes_and_edges_compress_playlists(directory):
    ffmpeg(*flashes(30, "64x36", "2"), directory / "long.mp4")
    with harness.running_cluster(directory) as cluster:
        load_schema()
        fleet.Fleet(cluster, 1)
        encoding = Title(cluster, directory / "long.mp4", "film", profile="fixed_ladder").encoding()
        at_node = urljoin(encoding["manifests"]["hls"], encoding["variants"][0]["manifest_url"])
        for url in (at_node, fleet.at(f"http://{fleet.edge_address('edge-1')}:8081", at_node)):
            plain = request("GET", url)[2]
            status, headers, packed = request("GET", url, headers={"Accept-Encoding": "gzip"})
            assert (status, headers["Content-Encoding"]) == (200, "gzip")
            assert gzip.decompress(packed) == plain and len(packed) < len(plain) / 4 and b"#EXTINF" in plain


def test_config_check_refuses_folders_and_prefixes_that_expose_too_much(directory):
    file = directory / "marquee.yaml"
    start = "cluster_name: a\ndata_directory: data\nlisten: {address: 127.0.0.1}\n"
    for line, key in {
        "encoding: {source_folders: [/]}": "encoding.source_folders",
        "encoding: {source_folders: [masters]}": "encoding.source_folders",
        "media: {s3_source_prefixes: [media/]}": "media.s3_source_prefixes",
        "media: {s3_source_prefixes: [m]}": "media.s3_source_prefixes",
    }.items():
        file.write_text(start + line)
        done = subprocess.run([MARQUEE, "config", "check", file], capture_output=True, text=True)
        assert done.returncode != 0 and f"{key} takes" in done.stdout + done.stderr, done
