"""What a binary says about its release, so that tests and benchmarks need not name versions or feature levels."""

import os
import subprocess
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Release:
    version: str
    commit: str
    # The newest feature level that it supports, which is also its newest data format.
    level: int


def of(binary: Path) -> Release:
    lines = subprocess.check_output([binary, "version"], text=True).splitlines()
    values = {words[0]: words[1] for words in map(str.split, lines) if len(words) > 1}
    # Commit 6bcfd1e prints no level.
    return Release(values["marquee"], values.get("commit", ""), int(values.get("level", 2)))


def last_binary() -> Path:
    """Tools/test and Tools/bench build it from the commit in Cluster/last-release."""
    return Path(os.environ["MARQUEE_LAST_RELEASE"])
