"""The manual's tables of recorded figures. A page has each between `<!-- figures: NAME -->` and `<!-- end -->`."""

import json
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
    "frame": "The HTTP framework alone",
    "steering": "Steering manifest",
    "profiles": "List profiles",
    "search": "Search",
    "home": "Home page, cached",
    "home_cold": "Home page, cold, at 300 a second",
    "refresh": "Token refresh, at 240 a second",
    "renewal": "Stream renewal alone",
    "position": "Position report alone",
    "events": "Playback events alone",
}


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
    costs = json.loads(FILES["services"].read_text())
    rows = [[label, f"{costs['operations'][name]['cpu_us']:,}"] for name, label in REQUEST_ROWS.items()]
    return table(costs, ["Request", "CPU, µs"], rows)


def playback() -> str:
    costs = json.loads(FILES["services"].read_text())

    def row(conditions: str, of: Json) -> list[str]:
        return [conditions, *(f"{of[name]['cpu_us']:,.0f}" for name in ("manifest", "heartbeat"))]

    rows = [row("3 nodes, saturated", costs["operations"])]
    rows += [row(f"{nodes} nodes, lightly loaded", of) for nodes, of in costs["scale"].items()]
    minute = f"A whole minute of a stream costs three saturated nodes {costs['stream_minute_cpu_us']:,} µs.\n"
    return table(costs, ["Conditions", "Manifest, µs", "Heartbeat, µs"], rows) + minute


TABLES: dict[str, Callable[[], str]] = {one.__name__: one for one in (store, instructions, requests, playback)}


def pages() -> dict[Path, str]:
    """The performance pages, as they are with the recorded figures."""
    return {
        page: MARKED.sub(lambda found: found[1] + TABLES[found[2]]() + found[3], page.read_text())
        for page in (ROOT / "Cluster" / "docs" / "performance").glob("*.md")
    }
