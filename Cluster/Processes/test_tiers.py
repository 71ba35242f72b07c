"""The test tools themselves: timeouts, resuming, missing peers, and what counts as a caught mutant."""

import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import mutant_build
import peer_software
import pytest
import unit_tests
from cluster import ROOT, wait_until
from mutants import Outcome, judge

HERE = Path(__file__).parent
SAMPLE_TESTS = """
import os, signal, pytest

def test_passes():
    open("runs", "a").write("x")

def test_hangs():
    if not os.path.exists("fixed"):
        signal.pause()

@pytest.mark.peers("latte")
def test_needs_a_peer():
    assert False
"""
SAMPLE_STEPS = """
set -euo pipefail
source {root}/Tools/common.sh
source {root}/Tools/testing/steps.sh
root=$PWD
open_results sample
check first 1 bash -c 'printf x >>runs'
start beside 1 bash -c '[ -e fixed ] || {{ echo $$ >>pids; exec sleep 60; }}'
check second 1 bash -c '[ -e fixed ] || {{ setsid sleep 60 & echo $! >>pids; wait; }}'
check third 1 test -e also-fixed
await beside
finish
"""


def run(directory, *command):
    environment = os.environ | {"MARQUEE_PEERS": str(directory / "peers"), "PYTHONPATH": os.pathsep.join(sys.path)}
    return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True)


def test_the_pool_times_out_resumes_and_names_missing_peers(directory):
    for name in ("conftest.py", "pytest.ini"):
        shutil.copy(HERE / name, directory)
    (directory / "test_sample.py").write_text(SAMPLE_TESTS)
    pool = [sys.executable, "-m", "pytest", "--results=results", "--without-missing-peers"]

    refused = run(directory, *pool[:-1])
    assert refused.returncode != 0 and "cargo install latte-cli" in refused.stderr
    assert run(directory, *pool, "-k", "passes").returncode == 0
    hung = run(directory, *pool, "--timeout=1")
    assert hung.returncode != 0 and "timed out after 1 s" in hung.stdout
    (directory / "fixed").touch()
    for earlier in (1, 2):
        done = run(directory, *pool)
        assert done.returncode == 0 and f"{earlier} tests passed earlier" in done.stdout
        assert "test_needs_a_peer needs latte" in done.stdout
    assert (directory / "runs").read_text() == "x"


def test_each_missing_peer_has_instructions(directory):
    done = run(directory, sys.executable, peer_software.__file__)
    assert done.returncode != 0
    assert all(peer.source in " ".join(done.stderr.split()) for peer in peer_software.KNOWN.values())


@pytest.mark.parametrize("stop", ["SIGINT", "SIGKILL"])
def test_an_interrupted_tier_leaves_no_process_and_resumes(directory, stop):
    (directory / "Cluster").symlink_to(ROOT / "Cluster")
    tier = ["bash", "-c", SAMPLE_STEPS.format(root=ROOT)]
    pids = directory / "pids"
    pids.touch()
    with subprocess.Popen(tier, cwd=directory) as first:
        wait_until(lambda: len(pids.read_text().split()) == 2, 60, "both steps have begun")
        assert "already running" in run(directory, *tier).stderr
        first.send_signal(signal.Signals[stop])
    assert first.returncode != 0
    wait_until(lambda: not any(Path("/proc", pid).exists() for pid in pids.read_text().split()), 40, "the steps end")

    for fix, status, summary in (("fixed", 1, "3 passed, 1 failed"), ("also-fixed", 0, "4 passed, 0 failed")):
        (directory / fix).touch()
        done = run(directory, *tier)
        assert done.returncode == status and summary in done.stdout, done
    assert (directory / "runs").read_text() == "x"


def test_a_unit_test_that_hangs_is_named(directory, capsys):
    lines = ["◇ Test quick() started.", "◇ Test stuck(seed:) started.", "✔ Test quick() passed after 0.1 seconds."]
    script = ["bash", "-c", 'printf "%s\\n" "$@"; exec sleep 60', "-", *lines]
    assert unit_tests.run(directory / "log", script, max_silent_seconds=5) != 0
    assert capsys.readouterr().out.splitlines()[:-1] == ["timed out: stuck(seed:)"]


def test_a_unit_run_needs_its_summary_and_no_skips(directory):
    summary = "echo '✔ Test run with 2 tests in 1 suite passed after 0.1 seconds.'"
    assert unit_tests.run(directory / "log", ["bash", "-c", summary]) == 0
    for script in ("true", summary.replace("2", "0"), f"{summary}; false", f"echo '➜ Test a() skipped.'; {summary}"):
        assert unit_tests.run(directory / "log", ["bash", "-c", script]) != 0, script


LIMIT_BROKEN = Outcome(1, ["only 477 operations in an hour", "devices [0, 1, 2] play at 5, and 2 may"])
PASSED = Outcome(0, [])


@pytest.mark.parametrize(
    ("mutated", "unmutated", "is_caught"),
    [
        pytest.param(LIMIT_BROKEN, PASSED, True, id="expected"),
        pytest.param(PASSED, PASSED, False, id="survives"),
        pytest.param(Outcome(1, LIMIT_BROKEN.failures[:1]), PASSED, False, id="other-failure"),
        pytest.param(Outcome(-signal.SIGKILL, []), PASSED, False, id="killed"),
        pytest.param(Outcome(os.EX_USAGE, ["unknown option --workload"]), PASSED, False, id="mistyped"),
        pytest.param(LIMIT_BROKEN, LIMIT_BROKEN, False, id="fails-anyway"),
    ],
)
def test_only_its_own_failure_catches_a_mutant(mutated, unmutated, is_caught):
    mutant = mutant_build.MUTANTS["stream-limit-skipped"]
    assert judge(mutant, [1], lambda _, is_mutated: mutated if is_mutated else unmutated).is_caught == is_caught


def test_no_mutant_accepts_just_any_failure():
    unrelated = "Fatal error: Index out of range; only 477 operations in an hour; the cluster did not come up: []"
    assert [name for name, mutant in mutant_build.MUTANTS.items() if re.search(mutant.failure, unrelated)] == []


def test_every_mutant_still_applies():
    edited = mutant_build.edited_files()
    assert [name for name, mutant in mutant_build.MUTANTS.items() if f'"{name}"' not in edited[mutant.file]] == []
