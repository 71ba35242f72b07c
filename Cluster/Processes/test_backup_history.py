"""Continuous backup: a table is restored to seconds of a recorded history, and a lost cluster to its last seconds."""

import os
import random
import signal
import time

import backups
import harness
import pytest
from cassandra import ConsistencyLevel
from cluster import address, wait_until
from strict_load import KEYSPACE, make_table, session

SECONDS = 14
KEYS = 20


def change(opened, model, dice):
    first, second = dice.sample(range(KEYS), 2)
    value = dice.randrange(1 << 30)
    insert = f"INSERT INTO t.kv (k, v) VALUES (%d, {value})"
    match dice.randrange(4):
        case 0:
            opened.execute(insert % first)
            model[first] = value
        case 1:
            opened.execute(f"DELETE FROM t.kv WHERE k = {first}")
            model.pop(first, None)
        case 2:
            opened.execute(f"BEGIN BATCH {insert % first}; {insert % second} APPLY BATCH")
            model.update({first: value, second: value})
        case 3:
            if opened.execute(f"{insert % first} IF NOT EXISTS").was_applied:
                model[first] = value


def record_history(opened, dice):
    """Returns the table at the start of each second that follows a round of changes."""
    model, history = {}, {}
    while len(history) < SECONDS:
        time.sleep(1.1 - time.time() % 1)
        if len(history) == SECONDS // 2:
            opened.execute("TRUNCATE t.kv")
            model.clear()
        for _ in range(12):
            change(opened, model, dice)
        history[int(time.time()) + 1] = dict(model)
    time.sleep(1.1 - time.time() % 1)
    return history


def rows(opened, table):
    return dict(tuple(row) for row in opened.execute(f"SELECT k, v FROM t.{table}"))


@pytest.mark.slow
def test_any_second_can_be_restored_and_a_lost_cluster_loses_seconds(directory):
    target, dice = directory / "target", random.Random(1)
    configuration = f"backup: {{target: {target}}}\n"
    with (
        harness.running_cluster(directory / "old", 3, configuration) as cluster,
        session([1, 2], ConsistencyLevel.QUORUM) as opened,
    ):
        opened.execute(KEYSPACE % 3)
        opened.execute("CREATE TABLE t.ticks (k int PRIMARY KEY, v double)")
        first = wait_until(backups.restorable, 120, "the first base backup is complete")
        opened.execute("CREATE TABLE t.kv (k int PRIMARY KEY, v int)")
        history = record_history(opened, dice)
        opened.execute("DROP TABLE t.kv")
        # At once: the last writes have not been shipped yet.
        backups.run(cluster, "restore", "--table", "t.kv")
        assert rows(opened, "kv") == history[max(history)]
        for second in dice.sample(sorted(history), 10):
            at = backups.time_text(second)
            backups.run(cluster, "restore", "--table", "t.kv", "--as", f"at{second}", "--at", at)
            assert rows(opened, f"at{second}") == history[second], at

        for outside in (first - 60, int(time.time()) + 60):
            assert "Choose from" in backups.refusal(
                cluster, "restore", "--table", "t.kv", "--as", "x", "--at", backups.time_text(outside)
            )
        assert "restorable up to" in cluster.marquee("status", "--node", address(2))
        metrics = cluster.metrics(2)
        assert metrics["marquee_backup_restorable_timestamp_seconds"] > first

        testing, ticks = backups.start(cluster, "test"), {}
        while testing.poll() is None:
            ticks[len(ticks)] = time.time()
            opened.execute("INSERT INTO t.ticks (k, v) VALUES (%s, %s)", (len(ticks) - 1, ticks[len(ticks) - 1]))
            time.sleep(0.05)
        assert backups.finish(testing)["rows"] > 0
        for node in (1, 2, 3):
            os.kill(cluster.pid(node), signal.SIGKILL)

    with harness.running_cluster(directory / "new") as cluster:
        at = backups.run(cluster, "restore", "--from", target)["at_ms"] / 1000
        with session() as opened:
            assert rows(opened, "kv") == history[max(history)]
            restored = rows(opened, "ticks")
    # The last one may have been acknowledged after that second.
    assert len([sent for sent in ticks.values() if sent < at]) - len(restored) in (0, 1)
    assert restored.items() <= ticks.items()
    print(f"{max(ticks.values()) - at:.1f} s of writes were lost")


@pytest.mark.slow
def test_the_last_keyspace_comes_back_and_a_gap_in_the_log_is_reported(directory):
    target = directory / "target"
    with harness.running_cluster(directory, 1, f"backup: {{target: {target}}}\n") as cluster, session() as opened:
        make_table(opened)
        first = wait_until(backups.restorable, 120, "the first base backup is complete")
        wait_until(lambda: backups.restorable() > first, 60, "the log goes beyond the base")
        opened.execute("INSERT INTO t.kv (k, v) VALUES (1, 'last')")
        opened.execute("DROP KEYSPACE t")
        backups.run(cluster, "restore", "--table", "t.kv")
        assert rows(opened, "kv") == {1: "last"}

        sorted(file for file in (target / "log").rglob("*") if file.is_file())[-2].unlink()

        def is_gap_reported():
            time.sleep(1)
            return "has a gap" in cluster.run(*backups.words(cluster, "verify")).stdout

        wait_until(is_gap_reported, 60, "verify reports the gap")
