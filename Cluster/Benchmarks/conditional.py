#!/usr/bin/env python3
"""Conditional writes in turns with etcd, then with Cassandra, three nodes each. `Tools/bench --peers --conditional` runs
it.

etcd is loaded by the peers' `etcd/load`, the others by latte. Most of the writes to one hot key are refused on both
sides; that is an answer, too.
"""
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path

from cluster import Cluster, address, expect
from latte import Latte
from pairs import Cassandra
from rounds import measured

SCRIPT = "lwt.rn"
ETCD = ",".join(f"127.0.0.{number}:2379" for number in (121, 122, 123))
# name: clients, keys, operations, the least rate and the most CPU an operation, as shares of etcd's.
CASES = {
    "64 clients, distinct keys": (64, 10_000, 40_000, 2.0, 0.5),
    "64 clients, one key": (64, 1, 20_000, 1.0, 0.5),
    "one client, one key": (1, 1, 3_000, 0.8, None),
}
# The same for Cassandra, whose compiler needs as many operations before it is at its best.
CASSANDRA = "64 clients, distinct keys, and Cassandra"
BESIDE_CASSANDRA = (64, 10_000, 20_000, None, 0.2)
WARMING = 200_000


class Etcd:
    def __init__(self, peers, directory):
        self.folder = Path(peers) / "etcd"
        self.environment = {**os.environ, "PEER_DIR": str(directory / "etcd")}

    def peer(self, word):
        return subprocess.run(
            [str(self.folder / "peer"), word], env=self.environment, check=True, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, text=True, timeout=120).stdout

    def cpu_seconds(self):
        return sum(float(line.split()[1]) for line in self.peer("cpu").splitlines())

    def run(self, clients, keys, operations):
        before = self.cpu_seconds()
        told = subprocess.run(
            [str(self.folder / "load"), "-endpoints", ETCD, "-mode", "cas", "-clients", str(clients), "-keys", str(keys),
             "-operations", str(operations)], check=True, capture_output=True, text=True, timeout=300).stdout
        return {
            "per_second": float(re.search(r"([\d.]+) op/s", told).group(1)),
            "p99_ms": float(re.search(r"p99 ([\d.]+)", told).group(1)),
            "cpu_us": (self.cpu_seconds() - before) / operations * 1e6,
        }


def loaded(cluster, latte, clients, keys, operations):
    latte.parameters = lambda script: ["-P", f"rows={keys}"]
    latte._run("load", latte.folder / SCRIPT, *latte.parameters(SCRIPT), "-q")
    before = cluster.cpu_seconds()
    told = latte.run(SCRIPT, "run", operations, clients)
    expect(told["errors"] == 0, f"{told['errors']} operations failed")
    return {**told, "cpu_us": (cluster.cpu_seconds() - before) / operations * 1e6}


def measure(directory, arguments):
    pairs = {name: [] for name in CASES}
    etcd = Etcd(arguments.peers, directory)
    cluster = Cluster(directory / "cluster", nodes=3)
    latte = Latte(arguments.peers, directory, [address(node) for node in (1, 2, 3)], "QUORUM")
    try:
        cluster.up()
        latte._run("schema", latte.folder / SCRIPT, "-P", "rf=3")
        etcd.peer("up")
        for _ in range(arguments.pairs):
            for name, (clients, keys, operations, _, _) in CASES.items():
                pair = loaded(cluster, latte, clients, keys, operations), etcd.run(clients, keys, operations)
                pairs[name].append(pair)
                print(f"  {name}: " + "; etcd ".join(shown(one) for one in pair), flush=True)
        etcd.peer("down")
        pairs[CASSANDRA] = beside_cassandra(directory, arguments, cluster, latte)
    finally:
        etcd.peer("down")
        cluster.down()
    return pairs


def beside_cassandra(directory, arguments, cluster, latte):
    clients, keys, operations, _, _ = BESIDE_CASSANDRA
    cassandra = Cassandra(arguments.peers, directory / "cassandra", 3, base=100, jmx=7100)
    theirs = Latte(arguments.peers, directory, cassandra.hosts(), "QUORUM")
    pairs = []
    try:
        cassandra.up()
        theirs._run("schema", theirs.folder / SCRIPT, "-P", "rf=3")
        loaded(cassandra, theirs, clients, keys, WARMING)
        for _ in range(arguments.pairs):
            pairs.append(tuple(loaded(*side, clients, keys, operations) for side in ((cluster, latte), (cassandra, theirs))))
            print(f"  {CASSANDRA}: " + "; theirs ".join(shown(one) for one in pairs[-1]), flush=True)
    finally:
        cassandra.down()
    return pairs


def shown(one):
    return f"{one['per_second']:.0f}/s, p99 {one['p99_ms']:.2f} ms, {one['cpu_us']:.0f} us"


def main():
    pairs = measured(__doc__, "--pairs", "latte/ and etcd/", measure)
    if pairs is None:
        return 1
    status = 0
    for name, found in pairs.items():
        _, _, _, least, most = {**CASES, CASSANDRA: BESIDE_CASSANDRA}[name]
        for what, bar, holds in (
            ("per_second", least, lambda ratio, bar: ratio >= bar), ("cpu_us", most, lambda ratio, bar: ratio <= bar),
            ("p99_ms", 1.0, lambda ratio, bar: ratio <= bar),
        ):
            if what == "p99_ms" and name == CASSANDRA:
                continue
            ratio = statistics.median(ours[what] / theirs[what] for ours, theirs in found)
            verdict = "" if bar is None else f" (bar {bar}): {'holds' if holds(ratio, bar) else 'DOES NOT HOLD'}"
            print(f"{name}: {what} {ratio:.2f} of theirs{verdict}", flush=True)
            status |= bar is not None and not holds(ratio, bar)
    return status


if __name__ == "__main__":
    sys.exit(main())
