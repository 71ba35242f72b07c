"""The twin of the simulator: its workloads and checkers (`marquee twin`) against real node processes that are killed,
paused and cut off from each other in turn. Nothing acknowledged may be lost, nothing read may go backwards.
MARQUEE_TWIN_MINUTES says how long nodes are broken, MARQUEE_TWIN_WORKLOADS by which workloads alone.
"""
import os
import random
import signal
import subprocess
import time
from pathlib import Path

import pytest
from cluster import MARQUEE, expect, wait_until
from machines import running_machines

NODES = 3
MINUTES = float(os.environ.get("MARQUEE_TWIN_MINUTES", "1.2"))
SEED = int(os.environ.get("MARQUEE_TWIN_SEED", "1"))
WORKLOADS = os.environ.get("MARQUEE_TWIN_WORKLOADS")


class Breaker:
    """Breaks one node or link after another, as its seed says."""

    def __init__(self, nodes, network, seed):
        self.nodes = nodes
        self.network = network
        self.random = random.Random(seed)
        self.counts = {}

    def run(self, seconds, still_well):
        end = time.monotonic() + seconds
        kinds = [self.kill, self.pause, self.isolate, self.cut_one_way, self.flap, self.kill_two]
        turn = 0
        while time.monotonic() < end:
            still_well()
            # Each kind in turn, so that a short run has them all.
            kind = kinds[turn % len(kinds)]
            turn += 1
            node = self.random.choice(self.nodes)
            self.counts[kind.__name__] = self.counts.get(kind.__name__, 0) + 1
            kind(node)
            self.rest(0.5, 3)

    def rest(self, shortest, longest):
        # The time in which something is broken is what is tested here, not a wait for a condition.
        until = time.monotonic() + self.random.uniform(shortest, longest)
        wait_until(lambda: time.monotonic() >= until, longest + 10, "a fault's time")

    def others(self, node):
        return [other for other in self.nodes if other is not node]

    def kill(self, node):
        node.kill()
        self.rest(0.5, 4)
        node.start()

    def kill_two(self, node):
        other = self.random.choice(self.others(node))
        node.kill()
        self.rest(0, 1)
        other.kill()
        self.rest(0.5, 3)
        node.start()
        other.start()

    def pause(self, node):
        node.send(signal.SIGSTOP)
        self.rest(0.5, 6)
        node.send(signal.SIGCONT)

    def isolate(self, node):
        pairs = [(node.number, other.number) for other in self.others(node)]
        self.network.cut(pairs + [(b, a) for a, b in pairs])
        self.rest(1, 6)
        self.network.heal()

    def cut_one_way(self, node):
        other = self.random.choice(self.others(node))
        self.network.cut([(node.number, other.number)])
        self.rest(1, 6)
        self.network.heal()

    def flap(self, node):
        other = self.random.choice(self.others(node))
        for _ in range(self.random.randint(3, 8)):
            self.network.cut([(node.number, other.number), (other.number, node.number)])
            self.rest(0.1, 0.6)
            self.network.heal()
            self.rest(0.1, 0.6)


@pytest.mark.slow
def test_twin(directory):
    hold_promises(directory, WORKLOADS, MINUTES)


def hold_promises(directory, workloads, minutes, configuration=""):
    with running_machines(directory, NODES, lambda _: configuration) as (network, nodes):
        for node in nodes:
            node.start()
        wait_until(lambda: all(node.sees(NODES) for node in nodes), 60, "the nodes see one another")
        output = Path(directory) / "twin.log"
        hosts = ",".join(f"{node.address}:9042" for node in nodes)
        chosen = ["--workloads", workloads, "--secret-file", nodes[0].secret_file] if workloads else []
        with open(output, "wb") as log:
            twin = subprocess.Popen(
                network.inside(MARQUEE, "twin", "--hosts", hosts, "--seed", SEED, *chosen), stdin=subprocess.DEVNULL, stdout=log,
                stderr=log)

        def still_well():
            expect(twin.poll() is None, f"marquee twin ended: {output.read_text()}")
            # One that ended by itself, not by this test, is a bug of its own.
            for node in nodes:
                expect(node.process.poll() is None, f"node {node.number} ended:\n{node.log_tail()}")

        try:
            wait_until(lambda: still_well() or "started" in output.read_text(), 60, "the workloads start")
            breaker = Breaker(nodes, network, SEED)
            breaker.run(60 * minutes, still_well)
            network.heal()
            wait_until(lambda: all(node.sees(NODES) for node in nodes), 90, "the nodes see one another after healing")
            wait_until(lambda: all(node.is_settled() for node in nodes), 90, "hints are handed over")
            still_well()
            twin.send_signal(signal.SIGTERM)
            twin.wait(timeout=600)
        finally:
            if twin.poll() is None:
                twin.kill()
                twin.wait()
        text = output.read_text()
        print(f"        {breaker.counts}\n" + "".join(f"        {line}\n" for line in text.splitlines()[-30:]), flush=True)
        expect(twin.returncode == 0 and "all guarantees held" in text, f"seed {SEED}: {text[-3000:]}")
