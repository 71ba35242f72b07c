#!/usr/bin/env python3
"""A table file is damaged under load, on one node of three. `Tools/bench --rebuilding` runs it, a process test a small one.

Clients write and read at QUORUM through all nodes, and read old rows at ONE through the damaged one: none may fail or be
wrong. In the end that node alone must have every row.
"""
import argparse
import hashlib
import sys
import tempfile
import time

from cassandra import ConsistencyLevel
from cassandra.concurrent import execute_concurrent_with_args

from cluster import Cluster, StepFailed, expect, wait_until
from strict_load import Load, make_table, session, write_and_read

VICTIM = 3
VALUE_BYTES = 10_000
BAR_SECONDS = 60
QUARANTINED, DAMAGED = "marquee_storage_quarantined", "marquee_storage_damaged_tables_total"


def value(k):
    """Which no compression makes much shorter than `VALUE_BYTES`."""
    return hashlib.shake_128(str(k).encode()).digest(VALUE_BYTES)


def flip(file, offset):
    with open(file, "r+b") as opened:
        opened.seek(offset)
        byte = opened.read(1)[0]
        opened.seek(offset)
        opened.write(bytes([byte ^ 0x10]))


def zero(file):
    """Index and all: every row of it is lost."""
    with open(file, "r+b") as opened:
        opened.write(bytes(file.stat().st_size))


def tables(cluster, node):
    return list((cluster.directory / f"node-{node}" / "data").glob("*.ldb"))


def damage(cluster, node, harm, count=1):
    """Harms the largest of a node's tables that are finished, and returns their names."""
    harmed = []
    for _ in range(100):
        try:
            finished = [file for file in tables(cluster, node) if file.read_bytes()[-8:].hex() == "57fb808b247547db"]
            for file in sorted(finished, key=lambda file: -file.stat().st_size)[:count]:
                harm(file)
                harmed.append(file.name)
            return harmed
        except FileNotFoundError:
            # A compaction has just taken it.
            continue
    raise StepFailed("no table stays long enough to be damaged")


def rebuilt(cluster, node, harm, count=1, seconds=180):
    """Damages tables until the node has noticed one, and waits until it lacks nothing. Returns names, and seconds until each."""
    before = cluster.metrics(node)[DAMAGED]
    began, names = time.monotonic(), []

    def is_noticed():
        nonlocal names
        if cluster.metrics(node)[DAMAGED] > before:
            return True
        # One that a compaction had read already goes without anybody's looking at it again.
        if not {file.name for file in tables(cluster, node)} & set(names):
            names = damage(cluster, node, harm, count)
        return False

    wait_until(is_noticed, seconds, f"node {node} notices the damage")
    noticed = time.monotonic() - began

    def is_whole():
        log = cluster.log_tail(node, 100_000)
        unseen = [file for file in tables(cluster, node) if file.name in names and file.name not in log]
        return not unseen and not cluster.metrics(node)[QUARANTINED]

    wait_until(is_whole, seconds, f"node {node} has rebuilt its rows")
    return names, noticed, time.monotonic() - began


def run(cluster, megabytes, harms):
    """`harms`: a name, a function and how many tables it is done to. Returns the seconds that each took."""
    count = megabytes * 1_000_000 // VALUE_BYTES
    with session([1, 2, 3], ConsistencyLevel.ALL) as opened:
        make_table(opened, replication=3)
        opened.execute("CREATE TABLE t.blobs (k int PRIMARY KEY, v blob)")
        insert = opened.prepare("INSERT INTO t.blobs (k, v) VALUES (?, ?)")
        execute_concurrent_with_args(opened, insert, ((k, value(k)) for k in range(count)), concurrency=16)

    def read_old(ask, k):
        row = ask("SELECT v FROM t.blobs WHERE k = %s", (k % count,)).one()
        expect(row is not None and row.v == value(k % count), f"row {k % count} is wrong at ONE")

    took = []
    with session([1, 2, 3], ConsistencyLevel.QUORUM) as all_nodes, session(VICTIM) as victim:
        loads = [Load(all_nodes, [write_and_read] * 3), Load(victim, [read_old])]
        for name, harm, files in harms:
            loads[0].wait_for(200)
            names, noticed, seconds = rebuilt(cluster, VICTIM, harm, files)
            print(f"        {name}: {len(names)} of {len(tables(cluster, VICTIM))} tables, noticed after {noticed:.1f} s,"
                  f" rebuilt after {seconds:.1f} s", flush=True)
            took.append(seconds)
        operations = sum(load.end() for load in loads)
        slowest = max(max(load.seconds) for load in loads)
        hints = sum(cluster.metrics(node)["marquee_hints_kept_total"] for node in (1, 2, 3))
        print(f"        {megabytes} MB; {operations:,} operations, none failed, the slowest {slowest * 1e3:.0f} ms;"
              f" {hints:.0f} hints", flush=True)
        expect(hints < operations / 10, f"{hints} hints: the damaged node does not take its writes")
        cluster.stop(1)
        cluster.stop(2)
        right = sum(row.v == value(row.k) for row in victim.execute("SELECT k, v FROM t.blobs"))
        expect(right == count, f"the damaged node alone has {right} of {count} rows")
    return took


def flip_middle(file):
    flip(file, file.stat().st_size // 2)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--megabytes", type=int, default=100)
    harms = [("a bit flipped", flip_middle, 1), ("one zeroed", zero, 1), ("a bit flipped in each", flip_middle, 10_000)]
    megabytes = parser.parse_args().megabytes
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        cluster = Cluster(f"{directory}/cluster")
        try:
            cluster.up()
            took = max(run(cluster, megabytes, harms))
            expect(took <= BAR_SECONDS, f"{took:.0f} s, over the bar of {BAR_SECONDS}")
        except StepFailed as failure:
            print(f"bench: {failure}\n{cluster.log_tail(VICTIM)}", file=sys.stderr)
            return 1
        finally:
            cluster.down()
    return 0


if __name__ == "__main__":
    sys.exit(main())
