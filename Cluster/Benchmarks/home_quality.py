"""Scores real home pages on viewings that were held back. `Tools/bench --home-quality FOLDER` runs it.

The folder is GroupLens's ml-latest-small. A rating of four or more counts as a viewing. Each profile reports all but
the latest fifth of its viewings through the API, and its page is then searched for those.
"""

import argparse
import csv
import json
import math
import statistics
import sys
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import viewers
from bars import Bar, run_benchmark
from cluster import Cluster, expect, load_schemas, wait_until

MIN_RATING = 4
MIN_VIEWINGS = 10
FILM_MS = 6_000_000
SCREEN_ROWS = 3
SCREEN_COLUMNS = 6

# For the page and for the most watched titles, each measure's mean over the profiles.
Scores = dict[str, dict[str, float]]


def read_table(file: Path) -> list[dict[str, str]]:
    expect(file.is_file(), f"{file} is missing. Unpack ml-latest-small from https://grouplens.org/datasets/movielens")
    with file.open(encoding="utf-8-sig", newline="") as lines:
        return list(csv.DictReader(lines))


def read_histories(folder: Path) -> list[list[str]]:
    """Each profile's titles, oldest first."""
    histories = defaultdict(list)
    for rating in sorted(read_table(folder / "ratings.csv"), key=lambda rating: int(rating["timestamp"])):
        if float(rating["rating"]) >= MIN_RATING:
            histories[rating["userId"]].append(rating["movieId"])
    return [titles for titles in histories.values() if len(titles) >= MIN_VIEWINGS]


def publish(cluster: Cluster, folder: Path) -> None:
    """A row in `encodes` makes a title playable without a video."""
    file = folder / "movies.csv"
    ids = [film["movieId"] for film in read_table(file)]
    encode = "INSERT INTO marquee.encodes (video_id, duration_ms) VALUES (?, ?)"
    viewers.insert((encode, ([(video_id, FILM_MS)] for video_id in ids)))
    secret = cluster.directory / "token-secret"
    cluster.marquee("import", file, "--columns", "movieId=video_id", "--secret-file", secret, seconds=600)
    wait_until(lambda: cluster.metrics(1)["marquee_search_titles"] == len(ids), 120, "all titles are indexed")


def report(viewer: viewers.Viewer, titles: list[str]) -> None:
    """Half an hour apart, up to now."""
    now_ms = int(time.time() * 1000)
    for age, video_id in enumerate(reversed(titles)):
        position = {"video_id": video_id, "position_ms": FILM_MS, "completed": True}
        body = position | {"reported_at_ms": now_ms - age * 1_800_000}
        while viewer.ask(1, "PUT", "playback/position", body, unless="rate") is None:
            time.sleep(1)


def page(viewer: viewers.Viewer) -> dict[str, list[str]]:
    def whole() -> dict[str, list[str]] | None:
        answer = viewer.ask(1, "GET", "home")
        rows = {row["id"]: [video["id"] for video in row["videos"]] for row in answer["rows"]}
        return None if answer.get("is_partial") else rows

    return dict(wait_until(whole, 30, "the home page is whole"))


def score(picks: list[str], screen: set[str], later: set[str]) -> dict[str, float]:
    gains = [1 / math.log2(rank + 2) for rank in range(10)]
    found = sum(gain for gain, video_id in zip(gains, picks, strict=False) if video_id in later)
    return {"ndcg_at_10": found / sum(gains[: len(later)]), "screen_recall": len(screen & later) / len(later)}


def measure(directory: Path, folder: Path) -> Scores:
    histories = read_histories(folder)
    known = [titles[: len(titles) * 4 // 5] for titles in histories]
    cluster = Cluster(directory / "home", 1)
    try:
        cluster.up()
        load_schemas()
        publish(cluster, folder)
        people = viewers.make(cluster, ["US"] * len(histories))
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(report, people, known))
        cluster.marquee("recommend", "train", "--secret-file", cluster.directory / "token-secret", seconds=600)
        time.sleep(10)
        pages = [page(viewer) for viewer in people]
    finally:
        cluster.down()
    chart = [video_id for video_id, _ in Counter(one for titles in known for one in titles).most_common()]
    sides = defaultdict(list)
    for rows, titles, seen in zip(pages, histories, map(set, known), strict=True):
        later = set(titles) - seen
        screen = {video_id for row in list(rows.values())[:SCREEN_ROWS] for video_id in row[:SCREEN_COLUMNS]}
        sides["page"].append(score(rows.get("for_you", []), screen, later))
        popular = [video_id for video_id in chart if video_id not in seen]
        sides["popularity"].append(score(popular, set(popular[: SCREEN_ROWS * SCREEN_COLUMNS]), later))
    return {
        side: {name: round(statistics.mean(one[name] for one in scores), 4) for name in scores[0]}
        for side, scores in sides.items()
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="it has movies.csv and ratings.csv")
    folder = parser.parse_args().folder

    def compare(directory: Path) -> list[Bar]:
        scores = measure(directory, folder)
        print(json.dumps(scores, indent=2))
        ratios = {name: scores["popularity"][name] / found for name, found in scores["page"].items()}
        return [Bar(f"{name} of popularity, over the page's", ratio, 1) for name, ratio in ratios.items()]

    return run_benchmark(compare)


if __name__ == "__main__":
    sys.exit(main())
