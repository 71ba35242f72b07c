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
    (10000, r"PUT /billing/accounts/[^/]+/import", "operations"),
    (10000, r"\w+ /(accounts|playback-decisions|billing/accounts)/", "support"),
    (10000, r"GET /customers(/export)?$", "support"),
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
        assert counts.pop("licensing") == 5
        assert min(counts.values()) >= 5, counts


def test_a_changed_members_token_opens_no_route(directory):
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        secret = ["--secret-file", cluster.directory / "token-secret"]
        nobody = cluster.marquee("token", "--scope", "metrics", *secret).strip()
        routes = [route for route in guarded_routes() if refused_scope(*route[:2], nobody)]
        roles = ",".join(SCOPES)
        assert len(routes) > 50
        # A removal, a demotion and a new password, each on another node than the one that is asked.
        for change in (["remove", "sam"], ["add", "sam", "content"], ["add", "sam", roles]):
            for is_read in (False, True):
                token = cluster.hire("sam", roles, PASSWORD)
                assert request("GET", f"http://{address(1)}:10000/staff", token=token)[0] == 200
                cluster.marquee("staff", *change, *secret, "--node", address(2), typed="another password")
                time.sleep(2 if is_read else 0)
                for method, url, _ in routes:
                    if (method == "GET") == is_read:
                        assert b"changed or removed" in request(method, url, token=token)[2], (change, method, url)

        current = cluster.hire("olga", roles, PASSWORD)
        cluster.kill(2)
        cluster.kill(3)
        for method, url, scope in routes:
            if (method, scope) != ("GET", "operations"):
                assert request(method, url, token=current)[0] == 503, (method, url)
        figures = f"http://{address(1)}:10000/figures"
        assert [request("GET", figures, token=one)[0] for one in (current, token)] == [200, 401]


def browser_session(name, port):
    body = {"name": name, "password": PASSWORD}
    own_page = {"Sec-Fetch-Site": "same-origin"}
    return json.loads(request("POST", f"http://{address(1)}:{port}/staff-session", body, headers=own_page)[2])
