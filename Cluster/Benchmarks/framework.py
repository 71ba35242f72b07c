"""Instructions and allocations of requests that the HTTP framework refuses without the store, under callgrind.

`Tools/bench --framework` runs it. The node's timers, such as compaction's, are left out. The services' background jobs
run beside the handlers and are counted, so the least of several windows is reported.
"""

import argparse
import shutil
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

import counts
import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect
from http_load import Load, raw
from viewers import Viewer

MAX_INSTRUCTIONS = 100_000
# Enough that none of them reaches its rate limit.
VIEWERS = 400
REQUESTS = 4_000
HEARTBEAT = "/api/v1/playback/heartbeat"


class Refusal(NamedTuple):
    name: str
    status: bytes
    request: Callable[[Viewer], bytes]


def heartbeat(viewer: Viewer, token: str, profile_id: str) -> bytes:
    body = {
        "profile_id": profile_id,
        "video_id": "film-1",
        "playback_session_id": str(viewer.id),
        "position_ms": 20_000,
        "lease": "A" * 64,
    }
    return bytes(raw("PUT", HEARTBEAT, body, token))


def forged(token: str) -> str:
    """The token with another well-formed signature."""
    return f"{token.rpartition('.')[0]}.{viewers.encoded(bytes(32))}"


REFUSALS = [
    Refusal("list of titles without a profile", b"400", lambda one: raw("GET", "/api/v1/titles", None, one.token)),
    Refusal("heartbeat with a wrong signature", b"401", lambda one: heartbeat(one, forged(one.token), str(one.id))),
    Refusal("heartbeat with a malformed profile", b"400", lambda one: heartbeat(one, one.token, "x" * 36)),
]


def send(requests: list[tuple[int, bytes]], status: bytes) -> None:
    load = Load(requests, good=status)
    expect(not load.failed, f"{len(load.failed)} requests had another answer: {[why for _, why in load.failed[:1]]}")


def count(counter: counts.Counter, refusal: Refusal, people: list[Viewer]) -> Bar:
    requests = [(1, refusal.request(people[at % VIEWERS])) for at in range(REQUESTS)]
    send(requests[:VIEWERS], refusal.status)
    least = min(counter.count(partial(send, requests, refusal.status), REQUESTS) for _ in range(counts.WINDOWS))
    print(f"{refusal.name}: {least.instructions:,.0f} instructions, {least.allocations:.1f} allocations", flush=True)
    return Bar(f"instructions of a {refusal.name}", least.instructions, MAX_INSTRUCTIONS)


def measure(directory: Path) -> list[Bar]:
    expect(shutil.which("valgrind"), "valgrind is not installed")
    cluster = Cluster(directory / "cluster", nodes=1)
    try:
        cluster.up()
        cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        people = viewers.make(cluster, ["US"] * VIEWERS)
        cluster.stop(1)
        with counts.under_callgrind(directory, cluster, left_out=[counts.TIMERS]) as counter:
            return [count(counter, refusal, people) for refusal in REFUSALS]
    finally:
        cluster.down()


if __name__ == "__main__":
    argparse.ArgumentParser(description=__doc__).parse_args()
    sys.exit(run_benchmark(measure))
