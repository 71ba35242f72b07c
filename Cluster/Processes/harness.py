"""Runs process tests: functions whose names begin with `test_`, each with a folder of its own, and counts them.

Nodes are started through the release binary; what a test starts is ended with it, by pid.
"""
import ctypes
import inspect
import multiprocessing
import os
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from concurrent.futures import ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Workloads"))

from cluster import Cluster, StepFailed  # noqa: E402

CLONE_NEWNET = 0x40000000
LOOPBACK_UP = ["ip", "link", "set", "lo", "up"]


class Skipped(Exception):
    """The test needs something that is not here; the reason in words."""


@contextmanager
def running_cluster(directory, nodes=1, configuration="", listen=""):
    """A cluster that is up inside the block and gone after it; `configuration` and `listen` as `Cluster` takes them."""
    cluster = Cluster(Path(directory) / "cluster", nodes, configuration, listen)
    try:
        cluster.up()
        yield cluster
    except Exception:
        for node in range(1, nodes + 1):
            print(f"-- the end of node {node}'s log\n{cluster.log_tail(node)}", flush=True)
        raise
    finally:
        cluster.down()


def own_network():
    """Gives this process a loopback of its own, where its clusters meet no other's."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "no network namespace can be made")
    subprocess.run(LOOPBACK_UP, check=True)


def lanes(alone):
    """Where tests run. They mostly wait, so two run at once where namespaces can be made."""
    context = multiprocessing.get_context("fork")
    if alone or subprocess.run(["unshare", "--net", *LOOPBACK_UP], capture_output=True).returncode != 0:
        return ProcessPoolExecutor(1, context)
    return ProcessPoolExecutor(2, context, own_network)


def attempt(test):
    """How a test ended (ok, skipped, FAILED), and the words behind its name."""
    directory = tempfile.mkdtemp(prefix="marquee-test-")
    began = time.monotonic()
    try:
        test(Path(directory))
        return "ok", f" ({time.monotonic() - began:.1f} s)"
    except Skipped as reason:
        return "skipped", f": {reason}"
    except StepFailed as failure:
        return "FAILED", f": {failure}"
    except Exception:
        return "FAILED", f":\n{traceback.format_exc()}"
    finally:
        shutil.rmtree(directory, ignore_errors=True)


def attempt_in_lane(test):
    """Also returns what the test and its children printed, so that lanes do not mix their lines."""
    with tempfile.TemporaryFile("a+", errors="replace") as output:
        for stream in (sys.stdout, sys.stderr):
            os.dup2(output.fileno(), stream.fileno())
        outcome, words = attempt(test)
        sys.stdout.flush()
        output.seek(0)
        return outcome, f"{outcome:<8}{test.__name__}{words}", output.read()


def run(modules, wanted="", alone=False):
    """Runs the modules' tests whose names contain `wanted`; prints a line each, the failures once more, and
    `N passed, N failed`."""
    tests = [test for module in modules for name, test in inspect.getmembers(module, inspect.isfunction)
             if name.startswith("test_") and test.__module__ == module.__name__ and wanted in name]
    lines = {"ok": [], "FAILED": [], "skipped": []}
    pool = lanes(alone)
    try:
        for ended in as_completed(pool.submit(attempt_in_lane, test) for test in tests):
            outcome, line, output = ended.result()
            lines[outcome].append(line)
            print(output + line, flush=True)
    finally:
        pool.shutdown(cancel_futures=True)
    passed, failed, skipped = map(len, lines.values())
    print(*lines["FAILED"], f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""), sep="\n")
    return 1 if failed or not passed else 0
