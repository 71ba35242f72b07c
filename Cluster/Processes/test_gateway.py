"""What stands between clients and the services, on real nodes: requests that come again through another node, answers that say
how sure they are, and what operators do to requests while the nodes run."""
import json
import os
import signal
import time
import uuid

import pytest
from cluster import address, expect, load_schemas, request, wait_until
from harness import running_cluster
from test_accounts import ask, sign_up


def test_a_request_comes_again_through_another_node(directory):
    """A node dies with a request; the client asks the next one, and everything is there once."""
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        _, device = sign_up(1, "ada@example.org")
        token = device["access_token"]

        def add(node, key):
            url = f"http://{address(node)}:8080/api/v1/profiles"
            try:
                status, headers, body = request("POST", url, {"name": key}, token, {"Idempotency-Key": key})
            except OSError:
                return 0, None, None
            return status, json.loads(body), headers.get("Idempotency-Replayed")

        first = add(2, "a")
        again = add(3, "a")
        expect(first[0] == 201 and again == (201, first[1], "true"), f"{first}, then {again}")
        expect(add(1, "a")[1] == first[1], "the third node knows nothing of it")
        url = f"http://{address(1)}:8080/api/v1/profiles"
        status, _, _ = request("POST", url, {"name": "another"}, token, {"Idempotency-Key": "a"})
        expect(status == 422, f"another request with this key: {status}")
        # Killed while it is asked: whether it had made anything nobody knows.
        key = str(uuid.uuid4())
        cluster.kill(3)
        lost = add(3, key)
        expect(lost[0] == 0, f"a dead node answers {lost}")
        expect(add(1, key)[0] == add(2, key)[0] == 201, "it is not made")
        names = [profile["name"] for profile in ask(1, "GET", "/profiles", token=token)[1]["profiles"]]
        expect(sorted(names) == sorted(["Me", "a", key]), f"there are {names}")


def test_answers_say_how_sure_they_are(directory):
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        _, device = sign_up(1, "ada@example.org")

        def level(path):
            status, headers, _ = request("GET", f"http://{address(1)}:8080/api/v1{path}", token=device["access_token"], seconds=30)
            return status, headers.get("Consistency")

        expect(level("/sessions") == (200, "strong"), f"who is signed in: {level('/sessions')}")
        expect(level("/profiles") == (200, "quorum"), f"who watches: {level('/profiles')}")
        before = time.time()
        cluster.kill(2)
        expect(level("/profiles") == (200, "quorum"), "one dead node takes the quorum away")
        cluster.kill(3)
        status, alone = wait_until(lambda: (found := level("/profiles"))[0] == 200 and found, 30, "the last node answers")
        stated, _, since = alone.partition("; as-of=@")
        expect(stated == "one" and before - 30 < int(since) <= time.time(), f"the last node says {alone}")
        status, _ = level("/sessions")
        expect(status == 503, f"who is signed in, without a quorum: {status}")


@pytest.mark.slow
def test_operators_hold_requests_up(directory):
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        _, device = sign_up(1, "ada@example.org")
        support = ["--secret-file", cluster.directory / "token-secret"]

        def statuses(path="/profiles"):
            return [ask(node, "GET", path, token=device["access_token"])[0] for node in (1, 2, 3)]

        cluster.marquee("filter", "set", "closed", "fail", "--operation", "profiles", "--status", "502", *support)
        wait_until(lambda: statuses() == 3 * [502], 15, "all nodes fail the requests")
        expect(statuses("/sessions") == 3 * [200], "others fail, too")
        expect("closed  fail with 502  profiles" in cluster.marquee("filter", "list", *support), "it is not listed")
        cluster.marquee("filter", "remove", "closed", *support)
        wait_until(lambda: statuses() == 3 * [200], 15, "all nodes serve again")
        cluster.marquee("account", "plan", "ada@example.org", "premium", *support)
        changes = cluster.marquee("audit", *support)
        expect("setPlan" in changes and "removeFilter" in changes and "ada@" not in changes, f"what was changed: {changes}")


def test_a_new_token_secret_signs_nobody_out(directory):
    """Believed by all nodes first, then used, then alone; each step a signal and no restart."""
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        _, device = sign_up(1, "ada@example.org")
        file = cluster.directory / "token-secret"
        old, new = file.read_text().strip(), "0123456789abcdef" * 4

        def take(*secrets):
            file.write_text("\n".join(secrets) + "\n")
            for node in (1, 2, 3):
                before = cluster.log_tail(node, 500).count("reloaded the token secrets")
                os.kill(cluster.pid(node), signal.SIGHUP)
                wait_until(lambda: cluster.log_tail(node, 500).count("reloaded the token secrets") > before, 10, "it is read")

        def statuses(of):
            return [ask(node, "GET", "/sessions", token=of["access_token"])[0] for node in (1, 2, 3)]

        take(old, new)
        take(new, old)
        expect(statuses(device) == [200, 200, 200], "the old token is not believed any more")
        status, fresh = ask(2, "POST", "/sessions/refresh", {"refresh_token": device["refresh_token"]})
        expect(status == 200, f"its refresh token answers {status}")
        take(new)
        expect(statuses(fresh) == [200, 200, 200], "the new token is not believed")
        expect(statuses(device) == [401, 401, 401], "the old secret is believed for ever")
