"""Machines that run several nodes each: started and watched by `marquee host up`, joined and drained as one."""
import os
import signal
import subprocess
from pathlib import Path

import steady_inserts
import pytest
from cluster import MARQUEE, ROOT, address, cqlsh, expect, wait_until

ROWS = 2_000


class Host:
    """A machine's nodes, which share a configuration."""

    def __init__(self, directory, nodes):
        self.directory = Path(directory)
        self.addresses = [address(node) for node in nodes]
        self.directory.mkdir()
        self.file = self.directory / "marquee.yaml"
        secret = self.directory.parent / "secret"
        secret.touch(mode=0o600)
        secret.write_text("a secret that all machines of this test have\n")
        self.file.write_text(
            f"cluster_name: machines\ndata_directory: data\nseeds: [{address(1)}, {address(2)}]\nrack: {self.directory.name}\n"
            f"host_addresses: [{', '.join(self.addresses)}]\ntoken_secret_file: ../secret\n"
            f"listen: {{address: {self.addresses[0]}}}\n")
        self.watch = None

    def up(self):
        with open(self.directory / "host.log", "ab") as log:
            self.watch = subprocess.Popen(
                [str(MARQUEE), "host", "up", "--config", str(self.file)], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def run(self, verb, status=0):
        done = subprocess.run(
            [str(MARQUEE), "host", verb, "--config", str(self.file)], stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=120)
        text = done.stdout + done.stderr
        expect(done.returncode == status, f"host {verb} exited {done.returncode}: {text}")
        return text

    def pid(self, node):
        return int((self.directory / "data" / address(node) / "pid").read_text())

    def end(self):
        if self.watch and self.watch.poll() is None:
            self.run("down")
            self.watch.wait(timeout=30)


def members(node):
    """The lines of `marquee status` that are about nodes."""
    done = subprocess.run([str(MARQUEE), "status", "--node", address(node)], capture_output=True, text=True, timeout=30)
    return [line for line in done.stdout.splitlines() if line[:2] in ("UN", "UJ", "UL", "DN", "DJ", "DL")]


def are_well(count):
    return lambda: sum(line.startswith("UN") for line in members(1)) == count == len(members(1))


@pytest.mark.slow
def test_machines_of_several_nodes(directory):
    hosts = [Host(directory / name, nodes) for name, nodes in (("m1", [1, 2, 3]), ("m2", [4, 5]))]
    first, second = hosts
    try:
        first.up()
        wait_until(are_well(3), 60, "the first machine's nodes see one another")
        cqlsh(1, "-f", ROOT / "Cluster" / "schema" / "marquee.cql")
        report = steady_inserts.insert(steady_inserts.options("insert", rows=ROWS, connections=1))
        expect(report["acknowledged"] == ROWS, f"{report}")

        # Who dies is started again, as the node that it was.
        before = first.pid(2)
        os.kill(before, signal.SIGKILL)
        wait_until(lambda: first.pid(2) != before and are_well(3)(), 60, "node 2 is back")
        expect("marquee host up is already running" in subprocess.run(
            [str(MARQUEE), "host", "up", "--config", str(first.file)], capture_output=True, text=True, timeout=30).stderr,
            "a second watch is refused")

        second.up()
        wait_until(are_well(5), 60, "the second machine has joined")
        expect(second.run("status").count("CQL answers") == 2, "both answer")
        text = second.run("drain")
        expect(text.count("has left the cluster") == 2, text)
        second.watch.wait(timeout=30)
        expect(are_well(3)(), f"three are left: {members(1)}")
        found = steady_inserts.read(steady_inserts.options("read", rows=ROWS, addresses=[address(1)]))
        expect(found["right"] == ROWS, f"{found}")

        # The first machine alone has too few nodes to do without: nothing is half done.
        expect("fewer replicas" in first.run("drain", status=2), "a drain that would lose copies is refused")
        expect(are_well(3)(), f"all stay: {members(1)}")
        first.run("down")
        first.watch.wait(timeout=30)
        expect(first.run("status", status=1).count("stopped") == 3, "all have stopped")
    except Exception:
        for host in hosts:
            for log in sorted(host.directory.rglob("*.log")):
                print(f"-- {log}\n" + "\n".join(log.read_text(errors="replace").splitlines()[-12:]), flush=True)
        raise
    finally:
        for host in hosts:
            host.end()
