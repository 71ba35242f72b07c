"""An access token stops working when its session ends, on every route of the OpenAPI document and on every node."""

import json
import time
import uuid

import billing
import harness
from cluster import address, load_schemas, request, wait_until
from test_access_matrix import Victim, routes
from test_accounts import PASSWORD, ask, sign_up

NODES = (1, 2, 3)
EMAIL = "ada@example.org"
# Within this time every request must be refused; only reads and a player's reports may pass until then.
GRACE_SECONDS = 2
PLAYER_REPORTS = ("/api/v1/playback/", "/api/v1/streams/")


class Device(Victim):
    """A signed-in device, with values for every field that a route asks for."""

    def __init__(self, node):
        status, self.device = ask(node, "POST", "/sessions", {"email": EMAIL, "password": PASSWORD})
        assert status in (200, 201), self.device
        self.token = self.device["access_token"]
        profile = ask(node, "GET", "/profiles", token=self.token)[1]["profiles"][0]["profile_id"]
        self.ids = {"profile_id": profile, "session_id": self.device["session_id"], "video_id": "film"}
        self.ids |= {name: str(uuid.uuid1()) for name in ("stream_id", "download_id", "playback_session_id")}
        for other in NODES:
            assert ask(other, "GET", f"/history?profile_id={profile}", token=self.token)[0] == 200

    def admitted(self, requests):
        """The requests that some node does not refuse for their token."""
        found = []
        for method, path, body in requests:
            for node in NODES:
                status, _, text = request(method, f"http://{address(node)}:8080{path}", body, token=self.token)
                is_refused = status == 401 or (
                    status == 403 and json.loads(text)["type"].endswith(("signed-out", "scope", "node"))
                )
                if not is_refused:
                    found.append(f"{method} {path} at node {node}: {status}")
        return found


def test_an_ended_session_closes_its_token_everywhere(directory):
    with harness.running_cluster(directory, 3, configuration=billing.CONFIGURATION) as cluster:
        load_schemas()
        assert sign_up(1, EMAIL)[0] == 201
        document = json.loads(request("GET", f"http://{address(1)}:8080/api/v1/openapi.json")[2])

        def sign_out(device):
            assert ask(1, "DELETE", "/sessions", token=device.token)[0] == 204

        def support_signs_out(_):
            cluster.marquee("account", "sign-out", EMAIL, "--secret-file", cluster.directory / "token-secret")

        def change_password(_):
            body = {"password": PASSWORD, "new_password": "another long phrase"}
            assert ask(1, "PUT", "/password", body, Device(1).token)[0] == 204

        for end in (sign_out, support_signs_out, change_password):
            # A refused change tells a node that the session has ended, so the reader sends none.
            writer, reader = Device(2), Device(3)
            wanted = [
                (method, path, body) for method, path, body, needs_token in routes(document, writer) if needs_token
            ]
            changes = [one for one in wanted if is_change(*one[:2])]
            assert len(changes) > 20
            end(writer)
            due = time.monotonic() + GRACE_SECONDS
            assert writer.admitted(changes) == [], end.__name__
            wait_until(lambda due=due: time.monotonic() >= due, 2 * GRACE_SECONDS, "the grace period ends")
            assert reader.admitted(sorted(wanted, key=lambda one: is_change(*one[:2]))) == [], end.__name__


def is_change(method, path):
    return method == "DELETE" or (method != "GET" and not path.startswith(PLAYER_REPORTS))
