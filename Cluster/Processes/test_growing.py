"""A cluster grows, shrinks and gets lost disks replaced while clients write and nodes die: every acknowledged row is there."""
import re
import shutil
import threading
from contextlib import contextmanager

import harness
import pytest
import steady_inserts
from cluster import StepFailed, address, expect, wait_until

RATE = 1_500
BEFORE, AFTER = 3, 6


def check_rows(rows, consistency, node):
    report = steady_inserts.read(
        steady_inserts.options("read", rows=rows, consistency=consistency, addresses=[address(node)]), lambda right: None)
    expect(report["right"] == rows and not report["surplus"], f"at {consistency} from node {node}: {report}")


@contextmanager
def steady_load(what):
    """Rows go in until the block ends; then its report says how many. None may have failed."""
    report, over = {}, threading.Event()
    options = steady_inserts.options("insert", rows=10**9, rate=RATE, connections=2)
    load = threading.Thread(target=lambda: report.update(steady_inserts.insert(options, is_over=over.is_set)))
    load.start()
    try:
        yield report
    finally:
        over.set()
        load.join()
    expect(report["acknowledged"] == report["rows"] and not report["failures"], f"{report}")
    print(f"        {report['rows']:,} rows while {what}, the slowest {report['slowest_ms']} ms", flush=True)


def count(cluster, state):
    """Nodes in a state of `marquee status`, as node 1 sees them."""
    return sum(line.startswith(state) for line in cluster.marquee("status", check=False).splitlines())


def grow(cluster, nodes):
    """Says in the end that a node was killed."""
    try:
        cluster.grow(nodes)
    except StepFailed as failure:
        print(f"        {str(failure).splitlines()[-1]}", flush=True)


def grow_while_one_dies(cluster, nodes, victim):
    """Kills a node while others fetch their share, and starts it again."""
    growth = threading.Thread(target=grow, args=(cluster, nodes))
    growth.start()
    try:
        wait_until(lambda: count(cluster, "UJ"), 60, "a node that joins")
        cluster.kill(victim)
    finally:
        growth.join()
    cluster.start(victim)
    everybody = list(range(1, nodes + 1))
    cluster.wait_for_views(everybody, up=everybody)
    wait_until(lambda: count(cluster, "UN") == nodes, 120, "all have joined")


@pytest.mark.slow
def test_a_cluster_grows_and_shrinks_under_load_while_nodes_die(directory):
    with harness.running_cluster(directory, BEFORE) as cluster:
        cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
        with steady_load(f"{BEFORE} nodes became {AFTER} and {BEFORE} again") as report:
            # The one that drives the join, then one that joins.
            grow_while_one_dies(cluster, BEFORE + 1, victim=cluster.log_leader())
            grow_while_one_dies(cluster, AFTER, victim=AFTER)
            for node in range(AFTER, BEFORE, -1):
                cluster.remove(node)
            expect(count(cluster, "UN") == BEFORE, f"{BEFORE} are left")
        for node in range(1, BEFORE + 1):
            check_rows(report["rows"], "QUORUM", node)


@pytest.mark.slow
def test_a_node_leaves_and_lost_disks_are_replaced_under_load(directory):
    with harness.running_cluster(directory, 4, harness.NO_AUTO_REPAIR) as cluster:
        cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
        with steady_load("a node left and two were replaced") as report:
            cluster.remove(4)
            expect(count(cluster, "UN") == 3, "three are left")
            for node in (3, 2):
                cluster.kill(node)
                shutil.rmtree(cluster.directory / f"node-{node}" / "data")
                # A new node at a dead one's address: somebody has to say that it is to take its place.
                refusal = cluster.marquee("cluster", "start", node, "--directory", cluster.directory, check=False)
                expect(f"cluster start {node} --replace" in refusal, f"it says what to do: {refusal}")
                cluster.replace(node)
                wait_until(lambda: count(cluster, "UN") == 3, 120, "the new node has its share")
                status = cluster.marquee("status")
                expect(sum(address(node) in line for line in status.splitlines()) == 1, f"no ghost beside it:\n{status}")
        # Nobody else was away: what the leaving node still took from clients is on each of them, too.
        for node in (1, 2, 3):
            check_rows(report["rows"], "ONE", node)


@pytest.mark.slow
def test_a_join_keeps_its_progress_while_a_dead_node_is_replaced(directory):
    with harness.running_cluster(directory, 5, harness.NO_AUTO_REPAIR) as cluster:
        cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
        with steady_load("a node joined and another was replaced") as report:
            growth = threading.Thread(target=grow, args=(cluster, 6))
            growth.start()
            try:
                wait_until(lambda: count(cluster, "UJ"), 60, "a node that joins")
                wait_until(lambda: "streaming data to this node" in cluster.log_tail(6), 60, "it streams")
                cluster.kill(4)
                shutil.rmtree(cluster.directory / "node-4" / "data")
                cluster.replace(4)
            finally:
                growth.join()
            wait_until(lambda: count(cluster, "UN") == 6, 120, "both have their shares")
        kept = re.findall(r"kept=(\d+)", cluster.log_tail(6, 1_000))
        expect(len(kept) == 2 and int(kept[1]) > 0, f"ranges that each pass of the join has kept: {kept}")
        for node in (4, 6):
            check_rows(report["rows"], "QUORUM", node)
