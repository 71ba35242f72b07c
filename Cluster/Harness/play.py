"""Plays a stream with a stock web player, through its page in Cluster/Peers/players."""

import http.server
import json
from pathlib import Path
from typing import Any

from browser import browser
from cluster import ROOT, expect
from peer_software import PEERS, SCRIPTS

PAGES = SCRIPTS / "players"


class PlayerFiles(http.server.SimpleHTTPRequestHandler):
    """Serves PAGES, and the players' own files and Cluster/Clients as if they were in it."""

    def translate_path(self, path: str) -> str:
        file = Path(super().translate_path(path))
        others = [folder / file.relative_to(PAGES) for folder in (PEERS / "players", ROOT / "Cluster" / "Clients")]
        return str(next((one for one in [file, *others] if one.exists()), file))

    def log_message(self, format: str, *args: Any) -> None:
        pass


def to_end(url: str, seconds: int, script: str = "") -> Any:
    """Returns the page's report once its title is "ended". The script runs when playback has begun."""
    with browser(800, 600, ["--autoplay-policy=no-user-gesture-required"]) as device:
        device.open(url)
        device.until("/^(playing|ended|error)/.test(document.title)", seconds)
        device.call("POST", "/execute/sync", {"script": script, "args": []})
        device.until("/^(ended|error)/.test(document.title)", seconds)
        title = device.run("document.title")
        report = device.run("window.report?.()")
    expect(title == "ended", f"{url[:300]}: {title}; {report}")
    return json.loads(report)
