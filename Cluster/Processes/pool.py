"""A pytest plugin that runs several tests at once, each in its own process and network namespace.

Most tests wait more than they compute. The pool starts the longest ones first, and as many as their recorded shares of
CPU fit on the machine (durations.json). pytest-xdist cannot do this: it has a fixed number of long-lived workers.
"""

import json
import os
import resource
import signal
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import IO

import isolation
import pytest
from _pytest.runner import runtestprotocol

DURATIONS = Path(__file__).resolve().parent / "durations.json"
# Seconds of wall and CPU time that a test without a record is expected to take.
UNKNOWN = (30.0, 20.0)
# Recorded shares are averages, so some of the machine is left for peaks.
MAX_LOAD_PER_CORE = 0.8
MAX_TESTS_PER_CORE = 1.5
SLOWEST_SHOWN = 10
TIMEOUT_SECONDS = 300
SLOW_TIMEOUT_SECONDS = 1800


@dataclass
class Task:
    item: pytest.Item
    name: str
    expected_seconds: float
    # The share of one core that it uses.
    load: float

    @property
    def timeout_seconds(self) -> int:
        return self.item.config.option.timeout or (SLOW_TIMEOUT_SECONDS if self.has_mark("slow") else TIMEOUT_SECONDS)

    def has_mark(self, name: str) -> bool:
        return self.item.get_closest_marker(name) is not None


@dataclass
class Run:
    task: Task
    began: float
    output: IO[str]
    reports: IO[str]


@dataclass
class Timing:
    name: str
    wall: float
    cpu: float


class Pool:
    def __init__(self, config: pytest.Config) -> None:
        self.config = config
        self.cores = len(os.sched_getaffinity(0))
        self.durations: dict[str, list[float]] = json.loads(DURATIONS.read_text())
        self.running: dict[int, Run] = {}
        self.timings: list[Timing] = []

    def tasks(self, items: list[pytest.Item]) -> list[Task]:
        """The longest first, and those that run alone last."""
        tasks = []
        for item in items:
            name = f"{item.path.name}::{item.name}"
            wall, cpu = self.durations.get(name, UNKNOWN)
            tasks.append(Task(item, name, wall, cpu / max(wall, 1)))
        return sorted(tasks, key=lambda task: (task.has_mark("alone"), -task.expected_seconds))

    def has_room_for(self, task: Task) -> bool:
        others = [run.task for run in self.running.values()]
        if not others:
            return True
        if not isolation.has_namespaces() or any(one.has_mark("alone") for one in [task, *others]):
            return False
        # Two clusters of Cassandra at once fail on a small machine.
        if task.has_mark("cassandra") and any(other.has_mark("cassandra") for other in others):
            return False
        load = task.load + sum(other.load for other in others)
        return len(others) < MAX_TESTS_PER_CORE * self.cores and load <= MAX_LOAD_PER_CORE * self.cores

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool | None:
        if self.config.option.collectonly or session.testsfailed:
            return None
        waiting = self.tasks(session.items)
        try:
            while waiting or self.running:
                task = next((task for task in waiting if self.has_room_for(task)), None)
                if task is None:
                    self.finish(*os.wait4(-1, 0))
                elif session.shouldfail:
                    waiting.clear()
                else:
                    waiting.remove(task)
                    self.start(task)
        finally:
            for pid in self.running:
                os.kill(pid, signal.SIGTERM)
            for pid in self.running:
                os.waitpid(pid, 0)
        return True

    def start(self, task: Task) -> None:
        run = Run(task, time.monotonic(), scratch_file(), scratch_file())
        sys.stdout.flush()
        pid = os.fork()
        if pid == 0:
            for stream in (sys.stdout, sys.stderr):
                os.dup2(run.output.fileno(), stream.fileno())
            isolation.exit_after(lambda: isolation.supervise(lambda: self.run_test(run), task.timeout_seconds))
        self.running[pid] = run

    def run_test(self, run: Run) -> int:
        """In the child process."""
        # As a failure, an interruption shows where the test was, and its fixtures clean up.
        signal.signal(signal.SIGINT, lambda *_: pytest.fail("interrupted"))
        for report in runtestprotocol(run.task.item, log=False):
            data = self.config.hook.pytest_report_to_serializable(config=self.config, report=report)
            print(json.dumps(data), file=run.reports, flush=True)
        return 0

    def finish(self, pid: int, status: int, usage: resource.struct_rusage) -> None:
        run = self.running.pop(pid)
        self.timings.append(Timing(run.task.name, time.monotonic() - run.began, usage.ru_utime + usage.ru_stime))
        with run.output, run.reports:
            run.output.seek(0)
            run.reports.seek(0)
            output = run.output.read()
            hook = self.config.hook
            reports = [
                hook.pytest_report_from_serializable(config=self.config, data=json.loads(line)) for line in run.reports
            ]
        item = run.task.item
        code = os.waitstatus_to_exitcode(status)
        if code != 0 or not any(report.when == "teardown" for report in reports):
            why = f"its process ended with status {code}"
            if code == isolation.TIMED_OUT:
                why = f"timed out after {run.task.timeout_seconds} s"
            why += "".join(f"\n{report.longreprtext}" for report in reports if report.failed)
            reports = [pytest.TestReport(item.nodeid, item.location, {}, "failed", why, "call")]
        self.log(item, reports, output)
        if output and self.config.option.verbose > 0 and not any(report.failed for report in reports):
            print("\n" + output.rstrip(), end="", flush=True)

    def log(self, item: pytest.Item, reports: list[pytest.TestReport], output: str) -> None:
        item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
        for report in reports:
            if isinstance(report.longrepr, list):
                # JSON has made a list of a skipped test's file, line and reason.
                report.longrepr = tuple(report.longrepr)
            if report.skipped and self.config.option.no_skips:
                report.outcome = "failed"
                report.longrepr = f"a skipped test fails this run (--no-skips): {report.longrepr}"
            report.sections.append(("its output", output))
            item.ihook.pytest_runtest_logreport(report=report)
        item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if not self.timings:
            return
        slowest = sorted(self.timings, key=lambda timing: -timing.wall)[:SLOWEST_SHOWN]
        lines = [f"{'wall s':>7} {'CPU s':>7}  slowest tests"]
        lines += [f"{timing.wall:7.0f} {timing.cpu:7.0f}  {timing.name}" for timing in slowest]
        if len(self.timings) > SLOWEST_SHOWN:
            terminalreporter.write_line("\n" + "\n".join(lines))
        if self.config.option.record_durations:
            self.durations |= {timing.name: [round(timing.wall), round(timing.cpu)] for timing in self.timings}
            rows = [f"{json.dumps(name)}: {json.dumps(times)}" for name, times in sorted(self.durations.items())]
            DURATIONS.write_text("{\n" + ",\n".join(rows) + "\n}\n")


def scratch_file() -> IO[str]:
    return tempfile.TemporaryFile("a+", errors="replace")
