"""What a fleet of two edges on three nodes must do at every step of an upgrade."""

from functools import partial

import fleet
import viewers
from cluster import address, expect, request, wait_until


def all_steer_to(edges: fleet.Fleet, names: list[str]) -> None:
    def steers(node: int) -> bool:
        return edges.steering(edges.names, node) == [*names, "origin"]

    for node in (1, 2, 3):
        wait_until(partial(steers, node), 30, f"node {node} steers to {names}")


def places_and_serves(edges: fleet.Fleet, viewer: viewers.Viewer, title: str) -> None:
    all_steer_to(edges, edges.names)
    content = edges.publish({title: [3_000_000]})[title][0].read_bytes()
    edges.fill()
    manifest = fleet.steered_manifest(viewer, title, edges=2)
    (url,) = fleet.media_urls(manifest)
    for name in edges.names:
        expect(len(edges.chunks(name, url)) == 2, f"{name} has not cached all of {title}")
    for edge in manifest["edges"]:
        expect(request("GET", fleet.at(edge["origin"], url))[2] == content, f"{edge['id']} does not serve {title}")


def drains_through(edges: fleet.Fleet, node: int) -> None:
    connection = ["--node", address(node), "--secret-file", edges.cluster.directory / "token-secret"]
    edges.cluster.marquee("edge", "drain", "edge-1", *connection)
    all_steer_to(edges, ["edge-2"])
    edges.cluster.marquee("edge", "resume", "edge-1", *connection)
    all_steer_to(edges, edges.names)
