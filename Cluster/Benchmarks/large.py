"""One node with more data than its caches hold, in turns with Cassandra. `Tools/bench --peers --large` runs it.

CPU is that of all a server's threads, from the start of a round until the server is idle again, so compaction counts.
Except in the part `cold`, each round starts with the server's files in the page cache.
"""

import argparse
import socket
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import Cluster, address, expect, wait_until
from latte import Latte
from memory_cap import capped_memory, evict, preload
from pairs import IN_FLIGHT, Cassandra, periodic_cluster

PARTS = ["small", "large", "cold", "growth", "restart"]
LARGE_ROWS, LARGE_BYTES = 1_200_000, 1_000
MAX_WARMING_ROUNDS = 15


class SizedLatte(Latte):
    value_bytes = 100

    def parameters(self, script: str) -> list[str]:
        size = ["-P", f"value_size={self.value_bytes}"] if script == "kv.rn" else []
        return [*super().parameters(script), *size]


@dataclass
class Workload:
    name: str
    script: str
    function: str
    operations: int
    # Cassandra's CPU over ours.
    min_ratio: float


SMALL = [
    Workload("point write", "kv.rn", "write", 200_000, 3.5),
    Workload("point read, after those writes", "kv.rn", "read", 200_000, 4),
    Workload("newest 50 rows", "history.rn", "read", 50_000, 6),
]
OVERWRITE = Workload("overwrite of 1 kB", "kv.rn", "write", 150_000, 2)
RANDOM_READ = Workload("random read of 1 kB", "kv.rn", "read", 150_000, 2.5)


def wait_until_idle(system: Cluster | Cassandra) -> float:
    """Returns its CPU seconds from before the idle second."""
    for _ in range(1_800):
        before: float = system.cpu_seconds()
        time.sleep(1)
        if system.cpu_seconds() - before < 0.08:
            return before
    raise TimeoutError("a server stays busy without load")


@dataclass
class Server:
    system: Cluster | Cassandra
    latte: SizedLatte
    directory: Path
    # Each round goes on in the sequence of keys, so that no cache has them from the last.
    cycles: int = 0

    def is_listening(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((self.latte.hosts[0], 9042)) == 0

    def fill(self, rows: int, value_bytes: int) -> None:
        self.latte.rows = rows
        self.latte.value_bytes = value_bytes
        self.latte.prepare("kv.rn", 1)
        wait_until_idle(self.system)

    def cpu_us(self, workload: Workload) -> float:
        preload(self.directory)
        before: float = self.system.cpu_seconds()
        options = ["--start-cycle", self.cycles]
        self.cycles += workload.operations
        # A short round has long statements, which would time out if they all ran at once.
        in_flight = min(IN_FLIGHT, 1 + workload.operations // 8)
        result = self.latte.run(workload.script, workload.function, workload.operations, in_flight, options=options)
        expect(result["errors"] == 0, f"{workload.name}: {result['errors']} operations failed")
        return (wait_until_idle(self.system) - before) / workload.operations * 1e6


class Bench:
    def __init__(self, directory: Path, peers: str, pairs: int) -> None:
        self.directory = directory
        self.peers = peers
        self.pairs = pairs
        # By workload, our CPU and Cassandra's in each pair that has been compared.
        self.rounds: dict[str, list[tuple[float, float]]] = {}

    def latte(self, name: str, host: str) -> SizedLatte:
        (self.directory / name).mkdir(exist_ok=True)
        return SizedLatte(self.peers, self.directory / name, [host], "ONE")

    @contextmanager
    def marquee(self, name: str, configuration: str = "") -> Iterator[tuple[Cluster, Server]]:
        cluster = Cluster(self.directory / f"marquee-{name}", 1, configuration)
        try:
            cluster.up()
            yield cluster, Server(cluster, self.latte("latte", address(1)), cluster.directory)
        finally:
            cluster.down()

    @contextmanager
    def periodic(self, name: str) -> Iterator[Server]:
        with periodic_cluster(self.directory / f"periodic-{name}", 1) as (cluster, hosts):
            yield Server(cluster, self.latte("latte", hosts[0]), cluster.directory)

    @contextmanager
    def cassandra(self, name: str) -> Iterator[tuple[Cassandra, Server]]:
        directory = self.directory / f"cassandra-{name}"
        peer = Cassandra(self.peers, directory, 1, 100, 7100)
        try:
            peer.up()
            yield peer, Server(peer, self.latte("latte", peer.hosts()[0]), directory)
        finally:
            peer.down()

    def warm(self, servers: list[Server], workloads: list[Workload]) -> None:
        """Until two rounds in a row have not lowered the last server's cost."""
        totals: list[float] = []
        while len(totals) < 3 or (min(totals[-2:]) < 0.97 * min(totals[:-2]) and len(totals) < MAX_WARMING_ROUNDS):
            totals.append([sum(map(server.cpu_us, workloads)) for server in servers][-1])
        print("Cassandra while it warmed, µs: " + ", ".join(f"{total:.0f}" for total in totals), flush=True)

    def compare(self, ours: Server, theirs: Server, workloads: list[Workload]) -> list[Bar]:
        rounds = [[(ours.cpu_us(load), theirs.cpu_us(load)) for load in workloads] for _ in range(self.pairs)]
        bars = []
        for load, pairs in zip(workloads, zip(*rounds, strict=True), strict=True):
            print(f"{load.name}, µs: " + ", ".join(f"{a:.1f} against {b:.1f}" for a, b in pairs), flush=True)
            self.rounds[load.name] = list(pairs)
            ratio = statistics.median(a / b for a, b in pairs)
            bars.append(Bar(f"{load.name}, CPU over Cassandra's", ratio, round(1 / load.min_ratio, 3)))
        return bars

    def compare_periodic(self, name: str, theirs: Server, load: Workload, read: Workload) -> list[Bar]:
        """With Cassandra's rows. Like the default setting, it has had reads, which fill the cache."""
        with self.periodic(name) as ours:
            ours.fill(theirs.latte.rows, theirs.latte.value_bytes)
            ours.cpu_us(load)
            ours.cpu_us(read)
            return self.compare(ours, theirs, [replace(load, name=f"{load.name}, periodic")])

    def small(self) -> list[Bar]:
        with self.marquee("small") as (cluster, ours), self.cassandra("small") as (_, theirs):
            idle = Bar("idle memory, MiB", cluster.metrics(1)["process_resident_memory_bytes"] / 2**20, 60)
            for server in (ours, theirs):
                server.latte.prepare("history.rn", 1)
                server.fill(100_000, 100)
            self.warm([ours, theirs], SMALL)
            return [idle, *self.compare(ours, theirs, SMALL), *self.compare_periodic("small", theirs, *SMALL[:2])]

    def large(self) -> list[Bar]:
        with self.marquee("large") as (_, ours), self.cassandra("large") as (_, theirs):
            theirs.fill(100_000, LARGE_BYTES)
            self.warm([theirs], [OVERWRITE, RANDOM_READ])
            for server in (ours, theirs):
                server.fill(LARGE_ROWS, LARGE_BYTES)
            bars = self.compare(ours, theirs, [OVERWRITE, RANDOM_READ])
            return bars + self.compare_periodic("large", theirs, OVERWRITE, RANDOM_READ)

    def cold(self) -> list[Bar]:
        """A thousand rows are read again and again, while other clients read all."""
        with self.marquee("cold", "memory: {store_mib: 64}\n") as (cluster, server):
            server.fill(LARGE_ROWS, LARGE_BYTES)
            hot = self.latte("hot", address(1))
            hot.rows = 1_000
            cluster.stop(1)
            evict(cluster.directory / "node-1" / "data")
            cluster.start(1)

            def read(latte: Latte, seconds: int, rate: int) -> float:
                result = latte.run("kv.rn", "read", f"{seconds}s", IN_FLIGHT, options=["-r", rate])
                expect(result["errors"] == 0, f"{result['errors']} reads failed")
                return float(result["p99_ms"])

            def waits() -> float:
                return float(cluster.metrics(1).get("marquee_storage_disk_waits_total", 0))

            def ratio(pool: ThreadPoolExecutor, rate: int) -> float:
                alone = read(hot, 5, 1_000)
                before = waits()
                # Another number of rows gives other keys.
                server.latte.rows -= 1
                others = pool.submit(read, server.latte, 6, rate)
                beside = read(hot, 5, 1_000)
                print(
                    f"cached rows' p99: {alone:.2f} ms alone, {beside:.2f} ms beside {rate:,} reads a second from disk,"
                    f" whose own is {others.result():.2f} ms; {waits() - before:.0f} waits for the disk",
                    flush=True,
                )
                return beside / alone

            with capped_memory(cluster.pid(1), LARGE_ROWS * LARGE_BYTES // 4), ThreadPoolExecutor(1) as pool:
                read(hot, 8, 1_000)
                ratios = {rate: [ratio(pool, rate) for _ in range(self.pairs)] for rate in (1_000, 5_000)}
        return [
            Bar(f"cached rows' p99 beside {rate:,} reads a second from disk, over that alone", statistics.median(of), 3)
            for rate, of in ratios.items()
        ]

    def growth(self) -> list[Bar]:
        costs = []
        for rows in (400_000, LARGE_ROWS, 4_000_000):
            with self.marquee(f"growth-{rows}") as (cluster, server):
                server.fill(rows, LARGE_BYTES)
                costs.append(statistics.median(server.cpu_us(RANDOM_READ) for _ in range(self.pairs)))
                memory = cluster.anonymous_bytes(1) >> 20
                write = server.cpu_us(OVERWRITE)
                print(
                    f"{rows:,} rows: a read {costs[-1]:.1f} µs, an overwrite {write:.1f} µs, {memory} MiB", flush=True
                )
        return [Bar("a read in 4 million rows, over one in 400,000", costs[-1] / costs[0], 1.5)]

    def restart(self) -> list[Bar]:
        with self.marquee("restart") as (cluster, server):
            ours = self.restart_seconds(server, lambda: cluster.kill(1), lambda: cluster.start(1))
        with self.cassandra("restart") as (peer, server):
            theirs = self.restart_seconds(server, peer.kill, peer.start)
        return [Bar("a restart after kill -9, over Cassandra's", ours / theirs, 0.2)]

    def restart_seconds(self, server: Server, kill: Callable[[], object], start: Callable[[], object]) -> float:
        """With 4 GB of data, and writes in the log that no table has yet. It ends when a read has succeeded."""
        server.fill(4_000_000, LARGE_BYTES)
        times = []
        for _ in range(self.pairs):
            server.latte.run("kv.rn", "write", 25_000, IN_FLIGHT)
            kill()
            wait_until(lambda: not server.is_listening(), 60, "the killed server has closed its port")
            began = time.monotonic()
            start()
            expect(server.latte.run("kv.rn", "read", 1, 1)["errors"] == 0, "a read failed after the restart")
            times.append(time.monotonic() - began)
        print("restarts, s: " + ", ".join(f"{seconds:.2f}" for seconds in times), flush=True)
        return statistics.median(times)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True, help="the folder that holds latte/ and cassandra/")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        bench = Bench(directory, arguments.peers, arguments.pairs)
        return [bar for part in arguments.only for bar in getattr(bench, part)()]

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
