"""Breaks a copy of the code on purpose, one mutant at a time, and requires the failure that each must cause.

A mutant is caught when its run reports that failure, and the same run passes without the mutant. A simulated mutant
first gets the seed that caught it last (mutant-seeds.txt). A change to a node can alter that run; the seeds are then
searched again. mutants.toml lists the mutants.
"""

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import mutant_build
from mutant_build import CHECKERS, MUTANTS, Mutant

RECORDED = Path(__file__).with_name("mutant-seeds.txt")
# Limits of one run. At idle priority it may wait long for a core.
CPU_SECONDS = 300
WALL_SECONDS = 4 * 3600
# Tests this script: with the checker switched off, the mutant's run still fails, but for another reason.
CONTROL_MUTANT = "stream-limit-skipped"
CONTROL_CHECKER = "stream-limit"

Command = tuple[str, ...]


@dataclass
class Outcome:
    status: int
    # Violated guarantees, failed expectations and traps.
    failures: list[str]


@dataclass
class Verdict:
    is_caught: bool
    text: str
    seed: int | None = None


@cache
def run(command: Command, switches: str) -> Outcome:
    done = subprocess.run(
        ["prlimit", f"--cpu={CPU_SECONDS}", "--core=0", *command],
        env=os.environ | {"MARQUEE_MUTANT": switches, "SWIFT_BACKTRACE": "enable=no"},
        capture_output=True,
        text=True,
        errors="replace",
        timeout=WALL_SECONDS,
    )
    if done.returncode == os.EX_USAGE:
        return Outcome(done.returncode, done.stderr.splitlines())
    pattern = r"^  (?!FAILED at).*|Fatal error: .*|Test \S+ recorded an issue.*"
    failures = re.findall(pattern, f"{done.stdout}\n{done.stderr}", re.MULTILINE)
    return Outcome(done.returncode, [failure.strip() for failure in failures])


def judge(mutant: Mutant, seeds: list[int | None], attempt: Callable[[int | None, bool], Outcome]) -> Verdict:
    """`attempt` runs a seed with or without the mutant."""
    other = ""
    for seed in seeds:
        mutated = attempt(seed, True)
        if mutated.status == os.EX_USAGE:
            return Verdict(False, f"its options are refused: {' '.join(mutated.failures)}")
        if mutated.status == 0:
            continue
        failure = next((line for line in mutated.failures if re.search(mutant.failure, line)), None)
        if failure is None:
            other = other or f"; another failure was: {next(iter(mutated.failures), f'exit status {mutated.status}')}"
        elif attempt(seed, False).status != 0:
            return Verdict(False, f"{f'seed {seed}' if seed else 'its test'} fails without the mutant too")
        else:
            return Verdict(True, failure, seed)
    return Verdict(False, f'no run of {len(seeds)} reports "{mutant.failure}"{other}')


def recorded_seeds() -> dict[str, int]:
    return {name: int(seed) for name, seed in map(str.split, RECORDED.read_text().splitlines())}


def hunt(name: str, seed_count: int, checker_off: str | None) -> Verdict:
    mutant = MUTANTS[name]

    def attempt(seed: int | None, is_mutated: bool) -> Outcome:
        command: Command = (str(mutant_build.SIMULATOR), "sim", "--seed", str(seed), *mutant.options.split())
        if mutant.test:
            command = (str(mutant_build.UNIT_TESTS), "--testing-library", "swift-testing", "--filter", mutant.test)
        return run(command, ",".join(filter(None, [name if is_mutated else None, checker_off])))

    seeds = dict.fromkeys([recorded_seeds().get(name, 1), *range(1, seed_count + 1)])
    return judge(mutant, [None] if mutant.test else [*seeds], attempt)


def hunt_all(names: list[str], arguments: argparse.Namespace) -> dict[str, Verdict]:
    def one(name: str) -> Verdict:
        verdict = hunt(name, arguments.seeds, arguments.without_checker)
        words = "caught" if verdict.is_caught else "NOT caught"
        if verdict.seed:
            words += f" by seed {verdict.seed}" + (
                "" if verdict.seed == recorded_seeds().get(name) else " (not recorded)"
            )
        print(f"{name}: {words}: {verdict.text}"[: 120 if verdict.is_caught else 600] + "\n", end="", flush=True)
        if verdict.is_caught and arguments.results:
            (arguments.results / name).write_text(verdict.text + "\n")
        return verdict

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return dict(zip(names, pool.map(one, names), strict=True))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("Tools/mutants", description=__doc__)
    parser.add_argument("--seeds", type=int, default=100, help="how many seeds to search (default: 100)")
    parser.add_argument("names", nargs="*", help="the mutants (default: all)")
    parser.add_argument("--record", action="store_true", help="updates mutant-seeds.txt")
    parser.add_argument("--without-checker", choices=list(CHECKERS), help="switches this checker off")
    parser.add_argument("--results", type=Path, help="a folder for the outcomes; mutants caught there are left out")
    arguments = parser.parse_args()
    # A number before the names is short for --seeds.
    if arguments.names and arguments.names[0].isdigit():
        arguments.seeds = int(arguments.names.pop(0))
    if unknown := set(arguments.names) - set(MUTANTS):
        parser.error(f"Tools/testing/mutants.toml has no mutant {', '.join(sorted(unknown))}")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    wanted = names = arguments.names or list(MUTANTS)
    mutant_build.build([MUTANTS[name] for name in wanted])
    if arguments.results:
        arguments.results.mkdir(parents=True, exist_ok=True)
        names = [name for name in wanted if not (arguments.results / name).exists()]
    verdicts = hunt_all(names, arguments)
    if arguments.record:
        seeds = recorded_seeds() | {name: verdict.seed for name, verdict in verdicts.items() if verdict.seed}
        RECORDED.write_text("".join(f"{name} {seeds[name]}\n" for name in sorted(seeds) if name in MUTANTS))
    missed = [name for name, verdict in verdicts.items() if not verdict.is_caught]
    print(f"{len(wanted) - len(missed)} mutants caught, {len(missed)} not caught", *missed, sep="\n  ")
    if CONTROL_MUTANT in wanted and hunt(CONTROL_MUTANT, 0, CONTROL_CHECKER).is_caught:
        sys.exit(f"{CONTROL_MUTANT} counts as caught even without its checker: its expected failure is too broad")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
