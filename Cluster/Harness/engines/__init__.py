"""Runs one test in several browser engines, each with the interface of browser.py. Tests/README.md has their limits."""

import base64
import hashlib
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from browser import Browser, browser

from .chromium87 import chromium87
from .firefox import firefox
from .webkit import webkit

LAUNCHERS = {"chromium87": chromium87, "firefox": firefox, "webkit": webkit}
ENGINES = ("chromium", *LAUNCHERS)


def pinning_flag(certificate: Path) -> str:
    pem = subprocess.check_output(["openssl", "x509", "-in", certificate, "-pubkey", "-noout"])
    key = base64.b64decode(b"".join(pem.splitlines()[1:-1]))
    return f"--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}"


@contextmanager
def engine(
    name: str, width: int = 1280, height: int = 800, certificate: Path | None = None, profile: Path | None = None
) -> Iterator[Browser]:
    """Given a `certificate`, current Chromium accepts that one, and the other engines accept any."""
    if name == "chromium":
        with browser(width, height, [pinning_flag(certificate)] if certificate else [], profile) as page:
            yield page
        return
    if name == "webkit" and profile:
        raise ValueError("WebKit keeps no profile under automation")
    with tempfile.TemporaryDirectory(prefix="marquee-browser-", ignore_cleanup_errors=True) as temporary:
        folder = Path(profile or temporary)
        folder.mkdir(exist_ok=True)
        with LAUNCHERS[name](folder, certificate is not None) as page:
            page.resize(width, height)
            yield page
