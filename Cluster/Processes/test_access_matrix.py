"""Every route that the OpenAPI document has, by every method, by every kind of token, with the ids of somebody else's account:
whoever may not is refused, learns nothing, and changes nothing. The requests are made of the document, so a new route is
among them by itself."""
import json
import time
import uuid

import billing
import harness
from cluster import address, expect, load_schemas, request, wait_until
from test_accounts import PASSWORD, ask, sign_up
from viewers import signed

METHODS = ("get", "put", "post", "delete", "patch")
HOURS = 3600


def resolved(schema, document):
    """The named schema that a schema refers to, alone or as an alternative to null; otherwise the schema itself."""
    reference = schema.get("anyOf", [schema])[0].get("$ref")
    return document["components"]["schemas"][reference.split("/")[-1]] if reference else schema


class Victim:
    """An account with all that it can have; the ids by the names that routes and bodies give them."""

    def __init__(self):
        status, self.device = sign_up(1, "ada@example.org")
        expect(status == 201, f"signing up: {status}")
        self.token = self.device["access_token"]
        profile = ask(1, "GET", "/profiles", token=self.token)[1]["profiles"][0]["profile_id"]
        self.ids = {
            "profile_id": profile, "session_id": self.device["session_id"], "user_id": self.device["user_id"],
            "stream_id": str(uuid.uuid1()), "video_id": "film", "password": "not her password", "email": "ada@example.org",
            "refresh_token": "none", "playback_session_id": str(uuid.uuid1()), "download_id": str(uuid.uuid1()), "pin": "1234",
        }
        status, _ = ask(1, "PUT", f"/profiles/{profile}/pin", {"pin": "1234", "password": PASSWORD}, self.token)
        expect(status == 204, f"locking her profile: {status}")
        customer = billing.Customer(self.token)
        customer.give_card()
        customer.choose("basic")
        wait_until(lambda: "serial" in self.state["billing"]["documents"][0], 30, "her invoice has its number")

    @property
    def state(self):
        """All that is known of her, without what only passes time."""
        status, data = ask(1, "GET", "/account/data", token=self.token)
        expect(status == 200, f"her data: {status} {data}")
        return {name: value for name, value in data.items() if name != "playback_decisions"}

    def sample(self, schema, document, name=""):
        """A value that a schema admits, hers where it is an id."""
        if name in self.ids:
            return self.ids[name]
        schema = resolved(schema, document)
        if "enum" in schema:
            return schema["enum"][0]
        kind = schema.get("type")
        kind = kind[0] if isinstance(kind, list) else kind
        if kind == "object":
            return {key: self.sample(value, document, key) for key, value in schema.get("properties", {}).items()}
        return {"integer": 1, "boolean": True, "array": []}.get(kind, "text")


def routes(document, victim):
    """(method, path with her ids, body, whether a token is asked for), also for methods that a path does not have."""
    for pattern, operations in document["paths"].items():
        path = pattern
        for name, value in victim.ids.items():
            path = path.replace(f"{{{name}}}", value)
        path = path.replace("{", "").replace("}", "")
        for method in METHODS:
            operation = operations.get(method)
            content = (operation or {}).get("requestBody", {}).get("content", {})
            schema = content.get("application/json", {}).get("schema")
            wanted = [one for one in (operation or {}).get("parameters", []) if one["in"] == "query" and one["required"]]
            query = "&".join(f"{one['name']}={victim.sample(one['schema'], document, one['name'])}" for one in wanted)
            body = schema and victim.sample(schema, document)
            needs_token = operation and bool(operation.get("security"))
            yield method.upper(), f"{path}?{query}" if query else path, body, needs_token


def test_nobody_gets_at_what_is_another_accounts(directory):
    with harness.running_cluster(directory, configuration=billing.CONFIGURATION) as cluster:
        load_schemas()
        victim = Victim()
        status, thief = sign_up(1, "eve@example.org")
        expect(status == 201, f"signing up: {status}")
        secret = (cluster.directory / "token-secret").read_bytes().strip()
        now = int(time.time())
        claims = {"sub": victim.ids["user_id"], "aud": "marquee", "iat": now, "exp": now + HOURS}
        tokens = {
            "none": None, "nonsense": "nonsense", "of another secret": signed(claims, b"x" * 32),
            "unsigned": signed(claims, secret, "none"), "expired": signed({**claims, "exp": now - HOURS}, secret),
            "for something else": signed({**claims, "aud": "other"}, secret), "to refresh with": victim.device["refresh_token"],
        }
        document = json.loads(request("GET", f"http://{address(1)}:8080/api/v1/openapi.json")[2])
        before = victim.state
        count = 0
        for method, path, body, asks in routes(document, victim):
            if asks is None:
                continue
            for kind, token in tokens.items():
                status, _, text = request(method, f"http://{address(1)}:8080{path}", body, token=token)
                expect(status < 500, f"{method} {path} with a token {kind}: {status} {text}")
                expect(not asks or status == 401, f"{method} {path} with a token {kind}: {status} {text}")
                count += 1
            if not asks:
                continue
            status, _, text = request(method, f"http://{address(1)}:8080{path}", body, token=thief["access_token"])
            expect(status < 500, f"{method} {path} as another account: {status} {text}")
            if "profile_id=" in path or "profile_id" in (body or {}):
                expect(status in (403, 404), f"{method} {path} for her profile as another account: {status} {text}")
            expect(b"ada@example" not in text and victim.ids["session_id"].encode() not in text, f"{method} {path} tells {text}")
            count += 1
            if (method, path) == ("DELETE", "/api/v1/sessions"):
                # She has signed herself out.
                status, thief = ask(1, "POST", "/sessions", {"email": "eve@example.org", "password": "correct horse battery"})
        expect(victim.state == before, f"{victim.state} was {before}")
        print(f"        {count} requests, none let through", flush=True)
