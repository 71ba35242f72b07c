"""What a node gives to other machines. Its address is one of the test's own network namespace."""

import http.client
import json
import re
import socket
import ssl
import subprocess
import time
import uuid
from contextlib import contextmanager, suppress

import isolation
import pytest
from cluster import MARQUEE, ROOT, request, wait_until
from deployment import with_setting
from manual import DOCS
from private_network import CLONE_NEWNS, LIBC, checked
from production import clip
from stub_server import secret_file
from test_bad_clients import frame, startup
from test_containers import pod_template
from test_init import marquee

ADDRESS = "192.0.2.1"
SITE = ["--public-url", "https://tv.example.org", "--proxies", "10.0.1.5"]
ACCOUNT = {"email": "ada@example.org", "password": "analytical engine", "country": "GB"}
QUERY = b"SELECT email FROM marquee.users"
ERROR, AUTHENTICATE = 0x00, 0x03
PAGE_SUMMARIES = ("Returns a page of the web app.", "Returns the web app's")
# The paths of each row of the threat model's "Routes that need no token", by words of that row.
PUBLIC = {
    "pages and files": r"/|/(assets|desk|console|support|player|service-worker\.js|manifest\.webmanifest)(/.*)?",
    "`/health`": r"/(health|live|ready|quorum|(api/v1/)?openapi(-viewer)?\.json|api/v1/(cdn-)?steering)",
    "Artwork": r"/api/v1/titles/\{video_id\}/(poster|artwork/.*)|/api/v1/brand|/brand/.*|/legal/.*",
    "`/robots.txt`": r"/robots\.txt|/sitemap\.xml|/api/v1/storefront/(variant|titles/.*/trailer)",
    "Sign-up": r"/api/v1/(accounts|password/letters|cancellation-links|browser/accounts)",
    "Sign-in of viewers and staff": r"/api/v1/((browser/|staff/)?sessions|staff/totp(/confirmation)?)|/staff-session",
    "Sign-in by code": r"/api/v1/(oauth/.*|browser/device-.*)",
    "Renewing a session": r"/api/v1/(browser|sessions)/refresh|/staff-session/tokens",
    "Resetting a password": r"/api/v1/(password/forgotten|account/address|account/email.*/(confirmation|refusal))",
    "`/media/`": r"/(media|api/v1/media-access|receipts|cancel|unsubscribe)/.*",
    "`/cdn/`": r"/cdn/.*",
    "webhook": r"/api/v1/billing/webhooks",
    "reports on sources": r"/api/v1/steering/reports",
    "check-ins": r"/api/v1/edges/\{name\}/.*",
}

pytestmark = pytest.mark.skipif(not isolation.has_namespaces(), reason="needs a network namespace")


def opened(directory, text):
    """The sample configuration, with what a node needs before it starts at another address."""
    values = {"listen.address": ADDRESS, "data_directory": "data"}
    for name in ("token", "cluster"):
        values[f"{name}_secret_file"] = str(secret_file(directory, f"{name}-secret", uuid.uuid4().hex * 2))
    file = directory / "marquee.yaml"
    file.write_text(text)
    configure(file, values)
    return ["serve", "--config", file], ["--node", ADDRESS, "--secret-file", directory / "token-secret"]


def configure(file, values):
    text = re.sub(r"(?m)^ *#.*\n", "", file.read_text())
    for path, value in values.items():
        text = with_setting(text, path, value)
    file.write_text(text)


def from_package(directory):
    script = 'source Tools/stage.sh; binary="$0"; service_configuration'
    return opened(directory, subprocess.check_output(["bash", "-c", f"root=.; {script}", MARQUEE], cwd=ROOT, text=True))


def from_config(directory):
    return opened(directory, marquee(directory, "config"))


def from_init(directory, *options, host=ADDRESS):
    marquee(directory, "init", "--hosts", host, "--data-directory", "data", *options)
    operator = directory / "marquee-cluster/operator"
    connection = ["--node", host, "--secret-file", operator / "token-secret", "--ca-file", operator / "ca.pem"]
    return ["serve", "--config", directory / "marquee-cluster" / host / "marquee.yaml"], connection


def from_kubernetes(directory):
    host = "marquee-0.nodes.marquee.svc.cluster.local"
    checked(LIBC.unshare(CLONE_NEWNS))
    (directory / "hosts").write_text(f"{ADDRESS} {host}\n")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["mount", "--bind", directory / "hosts", "/etc/hosts"], check=True)
    _, connection = from_init(directory, "--names", "marquee.marquee.svc.cluster.local", *SITE, host=host)
    secrets = str(directory / "marquee-cluster" / host)
    return [
        word.replace("/etc/marquee/$(POD)", secrets) for word in pod_template()["containers"][0]["args"]
    ], connection


@contextmanager
def serving(directory, words, connection):
    log = directory / "node.log"
    with log.open("wb") as output, subprocess.Popen([MARQUEE, *words], stderr=output) as node:
        try:

            def has_schema():
                assert node.poll() is None, log.read_text()
                return subprocess.run([MARQUEE, "schema", "apply", *connection], capture_output=True).returncode == 0

            wait_until(has_schema, 120, "the node has its tables")
            yield node
        finally:
            node.terminate()


def open_ports(node):
    """Those that the process listens on beyond loopback."""
    lines = subprocess.check_output(["ss", "-Hlntup"], text=True).splitlines()
    endpoints = [line.split()[4] for line in lines if f"pid={node.pid}," in line]
    return {int(one.rpartition(":")[2]) for one in endpoints if not one.startswith(("127.", "[::1]"))}


def any_certificate():
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def reply(port, uses_tls, *messages):
    """The start of the response to each message, until the node ends the connection."""
    replies = []
    with (
        suppress(OSError),
        socket.create_connection((ADDRESS, port), timeout=2) as plain,
        any_certificate().wrap_socket(plain) if uses_tls else plain as connection,
    ):
        for message in messages:
            connection.sendall(message)
            replies.append(connection.recv(4096))
    # A TLS alert is a refusal.
    return [one for one in replies if one and not one.startswith(b"\x15\x03")]


def check_cql(replies):
    opcodes = [one[4] for one in replies]
    assert opcodes in ([AUTHENTICATE], [AUTHENTICATE, ERROR]), replies


def check_http(port, uses_tls):
    connection = (
        http.client.HTTPSConnection(ADDRESS, port, timeout=30, context=any_certificate())
        if uses_tls
        else http.client.HTTPConnection(ADDRESS, port, timeout=30)
    )

    def ask(method, path, body=None, token=None):
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        text = response.read()
        connection.close()
        if response.status != 429:
            return response.status, text
        time.sleep(1)
        return ask(method, path, body, token)

    status, text = ask("GET", "/api/v1/openapi.json")
    is_api = status == 200
    paths = json.loads(text if is_api else ask("GET", "/openapi.json")[1])["paths"]
    assert len(paths) > 20
    unlisted = []
    for pattern, operations in paths.items():
        for method, operation in operations.items():
            if operation.get("security"):
                path = re.sub(r"\{.*?\}", str(uuid.uuid1()), pattern)
                status, text = ask(method.upper(), path, {} if "requestBody" in operation else None)
                assert status == 401, (port, method, pattern, status, text)
            elif not any(re.fullmatch(listed, pattern) for listed in PUBLIC.values()):
                is_page = method == "get" and operation["summary"].startswith(PAGE_SUMMARIES)
                unlisted += [] if is_page else [f"{method} {pattern}"]
    assert unlisted == [], f"the threat model does not list these routes of port {port}: {unlisted}"
    if is_api:
        status, text = ask("POST", "/api/v1/accounts", ACCOUNT)
        assert status == 201, text
        assert json.loads(ask("GET", "/api/v1/account", token=json.loads(text)["access_token"])[1]).get("plan") is None


PLAIN = {7000: None, 8080: "HTTP", 10000: "HTTP"}
SECURED = {7000: None, 7001: None, 8443: "HTTPS", 9042: "CQL over TLS", 10000: "HTTPS"}
WAYS = {
    "package": (from_package, PLAIN),
    "config": (from_config, PLAIN),
    "init": (from_init, SECURED),
    "init-with-url": (lambda directory: from_init(directory, *SITE), SECURED),
    "init-with-balancer": (lambda directory: from_init(directory, *SITE, "--balancer", "nginx"), SECURED),
    "kubernetes": (from_kubernetes, SECURED),
}


@pytest.mark.parametrize("way", [pytest.param(way, marks=[pytest.mark.peers] * (way == "kubernetes")) for way in WAYS])
def test_every_open_port_gives_only_what_the_threat_model_lists(directory, way):
    rows = (DOCS / "threat-model.md").read_text().split("### Routes that need no token")[1].split("\n## ")[0]
    assert [words for words in PUBLIC if words not in rows] == []
    prepare, expected = WAYS[way]
    with serving(directory, *prepare(directory)) as node:
        protocols = dict.fromkeys(open_ports(node))
        query = frame(0x07, len(QUERY).to_bytes(4, "big") + QUERY + b"\x00\x01\x00")
        for port in protocols:
            for uses_tls in (False, True):
                web = reply(port, uses_tls, f"GET /health HTTP/1.1\r\nHost: {ADDRESS}\r\n\r\n".encode())
                if web and web[0].startswith(b"HTTP/"):
                    protocols[port] = "HTTPS" if uses_tls else "HTTP"
                    check_http(port, uses_tls)
                    break
                if replies := reply(port, uses_tls, startup(), query):
                    protocols[port] = "CQL over TLS" if uses_tls else "CQL"
                    check_cql(replies)
                else:
                    assert web == []
        assert protocols == expected


def test_an_exposed_node_opens_titles_plans_and_cql_only_on_purpose(directory):
    words, connection = from_config(directory)
    source = clip(directory / "film.mp4", 1, "64x36")

    def api(method, path, body=None, token=None):
        status, _, text = request(method, f"http://{ADDRESS}:8080/api/v1/{path}", body, token, seconds=60)
        return json.loads(text or "{}") | {"code": status}

    def operate(*command):
        return marquee(directory, *command, *connection)

    def encode(video_id, *options):
        operate("encode", source, "--video-id", video_id, "--profile", "fixed_ladder", "--preset", "veryfast", *options)
        return json.loads(operate("title", "show", video_id))

    def play(video_id):
        wish = {"video_id": video_id, "profile_id": profile, "device": {"type": "web"}}
        return api("POST", "playback/manifest", wish, token)

    def preview():
        report = json.loads(operate("upgrade", "preview", "--config", words[-1], "--json"))
        return [one["kind"] for one in report["changes"]], [one["video_id"] for one in report["adults_only"]]

    with serving(directory, words, connection):
        assert "allow_unauthenticated_cql" in (directory / "node.log").read_text()
        assert encode("typo")["state"] == "draft"
        film = encode("film", "--rating", "PG", "--publish")
        assert (film["state"], film["maturity_rating"]) == ("live", "PG")
        token = api("POST", "accounts", ACCOUNT)["access_token"]
        profile = api("GET", "profiles", token=token)["profiles"][0]["profile_id"]
        refusal = play("film")
        assert refusal["code"] == 402 and "billing.free" in refusal["detail"]
        assert preview() == (["port_closes", "no_plan", "drafts"], ["typo"])
        assert "plan none" in operate("account", "show", ACCOUNT["email"])
        for plan, status in (("basic", 200), ("none", 402)):
            operate("account", "plan", ACCOUNT["email"], plan)
            wait_until(lambda status=status: play("film")["code"] == status, 30, "the plan applies")
        customers = directory / "customers.csv"
        customers.write_text(
            "email,plan,paid_until,status\n"
            "lapsed@example.org,premium,2020-01-31,\nleft@example.org,premium,,cancelled\npaid@example.org,premium,,\n"
        )
        operate("customers", "import", customers)
        plans = [operate("account", "show", f"{name}@example.org").split()[2] for name in ("lapsed", "left", "paid")]
        assert plans == ["none", "none", "premium"]

    configure(words[-1], {"billing.free": True, "allow_unauthenticated_cql": True})
    with serving(directory, words, connection) as node:
        assert 9042 in open_ports(node)
        wait_until(lambda: play("film")["code"] == 200, 30, "the film plays")
        assert play("typo")["code"] == 404
        assert encode("typo", "--publish")["state"] == "live"
        assert preview() == (["drafts"], ["typo"])
        configure(words[-1], {"durability": "periodic", "snapshots.auto_snapshot": False})
        assert preview()[0] == ["drafts", "unsynced", "no_snapshots"]
        configure(words[-1], {"durability": "group", "snapshots.auto_snapshot": True})
        configure(words[-1], {"mail.url": "smtp://tv:hunter2@mail.example.org", "mail.from": "tv@example.org"})
        assert preview()[0] == ["refuses_to_start", "drafts"]
        refusal = marquee(directory, "config", "check", words[-1], status=1)
        assert "mail.password_file" in refusal and "hunter2" not in refusal
