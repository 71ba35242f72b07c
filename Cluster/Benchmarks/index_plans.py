"""Index queries as applications write them, on one node and in turns with a warmed Cassandra; and indexed writes
beside the last release. `Tools/bench --peers --index-plans` runs it."""

import argparse
import heapq
import itertools
import math
import random
import statistics
import struct
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import cluster as harness
import releases
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect
from counts import Client
from large import wait_until_idle
from pairs import Cassandra, paired
from strict_load import session

ORDERS = 50_000
FLAGGED = 30_000
VECTORS = 20_000
DIMENSIONS = 128
NEAREST = 10
RECALL_QUERIES = 20
CASSANDRA_BASE = 100
PAIRS = 3
ROUND_SECONDS = 1.5
WRITES = 200_000
WRITE_PAIRS = 11
# A film's value in each of these columns is its ID modulo the number.
FILTERS = {"half": 2, "tenth": 10, "thousandth": 1_000}
SCHEMA = [
    "CREATE KEYSPACE plans WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
    "CREATE TABLE plans.orders (shop int, id int, customer int, body blob, PRIMARY KEY (shop, id))",
    "CREATE TABLE plans.flagged (id int PRIMARY KEY, paid int, open int, body blob)",
    "CREATE TABLE plans.films (id int PRIMARY KEY, half int, tenth int, thousandth int,"
    f" e vector<float, {DIMENSIONS}>)",
    "CREATE INDEX ON plans.orders (customer) USING 'sai'",
    *(f"CREATE INDEX ON plans.flagged ({column}) USING 'sai'" for column in ("paid", "open")),
    *(f"CREATE INDEX ON plans.films ({column}) USING 'sai'" for column in FILTERS),
    "CREATE INDEX ON plans.films (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}",
]
ADD_ORDER = "INSERT INTO plans.orders (shop, id, customer, body) VALUES (0, ?, ?, ?)"
ADD_FLAGGED = "INSERT INTO plans.flagged (id, paid, open, body) VALUES (?, ?, ?, ?)"
ADD_FILM = "INSERT INTO plans.films (id, half, tenth, thousandth, e) VALUES (?, ?, ?, ?, ?)"
Point = Sequence[float]
dice = random.Random(1)


def integer(value: int) -> bytes:
    return struct.pack(">i", value)


def point() -> Point:
    return [dice.random() - 0.5 for _ in range(DIMENSIONS)]


def serialized(vector: Point) -> bytes:
    return struct.pack(f">{DIMENSIONS}f", *vector)


def nearest(column: str | None) -> str:
    where = f"WHERE {column} = 1" if column else ""
    return f"SELECT id FROM plans.films {where} ORDER BY e ANN OF ? LIMIT {NEAREST}"


@dataclass
class Query:
    name: str
    text: str
    values: Callable[[], list[bytes]]
    # Of Cassandra's CPU; None if it is only reported.
    limit: float | None = 0.5


def a_customer() -> list[bytes]:
    return [integer(dice.randrange(ORDERS))]


def a_vector() -> list[bytes]:
    return [serialized(point())]


QUERIES = [
    Query("equality", "SELECT id FROM plans.orders WHERE customer = ?", a_customer),
    Query("equality within a partition", "SELECT id FROM plans.orders WHERE customer = ? AND shop = 0", a_customer),
    Query("two indexes", "SELECT * FROM plans.flagged WHERE paid = 1 AND open = 1", list),
    Query("ten nearest", nearest(None), a_vector),
    Query("ten nearest of half", nearest("half"), a_vector),
    Query("ten nearest of a tenth", nearest("tenth"), a_vector, None),
    Query("ten nearest of a thousandth", nearest("thousandth"), a_vector, None),
    Query("a wide range", "SELECT id FROM plans.orders WHERE shop = 0 AND customer >= 30000 LIMIT 10", list, None),
]


def rows(films: list[Point]) -> dict[str, list[list[bytes]]]:
    """Half of the flagged rows are paid and half are open, and ten are both."""
    flags = [(key, key % 2, 1 if key % 3_000 == 1 else 1 - key % 2) for key in range(FLAGGED)]
    return {
        ADD_ORDER: [[integer(key), integer(key), b"x" * 200] for key in range(ORDERS)],
        ADD_FLAGGED: [[*map(integer, row), b"x" * 400] for row in flags],
        ADD_FILM: [
            [integer(key), *(integer(key % modulus) for modulus in FILTERS.values()), serialized(vector)]
            for key, vector in enumerate(films)
        ],
    }


class Side:
    def __init__(self, name: str, server: Cluster | Cassandra, node: int) -> None:
        self.name = name
        self.server = server
        self.node = node
        self.client = Client(address(node), "ONE")
        for statement in SCHEMA:
            self.client.query(statement)

    def write_us(self, text: str, values: list[list[bytes]]) -> float:
        statement = self.client.prepare(text)
        before = self.server.cpu_seconds()
        self.client.run(statement, values)
        return float(self.server.cpu_seconds() - before) / len(values) * 1e6

    def query_ms(self, query: Query, seconds: float) -> float:
        """One at a time."""
        statement = self.client.prepare(query.text)
        count = 0
        before = self.server.cpu_seconds()
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.client.run(statement, [query.values()])
            count += 1
        return float(self.server.cpu_seconds() - before) / count * 1e3

    def recall(self, column: str, truths: list[tuple[Point, set[int]]]) -> float:
        with session(self.node) as opened:
            search = opened.prepare(nearest(column))
            found = [{row.id for row in opened.execute(search, [vector])} & truth for vector, truth in truths]
        return statistics.mean(len(keys) / NEAREST for keys in found)


def truth(films: list[Point], modulus: int) -> tuple[Point, set[int]]:
    vector = point()
    matching = range(1, VECTORS, modulus)
    return vector, set(heapq.nsmallest(NEAREST, matching, key=lambda key: math.dist(films[key], vector)))


def compare_queries(directory: Path, arguments: argparse.Namespace) -> list[Bar]:
    cluster = Cluster(directory / "marquee", nodes=1)
    cassandra = Cassandra(arguments.peers, directory / "cassandra", 1, CASSANDRA_BASE, 7_199)
    films = [point() for _ in range(VECTORS)]
    bars = []
    try:
        cluster.up()
        cassandra.up()
        sides = [Side("Marquee", cluster, 1), Side("Cassandra", cassandra, CASSANDRA_BASE + 1)]
        for text, values in rows(films).items():
            for side in sides:
                side.write_us(text, values)
        if arguments.flush:
            cassandra._peer("nodetool", 1, "flush")
        wait_until_idle(cassandra)
        for query in QUERIES:
            sides[0].query_ms(query, 0.2)
            sides[1].query_ms(query, arguments.warming)
            rounds = paired(sides, PAIRS, lambda side, query=query: side.query_ms(query, ROUND_SECONDS))
            ours, theirs = (statistics.median(figures) for figures in zip(*rounds, strict=True))
            ratio = statistics.median(a / b for a, b in rounds)
            print(f"{query.name}: {ours:.3f} CPU ms, Cassandra {theirs:.3f}: {ratio:.2f}", flush=True)
            if query.limit:
                bars.append(Bar(f"{query.name}, CPU over Cassandra's", ratio, query.limit))
        for column, modulus in FILTERS.items():
            truths = [truth(films, modulus) for _ in range(RECALL_QUERIES)]
            ours, theirs = (side.recall(column, truths) for side in sides)
            print(f"recall@{NEAREST} among a {column}: {ours:.3f}, Cassandra {theirs:.3f}", flush=True)
            bars.append(Bar(f"nearest vectors missed among a {column}", 1 - ours, 0.05))
    finally:
        cassandra.down()
        cluster.down()
    return bars


@contextmanager
def running(directory: Path, binary: Path, network: str) -> Iterator[Side]:
    harness.MARQUEE = binary
    harness.NETWORK = network
    cluster = Cluster(directory / network, nodes=1)
    try:
        cluster.up()
        yield Side(network, cluster, 1)
    finally:
        harness.MARQUEE = binary
        cluster.down()


def compare_writes(directory: Path) -> list[Bar]:
    binaries = {"127.0.1": harness.MARQUEE, "127.0.2": releases.last_binary()}
    tables = rows([point() for _ in range(VECTORS)])
    bars = []
    with ExitStack() as stack:
        sides = [stack.enter_context(running(directory, binary, network)) for network, binary in binaries.items()]
        for name, text in {"one index": ADD_ORDER, "a vector and three indexes": ADD_FILM}.items():
            values = list(itertools.islice(itertools.cycle(tables[text]), WRITES))
            rounds = paired(sides, WRITE_PAIRS, lambda side, text=text, values=values: side.write_us(text, values))
            expect(all(old > 0 for _, old in rounds), "the writes were too few to measure")
            print(f"a write with {name}, CPU µs: " + ", ".join(f"{a:.1f} against {b:.1f}" for a, b in rounds))
            ratio = statistics.median(a / b for a, b in rounds)
            bars.append(Bar(f"a write with {name}, over the last release's", ratio, 1.1))
    return bars


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True)
    parser.add_argument("--warming", type=float, default=20, help="seconds for which Cassandra runs each query first")
    parser.add_argument("--flush", action="store_true", help="Cassandra flushes its memtables before the queries")
    parser.add_argument("--only", choices=("queries", "writes"))
    arguments = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        queries = [] if arguments.only == "writes" else compare_queries(directory, arguments)
        return queries + ([] if arguments.only == "queries" else compare_writes(directory))

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
