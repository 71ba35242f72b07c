"""`marquee migrate`: a keyspace of a running Cassandra moves in while it is written to.

MARQUEE_MIGRATED_ROWS=200000 moves more of them than is worth a minute each time.
"""
import json
import os
import random
import signal
import subprocess
import threading
import time

import harness
import pytest
import steady_inserts
from cluster import MARQUEE, expect, wait_until
from oracle import ORACLE, running_cassandra


ROWS = int(os.environ.get("MARQUEE_MIGRATED_ROWS", 20_000))
ROWS_PER_PARTITION = 20
SCHEMA = [
    "CREATE KEYSPACE moving WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}",
    "CREATE TYPE moving.place (street text, zip int)",
    """CREATE TABLE moving.shelf (
        owner int, slot text, name text static, labels map<text, int> static, title text, "Seen" int,
        marks map<text, int>, tags set<text>, steps list<int>, fixed frozen<list<int>>, pair tuple<int, text>,
        vector vector<float, 2>, PRIMARY KEY (owner, slot)) WITH CLUSTERING ORDER BY (slot DESC)""",
    "CREATE TABLE moving.simple (id uuid PRIMARY KEY, note text) WITH default_time_to_live = 86400",
    "CREATE TABLE moving.plays (id int, day int, total counter static, count counter, PRIMARY KEY (id, day))",
    "CREATE TABLE moving.homes (id int PRIMARY KEY, place frozen<place>, loose place)",
    "CREATE INDEX by_place ON moving.homes (place)",
]
# What is compared by other means than the command's own: values, and times of all but lists.
VALUES = ["owner", "slot", "name", "labels", "title", '"Seen"', "marks", "tags", "steps", "fixed", "pair", "vector"]
PLAIN = ["name", "title", '"Seen"', "fixed", "pair", "vector"]
VALUES += [f"writetime({column})" for column in [*PLAIN, "labels", "marks", "tags"]]
LEFT = [f"ttl({column})" for column in PLAIN] + [f"ttl(marks['{key}'])" for key in "abc"]


def statements(session):
    """Prepared ways of writing, each with a maker of its values out of a row's number."""
    def key(number):
        return number // ROWS_PER_PARTITION, f"slot-{number % ROWS_PER_PARTITION:02}"

    def prepare(text, values):
        statement = session.prepare(text)
        return lambda number: (statement, values(number))

    where = "WHERE owner = ? AND slot = ?"
    return {
        "insert": prepare(
            'INSERT INTO moving.shelf (owner, slot, title, "Seen", marks, tags, steps, fixed, pair, vector) '
            "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
            lambda n: (*key(n), f"title {n}", n, {"a": n, "b": 1}, {"x", f"t{n}"}, [n, 2, n], [n], (n, "p"), [n, 0.5])),
        "brief": prepare(f"UPDATE moving.shelf USING TTL ? SET \"Seen\" = ? {where}", lambda n: (9_000 + n % 99, n, *key(n))),
        "mark": prepare(f"UPDATE moving.shelf USING TTL 7000 SET marks['c'] = ? {where}", lambda n: (n, *key(n))),
        "append": prepare(f"UPDATE moving.shelf SET steps = steps + ? {where}", lambda n: ([n, 3], *key(n))),
        "unmark": prepare(f"DELETE marks['a'], title FROM moving.shelf {where}", key),
        "shorten": prepare(f"UPDATE moving.shelf SET steps = steps - [2, 3] {where}", key),
        "bare": prepare("INSERT INTO moving.shelf (owner, slot) VALUES (?, ?)", lambda n: (key(n)[0], "slot-bare")),
        "share": prepare(
            "UPDATE moving.shelf SET name = ?, labels = labels + ? WHERE owner = ?",
            lambda n: (f"owner {n}", {f"l{n % 5}": n}, key(n)[0])),
        "only shared": prepare("UPDATE moving.shelf SET name = 'alone' WHERE owner = ?", lambda n: (-1 - key(n)[0],)),
        "remove": prepare(f"DELETE FROM moving.shelf {where}", key),
        "remove some": prepare("DELETE FROM moving.shelf WHERE owner = ? AND slot > 'slot-15'", lambda n: (key(n)[0],)),
        "remove all": prepare("DELETE FROM moving.shelf WHERE owner = ?", lambda n: (key(n)[0],)),
        "unshare": prepare("DELETE name FROM moving.shelf WHERE owner = ?", lambda n: (key(n)[0],)),
        "play": prepare(
            "UPDATE moving.plays SET count = count + ?, total = total - 1 WHERE id = ? AND day = ?", lambda n: (n, n % 9, n % 31)),
        "unplay": prepare("DELETE FROM moving.plays WHERE id = ? AND day = ?", lambda n: (n % 9, n % 5)),
        "settle": prepare("INSERT INTO moving.homes (id, place, loose) VALUES (?, ?, ?)", lambda n: (n % 50, ("a", n % 3), ("b", n))),
        "move": prepare("UPDATE moving.homes SET loose.zip = ? WHERE id = ?", lambda n: (n if n % 2 else None, n % 60)),
        "note": prepare("INSERT INTO moving.simple (id, note) VALUES (uuid(), ?)", lambda n: (f"note {n}",)),
    }


def fill(session, ways):
    from cassandra.concurrent import execute_concurrent

    def work():
        for number in range(ROWS):
            yield ways["insert"](number)
            if number % 7 == 0:
                yield ways[("brief", "mark", "append", "share", "only shared", "bare", "note")[number // 7 % 7]](number)
            if number % 97 == 0:
                yield ways[("play", "settle", "move")[number // 97 % 3]](number)

    for ok, answer in execute_concurrent(session, work(), concurrency=200, results_generator=True):
        expect(ok, f"a write to Cassandra failed: {answer}")


class Writer(threading.Thread):
    """Changes rows of all kinds until it is told to stop."""

    def __init__(self, session, ways):
        super().__init__(daemon=True)
        self.session, self.ways = session, ways
        self.is_over = threading.Event()
        self.count = 0
        self.failure = None

    def run(self):
        dice = random.Random(15)
        names, under_way = list(self.ways), []
        try:
            while not self.is_over.is_set():
                name = "remove all" if self.count % 50 == 0 else dice.choice([n for n in names if n != "remove all"])
                under_way.append(self.session.execute_async(*self.ways[name](dice.randrange(ROWS))))
                self.count += 1
                if len(under_way) == 16:
                    under_way.pop(0).result()
            for last in under_way:
                last.result()
        except Exception as failure:  # Told by who waits for it.
            self.failure = failure

    def stop(self):
        self.is_over.set()
        self.join()
        expect(self.failure is None, f"a write to Cassandra failed: {self.failure}")


def killed_in_the_middle(words, state):
    """Runs the command until a part of the ring is done, and ends it as a crash would."""
    process = subprocess.Popen([str(MARQUEE), *words], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)

    def is_half_done():
        # It saves its progress once a second, and may need less for the whole copy. So it runs in short bursts.
        process.send_signal(signal.SIGCONT)
        time.sleep(0.01)
        process.send_signal(signal.SIGSTOP)
        expect(process.poll() is None, "it was over before it could be killed")
        if not state.exists():
            return False
        tables = json.loads(state.read_text())["tables"]
        return 10 < sum(bin(int(table["done"], 16)).count("1") for table in tables.values())

    try:
        wait_until(is_half_done, 120, "a part of the slices")
    finally:
        process.kill()
        process.wait()
    expect(not json.loads(state.read_text())["is_over"], "the copy was complete before it was killed")


def rows(host):
    """All rows of a side by key: their values, and when each cell ends; how many seconds the latter may be off."""
    cluster, session = steady_inserts.connect([f"127.0.0.{host}"], "ONE")
    began = time.time()
    shelf = {}
    for row in session.execute(f"SELECT {', '.join(VALUES + LEFT)} FROM moving.shelf"):
        values, left = row[:len(VALUES)], row[len(VALUES):]
        shelf[row[0], row[1]] = (repr(values), [seconds and began + seconds for seconds in left])
    simple = sorted(map(tuple, session.execute("SELECT id, note, writetime(note) FROM moving.simple")))
    simple += map(repr, session.execute("SELECT * FROM moving.plays"))
    simple += map(repr, session.execute("SELECT id, place, loose, writetime(loose.street), writetime(loose.zip) FROM moving.homes"))
    simple += map(repr, session.execute("SELECT id FROM moving.homes WHERE place = {street: 'a', zip: 1}"))
    cluster.shutdown()
    return shelf, simple, time.time() - began + 2


def expect_equal_sides():
    (ours, simple, slack), (theirs, other_simple, other_slack) = rows(1), rows(ORACLE)
    expect(ours.keys() == theirs.keys(), f"on one side only: {sorted(map(str, ours.keys() ^ theirs.keys()))[:5]}")
    for key, (values, ends) in ours.items():
        other_values, other_ends = theirs[key]
        expect(values == other_values, f"{key}: here {values}, in Cassandra {other_values}")
        for end, other in zip(ends, other_ends):
            expect((end is None) == (other is None), f"{key}: ends on one side only")
            expect(end is None or abs(end - other) < slack + other_slack, f"{key}: ends at {end}, in Cassandra at {other}")
    expect(simple == other_simple, f"the other tables differ: {set(simple) ^ set(other_simple)}")
    return len(ours) + len(simple)


def say(what, began):
    print(f"  {what}: {time.monotonic() - began:.1f} s", flush=True)


@pytest.mark.slow
def test_a_keyspace_moves_in_while_it_is_written_to(directory):
    state = directory / "state.json"
    words = ["migrate", "--from", f"127.0.0.{ORACLE}", "--keyspaces", "moving", "--state", str(state)]
    with running_cassandra(directory), harness.running_cluster(directory) as cluster:
        driver, session = steady_inserts.connect([f"127.0.0.{ORACLE}"], "ONE")
        for statement in SCHEMA:
            session.execute(statement)
        ways = statements(session)
        began = time.monotonic()
        fill(session, ways)
        say(f"{ROWS} rows written to Cassandra", began)

        writer = Writer(session, ways)
        writer.start()
        began = time.monotonic()
        killed_in_the_middle(words, state)
        say("killed", began)
        began = time.monotonic()
        told = cluster.marquee(*words, seconds=900)
        say("the rest copied", began)
        expect("skipped" not in told, told)
        # Equal or not, as the writer happens to be; what it leaves behind is the next run's.
        began = time.monotonic()
        cluster.marquee(*words, seconds=900, check=False)
        say("compared beside the writer", began)
        writer.stop()
        print(f"  {writer.count} changes meanwhile", flush=True)

        began = time.monotonic()
        told = cluster.marquee(*words, seconds=900)
        say("compared without it", began)
        print("".join(f"    {line}\n" for line in told.splitlines()), end="", flush=True)
        expect("both sides are equal" in told and "newer" not in told, told)
        expect("had changed" in told, f"the writer's changes were not there to carry: {told}")
        began = time.monotonic()
        told = cluster.marquee(*words, "--verify", seconds=900)
        expect("both sides are equal" in told and "differ" not in told, told)
        say("verified", began)
        print(f"  {expect_equal_sides()} rows are equal", flush=True)

        # What is written here from now on stays, whatever the Cassandra has and however often it is run.
        ours, here = steady_inserts.connect(["127.0.0.1"], "ONE")
        here.execute("INSERT INTO moving.shelf (owner, slot, title) VALUES (-99, 'new', 'ours')")
        here.execute("INSERT INTO moving.shelf (owner, slot) VALUES (-99, 'bare')")
        session.execute(*ways["remove all"](0))
        for _ in range(2):
            told = cluster.marquee(*words, seconds=900)
            expect("2 are newer on the target and were kept" in told and "both sides are equal" in told, told)
        slots = {row.slot for row in here.execute("SELECT slot FROM moving.shelf WHERE owner = -99")}
        expect(slots == {"new", "bare"}, f"of our rows there are {slots}")
        expect(not here.execute("SELECT slot FROM moving.shelf WHERE owner = 0").all(), "a removed partition is here")
        ours.shutdown()
        driver.shutdown()
