"""People who watch, for the demo, tests and benchmarks: accounts that are written by CQL, since signing up costs a
password's hash each, with tokens of our own making. And films for them."""
import base64
import hashlib
import hmac
import json
import subprocess
import time
import uuid

import steady_inserts
from cluster import ROOT, address, expect, request

OUR_FILMS = ROOT / "Cluster" / "Demo" / "films.ndjson"


def films(path):
    """A catalogue's, a JSON object a line, also packed by zstd; its lines may have other names for the same."""
    words = ["zstd", "-dc", path] if str(path).endswith(".zst") else ["cat", path]
    names = {"id": "video_id", "year": "release_year"}
    known = {"video_id", "title", "release_year", "genres", "cast", "synopsis", "type", "maturity_rating", "popularity"}
    found = []
    for line in subprocess.run(words, check=True, capture_output=True).stdout.splitlines():
        film = {names.get(name, name): value for name, value in json.loads(line).items()}
        found.append({name: value for name, value in film.items() if value and name in known} | {"video_id": str(film["video_id"])})
    return found


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def signed(claims, secret, algorithm="HS256"):
    """A token of our own making (RFC 7519)."""
    head = encoded(json.dumps({"alg": algorithm, "typ": "JWT"}).encode())
    text = f"{head}.{encoded(json.dumps(claims).encode())}"
    mac = b"" if algorithm == "none" else hmac.new(secret, text.encode(), hashlib.sha256).digest()
    return f"{text}.{encoded(mac)}"


class Viewer:
    """An account with one profile, which has the same id."""

    def __init__(self, number, country, secret):
        self.id = uuid.uuid5(uuid.NAMESPACE_OID, str(number))
        self.country = country
        now = int(time.time())
        self.token = signed({"sub": str(self.id), "aud": "marquee", "iat": now, "exp": now + 86_400}, secret)
        # What the last answer has said of itself.
        self.consistency = None

    def words(self, method, path, body=None):
        """Method, path, body and token of a request for its profile."""
        if body is None:
            return method, f"/api/v1/{path}{'&' if '?' in path else '?'}profile_id={self.id}", None, self.token
        return method, f"/api/v1/{path}", {"profile_id": str(self.id), **body}, self.token

    def ask(self, node, method, path, body=None, unless=None):
        """The JSON of an answer that must be a good one, or None for a problem of the kind `unless`."""
        method, path, body, token = self.words(method, path, body)
        status, headers, text = request(method, f"http://{address(node)}:8080{path}", body, token=token, seconds=30)
        if unless and status >= 400 and json.loads(text)["type"] == f"urn:marquee:problem:{unless}":
            return None
        expect(status < 300, f"{method} {path} at node {node}: {status} {text}")
        self.consistency = headers["Consistency"]
        return json.loads(text) if text else {}

    def watch(self, node, video_id, until_ms=None):
        """To its end, or until then."""
        self.ask(node, "PUT", "playback/position", {"video_id": video_id, "position_ms": until_ms or 0, "completed": not until_ms})

    def rows(self, node):
        """Its home page, by the rows' ids."""
        return {row["id"]: row for row in self.ask(node, "GET", "home")["rows"]}

    def row(self, node, row_id):
        """The ids of a row's first titles, also of those that other rows show. Empty while the page has no such row."""
        answer = self.ask(node, "GET", f"home/rows/{row_id}?whole=true", unless="no-row")
        return [video["id"] for video in answer["videos"]] if answer else []


def events(video_id, kind="start"):
    """A batch of one, of a playback that begins now."""
    event = {"sequence": 0, "kind": kind, "at_ms": int(time.time() * 1000), "duration_ms": 800}
    return {"video_id": video_id, "playback_session_id": str(uuid.uuid1(1, 1)), "device_type": "web", "events": [event]}


def insert(*tables):
    """Writes rows at QUORUM, or at ONE on a single node. Each table is a statement, and lists of values that go as one batch each."""
    from cassandra import ConsistencyLevel
    from cassandra.concurrent import execute_concurrent
    from cassandra.query import BatchStatement

    def batch(statement, rows):
        made = BatchStatement(consistency_level=ConsistencyLevel.ONE if len(driver.metadata.all_hosts()) == 1 else None)
        for row in rows:
            made.add(statement, row)
        return made, None

    driver, session = steady_inserts.connect([address(1)], "QUORUM")
    try:
        for text, batches in tables:
            statement = session.prepare(text)
            for _ in execute_concurrent(session, (batch(statement, rows) for rows in batches), concurrency=16, results_generator=True):
                pass
    finally:
        driver.shutdown()


def make(cluster, countries):
    """A viewer for each."""
    secret = (cluster.directory / "token-secret").read_bytes().strip()
    made = [Viewer(number, country, secret) for number, country in enumerate(countries)]
    insert(
        ("INSERT INTO marquee.users (user_id, subscription, country) VALUES (?, 'premium', ?)", ([(one.id, one.country)] for one in made)),
        ("INSERT INTO marquee.profiles (user_id, profile_id, name) VALUES (?, ?, 'Ada')", ([(one.id, one.id)] for one in made)),
    )
    return made
