"""Runs a Swift Testing binary, and prints its progress and failures. A skipped test fails the run.

  unit_tests.py LOG COMMAND...

Swift Testing's own time limits cannot stop a synchronous test, so the binary is killed when it stops making progress.
"""

import os
import queue
import re
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import IO

# A long test at idle priority needs more.
MAX_SILENT_SECONDS = int(os.environ.get("MARQUEE_MAX_SILENT_SECONDS", "300"))
PROGRESS_STEP = 500
SHOWN_LINES = 60
EVENT = re.compile(r'\S+ +Test (?P<name>"[^"]*"|\S+\)) (?:with \d+ test cases? )?(?P<verb>started|passed|failed)')
SKIP = re.compile(r"\S+ +(Test|Suite) (\"[^\"]*\"|\S+) skipped")
SUMMARY = re.compile(r"Test run with [1-9]\d* tests? .*passed")


def lines_of(stream: IO[str], max_silent_seconds: float) -> Iterator[str]:
    """Raises queue.Empty after that much silence."""
    lines: queue.Queue[str] = queue.Queue(maxsize=1000)

    def read() -> None:
        for line in stream:
            lines.put(line)
        lines.put("")

    threading.Thread(target=read, daemon=True).start()
    while line := lines.get(timeout=max_silent_seconds):
        yield line


def follow(lines: Iterator[str], log: IO[str]) -> list[str]:
    """Returns the problems."""
    running: Counter[str] = Counter()
    finished = 0
    problems = []
    has_summary = False
    try:
        for line in lines:
            log.write(line)
            event = EVENT.match(line)
            if event and event["verb"] == "started":
                running[event["name"]] += 1
            elif event:
                running[event["name"]] -= 1
                finished += 1
                if finished % PROGRESS_STEP == 0:
                    print(f"{finished:,} tests done, {running.total():,} running", flush=True)
            elif SUMMARY.search(line):
                has_summary = True
                print(line, end="")
            elif SKIP.match(line) or "recorded an issue" in line or "Fatal error" in line:
                problems.append(line.rstrip())
    except queue.Empty:
        problems += [f"timed out: {name}" for name in +running] or ["timed out"]
    return problems or ([] if has_summary else ["the run ended early, or found no test"])


def run(log: Path, command: list[str], max_silent_seconds: float = MAX_SILENT_SECONDS) -> int:
    process = subprocess.Popen(
        command,
        env=os.environ | {"NO_COLOR": "1"},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
    )
    assert process.stdout
    try:
        with log.open("w") as file:
            problems = follow(lines_of(process.stdout, max_silent_seconds), file)
        if not problems and process.wait(max_silent_seconds) == 0:
            return 0
    finally:
        process.kill()
    for problem in problems[:SHOWN_LINES]:
        print(problem[:600])
    print(f"The unit tests failed. {log} has all their output.")
    return 1


if __name__ == "__main__":
    sys.exit(run(Path(sys.argv[1]), sys.argv[2:]) if len(sys.argv) > 2 else __doc__)
