"""Runs a cluster's nodes up to a chosen function, as a debugger would, so that a test can kill a node exactly there.

A breakpoint is an endless loop over the function's first instruction. It is set while all nodes are suspended.
"""

import os
import platform
import re
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster import MARQUEE, Cluster, expect, wait_until

JUMP_TO_ITSELF = {"x86_64": bytes.fromhex("ebfe"), "aarch64": bytes.fromhex("00000014")}


class Node:
    def __init__(self, folder: Path) -> None:
        with (folder / "node.log").open("ab") as log:
            command = [str(MARQUEE), "serve", "--config", str(folder / "marquee.yaml")]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.proc = Path("/proc", str(self.process.pid))
        wait_until(lambda: "[stack]" in self.maps() and "libc.so" in self.maps(), 30, "the binary is loaded")
        self.base = int(self.maps().split("-")[0], 16)
        # By address.
        self.replaced: dict[int, bytes] = {}

    def maps(self) -> str:
        return (self.proc / "maps").read_text()

    def suspend(self) -> None:
        self.process.send_signal(signal.SIGSTOP)
        _, status = os.waitpid(self.process.pid, os.WUNTRACED)
        expect(os.WIFSTOPPED(status), f"a node has ended with status {status}")

    def move_breakpoints(self, offsets: list[int]) -> None:
        jump = JUMP_TO_ITSELF[platform.machine()]
        with (self.proc / "mem").open("r+b", buffering=0) as memory:
            for place, code in self.replaced.items():
                os.pwrite(memory.fileno(), code, place)
            places = {self.base + offset for offset in offsets}
            self.replaced = {place: os.pread(memory.fileno(), len(jump), place) for place in places}
            for place in places:
                os.pwrite(memory.fileno(), jump, place)

    def is_at_breakpoint(self) -> bool:
        """The last word of a suspended thread's `syscall` file is its program counter."""
        counters = [file.read_text().split()[-1] for file in self.proc.glob("task/*/syscall")]
        return any(hex(place) in counters for place in self.replaced)


class Debugger:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.nodes: dict[int, Node] = {}
        self.symbols = subprocess.check_output(["nm", "--no-sort", MARQUEE], text=True)

    @contextmanager
    def suspended(self) -> Iterator[None]:
        for node in self.nodes.values():
            node.suspend()
        try:
            yield
        finally:
            for node in self.nodes.values():
                node.process.send_signal(signal.SIGCONT)

    def run_to(self, symbol: str) -> int:
        """Starts the nodes that are down. Returns the first to enter a function whose mangled name matches."""
        offsets = [int(found, 16) for found in re.findall(rf"(?m)^(\w+) [tTW] {symbol}$", self.symbols)]
        expect(offsets, f"the binary has no function {symbol}")
        with self.suspended():
            for number in range(1, self.cluster.nodes + 1):
                if number not in self.nodes:
                    self.nodes[number] = Node(self.cluster.directory / f"node-{number}")
                    self.nodes[number].suspend()
                self.nodes[number].move_breakpoints(offsets)
        return int(wait_until(self.halted_node, 120, f"a node reaches {symbol}"))

    def halted_node(self) -> int | None:
        with self.suspended():
            return next((number for number, node in self.nodes.items() if node.is_at_breakpoint()), None)

    def kill(self, number: int) -> None:
        """With SIGKILL. The other nodes go on without breakpoints."""
        process = self.nodes.pop(number).process
        process.kill()
        process.wait()
        with self.suspended():
            for node in self.nodes.values():
                node.move_breakpoints([])


@contextmanager
def debugging(cluster: Cluster) -> Iterator[Debugger]:
    """The cluster is stopped before and after the block."""
    debugger = Debugger(cluster)
    try:
        yield debugger
    except Exception:
        for number in range(1, cluster.nodes + 1):
            print(f"-- the end of node {number}'s log\n{cluster.log_tail(number)}", flush=True)
        for node in debugger.nodes.values():
            node.process.kill()
        raise
    finally:
        for node in debugger.nodes.values():
            node.process.terminate()
        for node in debugger.nodes.values():
            node.process.wait(60)
