"""A real S3 server behind a node, over a wire that cuts uploads in the middle."""
import hashlib
import random
import shutil
import socket
import socketserver
import subprocess
import threading
from contextlib import contextmanager, suppress
from pathlib import Path

import harness
from cluster import cqlsh, expect, wait_until
from test_bad_clips import encode, load_schema
from test_media_store import expect_whole, folder, is_whole, short_clip, tracks

# The folder of the peers; set by the runner.
PEERS = Path()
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

    words = [PEERS / "s3" / "versitygw", "--port", "%s:%d" % SERVER, "--access", "test", "--secret", "testsecret", "posix", root]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server, \
            socketserver.ThreadingTCPServer(("127.0.0.1", 0), Wire) as wire:
        threading.Thread(target=wire.serve_forever, daemon=True).start()
        try:
            wait_until(listens, 60, "the S3 server listens")
            yield wire
        finally:
            wire.shutdown()
            server.kill()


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
        with harness.running_cluster(directory, 1, f"media: {{s3_url: '{url}', s3_credentials_file: {credentials}, scrub_s: 1}}\n") as cluster:
            load_schema()
            wire.doomed = b"PUT /films/media/"
            status, said = encode(cluster, "s3:sources/a film (1).mp4", "film")
            media = folder(cluster, 1) / "media"
            # The attempt that was cut has left a report of its own, with other CPU seconds.
            others = sorted(Path(name).suffix for name in objects() ^ {file.name for file in media.glob("[0-9a-f]*")})
            expect(status == 0 and not wire.doomed and others in ([], [".html"], [".json"], [".html", ".json"]), f"{others}: {said}")
            for key, words in (("sources/none", "the bucket has no"), ("sources/../media/a", "under sources/")):
                expect(words in encode(cluster, f"s3:{key}", "other")[1], f"{key} is not refused")
            media.rename(directory / "lost")
            expect_whole(tracks(cluster, "film"))
            # A title from before the bucket, so large that it goes in parts.
            large = random.Random(1).randbytes(40 << 20)
            name = hashlib.sha256(large).hexdigest() + ".mp4"
            (media / name).write_bytes(large)
            wire.doomed = b"partNumber=2"
            host = cqlsh(1, "-e", "SELECT host_id FROM system.local").split()[2]
            cqlsh(1, "-e", f"INSERT INTO marquee.encodes (video_id, dash_path, holders) VALUES ('old', '{name}', {{'{host}'}})")
            wait_until(lambda: name in objects(), 120, "the scrub puts it into the bucket")
            expect(not wire.doomed, "nothing was cut")
            wait_until(lambda: not any(file.is_file() for file in bucket.glob(".sgwtmp/**/*")), 30, "no part is left")
