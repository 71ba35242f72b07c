"""Edges and nodes of the last release and of this one, in every combination that an upgrade passes through."""

import cluster as binaries
import fleet
import pytest
import releases
import viewers
from edge_checks import all_steer_to, drains_through, places_and_serves
from harness import running_cluster


@pytest.mark.slow
def test_edges_of_both_releases_fill_and_are_steered_to_throughout_an_upgrade(directory, monkeypatch):
    old, new = releases.last_binary(), binaries.MARQUEE
    monkeypatch.setattr(binaries, "MARQUEE", old)
    with running_cluster(directory, 3) as cluster:
        edges = fleet.Fleet(cluster, 2)
        (viewer,) = viewers.make(cluster, ["GB"])

        def upgrade(name):
            cluster.stop(name)
            monkeypatch.setattr(binaries, "MARQUEE", new)
            cluster.start(name)

        places_and_serves(edges, viewer, "first")
        held = edges.metrics("edge-1")['cached_bytes{area="planned"}']
        upgrade("edge-1")
        assert edges.metrics("edge-1")['cached_bytes{area="planned"}'] == held
        places_and_serves(edges, viewer, "old-nodes")
        upgrade(1)
        drains_through(edges, 1)
        drains_through(edges, 2)
        upgrade(2)
        upgrade(3)
        places_and_serves(edges, viewer, "old-level")
        edges.run("upgrade", "finalize")
        drains_through(edges, 2)
        edges.run("edge", "update", "edge-1", "--capacity", "256TiB")
        places_and_serves(edges, viewer, "new-level")
        cluster.kill("edge-2")
        all_steer_to(edges, ["edge-1"])
