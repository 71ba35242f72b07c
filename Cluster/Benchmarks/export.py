"""CPU and peak memory of `marquee backup export` for some rows and for ten times as many. `Tools/bench --export`.

One table has partitions of 100 rows. The other is one partition, with a range deletion for every 100 rows. Each is
exported while all its rows are in the write log, and again from a base backup. The cluster is down by then.
"""

import argparse
import contextlib
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

import backups
import duckdb
from bars import Bar, run_benchmark
from cluster import MARQUEE, Cluster, address, expect
from counts import Client, bigint

BATCH_ROWS, ROUNDS = 100, 3
CASES = [
    (table, source, form)
    for table in ("history", "wide")
    for source, form in (("base", "jsonl"), ("base", "csv"), ("log", "jsonl"))
]


@dataclass
class Cost:
    cpu_seconds: float
    peak_mib: float


def load(client: Client, table: str, rows: int) -> None:
    insert = (
        f"INSERT INTO k.{table} (profile_id, watched_at, video_id, progress_ms, completed) VALUES (?, ?, ?, ?, true);"
    )
    batch = client.prepare(f"BEGIN UNLOGGED BATCH {insert * BATCH_ROWS} APPLY BATCH")
    delete = client.prepare(f"DELETE FROM k.{table} WHERE profile_id = ? AND watched_at >= ? AND watched_at < ?")
    for start in range(0, rows, BATCH_ROWS):
        profile = bytes(16) if table == "wide" else os.urandom(16)
        # The batches come in no order of time.
        first = 1_800_000_000_000 + start * 7919 % rows * 1000
        values = [
            (profile, bigint(first + row * 1000), b"title-%d" % ((start + row) % 9973), bigint(start * row % 7_200_000))
            for row in range(BATCH_ROWS)
        ]
        client.run(batch, [[value for row in values for value in row]])
        if table == "wide":
            client.run(delete, [[profile, bigint(first + 1), bigint(first + 1000)]])


def back_up(directory: Path, rows: int) -> dict[str, int]:
    """Returns the second at which the rows are in the log, and the one at which they are in a base backup."""
    cluster = Cluster(directory / "cluster", 1, f"backup: {{target: {directory / 'target'}}}\n")
    try:
        cluster.up()
        client = Client(address(1), "ONE")
        client.query("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
        for table in ("history", "wide"):
            client.query(
                f"CREATE TABLE k.{table} (profile_id uuid, watched_at timestamp, video_id text, episode_id text,"
                " progress_ms bigint, completed boolean, PRIMARY KEY (profile_id, watched_at, video_id))"
            )
        backups.next_restorable_second()
        for table in ("history", "wide"):
            load(client, table, rows)
        logged = backups.next_restorable_second()
        return {"log": logged, "base": backups.run(cluster, "create")["backups"][0]["at_ms"] // 1000}
    finally:
        cluster.down()


def run_export(words: list[str]) -> Cost:
    process = subprocess.Popen([str(MARQUEE), "backup", "export", *words], stdout=subprocess.DEVNULL)
    peak_kib = 0
    # ru_maxrss would include this process's memory, which the child has until it executes the binary.
    while found := re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{process.pid}/status").read_text()):
        peak_kib = int(found[1])
        time.sleep(0.01)
    _, status, usage = os.wait4(process.pid, 0)
    expect(status == 0, f"export {words} failed")
    return Cost(usage.ru_utime + usage.ru_stime, peak_kib / 1024)


def export_cost(directory: Path, second: int, table: str, form: str, rows: int) -> Cost:
    with tempfile.TemporaryDirectory(dir=directory) as folder:
        source = ["--from", str(directory / "target"), "--at", backups.time_text(second)]
        cost = run_export([*source, "--table", f"k.{table}", "--format", form, "--to", folder])
        with contextlib.chdir(folder), duckdb.connect() as database:
            database.execute(Path("duckdb.sql").read_text())
            found = database.execute(f"SELECT count(watched_at) FROM {table}").fetchall()[0][0]
        expect(found == rows, f"DuckDB read {found} of {rows} rows")
        return cost


def measure(directory: Path, rows: int) -> list[Bar]:
    sizes = (rows, 10 * rows)
    seconds = {size: back_up(directory / str(size), size) for size in sizes}
    bars = []
    for table, source, form in CASES:
        rounds = [
            [export_cost(directory / str(size), seconds[size][source], table, form, size) for size in sizes]
            for _ in range(ROUNDS)
        ]
        small, large = (statistics.median(cost.cpu_seconds for cost in costs) for costs in zip(*rounds, strict=True))
        peaks = [max(cost.peak_mib for cost in costs) for costs in zip(*rounds, strict=True)]
        name = f"{table} from the {source} as {form}"
        print(f"{name}: {small:.2f} and {large:.2f} s of CPU, {peaks[0]:.0f} and {peaks[1]:.0f} MiB", flush=True)
        bars += [Bar(f"{name}, CPU for ten times the rows", large / small, 12), Bar(f"{name}, MiB", max(peaks), 256)]
    return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=200_000, help="of the smaller tables; a multiple of 100")
    arguments = parser.parse_args()
    sys.exit(run_benchmark(lambda directory: measure(directory, arguments.rows)))
