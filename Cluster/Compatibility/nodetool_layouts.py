"""Runs nodetool's verbs on a cluster of three, and reduces their output to its layout.

As a program it runs them on a real Cassandra, and records the output for test_nodetool_layouts.py. The nodes take the
addresses 127.0.0.1 to .3, so give it a network of its own:

  python3 Cluster/Processes/isolation.py .tools/venv/bin/python Cluster/Compatibility/nodetool_layouts.py PEERS_FOLDER
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from itertools import groupby
from pathlib import Path

from cassandra.cluster import Cluster

RECORDING = Path(__file__).with_name("nodetool-5.0.6.json")
LAUNCHER = Path(__file__).resolve().parent.parent / "Peers" / "cassandra" / "peer"
# Runs nodetool against the node with this number, and returns its standard output.
Nodetool = Callable[[int, list[str]], str]

UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
VALUES = [
    (UUID, "UUID"),
    (r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}", "TIME"),
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{3})?Z", "INSTANT"),
    (r"127\.0\.0\.\d+", "IP"),
    (r"\b5\.0\.\d+", "RELEASE"),
    (r"-?(?<![a-z])\d+(\.\d+)?|NaN|n/a", "N"),
    (r"N (bytes|[KMG]iB)", "SIZE"),
    (r"N([KMG]i)?B", "SHORT_SIZE"),
    (r"N seconds?", "SECONDS"),
    (r"Name: \w+", "Name: NAME"),
    (r"(?m)^[UD]N ", "STATE "),
    (r"range \[.*\] finished", "range RANGES finished"),
    (r" +", " "),
    # Whether the last cell is padded depends on the other rows' values.
    (r"(?m)(?<=\S) $", ""),
]
WHILE_HEALTHY = [
    *("version", "flush shop", "status", "status shop", "-pp status", "info", "info -T", "ring", "describecluster"),
    *("getendpoints shop orders 7", "tablestats shop.orders", "tablestats -H shop", "tablehistograms shop orders"),
    *("proxyhistograms", "repair -full shop orders", "compact shop orders", "cleanup shop", "refreshsizeestimates"),
    *("disableautocompaction shop", "statusautocompaction shop", "enableautocompaction", "compactionstats", "netstats"),
    *("setlogginglevel ROOT WARN", "getlogginglevels", "removenode status"),
    *("snapshot -t one shop", "listsnapshots", "clearsnapshot -t one", "listsnapshots --no-ttl"),
]


def layout(output: str) -> list[str]:
    """The lines with placeholders for their values and one space for any padding. Repeated lines count once."""
    for pattern, placeholder in VALUES:
        output = re.sub(pattern, placeholder, output)
    return [line for line, _ in groupby(output.splitlines())]


def execute(*statements: str) -> None:
    with Cluster(["127.0.0.1"]) as cluster:
        session = cluster.connect()
        for statement in statements:
            session.execute(statement, timeout=60)


def keyspace(name: str, factor: int) -> str:
    return f"CREATE KEYSPACE {name} WITH replication = {{'class': 'NetworkTopologyStrategy', 'datacenter1': {factor}}}"


def run_verbs(nodetool: Nodetool, kill: Callable[[int], None]) -> dict[str, str]:
    """The output by command line. A remark in parentheses tells the cluster's state."""
    outputs = {}

    def run(line: str, node: int = 1, **placeholders: str) -> None:
        outputs[line] = nodetool(node, [placeholders.get(word, word) for word in line.partition(" (")[0].split()])

    rows = [f"INSERT INTO shop.orders (id) VALUES ({number})" for number in range(30)]
    reads = [f"SELECT * FROM shop.orders WHERE id = {number}" for number in range(30)]
    execute(keyspace("shop", 2), "CREATE TABLE shop.orders (id int PRIMARY KEY)", *rows, *reads)
    for line in WHILE_HEALTHY:
        run(line)
    execute(keyspace("other", 3))
    run("status (keyspaces differ)")
    run("ring (keyspaces differ)")
    execute("DROP KEYSPACE other")
    kill(3)
    deadline = time.monotonic() + 120
    while not (down := re.search(rf"^DN .*({UUID})", nodetool(1, ["status"]), re.MULTILINE)):
        assert time.monotonic() < deadline, "node 3 is not shown as down"
        time.sleep(1)
    run("status (one node down)")
    run("describecluster (one node down)")
    run("removenode ID", ID=down[1])
    execute("DROP KEYSPACE shop")
    run("decommission -f", node=2)
    for line in ("disablebinary", "statusbinary", "enablebinary", "drain", "netstats (drained)"):
        run(line)
    return outputs


def record(peers: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        environment = {**os.environ, "PEER_DIR": f"{folder}/cassandra", "PEER_BASE": "0", "PEER_HEAP": "512M"}
        environment["MARQUEE_PEERS"] = str(peers)
        environment.setdefault("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")

        def peer(*words: object) -> str:
            command = [str(word) for word in (LAUNCHER, *words)]
            done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=600)
            assert done.returncode == 0, done
            return done.stdout

        def kill(node: int) -> None:
            peer("kill", node)

        try:
            peer("up", 3)
            outputs = run_verbs(lambda node, words: peer("nodetool", node, *words), kill)
        finally:
            peer("down")
    RECORDING.write_text(json.dumps({line: text.split("\n") for line, text in outputs.items()}, indent=1) + "\n")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    record(Path(sys.argv[1]))
