"""Backups in buckets as operators set them up: the manual's policy, versioning, Object Lock and lifecycle rules."""

import base64
import gzip
import hashlib
import json
import re
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import backups
import harness
import pytest
from cluster import ROOT
from command_line import private_file
from strict_load import make_table, session
from test_bucket import SERVER, ask_minio, minio, temporary_credentials

VERSIONING = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
RETENTION = (
    "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
    "<Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>"
)


class AmazonRules(BaseHTTPRequestHandler):
    """Adds what MinIO lacks: archived objects, and the digest that Object Lock requires."""

    def relay(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "PUT":
            self.server.archived.discard(self.path)
        if self.command == "PUT" and "Content-MD5" not in self.headers:
            return self.answer(400, b"<Error><Code>InvalidRequest</Code></Error>", {})
        if self.path in self.server.archived and self.command == "HEAD":
            return self.answer(200, b"", {"x-amz-storage-class": "GLACIER"})
        if self.path in self.server.archived:
            return self.answer(403, b"<Error><Code>InvalidObjectState</Code></Error>", {})
        connection = HTTPConnection(*SERVER)
        connection.request(self.command, self.path, body, dict(self.headers))
        answer = connection.getresponse()
        headers = {name: value for name, value in answer.getheaders() if name.lower().startswith("x-amz")}
        return self.answer(answer.status, answer.read(), headers)

    def answer(self, status, body, headers):
        self.send_response_only(status)
        for name, value in (headers | {"Content-Length": len(body)}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = relay


def configure(path, xml):
    digest = base64.b64encode(hashlib.md5(xml.encode()).digest()).decode()
    headers = ["--header", f"Content-MD5: {digest}", "--header", "Content-Type: text/xml"]
    assert ask_minio(path, "--request", "PUT", *headers, "--data", xml) is not None


def manuals_policy(buckets):
    (text,) = re.findall(r"```json\n(.*?)```", (ROOT / "Cluster/docs/backup.md").read_text(), re.DOTALL)
    policies = (text.replace("BUCKET", bucket).replace("FOLDER", "b") for bucket in buckets)
    return [statement for policy in policies for statement in json.loads(policy)["Statement"]]


def chunks(bucket, versions=""):
    return re.findall("<Key>(.*?)<", ask_minio(f"{bucket}?prefix=b%2Fdata{versions}").decode())


@pytest.mark.slow
def test_versioned_locked_and_archiving_buckets(directory):
    buckets = ("films", "locked")
    with minio(directory / "minio"), ThreadingHTTPServer(("127.0.0.1", 0), AmazonRules) as server:
        server.archived = set()
        Thread(target=server.serve_forever, daemon=True).start()
        configure("films?versioning=", VERSIONING)
        assert ask_minio("locked", "--request", "PUT", "--header", "x-amz-bucket-object-lock-enabled: true") is not None
        configure("locked?object-lock=", RETENTION)
        credentials = private_file(directory / "credentials", temporary_credentials(manuals_policy(buckets)))
        settings = (
            f"backup: {{s3_endpoint: 'http://127.0.0.1:{server.server_port}', s3_credentials_file: {credentials}}}\n"
        )
        with harness.running_cluster(directory, 1, settings) as cluster, session() as opened:
            make_table(opened)
            for value in ("old", "new"):
                opened.execute("INSERT INTO t.kv (k, v) VALUES (1, %s)", [value])
                for running in [backups.start(cluster, "create", "--to", f"s3://{bucket}/b") for bucket in buckets]:
                    backups.finish(running)
            notes = {}
            for bucket in buckets:
                before = chunks(bucket)
                notes[bucket] = backups.run(cluster, "prune", "--from", f"s3://{bucket}/b", "--keep", "0s")["notes"]
                assert set(chunks(bucket)) < set(before)
                assert len(backups.run(cluster, "list", "--from", f"s3://{bucket}/b")["backups"]) == 1
                backups.run(cluster, "restore", "--from", f"s3://{bucket}/b", "--table", "t.kv", "--as", bucket)
                assert opened.execute(f"SELECT v FROM t.{bucket}").one().v == "new"
            access = ("--s3-endpoint", f"http://127.0.0.1:{server.server_port}", "--s3-credentials-file", credentials)
            exporting = ("--from", "s3://films/b", "--table", "t.kv", "--to", directory / "export")
            cluster.marquee("backup", "export", *access, *exporting)
            exported = (directory / "export/data/part-0001.jsonl.gz").read_bytes()
            assert gzip.decompress(exported) == b'{"k":1,"v":"new"}\n'
            assert notes["films"] == [] and chunks("films", "&versions=") == chunks("films")
            assert "Object Lock" in notes["locked"][0]

            server.archived = {f"/films/{key}" for key in chunks("films")}
            assert "archive storage class" in backups.refusal(cluster, "verify", "--from", "s3://films/b")
            backups.run(cluster, "create", "--to", "s3://films/b")
            backups.run(cluster, "restore", "--from", "s3://films/b", "--table", "t.kv", "--as", "thawed")
        server.shutdown()


class LookAlikeRules(AmazonRules):
    """By the bucket's name, Cloudflare R2 or Google Cloud Storage, as their documents describe them."""

    def answer(self, status, body, headers):
        if "versions=" in self.path:
            return super().answer(501, b"<Error><Code>NotImplemented</Code></Error>", {})
        own = "x-goog-generation" if self.path.startswith("/google") else "x-amz-version-id"
        return super().answer(status, body, headers | {own: "17"})


@pytest.mark.slow
def test_a_prune_tells_what_r2_and_google_keep(directory):
    with minio(directory / "minio"), ThreadingHTTPServer(("127.0.0.1", 0), LookAlikeRules) as server:
        server.archived = set()
        Thread(target=server.serve_forever, daemon=True).start()
        assert ask_minio("google", "--request", "PUT") is not None
        credentials = private_file(directory / "credentials", "test:testsecret\n")
        endpoint = f"http://127.0.0.1:{server.server_port}"
        settings = f"backup: {{s3_endpoint: '{endpoint}', s3_credentials_file: {credentials}}}\n"
        with harness.running_cluster(directory, 1, settings) as cluster, session() as opened:
            make_table(opened)
            notes = {}
            for bucket in ("films", "google"):
                backups.run(cluster, "create", "--to", f"s3://{bucket}/b")
                notes[bucket] = backups.run(cluster, "prune", "--from", f"s3://{bucket}/b", "--keep", "0s")["notes"]
            assert notes["films"] == [] and "soft delete" in notes["google"][0]
        server.shutdown()
