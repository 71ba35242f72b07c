"""Edges and nodes of the last release and of this one, in every combination that an upgrade passes through."""

import os
from pathlib import Path

import cluster as binaries
import fleet
import pytest
import viewers
from cluster import address, request, wait_until
from harness import running_cluster


@pytest.mark.slow
def test_edges_of_both_releases_fill_and_are_steered_to_throughout_an_upgrade(directory, monkeypatch):
    old, new = Path(os.environ["MARQUEE_LAST_RELEASE"]), binaries.MARQUEE
    monkeypatch.setattr(binaries, "MARQUEE", old)
    with running_cluster(directory, 3) as cluster:
        edges = fleet.Fleet(cluster, 2)
        (viewer,) = viewers.make(cluster, ["GB"])

        def upgrade(name):
            cluster.stop(name)
            monkeypatch.setattr(binaries, "MARQUEE", new)
            cluster.start(name)

        def all_steer_to(names):
            for node in (1, 2, 3):
                wait_until(lambda node=node: edges.steering(edges.names, node) == [*names, "origin"], 30, f"{names}")

        def places_and_serves(title):
            all_steer_to(edges.names)
            content = edges.publish({title: [3_000_000]})[title][0].read_bytes()
            edges.fill()
            manifest = fleet.steered_manifest(viewer, title, edges=2)
            (url,) = fleet.media_urls(manifest)
            assert all(len(edges.chunks(name, url)) == 2 for name in edges.names)
            assert all(request("GET", fleet.at(edge["origin"], url))[2] == content for edge in manifest["edges"])

        def drains_through(node):
            connection = ["--node", address(node), "--secret-file", cluster.directory / "token-secret"]
            cluster.marquee("edge", "drain", "edge-1", *connection)
            all_steer_to(["edge-2"])
            cluster.marquee("edge", "resume", "edge-1", *connection)
            all_steer_to(edges.names)

        places_and_serves("first")
        held = edges.metrics("edge-1")['cached_bytes{area="planned"}']
        upgrade("edge-1")
        assert edges.metrics("edge-1")['cached_bytes{area="planned"}'] == held
        places_and_serves("old-nodes")
        upgrade(1)
        drains_through(1)
        drains_through(2)
        upgrade(2)
        upgrade(3)
        places_and_serves("level-three")
        edges.run("upgrade", "finalize")
        drains_through(2)
        edges.run("edge", "update", "edge-1", "--capacity", "256TiB")
        places_and_serves("level-four")
        cluster.kill("edge-2")
        all_steer_to(["edge-1"])
