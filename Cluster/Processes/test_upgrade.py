#!/usr/bin/env python3
"""Nodes of the last release are exchanged for this one's, one after the other, while clients write.

  test_upgrade.py BINARY      of the last release; Tools/test --upgrade builds it from the repository's history
"""
import sys
import threading
from pathlib import Path

import harness
import cluster as binaries
import steady_inserts
from cluster import ROOT, address, cqlsh, expect, wait_until

ROWS, RATE = 30_000, 1_500
NODES = 3


def test_nodes_are_exchanged_one_by_one_under_load(directory):
    new, binaries.MARQUEE = binaries.MARQUEE, Path(sys.argv[1])
    # The last release may not know them.
    binaries.Cluster.up_options = []
    everybody = list(range(1, NODES + 1))
    with harness.running_cluster(directory, NODES) as cluster:
        cqlsh(1, "-f", ROOT / "Cluster" / "schema" / "marquee.cql")
        binaries.MARQUEE = new
        report = {}
        options = steady_inserts.options("insert", rows=ROWS, rate=RATE, connections=2)
        load = threading.Thread(target=lambda: report.update(steady_inserts.insert(options, lambda count: None)))
        load.start()
        try:
            for node in everybody:
                cluster.stop(node)
                cluster.start(node)
                cluster.wait_for_views(everybody, up=everybody)
        finally:
            load.join()
        expect(report["acknowledged"] == ROWS and not report["failures"], f"{report}")
        # What only this release can: the metadata log, and a node that joins.
        cqlsh(2, "-e", "CREATE TABLE marquee.upgraded (id int PRIMARY KEY)")
        cluster.grow(NODES + 1)
        wait_until(lambda: cluster.marquee("status").count("UN") == NODES + 1, 120, "a new node has its share")
        for node in (*everybody, NODES + 1):
            found = steady_inserts.read(steady_inserts.options("read", rows=ROWS, addresses=[address(node)]))
            expect(found["right"] == ROWS, f"read through node {node}: {found}")
        print(f"        {ROWS:,} rows while {NODES} nodes were exchanged, the slowest {report['slowest_ms']} ms", flush=True)


if __name__ == "__main__":
    sys.exit(harness.run([sys.modules[__name__]]))
