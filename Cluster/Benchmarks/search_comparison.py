"""Compares two binaries' search by title, for `Tools/bench --search-comparison`.

Every 20th title of the catalogue becomes a series of 24 episodes. The binaries take turns with the same queries, and
a query's time is its fastest. The run fails if a kind of query loses over half a point of accuracy, or if its p99
grows more than 1.5 times. Queries for episodes and genres are only reported.
"""

import argparse
import json
import random
import sys
import tempfile
from pathlib import Path
from typing import Any

from search import BARS, ROOT, Marquee, queries, summary, unpacked, words_of

SERIES_EVERY = 20
EPISODES = 24
MAX_ACCURACY_LOSS = 0.005
MAX_P99_RATIO = 1.5

Record = dict[str, Any]


def add_episodes(films: list[Record], rng: random.Random) -> None:
    """A quarter of the series number their episodes. The others have a pilot, then names made of titles' words."""
    words = [word for film in films for word in words_of(film["title"])]
    for index, film in enumerate(films[::SERIES_EVERY]):
        if index % 4 == 0:
            names = [f"Episode {number + 1}" for number in range(EPISODES)]
        else:
            names = ["Pilot"] + [" ".join(rng.choices(words, k=rng.randint(1, 4))) for _ in range(EPISODES - 1)]
        film["episodes"] = [{"id": f"{film['id']}-{number}", "title": name} for number, name in enumerate(names)]


def theme_queries(films: list[Record], count: int, rng: random.Random) -> list[Record]:
    named = [film for film in films[::SERIES_EVERY] if film["episodes"][0]["title"] == "Pilot"]
    credited = [film for film in films if film["cast"] and film["genres"]]
    asked = []
    for series, film in zip(rng.choices(named, k=count), rng.choices(credited, k=count), strict=True):
        for kind, text, meant in (
            ("episode name", rng.choice(series["episodes"][1:])["title"], series),
            ("series + pilot", f"{series['title']} pilot", series),
            ("actor + genre", f"{rng.choice(film['cast'])} {rng.choice(film['genres'])}", film),
        ):
            asked.append({"kind": kind, "text": text, "title": meant["title"]})
    return asked


def fastest_answers(binaries: list[Marquee], asked: list[Record], rounds: int) -> list[list[Record]]:
    turns = [[binary.answers(asked) for binary in binaries] for _ in range(rounds)]
    return [
        [min(answers, key=lambda answer: answer["us"]) for answers in zip(*runs, strict=True)]
        for runs in zip(*turns, strict=True)
    ]


def compare(before: Record, after: Record) -> list[str]:
    """Prints the figures, and returns the failures."""
    failures = []
    print(f"{'baseline, new':16} {'p99 ms':>15} {'ratio':>6} {'first':>15} {'in first ten':>15}")
    for kind, old in before.items():
        new = after[kind]
        ratio = new["p99"] / old["p99"]
        shares = ("success@1", "success@10")
        accuracy = " ".join(f"{old[share]:7.1%} {new[share]:7.1%}" for share in shares)
        print(f"{kind:16} {old['p99']:7.3f} {new['p99']:7.3f} {ratio:6.2f} {accuracy}")
        if kind not in BARS:
            continue
        if ratio > MAX_P99_RATIO:
            failures.append(f"{kind}: p99 is {ratio:.2f} times the baseline's")
        for share in shares:
            if round(old[share] - new[share], 6) > MAX_ACCURACY_LOSS:
                failures.append(f"{kind}: {share} fell from {old[share]:.1%} to {new[share]:.1%}")
    return failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--catalog", type=Path, required=True, help="titles, one JSON object a line; .zst is unpacked")
    parser.add_argument("--baseline", type=Path, required=True, help="the binary to compare with")
    parser.add_argument("--marquee", type=Path, default=ROOT / ".build/release/marquee", help="the new binary")
    parser.add_argument("--count", type=int, default=2000, help="queries of each kind")
    parser.add_argument("--rounds", type=int, default=3, help="turns of each binary")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="for the episodes and queries")
    arguments = parser.parse_args()
    rng = random.Random(arguments.seed)
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        films = [json.loads(line) for line in unpacked(arguments.catalog, directory).read_text().splitlines()]
        add_episodes(films, rng)
        catalog = Path(directory) / "with-episodes"
        catalog.write_text("".join(json.dumps(film) + "\n" for film in films))
        asked = queries(films, arguments.count, arguments.seed) + theme_queries(films, arguments.count, rng)
        binaries = [Marquee(path, catalog, directory) for path in (arguments.baseline, arguments.marquee)]
        answers = fastest_answers(binaries, asked, arguments.rounds)
    print(f"{len(films)} titles, {len(films[::SERIES_EVERY]) * EPISODES} episodes (seed {arguments.seed})")
    for name, binary in zip(("baseline", "new"), binaries, strict=True):
        index = binary.index or {}
        print(f"{name}: built in {index['build_cpu_seconds']:.2f} CPU-s, {index['memory_bytes'] / 1e6:.1f} MB")
    titles = {str(film["id"]): film["title"] for film in films}
    failures = compare(*(summary(asked, own, titles) for own in answers))
    for failure in failures:
        print(f"bench: {failure}", file=sys.stderr)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
