"""Clients of five nodes change the schema at once while who orders the changes is killed: each change is made, and once."""
import threading
import time

import harness
import steady_inserts
from cluster import address, expect, wait_until

NODES = 5
CHANGES_OF_EACH = 4


class Client:
    """Makes tables, and adds columns to a table that all share, through one node. What nobody answers is asked again."""

    def __init__(self, node):
        self.node = node
        self.done = 0
        self.slowest = 0.0
        self.problems = []
        self.tables = [f"t{node}_{number}" for number in range(CHANGES_OF_EACH // 2)]
        self.columns = [f"c{node}_{number}" for number in range(CHANGES_OF_EACH // 2)]
        self.is_leader_killed = threading.Event()

    def run(self):
        cluster, session = steady_inserts.connect([address(self.node)], "ONE")
        for table, column in zip(self.tables, self.columns):
            self.change(session, f"CREATE TABLE made.{table} (a int PRIMARY KEY)")
            if column == self.columns[-1]:
                self.is_leader_killed.wait(60)
            self.change(session, f"ALTER TABLE made.shared ADD {column} int")
        cluster.shutdown()

    def change(self, session, text):
        from cassandra import AlreadyExists, InvalidRequest

        began = time.monotonic()
        tried = 0

        def is_made():
            nonlocal tried
            tried += 1
            try:
                session.execute(text)
            except (AlreadyExists, InvalidRequest) as refusal:
                if tried == 1:
                    self.problems.append(f"{text}: {refusal}")
            except Exception as failure:
                print(f"        node {self.node}, attempt {tried}: {str(failure)[:100]}", flush=True)
                return False
            return True

        wait_until(is_made, 60, text)
        self.done += 1
        self.slowest = max(self.slowest, time.monotonic() - began)


def test_twenty_changes_from_five_nodes_while_the_leader_is_killed(directory):
    with harness.running_cluster(directory, NODES) as cluster:
        opened, session = steady_inserts.connect([address(1)], "ONE")
        session.execute("CREATE KEYSPACE made WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
        session.execute("CREATE TABLE made.shared (a int PRIMARY KEY)")
        opened.shutdown()
        clients = [Client(node) for node in range(1, NODES + 1)]
        threads = [threading.Thread(target=client.run) for client in clients]
        leader = cluster.log_leader()
        for thread in threads:
            thread.start()
        wait_until(lambda: sum(client.done for client in clients) >= NODES, 30, "some of the changes are made")
        cluster.kill(leader)
        made = sum(client.done for client in clients)
        expect(made < NODES * CHANGES_OF_EACH, "the leader was killed too late")
        for client in clients:
            client.is_leader_killed.set()
        cluster.start(leader)
        for thread in threads:
            thread.join()
        expect(not any(client.problems for client in clients), f"{[client.problems for client in clients]}")
        expect(all(client.done == CHANGES_OF_EACH for client in clients), f"{[client.done for client in clients]}")
        tables = sorted(["shared", *(table for client in clients for table in client.tables)])
        columns = sorted(["a", *(column for client in clients for column in client.columns)])
        versions = set()
        for node in range(1, NODES + 1):
            opened, session = steady_inserts.connect([address(node)], "ONE")
            found = session.execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'made'")
            expect(sorted(row.table_name for row in found) == tables, f"node {node} has other tables")
            found = session.execute(
                "SELECT column_name FROM system_schema.columns WHERE keyspace_name = 'made' AND table_name = 'shared'")
            expect(sorted(row.column_name for row in found) == columns, f"node {node} has other columns")
            versions.add(session.execute("SELECT schema_version FROM system.local").one().schema_version)
            opened.shutdown()
        expect(len(versions) == 1, f"the nodes are at {versions}")
        print(f"        the leader was killed after {made} of {NODES * CHANGES_OF_EACH} changes, "
              f"the slowest took {max(client.slowest for client in clients):.1f} s", flush=True)
