"""Runs `marquee backup` against a cluster of the harness."""

import json
import subprocess
import time
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from cluster import MARQUEE, Cluster, address, expect, request, wait_until


def words(cluster: Cluster, *given: object, node: int = 1) -> list[str]:
    connection = ["--node", address(node), "--secret-file", cluster.directory / "token-secret"]
    return [str(word) for word in ("backup", *given, *connection)]


def start(cluster: Cluster, *given: object) -> subprocess.Popen[str]:
    command = [str(MARQUEE), *words(cluster, *given, "--json")]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def finish(process: subprocess.Popen[str]) -> Any:
    output, errors = process.communicate(timeout=1800)
    expect(process.returncode == 0, f"{process.args!r} exited {process.returncode}: {output}{errors}")
    return json.loads(output)


def run(cluster: Cluster, *given: object) -> Any:
    return finish(start(cluster, *given))


def refusal(cluster: Cluster, *given: object) -> str:
    """What a command that must fail has printed, on one line."""
    done = cluster.run(*words(cluster, *given))
    expect(done.returncode > 0, f"backup {given} exited {done.returncode}: {done.stdout}")
    return " ".join((done.stdout + done.stderr).split())


def restorable(node: int = 1) -> int:
    """The newest second that continuous backup can restore; 0 if none."""
    status = json.loads(request("GET", f"http://{address(node)}:10000/backup")[2])
    return int(status.get("restorable_ms", 0)) // 1000


def wait_for_media(cluster: Cluster) -> None:
    """Continuous backup copies media up to 30 seconds after a base backup. Until then, `verify` reports it missing."""

    def is_copied() -> bool:
        time.sleep(1)
        return "its copying is unfinished" not in cluster.run(*words(cluster, "verify", "--json")).stdout

    wait_until(is_copied, 120, "the media is backed up")


def time_text(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def folder_bytes(folder: Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


def next_restorable_second() -> int:
    """Waits until continuous backup has everything that was written so far. Returns the first second that has it."""
    second = int(time.time()) + 1
    wait_until(lambda: restorable() >= second, 120, "the writes are shipped")
    return second
