"""User-defined types, indexes, views, counters, vectors and masks, through the stock driver and cqlsh."""

import random
from collections import namedtuple

import backups
import cql_statements
import pytest
from bulk_data import write_rows
from cassandra import ConsistencyLevel, InvalidRequest, Unauthorized, Unavailable
from cassandra.auth import PlainTextAuthProvider
from cassandra.protocol import SyntaxException
from cassandra.query import SimpleStatement
from cluster import Cluster, address, cqlsh, wait_until
from harness import running_cluster
from maintenance import admin, admin_options, start, stop
from strict_load import KEYSPACE, session

# Statements that Marquee answers otherwise than Cassandra 5.0.6, with a part of its answer.
DIFFERENT = {
    # Cassandra's message is garbled.
    "ALTER TYPE address ADD owner frozen<person>": "would create a circular reference",
    "ALTER TYPE address RENAME nope TO x": "Unknown field nope",
    "ALTER TYPE address RENAME zip TO city": "Duplicate field name city in type features.address",
    "UPDATE n SET a = 1 + a WHERE p = 1 AND c = 1": "Invalid operation (a = 1 + a)",
    "CREATE INDEX ON vv (d) USING 'sai' WITH OPTIONS = {'similarity_function': 'nope'}": "NOPE was not recognized",
    "CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL AND s IS NOT NULL"
    " PRIMARY KEY (s, c, p)": "non-frozen collection type set<int>",
    "DROP TABLE b": "depend on it (by_c, by_v)",
    # Cassandra misses a value that was written before its type got another field.
    "SELECT k FROM u WHERE l CONTAINS {code: 5} ALLOW FILTERING": "(2,)",
    # Cassandra's replica fails.
    "INSERT INTO vv (k, c) VALUES (5, [0, 0])": "done",
    "SELECT k FROM vv ORDER BY c ANN OF [0, 0] LIMIT 1": "not all zeros",
    # Cassandra overflows into the UUID's version.
    "SELECT min_timeuuid(writetime(t)) FROM l": "-1d9e-",
    # Cassandra names the set's type.
    "SELECT similarity_cosine(e, {1.0, 2.0}) FROM floats": "requires a float vector argument",
    # Cassandra keeps the length in 16 bits, and returns a part of the value.
    "SELECT k, name FROM name_last": "<70000 letters>",
    # Its grammar is another.
    "UPDATE l SET t = '2020-01-01' + 3h-5m WHERE k = 1": "done",
    "SELECT t + P0001-02-03 FROM l": "Undefined column name p0001",
    "SELECT * FROM s WHERE p = 1 AND c = 2 + (tinyint) 1": "Cannot assign value (tinyint)1",
}
SCHEMA = [
    "CREATE TYPE t.place (street text, zip int)",
    "CREATE TYPE t.unused (home frozen<place>)",
    "CREATE TABLE t.a (k int, c int, v int, home place, past list<frozen<place>>, e vector<float, 2>,"
    " secret text MASKED WITH mask_inner(1, 0), PRIMARY KEY (k, c))",
    "CREATE INDEX by_v ON t.a (v) USING 'sai'",
    "CREATE INDEX near ON t.a (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}",
    "CREATE MATERIALIZED VIEW t.viewed AS SELECT k, c, v FROM t.a"
    " WHERE v IS NOT NULL AND k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, k, c)",
    "CREATE TABLE t.counts (k int PRIMARY KEY, total counter)",
]
VALUES = 5
Place = namedtuple("Place", "street zip")


def test_statements_are_answered_as_by_cassandra(directory):
    with running_cluster(directory):
        found = {text: ours for text, ours, _ in cql_statements.differences(address(1))}
    assert found.keys() == DIFFERENT.keys(), {text: found.get(text) for text in found.keys() ^ DIFFERENT.keys()}
    for text, part in DIFFERENT.items():
        assert part in found[text], text


def create(opened, replicas):
    for statement in [KEYSPACE % replicas, *SCHEMA]:
        opened.execute(statement)


def test_views_page_through_keys_that_no_table_could_have(directory):
    names = ["", "", "a", "x" * 70_000, "x" * 70_000, "y" * 400_000, "y" * 400_000 + "z"]
    with running_cluster(directory) as cluster, session() as opened:
        opened.execute(KEYSPACE % 1)
        opened.execute("CREATE TABLE t.a (p int, c int, name text, PRIMARY KEY (p, c))")
        insert = opened.prepare("INSERT INTO t.a (p, c, name) VALUES (0, ?, ?)")
        for row in enumerate(names):
            opened.execute(insert, row)
        for view, key in {"first": "name, p, c", "part": "(p, name), c", "middle": "p, name, c"}.items():
            created = opened.execute(
                f"CREATE MATERIALIZED VIEW t.{view} AS SELECT * FROM t.a"
                f" WHERE p IS NOT NULL AND c IS NOT NULL AND name IS NOT NULL PRIMARY KEY ({key}) WITH ID = 'x'"
            )
            assert "ID option is ignored" in created.response_future.warnings[0]
            verify = ["index", "verify", f"t.{view}", *admin_options(cluster, 1)]
            wait_until(lambda verify=verify: "complete for 7 rows" in cluster.run(*verify).stdout, 30, "it is built")
            found = opened.execute(SimpleStatement(f"SELECT c, name FROM t.{view}", fetch_size=1))
            assert sorted(map(tuple, found)) == list(enumerate(names)), view
        assert len(list(opened.execute("SELECT DISTINCT name FROM t.first"))) == len(set(names))


def test_patterns_and_class_names_have_limits(directory):
    sasi = "org.apache.cassandra.index.sasi"
    with running_cluster(directory), session() as opened:
        opened.execute(KEYSPACE % 1)
        opened.execute("CREATE TABLE t.a (k int PRIMARY KEY, v text)")
        created = opened.execute(
            f"CREATE CUSTOM INDEX ON t.a (v) USING '{sasi}.SASIIndex'"
            f" WITH OPTIONS = {{'analyzer_class': '{sasi}.analyzer.DelimiterAnalyzer', 'is_literal': 'true'}}"
        )
        assert created.response_future.warnings == ["These index options have no effect: is_literal"]
        with pytest.raises(InvalidRequest, match="at most 16 terms"):
            opened.execute("SELECT k FROM t.a WHERE v LIKE %s", [",".join(map(str, range(17)))])
        nested = f"{'tuple<' * 55}'{'TupleType(' * 32}UTF8Type{')' * 32}'{'>' * 55}"
        with pytest.raises(SyntaxException, match="nested more than"):
            opened.execute(f"CREATE TABLE t.b (k int PRIMARY KEY, v {nested})")


def test_the_driver_and_cqlsh_round_trip_types_and_counters(directory):
    with running_cluster(directory), session() as opened:
        create(opened, 1)
        row = (1, 2, Place("a, 'b'", None), [Place("c", 3)])
        opened.execute(opened.prepare("INSERT INTO t.a (k, c, home, past) VALUES (?, ?, ?, ?)"), row)
        opened.execute(opened.prepare("UPDATE t.counts SET total = total + ? WHERE k = ?"), (2**40, 1))
        described = cqlsh(1, "-e", "DESCRIBE KEYSPACE t")
        (directory / "schema.cql").write_text(described)
        tables = {"t.a (k, c, home, past)": directory / "a.csv", "t.counts": directory / "counts.csv"}
        cqlsh(1, "-e", "".join(f"COPY {table} TO '{file}';" for table, file in tables.items()))
        opened.execute("DROP KEYSPACE t")
        cqlsh(1, "-f", directory / "schema.cql")
        assert cqlsh(1, "-e", "DESCRIBE KEYSPACE t") == described
        cqlsh(1, "-e", "".join(f"COPY {table} FROM '{file}';" for table, file in tables.items()))
        assert opened.execute("SELECT k, c, home, past FROM t.a").one() == row
        assert opened.execute("SELECT total FROM t.counts").one().total == 2**40
        refusals(opened)
        clients = opened.execute("SELECT driver_name FROM system_views.clients")
        assert any("Python" in client.driver_name for client in clients)
        assert opened.execute("SELECT value FROM system_views.settings WHERE name = 'durability'").one() == ("group",)


def refusals(opened):
    wide = ", ".join(["vector<bigint, 8000>"] * 200)
    with pytest.raises(InvalidRequest, match="use mask_null"):
        opened.execute(f"SELECT mask_default((tuple<{wide}>) null) FROM t.a")
    opened.execute("CREATE TABLE t.homes (k int, c frozen<place>, PRIMARY KEY (k, c))")
    opened.execute(
        "CREATE MATERIALIZED VIEW t.here AS SELECT * FROM t.homes"
        " WHERE k IS NOT NULL AND c = {zip: 1} PRIMARY KEY (c, k)"
    )
    with pytest.raises(InvalidRequest, match="drop the view first"):
        opened.execute("ALTER TYPE t.place RENAME zip TO code")


def change(opened, model, dice, count):
    keys = {(dice.randrange(150), dice.randrange(3)) for _ in range(count)}
    model.update({key: dice.randrange(VALUES) for key in keys})
    rows = [(*key, model[key], [key[0] + key[1] / 4, 0]) for key in keys]
    write_rows(opened, "INSERT INTO t.a (k, c, v, e) VALUES (?, ?, ?, ?)", rows)
    for key in dice.sample(sorted(model), 10):
        opened.execute("DELETE FROM t.a WHERE k = %s AND c = %s", key)
        del model[key]


def check(opened, model):
    for value in range(VALUES):
        wanted = sorted(key for key in model if model[key] == value)
        for source in (
            f"t.a WHERE v = {value}",
            f"t.a WHERE v > {value - 1} AND v <= {value}",
            f"t.viewed WHERE v = {value}",
        ):
            found = opened.execute(SimpleStatement(f"SELECT k, c FROM {source}", fetch_size=17))
            assert sorted(map(tuple, found)) == wanted, source
    nearest = opened.execute("SELECT k, c FROM t.a ORDER BY e ANN OF [-1, 0] LIMIT 7")
    assert list(map(tuple, nearest)) == sorted(model)[:7]


@pytest.mark.slow
def test_indexes_follow_their_table_through_failures_growth_and_restores(directory):
    model, dice = {}, random.Random(1)
    with running_cluster(directory, 3, "recovery: {hinted_handoff_enabled: false}\n") as cluster:
        with session(1, ConsistencyLevel.QUORUM) as opened:
            create(opened, 3)
            change(opened, model, dice, 300)
            stop(cluster, 3)
            change(opened, model, dice, 200)
            opened.execute("UPDATE t.counts SET total = total + 5 WHERE k = 1")
            stop_another(cluster, opened)
        # Node 3 has missed the changes, and node 1 is the only other.
        with session(3, ConsistencyLevel.QUORUM) as opened:
            check(opened, model)
            opened.execute("UPDATE t.counts SET total = total + 2 WHERE k = 1")
            trace = opened.execute("SELECT k FROM t.a WHERE v = 1 LIMIT 1", trace=True).get_query_trace()
            assert {event.source for event in trace.events} == {address(1), address(3)}
            assert "Using the index by_v" in [event.description for event in trace.events]
        start(cluster, 2)
        cluster.grow(4)
        with session(4, ConsistencyLevel.QUORUM) as opened:
            check(opened, model)
            expiring(opened, model)
            assert {item["name"] for item in admin(cluster, "index list", node=4)["indexes"]} == {
                "by_v",
                "near",
                "viewed",
            }
            for name in ("by_v", "viewed"):
                verified = admin(cluster, f"index verify t.{name}", node=4)
                assert verified["entries"] > 0 and verified["missing"] == 0
            backups.run(cluster, "create", "--to", directory / "backups")
            admin(cluster, "snapshot take t --name before")
            opened.execute("DROP KEYSPACE t")
            admin(cluster, "snapshot restore before t.a")
            check(opened, model)
    with running_cluster(directory / "restored", 3) as cluster:
        backups.run(cluster, "restore", "--from", directory / "backups")
        with session(1, ConsistencyLevel.QUORUM) as opened:
            check(opened, model)
            assert opened.execute("SELECT total FROM t.counts").one().total == 7
            assert "unused" in opened.cluster.metadata.keyspaces["t"].user_types


def stop_another(cluster, opened):
    """Leaves nodes 1 and 3 up. In between there is no quorum."""
    cluster.stop(2)
    cluster.wait_for_views([1], [1])
    with pytest.raises(Unavailable):
        opened.execute(
            SimpleStatement(
                "UPDATE t.counts SET total = total + 100 WHERE k = 1", consistency_level=ConsistencyLevel.ONE
            )
        )
    cluster.start(3)
    cluster.wait_for_views([1, 3], [1, 3])


def expiring(opened, model):
    opened.execute("INSERT INTO t.a (k, c, v) VALUES (-1, 0, 1) USING TTL 1")
    wait_until(lambda: not opened.execute("SELECT k FROM t.a WHERE k = -1").one(), 10, "the row expires")
    check(opened, model)


def test_masks_hide_values_from_roles_without_the_permission(directory):
    credentials = directory / "credentials"
    words = ["credentials", "set", "cassandra", "--file", credentials, "--allow-weak"]
    Cluster(directory).marquee(*words, typed="cassandra\n")
    configuration = (
        f"authenticator: PasswordAuthenticator\nauthorizer: CassandraAuthorizer\ncredentials_file: {credentials}\n"
        "allow_weak_passwords: true\n"
    )
    with (
        running_cluster(directory, 1, configuration) as cluster,
        session(auth_provider=PlainTextAuthProvider("cassandra", "cassandra")) as owner,
    ):
        assert [role.role for role in owner.execute("LIST ROLES OF cassandra")] == ["cassandra"]
        create(owner, 1)
        owner.execute("INSERT INTO t.a (k, c, secret) VALUES (1, 1, 'abc')")
        owner.execute("CREATE ROLE ann WITH LOGIN = true AND PASSWORD = 'ann'")
        owner.execute("GRANT SELECT ON KEYSPACE t TO ann")
        owner.execute("GRANT MODIFY ON KEYSPACE t TO ann")
        with session(auth_provider=PlainTextAuthProvider("ann", "ann")) as ann:
            for selection in ("secret", "JSON secret", "to_json(secret)", "max(secret)", "*"):
                assert "a**" in str(ann.execute(f"SELECT {selection} FROM t.a").one()), selection
            for statement in (
                "SELECT k FROM t.a WHERE secret = 'abc' ALLOW FILTERING",
                "UPDATE t.a SET v = 1 WHERE k = 1 AND c = 1 IF secret = 'x'",
                "SELECT * FROM system_views.settings",
            ):
                with pytest.raises(Unauthorized):
                    ann.execute(statement)
            owner.execute("CREATE TABLE t.b (k text MASKED WITH mask_null() PRIMARY KEY, v int)")
            owner.execute(
                "CREATE MATERIALIZED VIEW t.c AS SELECT * FROM t.b"
                " WHERE k IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k)"
            )
            write_rows(owner, "INSERT INTO t.b (k, v) VALUES (?, 1)", [(f"hidden {n}",) for n in range(3)])
            for table in ("t.b", "t.c"):
                page = ann.execute(SimpleStatement(f"SELECT v FROM {table}", fetch_size=1))
                assert b"hidden" not in page.paging_state
                assert len(list(page)) == 3
            owner.execute("GRANT UNMASK ON t.a TO ann")
            assert ann.execute("SELECT secret FROM t.a").one().secret == "abc"
        assert "allow_weak_passwords" in cluster.run("doctor", *admin_options(cluster)).stdout
