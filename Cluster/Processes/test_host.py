"""Machines that run several nodes each: started and watched by `marquee host up`, joined and drained as one."""
import json
import os
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import steady_inserts
import pytest
from cluster import MARQUEE, ROOT, address, cqlsh, expect, wait_until
from harness import running_cluster

ROWS = 2_000


class Host:
    """A machine's nodes, which share a configuration."""

    def __init__(self, directory, nodes, more=""):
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
            f"listen: {{address: {self.addresses[0]}}}\n{more}")
        self.watch = None

    def up(self, *options):
        with open(self.directory / "host.log", "ab") as log:
            self.watch = subprocess.Popen(
                [str(MARQUEE), "host", "up", "--config", str(self.file), *options], stdin=subprocess.DEVNULL,
                stdout=log, stderr=log)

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
@pytest.mark.parametrize("delay", [0, 0.3, 1])
def test_two_machines_drain_at_once(directory, delay):
    hosts = [Host(directory / name, nodes) for name, nodes in (("m1", [1, 2, 3]), ("m2", [4]), ("m3", [5]))]
    try:
        for count, host in enumerate(hosts, 3):
            host.up()
            wait_until(are_well(count), 60, "the machine has joined")
        cqlsh(1, "-f", ROOT / "Cluster" / "schema" / "marquee.cql")
        steady_inserts.insert(steady_inserts.options("insert", rows=ROWS, connections=1))
        with ThreadPoolExecutor(2) as pool:
            first = pool.submit(hosts[1].run, "drain")
            time.sleep(delay)
            texts = [hosts[2].run("drain"), first.result()]
        assert all("has left the cluster" in text for text in texts), texts
        wait_until(are_well(3), 30, "three are left")
        assert steady_inserts.read(steady_inserts.options("read", rows=ROWS, addresses=[address(1)]))["right"] == ROWS
    finally:
        for host in hosts:
            host.end()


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


def marquee(*words, status=0):
    done = subprocess.run([str(MARQUEE), *map(str, words)], capture_output=True, text=True, timeout=120)
    assert done.returncode == status, done
    return done.stdout + done.stderr


def test_the_nodes_of_a_host_divide_its_budget(directory):
    host = Host(directory / "m1", [1, 2], "host: {memory_mib: 1024, encode_workers: 0}\nmemory: {vectors_mib: 0}\n")
    try:
        host.up()
        wait_until(are_well(2), 60, "both nodes are up")
        assert "Budget: 1024 MiB and 0 encode workers. Each node's store has 336 MiB." in host.run("status")
        assert "336" in cqlsh(2, "-e", "SELECT value FROM system_views.settings WHERE name = 'memory.store_mib'")
    finally:
        host.end()
    assert "--replace takes a rack" in marquee("host", "up", "--config", host.file, "--replace", "a,,b", status=64)
    host.file.write_text(host.file.read_text().replace("memory_mib: 1024", "memory_mib: 200"))
    assert "2 nodes need at least 256" in marquee("config", "check", host.file, status=1)


@pytest.mark.slow
def test_a_machine_is_checked_replaced_and_removed_as_one(directory):
    more = "host: {encode_workers: 0}\n"
    hosts = [Host(directory / f"m{number}", [2 * number - 1, 2 * number], more) for number in (1, 2, 3, 4)]
    third, fourth = hosts[2:]
    keys = range(50)

    def is_safe(name):
        machines = json.loads(marquee("upgrade", "check", "--json"))["machines"]
        return any(machine["rack"] == name and not machine["obstacles"] for machine in machines)

    def has_all_rows():
        return f"({len(keys)} rows)" in cqlsh(1, "-e", "CONSISTENCY ALL; SELECT k FROM k.t")

    def moves():
        """How many have streamed their data, by the logs of all leaders."""
        logs = "".join(log.read_text() for log in directory.rglob("node.log"))
        return sum("step completed" in line and "behind=filling" in line for line in logs.splitlines())

    try:
        for host in hosts[:3]:
            host.up()
        wait_until(are_well(6), 60, "three machines are up")
        cqlsh(
            1, "-e",
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};"
            " CREATE TABLE k.t (k int PRIMARY KEY); CONSISTENCY ALL; "
            + " ".join(f"INSERT INTO k.t (k) VALUES ({key});" for key in keys))
        assert "m3 can be stopped now" in marquee("upgrade", "check", address(6))
        assert "has no machine m9" in marquee("upgrade", "check", "m9", status=1)
        assert "in m3 is up" in marquee("removenode", "m3", "--secret-file", directory / "secret", status=1)

        third.end()
        wait_until(lambda: not is_safe("m2"), 30, "the other machines must stay up")
        assert f"first bring back {address(5)}" in " ".join(marquee("upgrade", "check", "m2", status=1).split())
        by_machine = marquee("status", "--by", "machine")
        assert ["DN", "m3", "0/2"] in [line.split()[:3] for line in by_machine.splitlines()]

        shutil.rmtree(third.directory / "data")
        third.up("--replace", "m3")
        wait_until(lambda: are_well(6)() and is_safe("m2"), 90, "the machine is rebuilt")
        assert moves() == 1 and has_all_rows()

        fourth.up("--replace", "m9")
        status = [MARQUEE, "host", "status", "--config", fourth.file]
        wait_until(
            lambda: b"--replace m9 matches no" in subprocess.run(status, capture_output=True).stdout, 60, "it says why")
        fourth.run("down")
        fourth.up()
        wait_until(are_well(8), 90, "the fourth machine has joined")
        assert moves() == 2
        fourth.end()
        wait_until(lambda: sum(line.startswith("DN") for line in members(1)) == 2, 30, "it is seen down")
        assert "have left the cluster" in marquee("removenode", "m4", "--secret-file", directory / "secret")
        assert are_well(6)() and moves() == 3 and has_all_rows()
    finally:
        for host in hosts:
            host.end()


def test_sighup_reloads_every_node_and_full_logs_are_rotated(directory):
    host = Host(directory / "m1", [1, 2])
    logs = [host.directory / "data" / node / "node.log" for node in host.addresses]
    try:
        host.up()
        # The nodes are still starting.
        wait_until(lambda: logs[1].with_name("pid").exists(), 30, "the nodes are started")
        pids = [host.pid(1), host.pid(2)]
        host.watch.send_signal(signal.SIGHUP)
        wait_until(are_well(2), 60, "the nodes see one another")
        wait_until(lambda: all("reloaded the token" in log.read_text() for log in logs), 30, "the signal was kept")

        for number in range(1, 5):
            logs[0].with_name(f"node.log.{number}").write_text(f"older {number}")
        os.truncate(logs[0], 32 << 20)
        secret = directory / "secret"
        secret.write_text("another secret, which replaces the first one\n")

        def accepts_it(node):
            command = [MARQUEE, "work", "list", "--node", node, "--secret-file", secret]
            return subprocess.run(command, capture_output=True, timeout=30).returncode == 0

        assert not any(map(accepts_it, host.addresses))
        host.watch.send_signal(signal.SIGHUP)
        wait_until(lambda: all(map(accepts_it, host.addresses)), 30, "both nodes have the new secret")
        assert host.watch.poll() is None and [host.pid(1), host.pid(2)] == pids
        newest, full, *older = sorted(logs[0].parent.glob("node.log*"))
        assert newest.read_text().startswith("time=") and "reloaded the token" in newest.read_text()
        assert full.stat().st_size >= 32 << 20
        assert [file.read_text() for file in older] == ["older 1", "older 2", "older 3"]
    finally:
        host.end()


def test_a_host_without_seeds_forms_one_cluster(directory):
    host = Host(directory / "m1", [1, 2])
    host.file.write_text(host.file.read_text().replace(f"seeds: [{address(1)}, {address(2)}]\n", ""))
    assert "seeds" not in host.file.read_text()
    try:
        host.up()
        wait_until(are_well(2), 90, "both nodes are in one cluster")
    finally:
        host.end()


def test_the_data_of_a_single_node_is_not_left_behind(directory):
    with running_cluster(directory) as cluster:
        pass
    host = Host(directory / "m1", [1, 2])
    (cluster.directory / "node-1/data").rename(host.directory / "data")
    assert "has a single node's data" in host.run("up", status=1)
