"""The services on an unmodified Cassandra, and on the embedded store by the same code.

With MARQUEE_CASSANDRA_NODES=3, Cassandra and Marquee have three nodes each, and Cassandra's nodes fail under load.
"""

import os
import signal
import uuid
from contextlib import contextmanager

import billing
import harness
import pytest
import strict_load
from cassandra.auth import PlainTextAuthProvider
from cassandra_peer import FIRST_NODE, STORE, cassandra
from certificates import Authority
from cluster import Cluster, address, request, wait_until
from journey import EMAIL, Journey, ok
from store_faults import survives_faults
from test_accounts import PASSWORD, ask

NODES = int(os.environ.get("MARQUEE_CASSANDRA_NODES", "1"))
KEYSPACES = ["marquee", "marquee_strong"]
TABLES = "SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'marquee_strong'"
SINGLE_COPY = "replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
STORE_PASSWORD = "a long random password"


def test_the_journey_on_the_embedded_store(directory):
    with harness.running_cluster(directory, configuration=billing.CONFIGURATION) as cluster:
        journey = Journey(cluster)
        cluster.marquee("schema", "apply", *journey.secret)
        journey.run()


def test_settings_that_cannot_work_are_refused(directory):
    cluster = Cluster(directory / "cluster")
    file = directory / "marquee.yaml"
    for text, words in [
        ("store: {external: {contact_points: [db..example]}}", "must list IP addresses"),
        ("store: {contact_points: [10.0.0.1]}", "its keys belong in store.external"),
        ("store: {external: {user: marquee}}", "needs contact_points"),
        ("store: {external: {contact_points: [10.0.0.1], user: marquee}}", "both user and password_file"),
        ("store: {external: {contact_points: [10.0.0.1], user: marquee, password_file: gone}}", "gone"),
        ("store: {external: {contact_points: [127.0.0.1]}}", "own CQL port"),
        ("store: {external: {contact_points: [localhost]}}", "own CQL port"),
        ("store: {external: {contact_points: [10.0.0.1, '10.0.0.2:9142']}}", "the same port"),
        ("store: {external: {contact_points: [10.0.0.1], ca_file: gone.pem}}", "gone.pem"),
        ("store: {external: {contact_points: [10.0.0.1]}}\nbackup: {target: /backups}", "would not back up"),
    ]:
        file.write_text(f"cluster_name: c\ndata_directory: data\nlisten: {{address: 127.0.0.1}}\n{text}\n")
        done = cluster.run("config", "check", file)
        assert done.returncode == 1 and words in done.stdout + done.stderr, (text, done)
    up = ["cluster", "up", "--nodes", 1, "--directory", cluster.directory, "--store"]
    assert "must be HOST" in cluster.run(*up, "db..example").stderr
    try:
        done = cluster.run(*up, STORE)
        assert done.returncode == 1 and f"connection refused by {STORE}:9042" in done.stdout, done
    finally:
        cluster.down()
    # The section is removed, but the data was not moved.
    file = cluster.directory / "node-1" / "marquee.yaml"
    file.write_text(file.read_text().replace(f"[{STORE}]", "[]"))
    done = cluster.run("serve", "--config", file)
    assert done.returncode == 1 and "store.external is no longer set" in done.stderr, done


class Installation:
    """Marquee's nodes, with a password and TLS for the store."""

    def __init__(self, directory):
        self.directory = directory
        self.authority = Authority(directory / "authority", "store")
        self.password_file = directory / "store-password"
        self.password_file.touch(0o600)
        self.password_file.write_text("wrong\n")
        self.section = (
            f"store: {{external: {{contact_points: [{STORE}], user: marquee, password_file: {self.password_file},"
            f" ca_file: {self.authority.certificate}, read_only: false}}}}\n"
        )

    def cassandra_options(self):
        certificate, key = self.authority.issue("store", [address(FIRST_NODE + at) for at in range(NODES)])
        keystore = self.directory / "keystore.pem"
        keystore.write_text(key.read_text() + certificate.read_text())
        factory = "{class_name: org.apache.cassandra.security.PEMBasedSslContextFactory}"
        yaml = self.directory / "cassandra-extra.yaml"
        yaml.write_text(
            "client_encryption_options:"
            f" {{enabled: true, optional: true, ssl_context_factory: {factory}, keystore: {keystore}}}\n"
        )
        return {"PEER_AUTH": "1", "PEER_YAML": str(yaml)}


@pytest.mark.peers
@pytest.mark.cassandra
@pytest.mark.slow
def test_the_services_run_on_cassandra_and_move_to_the_embedded_store(directory, monkeypatch):
    installation = Installation(directory)
    # For the audit.
    monkeypatch.setenv("MARQUEE_CQL_USER", "marquee")
    monkeypatch.setenv("MARQUEE_CQL_PASSWORD_FILE", str(installation.password_file))
    configuration = billing.CONFIGURATION + installation.section
    cluster = Cluster(directory / "cluster", NODES, configuration)
    with cassandra(directory, **installation.cassandra_options()) as store, stopping(cluster):
        for node in range(1, NODES + 1):
            cluster._configure(node)
        assert "cannot be reached" in cluster.run("cluster", "up", "--directory", cluster.directory).stdout
        names_the_cause(cluster, "cannot be reached", "connection refused")
        assert request("GET", f"http://{address(1)}:8080/health")[0] == 200
        store.run("up", NODES)
        recovers_from_mistakes(cluster, installation, store)
        journey = Journey(cluster)
        journey.run()
        assert "external store" in cluster.run("backup", "create", "--to", directory, *journey.secret).stderr
        recovers_from_too_many_replicas(journey)
        if NODES == 3:
            survives_faults(journey, store)
        moves_to_the_embedded_store(journey, installation, store)


@contextmanager
def stopping(cluster):
    try:
        yield
    except Exception:
        print(cluster.log_tail(1, 40), flush=True)
        raise
    finally:
        cluster.down()


def doctor(cluster):
    return cluster.run("doctor", "--node", address(1), "--secret-file", cluster.directory / "token-secret")


def sign_in(email=None):
    """By default with a new address, since repeated failures would pause the sign-ins of an account."""
    return ask(1, "POST", "/sessions", {"email": email or f"{uuid.uuid4()}@example.org", "password": PASSWORD})


def names_the_cause(cluster, for_clients, for_operators, probe=sign_in):
    def is_named():
        status, problem = probe()
        return status == 503 and for_clients in problem["detail"] and STORE not in problem["detail"]

    wait_until(lambda: for_operators in doctor(cluster).stdout, 60, f"the doctor says {for_operators!r}")
    assert doctor(cluster).returncode == 1
    wait_until(is_named, 30, f"a 503 says {for_clients!r}")


@contextmanager
def administrator():
    login = PlainTextAuthProvider("cassandra", "cassandra")
    with strict_load.session(FIRST_NODE, auth_provider=login, schema_metadata_enabled=False) as session:
        yield session.execute


def replication(factor):
    return f"replication = {{'class': 'NetworkTopologyStrategy', 'datacenter1': {factor}}}"


def recovers_from_mistakes(cluster, installation, store):
    """No node is restarted."""
    names_the_cause(cluster, "credentials", "password are incorrect")
    with administrator() as execute:
        if NODES > 1:
            execute(f"ALTER KEYSPACE system_auth WITH {replication(NODES)}")
            store.run("nodetool", 1, "repair", "--full", "system_auth")
        execute(f"CREATE ROLE marquee WITH LOGIN = true AND PASSWORD = '{STORE_PASSWORD}'")
        installation.password_file.write_text(STORE_PASSWORD + "\n")
        for keyspace in KEYSPACES:
            execute(f"CREATE KEYSPACE {keyspace} WITH {replication(NODES)}")
            execute(f"GRANT SELECT, MODIFY, CREATE, ALTER ON KEYSPACE {keyspace} TO marquee")
        wait_until(lambda: sign_in()[0] == 403 and doctor(cluster).returncode == 0, 300, "the tables are created")
        assert "Cassandra 5." in doctor(cluster).stdout
        tables = execute("SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'marquee'")
        assert {table.speculative_retry for table in tables} == {"MIN(99p,10ms)"}
        execute("GRANT SELECT ON system_views.settings TO marquee")
        wait_until(lambda: "paxos_variant" in doctor(cluster).stdout, 60, "the doctor shows the Paxos variant")
        # The creator of a table is granted all permissions on it.
        for name in [row.table_name for row in execute(TABLES)]:
            execute(f"REVOKE SELECT ON TABLE marquee_strong.{name} FROM marquee")
        execute("REVOKE SELECT ON KEYSPACE marquee_strong FROM marquee")
        names_the_cause(cluster, "lacks a permission", "GRANT SELECT ON KEYSPACE marquee_strong")
        execute("GRANT SELECT ON KEYSPACE marquee_strong TO marquee")
    wait_until(lambda: sign_in()[0] == 403 and doctor(cluster).returncode == 0, 60, "it has recovered")


def recovers_from_too_many_replicas(journey):
    """Cassandra's Paxos counts only the replicas that exist, so a stream starts. Its renewal needs a quorum."""
    manifest = ok(journey.manifest())

    def renew():
        return ask(1, "PUT", f"/streams/{manifest['playback_session_id']}", token=journey.token)

    with administrator() as execute:
        execute(f"ALTER KEYSPACE marquee_strong WITH {replication(2 * NODES + 1)}")
        names_the_cause(journey.cluster, "cannot give a quorum", "marquee_strong cannot reach a quorum", renew)
        execute(f"ALTER KEYSPACE marquee_strong WITH {replication(NODES)}")
    wait_until(lambda: renew()[0] == 200, 30, "the stream is renewed")
    journey.end_stream(manifest)


def edit(cluster, old, new):
    for node in range(1, cluster.nodes + 1):
        file = cluster.directory / f"node-{node}" / "marquee.yaml"
        file.write_text(file.read_text().replace(old, new))


def moves_to_the_embedded_store(journey, installation, store):
    """By the manual's steps."""
    cluster = journey.cluster
    migrate = ["migrate", "--from", STORE, "--to", address(1), "--keyspaces", ",".join(KEYSPACES)]
    migrate += ["--user", "marquee", "--password-file", installation.password_file]
    migrate += ["--state", installation.directory / "migration.json"]
    cluster.run(*migrate, seconds=600)
    audit = cluster.run("billing", "audit", *journey.secret)
    assert "reading the external store" in audit.stderr, audit
    edit(cluster, "read_only: false", "read_only: true")
    for node in range(1, cluster.nodes + 1):
        os.kill(cluster.pid(node), signal.SIGHUP)
        wait_until(lambda node=node: "is now read-only" in cluster.log_tail(node), 10, "the node stops writing")
    status, problem = sign_in(EMAIL)
    assert status == 503 and "read-only" in problem["detail"], problem
    assert journey.rows()["continue_watching"] == ["flashes"]
    assert cluster.marquee(*migrate, seconds=600).endswith("both sides are equal\n")
    edit(cluster, installation.section.replace("read_only: false", "read_only: true"), "")
    for node in range(1, cluster.nodes + 1):
        cluster.stop(node)
        cluster.start(node)
    store.run("down")
    journey.resumes()


@pytest.mark.peers
@pytest.mark.cassandra
@pytest.mark.slow
def test_an_installation_moves_to_cassandra(directory):
    """By the manual's steps."""
    migrate = ["migrate", "--from", address(1), "--to", STORE, "--keyspaces", ",".join(KEYSPACES)]
    migrate += ["--state", directory / "migration.json"]
    cluster = Cluster(directory / "cluster", 1, billing.CONFIGURATION)
    with cassandra(directory) as store, stopping(cluster):
        store.run("up", 1)
        cluster.up()
        journey = Journey(cluster)
        cluster.marquee("schema", "apply", *journey.secret)
        journey.run()
        with strict_load.session(FIRST_NODE) as external, strict_load.session(1) as embedded:
            for keyspace in KEYSPACES:
                external.execute(f"CREATE KEYSPACE {keyspace} WITH {replication(1)}")
                embedded.execute(f"ALTER KEYSPACE {keyspace} WITH {SINGLE_COPY}")
        cluster.run(*migrate, seconds=600)
        edit(cluster, "\nlisten:", f"\nstore: {{external: {{contact_points: [{STORE}], read_only: true}}}}\nlisten:")
        cluster.stop(1)
        cluster.start(1)
        assert cluster.marquee(*migrate, seconds=600).endswith("both sides are equal\n")
        edit(cluster, "read_only: true", "read_only: false")
        os.kill(cluster.pid(1), signal.SIGHUP)
        wait_until(lambda: "takes writes again" in cluster.log_tail(1), 10, "the node writes")
        assert journey.rows(), "a session from before the move still works"
        assert "drop the old copy" in doctor(cluster).stdout
        with strict_load.session(1) as embedded:
            for keyspace in KEYSPACES:
                embedded.execute(f"DROP KEYSPACE {keyspace}")
        assert "drop the old copy" not in doctor(cluster).stdout
        journey.resumes()
