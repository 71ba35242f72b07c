"""Clients of the stock driver that never ask twice, and read back what they write: any failure of the cluster is seen."""
import threading
import time
from contextlib import contextmanager

from cassandra import ConsistencyLevel
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster as Driver, ExecutionProfile
from cassandra.policies import ConstantReconnectionPolicy, FallthroughRetryPolicy, WhiteListRoundRobinPolicy

from cluster import address, expect, wait_until

KEYSPACE = "CREATE KEYSPACE IF NOT EXISTS t WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}"


@contextmanager
def session(node=1, consistency=ConsistencyLevel.ONE, **options):
    """A driver's session with one node, or a list of them, that retries nothing. `options` are the driver's."""
    addresses = [address(each) for each in (node if isinstance(node, list) else [node])]
    profile = ExecutionProfile(
        load_balancing_policy=WhiteListRoundRobinPolicy(addresses), retry_policy=FallthroughRetryPolicy(),
        request_timeout=20, consistency_level=consistency,
    )
    driver = Driver(
        addresses, execution_profiles={EXEC_PROFILE_DEFAULT: profile}, connect_timeout=20,
        reconnection_policy=ConstantReconnectionPolicy(0.2, max_attempts=None), **options,
    )
    try:
        yield driver.connect()
    finally:
        driver.shutdown()


def make_table(opened, replication=1):
    opened.execute(KEYSPACE % replication)
    opened.execute("CREATE TABLE IF NOT EXISTS t.kv (k int PRIMARY KEY, v text)")


def write_and_read(ask, k):
    ask("INSERT INTO t.kv (k, v) VALUES (%s, %s)", (k, str(k)))
    row = ask("SELECT v FROM t.kv WHERE k = %s", (k,)).one()
    expect(row is not None and row.v == str(k), f"wrote {k}, read {row}")


class Load:
    """Workers that each do one of `steps` again and again, with keys from `first` on, until one fails or they are ended.

    A step is given a way to ask, as `Session.execute`, and a key that no other has."""

    def __init__(self, opened, steps, first=0):
        self.opened = opened
        self.stop = False
        self.seconds, self.failures = [], []
        self.threads = [
            threading.Thread(target=self._work, args=(step, first + number, len(steps)), daemon=True)
            for number, step in enumerate(steps)]
        for thread in self.threads:
            thread.start()

    def _ask(self, *words):
        began = time.monotonic()
        answer = self.opened.execute(*words)
        self.seconds.append(time.monotonic() - began)
        return answer

    def _work(self, step, k, stride):
        while not self.stop:
            k += stride
            try:
                step(self._ask, k)
            except Exception as failure:  # every one is what is looked for
                self.failures.append(f"{step.__name__}: {failure!r}")
                return

    def check(self):
        expect(not self.failures, f"{len(self.failures)} failed, {len(self.seconds)} did not: {self.failures[:3]}")

    def wait_for(self, operations):
        """Until so many more are done."""
        begin = len(self.seconds)
        wait_until(lambda: self.failures or len(self.seconds) - begin >= operations, 60, f"{operations} operations")
        self.check()

    def end(self):
        """Returns how many operations there were."""
        self.stop = True
        for thread in self.threads:
            thread.join(30)
        self.check()
        return len(self.seconds)
