"""The desk with a real catalogue: it is imported, searched and opened in a browser. `Tools/bench --desk` runs it."""

import argparse
import functools
import json
import statistics
import sys
import time
from pathlib import Path

import viewers
from bars import Bar, run_benchmark
from browser import Browser, browser
from cluster import Cluster, address, load_schemas

PASSWORD = "open sesame"
FEW_TITLES = 100
QUERIES = ["the", "love", "night of", "a", "man", "zzzz", "e", "story", "king", "war"]
# Milliseconds from a change of the search field to the frame that shows its results.
SEARCH = """new Promise(resolve => {
  const field = document.querySelector("[name=q]"), began = performance.now()
  new PerformanceObserver((list, observer) => {
    if (!list.getEntries().some(entry => entry.startTime >= began && entry.name.includes("catalog-entries"))) return
    observer.disconnect()
    requestAnimationFrame(() => requestAnimationFrame(() => resolve(performance.now() - began)))
  }).observe({type: "resource"})
  field.value = %s
  field.dispatchEvent(new Event("input"))
})"""


def import_and_search(desk: Browser, file: Path, count: int) -> float:
    """Returns the median milliseconds of a search."""
    desk.click("link", "Import")
    began = time.monotonic()
    desk.attach("Choose a catalogue", file)
    desk.sees(f"Import {count:,} titles", 120)
    read = time.monotonic()
    desk.click("button", f"Import {count:,} titles")
    desk.sees("titles imported", 600)
    imported = time.monotonic()
    desk.click("link", "Titles")
    desk.sees(f"of {count:,} titles", 120)
    # The nodes finish their search indexes.
    time.sleep(10)
    searches: list[float] = [desk.run(SEARCH % json.dumps(query)) for query in QUERIES]
    print(
        f"{count:,} titles: preview {read - began:.1f} s, import {imported - read:.1f} s,"
        f" search {statistics.median(searches):.0f} ms, at most {max(searches):.0f} ms"
    )
    return statistics.median(searches)


def measure(catalog: str, directory: Path) -> list[Bar]:
    films = viewers.films(catalog)
    cluster = Cluster(directory / "cluster")
    medians = []
    try:
        cluster.up()
        load_schemas()
        cluster.hire("eve", "content", PASSWORD)
        with browser() as desk:
            desk.open(f"http://{address(1)}:8080/desk")
            desk.type("Name", "eve")
            desk.type("Password", PASSWORD)
            desk.click("button", "Sign in")
            for count in (FEW_TITLES, len(films)):
                file = directory / f"{count}.ndjson"
                file.write_text("".join(json.dumps(film) + "\n" for film in films[:count]))
                medians.append(import_and_search(desk, file, count))
    finally:
        cluster.down()
    return [Bar(f"a search of all titles over one of {FEW_TITLES}", medians[1] / medians[0], 4)]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--catalog", required=True)
    sys.exit(run_benchmark(functools.partial(measure, parser.parse_args().catalog)))
