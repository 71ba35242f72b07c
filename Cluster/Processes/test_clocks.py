"""One node's clock is set an hour ahead, an hour back, and right again, while the nodes give the timestamps."""
import re
import time

from cassandra import ConsistencyLevel
from cassandra.protocol import OverloadedErrorMessage

import fake_clock
from cluster import address, expect, request, wait_until
from harness import running_cluster
from strict_load import make_table, session

VICTIM = 3
HOUR = 3600


def start_with_clock(cluster, node, file):
    """Its wall clock is off by what the file says, from moment to moment."""
    cluster.stop(node)
    with fake_clock.faked(FAKETIME_TIMESTAMP_FILE=str(file), FAKETIME_NO_CACHE="1"):
        cluster.start(node)


def set_clock(file, seconds):
    file.with_suffix(".new").write_text(f"{seconds:+}\n")
    file.with_suffix(".new").rename(file)


class Register:
    """One cell, written through each node in turn: the last write that was acknowledged must be what is read."""

    def __init__(self, sessions):
        self.sessions, self.count, self.refused = sessions, 0, 0

    def write(self, node):
        """Whether the node has taken it."""
        self.count += 1
        try:
            self.sessions[node].execute("UPDATE t.kv SET v = %s WHERE k = 0", (str(self.count),))
        except OverloadedErrorMessage as failure:
            expect(node == VICTIM and "clock" in str(failure), f"node {node}: {failure}")
            self.refused += 1
            return False
        row = self.sessions[1].execute("SELECT v, writetime(v) AS at FROM t.kv WHERE k = 0").one()
        expect(row.v == str(self.count), f"write {self.count} through node {node} is lost to {row.v}, {row.at / 1e6 - time.time():+.0f} s from now")
        return True

    def round(self):
        return [self.write(node) for node in (1, VICTIM, 2, VICTIM, 1)]


def test_a_wrong_clock_is_told_and_loses_no_write(directory):
    clock, options = directory / "clock", {"consistency": ConsistencyLevel.QUORUM}
    with running_cluster(directory, nodes=3) as cluster:
        set_clock(clock, 0)
        start_with_clock(cluster, VICTIM, clock)
        with session(1, **options) as first, session(2, **options) as second, session(VICTIM, **options) as victim:
            make_table(first, replication=3)
            sessions = {1: first, 2: second, VICTIM: victim}
            for opened in sessions.values():
                opened.use_client_timestamp = False
            register = Register(sessions)
            for seconds in (HOUR, -HOUR):
                expect(all(register.round()), "a write is refused while all clocks are right")
                skew(cluster, clock, seconds, register)
                victim.execute("UPDATE t.kv USING TIMESTAMP 1 SET v = 'its own' WHERE k = 1")
                victim.execute("UPDATE t.kv SET v = 'decided' WHERE k = 0 IF EXISTS")
                recoveries = {node: cluster.log_tail(node, 10_000).count("back in sync") for node in sessions}
                set_clock(clock, 0)
                # A node compares the clocks once a second. If it missed this moment, the next skew would be no news.
                wait_until(
                    lambda: all(cluster.log_tail(node, 10_000).count("back in sync") > count for node, count in recoveries.items()),
                    30, "all nodes log the recovery")
                wait_until(lambda: all(register.round()), 30, "the node gives timestamps again")
                wait_until(lambda: "clock" not in cluster.marquee("status"), 30, "status warns no more")
            print(f"        {register.count} writes, {register.refused} refused, none lost", flush=True)


def skew(cluster, clock, seconds, register):
    logged = {node: len(cluster.log_tail(node, 10_000)) for node in (1, 2, VICTIM)}
    set_clock(clock, seconds)
    began = time.monotonic()

    def is_told():
        expect(register.round() == [True, False, True, False, True], "a wrong clock gives timestamps")
        return all(
            re.search(f"warning.*clock skew detected.*address={address(VICTIM)}", cluster.log_tail(node, 10_000)[before:])
            for node, before in logged.items())

    wait_until(is_told, 30, "all nodes warn")
    print(f"        {seconds:+} s: all nodes have warned after {time.monotonic() - began:.1f} s", flush=True)
    for node in (1, VICTIM):
        told = cluster.metrics(node)[f'marquee_clock_skew_seconds{{member="{address(VICTIM)}"}}']
        expect(abs(told - seconds) < 1, f"node {node} has a skew of {told} s")
    status = " ".join(cluster.marquee("status").split())
    expect(re.search(f"clock of {address(VICTIM)} is (3600|3599).. s {'ahead' if seconds > 0 else 'behind'}", status), status)
    expect(request("GET", f"http://{address(VICTIM)}:8080/health")[0] == 503, "a load balancer would keep the node")
