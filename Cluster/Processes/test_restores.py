"""A table from a backup or a snapshot, after what operators do in between."""

import os
import time
import uuid

import backups
import harness
import pytest
from bulk_data import write_rows
from cassandra import InvalidRequest
from cluster import address, load_schemas, wait_until
from maintenance import admin, admin_options
from strict_load import KEYSPACE, make_table, session
from test_backup import is_at

ROWS = 3000
FILMS = [
    KEYSPACE % 1,
    "CREATE TYPE t.credit (name text, role text)",
    "CREATE TABLE t.films (id int PRIMARY KEY, year int, lead frozen<credit>, notes blob)",
    "CREATE INDEX years ON t.films (year)",
    "CREATE MATERIALIZED VIEW t.by_year AS SELECT id, year FROM t.films WHERE year IS NOT NULL AND id IS NOT NULL"
    " PRIMARY KEY (year, id)",
]


def count(opened, source):
    return opened.execute(f"SELECT count(*) FROM {source}").one()[0]


def names(opened):
    return sorted(row.name for row in opened.execute("DESCRIBE KEYSPACE t") if row.type not in ("keyspace", "type"))


def test_a_table_appears_whole_with_its_index_and_view_or_not_at_all(directory):
    target = directory / "target"
    from_backup = ("restore", "--from", target, "--table", "t.films")
    with harness.running_cluster(directory) as cluster:
        with session() as opened:
            for statement in FILMS:
                opened.execute(statement)
            rows = ((n, n % 10, bytes(1000)) for n in range(ROWS))
            write_rows(opened, "INSERT INTO t.films (id, year, notes) VALUES (?, ?, ?)", rows, batch_rows=25)
            backups.run(cluster, "create", "--to", target)
            admin(cluster, "snapshot take --name before")
            for command in (("backup", *from_backup), ("snapshot", "restore", "before", "t.films")):
                for statement in ("DROP KEYSPACE t", KEYSPACE % 1, "CREATE TYPE t.credit (role text, name text)"):
                    opened.execute(statement)
                assert "type t.credit has the fields" in cluster.run(*command, *admin_options(cluster)).stderr
                assert names(opened) == []
                opened.execute("DROP TYPE t.credit")
                assert "no view by_year" in cluster.marquee(*command, "--as", "trial", *admin_options(cluster))
                cluster.marquee(*command, *admin_options(cluster))
                assert names(opened) == ["by_year", "films", "trial", "trial_years", "years"]
                opened.execute("DELETE FROM t.films WHERE id = 1")
                found = [count(opened, f"t.{name} WHERE year = 1") for name in ("films", "by_year", "trial")]
                assert found == [ROWS // 10 - 1, ROWS // 10 - 1, ROWS // 10]
            opened.execute("DROP KEYSPACE t")

        running = backups.start(cluster, *from_backup, "--rate", 1)
        wait_until(lambda: is_at(cluster, "Writing rows"), 60, "the restore writes rows")
        cluster.kill(1)
        running.kill()
        running.communicate()
        cluster.start(1)
        with session() as opened:
            assert not {"films", "by_year"} & set(names(opened))
            assert "give --table" in backups.refusal(cluster, "abandon")
            assert backups.run(cluster, "abandon", "--table", "t.films")["tables"] == ["t.films"]
            assert names(opened) == []


def test_a_merge_says_what_it_cannot_bring_back(directory):
    target = directory / "target"
    merge = ("restore", "--from", target, "--merge", "--table")
    with harness.running_cluster(directory) as cluster, session() as opened:
        make_table(opened)
        opened.execute("CREATE TABLE t.totals (k int PRIMARY KEY, n counter)")
        opened.execute("UPDATE t.totals SET n = n + 5 WHERE k = 1")
        opened.execute("INSERT INTO t.kv (k, v) VALUES (1, 'one')")
        backups.run(cluster, "create", "--to", target)
        opened.execute("TRUNCATE t.totals")
        assert "without the old total" in backups.run(cluster, *merge, "t.totals")["notes"][0]
        assert opened.execute("SELECT n FROM t.totals").one().n == 5
        for change in ("DROP v", "ADD v text", "WITH gc_grace_seconds = 0"):
            opened.execute(f"ALTER TABLE t.kv {change}")
        assert "deleted rows would come back" in backups.refusal(cluster, *merge, "t.kv")
        opened.execute("TRUNCATE t.kv")
        purged, dropped = backups.run(cluster, *merge, "t.kv")["notes"]
        assert "may be back" in purged and "Column v was dropped" in dropped


def test_an_earlier_snapshot_of_the_same_name_is_left_out(directory):
    with harness.running_cluster(directory, 2) as cluster, session() as opened:
        make_table(opened, 2)
        opened.execute("ALTER TABLE t.kv WITH gc_grace_seconds = 0")
        admin(cluster, "snapshot take --name nightly --local", node=2)
        time.sleep(7)
        admin(cluster, "snapshot take --name nightly", exits=1)
        (warning,) = admin(cluster, "snapshot restore nightly t.kv --as copy")["warnings"]
        assert warning.startswith(address(2)) and warning.endswith("is not used")


def test_a_dropped_columns_values_leave_the_disk(directory):
    secret = os.urandom(40)

    def is_stored():
        try:
            return any(secret in file.read_bytes() for file in directory.glob("cluster/node-*/data/*.l*"))
        except FileNotFoundError:
            return True

    with harness.running_cluster(directory, 2) as cluster, session() as opened:
        make_table(opened, 2)
        opened.execute("ALTER TABLE t.kv ADD card blob")
        opened.execute("INSERT INTO t.kv (k, v, card) VALUES (1, 'kept', %s)", [secret])
        assert is_stored()
        opened.execute("ALTER TABLE t.kv DROP card")
        cluster.kill(2)
        cluster.start(2)
        opened.execute("ALTER TABLE t.kv ADD card blob")
        opened.execute("INSERT INTO t.kv (k, card) VALUES (2, 0x01)")
        wait_until(lambda: not is_stored(), 60, "no file has the value")
        assert sorted(map(tuple, opened.execute("SELECT k, v, card FROM t.kv"))) == [
            (1, "kept", None),
            (2, None, b"\1"),
        ]


@pytest.mark.slow
def test_erasures_are_not_undone_by_an_indexed_copy_or_a_migration(directory):
    file = directory / "other/cluster/node-1/marquee.yaml"
    file.parent.mkdir(parents=True)
    file.write_text(
        f"cluster_name: b\ndata_directory: data\nseeds: [{address(2)}]\nlisten: {{address: {address(2)}}}\n"
    )
    ada, bob = uuid.uuid4(), uuid.uuid4()
    with (
        harness.running_cluster(directory) as cluster,
        harness.running_cluster(directory / "other"),
        session(1) as source,
        session(2) as target,
    ):
        source.execute(KEYSPACE.replace(" t ", " marquee ") % 1)
        load_schemas()
        source.execute("CREATE TABLE marquee.users_restored (user_id uuid PRIMARY KEY, email text)")
        with pytest.raises(InvalidRequest, match="personal data"):
            source.execute("CREATE INDEX ON marquee.users_restored (email)")

        def migrate(state):
            words = (
                "--from",
                address(1),
                "--to",
                address(2),
                "--keyspaces",
                "marquee",
                "--state",
                directory / state,
            )
            return cluster.run("migrate", *words)

        for user in (ada, bob):
            source.execute(f"INSERT INTO marquee.users (user_id, email) VALUES ({user}, 'a') USING TIMESTAMP 1")
        assert migrate("first").returncode == 0
        source.execute(f"DELETE FROM marquee.users WHERE user_id = {ada}")
        assert "could bring erased accounts back" in migrate("second").stderr
        target.execute(f"DELETE FROM marquee.users WHERE user_id = {bob}")
        assert "the source is outdated" in migrate("first").stderr
