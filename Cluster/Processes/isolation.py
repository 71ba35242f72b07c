#!/usr/bin/env python3
"""Runs work in a network namespace of its own, and ends every process that it leaves behind.

Nodes detach from the command that starts them. They are adopted here, so their CPU time counts as the work's.
"""

import argparse
import ctypes
import os
import signal
import subprocess
import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import NoReturn

CLONE_NEWNET = 0x40000000
PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36
# The exit status after a timeout, as with timeout(1).
TIMED_OUT = 124
# The time that interrupted work has to clean up.
GRACE_SECONDS = 20
STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT, signal.SIGHUP}
LIBC = ctypes.CDLL(None, use_errno=True)
# Browsers believe that they are offline with loopback alone. Both ends of this link stay in the namespace.
# They get no IPv6 address: it would appear a second or two later, and Chromium then aborts its open requests.
NETWORK = """link set lo up
link add inside0 type veth peer name inside1
link set inside0 addrgenmode none
link set inside1 addrgenmode none
address add 192.0.2.1/32 dev inside0
link set inside0 up
link set inside1 up
"""


@cache
def has_namespaces() -> bool:
    """Whether this user may make them. Without, only one cluster at a time can have the usual ports."""
    command = ["unshare", "--net", "ip", "-batch", "-"]
    return subprocess.run(command, input=NETWORK, text=True, capture_output=True, check=False).returncode == 0


def enter_namespace() -> None:
    if LIBC.unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "no network namespace can be made")
    subprocess.run(["ip", "-batch", "-"], input=NETWORK, text=True, check=True)


def become_idle() -> None:
    """Linux shares the CPU equally among sessions before it looks at priorities, and each node has its own session."""
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    os.setsid()
    with suppress(OSError):
        Path("/proc/self/autogroup").write_text("19")


def end_descendants() -> None:
    """Killing a child makes its children ours, until none is left."""
    children = Path(f"/proc/self/task/{os.getpid()}/children")
    while pids := [int(word) for word in children.read_text().split()]:
        for pid in pids:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        for pid in pids:
            os.waitpid(pid, 0)


def exit_after(work: Callable[[], int]) -> NoReturn:
    """Ends a forked process without running its parent's exit handlers."""
    status = 1
    try:
        status = work()
    except Exception:
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(status)


def supervise(work: Callable[[], int], timeout_seconds: int = 0, is_idle: bool = False) -> int:
    """Runs `work` in a process group of its own, and returns its exit status.

    At the timeout (0: none) or a stop signal, that group gets SIGINT, and SIGKILL if it does not end in time.
    """
    signals = {signal.SIGCHLD, signal.SIGALRM, *STOP_SIGNALS}
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)
    if has_namespaces():
        enter_namespace()
    LIBC.prctl(PR_SET_CHILD_SUBREAPER, 1)
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    worker = os.fork()
    if worker == 0:
        if is_idle:
            become_idle()
        else:
            os.setpgid(0, 0)
        signal.signal(signal.SIGINT, signal.default_int_handler)
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, signals)
        exit_after(work)
    signal.alarm(timeout_seconds)
    try:
        return wait_for(worker, signals)
    finally:
        end_descendants()


def wait_for(worker: int, signals: set[signal.Signals]) -> int:
    """Interrupted work has failed, whatever its own status."""
    interruption = 0
    while True:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == worker:
            return interruption or (0 if status == 0 else max(1, os.waitstatus_to_exitcode(status)))
        if pid or (number := signal.sigwait(signals)) == signal.SIGCHLD:
            continue
        if not interruption:
            interruption = TIMED_OUT if number == signal.SIGALRM else 128 + number
            # A worker that has just been forked has no group yet.
            os.kill(-worker if os.getpgid(worker) == worker else worker, signal.SIGINT)
            signal.alarm(GRACE_SECONDS)
        elif number == signal.SIGALRM:
            return interruption


def execute(command: list[str]) -> NoReturn:
    # Python ignores these, and a program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    # Only the terminal's foreground group may read it.
    if os.isatty(0):
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.execvp(command[0], command)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--idle", action="store_true", help="uses only CPU time that nothing else wants")
    parser.add_argument("--timeout", type=int, default=0, metavar="SECONDS")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    if not arguments.command:
        parser.error("the command is missing")
    status = supervise(lambda: execute(arguments.command), arguments.timeout, is_idle=arguments.idle)
    if status == TIMED_OUT and arguments.timeout:
        print(f"\ntimed out after {arguments.timeout} s: {' '.join(arguments.command)}")
    return status


if __name__ == "__main__":
    sys.exit(main())
