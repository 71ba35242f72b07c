"""Every file of a store, harmed in every way: what the node does, what its operator reads, and that no answer is wrong."""
import os
import re
import shutil

from cassandra import ConsistencyLevel, ReadFailure
from cassandra.concurrent import execute_concurrent_with_args
from cassandra.query import SimpleStatement

import rebuilding
import pytest
from cluster import expect, wait_until
from harness import running_cluster
from rebuilding import QUARANTINED, flip
from strict_load import KEYSPACE, make_table, session

VICTIM, ROWS = 3, 300
PATTERNS = {"CURRENT": "CURRENT", "MANIFEST": "MANIFEST-*", "log": "*.log", "table": "*.ldb"}
REFUSES, SERVES = "refuses", "serves"
ALL_ROWS = "all rows"
# The file, the harm, what the node does, what it says behind the file's name, and what `storage check` says it will lack.
KINDS = [
    ("CURRENT", "flipped", REFUSES, "names", "nothing is lost"),
    ("CURRENT", "cut", REFUSES, "names no manifest", "nothing is lost"),
    ("CURRENT", "zeroed", REFUSES, "names no manifest", "nothing is lost"),
    ("CURRENT", "deleted", REFUSES, "is missing", "nothing is lost"),
    ("CURRENT", "swapped", REFUSES, r"names MANIFEST-\d+, which is not the last one", "nothing is lost"),
    ("MANIFEST", "flipped", REFUSES, r"has a corrupt record, at byte \d+", ALL_ROWS),
    ("MANIFEST", "cut", REFUSES, r"has \d+ of the \d+ bytes that were synced", ALL_ROWS),
    ("MANIFEST", "zeroed", REFUSES, "has a corrupt record", ALL_ROWS),
    ("MANIFEST", "deleted", REFUSES, "is missing", ALL_ROWS),
    ("MANIFEST", "swapped", REFUSES, r"(needs it|has \d+ of the|has a record)", ALL_ROWS),
    ("log", "flipped", REFUSES, r"has a corrupt record, at byte \d+", ALL_ROWS),
    ("log", "cut", REFUSES, r"has \d+ of the \d+ bytes that were synced", ALL_ROWS),
    ("log", "zeroed", REFUSES, r"has a corrupt record, at byte \d+", ALL_ROWS),
    ("log", "deleted", REFUSES, r"is missing, and MANIFEST-\d+ needs it", ALL_ROWS),
    ("log", "swapped", REFUSES, "is another log", ALL_ROWS),
    ("table", "flipped", SERVES, r"has a corrupt block, at byte \d+", "t.kv"),
    ("table", "cut", REFUSES, r"has \d+ bytes, not \d+", "rebuilt from other replicas"),
    ("table", "zeroed", SERVES, r"has a corrupt block, at byte \d+", "t.kv"),
    ("table", "deleted", REFUSES, "is missing", "rebuilt from other replicas"),
    ("table", "swapped", REFUSES, r"has \d+ bytes, not \d+", "rebuilt from other replicas"),
]


def harm(file, how, earlier):
    """`earlier`: the bytes of a file of its kind, some time ago."""
    size = file.stat().st_size
    # In a manifest's last record damage passes most easily for a crash.
    at = size - 12 if file.name.startswith("MANIFEST") else size // 2
    if how == "flipped":
        flip(file, at)
    elif how == "cut":
        os.truncate(file, at)
    elif how == "zeroed":
        with open(file, "r+b") as opened:
            opened.seek(at)
            opened.write(bytes(min(4096, size - at)))
    elif how == "deleted":
        file.unlink()
    else:
        file.write_bytes(earlier)


class Store:
    """A node's files, and the commands about them."""

    def __init__(self, cluster, node):
        self.cluster, self.node = cluster, node
        self.folder = cluster.directory / f"node-{node}"

    def file(self, kind):
        """The one with most in it: what was damaged before is full of zeros."""
        return max((self.folder / "data").glob(PATTERNS[kind]), key=lambda file: len(file.read_bytes().replace(b"\0", b"")))

    def image(self):
        return {file.name: file.read_bytes() for file in (self.folder / "data").iterdir() if file.is_file()}

    def log(self):
        return (self.folder / "node.log").read_text()

    def command(self, *words):
        done = self.cluster.run("storage", *words, "--config", self.folder / "marquee.yaml")
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def refusal(self):
        """What an operator reads who starts it."""
        done = self.cluster.run("cluster", "start", self.node, "--directory", self.cluster.directory)
        expect(done.returncode != 0, "the node starts")
        return done.stdout + done.stderr

    def is_quarantined(self):
        return self.cluster.metrics(self.node)[QUARANTINED] == 1


def write(opened, rows, label, keys=None):
    """Half of the rows anew, and as many more."""
    keys = keys or range(max(0, len(rows) - ROWS // 2), len(rows) + ROWS // 2)
    fresh = {k: f"{label} {os.urandom(100).hex()}" for k in keys}
    execute_concurrent_with_args(opened, opened.prepare("INSERT INTO t.kv (k, v) VALUES (?, ?)"), fresh.items())
    rows.update(fresh)


def expect_rows(opened, rows, who, level=None):
    found = {row.k: row.v for row in opened.execute(SimpleStatement("SELECT k, v FROM t.kv", consistency_level=level))}
    wrong = [k for k in rows if found.get(k) != rows[k]]
    expect(not wrong, f"{who}: {len(wrong)} of {len(rows)} rows are missing or stale")


def suffer(cluster, rows, earlier, kind, how, does, says, lacks):
    store = Store(cluster, VICTIM)
    # While a replica is away nothing can be rebuilt: so the first answers are surely from in between.
    cluster.kill(2)
    cluster.stop(VICTIM)
    file = store.file(kind)
    harm(file, how, earlier[kind])
    image, logged = store.image(), len(store.log())
    status, said = store.command("check")
    expect(status == 1 and re.search(says, said) and file.name in said and lacks in said, f"check exits {status}: {said}")
    if does == REFUSES:
        said = store.refusal()
        expect(re.search(says, said) and file.name in said and "marquee storage salvage" in said, f"the start says: {said}")
        expect(lacks in store.command("salvage", "--dry-run")[1], "the dry run does not say what is lost")
        expect(store.image() == image, "files were changed before anybody had said so")
        expect(store.command("salvage")[0] == 0, "it cannot be salvaged")
    cluster.start(VICTIM)
    with session(VICTIM, schema_metadata_enabled=False) as opened:
        expect_rows(opened, rows, "at ONE")
        expect(re.search(f"level=error.*{file.name}", store.log()[logged:]), f"the log says: {store.log()[logged:]}")
        expect(store.is_quarantined() == (kind != "CURRENT"), "the alert's metric is wrong")
        try:
            expect_rows(opened, rows, "at QUORUM", ConsistencyLevel.QUORUM)
            expect(kind == "CURRENT", "a node that lacks rows counts for a quorum")
        except ReadFailure as failure:
            expect(kind != "CURRENT" and "quarantined" in str(failure), f"at QUORUM: {failure}")
        cluster.start(2)
        wait_until(lambda: not store.is_quarantined(), 60, "the rows are rebuilt")
        expect(kind == "CURRENT" or "serves all its rows again" in store.log()[logged:], "the log does not say that it is over")
        expect_rows(opened, rows, "rebuilt")
        expect_rows(opened, rows, "rebuilt, at ALL", ConsistencyLevel.ALL)
    expect(not list(file.parent.glob("*.damaged")), "damaged files are left")


@pytest.mark.slow
def test_no_damage_is_silent_and_none_is_for_good(directory):
    with running_cluster(directory, nodes=3) as cluster, session(1, ConsistencyLevel.ALL) as opened:
        make_table(opened, replication=3)
        store, rows = Store(cluster, VICTIM), {}
        write(opened, rows, "first")
        # Each start makes a table of the log.
        cluster.stop(VICTIM)
        cluster.start(VICTIM)
        earlier = {kind: store.file(kind).read_bytes() for kind in PATTERNS}
        cluster.stop(VICTIM)
        cluster.start(VICTIM)
        for kind, how, *expected in KINDS:
            write(opened, rows, f"before {kind} {how}")
            try:
                suffer(cluster, rows, earlier, kind, how, *expected)
            except Exception:
                print(f"-- {kind} {how}", flush=True)
                raise
        wait_until(lambda: not cluster.metrics(VICTIM)["marquee_metadata_log_lost"], 60, "it has its vote again")
        cluster.kill(2)
        opened.execute("CREATE TABLE t.later (k int PRIMARY KEY)")
        cluster.kill(1)
        with session(VICTIM) as alone:
            expect_rows(alone, rows, "alone")


def test_a_table_is_rebuilt_under_load(directory):
    # With the default buffer, so few rows would be in no table file.
    with running_cluster(directory, nodes=3, configuration="memory: {write_buffer_mib: 4}\n") as cluster:
        rebuilding.run(cluster, 10, [("a bit flipped", rebuilding.flip_middle, 1), ("one zeroed", rebuilding.zero, 1)])


def test_damaged_rows_without_a_replica_fail_until_their_loss_is_accepted(directory):
    with running_cluster(directory) as cluster:
        store, rows = Store(cluster, 1), {}
        with session() as opened:
            make_table(opened)
            # Each row once: the sweeper merges a row's versions into a new entry, which the damage would not reach.
            write(opened, rows, "only", range(3 * ROWS))
        expect("stop it first" in store.command("check")[1], "a running node's files are checked")
        cluster.stop(1)
        cluster.start(1)
        table = store.file("table")
        rebuilding.flip_middle(table)
        wait_until(lambda: re.search(f"{table.name}(.|\n)*no other replica.*--accept-loss", store.log()), 60, "the scrubber finds it")
        expect("--accept-loss" in cluster.marquee("status"), "status does not say what to do")
        with session() as opened:
            read, refused = opened.prepare("SELECT v FROM t.kv WHERE k = ?"), 0
            for k in rows:
                try:
                    expect(opened.execute(read, (k,)).one().v == rows[k], f"row {k} is wrong beside a damaged block")
                except ReadFailure:
                    refused += 1
            expect(0 < refused < 100, f"{refused} rows are refused for one damaged block")
            opened.execute("INSERT INTO t.kv (k, v) VALUES (-1, 'writes go on')")
        cluster.stop(1)
        said = store.command("check")[1]
        expect("of its rows" in said and "intact" not in said and "about less" not in said, said)
        expect(store.command("salvage", "--accept-loss")[0] == 0, "the loss cannot be accepted")
        cluster.start(1)
        with session() as opened:
            found = len(list(opened.execute("SELECT k FROM t.kv")))
            expect(len(rows) + 1 - refused <= found <= len(rows), f"{found} of {len(rows)} rows are left, {refused} were refused")


def test_an_empty_directory_makes_no_second_node_at_one_address(directory):
    with running_cluster(directory, nodes=3) as cluster:
        store, rows = Store(cluster, VICTIM), {}

        def lose_disk():
            cluster.kill(VICTIM)
            shutil.rmtree(store.folder / "data")

        with session() as opened:
            opened.execute(KEYSPACE % 3)
        for node in (1, 2, 3):
            wait_until(lambda: "schema changed" in cluster.log_tail(node, 1000), 30, f"node {node} keeps the metadata log")
        # Before the first table nothing is lost with a disk.
        lose_disk()
        cluster.start(VICTIM)
        with session(1, ConsistencyLevel.ALL) as opened:
            make_table(opened, replication=3)
            write(opened, rows, "first")
        lose_disk()
        said = store.refusal()
        expect("--replace" in said and "belongs to host" in said, f"the start says: {said}")
        cluster.replace(VICTIM)
        expect(re.findall("^[UD]N", cluster.marquee("status"), re.M) == ["UN"] * 3, cluster.marquee("status"))
        with session(VICTIM, ConsistencyLevel.ALL) as opened:
            expect_rows(opened, rows, "at ALL")
