"""Replicas that missed writes or went back in time are brought up to date, by `marquee repair` and unasked."""

import shutil
from contextlib import suppress

import pytest
from bulk_data import write_rows
from cassandra import ConsistencyLevel, CoordinationFailure, Timeout, Unavailable
from cassandra.cluster import NoHostAvailable
from cluster import address, wait_until
from harness import running_cluster
from maintenance import (
    NODES,
    QUEUE_LIVE,
    RF1_KEYSPACE,
    Queue,
    admin,
    admin_options,
    alone,
    eventually,
    kill_during,
    start,
    status,
    status_of,
    stop,
    total,
)
from strict_load import make_table, session

# Every absence outlasts this hint window.
AUTOMATIC = "recovery: {max_hint_window_ms: 1}\n"
MANUAL = "recovery: {max_hint_window_ms: 1, auto_repair_enabled: false}\n"
CLAIM = "INSERT INTO t.kv (k, v) VALUES (%s, %s) IF NOT EXISTS"


def write(opened, rows, table="t.kv"):
    write_rows(opened, f"INSERT INTO {table} (k, v) VALUES (?, ?)", rows.items())
    return rows


def read(opened, table="t.kv"):
    return dict(iter(opened.execute(f"SELECT k, v FROM {table}")))


def load(count):
    with session(1, ConsistencyLevel.ALL) as opened:
        make_table(opened, replication=3)
        return write(opened, dict.fromkeys(range(count), "first"))


def miss_writes(cluster, rows, count):
    """While node 3 is down, `count` rows each are deleted, overwritten and inserted. Returns the rows afterwards."""
    keys = sorted(rows)
    stop(cluster, 3)
    with session(1, ConsistencyLevel.QUORUM) as opened:
        hints = total(cluster, "hints_kept_total", [1])
        write_rows(opened, "DELETE FROM t.kv WHERE k = ?", ((k,) for k in keys[:count]))
        changed = write(opened, dict.fromkeys(range(keys[-count], keys[-1] + 1 + count), f"after {keys[-1]}"))
        assert total(cluster, "hints_kept_total", [1]) == hints, "the hint window has not passed"
    start(cluster, 3)
    return {k: rows[k] for k in keys[count:]} | changed


def back_up(cluster, node):
    folder = cluster.directory / f"node-{node}"
    shutil.copytree(folder / "data", folder / "backup")


def restore(cluster, node):
    folder = cluster.directory / f"node-{node}"
    shutil.rmtree(folder / "data")
    (folder / "backup").rename(folder / "data")


def wait_until_whole(cluster):
    eventually(lambda: all(line["rows"] == "whole" for line in status(cluster)["nodes"]), "no node is rebuilding")


def test_a_node_that_lost_hints_repairs_itself(directory):
    with running_cluster(directory, 3, AUTOMATIC) as cluster:
        rows = miss_writes(cluster, load(300), 50)
        wait_until(lambda: total(cluster, "repair_rows_sent_total"), 120, "a repair begins unasked")
        eventually(lambda: not status_of(cluster, 3)["behind"], "node 3 is no longer behind")
        with alone(cluster, 3) as opened:
            assert read(opened) == rows


def test_the_repair_command(directory):
    with running_cluster(directory, 3, MANUAL) as cluster:
        stale = load(300)
        for command in ("repair", "compact"):
            for names in (["nowhere"], ["t", "nothing"]):
                done = cluster.run(command, *names, *admin_options(cluster))
                assert done.returncode > 0 and names[-1] in done.stderr, done

        rows = miss_writes(cluster, stale, 50)
        wait_until(lambda: status_of(cluster, 3)["behind"], 60, "node 3 is shown as behind")
        assert admin(cluster, "repair t kv --dry-run")["rows_differing"] == 150
        assert status_of(cluster, 3)["behind"]
        with alone(cluster, 3) as opened:
            assert read(opened) == stale
        start(cluster, 1, 2)

        report = admin(cluster, "repair")
        assert report["ranges_repaired"] == report["ranges"] > 0 and not report["failures"], report
        assert report["rows_differing"] == 150 <= report["rows_sent"] <= 225, report
        assert report["rows_compared"] >= len(rows) and report["bytes_sent"] > 0, report
        wait_until(lambda: not status_of(cluster, 3)["behind"], 60, "node 3 is no longer behind")
        assert admin(cluster, "repair t --dry-run", node=3)["rows_differing"] == 0
        assert status(cluster)["purging_held_by"] == []

        # With a replica down, the others are still reconciled.
        rows = miss_writes(cluster, rows, 50)
        stop(cluster, 2)
        report = admin(cluster, "repair t kv", exits=1)
        assert report["ranges_repaired"] == 0 and report["failures"], report
        assert all(address(2) in failure["why"] for failure in report["failures"]), report
        assert status(cluster)["purging_held_by"] == [address(2)]
        assert "purg" in cluster.run("status", *admin_options(cluster)).stdout.lower()
        cluster.stop(1)
        cluster.wait_for_views([3], [3])
        with session(3) as opened:
            assert read(opened) == rows


def test_kills_during_a_repair_lose_and_resurrect_nothing(directory):
    with running_cluster(directory, 3, MANUAL) as cluster:
        rows = load(10_000)
        # The stale replica, then the node that drives the repair.
        for victim in (3, 1):
            rows = miss_writes(cluster, rows, 3000)
            kill_during(cluster, "repair t kv", lambda: total(cluster, "repair_rows_sent_total"), victim)
            start(cluster, victim)
        admin(cluster, "repair t kv")
        assert admin(cluster, "repair t kv --dry-run")["rows_differing"] == 0
        with alone(cluster, 3) as opened:
            assert read(opened) == rows


@pytest.mark.slow
def test_a_node_restored_from_a_copy_is_noticed_and_rebuilt(directory):
    with running_cluster(directory, 3) as cluster:
        with session(1, ConsistencyLevel.ALL) as opened:
            make_table(opened, replication=3)
            opened.execute(RF1_KEYSPACE)
            opened.execute("CREATE TABLE rf1.kv (k int PRIMARY KEY, v text)")
            unreplicated = write(opened, dict.fromkeys(range(100), "the only copy"), "rf1.kv")
            queue = Queue(opened)
            queue.insert()
            stop(cluster, 2)
            back_up(cluster, 2)
            start(cluster, 2)
            # The copy has rows whose tombstones are gone from every node.
            queue.delete()
            assert queue.warns()
            eventually(lambda: not queue.warns(), "the tombstones may be purged")
            for node in NODES:
                purge(cluster, node)

        # Only nodes 1 and 2 know that these names are taken, and node 2 forgets it.
        stop(cluster, 3)
        names = dict.fromkeys(range(20), "first")
        with session(1, ConsistencyLevel.QUORUM) as opened:
            assert all(opened.execute(CLAIM, claim).was_applied for claim in names.items())
        cluster.stop(2)
        restore(cluster, 2)
        cluster.start(2)
        wait_until(lambda: total(cluster, "rollbacks_total", [1, 2]), 60, "the rollback is noticed")
        wait_until(lambda: status_of(cluster, 2)["rows"] == "rebuilding", 60, "node 2 is shown as rebuilding")
        assert address(2) in status(cluster)["purging_held_by"]
        cluster.stop(1)
        cluster.start(3)
        cluster.wait_for_views([2, 3], [2, 3])
        for node in (2, 3):
            refusals = (Unavailable, NoHostAvailable, Timeout, CoordinationFailure)
            with session(node, ConsistencyLevel.QUORUM) as opened, suppress(*refusals):
                assert not opened.execute(CLAIM, (node, "second")).was_applied

        start(cluster, 1)
        wait_until_whole(cluster)
        with session(2, ConsistencyLevel.ALL) as opened:
            assert not any(opened.execute(CLAIM, (k, "second")).was_applied for k in names)
            assert read(opened) == names
            assert queue.keys(opened) == QUEUE_LIVE
            assert read(opened, "rf1.kv") == unreplicated


def purge(cluster, node):
    def is_purged():
        admin(cluster, "compact t queue", node)
        return total(cluster, "storage_purged_tombstones_total", [node])

    eventually(is_purged, f"node {node} purges the tombstones")


def test_a_whole_cluster_restored_from_copies_starts(directory):
    with running_cluster(directory, 3) as cluster:
        rows = load(100)
        # One after the other, so that the copies are of different moments.
        for node in NODES:
            cluster.stop(node)
            back_up(cluster, node)
        cluster.up()
        with session(1, ConsistencyLevel.QUORUM) as opened:
            write(opened, dict.fromkeys(range(200), "later"))
        cluster.down()
        for node in NODES:
            restore(cluster, node)
        cluster.up()
        cluster.wait_for_views(NODES, NODES)
        wait_until_whole(cluster)
        with session(1, ConsistencyLevel.ALL) as opened:
            assert read(opened) == rows
            assert opened.execute(CLAIM, (100, "free again")).was_applied
            opened.execute("CREATE TABLE t.later (k int PRIMARY KEY)")
