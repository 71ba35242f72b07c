#!/usr/bin/env python3
"""Runs work in a network namespace of its own, and ends every process that it leaves behind.

  isolation.py [--idle] COMMAND...     --idle: only on CPU time that nothing else wants

Nodes detach from the command that starts them. They are adopted here, so their CPU time counts as the work's.
"""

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
LIBC = ctypes.CDLL(None, use_errno=True)
# Browsers believe that they are offline with loopback alone. Both ends of this link stay in the namespace.
NETWORK = """link set lo up
link add inside0 type veth peer name inside1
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
    with suppress(OSError):
        os.setsid()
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


def supervise(work: Callable[[], int]) -> int:
    """Runs `work` in a child process and returns its exit status. SIGTERM and SIGINT are passed on as SIGINT."""
    if has_namespaces():
        enter_namespace()
    LIBC.prctl(PR_SET_CHILD_SUBREAPER, 1)
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    worker = os.fork()
    if worker == 0:
        signal.signal(signal.SIGINT, signal.default_int_handler)
        exit_after(work)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: os.kill(worker, signal.SIGINT))
    try:
        while True:
            pid, status = os.wait()
            if pid == worker:
                return 0 if status == 0 else max(1, os.waitstatus_to_exitcode(status))
    finally:
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, signal.SIG_IGN)
        end_descendants()


if __name__ == "__main__":
    words = sys.argv[1:]
    if words[:1] == ["--idle"]:
        become_idle()
        del words[0]
    if not words or words[0] in ("-h", "--help"):
        sys.exit(__doc__)
    sys.exit(supervise(lambda: subprocess.call(words)))
