"""Edge caches as real processes: what they serve, how they heal, and how operators manage them."""

import http.client
import ssl
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import fleet
import pytest
import viewers
from certificates import Authority
from cluster import address, request, wait_until
from harness import Skipped, running_cluster

SIZE = 5_000_000


def get(url, **headers):
    status, _, body = request("GET", url, headers=headers, seconds=60)
    return status, body


@pytest.mark.slow
def test_edges_fetch_once_heal_restart_warm_and_drop_a_taken_down_title(directory):
    # With three nodes and a title on one, most edges' first requests are redirected to its holder.
    with running_cluster(directory, 3) as cluster:
        edges = fleet.Fleet(cluster, 3)
        # Nothing is filled, whenever a plan is made.
        hour = (time.gmtime().tm_hour + 6) % 24
        for name in edges.names:
            edges.run("edge", "update", name, "--fill-window", f"{hour:02}:00-{hour:02}:30")
        content = edges.publish({"film": [SIZE]})["film"][0].read_bytes()
        edges.plan()
        # An edge deletes a file that its lists do not have yet.
        wait_until(lambda: all(edges.metrics(name)["planned_bytes"] for name in edges.names), 30, "all know the title")
        (viewer,) = viewers.make(cluster, ["GB"])
        manifest = fleet.steered_manifest(viewer, "film", edges=3)
        (url,) = fleet.media_urls(manifest)
        first, neighbour = (fleet.at(f"http://{fleet.edge_address(name)}:8081", url) for name in ("edge-1", "edge-3"))

        with ThreadPoolExecutor(200) as pool:
            assert set(pool.map(lambda _: get(first, Range="bytes=9-299999"), range(200))) == {(206, content[9:300000])}
        assert edges.metrics("edge-1")['upstream_fetches_total{source="origin"}'] == 1
        assert get(f"{first}?CMCD=br%3D300%2Cbs") == (200, content)
        assert edges.metrics("edge-1")['missed_bytes_total{source="origin"}'] == SIZE
        assert get(neighbour) == (200, content)
        assert edges.metrics("edge-3")['missed_bytes_total{source="site"}'] == SIZE

        chunk = edges.chunks("edge-1", url)[1]
        sound = chunk.read_bytes()
        with chunk.open("r+b") as file:
            file.seek(1_000_000)
            file.write(bytes([sound[1_000_000] ^ 1]))
        assert get(first) == (200, content)
        assert chunk.read_bytes() == sound
        metrics = edges.metrics("edge-1")
        assert (metrics["damaged_chunks_total"], metrics['missed_bytes_total{source="site"}']) == (1, len(sound))

        bad_requests(first, content)
        cluster.kill("edge-1")
        wait_until(lambda: edges.steering(edges.names, 2) == ["edge-2", "edge-3", "origin"], 30, "edge-1 is dropped")
        cluster.start("edge-1")
        assert get(first) == (200, content)
        assert not any(value for key, value in edges.metrics("edge-1").items() if key.startswith("missed_bytes"))

        edges.run("edge", "drain", "edge-2")
        wait_until(lambda: edges.steering(edges.names, 3) == ["edge-1", "edge-3", "origin"], 30, "edge-2 is dropped")
        edges.run("licence", "take-down", "film", "--why", "a test")
        wait_until(lambda: not any(edges.chunks(name, url) for name in edges.names), 60, "the title has left")
        edges.run("edge", "remove", "edge-3")
        wait_until(lambda: get(neighbour)[0] == 404, 30, "a removed edge stops serving")


def bad_requests(url, content):
    parts = urlsplit(url)
    _, _, media_pass, permit, name = parts.path.split("/")
    other = name.translate(str.maketrans("01", "10"))
    for path, status in {
        f"/media/{media_pass[::-1]}/{permit}/{name}": 403,
        f"/media/{media_pass}/{permit}/{other}": 403,
        f"/media/{media_pass}/{'A' * 400}/{name}": 403,
        f"/media/{media_pass}/{permit}/../../instructions": 400,
        f"/media/{media_pass}/{permit}/..%2f..%2finstructions": 400,
        "/metrics": 404,
    }.items():
        connection = http.client.HTTPConnection(parts.netloc, timeout=30)
        connection.request("GET", path)
        assert connection.getresponse().status == status, path
        connection.close()
    assert get(url, Range=f"bytes={10**30}-")[0] == 416
    assert get(url, Range="bytes=" + ",".join(["0-"] * 500)) == (200, content)
    status, body = get(url, Range="bytes=0-9,4500000-4500009")
    assert status == 206 and content[:10] in body and content[4_500_000:4_500_010] in body


def test_the_plan_follows_the_plays_and_an_edge_serves_under_tls(directory):
    with running_cluster(directory) as cluster:
        edges = fleet.Fleet(cluster, 1)
        authority = Authority(directory / "authority", "edges")
        certificate, key = authority.issue("edge", [fleet.edge_address("edge-1")])
        edges.reconfigure("edge-1", https_port=8443, certificate_file=certificate, private_key_file=key)
        origin = f"https://{fleet.edge_address('edge-1')}:8443"
        edges.run("edge", "update", "edge-1", "--url", origin, "--capacity", "6M", "--prefixes", "127.0.0.0/8")
        # The nodes do not trust this authority, so their probes would fail.
        edges.run("edge", "update", "edge-1", "--probe", "off")
        files = edges.publish({name: [SIZE] for name in ("a", "b", "c")})
        audience = viewers.make(cluster, ["GB"] * 5)
        for viewer in audience:
            viewer.watch(1, "b")
        wait_until(lambda: edges.plan()["plays"], 60, "the plays are counted")
        edges.fill()
        assert [name for name, (file,) in files.items() if len(edges.chunks("edge-1", file.name)) == 3] == ["b"]
        assert "complete" in edges.run("delivery", "status")

        manifest = fleet.steered_manifest(audience[0], "b", edges=1)
        assert f'serviceLocation="edge-1">{origin}/media/' in get(manifest["manifests"]["dash"])[1].decode()
        context = ssl.create_default_context(cafile=authority.certificate)
        connection = http.client.HTTPSConnection(urlsplit(origin).netloc, context=context, timeout=60)
        for headers, start in (({}, 0), ({"Range": "bytes=2000001-"}, 2_000_001)):
            connection.request("GET", fleet.at("", fleet.media_urls(manifest)[0]), headers=headers)
            assert connection.getresponse().read() == files["b"][0].read_bytes()[start:]
        assert edges.metrics("edge-1")['missed_bytes_total{source="origin"}'] == 0

        edges.run("edge", "update", "edge-1", "--prefixes", "192.0.2.0/24")
        manifest = fleet.manifest(audience[0], "b")
        assert "edges" not in manifest and "?" not in manifest["manifests"]["hls"]
        bad_commands(cluster, directory)


def bad_commands(cluster, directory):
    connection = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    usual = {"--url": "http://new", "--site": "s", "--capacity": "1G", "--save-key": directory / "key"}
    for name, change, words in [
        ("edge-1", {}, "already"),
        ("new", {"--url": "new.example"}, "http://"),
        ("new", {"--url": "http://127.0.1.999"}, "--url: Expected"),
        ("new", {"--capacity": "much"}, "500M"),
        ("new", {"--capacity": "257TiB"}, "--capacity: Expected"),
        ("new", {"--fill-rate": "100MB"}, "bits per second"),
        ("new", {"--prefixes": "10.0.0.1/8"}, "host bits"),
        ("new", {"--fill-window": "2-14"}, "02:00-14:00"),
    ]:
        done = cluster.run(
            "edge", "add", name, *(word for pair in (usual | change).items() for word in pair), *connection
        )
        assert done.returncode != 0 and words in done.stderr and not (directory / "key").exists(), done.stderr
    cluster.marquee("config", "check", cluster.directory / "edge-1" / "edge.yaml")
    done = cluster.run("edge", "--config", cluster.directory / "edge-1" / "edge.yaml")
    assert done.returncode == 1 and "another edge uses" in done.stderr


def test_an_edge_with_a_full_disk_is_steered_around_and_recovers(directory):
    small = directory / "small"
    small.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", small], check=False).returncode != 0:
        raise Skipped("mounting a tmpfs is not allowed here")
    try:
        with running_cluster(directory) as cluster:
            edges = fleet.Fleet(cluster, 1)
            edges.plan()
            edges.reconfigure("edge-1", cache_directory=small / "edge")
            content = edges.publish({"film": [30_000_000]})["film"][0].read_bytes()
            manifest = fleet.steered_manifest(viewers.make(cluster, ["GB"])[0], "film", edges=1)
            url = fleet.at(manifest["edges"][0]["origin"], fleet.media_urls(manifest)[0])
            subprocess.run(["dd", "if=/dev/zero", f"of={small}/filler"], capture_output=True, check=False)
            assert get(url)[0] == 404
            wait_until(lambda: "its disk is full" in edges.run("edge", "list"), 30, "it reports its disk")
            assert edges.steering(edges.names) == ["origin"]
            (small / "filler").unlink()
            wait_until(lambda: edges.steering(edges.names) == ["edge-1", "origin"], 60, "it is steered to again")
            # The title is larger than the disk.
            assert get(url) == (200, content)
    finally:
        subprocess.run(["umount", "--lazy", small], check=True)
