"""What the viewer's pages are tried on, and how fast they are: `Tools/bench --pages`. The player runs beside hls.js and dash.js,
each behind a Toxiproxy of its own whose bandwidth changes by one schedule."""
import argparse
import functools
import http.server
import json
import socket
import socketserver
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import encodes
import library
import viewers
from browser import browser
from cluster import TOOLS, address, expect, request, wait_until
from play import PAGES, PlayerFiles

SITE = f"http://{address(1)}:8080"
PASSWORD = "analytical engine"
TRAILER = TOOLS / "clips" / "trailer_bbb.mp4"
BUNNY = {
    "video_id": "bunny", "title": "Big Buck Bunny", "release_year": 2008, "genres": ["Animated", "Comedy"], "maturity_rating": "G", "popularity": 1000,
    "synopsis": "A large and gentle rabbit wakes to a fine morning. Three rodents spoil it, and he has a plan.",
}
# Seconds and kilobits a second; the title lasts as long as they do.
SCHEDULES = {
    "falls": [(10, 6000), (50, 520), (10, 3000), (30, 600)],
    "swings": [(6, 5000), (14, 250), (8, 4000), (24, 150), (10, 3500), (22, 350), (16, 2000)],
    "thin": [(20, 1300), (20, 450), (20, 1500), (20, 300), (20, 1100)],
}


def publish(cluster, titles, clips):
    """Makes the tables, imports titles and encodes clips, which are (id, file, what else is asked of the encode); waits until every node has them."""
    file = cluster.directory / "titles.ndjson"
    file.write_text("".join(json.dumps(title) + "\n" for title in titles))
    for words in (["schema", "apply"], ["import", file]):
        cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")
    jobs = [encodes.begin(cluster, clip, name, **{"preset": "veryfast", "profile": "fixed_ladder", **recipe}) for name, clip, recipe in clips]
    for job in jobs:
        encodes.published(cluster, job)
    token = json.loads(request("POST", f"{SITE}/api/v1/accounts", {"email": "probe@example.org", "password": PASSWORD})[2])["access_token"]
    profile = json.loads(request("GET", f"{SITE}/api/v1/profiles", token=token)[2])["profiles"][0]["profile_id"]

    def is_there(node):
        """Ids of episodes begin with their series' and a hyphen."""
        rows = json.loads(request("GET", f"http://{address(node)}:8080/api/v1/home?profile_id={profile}", token=token)[2]).get("rows", [])
        return {one["id"] for row in rows for one in row["videos"] if one["is_available"]} == {name.partition("-")[0] for name, _, _ in clips}

    wait_until(lambda: all(is_there(node) for node in range(1, cluster.nodes + 1)), 60, "every node offers them")


def sign_up(device, name="Ada", site=SITE, lands="Home"):
    device.open(f"{site}/sign-up")
    device.type("Your name", name)
    device.type("Email", f"{name.lower()}@example.org")
    device.type("Password", PASSWORD)
    device.click("button", "Start watching")
    device.find("heading", lands)


def sign_in(device, name="Ada"):
    device.type("Email", f"{name.lower()}@example.org")
    device.type("Password", PASSWORD)
    device.press("Enter")


def video(expression):
    return f"(video => video && {expression})(document.querySelector('video'))"


def plays(device, beyond=0):
    """Where it is, once it moves."""
    return device.until(video(f"!video.paused && video.readyState > 2 && video.currentTime > {beyond} + 0.1 && video.currentTime"), 30)


class Relay(socketserver.BaseRequestHandler):
    """Reads all that Toxiproxy sends, also after a player has hung up: else Toxiproxy 2.5 takes no change of that link any more."""

    def handle(self):
        def carry(source, sink):
            with suppress(OSError):
                while piece := source.recv(1 << 16):
                    with suppress(OSError):
                        sink.sendall(piece)
            with suppress(OSError):
                sink.shutdown(socket.SHUT_WR)

        with socket.create_connection(("127.0.0.1", self.server.server_address[1] + 1000)) as onward:
            for end in (onward, self.request):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=carry, args=(self.request, onward), daemon=True).start()
            carry(onward, self.request)


class Links:
    """Ways to node 1 through Toxiproxy."""

    def __init__(self):
        self.count = 0

    def ask(self, path, body):
        status, _, text = request("POST", f"http://127.0.0.1:8474/proxies{path}", body)
        expect(status < 300, text)

    def make(self, kbps, milliseconds):
        """Its port. The round trip's time is added on the way down."""
        self.count += 1
        port = 18080 + self.count
        self.ask("", {"name": str(port), "listen": f"127.0.0.1:{port + 1000}", "upstream": f"{address(1)}:8080"})
        self.ask(f"/{port}/toxics", {"name": "late", "type": "latency", "attributes": {"latency": milliseconds}})
        self.ask(f"/{port}/toxics", {"name": "narrow", "type": "bandwidth", "attributes": {"rate": kbps // 8}})
        relay = http.server.ThreadingHTTPServer(("127.0.0.1", port), Relay)
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        return port

    def change(self, port, kbps):
        self.ask(f"/{port}/toxics/narrow", {"attributes": {"rate": kbps // 8}})


@contextmanager
def toxiproxy(peers):
    server = subprocess.Popen([peers / "toxiproxy" / "toxiproxy-server", "-host", "127.0.0.1"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        wait_until(lambda: subprocess.run(["curl", "-s", "127.0.0.1:8474/version"], capture_output=True).returncode == 0, 20, "Toxiproxy listens")
        yield Links()
    finally:
        server.terminate()
        server.wait()


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@contextmanager
def served(folder, handler=Files):
    """Its address, which is another origin than any node's."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(handler, directory=str(folder))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Bench(encodes.Bench):
    def starts(self, links):
        """Each in a browser that has never played; the home page with an empty cache."""
        for name, site, most in (("loopback", SITE, 2000), ("20 Mbit/s and 40 ms", f"http://127.0.0.1:{links.make(20_000, 40)}", 3000)):
            runs = []
            for _ in range(3):
                with browser() as device:
                    sign_up(device, f"u{uuid.uuid4().hex[:8]}", site)
                    device.devtools("Network.clearBrowserCache")
                    device.devtools("Page.addScriptToEvaluateOnNewDocument", source="""new MutationObserver(() =>
                      seen.usable ??= document.querySelector("main a") ? performance.now() : null).observe(document, {childList: true, subtree: true})""")
                    device.open(site)
                    device.click("link", "Play")
                    plays(device)
                    runs.append(device.run("""({...seen, bytes: performance.getEntriesByType("resource").filter(one => one.name.includes("/assets/"))
                      .reduce((sum, one) => sum + one.encodedBodySize, 0)})"""))
            print(f"{name}, the worst of three; the home page is usable after {max(run['usable'] for run in runs):.0f} ms")
            self.bar("click to first frame", max(run["firstFrame"] for run in runs), most, " ms")
            if site == SITE:
                self.bar("home page usable", max(run["usable"] for run in runs), 1000, " ms")
                self.bar("layout shift", max(run["shift"] for run in runs), 0.02)
                self.bar("the pages' own bytes", runs[0]["bytes"] / 1024, 250, " KiB")

    def race(self, cluster, links, name):
        """The mean rate is that of the rung on the screen, while the film moves."""
        schedule = SCHEDULES[name]
        title = encodes.ask(cluster, "GET", "videos/bunny/encoding")
        rates = {variant["height"]: variant["bitrate"] for variant in title["variants"]}
        ports = {player: links.make(schedule[0][1], 40) for player in ("marquee", "hlsjs", "dashjs")}
        with ExitStack() as stack:
            base = stack.enter_context(served(PAGES, PlayerFiles))
            devices = {player: stack.enter_context(browser(flags=["--autoplay-policy=no-user-gesture-required"])) for player in ports}
            sign_up(devices["marquee"], name, f"http://127.0.0.1:{ports['marquee']}")
            # The others have no other node to turn to.
            devices["marquee"].devtools("Network.enable")
            devices["marquee"].devtools("Network.setBlockedURLs", urls=["*:8080/*"])

            def begin(player):
                devices[player].devtools("Page.addScriptToEvaluateOnNewDocument", source="""seen.heights = []
                  setInterval(() => (video => video?.readyState > 2 && !video.paused && seen.heights.push(video.videoHeight))(document.querySelector("video")), 250)""")
                source = title["manifests"]["hls" if player == "hlsjs" else "dash"].replace(":8080", f":{ports[player]}")
                devices[player].open(f"http://127.0.0.1:{ports[player]}/watch/bunny" if player == "marquee" else f"{base}/{player}.html?src={source}")

            with ThreadPoolExecutor(3) as pool:
                list(pool.map(begin, ports))
            for seconds, kbps in schedule:
                for port in ports.values():
                    links.change(port, kbps)
                time.sleep(seconds)
            seen = {player: device.run("({...seen, now: performance.now()})") for player, device in devices.items()}
        results = {}
        for player, one in seen.items():
            stalls = [length for stall in one["stalls"] if (length := stall.get("ms", one["now"] - stall["began"])) > 200]
            results[player] = (len(stalls), sum(stalls) / 1000, statistics.fmean(rates[height] for height in one["heights"]))
        print(f"{name}: " + "; ".join(f"{player} {count} stalls of {seconds:.1f} s, {rate:.0f} kbit/s" for player, (count, seconds, rate) in results.items()), flush=True)
        return results

    def races(self, cluster, links):
        all = [self.race(cluster, links, name) for name in SCHEDULES]
        count, rate = ({player: sum(one[player][column] for one in all) for player in all[0]} for column in (0, 2))
        for other in ("hlsjs", "dashjs"):
            self.bar(f"stalls, less those of {other}", count["marquee"] - count[other], -1)
            self.bar(f"the mean rate of {other} over ours", rate[other] / rate["marquee"], 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=["starts", "races"], default=["starts", "races"])
    parts = parser.parse_args().only
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as folder, encodes.running(Path(folder), 1, "encoding: {workers: 2}\n") as cluster:
        bench, clip = Bench(Path(folder), None), Path(folder) / "bunny.mp4"
        library.ffmpeg("-ss", 30, "-i", TOOLS / "clips" / "bbb.mp4", "-t", 130, "-c", "copy", clip)
        publish(cluster, [BUNNY, *viewers.films(viewers.OUR_FILMS)], [("bunny", clip, {})])
        with toxiproxy(bench.peers) as links:
            if "starts" in parts:
                bench.starts(links)
            if "races" in parts:
                bench.races(cluster, links)
    print("\n".join(f"missed: {text}" for text in bench.missed) or "all bars hold")
    return 1 if bench.missed else 0


if __name__ == "__main__":
    sys.exit(main())
