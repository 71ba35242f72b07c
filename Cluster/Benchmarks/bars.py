"""Runs a benchmark in a temporary directory, and compares its figures with their bars."""

import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from cluster import StepFailed


@dataclass
class Bar:
    what: str
    found: float
    limit: float

    def holds(self) -> bool:
        return self.found <= self.limit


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
