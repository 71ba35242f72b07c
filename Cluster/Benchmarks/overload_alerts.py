#!/usr/bin/env python3
"""Checks that each fault fires its alerts in Prometheus, that `marquee failures` finds its failed requests, and that a
healthy cluster with a rolling restart fires none. Each part has its own three nodes and network namespace. Needs root.
"""

import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any
from urllib.parse import urljoin, urlsplit

import firewall
import fleet
import prometheus
import viewers
from account_client import PASSWORD, sign_up
from cluster import MARQUEE, ROOT, Cluster, address, expect, wait_until

NODES = (1, 2, 3)
VIEWERS = 6
EMAIL = "ada@example.org"
LOOKUPS = 100
# Node 3 runs in this group, by which the firewall knows its packets.
GROUP = 3003
FLOOD_CLIENTS = 150
# In the rules' own time, before it is shortened.
ALERT_WITHIN_SECONDS = 15 * 60


@dataclass
class Failure:
    request_id: str
    node: int
    status: int


class Traffic:
    """Viewers who use any node that is ready, as behind a balancer without retries."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.operator = fleet.Fleet(cluster, 0)
        self.operator.run("schema", "apply")
        self.operator.publish({"film": [4000]})
        self.viewers = viewers.make(cluster, ["GB"] * VIEWERS)
        wait_until(lambda: sign_up(1, EMAIL)[0] in (201, 409), 60, "an account is made")
        self.streams = {viewer.id: fleet.manifest(viewer, "film") for viewer in self.viewers}
        self.statuses: list[int] = []
        self.failures: list[Failure] = []

    def send(self, node: int, method: str, path: str, body: object = None, token: str = "") -> Any:
        """The body of a successful response, or None. Each request has another IP address, as viewers have."""
        source = f"127.1.{random.randrange(256)}.{random.randrange(1, 255)}"
        link = HTTPConnection(address(node), 8080, timeout=20, source_address=(source, 0))
        try:
            link.request("GET", "/ready")
            response = link.getresponse()
            response.read()
            if response.status != 200:
                return None
            headers = {"Authorization": f"Bearer {token}"} if token else {}
            link.request(method, path, json.dumps(body).encode() if body else None, headers)
            response = link.getresponse()
            content = response.read()
        except (OSError, HTTPException):
            return None
        finally:
            link.close()
        self.statuses.append(response.status)
        if response.status >= 500:
            self.failures.append(Failure(response.headers["X-Request-Id"], node, response.status))
        return content if response.status < 300 else None

    def watch(self, number: int) -> None:
        viewer = self.viewers[number]
        node = random.choice(NODES)
        start = {"video_id": "film", "device": {"type": "web"}}
        if manifest := self.send(node, *viewer.words("POST", "playback/manifest", start)):
            self.streams[viewer.id] = json.loads(manifest)
        stream = self.streams[viewer.id]
        beat = {"video_id": "film", "playback_session_id": stream["playback_session_id"], "position_ms": 1000}
        self.send(node, *viewer.words("PUT", "playback/heartbeat", beat))
        # Only node 1 has the file.
        path = urlsplit(stream["manifests"]["dash"]).path
        if text := self.send(1, "GET", path):
            self.send(1, "GET", urljoin(path, re.findall(r"<BaseURL>(.*?)<", text.decode())[0]))
        self.send(node, *viewer.words("GET", "home"))

    def sign_in(self, email: str) -> None:
        self.send(random.choice(NODES), "POST", "/api/v1/sessions", {"email": email, "password": PASSWORD})


@contextmanager
def repeating(action: Callable[[int], None], clients: int, seconds: float) -> Iterator[None]:
    is_over = threading.Event()

    def repeat(number: int) -> None:
        while not is_over.wait(random.uniform(0.5, 1.5) * seconds):
            action(number)

    with ThreadPoolExecutor(clients) as pool:
        tasks = [pool.submit(repeat, number) for number in range(clients)]
        try:
            yield
        finally:
            is_over.set()
    for task in tasks:
        task.result()


def overload(traffic: Traffic) -> AbstractContextManager[None]:
    """An unknown email address costs a password hash too."""
    return repeating(lambda _: traffic.sign_in(f"{uuid.uuid4()}@example.org"), FLOOD_CLIENTS, 3)


@contextmanager
def lost_quorum(traffic: Traffic) -> Iterator[None]:
    traffic.cluster.kill(2)
    traffic.cluster.kill(3)
    yield


def cut_off(_: Traffic) -> AbstractContextManager[None]:
    matches = (f"ip daddr {address(3)} tcp dport 7000", f"meta skgid {GROUP} tcp dport 7000")
    return firewall.dropping(*matches, hook="output")


@dataclass
class Fault:
    inject: Callable[[Traffic], AbstractContextManager[None]]
    required: set[str]
    # These would send the operator the wrong way.
    forbidden: set[str]
    names_replicas: bool


FAULTS = {
    "overload": Fault(
        overload,
        {"SheddingViewers", "ViewersFailing/sign-in"},
        {"NodeDown", "NodeUnreachable", "RequestsUnavailable", "ViewersFailing/heartbeat", "ViewersFailing/segment"},
        names_replicas=False,
    ),
    "lost-quorum": Fault(
        lost_quorum,
        {"NodeDown", "RequestsUnavailable", "ViewersFailing/start"},
        {"SheddingViewers", "ViewersFailing/segment"},
        names_replicas=True,
    ),
    "cut-off": Fault(
        cut_off,
        {"NodeUnreachable", "ViewersFailing/start"},
        {"NodeDown", "SheddingViewers", "ViewersFailing/segment"},
        names_replicas=True,
    ),
}


def look_up(cluster: Cluster, failure: Failure) -> dict[str, Any] | None:
    options = ["--node", address(1), "--secret-file", cluster.directory / "token-secret", "--json"]
    done = cluster.run("failures", failure.request_id, *options)
    expect(done.stdout, f"marquee failures: {done.stderr}")
    wanted = (failure.request_id, address(failure.node), failure.status)
    found = json.loads(done.stdout)["failures"]
    return next((one for one in found if (one["request_id"], one["node"], one["status"]) == wanted), None)


def check_fault(traffic: Traffic, fault: Fault, factor: int) -> None:
    expect(not prometheus.fired(), f"alerts before the fault: {prometheus.fired()}")
    with fault.inject(traffic):
        began = time.monotonic()
        traffic.failures.clear()
        seen: set[str] = set()
        while not fault.required <= seen and time.monotonic() - began < ALERT_WITHIN_SECONDS / factor:
            time.sleep(1)
            for alert in sorted(prometheus.fired() - seen):
                seen.add(alert)
                print(f"  {alert} fired after {time.monotonic() - began:.0f} s", flush=True)
        wait_until(lambda: len(traffic.failures) >= LOOKUPS, 300, f"{LOOKUPS} requests fail")
        sample = random.sample(list(traffic.failures), LOOKUPS)
        found = [entry for failure in sample if (entry := look_up(traffic.cluster, failure))]
        print(f"  found {len(found)} of {LOOKUPS} failures by their IDs, during the fault", flush=True)
        for kind, count in Counter((one["operation"], one["problem"], *one["replicas"]) for one in found).most_common():
            print(f"    {count} {', '.join(kind)}")
        expect(len(found) == LOOKUPS, "some failures were not found")
        expect(not fault.names_replicas or any(one["replicas"] for one in found), "no failure names a replica")
        expect(fault.required <= seen, f"these did not fire: {fault.required - seen}")
        wrong = fault.forbidden & prometheus.fired()
        expect(not wrong, f"these should not fire: {wrong}")


def check_healthy(traffic: Traffic, minutes: float) -> None:
    time.sleep(minutes * 60 / 4)
    for node in NODES:
        traffic.cluster.stop(node)
        traffic.cluster.start(node)
        traffic.cluster.wait_for_views(NODES, up=NODES)
    time.sleep(minutes * 60 * 3 / 4)
    print(f"  {minutes:g} minutes and a rolling restart; responses by status: {dict(Counter(traffic.statuses))}")
    measured = prometheus.query("marquee:viewer_failures:ratio_rate1h >= 0")
    expect(len(measured) == 4, f"the rules do not see all four activities: {measured}")
    expect(not prometheus.fired(), f"these fired: {prometheus.fired()}")
    print("  no alert fired")


def run_part(part: str, directory: Path, minutes: float, factor: int) -> None:
    cluster = Cluster(directory / "cluster", len(NODES), "canary: true\n")
    try:
        cluster.up()
        cluster.stop(3)
        start = [str(MARQUEE), "cluster", "start", "3", "--directory", str(cluster.directory)]
        subprocess.run(start, group=GROUP, check=True, stdout=subprocess.DEVNULL)
        cluster.wait_for_views(NODES, up=NODES)
        traffic = Traffic(cluster)
        with (
            repeating(traffic.watch, VIEWERS, 1.5),
            repeating(lambda _: traffic.sign_in(EMAIL), 1, 5),
            prometheus.running(directory, len(NODES), factor),
        ):
            if part in FAULTS:
                check_fault(traffic, FAULTS[part], factor)
            else:
                check_healthy(traffic, minutes)
    finally:
        cluster.down()


def main() -> int:
    parts = [*FAULTS, "healthy"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=parts, default=parts)
    parser.add_argument("--minutes", type=float, default=20, help="the length of the healthy part (default: 20)")
    parser.add_argument("--shorten", type=int, choices=range(1, 11), default=6, help="divides the windows (default: 6)")
    parser.add_argument("--isolated", choices=parts, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.isolated:
        with tempfile.TemporaryDirectory(prefix="marquee-alerts-") as directory:
            run_part(arguments.isolated, Path(directory), arguments.minutes, arguments.shorten)
        return 0
    failed = []
    isolation = [sys.executable, str(ROOT / "Cluster" / "Processes" / "isolation.py")]
    for part in arguments.only:
        print(part, flush=True)
        if subprocess.call([*isolation, sys.executable, *sys.argv, "--isolated", part]) != 0:
            failed.append(part)
    print(f"failed: {', '.join(failed)}" if failed else "all parts passed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
