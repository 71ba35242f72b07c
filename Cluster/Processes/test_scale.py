"""What must not grow with the size of a cluster, where the unit tests' build is too slow to show it."""

import json

import pytest
from cluster import Cluster


@pytest.mark.slow
def test_nodes_that_restart_together_share_one_scan(directory):
    report = json.loads(Cluster(directory).run("sim", "scale", "--nodes", 8, "--viewers", 2, "--json").stdout)
    reads = {one["table"]: one["reads"] for one in report["restarting"]["range_reads"]}
    # One scan reads two replicas of 128 ranges. On their own, eight nodes would each load, and one would sweep.
    assert 256 <= reads["marquee.videos"] <= 5 * 256
