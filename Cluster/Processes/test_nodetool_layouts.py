"""Each verb of `marquee-nodetool` prints the layout that was recorded from Cassandra's (see nodetool_layouts.py)."""

import difflib
import json

from harness import running_cluster
from nodetool import Nodetool
from nodetool_layouts import RECORDING, layout, run_verbs

# Their columns have fixed widths, so the lengths of their lines must match too.
FIXED_WIDTHS = ("ring", "tablehistograms shop orders", "proxyhistograms", "getlogginglevels")
# Lines that only Cassandra prints begin with -, and those that only Marquee prints with +.
INFO = ["- Uncompressed load : SIZE", "+ Uncompressed load : ?"]
DESCRIPTION = [
    "- \tSnitch: org.apache.cassandra.locator.GossipingPropertyFileSnitch",
    "+ \tSnitch: org.apache.cassandra.locator.SimpleSnitch",
    "- \tDynamicEndPointSnitch: enabled",
    "+ \tDynamicEndPointSnitch: disabled",
    # Marquee sorts the keyspaces.
    "+ \tshop -> Replication class: NetworkTopologyStrategy {datacenter1=N}",
    "- \tsystem_distributed -> Replication class: SimpleStrategy {replication_factor=N}",
    "- \tsystem_auth -> Replication class: SimpleStrategy {replication_factor=N}",
    "- \tshop -> Replication class: NetworkTopologyStrategy {datacenter1=N}",
    "- \tsystem_schema -> Replication class: LocalStrategy {}",
    "- \tsystem -> Replication class: LocalStrategy {}",
]
DIFFERENCES = {
    "info": INFO,
    "info -T": INFO,
    "describecluster": DESCRIPTION,
    "describecluster (one node down)": DESCRIPTION,
    "getlogginglevels": ["- org.apache.cassandra.config.Config WARN"],
    "repair -full shop orders": [
        "- [TIME] Repair session UUID for range RANGES finished (progress: N%)",
        "- [TIME] condition satisfied queried for parent session status and discovered repair completed.",
        "- [TIME] Repair completed successfully",
    ],
}


def differences(theirs, ours):
    return [line for line in difflib.ndiff(layout(theirs), layout(ours)) if line[0] in "+-"]


def test_the_verbs_print_cassandras_layouts(directory):
    with running_cluster(directory, nodes=3) as cluster:
        nodetool = Nodetool(cluster)
        ours = run_verbs(lambda node, words: nodetool("", *words, node=node), cluster.kill)
    theirs = {line: "\n".join(rows) for line, rows in json.loads(RECORDING.read_text()).items()}
    assert list(ours) == list(theirs)
    found = {line: differences(theirs[line], ours[line]) for line in theirs}
    assert {line: rows for line, rows in found.items() if rows} == DIFFERENCES
    for line in FIXED_WIDTHS:
        assert set(map(len, ours[line].splitlines())) == set(map(len, theirs[line].splitlines())), line
    assert {row.index(":") for row in (ours["info"] + theirs["info"]).splitlines()} == {23}
