"""`marquee job wait` against a stand-in, because a real node cannot be made to shed load for a set time."""

import json
import subprocess
import threading
import uuid
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from cluster import MARQUEE


@pytest.mark.slow
def test_job_wait_outlasts_a_node_that_sheds_load(directory):
    job = str(uuid.uuid1())
    refusals = [(503, {"type": "urn:marquee:problem:busy", "title": "The node is busy"})] * 25

    class Node(BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = refusals.pop() if refusals else (200, {"job_id": job, "state": "published"})
            self.send_response(status)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

    secret = directory / "secret"
    secret.touch(0o600)
    secret.write_text(uuid.uuid4().hex * 2)
    with HTTPServer(("127.0.0.1", 0), Node) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        node = f"127.0.0.1:{server.server_port}"
        command = [MARQUEE, "job", "wait", job, "--json", "--node", node, "--secret-file", secret]
        done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
        server.shutdown()
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout)["state"] == "published"
