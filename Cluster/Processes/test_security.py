"""TLS and passwords with real processes and the stock Python driver: what is let in, what is refused, and in which
words; certificates renewed while a node runs; nodes that believe only their own authority."""
import hashlib
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import uuid
from contextlib import contextmanager

from cassandra import AuthenticationFailed, ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster as Driver
from cassandra.cluster import NoHostAvailable
from cassandra.query import SimpleStatement

import steady_inserts
from certificates import Authority, serial
import pytest
from cluster import MARQUEE, address, expect, load_schemas, request, wait_until
from harness import running_cluster

CQL = 9042
INTERNODE = 7000
OPTIONS = bytes([4, 0, 0, 0, 5, 0, 0, 0, 0])


def client_section(certificate, key, ca=None):
    text = f"client_encryption_options:\n  enabled: true\n  certificate: {certificate}\n  private_key: {key}\n"
    return text + (f"  ca: {ca}\n  require_client_auth: true\n" if ca else "")


def server_section(certificate, key, ca):
    return (
        f"server_encryption_options:\n  internode_encryption: all\n  certificate: {certificate}\n  private_key: {key}\n"
        f"  ca: {ca}\n  require_endpoint_verification: true\n"
    )


def password_lines(credentials):
    return f"authenticator: PasswordAuthenticator\ncredentials_file: {credentials}\n"


def set_password(file, name, password):
    """As an operator does: the password comes on standard input."""
    done = subprocess.run(
        [str(MARQUEE), "credentials", "set", name, "--file", str(file)], input=f"{password}\n", capture_output=True, text=True,
    )
    expect(done.returncode == 0, f"credentials set {name}: {done.stderr}")


def believing(authority, certificate=None, key=None):
    """A client's TLS context that checks the server's address too."""
    context = ssl.create_default_context(cafile=str(authority.certificate))
    if certificate:
        context.load_cert_chain(str(certificate), str(key))
    return context


@contextmanager
def session(context=None, user=None, password=None, node=1, **more):
    """A driver's session; its failures come out of the `with`."""
    provider = PlainTextAuthProvider(user, password) if user else None
    driver = Driver([address(node)], port=CQL, ssl_context=context, auth_provider=provider, connect_timeout=10, **more)
    try:
        yield driver.connect()
    finally:
        driver.shutdown()


def refusal(**how):
    """What the driver says where it is not let in."""
    try:
        with session(**how) as open_session:
            open_session.execute("SELECT key FROM system.local")
    except NoHostAvailable as failure:
        return next(iter(failure.errors.values()))
    except Exception as failure:  # the driver passes some of them on as they are
        return failure
    return None


def presented_serial(node=1, port=CQL):
    """The serial number of the certificate that a new connection is shown."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with socket.create_connection((address(node), port), timeout=10) as plain:
        with context.wrap_socket(plain) as secured:
            return serial(ssl.DER_cert_to_PEM_cert(secured.getpeercert(binary_form=True)))


def answer_in_the_open(port, node=1):
    """What a port answers to OPTIONS without TLS; b"" at its end, a failure where it hangs."""
    with socket.create_connection((address(node), port), timeout=10) as plain:
        plain.sendall(OPTIONS)
        received = b""
        try:
            while piece := plain.recv(65536):
                received += piece
        except ConnectionResetError:
            pass
        return received


def is_let_in(port, context, node=1):
    """Whether the port goes on with a client of this context after the handshake: under TLS 1.3 a server looks at the
    client's certificate when the client has finished already."""
    try:
        with socket.create_connection((address(node), port), timeout=10) as plain:
            with context.wrap_socket(plain, server_hostname=address(node)) as secured:
                secured.settimeout(2)
                try:
                    return secured.recv(1) != b""
                except TimeoutError:
                    return True
    except (ssl.SSLError, ConnectionError):
        return False


def test_drivers_need_tls_and_a_password(directory):
    """TLS and a password, one after the other; refused in Cassandra's words, and never left hanging."""
    clients = Authority(directory / "clients", "clients")
    certificate, key = clients.issue("node", [address(1)])
    credentials = directory / "credentials"
    set_password(credentials, "ada", "love: lace")
    set_password(credentials, "bob", "bob the builder")
    expect(credentials.stat().st_mode & 0o77 == 0, "others may read the credentials")
    expect("love" not in credentials.read_text(), "the password stands in the file")
    configuration = client_section(certificate, key) + password_lines(credentials)
    with running_cluster(directory, 1, configuration) as cluster:
        context = believing(clients)
        for version in (3, 4, 5):
            with session(context, "ada", "love: lace", protocol_version=version) as open_session:
                row = open_session.execute("SELECT cluster_name FROM system.local").one()
                expect(row.cluster_name == "marquee", f"v{version}: the cluster is {row.cluster_name}")

        failure = refusal(context=context, user="ada", password="wrong")
        expect(isinstance(failure, AuthenticationFailed), f"a wrong password: {failure!r}")
        expect("Provided username ada and/or password are incorrect" in str(failure), f"a wrong password: {failure}")
        failure = refusal(context=context, user="eve", password="love: lace")
        expect("Provided username eve and/or password are incorrect" in str(failure), f"an unknown name: {failure}")
        failure = refusal(context=context)
        expect(failure is not None and "authentication" in str(failure).lower(), f"no password: {failure!r}")

        stranger = Authority(directory / "other", "other")
        failure = refusal(context=believing(stranger), user="ada", password="love: lace")
        expect("CERTIFICATE_VERIFY_FAILED" in repr(failure), f"a client that believes another authority: {failure!r}")
        failure = refusal(user="ada", password="love: lace")
        expect(failure is not None, "a driver without TLS was let in")
        expect(answer_in_the_open(CQL)[:1] != b"\x84", "a client without TLS was answered")
        wait_until(lambda: "a TLS handshake failed" in cluster.log_tail(1, 200), 5, "the log tells of it")

        # Another password counts without a restart.
        set_password(credentials, "bob", "architect")
        os.kill(cluster.pid(1), signal.SIGHUP)
        wait_until(lambda: refusal(context=context, user="bob", password="architect") is None, 15, "the new password counts")
        expect(refusal(context=context, user="bob", password="bob the builder") is not None, "the old password still counts")
        expect("CQL answers" in cluster.marquee("cluster", "status", "--directory", cluster.directory), "status")


def test_passwords_that_strangers_would_guess_are_not_taken(directory):
    """Neither short ones nor the user's own name; and the file stays as it was."""
    credentials = directory / "credentials"
    set_password(credentials, "ada", "love: lace")
    before = credentials.read_text()
    for name, password, words in (
        ("ada", "lace", "at least 8 characters"), ("cassandra", "Cassandra", "same as the user name"), ("ada", "", "empty"),
    ):
        done = subprocess.run(
            [str(MARQUEE), "credentials", "set", name, "--file", str(credentials)], input=f"{password}\n",
            capture_output=True, text=True, check=False,
        )
        expect(done.returncode != 0 and words in done.stderr, f"{password!r}: exit {done.returncode}, {done.stderr}")
        expect(credentials.read_text() == before, f"{password!r} was taken")


def test_clients_must_show_certificates_where_it_is_asked(directory):
    """require_client_auth: a client's certificate, of the clients' authority and no other."""
    clients = Authority(directory / "clients", "clients")
    nodes = Authority(directory / "nodes", "nodes")
    certificate, key = clients.issue("node", [address(1)])
    with running_cluster(directory, 1, client_section(certificate, key, clients.certificate)):
        with session(believing(clients, *clients.issue("app"))) as open_session:
            expect(open_session.execute("SELECT key FROM system.local").one(), "no row")
        expect(refusal(context=believing(clients)) is not None, "a client without a certificate was let in")
        expect(refusal(context=believing(clients, *nodes.issue("app"))) is not None, "a node's certificate was let in")


def test_one_authority_for_nodes_and_clients_is_warned_of(directory):
    """Then each client's certificate would do for a node."""
    both = Authority(directory / "both", "both")
    files = both.issue("node", [address(1)])
    configuration = client_section(*files, both.certificate) + server_section(*files, both.certificate)
    with running_cluster(directory, 1, configuration) as cluster:
        expect("can impersonate a node" in cluster.log_tail(1, 200), "the log does not warn")


def test_a_renewed_certificate_is_used_without_a_restart(directory):
    """New connections get the new one, old ones go on, a broken file changes nothing."""
    clients = Authority(directory / "clients", "clients")
    certificate, key = clients.issue("node", [address(1)])
    with running_cluster(directory, 1, client_section(certificate, key)) as cluster:
        first = presented_serial()
        expect(first == serial(certificate.read_text()), "another certificate than the file's")
        with session(believing(clients)) as old:
            clients.issue("node", [address(1)])
            renewed = serial(certificate.read_text())
            expect(renewed != first, "the same certificate again")
            # By itself, at the next look.
            wait_until(lambda: presented_serial() == renewed, 20, "the renewed certificate is shown")
            expect(old.execute("SELECT key FROM system.local").one(), "the old connection is gone")

            certificate.write_text("no certificate at all\n")
            os.kill(cluster.pid(1), signal.SIGHUP)
            wait_until(lambda: "cannot load the new certificate files" in cluster.log_tail(1, 200), 5, "the log tells of the broken file")
            expect(presented_serial() == renewed, "the broken file was taken")
            clients.issue("node", [address(1)])
            os.kill(cluster.pid(1), signal.SIGHUP)
            last = serial(certificate.read_text())
            wait_until(lambda: presented_serial() == last, 5, "SIGHUP has the certificate read")
            expect(old.execute("SELECT key FROM system.local").one(), "the old connection is gone")


@pytest.mark.slow
def test_nodes_believe_their_own_authority_alone(directory):
    """Three nodes under mutual TLS: ALL works, and neither a node of another authority nor a client comes in."""
    nodes = Authority(directory / "nodes", "nodes")
    clients = Authority(directory / "clients", "clients")
    other = Authority(directory / "other", "other")

    def configuration(node):
        certificate, key = nodes.issue(f"node-{node}", [address(node)])
        return server_section(certificate, key, nodes.certificate)

    with running_cluster(directory, 3, configuration) as cluster:
        with session() as open_session:
            open_session.execute(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"
            )
            open_session.execute("CREATE TABLE k.t (id int PRIMARY KEY, v text)")
            for number in range(100):
                open_session.execute(
                    SimpleStatement("INSERT INTO k.t (id, v) VALUES (%s, %s)", consistency_level=ConsistencyLevel.ALL),
                    (number, "x" * number * 100),
                )
            rows = list(open_session.execute(
                SimpleStatement("SELECT id, v FROM k.t", consistency_level=ConsistencyLevel.ALL)
            ))
            expect(len(rows) == 100 and all(len(row.v) == row.id * 100 for row in rows), "rows are missing")

        expect(answer_in_the_open(INTERNODE)[:1] not in (b"M", b"\x84"), "the internode port answered in the open")
        good = believing(nodes, *nodes.issue("probe", [address(1)]))
        expect(is_let_in(INTERNODE, good), "a node's certificate was refused")
        believing_nodes = believing(nodes, *clients.issue("app"))
        expect(not is_let_in(INTERNODE, believing_nodes), "a client's certificate was let in between nodes")
        expect(not is_let_in(INTERNODE, believing(nodes)), "somebody without a certificate was let in between nodes")

        # A fourth node, of another authority, one whose certificate is another node's, and one that has another's id.
        cluster.stop(3)
        ring = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]
        moved = next(line["host_id"] for line in ring if line["address"] == address(3))
        for name, (certificate, key, ca), words in [
            ("stranger", (*other.issue("node-4", [address(4)]), other.certificate), "TLS"),
            ("impostor", (*other.issue("node-4", [address(4)]), nodes.certificate), "TLS"),
            ("neighbour", (*nodes.issue("node-5", [address(5)]), nodes.certificate), "certificate is not valid for"),
            ("namesake", (*nodes.issue("node-6", [address(4), f"URI:urn:uuid:{uuid.uuid4()}"]), nodes.certificate),
             "certificate was not issued for this host id"),
            ("usurper", (*nodes.issue("node-7", [address(4)]), nodes.certificate), f"host {moved} is known at {address(3)}"),
            ("mover", (*nodes.issue("node-8", [address(4), f"URI:urn:uuid:{moved}"]), nodes.certificate), None),
        ]:
            folder = directory / name
            folder.mkdir()
            if name in ("usurper", "mover"):
                shutil.copytree(cluster.directory / "node-3" / "data", folder / "data")
            (folder / "marquee.yaml").write_text(
                f"cluster_name: marquee\ndata_directory: data\nseeds: [{address(1)}]\n"
                f"cluster_secret_file: {cluster.directory}/cluster-secret\n"
                f"listen: {{address: {address(4)}}}\n" + server_section(certificate, key, ca)
            )
            with (folder / "log").open("w") as log:
                process = subprocess.Popen([str(MARQUEE), "serve", "--config", str(folder / "marquee.yaml")], stderr=log)
            try:
                if words is None:
                    wait_until(
                        lambda: cluster.views(1).get(address(4)) == "up", 20,
                        "a node moves with a certificate that names it",
                    )
                    continue
                # It tries again and again.
                wait_until(
                    lambda: (folder / "log").read_text().count(words) >= 2, 20,
                    f"{name}: the log says more than once that it is refused",
                )
                expect(address(4) not in cluster.views(1), f"{name}: node 1 knows it")
            finally:
                process.terminate()
                process.wait(30)


def test_settings_that_do_not_fit_are_named_at_the_start(directory):
    """A node does not start with files that are missing or do not belong together, and says which."""
    nodes = Authority(directory / "nodes", "nodes")
    certificate, key = nodes.issue("a", [address(1)])
    _, other_key = nodes.issue("b", [address(1)])
    cases = {
        "/no/such.pem": client_section("/no/such.pem", key),
        "key values mismatch": client_section(certificate, other_key),
        "credentials_file is required": "authenticator: PasswordAuthenticator\n",
        "/no/credentials": password_lines("/no/credentials"),
        "client_encryption_options.private_key is required":
            f"client_encryption_options: {{enabled: true, certificate: {certificate}}}\n",
        "client_encryption_options.optional must be false":
            "client_encryption_options: {enabled: true, optional: true}\n",
        "server_encryption_options.internode_encryption must be one of none, all":
            "server_encryption_options: {internode_encryption: rack}\n",
    }
    for words, text in cases.items():
        file = directory / "marquee.yaml"
        file.write_text(
            f"cluster_name: marquee\ndata_directory: {directory}/data\nlisten: {{address: {address(1)}}}\n{text}"
        )
        done = subprocess.run(
            [str(MARQUEE), "serve", "--config", str(file)], stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=30,
        )
        expect(done.returncode != 0, f"a node started with {text}")
        expect(words in done.stderr, f"{text}: {done.stderr}")


def test_what_a_node_writes_is_its_users_alone(directory):
    """Data, configurations and logs; secrets that others can read keep a node from starting, and it says what to do."""
    with running_cluster(directory) as cluster:
        node = cluster.directory / "node-1"
        files = [node / "node.log", node / "data", *(node / "data").rglob("*")]
        expect(node / "data" / "CURRENT" in files, f"no data among {files}")
        open_to_others = [str(path) for path in files if path.stat().st_mode & 0o77]
        expect(not open_to_others, f"others can read or write {open_to_others}")
        cluster.stop(1)
        secret = cluster.directory / "token-secret"
        secret.chmod(0o644)
        done = subprocess.run(
            [str(MARQUEE), "serve", "--config", str(cluster.directory / "node-1" / "marquee.yaml")],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=30,
        )
        expect(done.returncode == 1 and "chmod 600" in done.stderr, f"it starts, or says {done.stderr}")
        secret.chmod(0o600)
    authority = Authority(directory / "clients", "clients")
    certificate, key = authority.issue("node", [address(1)])
    credentials = directory / "credentials"
    set_password(credentials, "ada", "love: lace")
    file = directory / "marquee.yaml"
    file.write_text(
        f"cluster_name: marquee\ndata_directory: {directory}/data\nlisten: {{address: {address(1)}}}\n"
        + client_section(certificate, key) + password_lines(credentials))
    for secret in (key, credentials):
        secret.chmod(0o604)
        done = subprocess.run(
            [str(MARQUEE), "serve", "--config", str(file)], stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=30,
        )
        expect(done.returncode == 1 and f"chmod 600 {secret}" in done.stderr, f"it starts, or says {done.stderr}")
        secret.chmod(0o600)


def test_operators_answers_are_not_for_web_pages(directory):
    """The admin port tells nothing to a page's script, by its own name or by one that leads to the node."""
    with running_cluster(directory):
        url = f"http://{address(1)}:10000/metrics"
        status, headers, _ = request("GET", url, headers={"Origin": "http://page.example"})
        expect(status == 200 and not headers["Access-Control-Allow-Origin"], f"{status}, {headers}")
        status, _, text = request("GET", url, headers={"Host": "page.example:10000"})
        expect(status == 421 and b"listen.admin_names" in text, f"{status}, {text}")


@pytest.mark.slow
def test_players_come_under_tls(directory):
    """From signing up to the film's bytes, on two nodes; the certificate is renewed meanwhile."""
    clients = Authority(directory / "clients", "clients")
    certificate, key = clients.issue("node", [address(1), address(2)])
    files = f"client_encryption_options: {{certificate: {certificate}, private_key: {key}}}\n"
    film = os.urandom(3_000_000)
    with running_cluster(directory, 2, files, listen=", https_port: 8443") as cluster:
        load_schemas()

        def curl(*words):
            command = ["curl", "--silent", "--show-error", "--cacert", str(clients.certificate), *map(str, words)]
            return subprocess.run(command, check=True, capture_output=True, timeout=30).stdout

        def post(node, path, body, *words):
            url = f"https://{address(node)}:8443/api/v1{path}"
            return json.loads(curl("--json", json.dumps(body), *words, url))

        device = post(1, "/accounts", {"email": "ada@example.org", "password": "correct horse battery"})
        bearer = ["--header", f"Authorization: Bearer {device['access_token']}"]
        profile = json.loads(curl(*bearer, f"https://{address(1)}:8443/api/v1/profiles"))["profiles"][0]["profile_id"]
        folder = cluster.directory / "node-2" / "data" / "media" / "media"
        folder.mkdir(parents=True, exist_ok=True)
        name = hashlib.sha256(film).hexdigest() + ".mp4"
        (folder / name).write_bytes(film)
        opened, asked = steady_inserts.connect([address(2)], "QUORUM")
        hosts = {str(asked.execute("SELECT host_id FROM system.local").one().host_id)}
        asked.execute(
            "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', %s, %s, %s)", [name, name, hosts])
        opened.shutdown()
        wish = {"video_id": "film", "profile_id": profile, "device": {"type": "web"}}
        place = post(1, "/playback/manifest", wish, *bearer)["manifests"]["dash"]
        expect(place.startswith(f"https://{address(2)}:8443/media/"), f"the film is at {place}")
        expect(curl(place) == film, "another film")
        before = presented_serial(port=8443)
        clients.issue("node", [address(1), address(2)])
        wait_until(lambda: presented_serial(port=8443) == serial(certificate.read_text()) != before, 20, "the renewed certificate is shown")
        expect(curl("--range", "1000000-1999999", place) == film[1_000_000:2_000_000], "another part")
