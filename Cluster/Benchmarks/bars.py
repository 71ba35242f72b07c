"""Runs a benchmark in a temporary directory, and compares its figures with their bars."""

import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import releases
from cluster import StepFailed

# The release that most benchmarks' speed-up targets were set against.
TARGETS_COMMIT = "9d608a8"
# Against any other release a cost must not grow. The margin is for noise.
MAX_REGRESSION = 1.15


@dataclass
class Bar:
    what: str
    found: float
    limit: float

    def holds(self) -> bool:
        return self.found <= self.limit


def max_release_ratio(target: float, set_against: str = TARGETS_COMMIT) -> float:
    """The limit for a cost divided by the last release's. `set_against` is a version, or the start of a commit."""
    last = releases.of(releases.last_binary())
    return target if last.version == set_against or last.commit.startswith(set_against) else MAX_REGRESSION


def run_benchmark(measure: Callable[[Path], list[Bar]]) -> int:
    """Returns the exit status: 1 if a step failed or a bar does not hold."""
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        try:
            bars = measure(Path(directory))
        except StepFailed as failure:
            print(f"bench: {failure}", file=sys.stderr)
            return 1
    for bar in bars:
        print(f"{bar.what}: {bar.found:.2f}, at most {bar.limit}: {'holds' if bar.holds() else 'DOES NOT HOLD'}")
    return 0 if all(bar.holds() for bar in bars) else 1
