"""What the services cost over HTTP on three nodes, with a real catalogue and 10,000 simulated viewers, for
`Tools/bench --services`. CPU is that of all nodes together, with all that they do meanwhile. Each request is measured at
full speed, where nodes handle many in a turn, and at a steady rate, where each has to wake them."""
import argparse
import collections
import datetime
import itertools
import json
import os
import random
import shutil
import sys
import tempfile
import time
import urllib.parse
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import search
import viewers
from cluster import Cluster, address, expect, request, wait_until
from http_load import Load, raw

VIEWERS, VIEWINGS, CIRCLES = 10_000, 70, 50
PLAYED = 1000
SIGNED_IN = 150
FILM_MS = 6_000_000
COUNTRIES = ["US", "GB", "DE", "BR", "JP"]
PARTS = ["frame", "search", "home", "dead", "playback", "plays", "rebuilt"]


class Bench:
    def __init__(self, cluster, films):
        self.cluster = cluster
        self.nodes = [1, 2, 3]
        self.secret = ["--secret-file", cluster.directory / "token-secret", "--node", address(1)]
        self.rng = random.Random(1)
        self.films = films
        # The most watched first, by Zipf's law.
        self.ids = self.rng.sample([film["video_id"] for film in films], len(films))
        self.weights = list(itertools.accumulate(1 / rank for rank in range(1, len(films) + 1)))
        self.people = viewers.make(cluster, COUNTRIES * (VIEWERS // len(COUNTRIES)))
        self.costs = {}
        self.missed = []

    def bar(self, what, value, most):
        if most and value > most:
            self.missed.append(f"{what}: {value:.1f}, the bar is {most}")

    def total(self, metric):
        return sum(self.cluster.metrics(node)[metric] for node in self.nodes)

    def megabytes(self, field="VmRSS"):
        """The largest node's."""
        lines = (Path(f"/proc/{self.cluster.pid(node)}/status").read_text() for node in self.nodes)
        return max(int(text.partition(f"{field}:")[2].split()[0]) for text in lines) >> 10

    def rest(self):
        """Until the nodes have done what the last load has left them."""
        def is_quiet():
            before = self.cluster.cpu_seconds(self.nodes)
            Load([(self.nodes[0], raw("GET", "/health"))] * 3, rate=1)
            return self.cluster.cpu_seconds(self.nodes) - before < 0.1

        wait_until(is_quiet, 600, "the nodes come to rest")

    def each(self, count, words):
        """Requests of one viewer after the other; each keeps to a node as long as that lives."""
        def node(number):
            return 1 + number % 3 if 1 + number % 3 in self.nodes else self.nodes[number % len(self.nodes)]

        return [(node(at % VIEWERS), raw(*words(self.people[at % VIEWERS], at))) for at in range(count)]

    def measure(self, name, requests, rate=None, max_us=None, max_p99_ms=None, **options):
        sent, cpu = self.total("marquee_peer_sent_bytes_total"), self.cluster.cpu_seconds(self.nodes)
        load = Load(requests, rate, **options)
        count = len(load.seconds)
        expect(count, f"{name}: {load.failed[:1]}")
        cost = {
            "cpu_us": round((self.cluster.cpu_seconds(self.nodes) - cpu) * 1e6 / count), "client_bytes": load.bytes // count,
            "internode_bytes": round((self.total("marquee_peer_sent_bytes_total") - sent) / count),
        }
        self.costs.setdefault(name, cost)
        print(f"{name:<24}{load.rate:>7.0f}/s {cost['cpu_us']:>6} CPU-us" + (f"   p99 {load.p99_ms():.1f} ms" if rate else "")
              + (f"   {len(load.failed)} refused: {load.failed[0][1]}" if load.failed else ""), flush=True)
        self.bar(f"{name}, CPU-us", cost["cpu_us"], max_us)
        self.bar(f"{name}, p99 in ms", load.p99_ms(), max_p99_ms)
        if rate and load.failed:
            self.missed.append(f"{name}: {len(load.failed)} requests failed")

    # What the nodes hold.

    def found(self, node):
        return self.cluster.metrics(node)["marquee_search_titles"]

    def import_films(self):
        file = self.cluster.directory / "films.ndjson"
        file.write_text("".join(json.dumps(film | {"duration_ms": FILM_MS}) + "\n" for film in self.films))
        began = time.monotonic()
        with ThreadPoolExecutor(1) as pool:
            importing = pool.submit(self.cluster.marquee, "import", file, *self.secret)
            # The first takes the titles, the second is one of those that keep them.
            for node in (1, 2):
                wait_until(lambda: self.found(3) > len(self.films) * node // 4 or importing.done(), 60, "titles arrive")
                self.cluster.kill(node)
                self.cluster.start(node)
            importing.result()
        ended = time.monotonic()
        wait_until(lambda: all(self.found(node) == len(self.films) for node in self.nodes), 60, "all are found")
        lag = time.monotonic() - ended
        print(f"{len(self.films):,} films imported in {ended - began:.1f} s while two nodes were killed, and found by every node {lag:.1f} s later", flush=True)
        self.bar("import, seconds", ended - began, 60)
        self.bar("found after an import, seconds", lag, 2)

    def write_viewings(self):
        """Half of what somebody has watched is what all like, half what his circle does."""
        now = int(time.time() * 1000)
        rows = []
        for number, one in enumerate(self.people):
            ranks = self.rng.choices(range(len(self.ids)), cum_weights=self.weights, k=2 * VIEWINGS)
            shift = number % CIRCLES * len(self.ids) // CIRCLES
            ids = list(dict.fromkeys(self.ids[(rank + shift * (at % 2)) % len(self.ids)] for at, rank in enumerate(ranks)))
            rows.append([(one.id, id, now - (1 + at) * 86_400_000, FILM_MS // 2, at % 10 > 0) for at, id in enumerate(ids[:VIEWINGS])])
        hosts = {line["host_id"] for line in json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]}
        # Only titles with video are recommended.
        viewers.insert(
            ("INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES (?, 'm.mpd', 'm.m3u8', ?)",
             ([(id, hosts)] for id in self.ids)),
            ("INSERT INTO marquee.bookmarks (profile_id, video_id, updated_at, position_ms, completed) VALUES (?, ?, ?, ?, ?)", rows),
            ("INSERT INTO marquee.viewing_history (profile_id, video_id, watched_at, progress_ms, completed) VALUES (?, ?, ?, ?, ?)", rows),
        )

    def train(self):
        began, cpu = time.monotonic(), self.cluster.cpu_seconds(self.nodes)
        print(self.cluster.marquee("recommend", "train", *self.secret, seconds=900), end="")
        print(f"read, trained and published in {time.monotonic() - began:.0f} s and {self.cluster.cpu_seconds(self.nodes) - cpu:.0f} CPU-s; a node had at most {self.megabytes('VmHWM')} MiB", flush=True)
        self.bar("training, seconds", time.monotonic() - began, 300)
        self.bar("training, MiB", self.megabytes("VmHWM"), 1536)

    def disk_bytes(self):
        sizes = self.cluster.metrics(1)

        def size(*tables):
            return int(sum(sizes[f'marquee_table_size_bytes{{keyspace="marquee",table="{table}"}}'] for table in tables))

        return {
            "viewing": size("bookmarks", "viewing_history") // (VIEWERS * VIEWINGS),
            "title": size("videos", "publications", "title_versions") // len(self.films),
        }

    def event_bytes(self):
        """The part `playback` has sent ten for each viewer."""
        self.cluster.marquee("compact", "marquee", "playback_events", *self.secret)
        return int(self.cluster.metrics(1)['marquee_table_size_bytes{keyspace="marquee",table="playback_events"}']) // (10 * VIEWERS)

    # The parts.

    def frame(self):
        # It names no profile: its token is checked, and a small problem answered, without the store.
        self.measure("frame", self.each(100_000, lambda one, at: ("GET", "/api/v1/titles", None, one.token)), max_us=60, good=b"400")
        self.measure("profiles", self.each(100_000, lambda one, at: ("GET", "/api/v1/profiles", None, one.token)))
        self.measure("sessions", self.each(50_000, lambda one, at: ("GET", "/api/v1/sessions", None, one.token)))
        self.measure("steering", self.each(100_000, lambda one, at: ("GET", "/api/v1/steering?edges=a,b,c")))
        self.refreshes()

    def refreshes(self):
        tokens = {}

        def keep(number, body):
            tokens[number % SIGNED_IN] = json.loads(body)["refresh_token"]

        def post(at, path, body):
            return 1 + at % 3, raw("POST", f"/api/v1/{path}", body)

        sign_ups = [post(at, "accounts", {"email": f"{at}@example.org", "password": "analytical engine"}) for at in range(SIGNED_IN)]
        expect(not Load(sign_ups, 5, keep).failed, "a sign-up failed")
        # At a rate, so that each token has been answered before its next turn, and below the nodes' limit for a client.
        refreshes = (post(at, "sessions/refresh", {"refresh_token": tokens[at % SIGNED_IN]}) for at in range(20 * SIGNED_IN))
        self.measure("refresh", refreshes, 240, answered=keep)

    def searches(self, count):
        def words(one, at):
            kind = list(search.BARS)[at % len(search.BARS)]
            asked = {}
            while not asked.get("text"):
                asked = search.query(kind, {"cast": [], "synopsis": ""} | self.rng.choice(self.films), self.rng)
            return one.words("GET", f"titles?q={urllib.parse.quote(asked['text'])}" + "&facets=true" * (kind == "facets"))

        return self.each(count, words)

    def search(self):
        self.measure("search", self.searches(20_000), max_us=500)
        self.measure("search", self.searches(4500), 300, max_p99_ms=10)

    def homes(self, count):
        return self.each(count, lambda one, at: one.words("GET", "home"))

    def home(self):
        self.measure("home_cold", self.homes(VIEWERS), 300, max_p99_ms=15)
        self.measure("home", self.homes(2 * VIEWERS), max_us=400)
        self.measure("home", self.homes(4500), 300, max_p99_ms=15)

    def manifests(self, count):
        return self.each(count, lambda one, at: one.words("POST", "playback/manifest", {"video_id": self.ids[at % PLAYED], "device": {"type": "web"}}))

    def playback(self):
        sessions = collections.defaultdict(lambda: str(uuid.uuid1()))
        self.measure("manifest", self.manifests(VIEWERS), answered=lambda at, body: sessions.update({at: json.loads(body)["playback_session_id"]}))
        self.measure("renewal", self.each(VIEWERS, lambda one, at: ("PUT", f"/api/v1/streams/{sessions[at]}", None, one.token)))
        # Each skips some seconds at first, so that they do not all write their histories together.
        reports = self.each(35 * VIEWERS, lambda one, at: one.words("PUT", "playback/position", {
            "video_id": self.ids[at % PLAYED], "playback_session_id": sessions[at % VIEWERS],
            "position_ms": at // VIEWERS * 10_000 + (at % VIEWERS % 30 * 10_000 if at >= VIEWERS else 0)}))
        self.measure("position, the first", reports[:VIEWERS])
        self.measure("position", reports[VIEWERS:32 * VIEWERS], max_us=120)
        self.measure("position", reports[32 * VIEWERS:], VIEWERS / 10)
        self.measure("events", self.each(5 * VIEWERS, lambda one, at: one.words("POST", "playback/events", viewers.events(self.ids[at % PLAYED], "heartbeat"))))
        self.heartbeats(sessions)

    def heartbeats(self, sessions):
        """Five minutes of each stream, so that each writes its history once."""
        leases = {}

        def beat(one, at, step):
            events = viewers.events(self.ids[at % PLAYED], "heartbeat") if step % 3 == 0 else {}
            return one.words("PUT", "playback/heartbeat", events | {
                "video_id": self.ids[at % PLAYED], "playback_session_id": sessions[at], "position_ms": step * 20_000,
                "lease": leases.get(at)})

        def beats(steps):
            for step in steps:
                yield from self.each(VIEWERS, lambda one, at, step=step: beat(one, at, step))

        def keep(number, body):
            leases[number % VIEWERS] = json.loads(body)["lease"]

        self.measure("heartbeat, the first", beats([1]), answered=keep)
        self.measure("heartbeat", beats(range(2, 17)), answered=keep)

    def answers(self, asked, node):
        bodies = {}
        Load([(node, words) for _, words in asked], 300, bodies.__setitem__)
        return bodies

    def dead(self):
        asked = self.searches(500)
        before = self.answers(asked, 1)
        self.cluster.kill(3)
        self.nodes = [1, 2]
        expect(self.answers(asked, 1) == before, "searches find something else with a node dead")
        self.measure("search, a node dead", self.searches(4500), 300, max_p99_ms=10)
        self.measure("home, a node dead", self.homes(4500), 300, max_p99_ms=15)
        self.measure("manifest, a node dead", self.manifests(1500), 100, max_p99_ms=15)
        self.cluster.start(3)
        self.nodes = [1, 2, 3]

    def rebuilt(self):
        """No index is on disk: a node that is killed has lost it, and one whose folder is gone also what it was made of."""
        asked = self.searches(500)
        before = self.answers(asked, 3)
        expect(len(before) == len(asked), "some searches were refused")
        for lost in ("its index", "its disk"):
            self.cluster.kill(3)
            began = time.monotonic()
            if lost == "its disk":
                shutil.rmtree(self.cluster.directory / "node-3" / "data")
            with ThreadPoolExecutor(1) as pool:
                starting = pool.submit(self.cluster.start if lost == "its index" else self.cluster.replace, 3)
                expect(self.answers(asked, 2) == before, f"searches find something else while a node has lost {lost}")
                starting.result()
            wait_until(lambda: self.found(3) == len(self.films), 300, "the index is rebuilt")
            took = time.monotonic() - began
            expect(self.answers(asked, 3) == before, f"searches find something else on a node that had lost {lost}")
            print(f"a node that had lost {lost} answers {len(before)} searches as before after {took:.0f} s", flush=True)

    def plays(self):
        """A million in five countries where nothing was played before; what is not answered is sent again."""
        countries = ["FR", "IN", "MX", "KR", "NG"]
        people = viewers.make(self.cluster, [None] * VIEWERS + countries * 10_000)[VIEWERS:]
        exact = {country: collections.Counter() for country in countries}
        hour = int(time.time()) // 3600
        finished = {"playback_session_id": str(uuid.uuid1()), "position_ms": 0, "completed": True}

        def requests():
            for number, one in enumerate(people):
                if number == len(people) // 2:
                    self.cluster.kill(2)
                elif number == len(people) * 11 // 20:
                    self.cluster.start(2)
                ranks = list(dict.fromkeys(self.rng.choices(range(len(self.ids)), cum_weights=self.weights, k=60)))[:20]
                for rank in ranks:
                    id = self.ids[(rank + 3 * countries.index(one.country)) % len(self.ids)]
                    exact[one.country][id] += 1
                    yield 1 + number % 3, raw(*one.words("PUT", "playback/position", finished | {"video_id": id}))

        before = self.megabytes()
        failed, again = Load(requests()).failed, 0
        for _ in range(20):
            again += len(failed)
            failed = Load([(1 + at % 3, words) for at, (words, _) in enumerate(failed)], 3000).failed
        expect(not failed, f"plays are refused: {failed[:1]}")
        print(f"{sum(counts.total() for counts in exact.values()):,} plays, {again:,} sent again; a node had {before} MiB and has {self.megabytes()}", flush=True)
        token = self.cluster.token(people[0].id, "operations")
        for country, counts in exact.items():
            def within():
                top = json.loads(request("GET", f"http://{address(2)}:10000/charts/{country}", token=token)[2])["top"]
                decay = 2 ** ((hour - int(time.time()) // 3600) / 48)
                return top and all(abs(one["plays"] - counts[one["video_id"]] * decay) <= one["margin"] for one in top[:20]) and top[:10]

            top = wait_until(within, 180, f"{country}'s chart is within its margins")
            shared = {one["video_id"] for one in top} & {id for id, _ in counts.most_common(10)}
            worst = max(abs(one["plays"] / counts[one["video_id"]] - 1) for one in top)
            print(f"{country}: {len(shared)} of the true top 10; at most {worst:.1%} off, the tenth's margin is {top[9]['margin'] / top[9]['plays']:.0%}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--catalog", required=True)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--output", help="the costs, as `marquee size --costs` takes them")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        cluster = Cluster(Path(directory) / "cluster")
        try:
            cluster.up()
            cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
            bench = Bench(cluster, viewers.films(arguments.catalog))
            bench.import_films()
            if {"home", "playback", "dead"} & set(arguments.only):
                bench.write_viewings()
                bench.train()
            disk = bench.disk_bytes()
            for part in arguments.only:
                bench.rest()
                getattr(bench, part)()
            if "playback" in arguments.only:
                disk["event"] = bench.event_bytes()
        finally:
            cluster.down()
    if arguments.output:
        costs = {name: cost for name, cost in bench.costs.items() if "," not in name}
        machine = f"three nodes and their load on {len(os.sched_getaffinity(0))} cores"
        Path(arguments.output).write_text(json.dumps(
            {"date": str(datetime.date.today()), "machine": machine, "operations": costs, "disk_bytes": disk}, indent=2) + "\n")
    print("\n".join(f"missed: {text}" for text in bench.missed) or "all bars hold")
    return 1 if bench.missed else 0


if __name__ == "__main__":
    sys.exit(main())
