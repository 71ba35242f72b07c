"""WebKitGTK on a virtual display, over WebDriver. It shares Safari's engine, but plays video with GStreamer."""

import base64
import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from browser import WITNESS, Browser, free_port
from cluster import expect, request

from .remote import Program
from .webdriver import WebDriverBrowser

# The driver cannot run a script before a page's own, so `seen` misses the faults of a page's start.
# Exceptions are caught, which tells them from a body that does not compile.
WRAPPER = f"""if (!window.seen) {{{WITNESS}}}
return (async () => {{BODY
}})().then(result => ({{result}}), error => ({{error: String(error)}}))"""


class WebKit(WebDriverBrowser):
    def __init__(self, url: str, accepts_any_certificate: bool) -> None:
        binary = next(Path("/usr/lib").glob("*/webkit2gtk-4.*/MiniBrowser"))
        wanted = {
            "acceptInsecureCerts": accepts_any_certificate,
            "timeouts": {"script": 120_000},
            "webkitgtk:browserOptions": {"binary": str(binary), "args": ["--automation", "--autoplay-policy=allow"]},
        }
        self.url = f"{url}/session"
        self.url += "/" + self.call("POST", "", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]

    def run(self, script: str) -> Any:
        """WebDriver takes a function body, so this looks for where the script's final expression starts."""
        starts = [0, *(match.end() for match in re.finditer("[;\n]", script))]
        for body in [*(f"{script[:start]} return ({script[start:]}\n)" for start in starts), script]:
            command = {"script": WRAPPER.replace("BODY", body), "args": []}
            answer = json.loads(request("POST", f"{self.url}/execute/sync", command, seconds=120)[2])["value"]
            if answer.get("error") != "javascript error" or "unload" in answer["message"]:
                break
        expect("error" not in answer, f"{script[:100]}: {answer}")
        return answer.get("result")

    def resize(self, width: int, height: int) -> None:
        window = self.call("GET", "/window/rect")
        toolbar = window["height"] - self.until("innerHeight")
        self.call("POST", "/window/rect", {"width": width, "height": height + toolbar})
        self.until(f"innerWidth == {width} && innerHeight == {height}")

    def perform(self, source: dict[str, Any]) -> None:
        self.call("POST", "/actions", {"actions": [source]})

    def capture_png(self) -> bytes:
        return base64.b64decode(self.call("GET", "/screenshot"))


@contextmanager
def webkit(folder: Path, accepts_any_certificate: bool) -> Iterator[Browser]:
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    # Only the abstract socket is used, which is private to a test's network namespace.
    command = ["Xvfb", "-displayfd", "1", "-nolisten", "unix", "-nolisten", "tcp", "-screen", "0", "1920x1200x24"]
    with Program(command, folder) as screen:
        display = screen.when_ready(lambda: re.search(r"^(\d+)\n", screen.log.read_text(), re.MULTILINE))[1]
        variables = {"DISPLAY": f":{display}", "WEBKIT_DISABLE_COMPOSITING_MODE": "1", "NO_AT_BRIDGE": "1"}
        with Program(["WebKitWebDriver", f"--port={port}"], folder, **variables) as driver:
            driver.when_ready(lambda: request("GET", f"{url}/status"))
            page = WebKit(url, accepts_any_certificate)
            try:
                yield page
            finally:
                page.call("DELETE", "")
