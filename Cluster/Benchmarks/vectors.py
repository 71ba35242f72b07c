"""Vector search on one node, in turns with a warmed Cassandra. `Tools/bench --peers --vectors` runs it."""

import argparse
import heapq
import math
import random
import statistics
import struct
import sys
from collections.abc import Sequence
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import Cluster, address
from counts import Client, bigint
from large import wait_until_idle
from pairs import Cassandra, paired
from strict_load import session

VECTORS, NEAREST = 100_000, 10
RECALL_QUERIES, WARMING_QUERIES, ROUND_QUERIES, PAIRS = 20, 2_000, 200, 5
CASSANDRA_BASE = 100
Point = Sequence[float]


def serialized(point: Point) -> bytes:
    return struct.pack(f">{len(point)}f", *point)


class Side:
    def __init__(self, name: str, server: Cluster | Cassandra, node: int, stored: list[Point]) -> None:
        self.name = name
        self.server = server
        self.node = node
        self.client = Client(address(node), "ONE")
        table = f"vectors.of_{len(stored[0])}"
        replication = "{'class': 'SimpleStrategy', 'replication_factor': 1}"
        self.client.query(f"CREATE KEYSPACE IF NOT EXISTS vectors WITH replication = {replication}")
        self.client.query(f"CREATE TABLE {table} (key bigint PRIMARY KEY, v vector<float, {len(stored[0])}>)")
        options = "{'similarity_function': 'euclidean'}"
        self.client.query(f"CREATE INDEX ON {table} (v) USING 'sai' WITH OPTIONS = {options}")
        self.select = f"SELECT key FROM {table} ORDER BY v ANN OF ? LIMIT {NEAREST}"
        insert = self.client.prepare(f"INSERT INTO {table} (key, v) VALUES (?, ?)")
        before = server.cpu_seconds()
        self.client.run(insert, [[bigint(key), serialized(point)] for key, point in enumerate(stored)])
        print(f"{name}: a write {(server.cpu_seconds() - before) / len(stored) * 1e6:.0f} CPU µs", flush=True)

    def search_ms(self, queries: list[Point]) -> float:
        """One at a time."""
        statement = self.client.prepare(self.select)
        before = self.server.cpu_seconds()
        for query in queries:
            self.client.run(statement, [[serialized(query)]])
        return float(self.server.cpu_seconds() - before) / len(queries) * 1e3

    def recall(self, queries: list[Point], truths: list[set[int]]) -> float:
        with session(self.node) as opened:
            search = opened.prepare(self.select)
            found = [{row.key for row in opened.execute(search, [list(query)])} for query in queries]
        return statistics.mean(len(keys & truth) / NEAREST for keys, truth in zip(found, truths, strict=True))


def compare(cluster: Cluster, cassandra: Cassandra, dimensions: int, clusters: int) -> list[Bar]:
    print(f"{VECTORS:,} vectors of {dimensions} floats around {clusters} centres", flush=True)
    dice = random.Random(1)
    centres = [[dice.gauss(0, 1) for _ in range(dimensions)] for _ in range(clusters)]

    def points(count: int) -> list[Point]:
        return [tuple(dice.gauss(mean, 0.5) for mean in dice.choice(centres)) for _ in range(count)]

    stored = points(VECTORS)
    queries = points(RECALL_QUERIES)
    truths = [set(heapq.nsmallest(NEAREST, range(VECTORS), key=lambda n: math.dist(stored[n], q))) for q in queries]
    ours = Side("Marquee", cluster, 1, stored)
    print(f"Marquee: the first search {ours.search_ms(points(1)):.0f} CPU ms", flush=True)
    theirs = Side("Cassandra", cassandra, CASSANDRA_BASE + 1, stored)
    wait_until_idle(cassandra)
    theirs.search_ms(points(WARMING_QUERIES))
    rounds = paired([ours, theirs], PAIRS, lambda side: side.search_ms(points(ROUND_QUERIES)))
    print("a search, CPU ms: " + ", ".join(f"{a:.1f} against {b:.1f}" for a, b in rounds))
    recall = ours.recall(queries, truths)
    print(f"recall@{NEAREST}: {recall:.3f} against {theirs.recall(queries, truths):.3f}", flush=True)
    return [
        Bar(f"{dimensions} floats, CPU over Cassandra's", statistics.median(a / b for a, b in rounds), 0.5),
        Bar(f"{dimensions} floats, nearest vectors missed", 1 - recall, 0.05),
    ]


def measure(directory: Path, peers: str, sizes: list[int], clusters: int) -> list[Bar]:
    cluster = Cluster(directory / "marquee", nodes=1)
    cassandra = Cassandra(peers, directory / "cassandra", 1, CASSANDRA_BASE, 7_199)
    try:
        cluster.up()
        cassandra.up()
        return [bar for dimensions in sizes for bar in compare(cluster, cassandra, dimensions, clusters)]
    finally:
        cassandra.down()
        cluster.down()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True)
    parser.add_argument("--dimensions", type=int, nargs="+", default=[32, 384])
    parser.add_argument("--clusters", type=int, default=100, help="1 for vectors without clusters")
    options = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, options.peers, options.dimensions, options.clusters)))
