"""Much is asked for at once, or in one row: memory stays bounded, other clients go on, and rows come whole."""
import socket
import statistics
import threading
import time

import harness
import pytest
import steady_inserts
from cluster import address, expect
from test_bad_clients import greeted, query

ROWS = 200
ROW_BYTES = 50_000
IN_FLIGHT = 200
READS = 200
MAX_ANONYMOUS_BYTES = 400 << 20
# Of the median: a busy machine makes the slowest reads slow whatever the node does.
MAX_READ_SECONDS = 0.1
KEYS = 3
CELLS = {name: name.encode() * (9 << 20) for name in ("a", "b", "c")}
# What a replica misses it gets by reads alone; and a busy machine may take its time.
NO_HINTS = (
    "recovery:\n  hinted_handoff_enabled: false\n  auto_repair_enabled: false\n"
    "timeouts:\n  read_ms: 12000\n  write_ms: 12000\n"
)


def make_keyspace(session, name, replicas):
    session.execute(
        f"CREATE KEYSPACE {name} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {replicas}}}"
    )


def fetch(client):
    """Reads and throws away until the connection ends."""
    try:
        while client.socket.recv(1 << 18):
            pass
    except OSError:
        pass


@pytest.mark.slow
def test_one_connection_with_many_large_reads_harms_nobody(directory):
    with harness.running_cluster(directory, nodes=3) as nodes:
        cluster, session = steady_inserts.connect([address(1)], "QUORUM")
        make_keyspace(session, "t", 3)
        session.execute("CREATE TABLE t.big (p int, c int, v blob, PRIMARY KEY (p, c))")
        insert = session.prepare("INSERT INTO t.big (p, c, v) VALUES (1, ?, ?)")
        for c in range(ROWS):
            session.execute(insert, (c, b"q" * ROW_BYTES))
        select = session.prepare("SELECT c FROM t.big WHERE p = 1 AND c = ?")
        for fetches in (False, True):
            with greeted() as client:
                for stream in range(IN_FLIGHT):
                    client.send(query("SELECT * FROM t.big WHERE p = 1", stream=stream))
                if fetches:
                    threading.Thread(target=fetch, args=(client,), daemon=True).start()
                taken, peak = [], 0
                for c in range(READS):
                    began = time.monotonic()
                    expect(session.execute(select, (c % ROWS,)).one().c == c % ROWS, "a small read is wrong")
                    taken.append(time.monotonic() - began)
                    peak = max(peak, nodes.anonymous_bytes(1))
                client.socket.shutdown(socket.SHUT_RDWR)
            expect(peak < MAX_ANONYMOUS_BYTES, f"the node's memory reached {peak >> 20} MiB")
            median = statistics.median(taken)
            expect(median < MAX_READ_SECONDS, f"another client's reads took {median * 1e3:.0f} ms")
        cluster.shutdown()


def grow(session, space, column):
    update = session.prepare(f"UPDATE {space}.grown SET {column} = ?, n = 1 WHERE k = ?")
    for k in range(KEYS):
        session.execute(update, (CELLS[column], k), timeout=60)


@pytest.mark.slow
def test_rows_of_many_mebibytes_are_read_whole_at_quorum(directory):
    """They grew by updates, some of which one replica has missed; and of r2's rows each node lacks some."""
    with harness.running_cluster(directory, nodes=3, configuration=NO_HINTS) as nodes:
        cluster, session = steady_inserts.connect([address(1)], "QUORUM")
        for space, replicas in (("r2", 2), ("r3", 3)):
            make_keyspace(session, space, replicas)
            session.execute(f"CREATE TABLE {space}.grown (k int PRIMARY KEY, a blob, b blob, c blob, n int)")
            grow(session, space, "a")
        for column in ("b", "c"):
            grow(session, "r2", column)
        nodes.kill(3)
        nodes.wait_for_views([1, 2], [1, 2])
        for column in ("b", "c"):
            grow(session, "r3", column)
        cluster.shutdown()
        nodes.start(3)
        nodes.wait_for_views([1, 2, 3], [1, 2, 3])
        for node in (3, 1):
            cluster, session = steady_inserts.connect([address(node)], "QUORUM")
            for space in ("r2", "r3"):
                for k in range(KEYS):
                    row = session.execute(f"SELECT * FROM {space}.grown WHERE k = {k}", timeout=60).one()
                    sizes = {name: len(getattr(row, name) or b"") for name in CELLS}
                    expect((row.a, row.b, row.c) == tuple(CELLS.values()), f"{space} {k} through node {node}: {sizes}")
            cluster.shutdown()
