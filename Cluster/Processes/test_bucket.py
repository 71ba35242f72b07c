"""Real S3 servers behind a node: versitygw over a wire that cuts uploads in the middle, and MinIO."""

import hashlib
import json
import os
import random
import re
import shutil
import socket
import socketserver
import subprocess
import threading
from contextlib import contextmanager, suppress
from pathlib import Path

import harness
import pytest
from cluster import TOOLS, cqlsh, expect, wait_until
from live_files import find_files
from peer_software import PEERS
from command_line import private_file
from test_bad_clips import encode, load_schema
from test_media_store import expect_whole, folder, is_whole, short_clip, tracks
from titles import Title

SERVER = ("127.0.0.1", 7070)


class Wire(socketserver.BaseRequestHandler):
    """Passes a request on. The first one that has the server's `doomed` in its head loses its body's second half."""

    def answer(self, other):
        with suppress(OSError):
            while piece := other.recv(1 << 16):
                self.request.sendall(piece)

    def handle(self):
        with socket.create_connection(SERVER) as other, suppress(OSError):
            threading.Thread(target=self.answer, args=(other,), daemon=True).start()
            piece, left = self.request.recv(1 << 16), 1 << 40
            if self.server.doomed and self.server.doomed in piece:
                self.server.doomed = None
                left = piece.index(b"\r\n\r\n") + int(piece.split(b"Content-Length: ")[1].split()[0]) // 2
            while piece and left > 0:
                other.sendall(piece[:left])
                left -= len(piece)
                piece = left > 0 and self.request.recv(1 << 16)
            other.shutdown(socket.SHUT_RDWR)


@contextmanager
def s3(root):
    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(SERVER) == 0

    words = [
        PEERS / "s3" / "versitygw",
        "--port",
        "%s:%d" % SERVER,
        "--access",
        "test",
        "--secret",
        "testsecret",
        "posix",
        root,
    ]
    with (
        subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server,
        socketserver.ThreadingTCPServer(("127.0.0.1", 0), Wire) as wire,
    ):
        threading.Thread(target=wire.serve_forever, daemon=True).start()
        try:
            wait_until(listens, 60, "the S3 server listens")
            yield wire
        finally:
            wire.shutdown()
            server.kill()


def add_large_title(media):
    """A title from before the bucket, so large that it goes in parts. Returns its file's name."""
    large = random.Random(1).randbytes(40 << 20)
    name = hashlib.sha256(large).hexdigest() + ".mp4"
    (media / name).write_bytes(large)
    host = cqlsh(1, "-e", "SELECT host_id FROM system.local").split()[2]
    cqlsh(1, "-e", f"INSERT INTO marquee.encodes (video_id, dash_path, holders) VALUES ('old', '{name}', {{'{host}'}})")
    return name


@pytest.mark.peers("s3")
@pytest.mark.slow
def test_a_bucket_has_whole_files_or_none(directory):
    bucket, credentials = directory / "s3" / "films", directory / "credentials"
    (bucket / "sources").mkdir(parents=True)
    shutil.copy(short_clip(directory), bucket / "sources" / "a film (1).mp4")
    credentials.touch(0o600)
    credentials.write_text("test:testsecret\n")

    def objects():
        expect(all(is_whole(file, file.read_bytes()) for file in bucket.glob("media/*")), "the bucket has half a file")
        return {file.name for file in bucket.glob("media/*")}

    with s3(bucket.parent) as wire:
        url = f"http://127.0.0.1:{wire.server_address[1]}/films"
        with harness.running_cluster(
            directory, 1, f"media: {{s3_url: '{url}', s3_credentials_file: {credentials}, scrub_s: 1}}\n"
        ) as cluster:
            load_schema()
            wire.doomed = b"PUT /films/media/"
            status, said = encode(cluster, "s3:sources/a film (1).mp4", "film")
            media = folder(cluster, 1) / "media"
            # Only the request that was cut is repeated. Another attempt at the job would leave a second report.
            others = sorted(Path(name).suffix for name in objects() ^ {file.name for file in media.glob("[0-9a-f]*")})
            expect(status == 0 and not wire.doomed and not others, f"{others}: {said}")
            for key, words in (("sources/none", "the bucket has no"), ("sources/../media/a", "under sources/")):
                expect(words in encode(cluster, f"s3:{key}", "other")[1], f"{key} is not refused")
            media.rename(directory / "lost")
            expect_whole(tracks(cluster, "film"))
            wire.doomed = b"partNumber=2"
            name = add_large_title(media)
            wait_until(lambda: name in objects(), 120, "the scrub puts it into the bucket")
            expect(not wire.doomed, "nothing was cut")
            wait_until(lambda: not find_files(bucket / ".sgwtmp", "*"), 30, "no part is left")


def ask_minio(path, *words, service="s3"):
    """A request of MinIO's root user. Returns the body, or None after an error."""
    signing = ["--aws-sigv4", f"aws:amz:us-east-1:{service}", "--user", "test:testsecret"]
    if service == "s3":
        signing += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
    url = f"http://127.0.0.1:{SERVER[1]}/{path}"
    done = subprocess.run(["curl", "--silent", "--fail", "--noproxy", "*", *signing, *words, url], capture_output=True)
    return done.stdout if done.returncode == 0 else None


@contextmanager
def minio(root):
    """With the bucket films."""
    settings = {"MINIO_ROOT_USER": "test", "MINIO_ROOT_PASSWORD": "testsecret", "MINIO_BROWSER": "off"}
    settings |= {"MINIO_UPDATE": "off", "HOME": str(root.parent), "PATH": os.environ["PATH"]}
    words = [TOOLS / "minio" / "bin" / "minio", "server", "--quiet", "--address", f"127.0.0.1:{SERVER[1]}", root]
    with subprocess.Popen(words, env=settings) as server:
        try:
            wait_until(lambda: ask_minio("films", "--request", "PUT") is not None, 60, "MinIO makes the bucket")
            yield
        finally:
            server.kill()


def temporary_credentials(statements=None):
    """An AWS credentials file from MinIO's token service; by default only for the objects of the bucket films."""
    actions = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
    statement = {"Effect": "Allow", "Action": actions, "Resource": ["arn:aws:s3:::films/*"]}
    policy = json.dumps({"Version": "2012-10-17", "Statement": statements or [statement]})
    form = ["--data", "Action=AssumeRole&Version=2011-06-15", "--data-urlencode", f"Policy={policy}"]
    answer = dict(re.findall(r"<(\w+)>([^<]+)</", ask_minio("", *form, service="sts").decode()))
    names = {"access_key_id": "AccessKeyId", "secret_access_key": "SecretAccessKey", "session_token": "SessionToken"}
    return "[default]\n" + "".join(f"aws_{name} = {answer[element]}\n" for name, element in names.items())


@pytest.mark.slow
def test_minio_with_temporary_credentials(directory):
    credentials = private_file(directory / "credentials", "revoked:credentials\n")
    url = f"http://127.0.0.1:{SERVER[1]}/films"
    configuration = f"media: {{s3_url: '{url}', s3_credentials_file: {credentials}, scrub_s: 1}}\n"
    with minio(directory / "minio"), harness.running_cluster(directory, 1, configuration) as cluster:
        # The node reads them without a restart.
        credentials.write_text(temporary_credentials())
        assert ask_minio("films/sources/a%20film.mp4", "--upload-file", short_clip(directory)) is not None
        load_schema()
        status, said = encode(cluster, "s3://films/sources/a film.mp4", "film")
        assert status == 0, said
        assert "is not the bucket" in encode(cluster, "s3://others/sources/a film.mp4", "other")[1]
        assert "s3_source_prefixes" in encode(cluster, "s3://films/media/a", "other")[1]
        assert "the bucket has no object" in encode(cluster, "s3:sources/none", "other")[1]
        media = folder(cluster, 1) / "media"
        media.rename(directory / "lost")
        expect_whole(tracks(cluster, "film"))
        name = add_large_title(media)
        assert is_whole(name, wait_until(lambda: ask_minio(f"films/media/{name}"), 120, "the scrub uploads it"))


def test_an_object_that_is_replaced_during_its_job_is_not_encoded(directory):
    credentials = private_file(directory / "credentials", "test:testsecret\n")
    url = f"http://127.0.0.1:{SERVER[1]}/films"
    media = f"media: {{s3_url: '{url}', s3_credentials_file: {credentials}, s3_source_prefixes: [studio/]}}\n"
    with (
        minio(directory / "minio"),
        harness.running_cluster(directory, 1, media + "encoding: {workers: 0}\n") as cluster,
    ):
        load_schema()
        assert ask_minio("films/studio/a.mp4", "--upload-file", short_clip(directory)) is not None
        title = Title.of_job(cluster, "film", None)
        title.id = title.ask("POST", "encodes", {"video_id": "film", "source_key": "studio/a.mp4"})["job_id"]
        assert ask_minio("films/studio/a.mp4", "--upload-file", credentials) is not None
        cluster.stop(1)
        configuration = next(cluster.directory.glob("node-1/*.yaml"))
        configuration.write_text(configuration.read_text().replace("workers: 0", "workers: 1"))
        cluster.start(1)
        title.is_refused("the source changed during the job")
