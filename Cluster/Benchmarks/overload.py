"""What three nodes on one core serve under overload: `Tools/bench --overload`. The load comes from another core.

sign-ins, pages  the peak, then two and five times that, beside running streams
scans            a manifest's p99 beside saturating scans, index ranges and vector searches
shares           what two CQL roles with shares of 4 to 1 get
instructions     a point read and write, beside another binary; needs valgrind
proxy            starved nodes behind the supplied nginx
alerts [ARGS]    runs overload_alerts.py; it must come first, and is not run by default
"""

import argparse
import gc
import resource
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import cluster as harness
import counts
import isolation
import overload_cql
import overload_proxy
import overload_surges
import releases
from bars import Bar, run_benchmark


def instructions(directory: Path, options: argparse.Namespace) -> list[Bar]:
    figures = []
    for number, binary in enumerate([options.against or releases.last_binary(), harness.MARQUEE]):
        print(binary, flush=True)
        harness.MARQUEE = binary.resolve()
        folder = directory / str(number)
        folder.mkdir()
        # A release may have its timers inlined, so they count on both sides.
        figures.append(counts.instructions(folder, options.nodes, left_out=[counts.JOBS]))
    before, after = figures
    harness.expect(after, "counting instructions needs valgrind")
    return [
        Bar(f"{name}: % more instructions", 100 * (after[name]["instructions"] / before[name]["instructions"] - 1), 3)
        for name in after
        if name.startswith("kv ")
    ]


PARTS: dict[str, Callable[..., list[Bar]]] = {
    "sign-ins": partial(overload_surges.measure, "sign-ins"),
    "pages": partial(overload_surges.measure, "pages"),
    "scans": overload_cql.scans,
    "shares": overload_cql.shares,
    "instructions": instructions,
    "proxy": overload_proxy.measure,
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--seconds", type=float, default=25, help="of one overload; other phases scale with it")
    parser.add_argument("--recovery", type=float, default=14, help="seconds of normal load after an overload")
    parser.add_argument("--output", type=Path, metavar="FOLDER", help="for the plots of sign-ins and pages")
    parser.add_argument("--against", type=Path, metavar="BINARY", help="for instructions (default: the last release)")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1, help="for instructions")
    parser.add_argument("--pages", type=float, default=1000, help="for proxy: home pages a second")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(PARTS):
        parser.error(f"unknown part {min(unknown)}; choose from {', '.join(PARTS)}")
    if options.output:
        options.output.mkdir(parents=True, exist_ok=True)
    _, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
    # A collection would stall the generator.
    gc.disable()
    status = 0
    for part in options.parts or PARTS:
        print(f"\n== {part}", flush=True)
        status = max(status, isolation.supervise(partial(run_benchmark, partial(PARTS[part], options=options))))
        # It was interrupted.
        if status > 1:
            break
    return status


if __name__ == "__main__":
    sys.exit(main())
