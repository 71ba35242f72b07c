"""One edge on several event loops."""

import http.client
import os
import signal
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor

import fleet
import viewers
from certificates import Authority
from cluster import request, wait_until
from harness import running_cluster

SIZE = 5_000_000
EDGE = fleet.edge_address("edge-1")
LOOPS = 3


def fetch(path, **headers):
    """On a new connection, which the next loop gets."""
    status, _, body = request("GET", f"http://{EDGE}:{fleet.PORT}{path}", headers=headers, seconds=60)
    return status, body


def on_each_loop(path):
    return {fetch(path) for _ in range(LOOPS)}


def handshake(context, session=None):
    with (
        socket.create_connection((EDGE, 8443), timeout=30) as plain,
        context.wrap_socket(plain, server_hostname=EDGE, session=session) as stream,
    ):
        stream.sendall(b"GET /health HTTP/1.1\r\nHost: edge\r\n\r\n")
        assert stream.recv(4096).startswith(b"HTTP/1.1 200")
        return stream.session, stream.session_reused, stream.getpeercert()["serialNumber"]


def test_loops_share_the_load_the_cache_and_the_certificate(directory):
    with running_cluster(directory) as cluster:
        edges = fleet.Fleet(cluster, 1)
        authority = Authority(directory / "authority", "edges")
        certificate, key = authority.issue("edge", [EDGE])
        edges.reconfigure("edge-1", loops=LOOPS, https_port=8443, certificate_file=certificate, private_key_file=key)
        content = edges.publish({"film": [SIZE]})["film"][0].read_bytes()
        edges.plan()
        wait_until(lambda: edges.metrics("edge-1")["planned_bytes"], 30, "the edge knows the title")
        (url,) = fleet.media_urls(fleet.steered_manifest(viewers.make(cluster, ["GB"])[0], "film", edges=1))
        path = fleet.at("", url)

        with ThreadPoolExecutor(30) as pool:
            assert set(pool.map(lambda _: fetch(path), range(30))) == {(200, content)}
        metrics = edges.metrics("edge-1")
        assert [metrics[f'loop_sent_bytes_total{{loop="{loop}"}}'] for loop in range(LOOPS)] == [10 * SIZE] * LOOPS
        assert metrics['marquee_http_requests_total{operation="media",status="200"}'] == 30
        fetched = sum(value for name, value in metrics.items() if name.startswith(("missed_bytes", "fill_bytes")))
        assert SIZE <= fetched < SIZE + 1000, "the rest is the title's manifests"
        assert sum(chunk.stat().st_size for chunk in edges.chunks("edge-1", url)) == SIZE
        wait_until(lambda: edges.edges()["edge-1"]["report"]["served_bytes"] == 30 * SIZE, 30, "it reports all loops")

        for _ in range(LOOPS):
            assert on_each_loop(path) == {(200, content)}
            with edges.chunks("edge-1", url)[1].open("r+b") as file:
                file.write(b"damage")
            assert fetch(path) == (200, content)
        assert edges.metrics("edge-1")["damaged_chunks_total"] == LOOPS

        context = ssl.create_default_context(cafile=authority.certificate)
        session, _, serial = handshake(context)
        assert all(handshake(context, session)[1] for _ in range(LOOPS))
        for new, old in zip(authority.issue("next", [EDGE]), (certificate, key), strict=True):
            new.replace(old)
        os.kill(edges.pid("edge-1"), signal.SIGHUP)
        wait_until(lambda: serial not in {handshake(context)[2] for _ in range(LOOPS)}, 30, "all loops have reloaded")

        finish_responses_and_stop(edges, path, content)
        edges.run("edge", "remove", "edge-1")
        wait_until(lambda: {status for status, _ in on_each_loop(path)} == {404}, 30, "no loop serves a removed edge")
        assert {status for status, _ in on_each_loop("/health")} == {503}


def finish_responses_and_stop(edges, path, content):
    responses = []
    for _ in range(LOOPS):
        connection = http.client.HTTPConnection(EDGE, fleet.PORT, timeout=30)
        connection.request("GET", path)
        responses.append(connection.getresponse())
    os.kill(edges.pid("edge-1"), signal.SIGTERM)
    assert [response.read() == content for response in responses] == [True] * LOOPS
    edges.reconfigure("edge-1")
    assert on_each_loop(path) == {(200, content)}
