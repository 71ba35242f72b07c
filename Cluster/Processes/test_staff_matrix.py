"""Every role against every route that needs a scope, on both listeners, as their OpenAPI documents list them."""

import json
import re
import time
import uuid

from cluster import address, load_schemas, request
from harness import running_cluster
from viewers import signed

PASSWORD = "open sesame"
SCOPES = {"content": "content", "support": "support", "operator": "operations"}
DOCUMENTS = {8080: "/api/v1/openapi.json", 10000: "/openapi.json"}


def guarded_routes():
    for port, path in DOCUMENTS.items():
        origin = f"http://{address(1)}:{port}"
        for pattern, operations in json.loads(request("GET", origin + path)[2])["paths"].items():
            url = origin + re.sub(r"\{.*?\}", str(uuid.uuid4()), pattern)
            for method, operation in operations.items():
                if operation.get("security"):
                    yield method.upper(), url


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
        for role, scope in SCOPES.items():
            cluster.hire(role, role, PASSWORD)
            body = {"name": role, "password": PASSWORD}
            own_page = {"Sec-Fetch-Site": "same-origin"}
            session = request("POST", f"http://{address(1)}:10000/staff-session", body, headers=own_page)[2]
            tokens[scope] = json.loads(session)["access_token"]
        counts = dict.fromkeys(tokens, 0)
        for method, url in guarded_routes():
            needed = refused_scope(method, url, nobody)
            assert request(method, url)[0] == 401, (method, url)
            for scope, token in tokens.items():
                # The role's own changes are not tried: some would drain or remove the node.
                if scope != needed:
                    assert request(method, url, token=token)[0] == 403, (scope, method, url)
                elif method == "GET":
                    assert request(method, url, token=token)[0] not in (401, 403), (scope, url)
            may_read = (method, needed) == ("GET", "operations")
            assert (request(method, url, token=reader)[0] != 403) == may_read, (method, url)
            if needed:
                counts[needed] += 1
        print(f"        routes by scope: {counts}", flush=True)
        assert min(counts.values()) >= 5, counts
