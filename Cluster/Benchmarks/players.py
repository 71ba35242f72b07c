"""Signed-in players at the real pace: a heartbeat every 20 seconds with a position, and every third with an event."""

import json
import math
import time
import uuid
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import viewers
from cluster import expect
from http_load import raw
from paced_client import PacedClient, Request, Results
from sample_service import Service

HEARTBEAT_SECONDS = 20
# A start costs many heartbeats, and two cores take no more than this beside the streams that play.
STARTS_PER_SECOND = 100
# An access token lasts five minutes, and serves heartbeats for an hour more.
REFRESH_SECONDS = 3900


@dataclass(slots=True)
class Player:
    """Its account, its profile and its session share an ID."""

    number: int
    id: uuid.UUID
    video_id: str
    secret: bytes
    stream_id: str = ""
    lease: str | None = None
    heartbeats: int = 0
    expired_token: str = ""

    def token(self, seconds_left: int, audience: str = "marquee", **more: str) -> str:
        now = int(time.time())
        claims = {"sub": str(self.id), "sid": str(self.id), "aud": audience, "exp": now + seconds_left}
        return str(viewers.signed(claims | {"iat": now + min(0, seconds_left)} | more, self.secret))

    def manifest(self, host: str, due: float) -> Request:
        body = {"profile_id": str(self.id), "video_id": self.video_id, "device": {"type": "web"}}
        return Request(host, raw("POST", "/api/v1/playback/manifest", body, self.token(300)), due, self.keep_stream)

    def keep_stream(self, body: bytes) -> None:
        self.stream_id = json.loads(body)["playback_session_id"]

    def heartbeat(self, host: str, due: float, is_last: bool = False) -> Request:
        self.heartbeats += 1
        body: dict[str, Any] = {
            "profile_id": str(self.id),
            "video_id": self.video_id,
            "playback_session_id": self.stream_id,
            "position_ms": self.heartbeats * HEARTBEAT_SECONDS * 1000,
            "lease": self.lease,
        }
        if is_last:
            body["is_last"] = True
        if (self.number + self.heartbeats) % 3 == 0:
            played = {"kind": "heartbeat", "duration_ms": 3 * HEARTBEAT_SECONDS * 1000, "bitrate": 5000}
            body["events"] = [played | {"sequence": self.heartbeats, "at_ms": int(time.time() * 1000)}]
            body["device_type"] = "web"
        # Twelve in thirteen of a real player's heartbeats have an expired token.
        if self.lease and not self.expired_token:
            self.expired_token = self.token(-1)
        token = self.expired_token or self.token(300)
        return Request(host, raw("PUT", "/api/v1/playback/heartbeat", body, token), due, self.keep_lease)

    def keep_lease(self, body: bytes) -> str | None:
        answer = json.loads(body)
        self.lease = answer["lease"]
        problem = answer.get("position_problem") or answer.get("events_problem")
        return str(problem) if problem else None


def add_players(service: Service, count: int, titles: Sequence[str]) -> list[Player]:
    ids = [uuid.uuid4() for _ in range(count)]
    pairs = [(one, one) for one in ids]
    service.insert(
        "INSERT INTO marquee.users (user_id, subscription, country) VALUES (?, 'premium', 'US')", zip(ids, strict=True)
    )
    service.insert("INSERT INTO marquee.profiles (user_id, profile_id, name) VALUES (?, ?, 'Ada')", pairs)
    service.add_devices(pairs)
    return [Player(number, one, titles[number % len(titles)], service.secret) for number, one in enumerate(ids)]


class Playback:
    """The players' turns are spread evenly over the 20 seconds, and their starts over `start_seconds`."""

    def __init__(
        self,
        players: list[Player],
        hosts: list[str],
        client: PacedClient,
        is_round_robin: bool,
        starts_per_second: int = STARTS_PER_SECOND,
    ) -> None:
        self.players = players
        self.hosts = hosts
        self.client = client
        self.is_round_robin = is_round_robin
        self.start_rounds = math.ceil(len(players) / starts_per_second / HEARTBEAT_SECONDS)
        self.start_seconds = self.start_rounds * HEARTBEAT_SECONDS
        self.is_stopped = False

    def play(self) -> None:
        began = time.monotonic()
        turn = 0
        while not self.is_stopped:
            due = began + turn * HEARTBEAT_SECONDS / len(self.players)
            self.client.wait(due)
            round_number, number = divmod(turn, len(self.players))
            turn += 1
            player = self.players[number]
            host = self.hosts[(number + round_number * self.is_round_robin) % len(self.hosts)]
            if player.stream_id:
                self.client.send(player.heartbeat(host, due))
            elif round_number >= number // len(self.hosts) % self.start_rounds:
                self.client.send(player.manifest(host, due))
        self.client.finish()

    @contextmanager
    def running(self) -> Iterator[Callable[[float], None]]:
        """Plays on a thread. Yields a function that sleeps, and fails as soon as that thread does."""
        with ThreadPoolExecutor(1) as pool:
            playing = pool.submit(self.play)

            def sleep(seconds: float) -> None:
                try:
                    playing.result(max(0, seconds))
                except TimeoutError:
                    return

            try:
                yield sleep
            finally:
                self.is_stopped = True


def expect_no_failures(what: str, results: Results) -> None:
    expect(
        not results.failures, f"{what}: {len(results.failures)} requests failed, the first with {results.failures[:1]}"
    )
