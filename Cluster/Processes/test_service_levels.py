"""Service levels, the load of each role, and the audit of CQL statements, through the stock driver."""

import json

import pytest
from cassandra import Unauthorized
from cassandra.auth import PlainTextAuthProvider
from cassandra.query import BatchStatement
from cluster import Cluster, address, request, wait_until
from counts import Client
from harness import running_cluster
from maintenance import admin_options
from nodetool import Nodetool
from strict_load import KEYSPACE, session

PASSWORD = "never in a log"
SCAN = "SELECT count(*) FROM t.a"


def login(role):
    return session(auth_provider=PlainTextAuthProvider(role, PASSWORD))


def create_audit_table(owner, copies):
    owner.execute(KEYSPACE.replace(" t ", " marquee ") % copies)
    owner.execute(
        "CREATE TABLE marquee.audit (day int, id timeuuid, who text, operation text, about text, what text,"
        " status int, PRIMARY KEY (day, id)) WITH CLUSTERING ORDER BY (id DESC)"
    )


def check_audit(cluster, owner, app):
    with pytest.raises(Unauthorized):
        app.execute("TRUNCATE t.a")
    app.execute("SELECT * FROM t.private WHERE k = 'a private key'")
    owner.execute(BatchStatement().add("INSERT INTO t.private (k) VALUES ('a private key') IF NOT EXISTS"))
    expected = [
        ("app", "cql_read", "t.private", 200),
        ("app", "cql_truncate", "t.a", 403),
        ("cassandra", "cql_ddl", "t", 200),
        ("cassandra", "cql_ddl", "t.a", 200),
        ("cassandra", "cql_ddl", "t.private", 200),
        ("cassandra", "cql_grant", "t to app", 200),
        ("cassandra", "cql_read", "t.private", 200),
        ("cassandra", "cql_role", "app", 200),
        ("cassandra", "cql_service_level", "reports", 200),
        ("cassandra", "cql_service_level", "reports to app", 200),
    ]

    def entries():
        rows = owner.execute("SELECT who, operation, about, status FROM marquee.audit")
        return sorted(tuple(row) for row in rows if not row.about.startswith(("marquee", "/")))

    wait_until(lambda: len(entries()) >= len(expected), 20, "the audit entries")
    assert entries() == expected
    shown = cluster.run("audit", "--json", *admin_options(cluster)).stdout
    owner.execute("DROP TABLE marquee.audit")
    wait_until(lambda: "DROP TABLE marquee.audit" in cluster.log_tail(1), 20, "the log line")
    for text in (shown, cluster.log_tail(1, 500)):
        assert "PASSWORD = ?" in text and "127.0.0." in text
        assert PASSWORD not in text and "a private key" not in text


def test_a_roles_service_level_load_and_audit_trail(directory):
    credentials = directory / "credentials"
    Cluster(directory).marquee("credentials", "set", "cassandra", "--file", credentials, typed=PASSWORD + "\n")
    configuration = (
        f"authenticator: PasswordAuthenticator\nauthorizer: CassandraAuthorizer\ncredentials_file: {credentials}\n"
        "audit_read_tables: [t.private]\n"
    )
    with running_cluster(directory, 1, configuration) as cluster:
        with login("cassandra") as owner:
            create_audit_table(owner, copies=1)
            owner.execute(KEYSPACE % 1)
            owner.execute("CREATE TABLE t.a (k int PRIMARY KEY)")
            owner.execute("CREATE TABLE t.private (k text PRIMARY KEY)")
            owner.execute(f"CREATE ROLE 'app' /* {PASSWORD} */ WITH LOGIN = true AND PASSWORD = '{PASSWORD}'")
            owner.execute("GRANT SELECT ON KEYSPACE t TO app")
            owner.execute("CREATE SERVICE LEVEL reports WITH shares = 250")
            owner.execute("ATTACH SERVICE LEVEL reports TO app")
            with login("app") as app:
                assert app.execute(SCAN).one() == (0,)
                check_audit(cluster, owner, app)
                clients = json.loads(request("GET", f"http://{address(1)}:10000/clients")[2])["clients"]
                assert {client["role"] for client in clients if client["requests"]} == {"app", "cassandra"}
                nodetool = Nodetool(cluster)
                assert nodetool("clientstats").startswith("Total connected clients: 4\n")
                assert "\napp " in nodetool("clientstats --by-load")
        cluster.stop(1)
        cluster.start(1)
        with login("cassandra") as owner:
            assert list(owner.execute("LIST EFFECTIVE SERVICE LEVEL OF app"))[-1] == ("shares", "reports", "250")


def test_audited_reads_that_find_no_room_are_counted(directory):
    reads = 1600
    with running_cluster(directory, 2, "audit_read_tables: [t.private, t.typo]\n") as cluster, session() as owner:
        create_audit_table(owner, copies=2)
        owner.execute(KEYSPACE % 2)
        owner.execute("CREATE TABLE t.private (k text PRIMARY KEY)")
        findings = cluster.run("doctor", *admin_options(cluster)).stdout
        assert "t.typo" in findings and "t.private" not in findings
        client = Client(address(1), "ONE")
        statement = client.prepare("SELECT * FROM t.private WHERE k = ?")
        cluster.marquee("cluster", "pause", 2, "--directory", cluster.directory)
        client.run(statement, [[b"a"]] * reads)
        cluster.marquee("cluster", "resume", 2, "--directory", cluster.directory)

        def counts():
            rows = list(owner.execute("SELECT operation, about FROM marquee.audit"))
            missed = sum(int(row.about.split()[0]) for row in rows if row.operation == "cql_gap")
            return sum(row.operation == "cql_read" for row in rows), missed

        wait_until(lambda: sum(counts()) == reads, 60, "every read is listed or counted")
        assert counts()[1] > 0
