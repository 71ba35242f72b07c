"""Thousands of connections that mean no good at one listener after the other: who asks as he should is served."""
import multiprocessing
import resource
import socket
import statistics
import time
from contextlib import contextmanager

import harness
import pytest
from cluster import address, expect, request
from test_bad_clients import OPTIONS, frame, startup
from test_security import password_lines, session, set_password

STRANGERS = 4096
HTTP_HEAD = b"GET /health HTTP/1.1\r\nHost: a\r\n"
PASSWORD = b"\x00ada\x00a wrong one"
# What each says at first, and then again and again: nothing, never an end, or questions whose answers it never reads.
SAYINGS = {
    9042: [(b"", b""), (startup()[:4], b"\x00"), (b"", frame(OPTIONS) * 50),
           (startup(), frame(0x0F, len(PASSWORD).to_bytes(4, "big") + PASSWORD))],
    8080: [(b"", b""), (HTTP_HEAD + b"X: ", b"x"), (b"", (HTTP_HEAD + b"\r\n") * 50)],
    7000: [(b"", b""), (b"\x00\x00\x00\x20", b"\x00"), (b"GET / HTTP/1.1\r\n\r\n", b"")],
    10000: [(b"", b""), (HTTP_HEAD + b"X: ", b"x"), (b"", (HTTP_HEAD + b"\r\n") * 50)],
}


class Stranger:
    """One connection, made anew when the node has ended it."""

    def __init__(self, port, number):
        self.port = port
        self.source = f"127.0.{2 + number % 16}.1"
        self.first, self.again = SAYINGS[port][number % len(SAYINGS[port])]
        self.socket = None

    def go_on(self):
        """- Returns: whether it has had to connect."""
        try:
            if self.socket:
                self.socket.send(self.again)
                return False
            self.socket = socket.socket()
            self.socket.bind((self.source, 0))
            self.socket.settimeout(1)
            self.socket.connect((address(1), self.port))
            self.socket.setblocking(False)
            self.socket.send(self.first)
        except BlockingIOError:
            return False
        except OSError:
            self.socket.close()
            self.socket = None
        return True


def attack(port, are_there):
    """Until it is killed; at most 2,000 new connections a second.
    - Parameter are_there: set when most of them have connected."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    strangers = [Stranger(port, number) for number in range(STRANGERS)]
    while True:
        made = 0
        for stranger in strangers:
            made += stranger.go_on()
            if made >= 200:
                made = 0
                time.sleep(0.1)
        if sum(stranger.socket is not None for stranger in strangers) > STRANGERS * 3 // 4:
            are_there.set()
        time.sleep(0.1)


@contextmanager
def strangers(port):
    are_there = multiprocessing.Event()
    process = multiprocessing.Process(target=attack, args=(port, are_there), daemon=True)
    process.start()
    try:
        expect(are_there.wait(60), f"port {port}: the strangers are not there within a minute")
        yield
    finally:
        process.kill()
        process.join()


@pytest.mark.slow
def test_thousands_of_strangers_keep_nobody_out(directory):
    """Logins, questions, pages and a node that comes back: each is served, and the node does not grow."""
    credentials = directory / "credentials"
    set_password(credentials, "ada", "love: lace")
    with harness.running_cluster(directory, 3, password_lines(credentials)) as cluster:
        with session(user="ada", password="love: lace") as known:
            known.execute("SELECT key FROM system.local")
            for port in SAYINGS:
                with strangers(port):
                    took = {question: [] for question in ("query", "page", "metrics")}
                    for number in range(100):
                        moments = [time.monotonic()]
                        known.execute("SELECT key FROM system.local")
                        moments.append(time.monotonic())
                        expect(request("GET", f"http://{address(1)}:8080/health")[0] == 200, f"port {port}: /health")
                        moments.append(time.monotonic())
                        expect(cluster.metrics(1), f"port {port}: no metrics")
                        moments.append(time.monotonic())
                        for question, began, ended in zip(took, moments, moments[1:]):
                            took[question].append((ended - began) * 1000)
                        if number % 50 == 0:
                            with session(user="ada", password="love: lace") as new:
                                new.execute("SELECT key FROM system.local")
                    if port == 7000:
                        cluster.kill(2)
                        cluster.wait_for_views([1], [1, 3])
                        cluster.start(2)
                        cluster.wait_for_views([1, 2], [1, 2, 3])
                    held = cluster.anonymous_bytes(1) >> 20
                # Of a hundred the second slowest is their p99.
                times = ", ".join(f"{question} {statistics.median(all):.1f} ms (p99 {sorted(all)[-2]:.0f})" for question, all in took.items())
                print(f"        port {port}: {times}; {held} MiB", flush=True)
                expect(held < 400, f"port {port}: the node holds {held} MiB")
