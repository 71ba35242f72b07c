"""What a large fleet of edges costs.

nodes      five real nodes' work with 20 edges and with 2,000 that check in, and how soon they drop an edge
placement  planning and steering as values, for one region and for the whole fleet
memory     a real edge of 256 TiB with a real plan: its memory for each TiB that it holds, and its start

Three nodes take the check-ins. The other two summarise them, so their CPU is the most that a node spends apart from
its own check-ins. Idle edges repeat one report. Busy ones send other counters and another load each time.
"""

import argparse
import json
import os
import resource
import shutil
import struct
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from pathlib import Path

import fleet
import viewers
from bars import Bar, run_benchmark
from cluster import MARQUEE, Cluster, address, expect, load_schemas, request, wait_until
from scripted_edges import Edge, ScriptedEdges, is_steered_to

NODES = [1, 2, 3, 4, 5]
SMALL_FLEET = 20
# From this size on, a client of `marquee delivery measure` has all the 64 candidates that steering ranks.
STEERING_FLEET = 700
CHUNK_BYTES, BLOCK_BYTES, EXTENT_CHUNKS = 2 << 20, 256 << 10, 64
FILES_PER_TITLE, FILE_BYTES = 25, 400_000_000


@contextmanager
def running(directory: Path, nodes: int) -> Iterator[Cluster]:
    cluster = Cluster(directory / "cluster", nodes)
    try:
        cluster.up()
        load_schemas()
        yield cluster
    except BaseException:
        for node in range(1, nodes + 1):
            print(f"-- the end of node {node}'s log\n{cluster.log_tail(node, 8)}", file=sys.stderr)
        raise
    finally:
        cluster.down()
        shutil.rmtree(cluster.directory)


@dataclass
class Work:
    """One node's, in a second."""

    operations: float
    internode_bytes: float
    cpu_ms: float
    check_ins: float


def counters(cluster: Cluster, node: int) -> list[float]:
    metrics = cluster.metrics(node)
    return [
        metrics["marquee_storage_reads_total"] + metrics["marquee_storage_mutations_total"],
        metrics["marquee_peer_sent_bytes_total"] + metrics["marquee_peer_received_bytes_total"],
        sum(value for name, value in metrics.items() if name.startswith("marquee_http_requests") and "CheckIn" in name),
    ]


def work(cluster: Cluster, seconds: float) -> dict[int, Work]:
    """CPU is read between the scrapes, which cost some themselves."""
    before = {node: (time.monotonic(), counters(cluster, node)) for node in NODES}
    cpu = {node: cluster.cpu_seconds([node]) for node in NODES}
    time.sleep(seconds)
    cpu = {node: cluster.cpu_seconds([node]) - cpu[node] for node in NODES}
    found = {}
    for node, (began, old) in before.items():
        elapsed = time.monotonic() - began
        operations, traffic, check_ins = ((b - a) / elapsed for a, b in zip(old, counters(cluster, node), strict=True))
        found[node] = Work(operations, traffic, 1000 * cpu[node] / seconds, check_ins)
    return found


def summary(label: str, found: dict[int, Work], receivers: list[int]) -> Work:
    """The busiest node's, with the CPU of the busiest that takes no check-ins."""
    busiest = Work(
        max(one.operations for one in found.values()),
        max(one.internode_bytes for one in found.values()),
        max(one.cpu_ms for node, one in found.items() if node not in receivers),
        max(one.check_ins for one in found.values()),
    )
    print(
        f"{label:<18} {busiest.operations:>12.1f} {busiest.internode_bytes / 1000:>14.1f} {busiest.cpu_ms:>10.1f}"
        f" {busiest.check_ins:>11.0f} {max(found[node].cpu_ms for node in receivers):>20.1f}",
        flush=True,
    )
    return busiest


def timed(what: str, action: Callable[[], object]) -> None:
    began = time.monotonic()
    action()
    print(f"({what}: {time.monotonic() - began:.1f} s)", flush=True)


def wait_until_up(cluster: Cluster, count: int) -> None:
    for node in NODES:
        wait_until(partial(has_up, cluster, node, count), 120, f"node {node} has {count} edges up")


def has_up(cluster: Cluster, node: int, count: int) -> bool:
    return bool(cluster.metrics(node)['marquee_edges{state="up"}'] == count)


def seconds_until_dropped(edge: Edge, since: float) -> float:
    for node in NODES:
        wait_until(partial(is_dropped, edge, node), 30, f"node {node} drops {edge.name}")
    return time.monotonic() - since


def is_dropped(edge: Edge, node: int) -> bool:
    return not is_steered_to(edge, node)


def drops(edges: ScriptedEdges) -> list[Bar]:
    dead, drained, removed = edges.edges[:3]
    expect(all(is_steered_to(edge, node) for edge in edges.edges[:3] for node in NODES), "an edge is not up")
    dead.is_alive = False
    # A check-in may be under way.
    time.sleep(0.5)
    bars = [Bar("seconds until all nodes drop a dead edge", seconds_until_dropped(dead, dead.last_answered), 5)]
    for what, edge, method, path in (("drained", drained, "PUT", "/drain"), ("removed", removed, "DELETE", "")):
        edges.operate(method, f"/edges/{edge.name}{path}")
        bars.append(Bar(f"seconds until all drop a {what} edge", seconds_until_dropped(edge, time.monotonic()), 5))
    return bars


def nodes(directory: Path, options: argparse.Namespace) -> list[Bar]:
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    with running(directory, len(NODES)) as cluster:
        ring = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]
        by_host_id = [int(node["address"].split(".")[3]) for node in sorted(ring, key=lambda node: node["host_id"])]
        receivers = by_host_id[2:]
        print("each second        operations  internode kB     CPU ms   check-ins  CPU ms with them")
        time.sleep(options.seconds / 2)
        summary("no edges", work(cluster, options.seconds), receivers)
        found = {}
        with ScriptedEdges(cluster, receivers, options.interval) as edges:
            for count in (SMALL_FLEET, options.edges):
                timed(f"registering {count} edges", partial(edges.register, count))
                secret = cluster.directory / "token-secret"
                timed("marquee delivery plan", partial(cluster.marquee, "delivery", "plan", "--secret-file", secret))
                timed("marquee edge list", partial(cluster.marquee, "edge", "list", "--secret-file", secret))
                edges.start()
                for kind in ("idle", "busy"):
                    edges.is_busy = kind == "busy"
                    wait_until_up(cluster, count)
                    time.sleep(6)
                    label = f"{count} {kind} edges"
                    found[count, kind] = summary(label, work(cluster, options.seconds), receivers)
            timed("GET /edges", partial(edges.operate, "GET", "/edges", node=by_host_id[0]))
            print(f"check-ins that failed, as before a node knew the edge: {edges.failures}")
            bars = drops(edges)
    for kind in ("idle", "busy"):
        small, large = found[SMALL_FLEET, kind], found[options.edges, kind]
        bars += [
            Bar(f"{kind}: growth of replica operations", large.operations / small.operations, 2),
            Bar(f"{kind}: growth of internode bytes", large.internode_bytes / small.internode_bytes, 2),
            Bar(f"{kind}: growth of CPU apart from check-ins", large.cpu_ms / small.cpu_ms, 2),
        ]
    return bars


def placement(_directory: Path, options: argparse.Namespace) -> list[Bar]:
    found = []
    for count in (100, STEERING_FLEET, options.edges):
        words = [str(MARQUEE), "delivery", "measure", "--edges", str(count), "--titles", str(options.titles), "--json"]
        with subprocess.Popen(words, stdout=subprocess.PIPE) as process:
            _, status, usage = os.wait4(process.pid, 0)
            expect(status == 0 and process.stdout is not None, "marquee delivery measure failed")
            cost = json.loads(process.communicate()[0]) | {"peak_mib": usage.ru_maxrss / 1024}
        print(" ".join(f"{name}={value:g}" for name, value in cost.items()), flush=True)
        found.append(cost)
    one, some, whole = found
    return [
        Bar("growth of a region's planning time from 100 edges", whole["region_s"] / one["region_s"], 2),
        Bar("growth of peak memory from 100 edges", whole["peak_mib"] / one["peak_mib"], 2),
        Bar(f"growth of steering time from {STEERING_FLEET} edges", whole["steering_us"] / some["steering_us"], 2),
    ]


def varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def publish(titles: int) -> list[str]:
    """Titles whose files exist only in the planner's inventory. Returns the files' names."""
    names, encodes, inventory = [], [], []
    for number in range(titles):
        files = [sha256(f"{number} {index}".encode()).hexdigest() + ".mp4" for index in range(FILES_PER_TITLE)]
        items = [varint(len(name)) + name.encode() for name in files]
        stored = varint(1) + items[0] + varint(len(files)) + b"".join(item + varint(FILE_BYTES) for item in items)
        encodes.append([(f"title-{number}", files[0])])
        inventory.append([(f"title-{number}", stored + struct.pack(">d", 1) * len(files))])
        names += files
    viewers.insert(
        ("INSERT INTO marquee.encodes (video_id, dash_path) VALUES (?, ?)", encodes),
        ("INSERT INTO marquee.delivery_titles (video_id, files) VALUES (?, ?)", inventory),
    )
    return names


def leave_placeholders(cache: Path, names: list[str], step: int) -> None:
    """Empty files where the chunks would be. One in each extent costs as much memory as all of them."""
    header = varint(FILE_BYTES)
    for name in names:
        folder = cache / name[:2] / name
        folder.mkdir(parents=True)
        checksums = folder / "checksums"
        checksums.write_bytes(header)
        os.truncate(checksums, len(header) + 8 * -(-FILE_BYTES // BLOCK_BYTES) + 8)
        for chunk in range(0, -(-FILE_BYTES // CHUNK_BYTES), step):
            os.link(checksums, folder / str(chunk))


def anonymous_mib(edges: fleet.Fleet) -> float:
    status = Path(f"/proc/{edges.pid('edge-1')}/status").read_text()
    return int(status.partition("RssAnon:")[2].split()[0]) / 1024


def memory(directory: Path, options: argparse.Namespace) -> list[Bar]:
    with running(directory, 1) as cluster:
        names = publish(int(options.tebibytes * 2**40 / FILE_BYTES / FILES_PER_TITLE))
        edges = fleet.Fleet(cluster, 1)
        empty = anonymous_mib(edges)
        hour = (time.gmtime().tm_hour + 6) % 24
        edges.run("edge", "update", "edge-1", "--capacity", "256TiB", "--fill-window", f"{hour:02}:00-{hour:02}:30")
        planned = len(names) * FILE_BYTES
        wait_until(lambda: edges.metrics("edge-1")["planned_bytes"] == planned, 600, "the edge has its plan")
        # It stores the list after it has taken it.
        time.sleep(2)
        cluster.stop("edge-1")
        step = 1 if options.all_chunks else EXTENT_CHUNKS
        leave_placeholders(cluster.directory / "edge-1" / "data" / "cache", names, step)
        began = time.monotonic()
        cluster.start("edge-1")
        started = time.monotonic() - began
        time.sleep(5)
        held = sum(value for name, value in edges.metrics("edge-1").items() if name.startswith("cached_bytes"))
        expect(held >= planned / step, f"the edge has only {held} bytes")
        tebibytes = planned / 2**40
        grown = anonymous_mib(edges) - empty
        print(f"{tebibytes:.1f} TiB in {len(names)} files: {grown:.1f} MiB more than empty, started in {started:.1f} s")
        return [Bar("MiB of memory for each TiB", grown / tebibytes, 4)]


def main() -> int:
    parts = {"nodes": nodes, "placement": placement, "memory": memory}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", help=f"any of {', '.join(parts)}; all by default")
    parser.add_argument("--edges", type=int, default=2000, help="the size of the large fleet")
    parser.add_argument("--seconds", type=float, default=20, help="nodes: the length of each measurement")
    parser.add_argument("--interval", type=float, default=1, help="nodes: seconds between an edge's check-ins")
    parser.add_argument("--titles", type=int, default=15_000, help="placement: the size of the catalogue")
    parser.add_argument("--tebibytes", type=float, default=64, help="memory: how much the edge holds")
    parser.add_argument("--all-chunks", action="store_true", help="memory: a file for every chunk, to time the start")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"there is no part {unknown.pop()}")
    return run_benchmark(lambda path: [bar for name in options.parts or parts for bar in parts[name](path, options)])


if __name__ == "__main__":
    sys.exit(main())
