"""What an open console costs the node that serves it, screen by screen. `Tools/bench --console` runs it."""

import sys
import time
from pathlib import Path

from bars import Bar, run_benchmark
from browser import browser
from cluster import Cluster, address, load_schemas

SCREENS = ["Now", "Nodes", "Work", "Requests", "Viewing"]
SECONDS = 20
PASSWORD = "open sesame"


def core_percent(pid: int) -> float:
    """Over `SECONDS`. The scheduler counts nanoseconds, where /proc/PID/stat has only ticks."""

    def nanoseconds() -> int:
        return int(Path(f"/proc/{pid}/schedstat").read_text().split()[0])

    before = nanoseconds()
    time.sleep(SECONDS)
    return (nanoseconds() - before) / 1e9 / SECONDS * 100


def measure(directory: Path) -> list[Bar]:
    """The event loop's CPU, which does all the console's work, beyond that of the idle node."""
    cluster = Cluster(directory / "cluster")
    try:
        cluster.up()
        load_schemas()
        cluster.hire("olga", "operator", PASSWORD)
        costs = {}
        with browser() as device:
            device.open(f"http://{address(1)}:10000/console")
            device.type("Name", "olga")
            device.type("Password", PASSWORD)
            device.click("button", "Sign in")
            for screen in SCREENS:
                device.click("link", screen)
                costs[screen] = core_percent(cluster.pid(1))
        idle = core_percent(cluster.pid(1))
    finally:
        cluster.down()
    print(f"an idle node: {idle:.2f}% of a core")
    return [Bar(f"{screen}, % of a core beyond that", cost - idle, 1) for screen, cost in costs.items()]


if __name__ == "__main__":
    sys.exit(run_benchmark(measure))
