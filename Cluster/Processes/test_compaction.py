"""Dead data gives its disk space back, and tombstones are purged only when no replica can still need them."""

import itertools
import os
import struct

import pytest
from bulk_data import disk_bytes, write_rows
from cassandra import ConsistencyLevel, ReadFailure
from cluster import address, wait_until
from harness import NO_AUTO_REPAIR, running_cluster
from maintenance import (
    QUEUE_DELETED,
    QUEUE_LIVE,
    RF1_KEYSPACE,
    Queue,
    admin,
    alone,
    eventually,
    kill_during,
    start,
    status,
    stop,
    total,
)
from strict_load import KEYSPACE, session

VALUE_BYTES = 10_000
LIVE_ROWS = 100
# Each kind of dead data is twice as large as all that may remain.
DEAD_ROWS = 1600
MAX_REMAINING_BYTES = DEAD_ROWS * VALUE_BYTES // 2
SMALL_MEMTABLE = "memory: {write_buffer_mib: 1}\n"
# A complete repair takes effect after the read timeout and the allowed clock skew.
REPAIR_DELAY_SECONDS = 8


def write_blobs(opened, table, count, using=""):
    opened.execute(f"CREATE TABLE IF NOT EXISTS t.{table} (k int PRIMARY KEY, v blob)")
    rows = {k: os.urandom(VALUE_BYTES) for k in range(count)}
    write_rows(opened, f"INSERT INTO t.{table} (k, v) VALUES (?, ?) {using}", rows.items(), batch_rows=4)
    return rows


def write_dead_data(opened):
    """Expired and overwritten values, well within gc_grace_seconds. Returns the live rows of t.overwritten."""
    write_blobs(opened, "expired", DEAD_ROWS, "USING TTL 1")
    for _ in range(DEAD_ROWS // LIVE_ROWS):
        write_blobs(opened, "overwritten", LIVE_ROWS)
    return write_blobs(opened, "overwritten", LIVE_ROWS)


def read(opened, table):
    return dict(iter(opened.execute(f"SELECT k, v FROM t.{table}")))


@pytest.mark.slow
def test_dead_data_leaves_the_disk_unasked(directory):
    with running_cluster(directory, 1, SMALL_MEMTABLE) as cluster, session() as opened:
        opened.execute(KEYSPACE % 1)
        # Less than a memtable, so it is in no SSTable yet.
        young = write_blobs(opened, "young", 50)
        size = len(young) * VALUE_BYTES
        metric = 'marquee_table_size_bytes{keyspace="t",table="young"}'
        eventually(lambda: size / 2 < cluster.metrics(1).get(metric, 0) < size * 2, "a young table's size is right")

        write_blobs(opened, "dropped", DEAD_ROWS)
        live = write_dead_data(opened)
        opened.execute("ALTER TABLE t.dropped WITH allow_auto_snapshot = false")
        opened.execute("DROP TABLE t.dropped")
        wait_until(lambda: disk_bytes(cluster, 1) < MAX_REMAINING_BYTES, 150, "the disk space is free")
        wait_until(lambda: total(cluster, "storage_reclaimed_bytes_total", [1]), 60, "the space is counted")
        assert read(opened, "overwritten") == live
        assert read(opened, "young") == young
        assert not read(opened, "expired")


@pytest.mark.slow
def test_the_compact_command_and_kills_during_it(directory):
    with running_cluster(directory, 1, SMALL_MEMTABLE + NO_AUTO_REPAIR) as cluster:
        with session() as opened:
            opened.execute(KEYSPACE % 1)
            opened.execute("CREATE TABLE t.small (k int PRIMARY KEY, v int) WITH gc_grace_seconds = 0")
            keys = range(20_000)
            write_rows(opened, "INSERT INTO t.small (k, v) VALUES (?, 0)", ((k,) for k in keys))
            write_rows(opened, "DELETE FROM t.small WHERE k = ?", ((k,) for k in keys[::2]))
            # The youngest tombstones: when they may be purged, so may all others.
            queue = Queue(opened)
            queue.insert()
            queue.delete()

            live = write_dead_data(opened)
            eventually(lambda: admin(cluster, "compact")["bytes_after"] < MAX_REMAINING_BYTES, "compact frees space")
            wait_until(lambda: disk_bytes(cluster, 1) < MAX_REMAINING_BYTES, 30, "the files are deleted")
            assert total(cluster, "storage_purged_tombstones_total", [1]) == 0, "purged without a repair"

            def is_purgeable():
                if not queue.warns():
                    return True
                admin(cluster, "repair t")
                return False

            eventually(is_purgeable, "a repair releases the tombstones", pause=REPAIR_DELAY_SECONDS)
            admin(cluster, "compact t queue")
            assert total(cluster, "storage_purged_tombstones_total", [1]) >= QUEUE_DELETED

        for version in (1, 2):
            with session() as opened:
                write_rows(opened, "INSERT INTO t.small (k, v) VALUES (?, ?)", ((k, version) for k in keys[1::2]))
            kill_during(cluster, "compact t small", lambda: total(cluster, "storage_swept_bytes_total", [1]), 1)
            cluster.start(1)
            with session() as opened:
                assert read(opened, "small") == dict.fromkeys(keys[1::2], version)
        admin(cluster, "compact")
        with session() as opened:
            assert read(opened, "small") == dict.fromkeys(keys[1::2], 2)
            assert read(opened, "overwritten") == live
            assert queue.keys(opened) == QUEUE_LIVE


def test_reads_warn_and_fail_at_the_tombstone_thresholds(directory):
    configuration = NO_AUTO_REPAIR + "limits: {tombstone_failure_threshold: 1500}\n"
    with running_cluster(directory, 1, configuration), session() as opened:
        opened.execute(KEYSPACE % 1)
        queue = Queue(opened)
        queue.insert()
        queue.delete(range(900))
        assert not queue.warns()
        queue.delete(range(900, QUEUE_DELETED))
        assert queue.warns()
        assert queue.keys() == QUEUE_LIVE
        queue.delete(range(QUEUE_DELETED, 1600))
        with pytest.raises(ReadFailure):
            queue.keys()


@pytest.mark.slow
def test_tombstones_wait_for_a_replica_that_is_down(directory):
    """With gc_grace_seconds = 0. A table whose only replica is node 1 shows when purging would have happened."""
    with running_cluster(directory, 3) as cluster:
        with session(1, ConsistencyLevel.QUORUM) as opened, session(1, ConsistencyLevel.ALL) as at_all:
            opened.execute(KEYSPACE % 3)
            opened.execute(RF1_KEYSPACE)
            queue = Queue(at_all)
            control = Queue(opened, "rf1", partition_on_node_1(opened, "rf1"))
            control.insert()
            queue.insert(range(QUEUE_DELETED))
            queue.opened = opened

            stop(cluster, 3)
            queue.insert(range(QUEUE_DELETED, QUEUE_LIVE[-1] + 1))
            queue.delete()
            control.delete()
            assert control.warns()

            def is_control_purgeable():
                admin(cluster, "repair t queue", exits=1)
                assert queue.warns(), "tombstones were released while a replica is down"
                return not control.warns()

            eventually(is_control_purgeable, "tombstones whose replicas are all up may be purged", pause=2)
            for node in (1, 2):
                assert admin(cluster, "compact t queue", node)["tombstones_purged"] == 0
            assert queue.warns()
            assert status(cluster)["purging_held_by"] == [address(3)]

            start(cluster, 3)
            eventually(lambda: not queue.warns(), "the tombstones may be purged")

            def is_purged():
                assert queue.keys(at_all) == QUEUE_LIVE
                return total(cluster, "storage_purged_tombstones_total", [2])

            eventually(is_purged, "the tombstones are purged unasked")
        with alone(cluster, 3) as opened:
            assert queue.keys(opened) == QUEUE_LIVE


def partition_on_node_1(opened, keyspace):
    # A cluster spaces its tokens evenly when its first table is created, and the driver may not know that yet.
    opened.cluster.refresh_nodes(force_token_rebuild=True)

    def owner(key):
        return opened.cluster.metadata.get_replicas(keyspace, struct.pack(">i", key))[0].address

    return next(key for key in itertools.count() if owner(key) == address(1))
