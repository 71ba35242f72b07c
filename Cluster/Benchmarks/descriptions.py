"""Described films on three nodes, without and with the search model, for `Tools/bench --descriptions`.

A line of the queries has a description, and after a tab either the film's title and year, or the IDs that fit.
"""

import argparse
import json
import os
import random
import sys
import tempfile
import time
import urllib.parse
from pathlib import Path
from typing import Any

import search
import viewers
from cluster import Cluster, load_schemas, wait_until
from http_load import Load, raw

NODES = (1, 2, 3)
MAX_CPU_MS = 10
MAX_MORE_MIB = 300
MAX_P99_RATIO = 1.5
MAX_ACCURACY_LOSS_PERCENT = 0.5

Film = dict[str, Any]


def read_queries(path: Path, films: list[Film]) -> list[tuple[str, set[str]]]:
    queries = []
    for line in path.read_text().splitlines():
        if line.startswith("#"):
            continue
        text, wanted, year = line.split("\t")
        named = {film["video_id"] for film in films if (film["title"], str(film["release_year"])) == (wanted, year)}
        queries.append((text, named or set(wanted.split(","))))
    return queries


def measure(
    cluster: Cluster, people: list[viewers.Viewer], queries: list[tuple[str, set[str]]], names: list[Film]
) -> dict[str, float]:
    def path(text: str) -> str:
        return f"titles?limit=10&q={urllib.parse.quote(text)}"

    def load(texts: list[str], rate: int) -> Load:
        made = Load(
            [(1, raw(*people[at % len(people)].words("GET", path(text)))) for at, text in enumerate(texts)], rate
        )
        assert not made.failed, made.failed[0]
        return made

    def is_found(text: str, wanted: set[str]) -> bool:
        return any(hit["video_id"] in wanted for hit in people[0].ask(1, "GET", path(text))["titles"])

    def is_named(at: int) -> bool:
        hits = people[at % len(people)].ask(1, "GET", path(names[at]["text"]))["titles"]
        return search.alike(names[at]["title"]) in [search.alike(hit["title"]) for hit in hits]

    found = sum(is_found(text, wanted) for text, wanted in queries)
    described = [queries[at % len(queries)][0] for at in range(500)]
    before = cluster.cpu_seconds(NODES)
    load(described, 50)
    cpu_ms = 1000 * (cluster.cpu_seconds(NODES) - before) / len(described)
    statuses = [Path(f"/proc/{cluster.pid(node)}/status").read_text() for node in NODES]
    return {
        "in the first ten": found,
        "CPU ms a description": cpu_ms,
        "% of names in first ten": 100 * sum(map(is_named, range(len(names)))) / len(names),
        "p99 ms of a name": min(load([name["text"] for name in names], 300).p99_ms() for _ in range(3)),
        "MiB of a node": max(int(text.partition("VmRSS:")[2].split()[0]) for text in statuses) / 1024,
    }


def embed(cluster: Cluster, model: Path | None) -> None:
    def total(name: str) -> float:
        return float(sum(cluster.metrics(node)[f"marquee_search_{name}"] for node in NODES))

    cluster.marquee("tools", "install", "--search-model", *(["--from", model] if model else []), seconds=900)
    began, before = time.monotonic(), cluster.cpu_seconds(NODES)
    wait_until(lambda: total("model_loaded") == len(NODES) and total("plots_embedded_total"), 60, "embedding begins")
    time.sleep(5)
    while total("plots_waiting"):
        time.sleep(2)
    print(
        f"{total('plots_embedded_total'):.0f} synopses embedded in {time.monotonic() - began:.0f} s"
        f" and {cluster.cpu_seconds(NODES) - before:.0f} CPU seconds"
    )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--catalog", type=Path, required=True)
    parser.add_argument("--queries", type=Path, nargs="+", default=[Path(__file__).with_name("descriptions.tsv")])
    parser.add_argument("--model", type=Path, help="an installed search-model folder (default: download it)")
    options = parser.parse_args()
    films = viewers.films(options.catalog)
    sets = [read_queries(path, films) for path in options.queries]
    complete = [{"cast": [], "synopsis": ""} | film for film in films]
    names = search.queries(complete, 200, seed=1)
    random.Random(1).shuffle(names)
    with tempfile.TemporaryDirectory() as folder:
        os.environ["XDG_DATA_HOME"] = folder
        cluster = Cluster(Path(folder) / "cluster")
        try:
            cluster.up()
            load_schemas()
            file = Path(folder) / "films.ndjson"
            file.write_text("".join(json.dumps(film) + "\n" for film in films))
            cluster.marquee("import", file, "--secret-file", cluster.directory / "token-secret", seconds=900)
            people = viewers.make(cluster, ["US"] * 100)
            wait_until(lambda: cluster.metrics(1)["marquee_search_titles"] == len(films), 120, "all are indexed")
            time.sleep(10)
            without = [measure(cluster, people, queries, names) for queries in sets]
            print(f"{sum('synopsis' in film for film in films)} of {len(films)} films have a synopsis")
            embed(cluster, options.model)
            with_model = [measure(cluster, people, queries, names) for queries in sets]
        finally:
            cluster.down()

    failures = []
    for path, queries, before, after in zip(options.queries, sets, without, with_model, strict=True):
        print(f"\n{path.name}, {len(queries)} descriptions\n{'':24}{'words':>8}{'model':>8}")
        for name in before:
            print(f"{name:24}{before[name]:8.1f}{after[name]:8.1f}")
        bars = {
            "CPU ms a description": MAX_CPU_MS,
            "p99 ms of a name": MAX_P99_RATIO * before["p99 ms of a name"],
            "MiB of a node": before["MiB of a node"] + MAX_MORE_MIB,
        }
        failures += [f"{name} is over {bar:.1f}" for name, bar in bars.items() if after[name] > bar]
        if before["% of names in first ten"] - after["% of names in first ten"] > MAX_ACCURACY_LOSS_PERCENT:
            failures.append("names are found less often")
    print(*failures, sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
