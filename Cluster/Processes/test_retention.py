"""What a cluster must not collect as it ages: old rows, tombstones in queues, and repeated log lines."""

import time
import uuid

import pytest
import viewers
from cluster import address, wait_until
from harness import running_cluster
from strict_load import session


def operate(cluster, *words):
    return cluster.marquee(*words, "--secret-file", cluster.directory / "token-secret", "--node", address(1))


def test_old_rows_go_and_a_restart_repeats_no_schema_changes(directory):
    with running_cluster(directory, 1, "limits: {viewing_history_days: 30}\n") as cluster:
        operate(cluster, "schema", "apply")
        operate(cluster, "work", "pause", "apply_retention")
        key = uuid.uuid4()
        with session() as cql:
            for days in (1, 100):
                at = int(time.time() - days * 86_400) * 1000
                cql.execute(
                    "INSERT INTO marquee_strong.accounts (user_id, kind, id, turn, created_at, used_at)"
                    f" VALUES ({key}, 'session', {uuid.uuid4()}, {days}, {at}, {at}) IF NOT EXISTS"
                )
                cql.execute(
                    "INSERT INTO marquee.bookmarks (profile_id, video_id, position_ms)"
                    f" VALUES ({key}, 'v{days}', {days}) USING TIMESTAMP {at * 1000}"
                )
            # Today's pass may be over already.
            cql.execute("TRUNCATE marquee.retention_progress")
        cluster.stop(1)
        changes = cluster.log_tail(1, 10_000).count("schema changed")
        cluster.start(1)
        operate(cluster, "work", "resume", "apply_retention")
        with session() as cql:
            for query in (
                "turn FROM marquee_strong.accounts WHERE user_id",
                "position_ms FROM marquee.bookmarks WHERE profile_id",
            ):
                select = f"SELECT {query} = {key}"
                wait_until(lambda select=select: [row[0] for row in cql.execute(select)] == [1], 60, select)
        assert cluster.log_tail(1, 10_000).count("schema changed") == changes > 0


@pytest.mark.slow
def test_steady_plays_leave_few_tombstones_in_the_count_queues(directory):
    with running_cluster(directory, 1) as cluster:
        operate(cluster, "schema", "apply")
        operate(cluster, "import", viewers.OUR_FILMS)
        audience = viewers.make(cluster, ["GB"] * 480)

        def play(people):
            for viewer in people:
                viewer.ask(1, "POST", "playback/events", viewers.events("kid"))
                viewer.watch(1, "kid")
                time.sleep(0.5)
            return {name.split("{")[0]: value for name, value in cluster.metrics(1).items() if "count_queues" in name}

        before = play(audience[:240])
        after = play(audience[240:])
        tombstones, reads = (
            after[name] - before[name]
            for name in ("marquee_table_tombstones_read_total", "marquee_table_local_reads_total")
        )
        assert 0 < tombstones / reads < 100
