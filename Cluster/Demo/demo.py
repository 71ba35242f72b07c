#!/usr/bin/env python3
"""The tour, step by step: three nodes, a stock driver, a node killed, a film that plays. `Tools/demo --tour` runs it.

  demo.py --check     for a machine: asserts every step, cleans up, exits 0 or says which step failed and why
  demo.py             for a person: says what it shows, and leaves the cluster up until told to stop
  demo.py --catalog F films of your own beside ours: a JSON object a line, also packed by zstd
"""
import argparse
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse
import uuid
import webbrowser
import zlib
from pathlib import Path

import backups
import billing
import fleet
import library
import rebuilding
import steady_inserts
import viewers
from cluster import MARQUEE, ROOT, SCHEMAS, TOOLS, Cluster, Progress, StepFailed, address, cqlsh, expect, load_schemas, request, wait_until

CLIP = TOOLS / "clips" / "trailer_bbb.mp4"
VIDEO = "80100172"
TITLE = "Big Buck Bunny (trailer)"
USER = uuid.UUID("5b3d1e2a-94d3-4f6e-8a8e-5f1f0f1c9a01")
PROFILE = uuid.UUID("c7a5b0a4-6a39-4f5e-9f0b-0b8c5a9d7e02")
PRODUCT_TABLES = ["users", "profiles", "viewing_history", "my_list", "videos", "episodes"]
VICTIM = 2
ROWS, RATE, CONNECTIONS = 30_000, 2_000, 4
MIN_RUNGS = 3
CLIP_SECONDS = 55
# What --check encodes of it. Like the whole clip, it ends with a whole AAC frame at 48 kHz.
CHECKED_START, CHECKED_SECONDS = 20, 16
CLIP_SIZE, CHECKED_SIZE = "1280x720", "854x480"
POSITION_MS = 7_654
APPLICANTS = 60
MAX_SHOWN_LINES = 7
SITE = f"http://{address(1)}:8080"
GUEST = {"email": "grace@example.org", "password": "a ship in port"}


class Stopped(Exception):
    """A person pressed Ctrl-C, or the process was asked to end."""


class Demo:
    def __init__(self, cluster, letters, is_check, catalog):
        self.cluster = cluster
        self.letters = letters
        self.is_check = is_check
        self.catalog = catalog
        self.progress = Progress()
        self.steps = 0
        self.clip, self.clip_seconds = CLIP, CLIP_SECONDS

    def step(self, text, why=""):
        self.steps += 1
        print(f"\n[{self.steps}] {text}", flush=True)
        if why and not self.is_check:
            print(f"    {why}", flush=True)

    def say(self, text):
        self.progress.done()
        print(f"    {text}", flush=True)

    def run(self):
        self.start_nodes()
        self.load_schema()
        self.insert_through_a_kill()
        self.read_back()
        self.one_of_many()
        self.read_from_the_restarted_node_alone()
        self.encode()
        self.damage()
        self.check_media()
        play = self.share_an_account()
        self.find_a_film()
        self.offer()
        self.move_a_library_in()
        self.take_down(play)
        self.pay()
        self.forget_a_password()
        self.read_the_canary()
        self.drill()
        self.undo_a_drop()
        self.resume_elsewhere()
        self.damage_a_store()
        self.grow()
        self.lose_a_disk()
        self.lose_an_edge()
        self.size()
        self.open_the_doors()

    # One step after another.

    def start_nodes(self):
        self.step(
            "three nodes start on this machine",
            "One binary, three processes on 127.0.0.1 to 127.0.0.3; `cluster up` returns when each answers CQL and HTTP.",
        )
        began = time.monotonic()
        self.cluster.up()
        self.cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])
        self.say(f"up after {time.monotonic() - began:.1f} s, and each sees the other two")
        self._show(self.cluster.marquee("status"), most=9)

    def load_schema(self):
        self.step(
            "the services' schema is loaded with the stock cqlsh",
            " and ".join(f"cqlsh 127.0.0.1 -f {file.relative_to(ROOT)}" for file in SCHEMAS)
            + "; the same files load in an unmodified Cassandra.",
        )
        load_schemas()
        for node in (1, 2, 3):
            described = wait_until(
                lambda node=node: self._described(node), 20, f"node {node} knows the schema loaded through node 1"
            )
            for table in PRODUCT_TABLES:
                expect(f"CREATE TABLE marquee.{table} (" in described, f"node {node} does not describe the table {table}")
        self.say(f"{len(PRODUCT_TABLES)} core tables, described by every node")
        cql = (
            f"INSERT INTO marquee.users (user_id, email, subscription, country, created_at) "
            f"VALUES ({USER}, 'ada@example.org', 'premium', 'DE', toTimestamp(now())); "
            f"INSERT INTO marquee.profiles (user_id, profile_id, name, avatar_url, maturity_level, language) "
            f"VALUES ({USER}, {PROFILE}, 'Ada', '', 'adult', 'en');"
        )
        cqlsh(1, "-e", "CONSISTENCY QUORUM; " + cql)

    def _described(self, node):
        try:
            text = cqlsh(node, "-e", "DESCRIBE KEYSPACE marquee")
        except StepFailed:
            return None
        return text if all(f"marquee.{table} (" in text for table in PRODUCT_TABLES) else None

    def insert_through_a_kill(self):
        self.step(
            f"{ROWS:,} rows are written at {RATE:,} a second over {CONNECTIONS} connections, while node {VICTIM} is killed with -9",
            "Stock cassandra-driver, consistency QUORUM, idempotent statements, retry policy RetryOnAnotherNode. Node "
            f"{VICTIM} is killed after a quarter of the rows and started again after half of them.",
        )
        state = {"acknowledged": 0, "killed": None, "started": None}

        def on_progress(acknowledged):
            state["acknowledged"] = acknowledged
            if state["killed"] is None and acknowledged >= ROWS // 4:
                state["killed"] = acknowledged
                self.cluster.kill(VICTIM)
                self.say(f"node {VICTIM} killed at {acknowledged:,} rows")
            elif state["killed"] and state["started"] is None and acknowledged >= ROWS // 2:
                state["started"] = acknowledged
                self.cluster.start(VICTIM)
                self.say(f"node {VICTIM} started again")
            else:
                self.progress.show(f"{acknowledged:,} of {ROWS:,} rows acknowledged")

        report = steady_inserts.insert(
            steady_inserts.options("insert", rows=ROWS, rate=RATE, connections=CONNECTIONS), on_progress
        )
        expect(state["started"] is not None, "the rows were in before the node was killed and started again")
        expect(not report["failures"], f"operations failed: {report['failures']}")
        expect(report["acknowledged"] == ROWS, f"{report['acknowledged']} of {ROWS} rows were acknowledged")
        self.say(
            f"{report['acknowledged']:,} acknowledged in {report['seconds']:.1f} s, none failed; the slowest took {report['slowest_ms']} ms"
        )

    def _read(self, consistency, addresses=None):
        values = {"rows": ROWS, "consistency": consistency}
        if addresses:
            values["addresses"] = addresses
        result = steady_inserts.read(
            steady_inserts.options("read", **values), lambda right: self.progress.show(f"{right:,} rows read back")
        )
        lost = {kind: count for kind, count in result.items() if kind != "right" and count}
        expect(not lost and result["right"] == ROWS, f"reading back at {consistency}: {result}")
        return result["right"]

    def read_back(self):
        self.step("every row is read back at QUORUM")
        self.say(f"{self._read('QUORUM'):,} rows, each as it was written")

    def read_from_the_restarted_node_alone(self):
        self.step(
            f"node {VICTIM} alone has every row, also those written while it was down",
            "Hinted handoff delivered them. The other nodes are now stopped, and the restarted node is read at ONE.",
        )
        others = [node for node in (1, 2, 3) if node != VICTIM]
        self.cluster.wait_for_views(others, up=[1, 2, 3])
        wait_until(lambda: all(self._hints(node) == 0 for node in others), 60, "the hints are replayed")
        for node in others:
            self.cluster.stop(node)
        count = self._read("ONE", [address(VICTIM)])
        self.say(f"{count:,} rows at ONE from {address(VICTIM)}, with nodes {others[0]} and {others[1]} stopped")
        for node in others:
            self.cluster.start(node)
        self.cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])

    def _hints(self, node):
        return sum(
            value for name, value in self.cluster.metrics(node).items() if name.split("{")[0] == "marquee_hints_waiting"
        )

    def encode(self):
        if self.is_check:
            self.clip, self.clip_seconds = self.cluster.directory / CLIP.name, CHECKED_SECONDS
            library.ffmpeg("-ss", CHECKED_START, "-t", CHECKED_SECONDS, "-i", CLIP, "-s", CHECKED_SIZE, "-preset", "ultrafast", "-crf", 12, self.clip)
        self.step(
            f"a real source is encoded per shot through node 3: {CLIP.name}, {self.clip_seconds} s of {CHECKED_SIZE if self.is_check else CLIP_SIZE}",
            "One node detects the shots, and all three search for each shot's best bitrate. This takes minutes on two cores.",
        )
        began = time.monotonic()
        words = [
            str(MARQUEE), "encode", str(self.clip), "--title", TITLE, "--video-id", VIDEO, "--node", address(3),
            "--preset", "veryfast", "--secret-file", str(self.cluster.directory / "token-secret"),
        ]
        self._run_briefly(words, "marquee encode")
        manifest = self._manifest(1)
        video = manifest["available_tracks"]["video"]
        expect(len(video) >= MIN_RUNGS, f"the title has {len(video)} renditions, wanted are {MIN_RUNGS}: {video}")
        page = self.cluster.directory / "report.html"
        said = self.cluster.marquee("report", VIDEO, "--output", page, "--node", address(1), "--secret-file", self.cluster.directory / "token-secret")
        expect("less than the fixed ladder" in said and page.read_text().count("<svg") == 3, f"its report says: {said}")
        self._show("\n".join(line for line in said.splitlines() if "kbit/s" in line))
        self.say(f"encoded in {time.monotonic() - began:.0f} s; the per-shot report is {page}")
        self.show(page.as_uri())

    def _run_briefly(self, words, name):
        """Shows only the command's latest line while it runs; returns all its lines."""
        lines = []
        with subprocess.Popen(
            ["timeout", "--foreground", "1800", *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        ) as process:
            for line in process.stdout:
                lines.append(line)
                if self.progress.is_terminal:
                    self.progress.show(line.strip()[:76])
        expect(process.returncode == 0, f"{name} exited {process.returncode}:\n{''.join(lines)}")
        return lines

    def show(self, url):
        if not self.is_check and (os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")):
            webbrowser.open(url)

    def damage(self):
        self.step(
            "QC holds back a truncated source, and a corrupt media file is repaired",
            "An editor is told what is wrong with an encode; a viewer never gets a wrong byte.",
        )
        cut = self.cluster.directory / "cut.mkv"
        subprocess.run([TOOLS / "ffmpeg", "-nostdin", "-v", "error", "-y", "-i", TOOLS / "clips" / "bikes.mp4", "-c", "copy", cut], check=True)
        cut.write_bytes(cut.read_bytes()[:cut.stat().st_size // 4])
        done = self.cluster.run("encode", cut, "--video-id", "cut", "--node", address(1), "--secret-file", self.cluster.directory / "token-secret")
        verdict = re.search("hold  the source is truncated.*", done.stdout)
        expect(verdict and "marquee overrule" in done.stderr, f"marquee encode said: {done.stdout}{done.stderr}")
        self.say(verdict[0])
        dash = self._manifest(1)["manifests"]["dash"]
        track = re.search("<BaseURL>../(.*?)<", request("GET", dash)[2].decode())[1]
        file = self.cluster.directory / "node-1" / "data" / "media" / "media" / track.rpartition("/")[2]
        whole = file.read_bytes()
        file.write_bytes(whole[:100_000] + bytes([whole[100_000] ^ 1]) + whole[100_001:])
        served = request("GET", f"{dash.rsplit('/', 2)[0]}/{track}", seconds=60)[2]
        expect(served == whole == file.read_bytes(), "a damaged file was served, or stays damaged")
        self.say(f"one bit of {TITLE} is flipped on node 1: it fetches a good copy, and serves the correct {len(whole):,} bytes")

    def one_of_many(self):
        self.step(
            f"{APPLICANTS} clients claim the same name at once, and exactly one gets it",
            "A lightweight transaction, INSERT ... IF NOT EXISTS, through all three nodes.",
        )
        cqlsh(
            1, "-e", "CREATE KEYSPACE demo WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; "
            "CREATE TABLE demo.names (name text PRIMARY KEY, owner int)",
        )
        cluster, session = steady_inserts.connect([address(node) for node in (1, 2, 3)], "QUORUM")
        try:
            claim = session.prepare("INSERT INTO demo.names (name, owner) VALUES ('marquee', ?) IF NOT EXISTS")
            claims = [session.execute_async(claim, [applicant]) for applicant in range(APPLICANTS)]
            answers = [future.result().one() for future in claims]
        finally:
            cluster.shutdown()
        winners = [applicant for applicant, answer in enumerate(answers) if answer.applied]
        expect(len(winners) == 1, f"these were all told that they have the name: {winners}")
        told = {answer.owner for answer in answers if not answer.applied}
        expect(told == set(winners), f"{winners[0]} has the name, the others were told {told}")
        self.say(f"client {winners[0]} has it, and the other {APPLICANTS - 1} are told so")

    def _manifest(self, node, body=None):
        body = {
            "video_id": VIDEO, "profile_id": str(PROFILE),
            "device": {"type": "web", "esn": "DEMO-1", "drm_capabilities": []}, **(body or {}),
        }
        status, _, text = request(
            "POST", f"http://{address(node)}:8080/api/v1/playback/manifest", body, token=self.cluster.token(USER)
        )
        expect(status == 200, f"the manifest request to node {node} answered {status}: {text.decode(errors='replace')[:400]}")
        return json.loads(text)

    def check_media(self):
        self.step(
            "the renditions are measured, and ffmpeg plays both manifests to the last frame",
            "Tools/check-media compares frames, timestamps, audio length and VMAF with the source.",
        )
        manifests = self._manifest(1)["manifests"]
        command = [
            str(TOOLS / "venv" / "bin" / "python"), str(ROOT / "Tools" / "check-media"),
            *check_media_words(self.clip, manifests),
        ]
        self.say(self._run_briefly(command, "Tools/check-media")[-1].strip())

    def _api(self, node, method, path, body=None, device=None):
        """Status and JSON; as a device that is signed in, where it is given."""
        status, _, text = request(
            method, f"http://{address(node)}:8080/api/v1{path}", body, token=device and device["access_token"])
        return status, json.loads(text) if text else {}

    def share_an_account(self):
        """Returns how the account's phone plays."""
        self.step(
            "a viewer signs up, and her plan limits her concurrent streams",
            "POST /api/v1/accounts on node 1, the second device signs in on node 2. The basic plan has one stream.",
        )
        ada = {"email": "ada@example.org", "password": "analytical engine"}
        status, television = self._api(1, "POST", "/accounts", {**ada, "name": "Ada", "country": "GB", "device": "television"})
        expect(status == 201, f"signing up answered {status}: {television}")
        status, phone = self._api(2, "POST", "/sessions", {**ada, "device": "phone"})
        expect(status == 201, f"signing in answered {status}: {phone}")
        profile = self._api(3, "GET", "/profiles", device=phone)[1]["profiles"][0]["profile_id"]

        self.viewer = phone, profile
        customer = billing.Customer(phone["access_token"], 2)
        self.say(f"she gives the test provider the card {customer.give_card('lapsing')['card']['last_digits']}, and subscribes to basic")
        customer.choose("basic")

        def play(node, device):
            body = {"video_id": VIDEO, "profile_id": profile, "device": {"type": "web"}}
            return self._api(node, "POST", "/playback/manifest", body, device)

        status, manifest = play(1, television)
        expect(status == 200, f"the first stream: {status} {manifest}")
        status, refusal = play(2, phone)
        expect(status == 409, f"a second stream: {status} {refusal}")
        playing = refusal["streams"][0]
        self.say(f"the phone is told: {refusal['title']} (the {playing['device']} plays {playing['video_id']})")
        expect(playing["stream_id"] == manifest["playback_session_id"], f"it is told of {playing}")
        status, _ = self._api(3, "DELETE", f"/streams/{playing['stream_id']}", device=phone)
        expect(status == 204, f"ending the television's stream: {status}")
        status, manifest = play(2, phone)
        expect(status == 200, f"after it was ended: {status} {manifest}")
        status, _ = self._api(1, "PUT", f"/streams/{playing['stream_id']}", device=television)
        expect(status == 409, f"the television goes on: {status}")
        self.say("the phone ends the television's stream and plays; the television is told so")
        film = manifest["manifests"]["hls"]
        stolen = re.sub("(/media/)[^/]+", r"\1somebody", film)
        answers = [request("GET", url)[0] for url in (film, stolen)]
        expect(answers == [200, 403], f"the film's address answers {answers[0]}, and with another pass {answers[1]}")
        self.say("the title's URL is signed for this playback only, and expires in ten minutes")
        return lambda: play(2, phone)

    def find_a_film(self):
        self.step(
            "a catalogue is imported, and every node finds its films, misspelt ones too",
            "`marquee import FILE`, a JSON object a line; then GET /api/v1/titles?q=... on each node.",
        )
        films = viewers.films(viewers.OUR_FILMS) + (viewers.films(self.catalog) if self.catalog else [])
        file = self.letters.parent / "films.ndjson"
        file.write_text("".join(json.dumps(film, ensure_ascii=False) + "\n" for film in films))
        began = time.monotonic()
        self.say(self.cluster.marquee("import", file, "--node", address(1), "--secret-file", self.cluster.directory / "token-secret").strip())
        took = time.monotonic() - began
        phone, profile = self.viewer

        def found(node, query):
            status, answer = self._api(node, "GET", f"/titles?profile_id={profile}&{query}", device=phone)
            return answer if status == 200 else {"titles": []}

        def count(node):
            return found(node, "facets=true&limit=1").get("facets", {}).get("total", 0)

        wait_until(lambda: all(count(node) >= len(films) for node in (1, 2, 3)), 60, "each node finds all of them")
        self.say(f"it took {took:.1f} s; {time.monotonic() - began - took:.1f} s later each node finds {count(1)} titles")
        for node, words in ((1, "metropolsi"), (2, "keaton"), (3, "the thief of")):
            titles = [title["title"] for title in found(node, f"q={urllib.parse.quote(words)}&limit=3")["titles"]]
            expect(titles, f"node {node} finds nothing for {words}")
            self.say(f"node {node} finds for “{words}”: {', '.join(titles)}")
        poster = found(1, "q=metropolis")["titles"][0]["poster"]
        expect(request("GET", f"http://{address(2)}:8080{poster}")[0] == 200, "it has no poster")
        self.say(f"a title without artwork gets a generated poster: http://{address(2)}:8080{poster}")

    def _page(self, viewer, node):
        rows = viewer.rows(node)
        for row in list(rows.values())[:3]:
            names = [video["title"] + (f" ({video['progress_percent']}%)" if "progress_percent" in video else "") for video in row["videos"]]
            self.say(f"  {row['title']:<34}{', '.join(names[:3])}{', ...' if names[3:] else ''}")
        return rows

    def offer(self):
        self.step(
            "a home page, before and after something is watched",
            "A node trains the recommender on thirty other viewers. Then GET /api/v1/home, on one node and on another.",
        )
        secret = ["--secret-file", self.cluster.directory / "token-secret"]
        newcomer, *others = viewers.make(self.cluster, ["GB"] * 11 + ["DE"] * 20)
        circles = [("kid", VIDEO), ("nosferatu", "metropolis"), ("general", "wings")]
        for number, other in enumerate(others):
            for film in circles[number // 10]:
                other.watch(1 + number % 3, film)
        self._show(self.cluster.marquee("recommend", "train", *secret), most=3)
        # The trailer is the only one of these that can be played, so the others are in no chart or recommendation.
        wait_until(lambda: all(newcomer.row(node, "top_10") == [VIDEO] for node in (1, 2, 3)), 30, "Britain's plays are counted")
        self.say("a new viewer in Britain is offered:")
        rows = self._page(newcomer, 1)
        expect("continue_watching" not in rows and "coming_soon" in rows, f"a new viewer's page is {rows}")
        newcomer.watch(2, "kid")
        wait_until(lambda: newcomer.row(3, "because_you_watched_kid") == [VIDEO], 30, "node 3 has the recommender")
        reasons = [reason["text"] for reason in newcomer.ask(3, "GET", f"home/why/{VIDEO}")["reasons"]]
        reason = next((text for text in reasons if "The Kid" in text), None)
        expect(reason, f"the trailer is offered for {reasons}")
        self.say(f"why the trailer? {reason}")
        newcomer.watch(2, VIDEO, until_ms=self.clip_seconds * 202)
        newcomer.ask(2, "PUT", "my-list/zorro")
        self.say("after The Kid, a part of the trailer, and a film for her list:")
        rows = self._page(newcomer, 3)
        expect(rows["continue_watching"]["videos"][0]["progress_percent"] == 20 and "my_list" in rows, f"the page is {rows}")
        self._show(self.cluster.marquee("top", "--country", "DE", *secret), most=4)

    def move_a_library_in(self):
        self.step(
            "a Jellyfin library is imported, with its artwork and subtitles",
            "`marquee import --jellyfin DIR`; each encode also yields thumbnails for seeking, and artwork where there is none.",
        )
        folder = self.letters.parent / "library"
        library.make(folder)
        options = ["--node", address(1), "--secret-file", self.cluster.directory / "token-secret"]
        film, series = library.ids(self.cluster.marquee("import", "--jellyfin", folder, *options))

        def states():
            """Remarks stand indented below their jobs; the clip that was cut short stays held."""
            jobs = [line.split() for line in self.cluster.marquee("jobs", *options).splitlines() if line[:1].strip()]
            return {job[1] for job in jobs if job[-1] != "cut"}

        wait_until(lambda: states() == {"published"}, 120, "its videos are encoded")
        for video_id, what in ((film, "the film's poster, resized"), (series, "the series had no poster, and has a frame")):
            url = f"http://{address(3)}:8080/api/v1/titles/{video_id}/poster?width=320"
            expect(request("GET", url, headers={"Accept": "image/webp"})[2][8:12] == b"WEBP", f"{url} is no WebP")
            self.say(f"{what}: {url}")
        manifest = self._manifest(2, {"video_id": film})
        languages = [track["language"] for track in manifest["available_tracks"]["subtitles"]]
        thumbnails = request("GET", manifest["trick_play"]["webvtt"])[2].count(b"#xywh=")
        expect(languages == ["en"] and thumbnails, f"the film has subtitles in {languages} and {thumbnails} thumbnails")
        self.say(f"the film plays with subtitles ({', '.join(languages)}) and {thumbnails} thumbnails for seeking")

    def take_down(self, play):
        self.step(
            "a title plays only where it is licensed, and nowhere once it is taken down",
            "`marquee licence add`, `blackout`, `take-down`, `restore`; `marquee account why` tells support what was decided.",
        )
        secret = ["--secret-file", self.cluster.directory / "token-secret"]

        def refusal():
            status, answer = play()
            return answer["title"] if status == 403 else f"it answers {status}"

        for words, title in (
            (["add", VIDEO, "--territories", "FR,IE"], "The title is not available in your country"),
            (["add", VIDEO, "--territories", "GB,DE"], None), (["take-down", VIDEO, "--why", "a court's order"], "The title was taken down"),
            (["restore", VIDEO], None),
        ):
            self.cluster.marquee("licence", *words, *secret)
            told = refusal()
            expect(told == (title or "it answers 200"), f"after licence {words}: {told}")
            self.say(f"licence {' '.join(words[:1] + words[2:])}: a viewer in Britain {'is told: ' + title if title else 'plays'}")
        sam = self.cluster.hire("sam", "support", "open sesame")
        decisions = self.cluster.marquee("account", "why", "ada@example.org", token=sam)
        expect("taken down" in decisions, f"support is told {decisions}")
        refused = self.cluster.run("licence", "take-down", VIDEO, "--why", "a whim", token=sam)
        expect("needs the scope" in refused.stderr, f"support takes a title down: {refused}")
        expect("staff:sam" in self.cluster.marquee("audit", *secret), "the audit trail does not name Sam")
        self.say("Sam of support signs in and sees why she was refused, but cannot take a title down; `marquee audit` names him")

    def pay(self):
        self.step(
            "she upgrades, her renewal fails, she pays with another card; every cent is accounted for",
            "`marquee billing skip` advances her calendar. The nodes renew, send emails and number invoices by themselves.",
        )
        email, options = "ada@example.org", ["--node", address(1), "--secret-file", self.cluster.directory / "token-secret"]
        customer = billing.Customer(self._api(3, "POST", "/sessions", {"email": email, "password": "analytical engine"})[1]["access_token"], 3)
        self.cluster.marquee("billing", "skip", email, 10, *options)
        expect(customer.choose("premium")["plan"] == "premium", "she has no larger plan")
        self.cluster.marquee("billing", "skip", email, 21, *options)
        customer.waits_until("state", "past_due")
        wait_until(lambda: any("did not go through" in file.read_text() for file in self.letters.glob("*.eml")), 30, "a letter tells her")
        customer.give_card("good")
        expect(customer.do("POST", "/payments", {})["state"] == "active", "she has not recovered")
        self._show(self.cluster.marquee("billing", "show", email, *options))
        newest, receipt = customer.do("GET", "/documents")["documents"][0], self.cluster.directory / "receipt.pdf"
        pdf = request("GET", newest["pdf_url"])[2]
        receipt.write_bytes(pdf)
        # The number is in the PDF's title, which newer versions of cairo compress.
        packed = re.findall(rb"/ObjStm.*?stream\r?\n(.*?)endstream", pdf, re.S)
        expect(any(newest["number"].encode() in part for part in [pdf, *(zlib.decompressobj().decompress(one) for one in packed)]), "the PDF is another")
        expect(b"GBP 15.99" in request("GET", newest["html_url"])[2], "the receipt is another")
        self.say(f"her receipt is {receipt}")
        self.show(newest["html_url"])
        report = billing.audit_at_rest(self.cluster)
        self._show(report)
        expect("3 documents, 4 payments" in report and "sums to GBP 0.00" in report, "the audit has found something else")

    def forget_a_password(self):
        self.step(
            "a forgotten password is reset by email",
            "POST /api/v1/password/letters on node 3. Here emails are written to a folder; `mail.url` names a mail server.",
        )
        status, _ = self._api(3, "POST", "/password/letters", {"email": "ada@example.org"})
        expect(status == 204, f"asking for a letter answered {status}")

        def letter():
            texts = [file.read_text() for file in self.letters.glob("*.eml")]
            return next((text for text in texts if "Subject: Reset your Marquee password" in text), None)

        text = wait_until(letter, 30, "the letter comes")
        head, _, body = text.replace("\r\n", "\n").partition("\n\n")
        self.say(next(line for line in head.splitlines() if line.startswith("To:")))
        self.say(body.splitlines()[0])
        code = next(line for line in body.splitlines() if len(line) > 100 and " " not in line)
        wish = {"code": code, "new_password": "difference engine"}
        statuses = [self._api(node, "PUT", "/password/forgotten", wish)[0] for node in (1, 2)]
        expect(statuses == [204, 403], f"setting a password twice answered {statuses}")
        status, answer = self._api(2, "POST", "/sessions", {"email": "ada@example.org", "password": "difference engine"})
        expect(status == 201, f"signing in with the new password: {status} {answer}")
        self.say("the code works once; all devices are signed out, and the new password signs in")

    def _show(self, text, most=MAX_SHOWN_LINES):
        lines = [line for line in text.splitlines() if line.strip()]
        for line in lines if len(lines) <= most else [*lines[:most - 2], "...", lines[-1]]:
            self.say(line)

    def read_the_canary(self):
        self.step(
            f"node {VICTIM} has probed itself each second, and says what is left of its error budget",
            "`marquee canary`. Lightweight transactions failed while it had no quorum.",
        )

        def report():
            done = self.cluster.run("canary", "--node", address(VICTIM))
            return done.returncode == 0 and "waits" not in done.stdout and done.stdout

        self._show(wait_until(report, 30, "all probes succeed"))

    def drill(self):
        self.step("a drill kills a node under a checker, and says what clients saw", "`marquee drill`; with --pause it freezes one.")
        wait_until(lambda: not any(self._hints(node) for node in (1, 2, 3)), 60, "no hints wait")
        done = self.cluster.run("drill", "--seconds", 2, "--directory", self.cluster.directory)
        self._show(done.stdout)
        expect(done.returncode == 0 and "no operation failed" in done.stdout, f"the drill exited {done.returncode}: {done.stderr}")

    def undo_a_drop(self):
        self.step(
            "the viewing history is dropped by mistake, and comes back from a backup",
            "`marquee backup create`, DROP TABLE, then `marquee backup restore --table --merge`.",
        )
        target, table = self.cluster.directory / "backups", "marquee.viewing_history"
        shutil.rmtree(target, ignore_errors=True)
        self._show(self.cluster.marquee(*backups.words(self.cluster, "create", "--to", target)))
        cqlsh(1, "-e", f"DROP TABLE {table}")
        wait_until(lambda: "viewing_history" in cqlsh(1, "-e", "DESCRIBE TABLES"), 60, "the services create it again, empty")
        self._show(self.cluster.marquee(*backups.words(self.cluster, "restore", "--from", target, "--table", table, "--merge")))
        self.say(f"{self._read('QUORUM'):,} rows read back, each as it was written")

    def resume_elsewhere(self):
        self.step(
            "a playback position saved through node 1 survives that node",
            "PUT /api/v1/playback/position on node 1; node 1 is killed; node 2's manifest resumes there.",
        )
        status, _, text = request(
            "PUT", f"http://{address(1)}:8080/api/v1/playback/position",
            {"video_id": VIDEO, "profile_id": str(PROFILE), "position_ms": POSITION_MS}, token=self.cluster.token(USER),
        )
        expect(status in (200, 204), f"storing the position answered {status}: {text.decode(errors='replace')[:400]}")
        self.cluster.kill(1)
        resumed = self._manifest(2)["bookmarks"]["resume_position_ms"]
        expect(resumed == POSITION_MS, f"node 2 resumes at {resumed} ms, stored was {POSITION_MS} ms")
        self.say(f"node 2 resumes at {resumed} ms")

    def damage_a_store(self):
        self.step(
            "a bit flips in one of node 3's SSTables, then in its LevelDB manifest",
            "A node rebuilds corrupt rows from other replicas. If it cannot tell what it lost, it waits for an operator.",
        )
        self.cluster.start(1)
        self.cluster.stop(3)
        self.cluster.start(3)
        names, noticed, seconds = rebuilding.rebuilt(self.cluster, 3, rebuilding.flip_middle)
        self.say(f"{names[0]}: noticed after {noticed:.1f} s, its rows rebuilt after {seconds:.1f} s")
        self.cluster.stop(3)
        folder = self.cluster.directory / "node-3"
        manifest = next((folder / "data").glob("MANIFEST-*"))
        rebuilding.flip(manifest, manifest.stat().st_size - 5)
        refused = self.cluster.run("cluster", "start", 3, "--directory", self.cluster.directory)
        expect(refused.returncode != 0 and manifest.name in refused.stdout, f"its start said: {refused.stdout}")
        self.say("node 3 does not start on that manifest; marquee storage salvage says:")
        self._show(self.cluster.marquee("storage", "salvage", "--config", folder / "marquee.yaml"))
        self.cluster.start(3)
        self.say(f"{self._read('ONE', [address(3)]):,} rows read back through {address(3)} at once, each as it was written")
        wait_until(lambda: not self.cluster.metrics(3)[rebuilding.QUARANTINED], 120, "node 3 has compared all its rows")
        self.say("it has compared all its rows with the other nodes', and serves them again")

    def grow(self):
        self.step(
            "a fourth node joins while clients write",
            "`cluster up --nodes 4`: it streams its ranges from the others, and also receives new writes.",
        )
        report = {}
        options = steady_inserts.options("insert", rows=ROWS // 2, rate=RATE, connections=CONNECTIONS)
        load = threading.Thread(target=lambda: report.update(steady_inserts.insert(options, lambda count: None)))
        load.start()
        self.cluster.grow(4)
        load.join()
        expect(report["acknowledged"] == ROWS // 2 and not report["failures"], f"while it joined: {report}")
        self._show(self.cluster.marquee("status"), most=9)
        self.say(f"{report['acknowledged']:,} writes meanwhile, none failed; the slowest took {report['slowest_ms']} ms")
        self.say(f"{self._read('QUORUM', [address(4)]):,} rows read back through {address(4)}, each as it was written")

    def lose_a_disk(self):
        self.step(
            "the fourth node leaves again, and node 3 comes back with an empty disk",
            "`cluster remove 4`, then `cluster start 3 --replace`: each time the rows are streamed to their new replicas.",
        )
        self.cluster.remove(4)
        self.cluster.kill(3)
        shutil.rmtree(self.cluster.directory / "node-3" / "data")
        self.cluster.replace(3)
        self._show(self.cluster.marquee("status"), most=9)
        self.say(f"{self._read('ONE', [address(3)]):,} rows read back through {address(3)} alone, each as it was written")

    def lose_an_edge(self):
        self.step(
            "two edge caches are filled with the titles, and the one that serves a viewer is killed with -9",
            "`cluster up --edges 2`, `delivery plan` and `delivery fill`. A manifest names both edges, and the nodes last.",
        )
        self.open_the_licence()
        edges = fleet.Fleet(self.cluster, 2)
        edges.fill()
        self._show(edges.run("delivery", "status"), most=9)
        manifest = self._manifest(1)
        names = [edge["id"] for edge in manifest.get("edges", [])]
        expect(len(names) == 2, f"the manifest names the edges {names}")
        url = fleet.media_urls(manifest)[0]
        whole = request("GET", url)[2]
        first, second = (fleet.at(edge["origin"], url) for edge in manifest["edges"])
        expect(request("GET", first)[2] == whole, f"{names[0]} has served other bytes")
        self.cluster.kill(names[0])
        began = time.monotonic()
        wait_until(lambda: edges.steering(names) == [names[1], "origin"], 30, "the dead edge is dropped")
        expect(request("GET", second)[2] == whole, f"{names[1]} has served other bytes")
        self.say(f"{names[0]} is killed; {time.monotonic() - began:.1f} s later players are steered to {names[1]}, which serves the same {len(whole):,} bytes")
        self.cluster.start(names[0])

    def open_the_licence(self):
        secret = ["--secret-file", self.cluster.directory / "token-secret"]
        for window in re.findall("[0-9a-f-]{36}", self.cluster.marquee("licence", "show", VIDEO, *secret)):
            self.cluster.marquee("licence", "remove", VIDEO, window, *secret)
        self.cluster.marquee("licence", "open", VIDEO, *secret)

    def size(self):
        self.step("what 250 million subscribers would need", "`marquee size --subscribers 250M`, from the measured cost of each request.")
        report = self.cluster.marquee("size", "--subscribers", "250M")
        self._show(report)
        expect("25M streams" in report and re.search(r"In all: \d+ machines with \d+ nodes", report), "it tells no size")

    def open_the_doors(self):
        self.step("every node serves the viewer's pages", "The trailer gets a synopsis, and a browser signs up.")
        options = ["--node", address(1), "--secret-file", self.cluster.directory / "token-secret"]
        self.cluster.marquee(
            "title", "edit", VIDEO, "--year", 2008, "--rating", "G", "--genres", "Animated,Comedy", "--popularity", 1000, "--synopsis",
            "A large and gentle rabbit wakes to a fine morning. Three rodents spoil it, and he has a plan.", *options)
        for node in (1, 2, 3):
            site = f"http://{address(node)}:8080"
            files = re.findall('(?:href|src)="(/assets/.*?)"', request("GET", site + "/")[2].decode())
            answers = [request("GET", site + file, headers={"Accept-Encoding": "gzip"}) for file in set(files)]
            expect(any(file.endswith("/app.js") for file in files) and all(status == 200 for status, _, _ in answers), f"node {node} lacks some of {files}")
        self.say(f"{len(answers)} files, {sum(len(body) for _, _, body in answers) // 1024} KiB compressed")
        status, headers, text = request("POST", f"{site}/api/v1/browser/accounts", GUEST | {"name": "Grace", "country": "GB"}, headers={"Origin": site})
        expect(status == 200 and "HttpOnly" in headers["Set-Cookie"], f"a browser that signs up is answered {status}: {text}")
        guest = json.loads(text)
        customer = billing.Customer(guest["access_token"])
        customer.give_card()
        customer.choose("standard")
        body = {"video_id": VIDEO, "profile_id": self._api(1, "GET", "/profiles", device=guest)[1]["profiles"][0]["profile_id"], "device": {"type": "web"}}
        status, manifest = self._api(1, "POST", "/playback/manifest", body, guest)
        expect(status == 200, f"somebody new cannot play it: {manifest}")
        self._api(1, "DELETE", f"/sessions/{guest['session_id']}", device=guest)
        self.say(f"{GUEST['email']} has an account and a plan, and may play the trailer")

    def leave_up(self):
        self.show(SITE)
        binary = MARQUEE.relative_to(ROOT) if MARQUEE.is_relative_to(ROOT) else MARQUEE
        token_words = f"{binary} token --user {USER} --secret-file {self.cluster.directory}/token-secret"
        print(
            f"""
Every step passed. Open this, and watch:

    {SITE}      {GUEST['email']}, password “{GUEST['password']}”; or create an account

The cluster stays up for more:
    CQL        127.0.0.1:9042, 127.0.0.2:9042, 127.0.0.3:9042
               .tools/venv/bin/cqlsh 127.0.0.1 -k marquee
               SELECT video_id, title, duration_ms FROM videos;
    the API    http://127.0.0.1:8080/api/v1/openapi.json
               a token: {token_words}
    metrics    http://127.0.0.1:10000/metrics
    ring       {binary} ring
    break it   {binary} cluster kill 2 --directory {self.cluster.directory}
""",
            flush=True,
        )
        try:
            input("Press Enter to stop it. ")
        except EOFError:
            print("(no terminal: Ctrl-C or SIGTERM stops it)", flush=True)
            signal.pause()


def check_media_words(clip, manifests):
    """What Tools/check-media takes: the source and the two manifests."""
    return ["--source", str(clip), "--dash", manifests["dash"], "--hls", manifests["hls"], "--min-rungs", str(MIN_RUNGS)]


def ports_in_use():
    """Addresses of the cluster that somebody listens on already."""
    import socket

    taken = []
    nodes = [(address(node), (9042, 8080, 7000, 10000)) for node in (1, 2, 3)]
    for host, ports in nodes + [(fleet.edge_address(name), (fleet.PORT, 10001)) for name in ("edge-1", "edge-2")]:
        for port in ports:
            with socket.socket() as probe:
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                try:
                    probe.bind((host, port))
                except OSError:
                    taken.append(f"{host}:{port}")
    return taken


def stop(_number, _frame):
    raise Stopped


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--catalog", help="films to import, a JSON object a line, also packed by zstd")
    parser.add_argument("--directory", help="where the cluster's files go (default: a new folder, removed at the end)")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGINT, stop)
    taken = ports_in_use()
    if taken:
        print(f"demo: {', '.join(taken)} already in use. Stop the program that listens there.", file=sys.stderr)
        return 1
    directory = Path(arguments.directory or tempfile.mkdtemp(prefix="marquee-demo-"))
    letters = directory / "letters"
    letters.mkdir(parents=True, exist_ok=True)
    cluster = Cluster(directory / "cluster", configuration=f"canary: true\nmail: {{url: 'file:{letters}', from: marquee@example.org}}\n{billing.CONFIGURATION}")
    demo = Demo(cluster, letters, arguments.check, arguments.catalog)
    status, is_failed = 1, True
    try:
        demo.run()
        status, is_failed = 0, False
        if arguments.check:
            print(f"\ndemo: all {demo.steps} steps passed", flush=True)
        else:
            demo.leave_up()
    except StepFailed as failure:
        demo.progress.done()
        print(f"\ndemo: step {demo.steps} failed: {failure}", file=sys.stderr, flush=True)
        for node in (1, 2, 3):
            print(f"-- the end of node {node}'s log\n{cluster.log_tail(node)}", file=sys.stderr)
    except Stopped:
        print("\ndemo: stopped", flush=True)
        status, is_failed = (0 if status == 0 else 130), False
    finally:
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        cluster.down()
        if not arguments.directory and not is_failed:
            shutil.rmtree(directory, ignore_errors=True)
        elif is_failed:
            print(f"demo: the cluster's files are kept in {directory}", file=sys.stderr)
    return status


if __name__ == "__main__":
    sys.exit(main())
