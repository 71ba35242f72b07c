"""A replica is killed under coordinators that live: at QUORUM of three its death must not matter, so the driver here never
repeats anything, and no request may fail or wait for a timeout."""
from cassandra import ConsistencyLevel

import harness
import pytest
from cluster import expect
from strict_load import Load, make_table, session, write_and_read

NODES, VICTIM = 3, 3
WORKERS = 8
OPERATIONS_BEFORE, OPERATIONS_AFTER = 500, 3000
# What waits for a timeout waits seconds; a busy machine delays a request by far less.
MAX_SECONDS = 1.0


@pytest.mark.slow
def test_a_replicas_death_fails_nothing_and_delays_nothing(directory):
    with harness.running_cluster(directory, NODES) as cluster, session([1, 2], ConsistencyLevel.QUORUM) as opened:
        make_table(opened, replication=3)
        load = Load(opened, [write_and_read] * WORKERS)
        for round_number in range(3):
            load.wait_for(OPERATIONS_BEFORE)
            begin = len(load.seconds)
            cluster.kill(VICTIM)
            load.wait_for(OPERATIONS_AFTER)
            after = sorted(load.seconds[begin:])
            p99 = after[len(after) * 99 // 100]
            print(f"        kill {round_number + 1}: p99 {p99 * 1e3:.1f} ms, slowest {after[-1] * 1e3:.1f} ms", flush=True)
            expect(after[-1] < MAX_SECONDS, f"an operation took {after[-1]:.2f} s after the kill")
            cluster.start(VICTIM)
            cluster.wait_for_views([1, 2, 3], [1, 2, 3])
        load.end()
