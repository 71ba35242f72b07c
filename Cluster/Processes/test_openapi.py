"""Stock tools work from the OpenAPI document: a generated client plays a title, and generated requests (schemathesis)
get only the responses that it describes."""

import base64
import json
import re
import subprocess
import sys
import time
from importlib import import_module

import billing
import harness
import pytest
from cluster import TOOLS, address, load_schemas, request, wait_until
from test_accounts import PASSWORD, ask, sign_up
from titles import Title, beeps, ffmpeg, flashes
from viewers import signed

ENVIRONMENT = TOOLS / "schemathesis"
ORIGIN = f"http://{address(1)}:8080"
DOCUMENT = f"{ORIGIN}/api/v1/openapi.json"
CASES_OF_ROUTE = 60
MIN_CASES = 2000
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"


@pytest.fixture
def cluster(directory):
    """One node with the title `film`."""
    ffmpeg(*flashes(2), *beeps(2), directory / "film.mp4")
    configuration = billing.CONFIGURATION + "limits: {http_requests_per_s: 10000}\n"
    with harness.running_cluster(directory, 1, configuration) as running:
        load_schemas()
        Title(running, directory / "film.mp4", "film", title="Night Train", profile="fixed_ladder").ended("published")
        yield running


def subscribe(token):
    customer = billing.Customer(token)
    customer.give_card()
    customer.choose("premium")


def run(program, *words, directory):
    command = [ENVIRONMENT / "bin" / program, *map(str, words)]
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    assert done.returncode == 0, (done.stdout + done.stderr)[-12_000:]
    return done.stdout


def test_a_generated_client_signs_up_searches_and_plays(cluster, directory):
    configuration = {"post_hooks": [], "content_type_overrides": {"*/*": "application/octet-stream"}}
    (directory / "generator.json").write_text(json.dumps(configuration))
    options = ["--meta", "none", "--config", "generator.json", "--fail-on-warning"]
    run("openapi-python-client", "generate", "--url", DOCUMENT, *options, directory=directory)
    sys.path += [str(directory), *map(str, ENVIRONMENT.glob("lib/*/site-packages"))]
    package = import_module("marquee_client")
    models = import_module("marquee_client.models")
    client = package.Client(ORIGIN)

    def call(operation, **arguments):
        response = import_module(f"marquee_client.api.default.{operation}").sync_detailed(client=client, **arguments)
        assert response.status_code < 300, response.content
        return response.parsed

    session = call("sign_up", body=models.SignUpBody(email="ada@example.org", password=PASSWORD, country="GB"))
    subscribe(session.access_token)
    client = package.AuthenticatedClient(ORIGIN, token=session.access_token)
    profile = call("profiles").profiles[0].profile_id
    found = wait_until(lambda: call("search_titles", profile_id=profile, q="night").titles, 30, "the title is found")
    stream = {"profile_id": profile, "video_id": found[0].video_id}
    device = models.PlaybackManifestBodyDevice.from_dict({"type": "web"})
    manifest = call("playback_manifest", body=models.PlaybackManifestBody(**stream, device=device))
    frames = ffmpeg("-i", manifest.manifests.hls, "-map", "0:v:0", "-f", "framecrc", "-")[0]
    assert frames.count(b"\n0,") == 50
    heartbeat = models.PlaybackHeartbeatBody(**stream, playback_session_id=manifest.playback_session_id)
    assert call("playback_heartbeat", body=heartbeat).held_until_ms > time.time() * 1000


def check_operations(directory, token, wanted, known_ids):
    """Some requests name things that exist, since random IDs would all get a 404. Returns their count."""
    document = json.loads(request("GET", DOCUMENT)[2])
    # The others stay in the document, or schemathesis would send their methods as unsupported ones.
    included = []
    for operations in document["paths"].values():
        for operation in filter(wanted, operations.values()):
            included += ["--include-operation-id", operation["operationId"]]
            body = operation.get("requestBody", {}).get("content", {}).get("application/json", {})
            fields = body.get("schema", {}).get("properties", {})
            places = [(fields, name, name) for name in fields]
            places += [(parameter, "schema", parameter["name"]) for parameter in operation.get("parameters", [])]
            for holder, key, name in places:
                if name in known_ids:
                    holder[key] = {"anyOf": [{"enum": [known_ids[name]]}, holder[key]]}
    (directory / "openapi.json").write_text(json.dumps(document))
    options = ["--checks", CHECKS, "--max-examples", CASES_OF_ROUTE, "--continue-on-failure", "--no-color", "--seed", 1]
    target = ["openapi.json", "--url", ORIGIN, "-H", f"Authorization: Bearer {token}", *included]
    output = run("schemathesis", "run", *target, *options, "--phases", "coverage,fuzzing", directory=directory)
    count = int(re.search(r"(\d+) generated", output)[1])
    print(f"{count:,} requests")
    return count


def is_for_staff(operation):
    return any(scheme["bearer"] for scheme in operation["security"])


def lasting_an_hour(cluster, token):
    claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
    return signed(claims | {"exp": claims["iat"] + 3600}, (cluster.directory / "token-secret").read_bytes().strip())


@pytest.mark.slow
def test_a_viewer_gets_only_documented_responses(cluster, directory):
    token = lasting_an_hour(cluster, sign_up(1, "ada@example.org")[1]["access_token"])
    subscribe(token)
    profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
    known_ids = {"profile_id": profile, "video_id": "film"}

    def must_be_last(operation):
        return operation["operationId"] in ("removeProfile", "signOut", "signOutEverywhere")

    count = check_operations(directory, token, lambda one: not is_for_staff(one) and not must_be_last(one), known_ids)
    assert count >= MIN_CASES and ask(1, "GET", f"/home?profile_id={profile}", token=token)[0] == 200
    check_operations(directory, token, must_be_last, known_ids)


@pytest.mark.slow
def test_staff_get_only_documented_responses(cluster, directory):
    customer = sign_up(1, "ada@example.org")[1]
    subscribe(customer["access_token"])
    token = lasting_an_hour(cluster, cluster.hire("sam", "licensing,support,operator", PASSWORD))
    known_ids = {"user_id": customer["user_id"], "email": "ada@example.org", "video_id": "film"}
    assert check_operations(directory, token, is_for_staff, known_ids) >= MIN_CASES
    assert ask(1, "GET", "/videos", token=token)[0] == 200
