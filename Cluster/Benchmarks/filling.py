#!/usr/bin/env python3
"""What clients feel of a node that joins, and how many bytes it is sent. `Tools/bench --peers --filling` runs it.

A round: three nodes with every row each serve a steady load while a fourth one fetches its share; then it leaves, and the
same load is served beside processes that burn as much CPU as the fetching did, in slices of a few milliseconds. The
clients' p99 of both are a pair.
"""
import statistics
import subprocess
import sys
import threading
import time

from cluster import Cluster, address, expect
from latte import KEYS, Latte
from rounds import measured

SCRIPT = "kv.rn"
VALUE_BYTES = 2_000
RATE, SECONDS, IN_FLIGHT = 500, 8, 64
BAR_P99, BAR_BYTES = 2.0, 1.15
# A burner works for `share` of each slice.
BURNER = """
import sys, time
share, slice = float(sys.argv[1]), 0.01
while True:
    end = time.monotonic() + slice * share
    while time.monotonic() < end: pass
    time.sleep(slice * (1 - share))
"""


def received_bytes(pid):
    """What a node's process has been sent by others over the connections that it has now."""
    told = subprocess.run(["ss", "-tinpH"], capture_output=True, text=True, check=True).stdout.splitlines()
    total = 0
    for ends, figures in zip(told[::2], told[1::2]):
        if ":7000" in ends and f"pid={pid}," in ends:
            total += sum(int(word.split(":")[1]) for word in figures.split() if word.startswith("bytes_received:"))
    return total


def loaded(latte):
    told = latte.run(
        SCRIPT, "read:0.5", f"{SECONDS}s", IN_FLIGHT, options=["-f", "write:0.5", "-r", RATE, "-P", f"value_size={VALUE_BYTES}"])
    expect(told["errors"] == 0, f"{told['errors']} operations failed")
    return told["p99_ms"]


def while_filling(cluster, latte):
    """The clients' p99, the CPU that the fetching cost a second, and the bytes that the newcomer got."""
    figures = {}

    def grow():
        began = time.monotonic()
        cluster.grow(4)
        figures["seconds"] = time.monotonic() - began
        figures["bytes"] = received_bytes(cluster.pid(4))

    nodes = [1, 2, 3]
    idle = cluster.cpu_seconds(nodes)
    figures["quiet_p99_ms"] = loaded(latte)
    idle = cluster.cpu_seconds(nodes) - idle
    busy = cluster.cpu_seconds(nodes)
    growth = threading.Thread(target=grow)
    growth.start()
    figures["p99_ms"] = loaded(latte)
    growth.join()
    busy = cluster.cpu_seconds([*nodes, 4]) - busy
    figures["cpu"] = max(busy - idle, 0) / figures["seconds"]
    return figures


def beside_burners(latte, cpu):
    """The clients' p99 beside processes that use `cpu` seconds of CPU a second."""
    count = int(cpu) + 1
    burners = [subprocess.Popen([sys.executable, "-c", BURNER, str(cpu / count)]) for _ in range(count)]
    try:
        return loaded(latte)
    finally:
        for burner in burners:
            burner.kill()
            burner.wait()


def measure(directory, arguments):
    cluster = Cluster(directory / "cluster", nodes=3)
    latte = Latte(arguments.peers, directory, [address(node) for node in (1, 2, 3)], "QUORUM")
    rounds = []
    try:
        cluster.up()
        latte.prepare(SCRIPT, 3, options=["-P", f"value_size={VALUE_BYTES}"])
        for _ in range(arguments.rounds):
            figures = while_filling(cluster, latte)
            cluster.remove(4)
            cluster.nodes = 3
            figures["burners_p99_ms"] = beside_burners(latte, figures["cpu"])
            # Three copies on four nodes of equal shares.
            figures["share"] = figures["bytes"] / (KEYS * VALUE_BYTES * 3 / 4)
            print("  " + ", ".join(f"{name} {value:.4g}" for name, value in figures.items()), flush=True)
            rounds.append(figures)
    finally:
        cluster.down()
    return rounds


def main():
    rounds = measured(__doc__, "--rounds", "latte/", measure)
    if rounds is None:
        return 1
    status = 0
    for what, bar, found in (
        ("p99 while a node fetches its share, of that beside equal CPU load", BAR_P99,
         [r["p99_ms"] / r["burners_p99_ms"] for r in rounds]),
        ("bytes sent to it, of its share of the values", BAR_BYTES, [r["share"] for r in rounds]),
    ):
        middle = statistics.median(found)
        print(f"{what}: {middle:.2f} ({min(found):.2f} to {max(found):.2f}), at most {bar}: "
              f"{'holds' if middle <= bar else 'DOES NOT HOLD'}", flush=True)
        status |= middle > bar
    return status


if __name__ == "__main__":
    sys.exit(main())
