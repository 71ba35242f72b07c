"""The peers: other projects' software that some tests need and that Tools/setup cannot install.

Run as a script, it fails if any is missing, and says how to get it.
"""

import os
import shutil
import sys
import textwrap
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from cluster import ROOT

PEERS = Path(os.environ.get("MARQUEE_PEERS") or ROOT.parent / "shared" / "peers").resolve()
# Our own launchers, pages and workloads for them.
SCRIPTS = ROOT / "Cluster" / "Peers"
CASSANDRA_LAUNCHER = SCRIPTS / "cassandra" / "peer"


@dataclass
class Peer:
    # Relative to PEERS.
    files: list[str]
    source: str
    program: str | None = None

    @property
    def missing_parts(self) -> list[str]:
        files = [os.path.normpath(PEERS / file) for file in self.files if not any(PEERS.glob(file))]
        return files + ([self.program] if self.program and not shutil.which(self.program) else [])


KNOWN = {
    "cassandra": Peer(
        ["cassandra/lib/*cassandra*-5.0.6.jar"],
        "Copy the folder lib of apache-cassandra-5.0.6-bin.tar.gz, from https://archive.apache.org/dist/cassandra/."
        " It needs Java 17 (openjdk-17-jre-headless on Debian 12), on PATH or in $JAVA.",
        os.environ.get("JAVA", "java"),
    ),
    "latte": Peer(["latte/latte"], "Copy it from ~/.cargo/bin after: cargo install latte-cli --version 0.29.0"),
    "players": Peer(
        ["players/dashjs/dash.all.min.js", "players/shaka/shaka-player.compiled.js", "players/hlsjs/hls.min.js"],
        "Take them from the npm packages dashjs 5.2.1 (its UMD build), shaka-player 5.2.12 and hls.js 1.7.4.",
    ),
    "s3": Peer(["s3/versitygw"], "Download release 1.8.0 of https://github.com/versity/versitygw."),
    "stripe-mock": Peer(
        ["stripe-mock/stripe-mock"], "Download release 0.203.0 of https://github.com/stripe/stripe-mock."
    ),
    "traces": Peer(
        ["../data/abr/traces.tar.zst"],
        "From https://github.com/yindaheng98/Pensieve-PPO, pack the throughput traces as traces/*, and the segment"
        " sizes as sizes/video_size_0 to 5.",
    ),
}


def missing(names: Iterable[str]) -> list[str]:
    return sorted({name for name in names if KNOWN[name].missing_parts})


def instructions(names: list[str]) -> str:
    lines = [f"These peers are missing. Their paths derive from $MARQUEE_PEERS, which is {PEERS}."]
    for name in names:
        lines += ["", name, *(f"  not found: {part}" for part in KNOWN[name].missing_parts)]
        lines += [f"  {line}" for line in textwrap.wrap(KNOWN[name].source, 100, break_on_hyphens=False)]
    return "\n".join([*lines, "", "Tools/test and .ci/run work without them."])


if __name__ == "__main__":
    if absent := missing(KNOWN):
        sys.exit(instructions(absent))
    print("peers: all there")
