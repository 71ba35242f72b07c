"""Loads many rows cheaply, and measures the disk space that they take."""

from collections import deque
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import chain, islice
from typing import Any

from cassandra import OperationTimedOut, Timeout
from cassandra.cluster import Session
from cluster import Cluster

IN_FLIGHT = 8
RETRIES = 5


def execute_all(opened: Session, requests: Iterable[tuple[Any, Sequence[object]]]) -> int:
    """Runs idempotent statements with their values, several at once. Returns how many timed out and were repeated."""
    pending: deque[tuple[Any, int]] = deque()
    repeated = 0

    def finish_oldest() -> None:
        nonlocal repeated
        future, retries = pending.popleft()
        try:
            future.result()
        except (Timeout, OperationTimedOut):
            if retries == RETRIES:
                raise
            repeated += 1
            pending.append((opened.execute_async(future.query), retries + 1))

    for statement, values in requests:
        pending.append((opened.execute_async(statement, values), 0))
        while len(pending) >= IN_FLIGHT:
            finish_oldest()
    while pending:
        finish_oldest()
    return repeated


def write_rows(opened: Session, statement: str, rows: Iterable[Sequence[object]], batch_rows: int = 50) -> None:
    """Runs `statement` for each row, in unlogged batches, which must stay under 50 KiB.

    A whole batch is one prepared statement, which costs the driver far less than a BatchStatement."""
    prepared: dict[int, Any] = {}
    remaining = iter(rows)

    def batches() -> Iterable[tuple[Any, Sequence[object]]]:
        while batch := list(islice(remaining, batch_rows)):
            count = len(batch)
            if count not in prepared:
                prepared[count] = opened.prepare(f"BEGIN UNLOGGED BATCH {f'{statement}; ' * count}APPLY BATCH")
            yield prepared[count], list(chain.from_iterable(batch))

    execute_all(opened, batches())


def disk_bytes(cluster: Cluster, node: int) -> int:
    """The space that a node's data directory takes."""
    total = 0
    for file in (cluster.directory / f"node-{node}" / "data").rglob("*"):
        # A compaction may have just deleted it.
        with suppress(FileNotFoundError):
            total += file.stat().st_blocks * 512
    return total
