"""`marquee config check`, and the keys of the log."""

import json
import socket

from certificates import Authority
from cluster import address
from command_line import User, private_file, tls_sections
from harness import running_cluster

LEAST = f"cluster_name: marquee\ndata_directory: data\nlisten:\n  address: {address(1)}\n"


def test_config_check_finds_what_would_stop_a_node(directory):
    user = User(directory)
    file = directory / "marquee.yaml"
    authority = Authority(directory / "authority", "cluster")
    certificate, key = authority.issue("node", [address(1)])
    other_key = authority.issue("other")[1]
    private_file(directory / "short", "too short\n")
    private_file(directory / "shared", "x" * 32).chmod(0o644)
    for added, expected in [
        ("nun_tokens: 3\nlogging: {level: loud}\n", [(5, "did you mean num_tokens?"), (6, "logging.level must be")]),
        ("admin_encryption_options: {enabled: true, certificate: a}\n", [(5, "private_key is required")]),
        ("memory: {row_cache_mib: lots}\n", [(5, "must be auto or a whole number")]),
        ("  admin_port: 8080\n", [(None, "listen.http_port and listen.admin_port are both 8080")]),
        ("token_secret_file: short\n", [(None, "needs at least 32")]),
        ("cluster_secret_file: shared\n", [(None, "chmod 600")]),
        (tls_sections(certificate, other_key), [(None, f"private key {other_key}")]),
        ("authenticator: PasswordAuthenticator\ncredentials_file: gone\n", [(None, "gone: open: No such file")]),
        ("mail: {url: nowhere}\nbilling: {provider: stripe}\n", [(None, "mail.url"), (None, "billing.key_file")]),
    ]:
        file.write_text(LEAST + added)
        done = user.run("config", "check", file, "--json")
        problems = json.loads(done.stdout)["problems"]
        assert done.returncode == 1, done
        for problem, (line, message) in zip(problems, expected, strict=True):
            assert problem["line"] == line and message in problem["message"]
            assert message in user.run("config", "check", file).stdout
    assert user.run("config", "check", "gone.yaml").returncode == 1
    file.write_text(LEAST + "memory: {store_mib: 2400, write_buffer_mib: 4}\n")
    assert "warning: memory.write_buffer_mib does not follow" in user.run("config", "check", file).stdout

    file.write_text(LEAST + tls_sections(certificate, key))
    # A node may be running on the ports.
    with socket.create_server((address(1), 9042)):
        result = user.json("config", "check", file)
    # The test's certificates last two days.
    assert result["is_valid"] and "expires soon" in result["warnings"][0]
    assert not (directory / "data").exists()


def test_log_level_and_format(directory):
    user = User(directory)
    settings = {1: "logging: {format: json}\n", 2: "logging: {format: json, level: error}\n"}
    with running_cluster(directory, 2, settings.get) as cluster:
        cluster.stop(2)
        logs = {node: [json.loads(line) for line in cluster.log_tail(node, 1000).splitlines()] for node in settings}
        assert all(list(line)[:3] == ["time", "level", "event"] for line in logs[1])
        assert "a node is up" in [line["event"] for line in logs[1]]
        assert [line["event"] for line in logs[2] if line["level"] != "error"] == ["serving", "stopped"]

        # `marquee cluster` still finds in the log why a node did not start.
        with socket.create_server((address(2), 9042)):
            assert user.run("cluster", "start", 2, "--directory", cluster.directory).returncode == 1
        status = json.loads(user.run("cluster", "status", "--directory", cluster.directory, "--json").stdout)
        assert status["nodes"][1]["reason"].startswith("cannot start: ")
        assert f"{address(2)}:9042" in status["nodes"][1]["reason"]
