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
QT_KEYS = {"Enter": "Return", "GoBack": "Back", "MediaPlayPause": "MediaTogglePlayPause"}
# A key that takes the focus out of the page is never released in it.
EXPECT_KEY = """window.isKeyPending = true
for (const type of ["keyup", "blur"]) {
  addEventListener(type, () => window.isKeyPending = false, {once: true, capture: type == "keyup"})
}"""
SYNTHETIC_KEY = """for (const type of ["keydown", "keyup"]) document.activeElement.dispatchEvent(
  new KeyboardEvent(type, {key: "Unidentified", keyCode: CODE, bubbles: true, cancelable: true}))"""


class Chromium87(Browser):
    """No chromedriver fits it, so it is driven over the DevTools protocol."""

    def __init__(self, channel: Channel, window: Program) -> None:
        self.window = window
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

    def press(self, *keys: str | int) -> None:
        """Qt's build drops the protocol's key events, so Qt presses the keys. A key code becomes a script's event."""
        for key in keys:
            if isinstance(key, int):
                self.run(SYNTHETIC_KEY.replace("CODE", str(key)))
                continue
            self.run(EXPECT_KEY)
            self.window.send(QT_KEYS.get(key, key.removeprefix("Arrow")))
            self.until("!window.isKeyPending")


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
            yield Chromium87(channel, program)
        # A clean exit saves the profile.
        program.process.communicate(timeout=120)
