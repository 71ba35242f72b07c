"""More edges than fit on a screen, on real nodes: health across nodes, plans by region, and the commands."""

import json

import pytest
from cluster import address, load_schemas, wait_until
from harness import running_cluster
from scripted_edges import ScriptedEdges, is_steered_to


@pytest.mark.slow
def test_a_fleet_is_summarised_and_planned_by_region_while_a_node_dies(directory):
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        run = cluster.marquee
        connection = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        with ScriptedEdges(cluster, nodes=[2]) as edges:
            edges.register(103)
            edges.start()
            wait_until(lambda: all(is_steered_to(edge, 1) for edge in edges.edges), 60, "node 1 knows of all")
            plan = json.loads(run("delivery", "plan", "--json", *connection))
            assert [site["edges"] for site in plan["sites"]] == [10] * 10 + [3]

            cluster.kill(3)
            dead = edges.edges[-1]
            dead.is_alive = False
            wait_until(lambda: not is_steered_to(dead, 1), 60, "the dead edge is dropped")
            lines = run("edge", "list", *connection).splitlines()
            assert lines[-2].split()[:6] == ["(all)", "103", "102", "0", "0", "1"]
            assert lines[-1] == f"down: {dead.name}"
            status = json.loads(run("delivery", "status", "--region", "region-01", "--json", *connection))
            assert [site["name"] for site in status["plan"]["sites"]] == ["site-010"]
            assert [edge["report"]["used_bytes"] for edge in status["edges"][:2]] == [256 << 40] * 2
            assert "region mars has no edges" in cluster.run("edge", "list", "--region", "mars", *connection).stderr
