"""An encode job's tasks, as its rows record them."""

import uuid
from dataclasses import dataclass

import steady_inserts
from cluster import address

# A short title's tasks after the first, which has only the number of chunks.
SHORT_TITLE = "first_pass:{0} plan:1 second_pass:{0} assembly:1"


@dataclass(frozen=True)
class Task:
    number: int
    kind: str
    is_done: bool
    worker: str
    # Of its tools.
    cpu_seconds: float
    wall_seconds: float


def task_records(job: str) -> list[Task]:
    """Those that have begun. The first task's kind is `source`, whatever else it did."""
    driver, session = steady_inserts.connect([address(1)], "ONE", only=True)
    try:
        rows = list(session.execute("SELECT * FROM marquee.encode_jobs WHERE job_id = %s", [uuid.UUID(job)]))
    finally:
        driver.shutdown()
    kinds = ["source"]
    for row in rows:
        for group in (row.next_tasks or (SHORT_TITLE.format(row.chunks) if row.chunks else "")).split():
            kind, count = group.split(":")
            kinds += [kind] * int(count)
    return [
        Task(
            row.task,
            kinds[row.task],
            row.outcome == "done",
            row.worker,
            (row.cpu_ms or 0) / 1000,
            (row.heard_at - row.began_at).total_seconds() if row.began_at else 0,
        )
        for row in rows
    ]
