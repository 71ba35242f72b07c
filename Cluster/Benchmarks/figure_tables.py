"""The manual's tables of recorded figures. A page has each between `<!-- figures: NAME -->` and `<!-- end -->`."""

import datetime
import json
import os
import re
import statistics
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from cluster import ROOT

FILES = {
    "store": ROOT / "Cluster" / "Benchmarks" / "recorded" / "store.json",
    "instructions": ROOT / "Cluster" / "Benchmarks" / "recorded" / "instructions.json",
    "services": ROOT / "Cluster" / "costs" / "costs.json",
}
MARKED = re.compile(r"(?s)(<!-- figures: (\w+) -->\n).*?(<!-- end -->)")
Json = dict[str, Any]

STORE_ROWS = {
    "point write": ("One node, 100,000 rows of 100 bytes", "Point write"),
    "point write, periodic": ("", "The same with `periodic`"),
    "point read, after those writes": ("", "Point read"),
    "newest 50 rows": ("One node, viewing histories", "Newest 50 rows"),
    "overwrite of 1 kB": ("One node, 1.2 million rows of 1 kB", "Overwrite"),
    "overwrite of 1 kB, periodic": ("", "The same with `periodic`"),
    "random read of 1 kB": ("", "Random read"),
    "write at QUORUM": ("Three nodes, `QUORUM`, rows of 100 bytes", "Point write"),
    "write at QUORUM, periodic": ("", "The same with `periodic`"),
    "read at QUORUM": ("", "Point read"),
}
INSTRUCTION_ROWS = {
    "kv read, cached": "Point read, cached",
    "kv read, from tables": "Point read, from table files",
    "newest 50 rows": "Newest 50 rows, cached",
    "kv write": "Point write",
    "history write": "Viewing history write",
    "history write, cached": "Viewing history write, just read",
}
REQUEST_ROWS = {
    "heartbeat": "Heartbeat, with deferred writes and sums",
    "first_heartbeats": "Each of a stream's first two heartbeats",
    "last_heartbeat": "A stream's last heartbeat",
    "manifest": "Manifest",
    "playlist": "Media playlist of 45 minutes",
    "steering": "Steering manifest",
    "refresh": "A device's token refresh",
    "home": "Home page, cached",
    "home_cold": "Home page, cold",
    "artwork": "Poster",
    "search": "Search",
    "profiles": "List profiles",
}


def origin() -> Json:
    model = re.findall(r"(?m)^model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    machine = f"{len(os.sched_getaffinity(0))} cores of {model[0] if model else os.uname().machine}"
    return {"date": str(datetime.datetime.now(datetime.UTC).date()), "machine": machine}


def table(figures: Json, head: list[str], rows: Iterable[Iterable[str]]) -> str:
    def line(cells: Iterable[str]) -> str:
        return "|" + "".join(f" {cell} |" if cell else " |" for cell in cells)

    lines = [line(head), "|---" * len(head) + "|", *map(line, rows)]
    return "\n".join(lines) + f"\n\nMeasured on {figures['date']}, on {figures['machine']}.\n"


def store() -> str:
    figures = json.loads(FILES["store"].read_text())

    def row(name: str) -> list[str]:
        rounds = figures["cpu_us"][name]
        ours, theirs = map(statistics.median, zip(*rounds, strict=True))
        ratios = [mine / other for mine, other in rounds]
        spread = f"{min(ratios):.2f} to {max(ratios):.2f}"
        return [*STORE_ROWS[name], f"{ours:.1f}", f"{theirs:.0f}", f"{statistics.median(ratios):.2f}", spread]

    head = ["Data", "Operation", "Marquee, µs", "Cassandra, µs", "Ratio", "Ratios of single pairs"]
    return table(figures, head, map(row, STORE_ROWS))


def instructions() -> str:
    figures = json.loads(FILES["instructions"].read_text())
    rows = [
        [label, *(f"{round(figures[f'instructions_{nodes}'][name]['instructions'], -2):,.0f}" for nodes in (1, 3))]
        for name, label in INSTRUCTION_ROWS.items()
    ]
    return table(figures, ["Operation", "One node", "Three nodes, `QUORUM`"], rows)


def requests() -> str:
    paced = json.loads(FILES["services"].read_text()).get("paced")
    if not paced:
        return "None are recorded.\n"
    rows = [
        [label, *(f"{paced['operations'][name][figure]:,.0f}" for figure in ("cpu_us", "replica_cpu_us"))]
        for name, label in REQUEST_ROWS.items()
    ]
    load = f"There were {paced['nodes']} nodes, and {paced['streams_per_node']:,} streams.\n"
    return table(paced, ["Request", "CPU, µs", "Of that on replicas"], rows) + load


TABLES: dict[str, Callable[[], str]] = {one.__name__: one for one in (store, instructions, requests)}


def pages() -> dict[Path, str]:
    """The performance pages, as they are with the recorded figures."""
    return {
        page: MARKED.sub(lambda found: found[1] + TABLES[found[2]]() + found[3], page.read_text())
        for page in (ROOT / "Cluster" / "docs" / "performance").glob("*.md")
    }


def write_pages() -> None:
    for page, text in pages().items():
        page.write_text(text)
