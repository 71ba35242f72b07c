"""Index queries and vector searches through the stock driver: many at once, traced, and during an upgrade."""

import itertools
import random
import struct

import cluster as binaries
import pytest
import releases
from cassandra import ConsistencyLevel
from cassandra.concurrent import execute_concurrent_with_args
from cassandra.query import SimpleStatement
from cluster import address
from counts import ERROR, EXECUTE, Client
from harness import running_cluster
from maintenance import admin_options
from strict_load import KEYSPACE, session

OVERLOADED = 0x1001
COLUMNS = ("half", "third", "year", "e")


def integer(value):
    return struct.pack(">i", value)


def vector(element, dimensions=2):
    """Vectors differ only near their end, so that a search of long ones takes far longer than reading its request."""
    return struct.pack(f">{dimensions}f", *[0] * (dimensions - 2), element, 0)


def create(replicas, dimensions=2):
    client = Client(address(1), "QUORUM")
    client.query(KEYSPACE % replicas)
    client.query(
        f"CREATE TABLE t.films (shop int, id int, half int, third int, year int, e vector<float, {dimensions}>,"
        " PRIMARY KEY (shop, id))"
    )
    for column in COLUMNS:
        options = " WITH OPTIONS = {'similarity_function': 'euclidean'}" if column == "e" else ""
        client.query(f"CREATE INDEX by_{column} ON t.films ({column}) USING 'sai'{options}")


def insert(ids, node=1, dimensions=2):
    client = Client(address(node), "QUORUM")
    statement = client.prepare("INSERT INTO t.films (shop, id, half, third, year, e) VALUES (?, ?, ?, ?, ?, ?)")
    client.run(statement, [[*map(integer, (n % 5, n, n % 2, n % 3, n)), vector(n, dimensions=dimensions)] for n in ids])


def test_searches_wait_for_their_turn_and_are_traced(directory):
    with running_cluster(directory), session() as opened:
        create(1)
        insert(range(12_000))
        by_year = opened.prepare("SELECT id FROM t.films WHERE year >= ? LIMIT 10")
        years = [[random.randrange(6_000)] for _ in range(300)]
        for (year,), (_, rows) in zip(years, execute_concurrent_with_args(opened, by_year, years), strict=True):
            assert [row.id >= year for row in rows] == [True] * 10
        nearest = opened.prepare("SELECT id FROM t.films WHERE half = 1 ORDER BY e ANN OF ? LIMIT 3")
        centres = [2 * random.randrange(1, 5_000) + 1 for _ in range(300)]
        results = execute_concurrent_with_args(opened, nearest, [[[centre + 0.5, 0]] for centre in centres])
        for centre, (_, rows) in zip(centres, results, strict=True):
            assert [row.id for row in rows] == [centre, centre + 2, centre - 2]
        traced = opened.execute("SELECT id FROM t.films WHERE half = 1 AND third = 2 LIMIT 3", trace=True)
        events = [event.description for event in traced.get_query_trace(max_wait_sec=30).events]
        assert "Index plan: intersect by_half and by_third" in events
        assert any(event.startswith("Index entries read: ") for event in events)


def test_too_many_waiting_searches_are_refused_as_overloaded(directory):
    dimensions = 8_000
    with running_cluster(directory):
        create(1, dimensions)
        insert(range(1_500), dimensions=dimensions)
        clients = [Client(address(1), "ONE") for _ in range(12)]
        statement = clients[0].prepare("SELECT id FROM t.films ORDER BY e ANN OF ? LIMIT 1")
        query = vector(1, dimensions=dimensions)
        body = struct.pack(">H", len(statement)) + statement + struct.pack(">HBHI", 1, 1, 1, len(query)) + query
        for client in clients:
            client.socket.sendall(client.frame(EXECUTE, body) * 60)
        errors = []
        for client in clients:
            with client.socket.makefile("rb") as answers:
                for _ in range(60):
                    header = answers.read(9)
                    answer = answers.read(struct.unpack(">I", header[5:])[0])
                    if header[4] == ERROR:
                        errors.append(answer)
        assert 0 < len(errors) < 12 * 60
        assert {struct.unpack_from(">I", error)[0] for error in errors} == {OVERLOADED}
        assert any(b"Too many index searches" in error for error in errors)
        clients[0].run(statement, [[query]])


def check_queries(count):
    queries = {
        "half = 1 AND third = 2": lambda n: n % 6 == 5,
        "half = 0 AND year >= 100 AND year < 130": lambda n: n % 2 == 0 and 100 <= n < 130,
        "shop = 3 AND third = 1 AND year > 50": lambda n: n % 15 == 13 and n > 50,
    }
    for node, level in itertools.product((1, 2, 3), (ConsistencyLevel.QUORUM, ConsistencyLevel.ONE)):
        with session(node, level) as opened:
            opened.execute(SimpleStatement("SELECT count(*) FROM t.films", consistency_level=ConsistencyLevel.ALL))
            for where, holds in queries.items():
                wanted = list(filter(holds, range(count)))
                found = opened.execute(SimpleStatement(f"SELECT id FROM t.films WHERE {where}", fetch_size=70))
                assert sorted(row.id for row in found) == wanted, (node, where)
                nearest = opened.execute(f"SELECT id FROM t.films WHERE {where} ORDER BY e ANN OF [0, 0] LIMIT 5")
                assert [row.id for row in nearest] == wanted[:5], (node, where)
            nearest = opened.execute("SELECT id FROM t.films ORDER BY e ANN OF [0, 0] LIMIT 3")
            assert [row.id for row in nearest] == [0, 1, 2]


@pytest.mark.upgrade
def test_indexes_of_the_last_release_answer_throughout_an_upgrade(directory, monkeypatch):
    new = binaries.MARQUEE
    monkeypatch.setattr(binaries, "MARQUEE", releases.last_binary())
    with running_cluster(directory, 3) as cluster:
        create(3)
        count = 5_000
        insert(range(count))
        for node in (1, 2, 3):
            cluster.stop(node)
            monkeypatch.setattr(binaries, "MARQUEE", new)
            cluster.start(node)
            cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])
            insert(range(count, count + 100), node)
            count += 100
            check_queries(count)
        cluster.marquee("upgrade", "finalize", *admin_options(cluster, 1))
        check_queries(count)
