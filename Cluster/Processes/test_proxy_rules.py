"""What the balancers send to which node. The nodes are stubs, which record it."""

import itertools
import os
import ssl
import threading
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import isolation
import pytest
from cluster import request, wait_until
from deployment import Deployment
from private_network import PRIVATE, PUBLIC_ADDRESS, PrivateNetwork
from production import MEDIA, PROXY, SITE
from proxies import Proxies

pytestmark = [pytest.mark.peers, pytest.mark.slow, pytest.mark.parametrize("program", ["nginx", "haproxy", "caddy"])]
# Long enough for health checks and for nginx's fail_timeout.
SETTLE_SECONDS = 3.5


class Handler(BaseHTTPRequestHandler):
    def answer(self):
        node = self.server
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status = 200
        if node.state == "starved":
            time.sleep(2.5)
        elif self.path.endswith("?shed"):
            node.runs += 1
            status = 503
        elif self.path == "/quorum" or (self.path == "/ready?quorum=1" and node.state != "previous-release"):
            status = 200 if node.state == "well" else 404
        elif self.path == "/ready":
            status = 503 if node.state == "not-ready" else 200
        elif self.path.startswith("/assets/"):
            status = 200 if self.path.endswith(node.server_address[0]) else 404
        elif self.path.startswith("/media/"):
            refusal = 421 if "Marquee-Can-Retry" in self.headers else 503
            status = 200 if node.state == "well" else refusal
        elif self.path.startswith("/api/"):
            if node.state in ("no-quorum", "not-ready") and "Marquee-Can-Retry" in self.headers:
                status = 421
                body = b""
            else:
                node.runs += 1
        if self.path.endswith("/crash") and status != 421:
            return
        self.send_response(status)
        self.send_header("X-Request-Id", f"id-{status}")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = answer

    def log_message(self, *_):
        pass


class Node(ThreadingHTTPServer):
    request_queue_size = 64
    state = "well"
    runs = 0


@pytest.fixture
def nodes(directory, program):
    if os.getuid() != 0 or not isolation.has_namespaces():
        pytest.skip("needs root, for network namespaces")
    addresses = [f"{PRIVATE}.0.{number}" for number in (1, 2, 3)]
    with closing(PrivateNetwork(directory)) as network:
        network.name({url.removeprefix("https://"): PUBLIC_ADDRESS for url in (SITE, MEDIA)})
        cluster = Deployment(directory / "cluster", [[address] for address in addresses], [], network.inside)
        proxies = Proxies(cluster, SITE, MEDIA, PUBLIC_ADDRESS, PROXY)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(proxies.certificate, f"{proxies.certificate}.key")
        with network.inside():
            stubs = [Node((address, 8443), Handler) for address in addresses]
        for stub in stubs:
            stub.socket = tls.wrap_socket(stub.socket, server_side=True)
            threading.Thread(target=stub.serve_forever, daemon=True).start()
        with proxies.running(program, {"ca.pem": "public.pem"}):
            yield stubs


def set_states(nodes, *states):
    for node, state in zip(nodes, states, strict=True):
        node.state = state
        node.runs = 0
    time.sleep(SETTLE_SECONDS)


def send_changes():
    """Returns their number."""
    changes = [("POST", "sessions", 100_000), ("PUT", "playback/heartbeat", 100), ("PUT", "uploads/a", 2 << 20)] * 6
    for number, (method, path, size) in enumerate(sorted(changes)):
        body = os.urandom(size)
        status, _, echo = request(method, f"{SITE}/api/v1/{path}", body, f"token{number}", {"Marquee-Can-Retry": "1"})
        assert (status, echo == body) == (200, True), path
    return len(changes)


def test_a_change_arrives_whole_and_once(nodes):
    set_states(nodes, "no-quorum", "no-quorum", "well")
    assert send_changes() == nodes[2].runs
    set_states(nodes, "no-quorum", "no-quorum", "no-quorum")
    assert send_changes() == sum(node.runs for node in nodes)
    set_states(nodes, "not-ready", "no-quorum", "not-ready")
    assert send_changes() == nodes[1].runs
    for state, method in itertools.product(("well", "no-quorum"), ("POST", "PUT", "DELETE")):
        set_states(nodes, state, state, state)
        assert request(method, f"{SITE}/api/v1/crash", {})[0] in (502, 503)
        assert sum(node.runs for node in nodes) == 1, (state, method)
    set_states(nodes, "well", "well", "well")
    nodes[0].shutdown()
    nodes[0].server_close()
    assert {request("POST", f"{SITE}/api/v1/sessions", b"whole")[2] for _ in range(6)} == {b"whole"}
    assert sum(node.runs for node in nodes) == 6


def test_overload_takes_no_last_node_out_and_is_not_multiplied(nodes):
    set_states(nodes, "well", "well", "well")
    shed = [("GET", "api/v1/home"), ("GET", "media/a"), ("GET", "assets/a"), ("PUT", "api/v1/playback/heartbeat")]
    assert {request(method, f"{SITE}/{path}?shed")[0] for method, path in shed} == {503}
    assert sum(node.runs for node in nodes) == len(shed)
    for _ in nodes:
        request("POST", f"{SITE}/api/v1/crash", {})
    assert request("GET", f"{SITE}/media/a")[0] == 200
    set_states(nodes, "starved", "starved", "starved")
    assert {request("GET", f"{SITE}/media/a")[0] for _ in nodes} == {200}


def test_logs_have_the_request_id_and_the_node_but_no_secret(nodes, directory, program):
    def logs():
        return "".join(file.read_text() for file in directory.glob("cluster/proxy/*.log"))

    paths = ["media/secret/a", "media/secret/crash", "api/v1/device-codes/secret", "activate?code=secret"]
    for origin, path in itertools.product((SITE, MEDIA) if program == "nginx" else (SITE,), paths):
        request("GET", f"{origin}/{path}", token="secret", headers={"Referer": "/secret", "Cookie": "a=secret"})
    request("GET", f"{SITE}/api/v1/home?shed")
    (line,) = wait_until(lambda: [line for line in logs().splitlines() if "id-503" in line], 10, "the ID is logged")
    assert "/api/v1/home" in line
    assert f"{PRIVATE}.0." in line
    assert "secret" not in logs().replace(str(directory), "")


def test_assets_and_media_come_from_the_node_that_can_serve_them(nodes, program):
    set_states(nodes, "previous-release", "previous-release", "well")
    for node in nodes:
        assert {request("GET", f"{SITE}/assets/{node.server_address[0]}")[0] for _ in range(6)} == {200}
    assert request("GET", f"{SITE}/assets/none")[0] == 404
    wait_until(lambda: send_changes() and all(node.runs for node in nodes), 10, "both releases have traffic")
    if program == "nginx":
        set_states(nodes, "no-quorum", "no-quorum", "no-quorum")
        assert request("GET", f"{MEDIA}/media/a")[0] == 503
        nodes[0].state = "well"
        assert {request("GET", f"{origin}/media/a")[0] for origin in (MEDIA, SITE) for _ in range(6)} == {200}
