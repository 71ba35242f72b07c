"""Starts a browser's process, and talks to it."""

import json
import os
import subprocess
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, Self

import websocket
from cluster import expect, wait_until


class Program:
    """A process whose home is `folder`. It is stopped at the end of the `with` block."""

    def __init__(self, command: list[str], folder: Path, **variables: str) -> None:
        self.name = Path(command[0]).name
        self.log = folder / f"{self.name}.log"
        environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "LANG": "C.UTF-8", **variables}
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                command, env=environment, stdin=subprocess.PIPE, stdout=log, stderr=log, text=True
            )

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(30)
        self.process.kill()
        self.process.wait()

    def send(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def when_ready(self, connect: Callable[[], Any]) -> Any:
        """The first true result of `connect`."""

        def attempt() -> Any:
            expect(self.process.poll() is None, f"{self.name} has stopped: {self.log.read_text()[-2000:]}")
            with suppress(OSError, websocket.WebSocketBadStatusException):
                return connect()
            return None

        return wait_until(attempt, 120, f"{self.name} is ready")


class Channel:
    """Commands over a WebSocket. The DevTools protocol and WebDriver BiDi frame them alike."""

    def __init__(self, url: str) -> None:
        self.socket = websocket.create_connection(
            url, timeout=120, suppress_origin=True, skip_utf8_validation=True, http_no_proxy=["*"]
        )
        self.sent = 0

    def call(self, method: str, /, **parameters: Any) -> Any:
        self.sent += 1
        self.socket.send(json.dumps({"id": self.sent, "method": method, "params": parameters}))
        while (answer := json.loads(self.socket.recv())).get("id") != self.sent:
            expect(answer.get("method") != "Inspector.targetCrashed", f"the page has crashed during {method}")
        expect("error" not in answer, f"the browser says {str(answer)[:300]}")
        return answer["result"]

    def close(self) -> None:
        self.socket.shutdown()
