"""Chromium 87, the engine of many televisions from 2022, as Qt WebEngine 5.15 contains it."""

import json
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from browser import WITNESS, Browser, free_port
from cluster import expect, request

from .remote import Channel, Program

FLAGS = "--no-sandbox --disable-gpu --disable-background-networking --mute-audio --disable-dev-shm-usage --lang=en"


class Chromium87(Browser):
    """No chromedriver fits it, so it is driven over the DevTools protocol."""

    def __init__(self, channel: Channel) -> None:
        self.channel = channel
        self.devtools("Page.enable")
        self.devtools("Emulation.setFocusEmulationEnabled", enabled=True)
        self.devtools("Page.addScriptToEvaluateOnNewDocument", source=WITNESS)

    def devtools(self, command: str, **parameters: Any) -> Any:
        return self.channel.call(command, **parameters)

    def open(self, url: str) -> None:
        answer = self.devtools("Page.navigate", url=url)
        expect("errorText" not in answer, f"the browser says {answer}")
        self.until("document.readyState == 'complete'", 120)


@contextmanager
def chromium87(folder: Path, accepts_any_certificate: bool) -> Iterator[Browser]:
    address = f"127.0.0.1:{free_port()}"
    with Program(
        ["/usr/bin/python3", str(Path(__file__).with_name("qt_window.py"))],
        folder,
        LANG="en_US.UTF-8",
        QT_QPA_PLATFORM="offscreen",
        QT_QUICK_BACKEND="software",
        QTWEBENGINE_REMOTE_DEBUGGING=address,
        QTWEBENGINE_CHROMIUM_FLAGS=f"{FLAGS} --ignore-certificate-errors" if accepts_any_certificate else FLAGS,
    ) as program:
        targets = program.when_ready(lambda: json.loads(request("GET", f"http://{address}/json/list")[2]))
        with closing(Channel(targets[0]["webSocketDebuggerUrl"])) as channel:
            yield Chromium87(channel)
