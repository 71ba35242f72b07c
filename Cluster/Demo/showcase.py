#!/usr/bin/env python3
"""Starts three nodes and two edges with playable titles and an account, and stays up. `Tools/demo` runs it.

Each clip is published as one quick rendition first. Its per-shot ladder replaces that while viewers watch.
"""

import argparse
import json
import os
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import webbrowser
from pathlib import Path
from typing import Any

import billing
import encodes
import fleet
import library
from cluster import MARQUEE, TOOLS, Cluster, StepFailed, address, expect, request, wait_until
from demo import GUEST, SITE, Stopped, ports_in_use, stop

Json = dict[str, Any]

CONSOLE = f"http://{address(1)}:10000/console"
DESK = f"{SITE}/desk"
SUPPORT = f"http://{address(1)}:10000/desk"
OPERATOR = "demo"
BLENDER = "© Blender Foundation, CC BY 3.0."
CATALOGUE: list[Json] = [
    {
        "video_id": "morning",
        "title": "A Fine Morning",
        "release_year": 2008,
        "genres": ["Animated", "Family"],
        "popularity": 900,
        "synopsis": f"A rabbit leaves his burrow and stretches: five seconds of Big Buck Bunny. {BLENDER}",
    },
    {
        "video_id": "bunny",
        "title": "Big Buck Bunny (trailer)",
        "release_year": 2008,
        "genres": ["Animated", "Comedy"],
        "popularity": 1000,
        "synopsis": f"Three rodents spoil a gentle rabbit's day, and he has a plan. {BLENDER}",
    },
    {
        "video_id": "carphone",
        "title": "Car Phone",
        "genres": ["Documentary"],
        "popularity": 500,
        "synopsis": "A man talks in a moving car: a classic test sequence of video coding.",
    },
    {
        "video_id": "bikes",
        "title": "Bikes",
        "type": "series",
        "genres": ["Documentary"],
        "popularity": 800,
        "synopsis": "A city and its bicycles, in two very short episodes.",
        "episodes": [
            {"season_number": 1, "episode_number": 1, "episode_id": "bikes-1", "title": "Rush Hour"},
            {"season_number": 1, "episode_number": 2, "episode_id": "bikes-2", "title": "Parked"},
        ],
    },
]
# By video id, the clips of Tools/setup. The first is playable before the URL is printed.
FILMS = {"morning": "bigbuckbunny.mp4", "bunny": "trailer_bbb.mp4", "carphone": "carphone_pristine.mp4"}
EPISODES = ["bikes-1", "bikes-2"]
EPISODE_SECONDS = 5
# What --check encodes of each film.
CHECKED_SECONDS = 10
EDGES = 2
QUICK_SECONDS = 300
FULL_SECONDS = 3600


class Showcase:
    def __init__(self, directory: Path, is_check: bool, store: str | None) -> None:
        self.directory = directory
        self.is_check = is_check
        external = f"store: {{external: {{contact_points: [{json.dumps(store)}]}}}}\n" if store else ""
        self.cluster = Cluster(directory / "cluster", configuration=billing.CONFIGURATION + external)
        self.began = time.monotonic()
        self.jobs: dict[str, str] = {}
        self.token = ""
        self.operator_password = secrets.token_hex(6)

    def say(self, text: str) -> None:
        print(f"{time.monotonic() - self.began:5.0f} s  {text}", flush=True)

    def open(self) -> None:
        """Returns when the first title plays."""
        self.cluster.up()
        self.say("three nodes are up")
        catalogue = self.directory / "catalogue.ndjson"
        catalogue.write_text("".join(json.dumps(title | {"maturity_rating": "G"}) + "\n" for title in CATALOGUE))
        fleet.Fleet(self.cluster, EDGES).run("import", catalogue)
        self.say("two edge caches are up")
        first, *others = FILMS
        self.encode(first, self.film(first))
        self.sign_up()
        self.cluster.hire(OPERATOR, "operator,licensing,support", self.operator_password)
        wait_until(lambda: self.manifest(first), QUICK_SECONDS, "the first title plays")
        self.say(f"{first} is playable")
        self.invite()
        for video_id in others:
            self.encode(video_id, self.film(video_id))
        for number, video_id in enumerate(EPISODES):
            episode = self.directory / f"{video_id}.mkv"
            part = ["-ss", number * EPISODE_SECONDS, "-t", EPISODE_SECONDS]
            library.ffmpeg("-i", library.CLIPS / "bikes.mp4", *part, "-preset", "ultrafast", "-crf", 12, episode)
            self.encode(video_id, episode)

    def film(self, video_id: str) -> Path:
        clip: Path = library.CLIPS / FILMS[video_id]
        if not self.is_check:
            return clip
        library.ffmpeg("-i", clip, "-t", CHECKED_SECONDS, "-c", "copy", self.directory / clip.name)
        return self.directory / clip.name

    def encode(self, video_id: str, clip: Path) -> None:
        self.jobs[video_id] = encodes.begin(self.cluster, clip, video_id, quick_first=True, preset="veryfast")
        # A small machine's cores go to the quick renditions of all titles first.
        self.steer(video_id, "paused")

    def steer(self, video_id: str, state: str) -> None:
        encodes.ask(self.cluster, "PUT", f"encodes/{self.jobs[video_id]}/steering", {"state": state})

    def sign_up(self) -> None:
        status, _, body = request("POST", f"{SITE}/api/v1/accounts", GUEST | {"name": "Grace", "country": "GB"})
        expect(status == 201, f"signing up answered {status}: {body}")
        self.token = json.loads(body)["access_token"]
        customer = billing.Customer(self.token)
        customer.give_card()
        customer.choose("premium")

    def manifest(self, video_id: str) -> Json | None:
        """What the account's player would get, or None. The stream slot is given back."""
        profile = json.loads(request("GET", f"{SITE}/api/v1/profiles", token=self.token)[2])["profiles"][0]
        wanted = {"video_id": "bikes", "episode_id": video_id} if video_id in EPISODES else {"video_id": video_id}
        question = wanted | {"profile_id": profile["profile_id"], "device": {"type": "web"}}
        status, _, body = request("POST", f"{SITE}/api/v1/playback/manifest", question, token=self.token)
        if status != 200:
            self.job(self.job(self.jobs[video_id])["quick_job_id"])  # Raises if it has failed.
            return None
        manifest: Json = json.loads(body)
        request("DELETE", f"{SITE}/api/v1/streams/{manifest['playback_session_id']}", token=self.token)
        return manifest

    def job(self, job_id: str) -> Json:
        job: Json = encodes.ask(self.cluster, "GET", f"encodes/{job_id}")
        expect(job["state"] not in ("failed", "held"), f"{job['video_id']} was not published: {job}")
        return job

    def invite(self) -> None:
        print(
            f"""
    Open      {SITE}
    Sign in   {GUEST["email"]}
    Password  {GUEST["password"]}

    Console   {CONSOLE}
    Desk      {DESK}
    Support   {SUPPORT}
    Sign in   {OPERATOR}
    Password  {self.operator_password}
""",
            flush=True,
        )

    def follow(self, jobs: dict[str, str], words: str, seconds: int) -> None:
        """Waits for jobs, by video id, and says when each has published."""
        waiting = dict(jobs)

        def are_published() -> bool:
            time.sleep(1)
            for video_id, job_id in list(waiting.items()):
                if self.job(job_id)["state"] == "published":
                    self.say(f"{video_id} {words}")
                    del waiting[video_id]
            return not waiting

        wait_until(are_published, seconds, f"each of {', '.join(jobs)} {words}")

    def follow_quick_encodes(self) -> None:
        later = list(self.jobs.items())[1:]
        quick = {video_id: self.job(job_id)["quick_job_id"] for video_id, job_id in later}
        self.follow(quick, "is playable", QUICK_SECONDS)

    def follow_full_encodes(self, video_ids: list[str]) -> None:
        for video_id in video_ids:
            self.steer(video_id, "running")
        self.follow({name: self.jobs[name] for name in video_ids}, "has its per-shot ladder", FULL_SECONDS)

    def check(self) -> None:
        """Every title decodes from an edge. The shortest full encode is waited for."""
        for video_id in self.jobs:
            manifest = wait_until(lambda name=video_id: self.manifest(name), 30, f"{video_id} plays")
            expect(manifest.get("edges"), f"{video_id} is not served by an edge")
            url = fleet.at(manifest["edges"][0]["origin"], manifest["manifests"]["hls"])
            play = [str(TOOLS / "ffmpeg"), "-v", "error", "-xerror", "-i", url, "-f", "null", "-"]
            done = subprocess.run(play, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
            expect(done.returncode == 0, f"{video_id} does not play: {done.stderr}")
        self.follow_full_encodes(["carphone"])
        profile = encodes.ask(self.cluster, "GET", "videos/carphone/encoding")["encoding_profile"]
        expect(profile == "per_shot_optimal", f"the quick rendition was replaced by {profile}")
        print(f"demo: all {len(CATALOGUE)} titles play from an edge", flush=True)

    def stay_up(self) -> None:
        print(
            f"""
Per-shot encodes go on for some minutes. Meanwhile, in another terminal:

    export MARQUEE_SECRET_FILE={self.cluster.directory / "token-secret"}
    {os.path.relpath(MARQUEE)} jobs
    {os.path.relpath(MARQUEE)} status
    {os.path.relpath(MARQUEE)} delivery status
    {os.path.relpath(TOOLS)}/venv/bin/cqlsh {address(1)} -k marquee

Ctrl-C stops the nodes and removes their data.
""",
            flush=True,
        )
        self.follow_full_encodes(list(self.jobs))
        signal.pause()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="asserts that every title plays, then stops")
    parser.add_argument("--store", metavar="HOST", help="a Cassandra without the keyspaces marquee and marquee_strong")
    arguments = parser.parse_args()
    is_check = arguments.check
    if taken := ports_in_use():
        print(f"demo: {', '.join(taken)} already in use. Stop the program that listens there.", file=sys.stderr)
        return 1
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, stop)
    showcase = Showcase(Path(tempfile.mkdtemp(prefix="marquee-demo-")), is_check, arguments.store)
    status = 0
    try:
        showcase.open()
        if not is_check and (os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")):
            webbrowser.open(SITE)
        showcase.follow_quick_encodes()
        if is_check:
            showcase.check()
        else:
            showcase.stay_up()
    except (StepFailed, OSError) as failure:
        print(f"\ndemo: {failure}\ndemo: the nodes' logs are kept in {showcase.directory}", file=sys.stderr)
        return 1
    except Stopped:
        status = 130 if is_check else 0
    finally:
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, signal.SIG_IGN)
        showcase.cluster.down()
    shutil.rmtree(showcase.directory)
    return status


if __name__ == "__main__":
    sys.exit(main())
