"""The cluster of the overload benchmarks, and the requests of its viewers."""

import itertools
import json
import os
import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urljoin, urlsplit

import steady_inserts
import storefront
import viewers
from account_client import PASSWORD, sign_up
from cluster import TOOLS, Cluster, address, expect, request, wait_until
from harness import running_cluster
from http_load import raw
from open_loop import SUCCESSES, Endpoint, Flow, Request, Result

NODES = (1, 2, 3)
DIRECT = [(address(node), 8080) for node in NODES]
# Not a multiple of three, so that each account visits every node in turn.
ACCOUNTS = 1000
STREAMS = 100
SEGMENT_BYTES = 100_000
MANIFEST = {"video_id": "film", "device": {"type": "web"}}
# The web app's timeouts for a first try, in seconds.
API_TIMEOUT = 5
MEDIA_TIMEOUT = 2.5
SIGN_IN_TIMEOUT = 15


@contextmanager
def pinned_cluster(directory: Path, configuration: str = "", listen: str = "") -> Iterator[Cluster]:
    """Three nodes on one core. This process, and what it starts meanwhile, runs on another."""
    cores = sorted(os.sched_getaffinity(0))
    expect(len(cores) > 1, "this benchmark needs two cores")
    os.sched_setaffinity(0, cores[-1:])
    with running_cluster(directory, len(NODES), configuration, listen) as cluster:
        os.sched_setaffinity(0, cores[:1])
        yield cluster


def tally(results: list[Result]) -> str:
    return ", ".join(f"{count:,} {name}" for name, count in Counter(one.outcome for one in results).most_common())


def failed_percent(results: list[Result]) -> float:
    return 100 * sum(one.outcome not in SUCCESSES for one in results) / len(results)


def p99_ms(results: list[Result]) -> float:
    return float(1000 * sorted(one.ended - one.sent for one in results)[len(results) * 99 // 100])


class Service:
    """A catalogue, viewers with histories, and one title that plays. Flows go to `endpoints` in turn."""

    def __init__(self, cluster: Cluster, endpoints: list[Endpoint]) -> None:
        self.cluster = cluster
        self.endpoints = endpoints
        self.people = storefront.fill(cluster, ACCOUNTS)
        # A new model would change the cost of a page between the peak and the overload.
        self.operate("work", "pause", "train_recommender")
        source = cluster.directory / "film.mp4"
        picture = ["-f", "lavfi", "-i", "testsrc2=s=320x180:r=12:d=8,noise=alls=40:allf=t", "-preset", "ultrafast"]
        subprocess.run([TOOLS / "ffmpeg", "-v", "error", *picture, source], check=True)
        recipe = ["--profile", "fixed_ladder", "--preset", "veryfast"]
        self.operate("encode", source, "--title", "Film", "--video-id", "film", *recipe)
        wait_until(lambda: storefront.is_ready(cluster, ACCOUNTS), 300, "every node has the catalogue")

    def operate(self, *words: object) -> None:
        self.cluster.marquee(*words, "--node", address(1), "--secret-file", self.cluster.directory / "token-secret")

    def flow(self, requests: list[bytes], timeout: float, rate: float = 0) -> Flow:
        return Flow(
            zip(itertools.cycle(self.endpoints), itertools.cycle(requests), itertools.repeat(None)), timeout, rate
        )

    def pages(self) -> Flow:
        return self.flow([raw(*one.words("GET", "home")) for one in self.people], API_TIMEOUT)

    def sign_ins(self) -> Flow:
        """Of different accounts, because a node remembers a recent success. They get copies of one password hash."""
        emails = [f"viewer{number}@example.org" for number in range(ACCOUNTS)]
        file = self.cluster.directory / "customers.csv"
        file.write_text("email,country\n" + "".join(f"{email},GB\n" for email in emails))
        self.operate("customers", "import", file)
        expect(sign_up(1, "first@example.org")[0] == 201, "the first sign-up failed")
        driver, session = steady_inserts.connect([address(1)], "QUORUM")
        with driver:
            rows = list(session.execute("SELECT user_id, password FROM marquee_strong.accounts"))
            hashed = next(row.password for row in rows if row.password)
            update = session.prepare("UPDATE marquee_strong.accounts SET password = ? WHERE user_id = ?")
            for row in rows:
                session.execute(update, (hashed, row.user_id))
        logins = [raw("POST", "/api/v1/sessions", {"email": email, "password": PASSWORD}) for email in emails]
        return self.flow(logins, SIGN_IN_TIMEOUT)

    def manifests(self, rate: float) -> Flow:
        requests = [raw(*one.words("POST", "playback/manifest", MANIFEST)) for one in self.people]
        return self.flow(requests, API_TIMEOUT, rate)

    def streams(self) -> dict[str, Flow]:
        """Each stream fetches a segment every two seconds, and sends a heartbeat every five."""
        streams = [
            Stream(one, self.endpoints[at % len(self.endpoints)]) for at, one in enumerate(self.people[:STREAMS])
        ]
        return {
            "segments": self.flow([stream.segment for stream in streams], MEDIA_TIMEOUT, STREAMS / 2),
            "heartbeats": Flow(map(Stream.heartbeat, itertools.cycle(streams)), API_TIMEOUT, STREAMS / 5),
        }


class Stream:
    def __init__(self, viewer: viewers.Viewer, endpoint: Endpoint) -> None:
        self.viewer = viewer
        self.endpoint = endpoint
        manifest = viewer.ask(1, "POST", "playback/manifest", MANIFEST)
        self.report = {"video_id": "film", "playback_session_id": manifest["playback_session_id"], "position_ms": 0}
        path = urlsplit(manifest["manifests"]["dash"]).path
        text = request("GET", f"http://{address(1)}:8080{path}")[2].decode()
        file = urljoin(path, re.findall(r"<BaseURL>([^<]*\.mp4)<", text)[0])
        self.segment = raw("GET", file)[:-2] + f"Range: bytes=0-{SEGMENT_BYTES - 1}\r\n\r\n".encode()

    def heartbeat(self) -> Request:
        self.report["position_ms"] += 1
        return self.endpoint, raw(*self.viewer.words("PUT", "playback/heartbeat", self.report)), self.keep_lease

    def keep_lease(self, body: bytes) -> None:
        self.report["lease"] = json.loads(body).get("lease")
