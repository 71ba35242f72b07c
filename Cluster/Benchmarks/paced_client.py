"""An open-loop HTTP client: each request is sent when it is due, on a kept-alive connection, with or without TLS.

A request's latency counts from when it was due, so a stall of the client or of a node shows in all that it delays.
"""

import select
import socket
import ssl
import time
from collections import defaultdict, deque
from collections.abc import Callable
from dataclasses import dataclass, field

HTTP_PORT = 8080
HTTPS_PORT = 8443
# Below a node's default limit.
MAX_CONNECTIONS_PER_NODE = 900
# Below a node's idle timeout.
MAX_IDLE_SECONDS = 50
MAX_WAIT_SECONDS = 60


@dataclass(slots=True)
class Request:
    host: str
    content: bytes
    # On the monotonic clock.
    due: float
    # Gets the body of a success, and returns what is wrong with it.
    check: Callable[[bytes], str | None] | None = None


@dataclass(slots=True)
class Connection:
    link: socket.socket
    request: Request
    received: bytes = b""
    idle_since: float = 0


@dataclass
class Results:
    latencies: list[float] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    # Of requests and responses.
    bytes: int = 0

    def percentile_ms(self, percent: int) -> float:
        return 1000 * sorted(self.latencies)[len(self.latencies) * percent // 100]


class PacedClient:
    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        self.tls = tls
        self.results = Results()
        self.poller = select.epoll()
        self.connections: dict[int, Connection] = {}
        self.idle: dict[str, deque[Connection]] = defaultdict(deque)
        self.queued: dict[str, deque[Request]] = defaultdict(deque)
        self.in_flight: dict[str, int] = defaultdict(int)

    def take_results(self) -> Results:
        results = self.results
        self.results = Results()
        return results

    def wait(self, until: float) -> None:
        while (left := until - time.monotonic()) > 0:
            self.poll(left)

    def finish(self) -> None:
        """Waits for all responses."""
        deadline = time.monotonic() + MAX_WAIT_SECONDS
        while any(self.in_flight.values()) and time.monotonic() < deadline:
            self.poll(1)
        self.results.failures += ["no response"] * sum(self.in_flight.values())

    def send(self, request: Request) -> None:
        if self.in_flight[request.host] >= MAX_CONNECTIONS_PER_NODE:
            self.queued[request.host].append(request)
            return
        try:
            self.connection_for(request).link.sendall(request.content)
        except OSError as error:
            self.results.failures.append(repr(error))
            return
        self.in_flight[request.host] += 1

    def connection_for(self, request: Request) -> Connection:
        idle = self.idle[request.host]
        while idle:
            connection = idle.popleft()
            if connection.link.fileno() >= 0 and time.monotonic() - connection.idle_since < MAX_IDLE_SECONDS:
                connection.request = request
                connection.idle_since = 0
                return connection
            self.close(connection)
        link = socket.create_connection((request.host, HTTPS_PORT if self.tls else HTTP_PORT), MAX_WAIT_SECONDS)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self.tls:
            link = self.tls.wrap_socket(link, server_hostname=request.host)
        link.setblocking(False)
        self.poller.register(link, select.EPOLLIN)
        self.connections[link.fileno()] = Connection(link, request)
        return self.connections[link.fileno()]

    def close(self, connection: Connection) -> None:
        self.connections.pop(connection.link.fileno(), None)
        connection.link.close()

    def poll(self, seconds: float) -> None:
        for descriptor, _ in self.poller.poll(seconds):
            if connection := self.connections.get(descriptor):
                self.read(connection)

    def read(self, connection: Connection) -> None:
        try:
            piece = connection.link.recv(1 << 16)
        except (ssl.SSLWantReadError, BlockingIOError):
            return
        except OSError:
            piece = b""
        if not piece:
            self.close(connection)
            if not connection.idle_since:
                self.end(connection.request, "the connection was closed")
            return
        connection.received += piece
        head, gap, body = connection.received.partition(b"\r\n\r\n")
        if not gap or len(body) < int(head.partition(b"Content-Length: ")[2].partition(b"\r")[0] or 0):
            return
        request = connection.request
        self.results.bytes += len(request.content) + len(connection.received)
        connection.received = b""
        connection.idle_since = time.monotonic()
        if b"Connection: close" in head:
            self.close(connection)
        else:
            self.idle[request.host].append(connection)
        if head.startswith(b"HTTP/1.1 2"):
            self.end(request, request.check(body) if request.check else None)
        else:
            self.end(request, f"{head[9:12].decode()} {body[:300]!r}")

    def end(self, request: Request, failure: str | None) -> None:
        self.results.latencies.append(time.monotonic() - request.due)
        if failure:
            self.results.failures.append(failure)
        self.in_flight[request.host] -= 1
        if self.queued[request.host]:
            self.send(self.queued[request.host].popleft())
