"""Stock tools work from the OpenAPI document: a generated client calls every operation of a viewer, and generated
requests (schemathesis) get only the responses that it describes."""

import base64
import copy
import json
import re
import subprocess
import sys
from functools import partial
from importlib import import_module

import billing
import harness
import pytest
from cluster import ROOT, TOOLS, address, load_schemas, request
from test_access_matrix import resolved
from test_accounts import PASSWORD, ask, sign_up
from titles import USER, Title, beeps, ffmpeg, flashes
from viewer_app import Operations, ViewerApp
from viewers import signed

SCHEMATHESIS = TOOLS / "schemathesis/bin/schemathesis"
GENERATOR = TOOLS / "generator"
# It prints these for any OpenAPI 3.1 document, even one whose only schema is an object with one string.
GENERATOR_NOTICES = ("OpenAPI 3.1 support is still in beta", "Failed to get the schema name: null")
ORIGIN = f"http://{address(1)}:8080"
DOCUMENT = f"{ORIGIN}/api/v1/openapi.json"
VIEWER_DOCUMENT = f"{ORIGIN}/api/v1/openapi-viewer.json"
MAX_VIEWER_MODELS = 150
CASES_OF_ROUTE = 60
MIN_CASES = 2000
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"


@pytest.fixture
def cluster(directory):
    """One node with the title `film`."""
    ffmpeg(*flashes(2), *beeps(2), directory / "film.mp4")
    configuration = billing.CONFIGURATION + "limits: {http_requests_per_s: 10000}\n"
    configuration += f"mail: {{url: 'file:{directory}', from: tv@example.org, site: '{ORIGIN}'}}\n"
    with harness.running_cluster(directory, 1, configuration) as running:
        load_schemas()
        Title(running, directory / "film.mp4", "film", title="Night Train", profile="fixed_ladder").ended("published")
        yield running


def subscribe(token):
    customer = billing.Customer(token)
    customer.give_card()
    customer.choose("premium")


def run(program, *words, directory):
    done = subprocess.run(
        [program, *map(str, words)], cwd=directory, capture_output=True, text=True, stdin=subprocess.DEVNULL
    )
    assert done.returncode == 0, (done.stdout + done.stderr)[-12_000:]
    return done.stdout


def generate_client(directory):
    """Runs the manual's command, and imports the client."""
    manual = (ROOT / "Cluster/docs/http-api.md").read_text().replace("\\\n", "")
    (command,) = re.findall(r"(?m)^openapi-generator-cli (.*)", manual)
    words = command.replace("http://127.0.0.1:8080", ORIGIN).split()
    output = run(GENERATOR / "bin/openapi-generator-cli", *words, directory=directory)
    warnings = [line for line in output.splitlines() if re.search(r"\b(WARN|ERROR)\b", line)]
    assert [line for line in warnings if not any(notice in line for notice in GENERATOR_NOTICES)] == []
    sys.path += [str(directory / "client"), *map(str, GENERATOR.glob("lib/*/site-packages"))]
    return import_module("marquee_client")


def operate(cluster, *words):
    return cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")


def fill_catalogue(cluster, clip):
    def put(path, body):
        status, _, text = request("PUT", f"{ORIGIN}/api/v1/catalog/{path}", body, token=cluster.token(USER, "content"))
        assert status < 300, text

    episode = {"season_number": 1, "episode_number": 1, "episode_id": "pilot", "title": "Pilot"}
    put("series", {"title": "Harbour", "type": "series", "state": "live", "episodes": [episode]})
    put("sequel", {"title": "Sequel", "state": "live"})
    put("teaser", {"title": "Teaser", "state": "draft"})
    put(
        "film/artwork/poster",
        ffmpeg("-f", "lavfi", "-i", "color=teal:s=640x360", "-frames:v", 1, "-f", "mjpeg", "-")[0],
    )
    for name in ("pilot", "teaser"):
        Title(cluster, clip, name, profile="fixed_ladder").ended("published")
    operate(cluster, "title", "edit", "film", "--rating", "PG", "--cast", "Ann Lee,Bo Chen", "--trailer", "teaser")
    operate(cluster, "storefront", "on", "--default-country", "GB")


@pytest.mark.slow
def test_a_generated_client_calls_every_operation_of_a_viewer(cluster, directory):
    fill_catalogue(cluster, directory / "film.mp4")
    api = Operations(generate_client(directory), ORIGIN)
    assert len(list((directory / "client/marquee_client/models").glob("[a-z]*.py"))) < MAX_VIEWER_MODELS

    app = ViewerApp(api, partial(operate, cluster), directory)
    app.subscribe()
    app.browse()
    app.keep_lists()
    app.play()
    app.download()
    app.manage_profiles()
    app.manage_devices()
    app.manage_subscription()
    app.manage_account()
    app.join_and_leave()

    paths = json.loads(request("GET", VIEWER_DOCUMENT)[2])["paths"]
    names = {operation["operationId"].lower() for operations in paths.values() for operation in operations.values()}
    assert {name.replace("_", "") for name in api.succeeded} == names


def test_no_two_schemas_share_a_name(cluster):
    """The unit tests lack the node's own routes. A schema whose name is taken stays inline, with a `title`."""

    def find_inline(part):
        if isinstance(part, dict):
            yield from ([part["title"]] if "type" in part and isinstance(part.get("title"), str) else [])
            part = list(part.values())
        for inner in part if isinstance(part, list) else []:
            yield from find_inline(inner)

    for url in (DOCUMENT, f"http://{address(1)}:10000/openapi.json"):
        text = request("GET", url)[2]
        assert list(find_inline(json.loads(text))) == []
        assert b"*/*" not in text


def check_operations(directory, token, wanted, known_ids):
    """Some requests name things that exist, since random IDs would all get a 404. Returns their count."""
    document = json.loads(request("GET", DOCUMENT)[2])
    # The others stay in the document, or schemathesis would send their methods as unsupported ones.
    included = []
    for operations in document["paths"].values():
        for operation in filter(wanted, operations.values()):
            included += ["--include-operation-id", operation["operationId"]]
            body = operation.get("requestBody", {}).get("content", {}).get("application/json", {})
            if "schema" in body:
                # A copy, since other operations share the named schema.
                body["schema"] = copy.deepcopy(resolved(body["schema"], document))
            fields = body.get("schema", {}).get("properties", {})
            places = [(fields, name, name) for name in fields]
            places += [(parameter, "schema", parameter["name"]) for parameter in operation.get("parameters", [])]
            for holder, key, name in places:
                if name in known_ids:
                    holder[key] = {"anyOf": [{"enum": [known_ids[name]]}, holder[key]]}
    (directory / "openapi.json").write_text(json.dumps(document))
    options = ["--checks", CHECKS, "--max-examples", CASES_OF_ROUTE, "--continue-on-failure", "--no-color", "--seed", 1]
    target = ["openapi.json", "--url", ORIGIN, "-H", f"Authorization: Bearer {token}", *included]
    output = run(SCHEMATHESIS, "run", *target, *options, "--phases", "coverage,fuzzing", directory=directory)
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
