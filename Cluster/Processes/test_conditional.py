"""Conditional writes of many clients to one register: none is lost or made twice, whoever dies or is cut off.
MARQUEE_SWAP_SECONDS says how long they go on."""
import json
import os
import threading

import harness
import increments
import pytest
import steady_inserts
from cassandra.query import BatchStatement
from cluster import ROOT, address, expect, wait_until
from machines import running_machines
from test_datacenter_cut import Clients

SECONDS = float(os.environ.get("MARQUEE_SWAP_SECONDS", "5"))
CLIENTS = 64
SIMPLE = "{'class': 'SimpleStrategy', 'replication_factor': 3}"


def check(tally, before, after):
    """An error says that it is not known whether the write stands, so each may have added one."""
    unknown = sum(tally["errors"].values())
    expect(tally["applied"] <= after - before <= tally["applied"] + unknown, f"from {before} to {after} by {tally}")


def test_a_batch_is_whole_wherever_its_condition_stands(directory):
    """Most partitions are decided by another node than the one that is asked, which has to be told all of the batch."""
    with harness.running_cluster(directory, 3):
        driver, session = steady_inserts.connect([address(1)], "QUORUM")
        try:
            session.execute(f"CREATE KEYSPACE whole WITH replication = {SIMPLE}")
            session.execute("CREATE TABLE whole.rows (k int, c int, PRIMARY KEY (k, c))")
            for key in range(30):
                batch = BatchStatement()
                for row in range(3):
                    batch.add(f"INSERT INTO whole.rows (k, c) VALUES ({key}, {row})" + (" IF NOT EXISTS" if row == key % 3 else ""))
                expect(session.execute(batch).one().applied, f"batch {key} is refused")
            count = len(list(session.execute("SELECT * FROM whole.rows")))
            expect(count == 90, f"{count} of 90 acknowledged rows are there")
        finally:
            driver.shutdown()


@pytest.mark.slow
def test_many_clients_add_to_one_register(directory):
    with harness.running_cluster(directory, 3) as cluster:
        increments.make(address(1), SIMPLE)
        everybody = [address(node) for node in (1, 2, 3)]
        tally = increments.run(everybody, CLIENTS, SECONDS)
        value = increments.Client(address(1), "QUORUM").value()
        check(tally, 0, value)
        definite = tally["applied"] + tally["refused"]
        attempts = definite + sum(tally["errors"].values())
        expect(definite >= 0.95 * attempts, f"{attempts} attempts: {tally}")
        print(f"        {CLIENTS} clients, {attempts:,} attempts, {tally['applied']:,} applied, by each "
              f"{min(tally['shares'])} to {max(tally['shares'])}, none unknown but {attempts - definite}", flush=True)

        # The node where they meet is among those that die.
        result = {}
        load = threading.Thread(target=lambda: result.update(increments.run(everybody, 8, 3 + SECONDS)))
        load.start()
        for node in (1, 2, 3):
            cluster.kill(node)
            cluster.start(node)
            cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])
        load.join()
        wait_until(lambda: all(cluster.metrics(node)["marquee_paxos_open_proposals"] == 0 for node in (1, 2, 3)), 20,
                   "what was half done is ended")
        values = {increments.Client(address(node), "QUORUM").value() for node in (1, 2, 3)}
        expect(len(values) == 1, f"nodes read {values}")
        check(result, value, values.pop())
        print(f"        while each node was killed: {result['applied']:,} applied, errors {result['errors']}", flush=True)


@pytest.mark.slow
def test_one_of_three_datacenters_is_cut_off(directory):
    with running_machines(directory, 3, lambda number: f"datacenter: dc{number}\n") as (network, machines):
        clients = Clients(network)
        program = ROOT / "Cluster" / "Harness" / "increments.py"

        def add(machine, seconds=SECONDS):
            return clients.start(program, machine.address, "--clients", 4, "--seconds", seconds)

        def value(machine):
            return int(clients.finish(clients.start(program, machine.address, "--value")))

        for machine in machines:
            machine.start()
        wait_until(lambda: all(machine.sees(3) for machine in machines), 60, "the nodes see one another")
        factors = ", ".join(f"'dc{number}': 1" for number in (1, 2, 3))
        replication = f"{{'class': 'NetworkTopologyStrategy', {factors}}}"
        clients.finish(clients.start(program, machines[0].address, "--make", replication))
        network.cut([pair for number in (1, 2) for pair in ((number, 3), (3, number))])
        wait_until(lambda: machines[0].sees(2) and machines[1].sees(2) and machines[2].sees(1), 30, "the third is alone")
        tallies = [json.loads(clients.finish(client)) for client in [add(machine) for machine in machines]]
        for tally in tallies[:2]:
            expect(tally["applied"] > 0 and not tally["errors"], f"in the other two: {tallies}")
        refusals = tallies[2]["errors"]
        expect(not tallies[2]["applied"] and refusals, f"in the third: {tallies[2]}")
        expect(all("Cannot achieve consistency level SERIAL" in text for text in refusals), f"in the third: {refusals}")
        added = sum(tally["applied"] for tally in tallies)
        expect(value(machines[0]) == added, f"{value(machines[0])}, not {added}")
        network.heal()
        wait_until(lambda: all(machine.sees(3) for machine in machines), 30, "all see one another again")
        expect(value(machines[2]) == added, f"the third reads {value(machines[2])}, not {added}")
        again = json.loads(clients.finish(add(machines[2], 1)))
        expect(again["applied"] > 0 and value(machines[1]) == added + again["applied"], f"after healing: {again}")
        print(f"        {added:,} applied in two datacenters, none in the third", flush=True)
