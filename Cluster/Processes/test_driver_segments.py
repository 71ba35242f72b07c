"""The stock Python driver reads protocol v5 segments packet by packet."""

import os
import subprocess

import pytest
from cassandra import ConsistencyLevel
from cassandra.cluster import DefaultConnection
from cassandra.connection import DefaultEndPoint
from cassandra.protocol import QueryMessage
from cluster import address
from harness import running_cluster
from slow_link import DEVICE, far, slow_link
from steady_inserts import connect

# A full segment has 131,081 bytes. If the next one followed it in the same packet, then with packets of 971 bytes, the
# 135th would end after four bytes of its header.
MTU = 971 + 52


@pytest.mark.slow
def test_a_packet_never_ends_within_a_segments_header(directory):
    body = os.urandom(150_000)
    with running_cluster(directory), slow_link(9042, round_trip_ms=2, kbps=2000):
        subprocess.run(["ip", "link", "set", DEVICE, "mtu", str(MTU)], check=True)
        driver, session = connect([address(1)], "ONE")
        with driver:
            session.execute("CREATE KEYSPACE t WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
            session.execute("CREATE TABLE t.pages (id int PRIMARY KEY, body blob)")
            session.execute(session.prepare("INSERT INTO t.pages (id, body) VALUES (1, ?)"), [body])
            node = DefaultEndPoint(far(address(1)), 9042)
            connection = DefaultConnection.factory(node, 30, protocol_version=5, compression=False)
            query = QueryMessage("SELECT body FROM t.pages", ConsistencyLevel.ONE)
            for _ in range(3):
                assert connection.wait_for_response(query, 30).parsed_rows == [(body,)]
            connection.close()
