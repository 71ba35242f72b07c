"""Scripted viewers that play, browse and sign in over HTTPS, with the web app's timeouts and retries."""

import json
import random
import re
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from http.client import HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import urljoin, urlsplit

from account_client import PASSWORD

SEGMENT_SECONDS = 4
SEGMENT_BYTES = 4000
# A third of the web app's, so that the buffer cannot hide a fault of half a minute.
BUFFER_SECONDS = 20
HEARTBEAT_SECONDS = 20
NEW_FILM_CHANCE = 0.2
# The timeout of each try, from frame/api.js, player/link.js and frame/session.js.
API_TRIES = (5.0, 7.0, 9.0, 11.0)
MEDIA_TRIES = (2.5, 5.0, 10.0, 10.0, 10.0)
REFRESH_TRIES = (15.0, 15.0, 15.0)
SIGN_IN_TRIES = (15.0,)


class RequestFailed(Exception):
    pass


@dataclass
class Action:
    name: str
    began: float
    seconds: float
    failure: str


class Audience:
    """`actions` and `stalls` grow while it watches."""

    def __init__(self, site: str, films: list[str], count: int) -> None:
        self.host = urlsplit(site).netloc
        self.films = films
        self.tls = ssl.create_default_context()
        self.links: dict[int, HTTPSConnection] = {}
        self.is_over = threading.Event()
        self.actions: list[Action] = []
        self.stalls: list[float] = []
        self.viewers = [ScriptedViewer(self, number) for number in range(count)]

    def send(self, method: str, path: str, body: object, headers: dict[str, str], tries: tuple[float, ...]) -> bytes:
        """Each thread keeps one connection."""
        link = self.links.setdefault(threading.get_ident(), HTTPSConnection(self.host, context=self.tls))
        data = None if body is None else json.dumps(body)
        outcomes = []
        for seconds in tries:
            try:
                link.timeout = seconds
                link.request(method, path, data, {"Content-Type": "application/json", **headers})
                link.sock.settimeout(seconds)
                response = link.getresponse()
                content = response.read()
                if response.status < 300:
                    return content
                outcomes.append(f"{response.status} {content[:250]!r}")
                if response.status < 500 and response.status != 429:
                    break
            except (OSError, HTTPException) as error:
                link.close()
                outcomes.append(repr(error))
            time.sleep(0.4)
        raise RequestFailed(outcomes[-1])

    def attempt(self, action: Callable[[], None]) -> None:
        began = time.monotonic()
        failure = ""
        try:
            action()
        except RequestFailed as error:
            failure = str(error)
        self.actions.append(Action(action.__name__, began, time.monotonic() - began, failure))

    def repeat(self, seconds: float, choose: Callable[[], Callable[[], None]]) -> None:
        wait = random.uniform(0, seconds)
        while not self.is_over.wait(wait):
            self.attempt(choose())
            wait = seconds

    def sign_in(self) -> None:
        self.send("POST", "/api/v1/sessions", random.choice(self.viewers).login, {}, SIGN_IN_TRIES)

    @contextmanager
    def watching(self) -> Iterator[None]:
        with ThreadPoolExecutor(3 * len(self.viewers) + 1) as pool:
            try:
                tasks = [pool.submit(self.repeat, 3, lambda: self.sign_in)]
                for viewer in self.viewers:
                    viewer.start()
                    tasks.append(pool.submit(viewer.play))
                    tasks.append(pool.submit(self.repeat, HEARTBEAT_SECONDS, viewer.player_action))
                    tasks.append(pool.submit(self.repeat, 15, viewer.page_action))
                yield
            finally:
                self.is_over.set()
        for task in tasks:
            task.result()


class ScriptedViewer:
    def __init__(self, audience: Audience, number: int) -> None:
        self.audience = audience
        self.login = {"email": f"viewer{number}@example.org", "password": PASSWORD}
        self.tokens = json.loads(audience.send("POST", "/api/v1/accounts", self.login, {}, API_TRIES))
        self.refreshing = threading.Lock()
        self.profile = self.ask("GET", "profiles")["profiles"][0]["profile_id"]

    def ask(self, method: str, path: str, body: object = None, may_refresh: bool = True) -> Any:
        headers = {"Authorization": f"Bearer {self.tokens['access_token']}"}
        try:
            return json.loads(self.audience.send(method, f"/api/v1/{path}", body, headers, API_TRIES))
        except RequestFailed as error:
            if not (may_refresh and str(error).startswith("401")):
                raise
        self.refresh()
        return self.ask(method, path, body, may_refresh=False)

    def page_action(self) -> Callable[[], None]:
        return self.refresh if random.random() < 0.2 else self.browse

    def player_action(self) -> Callable[[], None]:
        return self.start if random.random() < NEW_FILM_CHANCE else self.heartbeat

    def refresh(self) -> None:
        with self.refreshing:
            body = {"refresh_token": self.tokens["refresh_token"]}
            self.tokens = json.loads(self.audience.send("POST", "/api/v1/sessions/refresh", body, {}, REFRESH_TRIES))

    def browse(self) -> None:
        film = random.choice(self.audience.films)
        page = random.choice(["home?", f"titles/{film}?", f"titles?q={film}&"])
        self.ask("GET", f"{page}profile_id={self.profile}")

    def start(self) -> None:
        names = {"video_id": random.choice(self.audience.films), "profile_id": self.profile}
        manifest = self.ask("POST", "playback/manifest", {**names, "device": {"type": "web"}})
        self.report = {**names, "playback_session_id": manifest["playback_session_id"], "position_ms": 0}
        path = urlsplit(manifest["manifests"]["dash"]).path
        text = self.audience.send("GET", path, None, {}, MEDIA_TRIES).decode()
        self.file = urljoin(path, re.findall(r"<BaseURL>([^<]*\.mp4)<", text)[0])

    def heartbeat(self) -> None:
        self.report["position_ms"] += 1
        renewal = self.ask("PUT", "playback/heartbeat", self.report)
        self.report["lease"] = renewal.get("lease")
        self.file = self.file.replace(self.file.split("/")[2], renewal["media_pass"])
        if "position_problem" in renewal:
            raise RequestFailed(renewal["position_problem"])

    def segment(self) -> None:
        first = random.randrange(SEGMENT_BYTES)
        self.audience.send("GET", self.file, None, {"Range": f"bytes={first}-{first + SEGMENT_BYTES}"}, MEDIA_TRIES)
        self.empty_at += SEGMENT_SECONDS

    def play(self) -> None:
        """The buffer carries over to a new film, whose start is judged as an action."""
        self.empty_at = time.monotonic() + BUFFER_SECONDS + random.uniform(0, SEGMENT_SECONDS)
        while not self.audience.is_over.wait(max(0.1, self.empty_at - BUFFER_SECONDS - time.monotonic())):
            due = self.empty_at
            self.audience.attempt(self.segment)
            if (late := time.monotonic() - due) > 0:
                self.audience.stalls.append(late)
                self.empty_at = time.monotonic() + SEGMENT_SECONDS
