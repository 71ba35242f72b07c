#!/usr/bin/env python3
"""Whether disk space, memory and read cost level off while constant live data is rewritten.

`Tools/bench --soak` runs it. Three nodes hold every row, with gc_grace_seconds = 60. Of every eight writes at QUORUM,
three overwrite a row, two delete a row and insert another, two do the same in a queue partition, and one has a TTL.
The writes pause for each sample's reads, a tenth of which ask for the queue's head."""

import argparse
import csv
import os
import random
import re
import statistics
import sys
import time
from pathlib import Path

from bars import Bar, run_benchmark
from bulk_data import disk_bytes, execute_all, write_rows
from cassandra import ConsistencyLevel
from cassandra.cluster import Session
from cluster import Cluster, expect
from soak_plot import PANELS, Sample, plot
from strict_load import KEYSPACE, session

NODES = [1, 2, 3]
VALUE_BYTES = 2000
TTL_SECONDS = 30
QUEUE_ROWS = 200
WRITES_PER_STEP = 8
SAMPLE_SECONDS = 10
SAMPLE_READS = 60
BAR_DISK = 2.0
BAR_GROWTH = 1.25
TABLES = {
    "overwritten": "k int PRIMARY KEY, v blob",
    "replaced": "k int PRIMARY KEY, v blob",
    "expiring": "k int PRIMARY KEY, v blob",
    "queue": "p int, k int, v blob, PRIMARY KEY (p, k)",
}
INSERTS = {
    "overwritten": "INSERT INTO t.overwritten (k, v) VALUES (?, ?)",
    "replaced": "INSERT INTO t.replaced (k, v) VALUES (?, ?)",
    "expiring": f"INSERT INTO t.expiring (k, v) VALUES (?, ?) USING TTL {TTL_SECONDS}",
    "queue": "INSERT INTO t.queue (p, k, v) VALUES (0, ?, ?)",
}


class Workload:
    """After N steps, the keys below N are deleted from `replaced` and `queue`."""

    def __init__(self, opened: Session, live_bytes: int, steps_per_second: float) -> None:
        self.opened = opened
        self.steps = 0
        self.repeated = 0
        self.random = random.Random(0)
        lasting = live_bytes // VALUE_BYTES - QUEUE_ROWS - round(steps_per_second * TTL_SECONDS)
        expect(lasting >= 3, "--megabytes is too small for this --rate")
        self.rows = {"overwritten": lasting - lasting // 3, "replaced": lasting // 3, "queue": QUEUE_ROWS}
        opened.execute(KEYSPACE % 3)
        for table, columns in TABLES.items():
            opened.execute(f"CREATE TABLE t.{table} ({columns}) WITH gc_grace_seconds = 60")
        for table, count in self.rows.items():
            write_rows(opened, INSERTS[table], ((k, os.urandom(VALUE_BYTES)) for k in range(count)), batch_rows=10)
        self.inserts = {table: opened.prepare(text) for table, text in INSERTS.items()}
        self.deletes = [
            opened.prepare("DELETE FROM t.replaced WHERE k = ?"),
            opened.prepare("DELETE FROM t.queue WHERE p = 0 AND k = ?"),
        ]
        self.select_head = opened.prepare("SELECT k, v FROM t.queue WHERE p = 0 LIMIT 1")
        self.selects = {
            table: opened.prepare(f"SELECT v FROM t.{table} WHERE k = ?") for table in ("overwritten", "replaced")
        }

    def step(self) -> None:
        keys = [("overwritten", self.random.randrange(self.rows["overwritten"])) for _ in range(3)]
        keys += [(table, self.steps + self.rows.get(table, 0)) for table in ("replaced", "queue", "expiring")]
        inserts = [(self.inserts[table], (k, os.urandom(VALUE_BYTES))) for table, k in keys]
        deletes = [(delete, (self.steps,)) for delete in self.deletes]
        self.repeated += execute_all(self.opened, [*inserts, *deletes])
        self.steps += 1

    def read(self) -> None:
        """`SAMPLE_READS` reads, one at a time."""
        for number in range(SAMPLE_READS):
            if number % 10 == 0:
                head = self.opened.execute(self.select_head).one()
                expect(head and head.k == self.steps, f"the queue's head is {head and head.k}, not {self.steps}")
                continue
            table = "overwritten" if number % 2 else "replaced"
            k = self.random.randrange(self.rows[table]) + (self.steps if table == "replaced" else 0)
            expect(self.opened.execute(self.selects[table], (k,)).one(), f"row {k} of {table} is missing")

    def verify(self) -> None:
        for table, count in self.rows.items():
            first = 0 if table == "overwritten" else self.steps
            found = {row.k for row in self.opened.execute(f"SELECT k FROM t.{table}")}
            wrong = found ^ set(range(first, first + count))
            expect(not wrong, f"{len(wrong)} rows of {table} are lost or resurrected")


def main_thread_microseconds(cluster: Cluster) -> float:
    return sum(int(Path(f"/proc/{cluster.pid(node)}/schedstat").read_text().split()[0]) for node in NODES) / 1000


def take_sample(cluster: Cluster, workload: Workload, seconds: float, live_mb: float) -> Sample:
    sample = {"seconds": seconds, "live_mb": live_mb}
    for node in NODES:
        sample[f"disk_mb_{node}"] = disk_bytes(cluster, node) / 1e6
    for node in NODES:
        status = Path(f"/proc/{cluster.pid(node)}/status").read_text()
        sample[f"memory_mb_{node}"] = int(re.findall(r"VmRSS:\s+(\d+)", status)[0]) * 1024 / 1e6
    before = main_thread_microseconds(cluster)
    workload.read()
    sample["read_cpu_us"] = (main_thread_microseconds(cluster) - before) / SAMPLE_READS
    return {name: round(value, 1) for name, value in sample.items()}


def soak(cluster: Cluster, opened: Session, arguments: argparse.Namespace) -> list[Sample]:
    """Writes the CSV file and the plot as it goes, so that an interrupted run leaves both."""
    steps_per_second = arguments.rate / WRITES_PER_STEP
    workload = Workload(opened, round(arguments.megabytes * 1e6), steps_per_second)
    samples: list[Sample] = []
    cpu = cluster.cpu_seconds() + time.process_time()
    began = time.monotonic()
    for due in range(0, round(arguments.minutes * 60) + 1, SAMPLE_SECONDS):
        while (elapsed := time.monotonic() - began) < due:
            time.sleep(max(0, workload.steps / steps_per_second - elapsed))
            workload.step()
        samples.append(take_sample(cluster, workload, elapsed, arguments.megabytes))
        with arguments.output.with_suffix(".csv").open("w") as file:
            writer = csv.DictWriter(file, list(samples[0]), lineterminator="\n")
            writer.writeheader()
            writer.writerows(samples)
        arguments.output.with_suffix(".svg").write_text(plot(samples))
    elapsed = time.monotonic() - began
    cpu = cluster.cpu_seconds() + time.process_time() - cpu
    writes = workload.steps * WRITES_PER_STEP
    print(
        f"{writes:,} writes in {elapsed / 60:.1f} min ({writes / elapsed:.0f}/s, {workload.repeated} repeated) over "
        f"{arguments.megabytes:g} MB of live values; nodes and client used {cpu / elapsed:.2f} cores"
    )
    workload.verify()
    return samples


def summarize(samples: list[Sample]) -> list[Bar]:
    """The first third includes the warm-up, so growth is measured from the second."""
    bars = []
    for panel in PANELS:
        values = [max(sample[column] for column in panel.columns(sample)) for sample in samples]
        count = len(values)
        first, second, last = (statistics.median(values[count * n // 3 : count * (n + 1) // 3]) for n in range(3))
        print(f"{panel.title}: medians by third {first:.0f}, {second:.0f}, {last:.0f}; peak {max(values):.0f}")
        bars.append(Bar(f"{panel.name} in the last third, over the second", last / second, BAR_GROWTH))
    peak = max(sample[f"disk_mb_{node}"] / sample["live_mb"] for sample in samples for node in NODES)
    return [*bars, Bar("peak of disk space, over the live bytes", peak, BAR_DISK)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("minutes", type=float, nargs="?", default=30)
    parser.add_argument("--megabytes", type=float, default=60, help="of live values")
    parser.add_argument("--rate", type=int, default=200, help="writes a second")
    parser.add_argument("--output", type=Path, default="soak.svg", help="the plot; the samples go beside it, as .csv")
    arguments = parser.parse_args()
    if arguments.minutes * 60 < 2 * SAMPLE_SECONDS:
        parser.error(f"a soak takes at least {2 * SAMPLE_SECONDS} seconds")
    arguments.output.parent.mkdir(parents=True, exist_ok=True)

    def measure(directory: Path) -> list[Bar]:
        cluster = Cluster(directory / "cluster", len(NODES))
        try:
            cluster.up()
            with session(NODES, ConsistencyLevel.QUORUM) as opened:
                return summarize(soak(cluster, opened, arguments))
        finally:
            cluster.down()

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
