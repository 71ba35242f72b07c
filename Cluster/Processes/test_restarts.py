"""All nodes are restarted in turn, three times, under clients that never ask twice: through nodes that live nothing fails."""
import threading
from contextlib import ExitStack

from cassandra import ConsistencyLevel
from cassandra.cluster import NoHostAvailable

import pytest
from cluster import expect, wait_until
from harness import running_cluster
from strict_load import Load, make_table, session, write_and_read

NODES = [1, 2, 3]
ROUNDS = 3
KEYS_A_LIFE = 1_000_000


def write_if_new(ask, k):
    expect(ask("INSERT INTO t.kv (k, v) VALUES (%s, 'new') IF NOT EXISTS", (k,)).was_applied, f"{k} was there already")


def write_batch(ask, k):
    ask("BEGIN BATCH INSERT INTO t.kv (k) VALUES (%s); INSERT INTO t.kv (k) VALUES (%s); APPLY BATCH", (k, -k))


class Clients:
    """A load through one node, from the first moment that it takes a connection."""

    def __init__(self, node, life):
        self.stack = ExitStack()
        self.load = None
        self.thread = threading.Thread(target=self._connect, args=(node, life), daemon=True)
        self.thread.start()

    def _connect(self, node, life):
        while self.load is None:
            try:
                opened = self.stack.enter_context(session(
                    node, ConsistencyLevel.QUORUM, protocol_version=4, schema_metadata_enabled=False, token_metadata_enabled=False))
            except NoHostAvailable:
                continue
            self.load = Load(opened, [write_and_read, write_if_new, write_batch], first=life * KEYS_A_LIFE)

    def wait_for(self, operations):
        wait_until(lambda: self.load, 60, "a driver connects").wait_for(operations)

    def end(self):
        with self.stack:
            return self.load.end()


@pytest.mark.slow
def test_rolling_restarts_fail_nothing(directory):
    with running_cluster(directory, nodes=3) as cluster:
        with session() as opened:
            make_table(opened, replication=3)
        clients = {node: Clients(node, node) for node in NODES}
        operations = 0
        for life, node in enumerate(NODES * ROUNDS, len(NODES) + 1):
            for each in clients.values():
                each.wait_for(50)
            operations += clients[node].end()
            cluster.stop(node)
            clients[node] = Clients(node, life)
            cluster.start(node)
        for each in clients.values():
            each.wait_for(50)
        operations += sum(each.end() for each in clients.values())
        print(f"        {operations:,} operations over {len(NODES) * ROUNDS} restarts, none failed", flush=True)
