"""What viewers meet when the first of three edges turns slow, unreachable or damaged.

`Tools/bench --bad-sources` runs it.
The web app starts just as the fault does, with an empty buffer. Five accounts are playing in stock players by then.
Ninety seconds later, new streams of each stock player must start elsewhere.
"""

import argparse
import json
import socket
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote

import fleet
import test_players
import viewers
from bars import Bar, run_benchmark
from browser import Browser, browser
from cluster import wait_until
from harness import running_cluster
from library import ffmpeg
from pages import BUNNY, SITE, plays, publish, sign_up

FAULTS = ["slow", "unreachable", "damaged"]
BAD_EDGE = "edge-1"
RELAY_PORT = 9081
SLOW_BYTES_PER_SECOND = 5000
SETTLE_SECONDS = 90
# Until the stock players have measured the healthy edge. Their averages then fall slowly.
WARM_SECONDS = 20
WEB_APP_SECONDS = 20
AUTOPLAY = ["--autoplay-policy=no-user-gesture-required"]
PLAYING = [*test_players.PLAYERS, test_players.PLAYERS[0]]


class Relay:
    """Stands before an edge. The fault applies to each connection's responses."""

    def __init__(self, host: str) -> None:
        self.fault = ""
        self.media_requests = 0
        self.host = host
        self.server = socket.create_server((host, RELAY_PORT))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with suppress(OSError):
            while True:
                client = self.server.accept()[0]
                edge = socket.create_connection((self.host, fleet.PORT))
                latest = [b""]
                threading.Thread(target=self.pass_requests, args=(client, edge, latest), daemon=True).start()
                threading.Thread(target=self.pass_responses, args=(edge, client, latest), daemon=True).start()

    def pass_requests(self, client: socket.socket, edge: socket.socket, latest: list[bytes]) -> None:
        with suppress(OSError), edge:
            while data := client.recv(65536):
                latest[0] = data
                self.media_requests += data.startswith(b"GET /media/")
                edge.sendall(data)

    def pass_responses(self, edge: socket.socket, client: socket.socket, latest: list[bytes]) -> None:
        with suppress(OSError), client:
            while data := edge.recv(1000 if self.fault == "slow" else 65536):
                while self.fault == "unreachable":
                    time.sleep(0.2)
                if self.fault == "slow":
                    time.sleep(len(data) / SLOW_BYTES_PER_SECOND)
                if self.fault == "damaged" and b"bytes=" in latest[0] and b"bytes=0-" not in latest[0]:
                    head = data.index(b"\r\n\r\n") + 4 if data.startswith(b"HTTP/1.1") else 0
                    data = data[:head] + bytes(len(data) - head)
                client.sendall(data)


def start_stock(device: Browser, base: str, players: list[tuple[str, str]], accounts: list[viewers.Viewer]) -> None:
    urls = [fleet.manifest(account, "bunny")["manifests"] for account in accounts]
    pages = [
        f"{name}.html?buffer=10&src={quote(url[kind], safe='')}"
        for (name, kind), url in zip(players, urls, strict=False)
    ]
    device.open("about:blank")
    device.open(f"{base}/all.html#[]")
    add = "src => document.body.appendChild(document.createElement('iframe')).src = src"
    device.run(f"{json.dumps(pages)}.forEach({add})")
    device.until("Array.from(frames, frame => frame.harness?.video.currentTime > 1).every(Boolean)", 120)


def web_app_wait(device: Browser) -> float:
    """The seconds without a moving picture."""
    began = time.monotonic()
    device.run("import(app.src).then(({router}) => router.go('/watch/bunny?anew'))")
    plays(device, 0.1)
    device.until(f"document.querySelector('video')?.currentTime > {WEB_APP_SECONDS}", 120)
    waited = time.monotonic() - began - device.run("document.querySelector('video').currentTime")
    device.open(f"{SITE}/title/bunny")
    return float(waited)


def measure(directory: Path, faults: list[str]) -> list[Bar]:
    bars = []
    clip = directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=426x240:r=5:d=150", "-preset", "ultrafast", clip)
    with running_cluster(directory) as cluster, test_players.pages() as base:
        publish(cluster, [BUNNY], [("bunny", clip, {})])
        edges = fleet.Fleet(cluster, 3)
        relay = Relay(fleet.edge_address(BAD_EDGE))
        edges.run("edge", "update", BAD_EDGE, "--url", f"http://{relay.host}:{RELAY_PORT}", "--prefixes", "127.0.0.0/8")
        edges.fill()
        *accounts, observer = viewers.make(cluster, ["GB"] * (len(PLAYING) + 1))

        def is_first() -> bool:
            return bool(fleet.manifest(observer, "bunny")["edges"][0]["id"] == BAD_EDGE)

        with browser(flags=AUTOPLAY) as stock, browser(flags=AUTOPLAY) as own:
            wait_until(is_first, 60, "the edge is offered first")
            sign_up(own)
            for fault in faults:
                wait_until(is_first, 60, "the edge is offered first")
                own.open(f"{SITE}/title/bunny")
                if fault != "damaged":
                    start_stock(stock, base, PLAYING, accounts)
                    time.sleep(WARM_SECONDS)
                relay.fault = fault
                began = time.monotonic()
                bars.append(Bar(f"{fault}: the web app's wait, s", web_app_wait(own), 5))
                if fault != "damaged":
                    while is_first() and time.monotonic() < began + 2 * SETTLE_SECONDS:
                        time.sleep(1)
                    bars.append(
                        Bar(f"{fault}: until new streams avoid it, s", time.monotonic() - began, SETTLE_SECONDS)
                    )
                    stock.open("about:blank")
                    relay.media_requests = 0
                    start_stock(stock, base, test_players.PLAYERS, accounts)
                    bars.append(Bar(f"{fault}: new streams' requests to it", relay.media_requests, 0))
                    stock.open("about:blank")
                secret = cluster.directory / "token-secret"
                doctor = cluster.run("doctor", "--secret-file", secret).stdout.splitlines()
                print(fault, *(line for line in doctor if "edge" in line or "cache" in line), sep="\n", flush=True)
                relay.fault = ""
                # An edge that was out for another reason starts afresh.
                edges.run("edge", "drain", BAD_EDGE)
                time.sleep(4)
                edges.run("edge", "resume", BAD_EDGE)
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=FAULTS, default=FAULTS)
    chosen = parser.parse_args().only
    sys.exit(run_benchmark(lambda directory: measure(directory, chosen)))
