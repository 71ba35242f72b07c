"""One of two datacenters is cut off while clients write in both; then a third one is added, and filled while both serve.
MARQUEE_CUT_SECONDS says how long it is cut off."""
import json
import os
import subprocess
import sys
import time

import pytest
from cluster import MARQUEE, ROOT, TOOLS, expect, wait_until
from harness import NO_AUTO_REPAIR
from machines import running_machines

SECONDS = int(os.environ.get("MARQUEE_CUT_SECONDS", "8"))
RATE = 300
PLACES = {"dc1": [1, 2, 3], "dc2": [4, 5, 6], "dc3": [7]}


def configuration(number):
    place = next(name for name, numbers in PLACES.items() if number in numbers)
    return f"datacenter: {place}\nrack: rack{number}\n{NO_AUTO_REPAIR}"


class Clients:
    """Programs that run beside the machines."""

    def __init__(self, network):
        self.network = network

    def cql(self, machine, *words):
        self.finish(self.start(TOOLS / "venv" / "bin" / "cqlsh", machine.address, *words))

    def start(self, *words):
        return subprocess.Popen(
            self.network.inside(sys.executable, *words), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True)

    def finish(self, program):
        output, errors = program.communicate(timeout=600)
        expect(program.returncode == 0, f"{program.args[5:]} exited {program.returncode}: {output[-1500:]}{errors[-1500:]}")
        return output

    def rows(self, mode, machines, level, *words):
        addresses = ",".join(machine.address for machine in machines)
        return self.start(
            ROOT / "Cluster" / "Harness" / "steady_inserts.py", mode, "--only", addresses, "--consistency", level,
            "--connections", 1, "--rate", RATE, *words)

    def write_meanwhile(self, places, first, count):
        """Half of the rows in each datacenter, at LOCAL_QUORUM; returns what ends the test if one of them failed."""
        middle = first + count // 2
        programs = [
            self.rows("insert", places[0], "LOCAL_QUORUM", "--first", first, "--rows", middle),
            self.rows("insert", places[1], "LOCAL_QUORUM", "--first", middle, "--rows", first + count),
        ]

        def finish():
            reports = [json.loads(self.finish(program)) for program in programs]
            print(f"        {count:,} rows, none failed, the slowest {[r['slowest_ms'] for r in reports]} ms", flush=True)

        return finish

    def expect_rows(self, machine, count):
        self.finish(self.rows("read", [machine], "LOCAL_ONE", "--rows", count))


@pytest.mark.slow
def test_a_datacenter_is_cut_off_and_a_third_one_added(directory):
    with running_machines(directory, 7, configuration) as (network, machines):
        clients = Clients(network)
        places = [[machines[number - 1] for number in numbers] for numbers in PLACES.values()]
        old = places[0] + places[1]
        for machine in old:
            machine.start()
        wait_until(lambda: all(machine.sees(6) for machine in old), 60, "the nodes see one another")
        clients.cql(old[0], "-f", ROOT / "Cluster" / "schema" / "marquee.cql")
        spread(clients, old, {"dc1": 3, "dc2": 3})

        count = 2 * RATE * (SECONDS + 6)
        finish = clients.write_meanwhile(places, 0, count)
        pairs = [(here.number, there.number) for here in places[0] for there in places[1]]
        network.cut(pairs + [(there, here) for here, there in pairs])
        wait_until(lambda: all(machine.sees(3) for machine in old), 30, "each datacenter is alone")
        healed = time.monotonic() + SECONDS
        wait_until(lambda: time.monotonic() >= healed, SECONDS + 10, "the time that it is cut off")
        network.heal()
        finish()
        wait_until(lambda: all(machine.sees(6) and machine.is_settled() for machine in old), 30, "all is handed over")
        for machine in old:
            clients.expect_rows(machine, count)

        finish = clients.write_meanwhile(places, count, count)
        new = places[2][0]
        new.start()
        wait_until(lambda: all(machine.sees(7) for machine in machines), 60, "the seventh node has joined")
        spread(clients, machines, {"dc1": 3, "dc2": 3, "dc3": 1})
        finish()
        clients.expect_rows(new, 2 * count)

        # A node whose datacenter has no copies any more finds its services' tables elsewhere.
        spread(clients, machines, {"dc1": 3, "dc2": 3})
        # On a busy machine a node may count as down for a moment, and the cluster then rightly refuses.
        leave = network.inside(MARQUEE, "decommission", "--node", new.address, "--secret-file", new.secret_file)
        wait_until(lambda: is_accepted(leave), 60, "all nodes are up, so that the seventh may leave")
        wait_until(lambda: all(machine.sees(6) for machine in old), 30, "the seventh node has left")


def is_accepted(command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=120)
    expect(done.returncode == 0 or "is down and its data is needed" in done.stderr, done.stderr)
    return done.returncode == 0


def spread(clients, machines, factors):
    """Gives the tables these copies, and waits until all are filled."""
    text = ", ".join(f"'{place}': {factor}" for place, factor in factors.items())
    change = f"ALTER KEYSPACE marquee WITH replication = {{'class': 'NetworkTopologyStrategy', {text}}}"
    # A node counts as up before its join has ended.
    wait_until(lambda: not any(machine.is_moving() for machine in machines), 120, "no node joins")
    clients.cql(machines[0], "--request-timeout", 20, "-e", change)
    wait_until(lambda: not any(machine.is_moving() for machine in machines), 120, "the new copies are filled")
