"""An unmodified Cassandra of one node beside the tests' clusters."""
from contextlib import contextmanager

from cassandra_peer import cassandra

ORACLE = 101  # It listens on 127.0.0.101


@contextmanager
def running_cassandra(directory):
    """Up inside the block, gone with its data after it."""
    with cassandra(directory) as store:
        store.run("up")
        yield
