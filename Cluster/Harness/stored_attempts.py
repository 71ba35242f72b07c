"""Stores generated attempts in a node: as rows that it counts, or as the totals that it would have counted.

A node counts only the last six days, and paces that work, so weeks of attempts are written as totals.
test_attempts.py checks that both ways give the same bytes.
"""

import json
import math
import random
import struct
import time
import uuid
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any
from urllib.parse import urlencode

import bulk_data
import steady_inserts
from cassandra.cluster import Session
from cassandra.query import UNSET_VALUE
from cluster import Cluster, address, expect, request
from generated_attempts import DAY, HOUR, UNMEASURED_VERSION, Attempt, Slice, catalogue

# 100 ns from 1582 to 1970.
UUID_EPOCH = 0x01B21DD213814000
WORD = 2**64 - 1
PAGE_BYTES = 64 << 10
# The column `node` of marquee.attempt_totals.
NODES = {HOUR: 0, DAY: 1}
OUTCOMES = ["started", "failed_later", "failed_to_start", "left_before_start", "refused", "unmeasured", "pending"]
REQUEST_COLUMNS = ["account", "is_reporting", *Slice._fields, "error"]
EVENT_COLUMNS = ["error", "duration_ms", "watched_ms"]


def command(cluster: Cluster, *words: object) -> str:
    return str(cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret"))


@contextmanager
def connected(cluster: Cluster) -> Iterator[Session]:
    """To a cluster of one node, which gets the services' tables first."""
    command(cluster, "schema", "apply")
    driver, session = steady_inserts.connect([address(1)], "ONE")
    try:
        yield session
    finally:
        driver.shutdown()


def import_catalogue(cluster: Cluster) -> None:
    file = cluster.directory / "titles.ndjson"
    file.write_text("\n".join(map(json.dumps, catalogue())))
    command(cluster, "import", file)


def report(token: str, **query: object) -> dict[str, Any]:
    status, _, body = request("GET", f"http://{address(1)}:10000/attempts?{urlencode(query)}", token=token, seconds=300)
    expect(status == 200, f"/attempts answered {status}: {body!r}")
    return dict(json.loads(body))


def attempt_id(at_ms: int, chance: random.Random) -> tuple[uuid.UUID, int]:
    """With its partition's shard, of two (PlaybackShard.swift and EventPartition.swift)."""
    ticks = UUID_EPOCH + at_ms * 10_000 + chance.randrange(10_000)
    high = (ticks & 0xFFFFFFFF) << 32 | (ticks >> 32 & 0xFFFF) << 16 | 0x1000 | ticks >> 48
    low = 0x8000 << 48 | 0x4D5145 << 24 | 1 << 20 | chance.getrandbits(20)
    mixed = high ^ (low * 0x9E3779B97F4A7C15 & WORD)
    mixed = (mixed ^ mixed >> 30) * 0xBF58476D1CE4E5B9 & WORD
    mixed = (mixed ^ mixed >> 27) * 0x94D049BB133111EB & WORD
    return uuid.UUID(int=high << 64 | low), (2 | mixed >> 63) * 64


def events(attempt: Attempt) -> list[tuple[Any, ...]]:
    """Each has its kind and the `EVENT_COLUMNS`."""
    if attempt.outcome in ("refused", "unmeasured") or attempt.error == "silence":
        return []
    all_events: list[tuple[Any, ...]] = []
    if attempt.startup_ms is not None:
        all_events.append(("start", UNSET_VALUE, attempt.startup_ms, UNSET_VALUE))
    all_events += [("rebuffer", UNSET_VALUE, stall, UNSET_VALUE) for stall in attempt.stalls_ms]
    last = "error" if attempt.error else "stop"
    return [*all_events, (last, attempt.error or UNSET_VALUE, UNSET_VALUE, attempt.watched_ms)]


def write_rows(session: Session, attempts: Iterable[Attempt]) -> None:
    """Each is of another account. Marks their partitions, in the one queue that up to four nodes have."""
    chance = random.Random(0)
    requests: list[tuple[Any, ...]] = []
    all_events = []
    for account, attempt in enumerate(attempts):
        identifier, shard = attempt_id(attempt.at_ms, chance)
        key = (attempt.at_ms // HOUR * HOUR, shard, identifier, identifier)
        kind, error = ("refused", attempt.error) if attempt.outcome == "refused" else ("granted", "")
        is_reporting = attempt.slice.app_version != UNMEASURED_VERSION
        texts = [text or UNSET_VALUE for text in (*attempt.slice, error)]
        requests.append((*key, -1, kind, account, is_reporting, *texts))
        all_events += [(*key, sequence, *event) for sequence, event in enumerate(events(attempt))]
    for own, rows in ((REQUEST_COLUMNS, requests), (EVENT_COLUMNS, all_events)):
        columns = ["hour", "shard", "attempt_id", "playback_session_id", "sequence", "kind", *own]
        insert = (
            f"INSERT INTO marquee.playback_attempts ({', '.join(columns)}) VALUES ({', '.join('?' * len(columns))})"
        )
        bulk_data.write_rows(session, insert, sorted(rows, key=lambda row: row[:2]), batch_rows=25)
    mark = session.prepare(
        "INSERT INTO marquee.count_queues (kind, queue, hour, at, id, message) VALUES ('attempts', 0, ?, ?, ?, ?)"
        " USING TIMESTAMP ?"
    )
    for number, (hour, shard) in enumerate(sorted({row[:2] for row in requests})):
        now = time.time_ns() // 1000
        message = struct.pack(">iB", hour // HOUR, 0) + varint(shard) + b"\0"
        session.execute(mark, (now // 1000 // HOUR * HOUR, now, number, message, now))


def varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + varint(value >> 7)


def histogram(times: Sequence[int]) -> bytes:
    """Durations.swift."""
    buckets = sorted(Counter(1 + int(math.log(one) / math.log(1.06)) if one else 0 for one in times).items())
    return varint(len(buckets)) + b"".join(varint(number) + varint(count) for number, count in buckets)


def counts(attempts: Sequence[Attempt]) -> bytes:
    """AttemptCounts.swift."""
    outcomes = [one.outcome for one in attempts]
    startups = [one.startup_ms for one in attempts if one.startup_ms is not None]
    stalls = [sum(one.stalls_ms) for one in attempts if one.stalls_ms]
    retries = 0
    slow = sum(startup > 2000 for startup in startups)
    rebuffers = sum(len(one.stalls_ms) for one in attempts)
    watched = sum(one.watched_ms for one in attempts)
    figures = [*map(outcomes.count, OUTCOMES), retries, slow, rebuffers, watched, sum(stalls)]
    return b"".join(varint(2 * figure) for figure in figures) + histogram(startups) + histogram(stalls)


def pages(attempts: Iterable[Attempt]) -> list[bytes]:
    """AttemptSums.swift, without accounts."""
    slices = defaultdict(list)
    for attempt in attempts:
        slices[*attempt.slice, attempt.error].append(attempt)
    result = [bytearray(varint(0))]
    numbers: dict[str, int] = {}
    for texts, own in sorted(slices.items()):
        if len(result[-1]) >= PAGE_BYTES:
            result.append(bytearray())
            numbers = {}
        for text in texts:
            result[-1] += varint(numbers.get(text, len(numbers)))
            if text not in numbers:
                result[-1] += varint(len(text.encode())) + text.encode()
                numbers[text] = len(numbers)
        result[-1] += counts(own)
    return [bytes(page) for page in result]


def write_totals(session: Session, attempts: Iterable[Attempt], step_ms: int) -> None:
    """Replaces the totals of the hours or the days that have one of these attempts."""
    steps = defaultdict(list)
    for attempt in attempts:
        steps[attempt.at_ms // step_ms * step_ms].append(attempt)
    insert = session.prepare(
        "INSERT INTO marquee.attempt_totals (hour, node, source, page, pages, events, sums)"
        " VALUES (?, ?, 0, ?, ?, 1, ?)"
    )
    for start, own in steps.items():
        stored = pages(own)
        rows = [(start, NODES[step_ms], number, len(stored), page) for number, page in enumerate(stored)]
        bulk_data.execute_all(session, ((insert, row) for row in rows))
