"""An unmodified Cassandra as the oracle: our schema loads there too, and both describe it alike."""

import harness
import pytest
import steady_inserts
from cluster import expect, load_schemas
from oracle import ORACLE, running_cassandra


def columns(node):
    cluster, session = steady_inserts.connect([f"127.0.0.{node}"], "ONE")
    rows = session.execute(
        "SELECT table_name, column_name, type, kind, position, clustering_order FROM system_schema.columns "
        "WHERE keyspace_name = 'marquee'"
    )
    found = {tuple(row) for row in rows}
    cluster.shutdown()
    return found


@pytest.mark.slow
def test_the_schema_loads_in_cassandra_and_means_the_same(directory):
    with running_cassandra(directory), harness.running_cluster(directory):
        for node in (1, ORACLE):
            load_schemas(node)
        ours, theirs = columns(1), columns(ORACLE)
        expect(ours == theirs, f"only here: {sorted(ours - theirs)}; only in Cassandra: {sorted(theirs - ours)}")
