"""What requests cost a cluster: the CPU and the statements of all its nodes, less what they use while idle."""

import math
import re
import statistics
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import TypeVar

from cluster import request, wait_until

STATEMENTS = re.compile(rb"^marquee_coordinator_(?:serial_)?(?:reads|writes)_total (\d+)", re.MULTILINE)
IDLE_SECONDS = 4
# Of one core, for each node.
MAX_IDLE_SHARE = 0.03
Item = TypeVar("Item")


def process_cpu_seconds(pid: int) -> float:
    """From the clock that clock_getcpuclockid(3) would return. /proc counts only hundredths of a second."""
    return time.clock_gettime((~pid << 3) | 2)


@dataclass(frozen=True)
class Cost:
    """Of one request."""

    microseconds: float
    statements: float


def median(costs: Sequence[Cost]) -> Cost:
    return Cost(
        statistics.median(cost.microseconds for cost in costs), statistics.median(cost.statements for cost in costs)
    )


class Meter:
    def __init__(self, pids: dict[str, int]) -> None:
        """`pids` has each node's, by its IP address."""
        self.pids = pids
        self.idle_cpu_per_second = 0.0
        self.idle_statements_per_second = 0.0

    def cpu_seconds(self) -> float:
        return sum(map(process_cpu_seconds, self.pids.values()))

    def count(self, pattern: re.Pattern[bytes]) -> int:
        """The sum of the metrics that match."""
        pages = [request("GET", f"http://{host}:10000/metrics")[2] for host in self.pids]
        return sum(int(value) for page in pages for value in pattern.findall(page))

    def settle(self) -> None:
        """Waits until the nodes are idle, and notes what they use then."""

        def is_idle() -> bool:
            before = self.idle_statements_per_second
            began = time.monotonic()
            statements = self.count(STATEMENTS)
            cpu = self.cpu_seconds()
            time.sleep(IDLE_SECONDS)
            self.idle_cpu_per_second = (self.cpu_seconds() - cpu) / IDLE_SECONDS
            seconds = time.monotonic() - began
            self.idle_statements_per_second = (self.count(STATEMENTS) - statements) / seconds
            is_steady = math.isclose(self.idle_statements_per_second, before, rel_tol=0.15)
            return is_steady and self.idle_cpu_per_second < MAX_IDLE_SHARE * len(self.pids)

        wait_until(is_idle, 300, "the nodes come to rest")

    def statements(self) -> float:
        """A count that stands still while the nodes are idle. Their background jobs blur it by a few statements."""
        began = time.monotonic()
        count = self.count(STATEMENTS)
        return count - self.idle_statements_per_second * (began + time.monotonic()) / 2

    def cost(self, send: Callable[[Sequence[Item]], object], *rounds: Sequence[Item]) -> Cost:
        """Each item of a round is one request. The CPU is the median round's, since a background job can spoil one."""
        statements = self.statements()
        microseconds = []
        for items in rounds:
            began = time.monotonic()
            cpu = self.cpu_seconds()
            send(items)
            cpu = self.cpu_seconds() - cpu - self.idle_cpu_per_second * (time.monotonic() - began)
            microseconds.append(cpu * 1e6 / len(items))
        return Cost(statistics.median(microseconds), max(0, self.statements() - statements) / sum(map(len, rounds)))


def settle(meters: Iterable[Meter]) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(Meter.settle, meters))
