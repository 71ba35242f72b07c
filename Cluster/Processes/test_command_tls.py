"""Commands speak TLS to all three listeners, and say what is wrong when they cannot."""

import subprocess

import pytest
from certificates import Authority
from cluster import MARQUEE, address, wait_until
from command_line import User, private_file, tls_sections
from harness import running_cluster
from nodetool import Nodetool

HTTPS = ", https_port: 8443"
# One command for each listener.
COMMANDS = {"admin listener": ["status"], "HTTP API": ["titles"], "CQL listener": ["billing", "audit"]}


@pytest.fixture
def authority(directory):
    return Authority(directory / "authority", "cluster")


def test_commands_use_tls_and_passwords(directory, authority):
    user = User(directory)
    password = private_file(directory / "password", "analytical engine\n")
    user.succeeds("credentials", "set", "ada", "--file", "credentials", typed=password.read_text())
    configuration = tls_sections(*authority.issue("node", [address(1), "DNS:localhost"]))
    configuration += f"authenticator: PasswordAuthenticator\ncredentials_file: {directory}/credentials\n"
    with running_cluster(directory, 2, configuration, HTTPS) as cluster:
        secret = ["--secret-file", cluster.directory / "token-secret"]
        login = ["--user", "ada", "--password-file", password]
        ca = ["--ca-file", authority.certificate]
        user.succeeds("context", "set", "tls", "--node", address(1), *secret, *login, *ca)
        user.succeeds("context", "use", "tls")
        user.succeeds("schema", "apply")
        stranger = Authority(directory / "stranger", "stranger").certificate
        for listener, command in COMMANDS.items():
            user.succeeds(*command)
            user.succeeds(*command, "--node", "localhost")
            error = user.fails(*command, "--ca-file", stranger)
            assert f"cannot verify the {listener}" in error and "--ca-file" in error
            # The system's authorities do not know this one.
            error = user.fails(*command, "--context", "none", "--node", f"https://{address(1)}", *secret)
            assert f"cannot verify the {listener}" in error
            assert "PEM format" in user.fails(*command, "--ca-file", password)
        user.succeeds("status", "--context", "none", "--node", f"https://{address(1)}", SSL_CERT_FILE=ca[1])
        for command in (["status"], ["titles", "--node", f"{address(1)}:8443"], ["billing", "audit"]):
            assert "requires TLS; name the CA" in user.fails(*command, "--context", "none", *secret)

        nodetool = Nodetool(cluster)
        User(nodetool.home).succeeds("context", "set", "tls", "--node", address(1), *secret, *ca)
        assert nodetool.run("--ssl", "--context", "tls", "flush", has_secret=False).returncode == 0
        assert "requires TLS; name the CA" in nodetool.fails("status", 1)

        migrate = ["migrate", "--from", "localhost", *login, "--keyspaces", "marquee_strong", "--verify"]
        assert user.json(*migrate, "--from-ca-file", authority.certificate)["is_equal"]
        assert "with --from-ca-file" in user.fails(*migrate, "--from-ca-file", stranger)


def test_a_certificate_for_another_host_is_explained(directory, authority):
    user = User(directory)
    with running_cluster(directory, 1, tls_sections(*authority.issue("node", [address(9)])), HTTPS) as cluster:
        options = ["--ca-file", authority.certificate, "--secret-file", cluster.directory / "token-secret"]
        for listener, command in COMMANDS.items():
            for node, entry in ((address(1), f"IP:{address(1)}"), ("localhost", "DNS:localhost")):
                (line,) = user.fails(*command, "--node", node, *options).splitlines()
                assert f"the certificate of the {listener} at {node}:" in line
                assert "was issued for another host" in line and f"reissue it with {entry}" in line


def test_a_ca_never_falls_back_to_plain_text(directory, authority):
    user = User(directory)
    with running_cluster(directory) as cluster:
        options = ["--ca-file", authority.certificate, "--secret-file", cluster.directory / "token-secret"]
        assert "set admin_encryption_options.enabled" in user.fails("status", *options)
        assert "set client_encryption_options.enabled" in user.fails("billing", "audit", *options)
        assert "listen.https_port set to 8443" in user.fails("titles", *options)
        assert "names a CA; use https://" in user.fails("status", "--node", f"http://{address(1)}", *options)


def test_host_commands_work_with_client_certificates(directory, authority):
    user = User(directory)
    nodes = [address(1), address(2)]
    required = f", ca: {authority.certificate}, require_client_auth: true"
    private_file(directory / "secret", "a secret of more than thirty-two characters\n")
    file = directory / "marquee.yaml"
    file.write_text(
        f"cluster_name: tls\ndata_directory: data\ntoken_secret_file: secret\nlisten: {{address: {nodes[0]}}}\n"
        f"seeds: [{nodes[0]}]\nhost_addresses: [{', '.join(nodes)}]\n"
        + tls_sections(*authority.issue("node", nodes), required)
    )
    certificate, key = authority.issue("operator")
    options = ["--ca-file", authority.certificate, "--cert-file", certificate, "--key-file", key]
    with subprocess.Popen([MARQUEE, "host", "up", "--config", file], stdin=subprocess.DEVNULL) as supervisor:
        try:
            wait_until(lambda: user.run("status", *options).stdout.count("UN") == 2, 60, "both nodes are up")
            assert [node["answers_cql"] for node in user.json("host", "status", "--config", file)["nodes"]] == [
                True
            ] * 2
            assert "--cert-file and --key-file" in user.fails("status", "--ca-file", authority.certificate)
            # The node itself refuses to remove the whole cluster, so the request got through.
            assert "HTTP 409" in user.fails("host", "drain", "--config", file, "--dry-run")
            assert user.json("host", "down", "--config", file) == {"stopped": nodes}
            assert supervisor.wait(60) == 0
        finally:
            supervisor.terminate()
