"""An open-loop HTTP load: a request is sent when it is due, on a new connection if none is idle, and never retried.

Each connection has its own loopback address, so the nodes see many clients. A client hangs up at its timeout.
"""

import itertools
import select
import socket
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

Endpoint = tuple[str, int]
# Where it goes, its bytes, and what to call with the body of a success.
Request = tuple[Endpoint, bytes, Callable[[bytes], None] | None]
WHOLE = "whole"
DEGRADED = "degraded"
SUCCESSES = (WHOLE, DEGRADED)
# A generator that falls further behind skips requests, which shows in the offered rate.
MAX_LAG_SECONDS = 0.25
MAX_BURST = 128
MAX_CONNECTIONS = 15_000
SWEEP_SECONDS = 0.1


class Result(NamedTuple):
    sent: float
    ended: float
    # A success, an HTTP status, "timeout" or "closed".
    outcome: str


@dataclass
class Flow:
    """With a `concurrency` instead of a `rate` it is a closed loop, for finding the capacity."""

    requests: Iterator[Request]
    timeout: float
    rate: float = 0
    concurrency: int = 0
    due: float = 0
    in_flight: int = 0
    results: list[Result] = field(default_factory=list)
    idle: dict[Endpoint, list["Connection"]] = field(default_factory=lambda: defaultdict(list))

    def sent_in(self, start: float, end: float) -> list[Result]:
        return [result for result in self.results if start <= result.sent < end]

    def per_second(self, outcomes: tuple[str, ...], start: float, end: float) -> float:
        return sum(start <= one.ended < end and one.outcome in outcomes for one in self.results) / (end - start)


@dataclass(slots=True, eq=False)
class Connection:
    link: socket.socket
    flow: Flow
    request: Request
    # Zero while it is idle.
    sent: float = 0
    received: bytes = b""


class Generator:
    def __init__(self, *flows: Flow) -> None:
        self.flows = flows
        self.poller = select.epoll()
        self.connections: dict[int, Connection] = {}
        self.sources = itertools.cycle(f"127.1.{high}.{low}" for high in range(250) for low in range(1, 250))
        self.sweep_at = 0.0

    def run(self, seconds: float) -> tuple[float, float]:
        """Returns when it began and ended. Requests in flight carry over to the next run."""
        began = time.monotonic()
        for flow in self.flows:
            flow.due = began
        while (now := time.monotonic()) < began + seconds:
            is_behind = [self.offer(flow, now) for flow in self.flows]
            self.poll(0 if any(is_behind) else 0.001)
        return began, now

    def finish(self) -> None:
        while any(flow.in_flight for flow in self.flows):
            self.poll(SWEEP_SECONDS)
        for connection in list(self.connections.values()):
            self.close(connection, "closed")

    def offer(self, flow: Flow, now: float) -> bool:
        """Returns whether more is due."""
        flow.due = max(flow.due, now - MAX_LAG_SECONDS)
        for _ in range(MAX_BURST):
            limit = MAX_CONNECTIONS if flow.rate else flow.concurrency
            if flow.due > now or flow.in_flight >= limit:
                return False
            flow.due += 1 / flow.rate if flow.rate else 0
            self.send(flow, next(flow.requests), now)
        return True

    def send(self, flow: Flow, request: Request, now: float) -> None:
        flow.in_flight += 1
        if idle := flow.idle[request[0]]:
            connection = idle.pop()
            connection.request = request
            connection.sent = now
            self.write(connection)
            return
        link = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        link.bind((next(self.sources), 0))
        link.connect_ex(request[0])
        self.connections[link.fileno()] = Connection(link, flow, request, now)
        self.poller.register(link, select.EPOLLOUT)

    def write(self, connection: Connection) -> None:
        try:
            connection.link.sendall(connection.request[1])
        except OSError:
            self.close(connection, "closed")

    def poll(self, seconds: float) -> None:
        for descriptor, events in self.poller.poll(seconds):
            if events & select.EPOLLOUT:
                self.poller.modify(descriptor, select.EPOLLIN)
                self.write(self.connections[descriptor])
            else:
                self.read(self.connections[descriptor])
        if (now := time.monotonic()) > self.sweep_at:
            self.sweep_at = now + SWEEP_SECONDS
            for late in [one for one in self.connections.values() if 0 < one.sent < now - one.flow.timeout]:
                self.close(late, "timeout")

    def read(self, connection: Connection) -> None:
        try:
            piece = connection.link.recv(120_000)
        except OSError:
            piece = b""
        if not piece or not connection.sent:
            self.close(connection, "closed")
            return
        connection.received += piece
        head, gap, body = connection.received.partition(b"\r\n\r\n")
        if not gap or len(body) < int(head.partition(b"Content-Length: ")[2].partition(b"\r")[0] or 0):
            return
        outcome = head[9:12].decode()
        if outcome[0] == "2":
            # A home page has this member after its rows.
            outcome = DEGRADED if b'"is_partial":true' in body[-500:] else WHOLE
            if answered := connection.request[2]:
                answered(body)
        if b"Connection: close" in head:
            self.close(connection, outcome)
        else:
            self.record(connection, outcome)
            connection.flow.idle[connection.request[0]].append(connection)

    def record(self, connection: Connection, outcome: str) -> None:
        flow = connection.flow
        now = time.monotonic()
        flow.results.append(Result(connection.sent, now, outcome))
        flow.in_flight -= 1
        connection.sent = 0
        connection.received = b""
        # A closed loop must not spin on refusals.
        if not flow.rate and outcome not in SUCCESSES:
            flow.due = now + 0.02

    def close(self, connection: Connection, outcome: str) -> None:
        if connection.sent:
            self.record(connection, outcome)
        else:
            connection.flow.idle[connection.request[0]].remove(connection)
        del self.connections[connection.link.fileno()]
        connection.link.close()
