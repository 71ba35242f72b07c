"""What edge caches cost and save, for `Tools/bench --edges`. It needs Debian's nginx-light and wrk.

cpu      CPU per MiB from the page cache, in turns with nginx, with and without TLS
loops    CPU per MiB with two event loops, in turns with the last release, and each loop's share
streams  memory under 2,000 paced streams
evening  the origin's share of a replayed evening, and how soon a dead edge is dropped
"""

import argparse
import os
import random
import re
import resource
import shutil
import signal
import socket
import ssl
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path

import fleet
import releases
import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, expect, request, wait_until

EDGE = fleet.edge_address("edge-1")
NGINX = "127.0.2.1"
PORTS = {"http": fleet.PORT, "https": 8443}
FILE_BYTES = 200_000_000
# Four seconds at 5 Mbit/s, which `marquee size` assumes, and at 1 Mbit/s. The bar is for the first.
SEGMENT_BYTES = [2_500_000, 500_000]
ROUNDS, ROUND_SECONDS = 5, 3
STREAMS, STREAM_SECONDS, STREAM_BYTES_PER_SECOND = 2000, 20, 32_768
TITLES, ZIPF, SITE_SHARE, PAST_PLAYS, EVENING_PLAYS = 400, 1.2, 0.4, 30_000, 3000
RENDITION_BYTES = [400_000, 200_000, 100_000]

WRK_SCRIPT = """
request = function()
  local start = math.random(0, {count} - 1) * {size}
  return wrk.format(nil, nil, {{Range = "bytes=" .. start .. "-" .. (start + {size} - 1)}})
end
done = function(summary)
  print("RESULT", summary.bytes, summary.errors.status + summary.errors.read + summary.errors.connect)
end
"""
NGINX_CONFIGURATION = """
daemon off; master_process off; pid {folder}/nginx.pid; error_log {folder}/nginx.log;
events {{ worker_connections 1024; }}
http {{
  access_log off; sendfile on; tcp_nopush on; keepalive_requests 1000000; open_file_cache max=100;
  server {{
    listen {address}:8081; listen {address}:8443 ssl; ssl_protocols TLSv1.3; root {root};
    ssl_certificate {folder}/edge.pem; ssl_certificate_key {folder}/edge.key;
  }}
}}
"""


@contextmanager
def running(directory: Path, nodes: int, edges: int) -> Iterator[fleet.Fleet]:
    cluster = Cluster(directory / "cluster", nodes)
    try:
        cluster.up()
        yield fleet.Fleet(cluster, edges)
    finally:
        cluster.down()
        shutil.rmtree(cluster.directory)


def serve_one_file(edges: fleet.Fleet, directory: Path) -> tuple[str, Path]:
    """Gives edge 1 TLS and a large file. Returns the path of its URL, and the node's copy."""
    key, certificate = directory / "edge.key", directory / "edge.pem"
    make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=edge"
    subprocess.run([*make.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
    edges.reconfigure("edge-1", https_port=PORTS["https"], certificate_file=certificate, private_key_file=key)
    (file,) = edges.publish({"film": [FILE_BYTES]})["film"]
    edges.fill()
    manifest = fleet.manifest(viewers.make(edges.cluster, ["GB"])[0], "film")
    return fleet.at("", fleet.media_urls(manifest)[0]), file


def cpu_seconds(pid: int) -> float:
    """Of all its threads."""
    return sum(int(file.read_text().split()[0]) for file in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


def microseconds_per_mebibyte(pid: int, url: str, script: Path) -> float:
    before = cpu_seconds(pid)
    load = ["wrk", "-t1", "-c32", f"-d{ROUND_SECONDS}", "-s", str(script), url]
    sent, errors = subprocess.run(load, check=True, capture_output=True, text=True).stdout.split("RESULT")[1].split()
    expect(errors == "0", f"{errors} requests to {url} failed")
    return (cpu_seconds(pid) - before) * 1e6 / (int(sent) / 2**20)


def cpu(directory: Path) -> list[Bar]:
    expect(shutil.which("nginx") and shutil.which("wrk"), "install Debian's nginx-light and wrk")
    bars = []
    with running(directory, 1, 1) as edges, ExitStack() as stack:
        path, file = serve_one_file(edges, directory)
        configuration, script = directory / "nginx.conf", directory / "ranges.lua"
        configuration.write_text(NGINX_CONFIGURATION.format(folder=directory, address=NGINX, root=file.parent))
        nginx = stack.enter_context(subprocess.Popen(["nginx", "-c", configuration]))
        stack.callback(nginx.terminate)
        wait_until((directory / "nginx.pid").exists, 10, "nginx starts")
        for scheme, port in PORTS.items():
            for size in SEGMENT_BYTES:
                script.write_text(WRK_SCRIPT.format(size=size, count=FILE_BYTES // size))
                rounds = [
                    (
                        microseconds_per_mebibyte(edges.pid("edge-1"), f"{scheme}://{EDGE}:{port}{path}", script),
                        microseconds_per_mebibyte(nginx.pid, f"{scheme}://{NGINX}:{port}/{file.name}", script),
                    )
                    for _ in range(ROUNDS)
                ]
                ours, theirs = map(statistics.median, zip(*rounds, strict=True))
                ratio = statistics.median(edge / other for edge, other in rounds)
                print(
                    f"{scheme}, {size:,} bytes: {ours:.0f} us per MiB, nginx {theirs:.0f}; {ratio:.2f} times",
                    flush=True,
                )
                if size == SEGMENT_BYTES[0]:
                    bars.append(Bar(f"CPU per MiB over nginx's, {scheme}", ratio, 1.1))
    return bars


@contextmanager
def released_edge(edges: fleet.Fleet, path: str) -> Iterator[int]:
    """Runs the last release as edge 2, with edge 1's certificate and the whole file. Gives its process ID."""
    folder = edges.cluster.directory.parent
    files = {"certificate_file": folder / "edge.pem", "private_key_file": folder / "edge.key"}
    edges.reconfigure("edge-2", https_port=PORTS["https"], **files)
    edges.cluster.stop("edge-2")
    configuration = edges.cluster.directory / "edge-2" / "edge.yaml"
    configuration.write_text(re.sub(r"(?m)^ *(loops|access_log):.*$", "", configuration.read_text()))
    url = f"http://{fleet.edge_address('edge-2')}:{fleet.PORT}{path}"

    def has_file() -> bool:
        with suppress(OSError):
            return len(request("GET", url, seconds=60)[2]) == FILE_BYTES
        return False

    with subprocess.Popen(
        [releases.last_binary(), "edge", "--config", configuration], stderr=subprocess.DEVNULL
    ) as edge:
        try:
            wait_until(has_file, 60, "the last release's edge serves the file")
            yield edge.pid
        finally:
            edge.terminate()


def loops(directory: Path) -> list[Bar]:
    expect(shutil.which("wrk"), "install Debian's wrk")
    bars = []
    with running(directory, 1, 2) as edges:
        edges.reconfigure("edge-1", loops=2)
        path, _ = serve_one_file(edges, directory)
        expect(len(request("GET", f"http://{EDGE}:{fleet.PORT}{path}", seconds=60)[2]) == FILE_BYTES, "a short file")
        script = directory / "ranges.lua"
        with released_edge(edges, path) as released:
            sides = [(edges.pid("edge-1"), EDGE), (released, fleet.edge_address("edge-2"))]
            for scheme, port in PORTS.items():
                for size in SEGMENT_BYTES:
                    script.write_text(WRK_SCRIPT.format(size=size, count=FILE_BYTES // size))
                    rounds = [
                        [
                            microseconds_per_mebibyte(pid, f"{scheme}://{host}:{port}{path}", script)
                            for pid, host in sides
                        ]
                        for _ in range(ROUNDS)
                    ]
                    ours, theirs = map(statistics.median, zip(*rounds, strict=True))
                    print(f"{scheme}, {size:,} bytes: {ours:.0f} us per MiB, the last release {theirs:.0f}", flush=True)
                    ratio = statistics.median(new / old for new, old in rounds)
                    bars.append(Bar(f"CPU per MiB over the last release's, {scheme}, {size:,} bytes", ratio, 1.1))
        sent = [value for name, value in edges.metrics("edge-1").items() if name.startswith("loop_sent_bytes_total")]
        stored = sum(chunk.stat().st_size for chunk in edges.chunks("edge-1", path))
    return [
        *bars,
        Bar("the busier loop's share of the bytes", max(sent) / sum(sent), 0.6),
        Bar("bytes in the cache over the file's", stored / FILE_BYTES, 1),
    ]


def open_stream(scheme: str, path: str, context: ssl.SSLContext) -> socket.socket:
    """Asks for the rest of the file from a random place, and can hold little of it."""
    stream = socket.socket()
    stream.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65_536)
    stream.settimeout(30)
    # One IP address may have only half of an edge's connections.
    stream.bind((f"127.0.3.{random.randrange(1, 255)}", 0))
    stream.connect((EDGE, PORTS[scheme]))
    if scheme == "https":
        stream = context.wrap_socket(stream)
    start = random.randrange(FILE_BYTES // 2)
    stream.sendall(f"GET {path} HTTP/1.1\r\nHost: {EDGE}\r\nRange: bytes={start}-\r\n\r\n".encode())
    return stream


def streams(directory: Path) -> list[Bar]:
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    bars = []
    with running(directory, 1, 1) as edges:
        path, _ = serve_one_file(edges, directory)
        for scheme in PORTS:
            edges.reconfigure("edge-1")
            with ExitStack() as stack:
                opened = [stack.enter_context(open_stream(scheme, path, context)) for _ in range(STREAMS)]
                for _ in range(STREAM_SECONDS):
                    due = time.monotonic() + 1
                    for stream in opened:
                        read(stream, STREAM_BYTES_PER_SECOND)
                    time.sleep(max(0, due - time.monotonic()))
                status = Path(f"/proc/{edges.pid('edge-1')}/status").read_text()
            peak = int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) / 1024
            bars.append(Bar(f"peak MiB with {STREAMS:,} streams, {scheme}", peak, 200))
    return bars


def read(stream: socket.socket, count: int) -> None:
    while count > 0:
        piece = stream.recv(count)
        expect(piece, "the edge has closed a stream")
        count -= len(piece)


def evening(directory: Path) -> list[Bar]:
    """Earlier plays are written as Events would have sampled them. Tonight's go through manifests and edges."""
    source = random.Random(1)
    ids = [f"title-{number}" for number in source.sample(range(TITLES), TITLES)]
    draw = partial(source.choices, ids, [(rank + 1) ** -ZIPF for rank in range(TITLES)])
    with running(directory, 3, 6) as edges:
        capacity = int(TITLES * sum(RENDITION_BYTES) * SITE_SHARE / 3)
        for name in edges.names:
            edges.run("edge", "update", name, "--capacity", capacity)
        files = edges.publish(dict.fromkeys(ids, RENDITION_BYTES))
        audience = viewers.make(edges.cluster, ["GB"] * 100)
        audience[0].watch(1, ids[0])
        hour = int(time.time()) // 3600 * 3_600_000
        # Only the hour under way is new to a forecast that has begun.
        rows = [(hour, source.getrandbits(63), video_id) for video_id in draw(k=PAST_PLAYS)]
        batches = (rows[start : start + 100] for start in range(0, len(rows), 100))
        viewers.insert(("INSERT INTO marquee.plays (region, hour, digest, video_id) VALUES ('GB', ?, ?, ?)", batches))
        wait_until(lambda: edges.plan()["plays"] >= PAST_PLAYS, 120, "the plays are counted")
        edges.fill()
        total = direct = 0
        for number, video_id in enumerate(draw(k=EVENING_PLAYS)):
            manifest = fleet.manifest(audience[number % len(audience)], video_id, 1 + number % 3)
            (rendition,) = source.choices(range(len(RENDITION_BYTES)), [4, 2, 1])
            url = fleet.media_urls(manifest)[rendition]
            body = request("GET", fleet.at(manifest["edges"][0]["origin"], url) if "edges" in manifest else url)[2]
            expect(body == files[video_id][rendition].read_bytes(), f"{video_id} has wrong bytes")
            total += len(body)
            direct += 0 if "edges" in manifest else len(body)
        missed = sum(edges.metrics(name)['missed_bytes_total{source="origin"}'] for name in edges.names)
        print(edges.run("delivery", "status"), flush=True)
        return [
            Bar("% of the evening's bytes from the origin", 100 * (missed + direct) / total, 10),
            Bar(
                "seconds until every node drops a killed edge",
                max(seconds_to_drop(edges, name) for name in edges.names),
                5,
            ),
        ]


def seconds_to_drop(edges: fleet.Fleet, name: str) -> float:
    began = time.monotonic()
    os.kill(edges.pid(name), signal.SIGKILL)
    wait_until(lambda: all(name not in edges.steering([name], node) for node in (1, 2, 3)), 30, f"{name} is dropped")
    return time.monotonic() - began


def main() -> int:
    parts: dict[str, Callable[[Path], list[Bar]]] = {part.__name__: part for part in (cpu, loops, streams, evening)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", choices=list(parts), default=list(parts))
    names = parser.parse_args().only
    return run_benchmark(lambda directory: [bar for name in names for bar in parts[name](directory)])


if __name__ == "__main__":
    sys.exit(main())
