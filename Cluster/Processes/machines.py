"""Nodes that have a machine each, as far as the network goes: namespaces on a bridge, whose links can be cut.

Each node has a network namespace of its own on a bridge in a namespace of the test's; links are cut on the bridge by
nft, one way or both. It needs root and the packages nftables and iproute2.
"""
import json
import os
import re
import secrets
import shutil
import subprocess
import uuid
from contextlib import contextmanager
from pathlib import Path

import harness
from cluster import MARQUEE, expect

PREFIX = "10.166.0"
CLIENT = f"{PREFIX}.100"


def run(*words, check=True):
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=60)
    if check:
        expect(done.returncode == 0, f"{' '.join(map(str, words))} exited {done.returncode}: {done.stderr.strip()}")
    return done.stdout


class Network:
    """Namespaces of the nodes on a bridge, which is in a namespace of its own with the clients."""

    def __init__(self, machines):
        self.machines = range(1, machines + 1)
        self.name = f"mq{os.getpid()}"
        self.hub = f"{self.name}h"
        # What operators show to nodes of other machines.
        self.token = ""

    def space(self, node):
        return f"{self.name}n{node}"

    def make(self):
        run("ip", "netns", "add", self.hub)
        run("ip", "-n", self.hub, "link", "set", "lo", "up")
        run("ip", "-n", self.hub, "link", "add", "br0", "type", "bridge")
        run("ip", "-n", self.hub, "addr", "add", f"{CLIENT}/24", "dev", "br0")
        run("ip", "-n", self.hub, "link", "set", "br0", "up")
        for node in self.machines:
            space = self.space(node)
            run("ip", "netns", "add", space)
            run("ip", "-n", self.hub, "link", "add", f"port{node}", "type", "veth", "peer", "name", "eth0", "netns", space)
            run("ip", "-n", self.hub, "link", "set", f"port{node}", "master", "br0", "up")
            run("ip", "-n", space, "addr", "add", f"{PREFIX}.{node}/24", "dev", "eth0")
            run("ip", "-n", space, "link", "set", "lo", "up")
            run("ip", "-n", space, "link", "set", "eth0", "up")
        self.nft("add table bridge cuts; add chain bridge cuts forward { type filter hook forward priority 0; }")

    def nft(self, rules):
        done = subprocess.run(
            ["ip", "netns", "exec", self.hub, "nft", "-f", "-"], input=rules.replace(";", "\n") if "{" not in rules else
            rules.replace("; add", "\nadd"), capture_output=True, text=True, timeout=60)
        expect(done.returncode == 0, f"nft {rules}: {done.stderr.strip()}")

    def cut(self, pairs):
        """Drops what goes from the first to the second of each pair."""
        self.nft("; ".join(
            f"add rule bridge cuts forward iifname port{a} oifname port{b} drop" for a, b in pairs))

    def heal(self):
        self.nft("flush chain bridge cuts forward")

    def remove(self):
        for node in self.machines:
            run("ip", "netns", "del", self.space(node), check=False)
        run("ip", "netns", "del", self.hub, check=False)

    def inside(self, *words):
        """The words of a command that runs among the clients."""
        return ["ip", "netns", "exec", self.hub, *map(str, words)]


class Machine:
    """A node with an address of its own; `configuration` is YAML that is added to it."""

    def __init__(self, number, directory, network, configuration=""):
        self.number = number
        self.address = f"{PREFIX}.{number}"
        self.network = network
        self.directory = directory / f"node-{number}"
        self.directory.mkdir(parents=True)
        self.process = None
        self.secret_file = directory / "token-secret"
        cluster_secret = directory / "cluster-secret"
        seeds = ", ".join(f"{PREFIX}.{seed}" for seed in network.machines[:3])
        billing = "" if "billing:" in configuration else "billing: {free: true}\n"
        (self.directory / "marquee.yaml").write_text(
            f"cluster_name: machines\ndata_directory: data\nseeds: [{seeds}]\nlisten: {{address: {self.address}}}\n"
            f"allow_unauthenticated_cql: true\n{billing}"
            f"token_secret_file: {self.secret_file}\ncluster_secret_file: {cluster_secret}\n{configuration}")

    def start(self):
        with open(self.directory / "node.log", "ab") as log:
            self.process = subprocess.Popen(
                ["ip", "netns", "exec", self.network.space(self.number), str(MARQUEE), "serve", "--config",
                 str(self.directory / "marquee.yaml")], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def send(self, number):
        self.process.send_signal(number)

    def kill(self):
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait()

    def ask(self, path):
        """What the operators' listener answers; empty where it does not."""
        token = f"Authorization: Bearer {self.network.token}"
        words = self.network.inside(
            "curl", "--silent", "--max-time", "5", "-H", token, f"http://{self.address}:10000{path}")
        return subprocess.run(words, capture_output=True, text=True, timeout=20).stdout

    def metrics(self):
        lines = [line for line in self.ask("/metrics").splitlines() if line and not line.startswith("#")]
        return {line.rsplit(" ", 1)[0]: float(line.rsplit(" ", 1)[1]) for line in lines}

    def sees(self, count):
        return self.metrics().get("marquee_cluster_members_up") == count

    def is_moving(self):
        """Whether nodes join or leave, or copies move, as far as this one knows."""
        return json.loads(self.ask("/ring") or "{}").get("movement", "unknown") is not None

    def is_settled(self):
        values = self.metrics()
        waiting = [value for name, value in values.items() if re.fullmatch(r"marquee_(hints|batchlog)_waiting", name)]
        return bool(waiting) and not any(waiting)

    def log_tail(self, lines=12):
        text = (self.directory / "node.log").read_text(errors="replace")
        return "\n".join(text.splitlines()[-lines:])


@contextmanager
def running_machines(directory, count, configuration=lambda number: ""):
    """The network and its machines, none of which runs yet; all are gone behind the block."""
    if os.geteuid() != 0 or not shutil.which("nft") or not shutil.which("ip"):
        raise harness.Skipped("needs root and the packages nftables and iproute2")
    network = Network(count)
    machines = []
    try:
        network.make()
        secret = Path(directory) / "token-secret"
        for file in [secret, Path(directory) / "cluster-secret"]:
            file.touch(mode=0o600)
            file.write_text(secrets.token_hex(32))
        network.token = run(
            MARQUEE, "token", "--user", uuid.uuid4(), "--scope", "operations", "--secret-file", secret).strip()
        machines += [Machine(number, Path(directory), network, configuration(number)) for number in network.machines]
        yield network, machines
    finally:
        for machine in machines:
            machine.kill()
        network.remove()
