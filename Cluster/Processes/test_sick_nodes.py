"""Viewers behind the supplied nginx are served while one of three nodes has each kind of fault in turn.

MARQUEE_FAULTS="paused full_disk" runs only those kinds.
"""

import os
import time
from collections import Counter
from contextlib import ExitStack

import pytest
from audience import Audience
from cluster import wait_until
from production import SITE, production
from sick_node import SickNode

pytestmark = [pytest.mark.peers, pytest.mark.slow, pytest.mark.alone]
VIEWERS = 100
FILMS = ["first", "second"]
FAULT_SECONDS = 30
ALLOWANCE_SECONDS = 10
# What doctor must say. A healthy node cannot tell a peer that is cut off from one that is paused.
CAUSES = {
    "cut_off": "hears nothing from {}",
    "one_way": "cannot connect to {}",
    "wrong_clock": "{} has a wrong clock",
    "paused": "hears nothing from {}",
    "hung_fsync": "disk of {} has completed no sync",
    "full_disk": "disk of {} is full",
    "blocked_log": "log of {} is blocked",
    "flapping": "keeps losing {}",
}


def test_viewers_are_served_beside_a_sick_node(directory):
    # With short passes, a film depends on its heartbeats.
    with production(directory, {"limits.media_pass_s": 60}, machines=3) as bed, ExitStack() as stack:
        for film in FILMS:
            bed.publish(film, seconds=8)
        node = SickNode(bed.cluster, bed.cluster.nodes[-1], stack)
        stack.enter_context(bed.proxies.running("nginx", {"events {}": "events { worker_connections 1000; }"}))
        audience = Audience(SITE, FILMS, VIEWERS)
        with audience.watching():
            kinds = os.environ.get("MARQUEE_FAULTS", "").split() or CAUSES
            failures = [f"{kind}: {failure}" for kind in kinds for failure in drill(node, kind, audience)]
        assert not failures, "\n".join(failures)


def drill(node, kind, audience):
    """Yields what went wrong during the fault and the recovery."""
    cluster = node.cluster
    cause = CAUSES[kind].format(node.name)
    named = None

    def is_named():
        return cause in " ".join(cluster.marquee("doctor", check=False).split())

    with getattr(node, kind)():
        began = time.monotonic()
        while time.monotonic() < began + FAULT_SECONDS:
            if not named and is_named():
                named = f"after {time.monotonic() - began:.0f} s"
            time.sleep(2)
    time.sleep(ALLOWANCE_SECONDS)
    wait_until(lambda: all(map(cluster.sees_all, cluster.nodes)) and not is_named(), 90, f"the end of {kind}")

    actions = drain(audience.actions)
    stalls = drain(audience.stalls)
    failed = [action for action in actions if action.failure]
    late = [action for action in failed if action.began > began + ALLOWANCE_SECONDS]
    slowest = max(actions, key=lambda action: action.seconds)
    print(
        f"{kind}: {len(actions)} actions, {len(failed) - len(late)} failed early and {len(late)} late;"
        f" slowest {slowest.seconds:.1f} s ({slowest.name}); {len(stalls)} stalls; named {named or 'never'}",
        flush=True,
    )
    if not named:
        yield f"doctor did not say {cause!r}"
    if stalls:
        yield f"{len(stalls)} stalls of up to {max(stalls):.1f} s"
    for name, count in Counter(action.name for action in late).items():
        last = next(action for action in reversed(late) if action.name == name)
        yield f"{name} failed {count} times, last at {last.began - began:.0f} s: {last.failure}"


def drain(items):
    return [items.pop(0) for _ in range(len(items))]
