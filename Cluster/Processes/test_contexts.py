"""Connection settings come from flags, the environment or a saved context, and one address serves every port."""

import json

from cluster import address, request
from command_line import User, private_file
from harness import running_cluster

SECRET = "a secret of more than thirty-two characters\n"


def test_contexts_are_saved_listed_and_removed(directory):
    user = User(directory)
    secret = private_file(directory / "secret", SECRET)
    assert user.json("context", "list") == {"current": None, "contexts": []}
    user.succeeds("context", "set", "prod", "--node", address(1), "--secret-file", "secret", "--cql-port", 19042)
    user.succeeds("context", "set", "prod", "--node", address(2), "--cql-port", "")
    prod = {"name": "prod", "node": address(2), "secret_file": str(secret)}
    assert user.json("context", "list") == {"current": None, "contexts": [prod]}
    user.succeeds("context", "use", "prod")
    assert user.succeeds("context", "list").splitlines()[1].split() == ["*", "prod", address(2), str(secret)]

    file = directory / ".config" / "marquee" / "contexts.json"
    saved = file.read_text()
    assert file.stat().st_mode & 0o77 == 0 and SECRET.strip() not in saved
    for words, message in [
        (["use", "test"], "there is no context test"),
        (["remove", "test"], "there is no context test"),
        (["set", "test"], "requires --node"),
        (["set", "none", "--node", address(1)], "NAME must be"),
        (["set", "prod", "--node", "https://a/b"], "--node must be HOST"),
        (["set", "prod", "--ca-file", "gone.pem"], "gone.pem does not exist"),
        (["set", "prod", "--admin-port", 70000], "--admin-port must be from 1 to 65535"),
        (["set", "prod", "--user", "ada"], "also requires --password-file"),
        (["set", "prod", "--user", "a" * 5000], "longer than 4096 bytes"),
    ]:
        assert message in user.fails("context", *words)
    assert file.read_text() == saved
    assert user.json("context", "remove", "prod") == {"current": None, "contexts": []}

    file.write_text("{")
    assert f"{file} is not a valid contexts file" in user.fails("status")
    user.succeeds("token", "--scope", "metrics", "--secret-file", secret, "--context", "none")


def test_a_flag_beats_the_environment_which_beats_the_context(directory):
    """No node runs: the error says which address was tried, and where it came from."""
    user = User(directory)
    for name, node in (("current", 4), ("other", 5)):
        user.succeeds("context", "set", name, "--node", address(node))
    user.succeeds("context", "use", "current")
    variable = {"MARQUEE_NODE": address(6)}
    for words, variables, node, origin in [
        ([], {}, 4, "in context current"),
        ([], {"MARQUEE_CONTEXT": "other"}, 5, "in context other"),
        ([], variable, 6, "in MARQUEE_NODE"),
        (["--context", "other"], variable, 5, "in context other"),
        (["--node", address(7)], variable, 7, "in --node"),
        (["--context", "none"], variable, 1, "choose another with --node"),
    ]:
        error = user.fails("status", *words, **variables)
        assert f"{address(node)}:10000" in error and origin in error


def test_one_address_serves_every_port(directory):
    user = User(directory)
    with running_cluster(directory, configuration="billing: {provider: test}\n") as cluster:
        secret = cluster.directory / "token-secret"
        assert "--secret-file, MARQUEE_SECRET_FILE or a context" in user.fails("schema", "apply")
        user.succeeds("schema", "apply", MARQUEE_NODE=address(1), MARQUEE_SECRET_FILE=secret)
        user.succeeds("context", "set", "local", "--node", f"{address(1)}:8080", "--secret-file", secret)
        user.succeeds("context", "use", "local")
        assert user.json("status")["nodes"][0]["status"] == "up"
        assert user.json("titles") == {"titles": []}
        assert user.json("billing", "audit")["discrepancies"] == []
        assert "needs the admin listener: omit the port" in user.fails("status", "--node", f"{address(1)}:8080")


def test_a_metrics_token_reads_metrics_and_nothing_else(directory):
    user = User(directory)
    # Off loopback the admin listener asks for a token.
    with running_cluster(directory, listen=", admin_address: 0.0.0.0") as cluster:
        secret = ["--secret-file", cluster.directory / "token-secret"]
        assert "unknown scope metric; choose from: content," in user.fails("token", "--scope", "metric", *secret)
        assert "--user UUID" in user.fails("token", *secret)
        token = user.succeeds("token", "--scope", "metrics", *secret).strip()
        admin = f"http://{address(1)}:10000"
        assert request("GET", f"{admin}/metrics")[0] == 401
        assert request("GET", f"{admin}/metrics", token=token)[0] == 200
        for method, path in (("GET", "/ring"), ("POST", "/schema"), ("DELETE", "/members/local")):
            status, _, body = request(method, admin + path, token=token)
            assert status == 403 and json.loads(body)["type"].endswith(":scope")
