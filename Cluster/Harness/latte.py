"""latte, a stock CQL load generator (a peer: it is no part of Marquee), run against some nodes."""
import json
import os
import subprocess
from pathlib import Path

from cluster import expect
from peer_software import SCRIPTS

KEYS = 100_000
PROFILES, DEPTH = 2_000, 100


class Latte:
    def __init__(self, peers, directory, hosts, consistency):
        self.program = Path(peers) / "latte" / "latte"
        self.folder = SCRIPTS / "latte"
        self.directory = Path(directory)
        self.hosts = hosts
        self.rows = KEYS
        self.consistency = consistency
        self.environment = {**os.environ, "LATTE_LOG_DIR": str(directory)}

    def _run(self, *words, seconds=900):
        done = subprocess.run(
            [str(self.program), *map(str, words), *self.hosts], capture_output=True, text=True,
            timeout=seconds, env=self.environment, stdin=subprocess.DEVNULL, cwd=self.directory,
        )
        expect(done.returncode == 0, f"latte {' '.join(map(str, words))} exited {done.returncode}: {done.stderr[-600:]}{done.stdout[-600:]}")

    def parameters(self, script):
        pairs = [f"profiles={PROFILES}", f"depth={DEPTH}"] if script == "history.rn" else [f"rows={self.rows}"]
        return [word for pair in pairs for word in ("-P", pair)]

    def prepare(self, script, replicas, options=()):
        """Makes the table and fills it."""
        self.create(script, replicas)
        self.load(script, options)

    def create(self, script, replicas):
        self._run("schema", self.folder / script, "-P", f"rf={replicas}")

    def load(self, script, options=()):
        self._run("load", self.folder / script, *self.parameters(script), "-q", *options)

    def run(self, script, function, operations, in_flight, connections=1, options=()):
        """One run's report: operations a second, p50 and p99 in milliseconds, failed operations.

        `operations`: how many, or a time such as "20s".
        """
        report = self.directory / "latte.json"
        self._run(
            "run", self.folder / script, *self.parameters(script), "-f", function, "-d", operations, "-w", 0,
            "-p", in_flight, "-c", connections, "-t", 1, "--consistency", self.consistency, "-q", "-o", report, *options,
        )
        told = json.loads(report.read_text())
        report.unlink()
        result = told["result"]

        def percentile(part):
            return result["cycle_latency"]["percentiles"][told["percentiles"].index(part)]["value"]

        return {
            "per_second": result["cycle_throughput"]["value"], "p50_ms": percentile(50.0), "p99_ms": percentile(99.0),
            "errors": result["error_count"] + len(result["errors"]), "operations": result["cycle_count"],
        }
