"""A viewer's device: it has an IP address and a connection of its own, and accepts gzip as a browser does."""

import gzip
import json
import uuid
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPMessage
from typing import Any
from urllib.parse import urlencode, urljoin, urlsplit

from cluster import expect
from http_load import raw

BROWSER_HEADERS = {"Accept-Encoding": "gzip", "Sec-Fetch-Site": "same-origin"}


@dataclass
class Call:
    method: str
    # A URL, an absolute path, or a path below /api/v1/.
    target: str
    body: dict[str, Any] | None = None
    is_form: bool = False
    headers: dict[str, str] = field(default_factory=dict)
    # Tells a route's cases apart.
    case: str = ""
    # For a GET whose repetition would find a cache.
    is_once: bool = False
    # Text that the answer must contain.
    proof: str = ""

    @property
    def path(self) -> str:
        """With the query."""
        return urlsplit(urljoin("/api/v1/", self.target))._replace(scheme="", netloc="").geturl()

    def raw(self, token: str = "") -> bytes:
        """For a load generator."""
        return bytes(raw(self.method, self.path, self.body, token, BROWSER_HEADERS | self.headers))

    def check(self, content: bytes) -> None:
        expect(self.proof.encode() in decoded(content), f"the answer to {self.method} {self.path} lacks {self.proof}")


def decoded(content: bytes) -> bytes:
    return gzip.decompress(content) if content.startswith(b"\x1f\x8b") else content


@dataclass
class Answer:
    headers: HTTPMessage
    # As it was sent.
    content: bytes

    @property
    def text(self) -> str:
        return decoded(self.content).decode()

    def __getitem__(self, name: str) -> Any:
        return json.loads(self.text)[name]


class Client:
    """It keeps to one node."""

    def __init__(self, number: int, host: str, profile_id: uuid.UUID | None = None, token: str = "") -> None:
        self.number = number
        self.profile_id = profile_id
        self.token = token
        self.connection = HTTPConnection(host, 8080, 60, (f"127.1.{number // 250}.{1 + number % 250}", 0))

    def reconnect(self) -> None:
        """Nodes close idle connections, and a new one should not count towards a request's cost."""
        self.connection.close()
        self.send(Call("GET", "/live"))

    def call(self, method: str, path: str, body: dict[str, Any] | None = None, **options: Any) -> Call:
        """A call that names the profile."""
        if body is None:
            return Call(method, f"{path}{'&' if '?' in path else '?'}profile_id={self.profile_id}", **options)
        return Call(method, path, {"profile_id": str(self.profile_id)} | body, **options)

    def manifest(self, video_id: str, **options: Any) -> Call:
        return self.call("POST", "playback/manifest", {"video_id": video_id, "device": {"type": "web"}}, **options)

    def watch(self, video_id: str) -> None:
        self.send(self.call("PUT", "playback/position", {"video_id": video_id, "position_ms": 0, "completed": True}))

    def send(self, call: Call) -> Answer:
        """Fails the step unless the request succeeds."""
        headers = BROWSER_HEADERS | ({"Authorization": f"Bearer {self.token}"} if self.token else {})
        body = None
        if call.body is not None:
            body = (urlencode(call.body) if call.is_form else json.dumps(call.body)).encode()
            headers["Content-Type"] = "application/x-www-form-urlencoded" if call.is_form else "application/json"
        self.connection.request(call.method, call.path, body, headers | call.headers)
        response = self.connection.getresponse()
        content = response.read()
        if response.status >= 400:
            expect(False, f"{call.method} {call.path} answered {response.status}: {decoded(content)[:400]!r}")
        if call.proof:
            call.check(content)
        return Answer(response.headers, content)


def media_playlist(client: Client, hls_url: str) -> str:
    """The URL of the first rendition's."""
    lines = client.send(Call("GET", hls_url)).text.splitlines()
    return urljoin(hls_url, next(line for line in lines if line and not line.startswith("#")))
