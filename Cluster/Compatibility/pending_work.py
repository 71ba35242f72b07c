#!/usr/bin/env python3
"""Has a release of format 2, 3 or 4 write a small cluster that is stopped with work left to do.

  MARQUEE_BINARY=RELEASE pending_work.py FORMAT CHECKOUT

RELEASE is the binary built in CHECKOUT. The result is pending-FORMAT.tar.xz beside this script, with the layout of
data_formats.py's archives. It has queued emails, uncounted plays and events, trials whose end is not yet announced, and
encode jobs in each state. From format 3 on, it also has a plan for edge caches, a snapshot and a backup.
"""

import socket
import sys
import tempfile
import time
import uuid
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Benchmarks"))
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Harness"))

import backups
import billing
import library
from api_calls import call, operate
from cluster import Cluster, address, cqlsh, expect, wait_until
from data_formats import ADA, SNAPSHOT, VIDEO, execute, finished, make_clip, reconfigure, store, submit

PASSWORD = "a long enough phrase"
# Each has signed up, which queues an email, has a trial of 14 days, and has played VIDEO once.
VIEWERS = [f"viewer{number}@example.org" for number in range(6)]
# Their plays and events have been counted.
EARLY_VIEWERS = VIEWERS[:2]
PLAYED_MS = 1_000
# From format 3 on, they are paused in the recording.
COUNTING_JOBS = ("recount_plays", "recount_quality")
WORKING = "encoding: {workers: 1, profile: fixed_ladder, preset: veryfast, chunk_s: 3}\n"
IDLE = WORKING.replace("workers: 1", "workers: 0")


def counts() -> tuple[float, int]:
    """The plays in the charts, and the milliseconds played."""
    plays, sums = execute("SELECT plays FROM marquee.play_counts", "SELECT played_ms FROM marquee.playback_quality")
    return sum(row.plays.get(VIDEO, 0) for row in plays), sum(row.played_ms or 0 for row in sums)


def sign_up_and_play(email: str) -> str:
    """Returns an access token."""
    token = str(call("POST", "accounts", {"email": email, "password": PASSWORD, "country": "FR"})["access_token"])
    profile = call("GET", "profiles", token=token)["profiles"][0]["profile_id"]
    customer = billing.Customer(token)
    customer.give_card()
    customer.choose("standard")
    events = [
        {"sequence": number, "kind": kind, "at_ms": int(time.time() * 1000), "duration_ms": PLAYED_MS}
        for number, kind in enumerate(("start", "stop"))
    ]
    playback = {"video_id": VIDEO, "profile_id": profile, "playback_session_id": str(uuid.uuid1(1))}
    call("POST", "playback/events", playback | {"device_type": "web", "events": events}, token)
    return token


def encode(cluster: Cluster, number: int, source: bytes) -> dict[str, str]:
    """Returns the jobs' IDs by their titles."""
    editor = cluster.token(ADA, "content")
    black = cluster.directory.parent / "black.mp4"
    library.ffmpeg("-f", "lavfi", "-i", "color=black:s=320x180:d=3", "-pix_fmt", "yuv420p", black)
    sources = {VIDEO: source, "broken": b"no video", "black": black.read_bytes()}
    jobs = {name: submit(name, data, editor) for name, data in sources.items()}
    states = [finished(job, editor)["state"] for job in jobs.values()]
    expect(states == ["published", "failed", "held"], f"the jobs ended as {states}")
    if number >= 3:
        jobs["begun"] = encode_partly(cluster, editor)
    return jobs


def encode_partly(cluster: Cluster, editor: str) -> str:
    """Returns a job that is paused after its analysis. Its clip has two shots, and so two chunks."""
    file = cluster.directory.parent / "shots.mp4"
    shots = "smptebars=s=320x180:r=25:d=3[a];rgbtestsrc=s=320x180:r=25:d=3[b];[a][b]concat"
    library.ffmpeg("-f", "lavfi", "-i", shots, "-pix_fmt", "yuv420p", file)
    job = submit("begun", file.read_bytes(), editor)
    wait_until(lambda: call("GET", f"encodes/{job}", token=editor).get("chunks"), 60, "the job is split")
    operate(cluster, "job", "pause", job)
    return job


def plan_delivery(cluster: Cluster) -> None:
    for name in ("edge-1", "edge-2"):
        options = ["--url", f"http://{address(1)}:809{name[-1]}", "--site", name, "--capacity", "1G"]
        operate(cluster, "edge", "add", name, "--save-key", cluster.directory.parent / name, *options)
    operate(cluster, "delivery", "plan")


def fill(cluster: Cluster, number: int, checkout: Path) -> dict[str, Any]:
    for schema in sorted((checkout / "Cluster" / "schema").glob("*.cql")):
        cqlsh(1, "-f", schema)
    source = make_clip(cluster.directory.parent / "source.mp4")
    jobs = encode(cluster, number, source)
    reconfigure(cluster, {WORKING: IDLE})
    editor = cluster.token(ADA, "content")
    jobs["queued"] = submit("queued", source, editor)
    for email in EARLY_VIEWERS:
        sign_up_and_play(email)
    early = (len(EARLY_VIEWERS), len(EARLY_VIEWERS) * PLAYED_MS)
    wait_until(lambda: counts() == early, 400, "the first plays and events are counted")
    if number >= 3:
        operate(cluster, "job", "resume", jobs["begun"])
        plan_delivery(cluster)
        for job in COUNTING_JOBS:
            operate(cluster, "work", "pause", job)
        # A round that has begun runs to its end.
        cluster.down()
        cluster.up()
    for email in VIEWERS[len(EARLY_VIEWERS) :]:
        sign_up_and_play(email)
    if number >= 3:
        operate(cluster, "snapshot", "take", "--name", SNAPSHOT)
        backups.run(cluster, "create", "--to", cluster.directory.parent / "backups")
    emails, events = execute("SELECT * FROM marquee.letters", "SELECT * FROM marquee.playback_events")
    expect(len(events) == 2 * len(VIEWERS), f"the stored events are {events}")
    expect(len(emails) == len(VIEWERS), f"the queued emails are {emails}")
    left = [name for name, job in jobs.items() if call("GET", f"encodes/{job}", token=editor)["state"] != "published"]
    expect(len(left) == len(jobs) - 1, f"only {left} are not published")
    expect(counts()[1] < len(VIEWERS) * PLAYED_MS, "all events have been counted")
    return {"jobs": jobs, "rows": {}}


def main() -> None:
    if len(sys.argv) != 3 or not sys.argv[1].isdigit():
        sys.exit(__doc__)
    number = int(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder, socket.socket() as mail_server:
        # It does not listen, so emails stay queued.
        mail_server.bind((address(1), 0))
        mail = f"mail: {{url: 'smtp://{address(1)}:{mail_server.getsockname()[1]}', from: a@example.org}}\n"
        cluster = Cluster(Path(folder) / "cluster", 3, billing.CONFIGURATION + mail + WORKING)
        try:
            cluster.up()
            expected = fill(cluster, number, Path(sys.argv[2]))
        except Exception:
            print(cluster.log_tail(1))
            raise
        finally:
            cluster.down()
        store(f"pending-{number}", cluster.directory, expected, Path(folder) / "backups" if number >= 3 else None)


if __name__ == "__main__":
    main()
