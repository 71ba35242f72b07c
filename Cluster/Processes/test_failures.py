"""`marquee failures` and the access log, on real nodes."""

import json
import os
import signal

import firewall
import pytest
from account_client import PASSWORD, sign_up
from cluster import address, request, wait_until
from harness import running_cluster

EMAIL = "ada@example.org"
ACCESS_LOG = "logging: {access_log: true}\n"


def run(cluster, *words):
    return cluster.run(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")


def find(cluster, word):
    return json.loads(run(cluster, "failures", word, "--json").stdout)["failures"]


def fail(node, status, path, body=None, **options):
    """Returns the request's ID."""
    answer = request("POST" if body else "GET", f"http://{address(node)}:8080{path}", body, seconds=30, **options)
    assert answer[0] == status, answer
    return answer[1]["X-Request-Id"]


def test_a_failure_is_found_by_its_id_or_account_with_and_without_a_quorum(directory):
    with running_cluster(directory, 3, ACCESS_LOG) as cluster:
        assert run(cluster, "schema", "apply").returncode == 0
        tokens = sign_up(1, EMAIL)[1]
        wrong = fail(2, 403, "/api/v1/sessions", {"email": EMAIL, "password": PASSWORD + "!"})
        for word in (wrong, EMAIL, tokens["user_id"]):
            assert [(one["request_id"], one["node"]) for one in find(cluster, word)] == [(wrong, address(2))]
        assert run(cluster, "failures", "0" * 32).returncode == 1
        assert "32 hexadecimal digits" in run(cluster, "failures", "nonsense").stderr
        slow = ["filter", "set", "slow", "delay", "--ms", "1", "--subject"]
        assert "No account was found" in run(cluster, *slow, "nobody@example.org").stdout
        assert json.loads(run(cluster, *slow, EMAIL, "--json").stdout)["subject"] == tokens["user_id"]

        cluster.kill(3)
        cluster.wait_for_views([1], up=[1, 2])
        os.kill(cluster.pid(2), signal.SIGSTOP)
        try:
            late = fail(1, 503, "/api/v1/sessions", token=tokens["access_token"])
        finally:
            cluster.kill(2)
        cluster.wait_for_views([1], up=[1])
        text = run(cluster, "failures", EMAIL).stdout
        print(text)
        assert late in text and "GET /api/v1/sessions" in text
        assert f"{address(2)} is " in text and f"{address(3)} is down" in text
        assert f"{address(3)} could not be asked" in text

        cluster.stop(1)
        logs = "".join(file.read_text() for file in cluster.directory.glob("node-*/data/access-log/access.jsonl"))
        assert {wrong, late} <= {json.loads(line)["request_id"] for line in logs.splitlines()}
        logs += cluster.log_tail(1, 10_000) + text
        assert [secret for secret in (EMAIL, PASSWORD, tokens["access_token"]) if secret in logs] == []


def test_a_node_that_is_cut_off_is_asked_directly(directory):
    with running_cluster(directory, 2) as cluster, firewall.dropping("tcp dport 7000"):
        missing = fail(2, 404, "/api/v1/nothing")
        assert [one["node"] for one in find(cluster, missing)] == [address(2)]


def test_an_access_log_that_is_moved_or_deleted_begins_again(directory):
    with running_cluster(directory, 1, ACCESS_LOG) as cluster:
        path = cluster.directory / "node-1" / "data" / "access-log" / "access.jsonl"

        def logs_a_request():
            missing = fail(1, 404, "/api/v1/nothing")
            wait_until(lambda: path.exists() and missing in path.read_text(), 10, "the request is logged")

        logs_a_request()
        path.rename(path.with_suffix(".old"))
        path.touch()
        logs_a_request()
        path.unlink()
        logs_a_request()


@pytest.mark.slow
def test_a_blocked_access_log_drops_lines_and_says_so(directory):
    with running_cluster(directory, 1, ACCESS_LOG) as cluster:
        cluster.stop(1)
        path = cluster.directory / "node-1" / "data" / "access-log" / "access.jsonl"
        path.unlink()
        os.mkfifo(path)
        with os.fdopen(os.open(path, os.O_RDONLY | os.O_NONBLOCK), "rb", buffering=0) as pipe:
            cluster.start(1)
            for _ in range(8000):
                fail(1, 404, "/api/v1/nothing")
            wait_until(lambda: b'"dropped_lines":' in (pipe.read() or b""), 30, "the log counts its dropped lines")
            assert "the access log drops lines" in cluster.log_tail(1, 1000)
