"""Every role against every route that needs a scope, on both listeners, as their OpenAPI documents list them."""

import json
import re
import time
import uuid

from cluster import address, load_schemas, request
from harness import running_cluster
from viewers import signed

PASSWORD = "open sesame"
SCOPES = {
    "content": {"content"},
    "licensing": {"content", "licensing"},
    "support": {"support"},
    "operator": {"operations"},
}
# What a route must need, by its port and the start of its path. The first that fits counts.
POLICY = [
    (8080, "GET /api/v1/licences/", "content"),
    (8080, r"\w+ /api/v1/licences/", "licensing"),
    (8080, "", "content"),
    (10000, r"\w+ /(accounts|playback-decisions|billing/accounts)/", "support"),
    (10000, "", "operations"),
]
DOCUMENTS = {8080: "/api/v1/openapi.json", 10000: "/openapi.json"}


def guarded_routes():
    for port, path in DOCUMENTS.items():
        origin = f"http://{address(1)}:{port}"
        for pattern, operations in json.loads(request("GET", origin + path)[2])["paths"].items():
            url = origin + re.sub(r"\{.*?\}", str(uuid.uuid4()), pattern)
            for method, operation in operations.items():
                if operation.get("security"):
                    line = f"{method.upper()} {pattern}"
                    scope = next(scope for at, start, scope in POLICY if at == port and re.match(start, line))
                    yield method.upper(), url, scope


def refused_scope(method, url, token):
    """The scope for lack of which the request is refused."""
    status, headers, _ = request(method, url, token=token)
    found = re.search('scope="(.*?)"', headers.get("WWW-Authenticate", "")) if status == 403 else None
    return found and found[1]


def test_no_role_gets_at_another_roles_routes(directory):
    with running_cluster(directory) as cluster:
        load_schemas()
        secret = ["--secret-file", cluster.directory / "token-secret"]
        nobody = cluster.marquee("token", "--scope", "metrics", *secret).strip()
        now = int(time.time())
        claims = {"sub": "staff:olga", "aud": "marquee", "iat": now, "exp": now + 3600, "scope": "operations:read"}
        reader = signed(claims, secret[1].read_bytes().strip())
        tokens = {}
        for role in SCOPES:
            cluster.hire(role, role, PASSWORD)
            tokens[role] = browser_session(role, 10000)["access_token"]
            assert set(browser_session(role, 8080)["scopes"]) == SCOPES[role] & SCOPES["licensing"]
        counts = dict.fromkeys(set().union(*SCOPES.values()), 0)
        for method, url, expected in guarded_routes():
            # None for the routes of viewers and of nodes, which no role may use.
            needed = refused_scope(method, url, nobody)
            assert needed in (expected, None), (method, url)
            assert request(method, url)[0] == 401, (method, url)
            for role, token in tokens.items():
                # The role's own changes are not tried: some would drain or remove the node.
                if needed not in SCOPES[role]:
                    assert request(method, url, token=token)[0] == 403, (role, method, url)
                elif method == "GET":
                    assert request(method, url, token=token)[0] not in (401, 403), (role, url)
            may_read = (method, needed) == ("GET", "operations")
            assert (request(method, url, token=reader)[0] != 403) == may_read, (method, url)
            if needed:
                counts[needed] += 1
        print(f"        routes by scope: {counts}", flush=True)
        assert counts.pop("licensing") == 4
        assert min(counts.values()) >= 5, counts


def browser_session(name, port):
    body = {"name": name, "password": PASSWORD}
    own_page = {"Sec-Fetch-Site": "same-origin"}
    return json.loads(request("POST", f"http://{address(1)}:{port}/staff-session", body, headers=own_page)[2])
