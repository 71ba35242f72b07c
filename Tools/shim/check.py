"""Runs the LevelDB shim with real threads under AddressSanitizer and ThreadSanitizer, and tests its self-check.

Each part must pass on the shim, and must catch the faults of faults.toml in a copy of it. Nothing is suppressed.
LevelDB and Snappy are not instrumented: the sanitizers see their allocations, locks and calls of functions such as
memcpy, but not their other memory accesses.
"""

import argparse
import os
import platform
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from driver_build import HERE, ROOT, Builder

# The sanitizer of each part. The self-check must report a difference without an invalid memory access.
PARTS = {"self-check": "address", "address": "address", "thread": "thread"}
# No suppression or option is inherited.
ENVIRONMENT = {"PATH": os.environ["PATH"], "ASAN_OPTIONS": "detect_leaks=1", "TSAN_OPTIONS": "halt_on_error=1"}
TIMEOUT_SECONDS = 300


def run(driver: Path, part: str, seed: int) -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory(dir=driver.parent) as folder:
        command = [str(driver)] if part == "self-check" else [str(driver), folder, str(seed)]
        try:
            return subprocess.run(
                command, env=ENVIRONMENT, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False
            )
        except subprocess.TimeoutExpired:
            sys.exit(f"check-shim: {part} did not finish in {TIMEOUT_SECONDS} s with seed {seed}")


def require_caught(name: str, expected: str, done: subprocess.CompletedProcess[str]) -> None:
    if done.returncode == 0 or not re.search(expected, done.stderr, re.DOTALL):
        sys.exit(f'{done.stderr}check-shim: a planted fault was not caught: {name}. Expected "{expected}".')
    print(f"  caught: {name}")


def check(builder: Builder, part: str, seed: int) -> None:
    print(f"check-shim: {part}")
    sanitizer = PARTS[part]
    done = run(builder.build(sanitizer, {}), part, seed)
    print(done.stderr, end="")
    if done.returncode != 0:
        sys.exit(f"check-shim: {part} failed with status {done.returncode} and seed {seed}")
    for fault in tomllib.loads((HERE / "faults.toml").read_text())[part]:
        if fault.get("machine") not in (None, platform.machine()):
            continue
        text = builder.sources[fault["file"]]
        if text.count(fault["old"]) != 1:
            sys.exit(f"check-shim: {fault['file']} must contain {fault['old']!r} once. Update faults.toml.")
        driver = builder.build(sanitizer, {fault["file"]: text.replace(fault["old"], fault["new"])})
        require_caught(fault["name"], fault["expected"], run(driver, part, seed))
    if part == "self-check":
        for symbol in builder.wrapped:
            function = subprocess.check_output(["c++filt", "-p", symbol], text=True).strip().removeprefix("leveldb::")
            driver = builder.build(sanitizer, {}, unwrapped=symbol)
            require_caught(f"{function} is not wrapped", f"{function} is not in effect", run(driver, part, seed))


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tools/check-shim", description=__doc__)
    parser.add_argument("--only", choices=PARTS, help="run one part")
    parser.add_argument("--seed", type=int, default=1, help="seed of the workload (default: 1)")
    parser.add_argument(
        "--cache", type=Path, default=ROOT / ".build-shim", help="folder for object files (default: .build-shim)"
    )
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="check-shim-") as scratch:
        builder = Builder(options.cache.resolve(), Path(scratch))
        for part in [options.only] if options.only else PARTS:
            check(builder, part, options.seed)
    print(f"check-shim: passed; {builder.compiled} files compiled, {sum(os.times()[:4]):.0f} CPU s")


if __name__ == "__main__":
    main()
