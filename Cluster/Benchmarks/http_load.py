"""Requests that differ from one another, each to its own node, at a steady rate or as fast as they are answered. At a
rate a request's time counts from when it was due, so a stall is seen by all that it holds up."""
import collections
import json
import selectors
import socket
import time

from cluster import address, expect

CONNECTIONS = 32


def raw(method, path, body=None, token=None, headers=None):
    """A request's bytes."""
    text = json.dumps(body) if body is not None else ""
    fields = (f"Authorization: Bearer {token}\r\n" if token else "") + (
        f"Content-Type: application/json\r\nContent-Length: {len(text)}\r\n" if text else "")
    fields += "".join(f"{name}: {value}\r\n" for name, value in (headers or {}).items())
    return f"{method} {path} HTTP/1.1\r\nHost: marquee\r\n{fields}\r\n{text}".encode()


class Load:
    """Runs (node, bytes) pairs to their end. `failed` are those whose status does not begin with `good`; `answered` is given the others'
    number and body."""

    def __init__(self, requests, rate=None, answered=None, good=b"2"):
        self.seconds, self.failed, self.bytes = [], [], 0
        self._answered = answered
        self._good = b"HTTP/1.1 " + good
        # Select has microseconds, where epoll has milliseconds. But it fails beside a thousand open connections.
        self._selector = selectors.SelectSelector() if rate else selectors.PollSelector()
        self._idle = collections.defaultdict(list)
        self._busy = collections.Counter()
        began = time.monotonic()
        for number, (node, request) in enumerate(requests):
            due = began + number / rate if rate else None
            while due and (left := due - time.monotonic()) > 0:
                self._receive(left)
            while self._busy[node] >= CONNECTIONS:
                expect(self._receive(60), "no answer for a minute")
            self._send(node, request, number, due or time.monotonic())
        while any(self._busy.values()):
            expect(self._receive(60), "no answer for a minute")
        self.rate = len(self.seconds) / (time.monotonic() - began)
        for connection in sum(self._idle.values(), []):
            connection.close()

    def p99_ms(self):
        return 1000 * sorted(self.seconds)[len(self.seconds) * 99 // 100]

    def _send(self, node, request, number, due):
        try:
            connection = self._idle[node].pop(0) if self._idle[node] else socket.create_connection((address(node), 8080))
            connection.sendall(request)
        except OSError as error:
            return self.failed.append((request, error))
        self._busy[node] += 1
        self._selector.register(connection, selectors.EVENT_READ, (node, request, number, due, bytearray()))

    def _receive(self, seconds):
        ready = self._selector.select(seconds)
        for key, _ in ready:
            node, request, number, due, answer = key.data
            try:
                piece = key.fileobj.recv(1 << 16)
            except OSError:
                piece = b""
            answer += piece
            head, gap, body = answer.partition(b"\r\n\r\n")
            if piece and (not gap or len(body) < int(head.partition(b"Content-Length: ")[2].partition(b"\r")[0] or 0)):
                continue
            self._selector.unregister(key.fileobj)
            self._busy[node] -= 1
            if piece and b"Connection: close" not in head:
                self._idle[node].append(key.fileobj)
            else:
                key.fileobj.close()
            if not piece or not head.startswith(self._good):
                self.failed.append((request, bytes(body)))
                continue
            self.seconds.append(time.monotonic() - due)
            self.bytes += len(request) + len(answer)
            if self._answered:
                self._answered(number, body)
        return ready
