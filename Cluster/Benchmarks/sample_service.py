"""A running service with a generated catalogue, and viewers who have used it."""

import hashlib
import json
import random
import re
import time
import uuid
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Any

import cluster as harness
import library
import steady_inserts
import viewers
from api_client import Client
from cluster import Cluster, address, expect, request, wait_until
from metering import Meter

GENRES = ["Drama", "Comedy", "Crime", "Family", "Documentary", "Adventure", "Romance", "War"]
WORDS = ["night", "river", "stranger", "harbour", "winter", "garden", "silver", "island", "letter", "summer", "storm"]
# The title that is really encoded, and a series and a trailer that share its files.
FEATURE = "feature"
SERIES = "series"
TRAILER = "trailer"
SEASON_EPISODES = 25
CLIP_SECONDS = 20
FILM_MS = 6_000_000
HOUR_MS = 3_600_000
# A batch over several partitions may have 50 KiB.
BATCH_ROWS = 40
# A busy machine must not fail the setup.
CONFIGURATION = "billing: {provider: test}\ntimeouts: {write_ms: 10000}\n"
Row = tuple[Any, ...]


def film(number: int) -> dict[str, Any]:
    words = [WORDS[number // divisor % len(WORDS)] for divisor in (1, len(WORDS))]
    return {
        "video_id": f"f{number}",
        "title": f"{' '.join(words).title()} {number}",
        "release_year": 1950 + number % 70,
        "maturity_rating": "PG",
        "genres": [GENRES[number % len(GENRES)]],
        "cast": [f"Actor {(number + 97 * part) % 1000}" for part in range(6)],
        "synopsis": "A stranger comes to town, and nothing stays as it was. " * 6,
        "duration_ms": FILM_MS,
        "popularity": number % 1000,
    }


def episode_id(series_id: str, number: int) -> str:
    return f"{series_id}-e{number}"


def as_series(title: dict[str, Any], episodes: int) -> dict[str, Any]:
    listed = [
        {
            "episode_id": episode_id(title["video_id"], number),
            "season_number": 1 + number // SEASON_EPISODES,
            "episode_number": 1 + number % SEASON_EPISODES,
            "title": f"Part {number}",
            "synopsis": "A stranger comes to town. " * 6,
        }
        for number in range(episodes)
    ]
    return title | {"type": "series", "episodes": listed}


def batches(rows: Iterable[Row]) -> Iterator[list[Row]]:
    remaining = iter(rows)
    while batch := list(islice(remaining, BATCH_ROWS)):
        yield batch


@dataclass(frozen=True)
class History:
    viewings: int
    listed: int
    ratings: int


class Service:
    """Several can run side by side. The harness addresses the one that was selected last."""

    def __init__(self, cluster: Cluster, binary: Path, network: str) -> None:
        self.cluster = cluster
        self.binary = binary
        self.network = network
        self.hosts = [f"{network}.{node}" for node in range(1, cluster.nodes + 1)]
        self.meter = Meter({})
        self.secret = b""

    def select(self) -> None:
        harness.MARQUEE = self.binary
        harness.NETWORK = self.network

    def start(self) -> None:
        self.select()
        self.cluster.up()
        self.operate("schema", "apply")
        self.secret = (self.cluster.directory / "token-secret").read_bytes().strip()
        self.find_processes()

    def find_processes(self) -> None:
        self.meter = Meter({host: self.cluster.pid(node) for node, host in enumerate(self.hosts, 1)})

    def restart(self, titles: int) -> None:
        """Nodes read a catalogue faster at their start than they follow as many writes by CQL."""
        self.select()
        self.cluster.down()
        self.cluster.up()
        self.find_processes()
        for node in range(1, self.cluster.nodes + 1):

            def has_titles(node: int = node) -> bool:
                time.sleep(0.5)
                return bool(self.cluster.metrics(node)["marquee_search_titles"] >= titles)

            wait_until(has_titles, 300, f"node {node} has the catalogue")
        # A token that is older than a node's copy of the sign-out list would cost a read in every request.
        time.sleep(2)

    def operate(self, *words: object) -> str:
        """Runs a command."""
        self.select()
        connection = ["--node", self.hosts[0], "--secret-file", self.cluster.directory / "token-secret"]
        return str(self.cluster.marquee(*words, *connection, seconds=900))

    def staff_token(self, *scopes: str) -> str:
        return str(self.cluster.token(uuid.uuid4(), *scopes))

    def token(self, user_id: object, session_id: object) -> str:
        """A device's access token that outlasts the run."""
        return self.session_token(user_id, session_id, aud="marquee")

    def refresh_token(self, user_id: object, session_id: object) -> str:
        """A device's first one."""
        return self.session_token(user_id, session_id, aud="marquee-refresh", jti="1")

    def session_token(self, user_id: object, session_id: object, **more: str) -> str:
        now = int(time.time())
        claims = {"sub": str(user_id), "sid": str(session_id), "iat": now, "exp": now + 86_400}
        return str(viewers.signed(claims | more, self.secret))

    def insert(self, statement: str, rows: Iterable[Row]) -> None:
        self.select()
        viewers.insert((statement, batches(rows)))

    def import_titles(self, titles: Iterable[dict[str, Any]]) -> None:
        file = self.cluster.directory / "titles.ndjson"
        file.write_text("".join(json.dumps(title) + "\n" for title in titles))
        self.operate("import", file)

    def mark_encoded(self, video_ids: Iterable[str]) -> None:
        """They are then offered and can be started, but have no files."""
        ring = json.loads(request("GET", f"http://{self.hosts[0]}:10000/ring")[2])
        holders = {node["host_id"] for node in ring["nodes"]}
        self.insert(
            "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders)"
            f" VALUES (?, 'm.mpd', 'm.m3u8', {FILM_MS}, {holders})",
            ((video_id,) for video_id in video_ids),
        )

    def publish(self, films: int, episodes: int, minutes: int) -> None:
        """Films f0, f1 and so on, the feature with a poster and a licence, and the series."""
        row = self.encode_feature(minutes)
        video_ids = [FEATURE] + [episode_id(SERIES, number) for number in range(episodes)]
        copies = [row | {"video_id": video_id} for video_id in video_ids]
        copies.append(row | {"video_id": TRAILER, "duration_ms": 60_000})
        viewers.insert(("INSERT INTO marquee.encodes JSON ? DEFAULT UNSET", ([(json.dumps(one),)] for one in copies)))
        self.mark_encoded(f"f{number}" for number in range(films))
        feature = film(0) | {"video_id": FEATURE, "duration_ms": minutes * 60_000, "trailer_id": TRAILER}
        trailer = {"video_id": TRAILER, "title": "Trailer", "state": "draft"}
        series = as_series(film(1) | {"video_id": SERIES}, episodes)
        self.import_titles([*map(film, range(films)), trailer, feature, series])
        for video_id in (FEATURE, SERIES):
            self.operate("licence", "add", video_id, "--from", "2020-01-01")
        poster = library.ffmpeg("-f", "lavfi", "-i", "testsrc2=s=640x960", "-frames:v", 1, "-f", "mjpeg", "-")
        url = f"http://{self.hosts[0]}:8080/api/v1/catalog/{FEATURE}/artwork/poster"
        status, _, text = request("PUT", url, poster, self.staff_token("content"), {"Content-Type": "image/jpeg"}, 120)
        expect(status < 300, f"the poster is refused: {text!r}")

    def encode_feature(self, minutes: int) -> dict[str, Any]:
        """Returns the encode's row. Only a clip is encoded; its playlists and thumbnail index are repeated."""
        source = self.cluster.directory / "feature.mp4"
        library.ffmpeg("-f", "lavfi", "-i", f"testsrc2=s=128x72:r=1:d={CLIP_SECONDS}", source)
        self.operate("encode", source, "--video-id", FEATURE, "--profile", "fixed_ladder", "--preset", "veryfast")
        driver, session = steady_inserts.connect([address(1)], "QUORUM")
        try:
            row = json.loads(
                session.execute(f"SELECT JSON * FROM marquee.encodes WHERE video_id = '{FEATURE}'").one()[0]
            )
        finally:
            driver.shutdown()
        times = minutes * 60 // CLIP_SECONDS

        def repeat(name: str, first_entry: str, end: str = "") -> str:
            def change(text: str) -> str:
                start = text.index(first_entry)
                return text[:start] + text[start:].removesuffix(end) * times + end

            return self.rewrite_file(name, change)

        def name_longer_playlists(text: str) -> str:
            return re.sub(r"\w{64}\.m3u8", lambda name: repeat(name[0], "#EXTINF", "#EXT-X-ENDLIST\n"), text)

        return dict(
            row,
            duration_ms=minutes * 60_000,
            hls_path=self.rewrite_file(row["hls_path"], name_longer_playlists),
            trick_play_path=repeat(row["trick_play_path"], "\n00:"),
        )

    def rewrite_file(self, name: str, change: Callable[[str], str]) -> str:
        """Puts a changed copy beside each copy of a published file, and returns its name."""
        copies = list(self.cluster.directory.glob(f"node-*/data/media/*/{name}"))
        content = change(copies[0].read_text()).encode()
        changed = hashlib.sha256(content).hexdigest() + copies[0].suffix
        for copy in copies:
            copy.with_name(changed).write_bytes(content)
        return changed

    def add_devices(self, sessions: Iterable[tuple[uuid.UUID, uuid.UUID]]) -> None:
        """Each is an account's ID and a session's."""
        self.insert(
            "INSERT INTO marquee_strong.accounts (user_id, kind, id, device, turn, created_at, used_at)"
            " VALUES (?, 'session', ?, 'TV', 1, toTimestamp(now()), toTimestamp(now()))",
            sessions,
        )

    def add_viewers(self, countries: list[str]) -> list[Client]:
        """Signed-in subscribers, who are spread over the nodes. An account, its profile and its session share an ID."""
        self.select()
        ids = [viewer.id for viewer in viewers.make(self.cluster, countries)]
        self.add_devices((one, one) for one in ids)
        return [
            Client(number, self.hosts[number % len(self.hosts)], one, self.token(one, one))
            for number, one in enumerate(ids)
        ]

    def add_histories(self, clients: Sequence[Client], history: History, films: int) -> None:
        """A tenth of the viewings are unfinished. The last two films are in no history."""
        now = int(time.time() * 1000)
        viewings: list[Row] = []
        listed: list[Row] = []
        ratings: list[Row] = []
        for client in clients:
            rng = random.Random(client.number)
            seen = [f"f{number}" for number in rng.sample(range(films - 2), history.viewings)]
            for age, video_id in enumerate(seen, 1):
                viewings.append((client.profile_id, video_id, now - age * HOUR_MS, None, FILM_MS // 2, age % 10 > 0))
            for age, number in enumerate(rng.sample(range(films - 2), history.listed), 1):
                listed.append((client.profile_id, now - age * HOUR_MS, f"f{number}"))
            for video_id in rng.sample(seen, history.ratings):
                ratings.append((client.profile_id, video_id, "up" if rng.random() < 0.8 else "down"))
        self.add_viewings(viewings, viewings)
        self.insert("INSERT INTO marquee.my_list (profile_id, added_at, video_id) VALUES (?, ?, ?)", listed)
        self.insert("INSERT INTO marquee.title_marks (profile_id, video_id, thumb) VALUES (?, ?, ?)", ratings)

    def add_viewings(self, history: list[Row], bookmarks: list[Row]) -> None:
        insert = (
            "INSERT INTO marquee.{} (profile_id, video_id, {}, episode_id, {}, completed) VALUES (?, ?, ?, ?, ?, ?)"
        )
        self.insert(insert.format("viewing_history", "watched_at", "progress_ms"), history)
        self.insert(insert.format("bookmarks", "updated_at", "position_ms"), bookmarks)

    def add_watched_episodes(self, clients: Sequence[Client], count: int) -> None:
        """The last of them is reported through the API, which writes whatever else the release keeps."""
        now = int(time.time() * 1000)
        watched = [(client.profile_id, number) for client in clients for number in range(count - 1)]
        self.insert(
            "INSERT INTO marquee.episode_positions (profile_id, series_id, episode_id, position_ms, is_watched)"
            " VALUES (?, ?, ?, 0, true)",
            ((profile_id, SERIES, episode_id(SERIES, number)) for profile_id, number in watched),
        )
        history = [
            (profile_id, SERIES, now - (count - number) * HOUR_MS, episode_id(SERIES, number), 0, True)
            for profile_id, number in watched
        ]
        self.add_viewings(history, [])
        for client in clients:
            client.reconnect()
            client.watch(episode_id(SERIES, count - 1))


@contextmanager
def running(
    directory: Path, binary: Path, network: str = "127.0.1", nodes: int = 3, configuration: str = "", listen: str = ""
) -> Iterator[Service]:
    service = Service(Cluster(directory, nodes, CONFIGURATION + configuration, listen), binary, network)
    try:
        service.start()
        yield service
    finally:
        service.select()
        service.cluster.down()
