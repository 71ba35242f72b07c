"""Two clients create the same keyspace at once, and the second then uses it."""

import time
from contextlib import suppress

import harness
from cassandra import AlreadyExists
from cassandra.cluster import Cluster
from cluster import address

REPLICATION = "WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"


def test_a_keyspace_that_is_said_to_exist_can_be_used(directory):
    drivers = [Cluster([address(1)], protocol_version=5, schema_metadata_enabled=False) for _ in range(2)]
    with harness.running_cluster(directory):
        other, session = (driver.connect() for driver in drivers)
        for number, condition in enumerate(75 * ["IF NOT EXISTS", ""]):
            first = other.execute_async(f"CREATE KEYSPACE IF NOT EXISTS k{number} {REPLICATION}")
            time.sleep(number % 7 / 2000)
            with suppress(AlreadyExists):
                session.execute(f"CREATE KEYSPACE {condition} k{number} {REPLICATION}")
            session.execute(f"USE k{number}")
            assert session.keyspace == f"k{number}"
            first.result()
            other.execute(f"DROP KEYSPACE k{number}")
        for driver in drivers:
            driver.shutdown()
