"""What a catalogue of ten times the usual size costs, for `Tools/bench --catalog-scale`: at most twelve times the time
and memory. Each format is read in a dry run, and CSV is imported into three new nodes until each finds every title."""

import argparse
import csv
import functools
import json
import shutil
import statistics
import subprocess
import sys
import time
import zipfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any
from xml.sax.saxutils import escape

import viewers
from bars import Bar, run_benchmark
from cluster import MARQUEE, Cluster, address, expect, wait_until

FACTOR = 10
MAX_RATIO = 12
COLUMNS = ["video_id", "title", "release_year", "genres", "cast", "synopsis"]
Film = dict[str, Any]
Costs = dict[str, float]


def repeated(films: list[Film], count: int) -> Iterator[Film]:
    """Copies differ in their texts, so that a workbook cannot share them."""
    for number in range(count):
        copy, index = divmod(number, len(films))
        film = films[index]
        yield (
            film
            | {name: f"{film[name]} {copy}" for name in ("title", "synopsis") if name in film}
            | {"video_id": f"film-{number}"}
        )


def rows(films: Iterable[Film]) -> Iterator[list[Any]]:
    yield COLUMNS
    for film in films:
        values = [film.get(name, "") for name in COLUMNS]
        yield ["; ".join(value) if isinstance(value, list) else value for value in values]


def write_workbook(path: Path, films: Iterable[Film]) -> None:
    """With shared strings, as Excel saves it."""
    strings: dict[str, int] = {}

    def cell(value: int | str) -> str:
        if isinstance(value, int):
            return f"<c><v>{value}</v></c>"
        return f'<c t="s"><v>{strings.setdefault(value, len(strings))}</v></c>'

    kinds = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    links = "".join(
        f'<Relationship Id="{kind}" Type="{kinds}/{kind}" Target="{kind}.xml"/>'
        for kind in ("worksheet", "sharedStrings")
    )
    sheet = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in rows(films))
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as book:
        book.writestr(
            "xl/workbook.xml",
            f'<workbook xmlns:r="{kinds}"><sheets><sheet name="Films" r:id="worksheet"/></sheets></workbook>',
        )
        book.writestr("xl/_rels/workbook.xml.rels", f"<Relationships>{links}</Relationships>")
        book.writestr("xl/worksheet.xml", f"<worksheet><sheetData>{sheet}</sheetData></worksheet>")
        book.writestr(
            "xl/sharedStrings.xml", "<sst>" + "".join(f"<si><t>{escape(text)}</t></si>" for text in strings) + "</sst>"
        )


def write(path: Path, films: Iterable[Film]) -> None:
    if path.suffix == ".xlsx":
        write_workbook(path, films)
        return
    with path.open("w", encoding="utf-8", newline="") as file:
        if path.suffix == ".csv":
            csv.writer(file).writerows(rows(films))
        elif path.suffix == ".json":
            json.dump(list(films), file)
        else:
            file.writelines(json.dumps(film) + "\n" for film in films)


def peak_megabytes(pid: int) -> float:
    """Zero once the process has ended. The figure of wait4 would include this script's own memory."""
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return next((int(line.split()[1]) / 1000 for line in lines if line.startswith("VmHWM:")), 0)


def run_import(count: int, *words: str | Path) -> Costs:
    began = time.monotonic()
    peak = 0.0
    with subprocess.Popen([MARQUEE, "import", *words], stdout=subprocess.PIPE, text=True) as process:
        while True:
            peak = max(peak, peak_megabytes(process.pid))
            try:
                said = process.communicate(timeout=0.01)[0]
                break
            except subprocess.TimeoutExpired:
                continue
    expect(process.returncode == 0 and f"{count} titles" in said, f"the import says {said}")
    return {"seconds": time.monotonic() - began, "MB": peak}


def import_into_cluster(file: Path, count: int, configuration: str) -> Costs:
    cluster = Cluster(file.parent / "cluster", configuration=configuration)
    nodes = (1, 2, 3)
    connection = ["--node", address(1), "--secret-file", str(cluster.directory / "token-secret")]
    try:
        cluster.up()
        cluster.marquee("schema", "apply", *connection)
        began = time.monotonic()
        cpu = cluster.cpu_seconds()
        costs = run_import(count, file, *connection)
        wait_until(
            lambda: all(cluster.metrics(node)["marquee_search_titles"] == count for node in nodes), 900, "all are found"
        )
        return costs | {
            "until every node finds all, seconds": time.monotonic() - began,
            "nodes, CPU seconds": cluster.cpu_seconds() - cpu,
            "largest node, MB": max(peak_megabytes(cluster.pid(node)) for node in nodes),
        }
    finally:
        cluster.down()
        shutil.rmtree(cluster.directory, ignore_errors=True)


def compare(name: str, measure: Callable[[int], Costs], count: int) -> list[Bar]:
    """The usual size runs twice before and twice after the large one, because a machine's speed drifts."""
    runs = [measure(size) for size in (count, count, count * FACTOR, count, count)]
    large = runs.pop(2)
    usual = {what: statistics.mean(run[what] for run in runs) for what in large}
    return [
        Bar(f"{name}, {what}, from {usual[what]:.1f} to {cost:.1f}", cost / usual[what], MAX_RATIO)
        for what, cost in large.items()
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--catalog", required=True)
    parser.add_argument("--titles", type=int, default=36_000, help="the usual size")
    parser.add_argument("--formats", nargs="*", default=["jsonl", "json", "xlsx", "csv"], help="for the dry runs")
    parser.add_argument("--configuration", default="", help="YAML for the nodes")
    arguments = parser.parse_args()
    films = viewers.films(arguments.catalog)

    def measure(directory: Path) -> list[Bar]:
        @functools.cache
        def file(kind: str, count: int) -> Path:
            path = directory / f"films-{count}.{kind}"
            write(path, repeated(films, count))
            return path

        def dry_run(kind: str, count: int) -> Costs:
            return run_import(count, file(kind, count), "--dry-run")

        def real_run(count: int) -> Costs:
            return import_into_cluster(file("csv", count), count, arguments.configuration + "\n")

        bars = []
        for kind in arguments.formats:
            bars += compare(f"dry run of {kind}", functools.partial(dry_run, kind), arguments.titles)
        return bars + compare("import", real_run, arguments.titles)

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
