"""What searching the catalogue costs and finds: seeded queries of each kind over real titles, for `Tools/bench --search`.

A kind's bars are its p99 in milliseconds (engine time, one thread, the fastest of three passes a query) and how often the
title that was meant is among the first results; titles that read alike count as one. The first 30, 60 and 80% of
every title are typed too, and there only the film itself counts. With --peers tantivy answers the same queries in turns
with Marquee, and Xapian counts the titles that hold a phrase.
"""
import argparse
import json
import random
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
MAX_BUILD_CPU_SECONDS = 2
MAX_INDEX_BYTES = 15_000_000
# kind: p99 in milliseconds at most, among how many results the title is, how often at least
BARS = {
    "one word": (0.2, None, None),
    "two words": (0.2, None, None),
    "full title": (None, 1, 0.97),
    "3-letter prefix": (1, None, None),
    "as you type": (None, 10, 0.92),
    "one typo": (2, 10, 0.99),
    "facets": (0.5, None, None),
}
# percent of a title's characters typed: how often the film is among the first ten results, at least
TYPED_BARS = {30: 0.0, 60: 0.93, 80: 0.0}


def words_of(text):
    return re.findall(r"[^\W_]+", text)


def misspelt(word, rng):
    """The word with one letter left out, put in, exchanged or swapped with the next."""
    at = rng.randrange(len(word) - 1)
    letter = rng.choice("abcdefghijklmnopqrstuvwxyz")
    return rng.choice(
        [
            word[:at] + word[at + 1 :],
            word[:at] + letter + word[at:],
            word[:at] + letter + word[at + 1 :],
            word[:at] + word[at + 1] + word[at] + word[at + 2 :],
        ]
    )


def query(kind, film, rng):
    """A query of that kind that means `film`, or None where it cannot be asked for so."""
    title = film["title"]
    words = words_of(title)
    if kind in ("one word", "facets"):
        words = words_of(" ".join([title, *film["cast"], film["synopsis"]])) if rng.random() < 0.5 else words
        text = rng.choice(words) if words else None
    elif kind == "two words":
        names = [words_of(name)[-1] for name in film["cast"] if words_of(name)]
        text = f"{max(words, key=len)} {rng.choice(names)}" if words and names else None
    elif kind == "full title":
        text = title
    elif kind == "3-letter prefix":
        words = [word for word in words if len(word) >= 3]
        text = rng.choice(words)[:3] if words else None
    elif kind == "as you type":
        text = title[: round(len(title) * 0.6)].rstrip()
    else:
        longest = max(words, key=len, default="")
        changed = misspelt(longest, rng) if len(longest) >= 4 else longest
        text = title.replace(longest, changed, 1) if changed != longest else None
    return {
        "kind": kind,
        "text": text,
        "title": title,
        "complete": kind not in ("3-letter prefix", "as you type"),
        "facets": kind == "facets",
    }


def queries(films, count, seed):
    rng = random.Random(seed)
    found = []
    for kind in BARS:
        while sum(one["kind"] == kind for one in found[-count:]) < count:
            one = query(kind, rng.choice(films), rng)
            if one["text"]:
                found.append(one)
    return found


def alike(title):
    return " ".join(words_of(title.lower()))


def rank(answer, one, titles):
    """The place of the first result with the title that was meant; None if there is none."""
    places = (place for place, found in enumerate(answer["ids"], 1) if alike(titles[found]) == alike(one["title"]))
    return next(places, None)


def summary(asked, answers, titles):
    """For each kind p50 and p99 in milliseconds, and how often the title came first or among the first ten."""
    figures = {}
    for kind in dict.fromkeys(one["kind"] for one in asked):
        pairs = [(one, answer) for one, answer in zip(asked, answers) if one["kind"] == kind]
        times = sorted(answer["us"] / 1000 for _, answer in pairs)
        ranks = [rank(answer, one, titles) for one, answer in pairs]
        figures[kind] = {
            "p50": times[len(times) // 2],
            "p99": times[len(times) * 99 // 100],
            "success@1": sum(place == 1 for place in ranks) / len(ranks),
            "success@10": sum(place is not None for place in ranks) / len(ranks),
        }
    return figures


def failures(index, figures):
    found = []
    if index["build_cpu_seconds"] > MAX_BUILD_CPU_SECONDS:
        found.append(f"building took {index['build_cpu_seconds']:.2f} CPU-s, more than {MAX_BUILD_CPU_SECONDS}")
    if index["memory_bytes"] > MAX_INDEX_BYTES:
        found.append(f"the index takes {index['memory_bytes']} bytes, more than {MAX_INDEX_BYTES}")
    for kind, (slowest, among, least) in BARS.items():
        one = figures[kind]
        if slowest and one["p99"] > slowest:
            found.append(f"{kind}: p99 is {one['p99']:.3f} ms, more than {slowest}")
        if among and one[f"success@{among}"] < least:
            found.append(f"{kind}: success@{among} is {one[f'success@{among}']:.3f}, less than {least}")
    return found


class Marquee:
    """The index inside the binary, without a node around it."""

    def __init__(self, binary, catalog, directory):
        self.command = [str(binary), "search-bench", "--catalog", str(catalog)]
        self.directory = Path(directory)
        self.index = None

    def answers(self, asked):
        """For each query its time and the ids found."""
        path = self.directory / "queries"
        path.write_text("".join(json.dumps(one) + "\n" for one in asked))
        run = subprocess.run([*self.command, "--queries", str(path)], capture_output=True, text=True)
        if run.returncode:
            sys.exit(f"bench: {run.stderr.strip()}")
        self.index, *answers = map(json.loads, run.stdout.splitlines())
        return answers


def found_when_typed(marquee: Marquee, films: list[dict], percent: int) -> float:
    """The share of all films that are among the first ten results for the start of their title, rounded down."""
    starts = [film["title"][: max(1, len(film["title"]) * percent // 100)].rstrip() for film in films]
    texts = sorted(set(starts))
    answers = dict(zip(texts, marquee.answers([{"text": text} for text in texts])))
    return sum(str(film["id"]) in answers[start]["ids"] for film, start in zip(films, starts)) / len(films)


def show(figures):
    print(f"{'':16} {'p50 ms':>8} {'p99 ms':>8} {'s@1':>6} {'s@10':>6}")
    for kind, one in figures.items():
        print(f"{kind:16} {one['p50']:8.3f} {one['p99']:8.3f} {one['success@1']:6.3f} {one['success@10']:6.3f}")


def beside_tantivy(marquee, films, asked, titles, rounds):
    """Both answer all queries, one after the other; for each kind the median of the rounds' ratios of times."""
    from search_peers import Tantivy

    peer = Tantivy(films)
    pairs = []
    for _ in range(rounds):
        pairs.append((summary(asked, marquee.answers(asked), titles), summary(asked, peer.answers(asked), titles)))
    print(f"\ntantivy: built in {peer.build_cpu_seconds:.2f} CPU-s")
    show(pairs[-1][1])
    ratios = {
        kind: {
            figure: statistics.median(ours[kind][figure] / theirs[kind][figure] for ours, theirs in pairs)
            for figure in ("p50", "p99")
        }
        for kind in BARS
    }
    print(f"\n{'ours / theirs':16} {'p50':>8} {'p99':>8}")
    for kind, one in ratios.items():
        print(f"{kind:16} {one['p50']:8.2f} {one['p99']:8.2f}")
    return ratios


def phrases(films, count, rng):
    """Two to four words that follow one another in some field of a film."""
    found = []
    while len(found) < count:
        film = rng.choice(films)
        words = re.findall(r"[A-Za-z]+", rng.choice([film["title"], film["synopsis"] or "", *film["cast"][:1]]))
        length = rng.randint(2, 4)
        if len(words) >= length:
            start = rng.randrange(len(words) - length + 1)
            found.append(" ".join(words[start : start + length]))
    return found


def beside_xapian(marquee, catalog, asked, directory):
    """Phrases that Xapian counts differently, with both counts; None where the system's Python has no Xapian."""
    path = Path(directory) / "phrases"
    path.write_text("".join(json.dumps(one) + "\n" for one in asked))
    run = subprocess.run(
        ["/usr/bin/python3", str(Path(__file__).with_name("search_phrases.py")), str(catalog), str(path)],
        capture_output=True,
        text=True,
    )
    if run.returncode:
        print(f"\nphrases: not compared, {run.stderr.strip().splitlines()[-1]} (Debian: python3-xapian)")
        return None
    ours = marquee.answers([{"text": f'"{one}"', "complete": True, "facets": True} for one in asked])
    counts = [(one, answer["total"], int(count)) for one, answer, count in zip(asked, ours, run.stdout.split())]
    different = [one for one in counts if one[1] != one[2]]
    print(f"\nphrases: {len(counts) - len(different)} of {len(counts)} counted as by Xapian")
    return different


def unpacked(path, directory):
    """The catalogue as a plain file."""
    if path.suffix != ".zst":
        return path
    if not shutil.which("zstd"):
        sys.exit("bench: zstd is not here to unpack the catalogue (Debian: zstd)")
    plain = Path(directory) / "catalog"
    subprocess.run(["zstd", "-dqf", path, "-o", plain], check=True)
    return plain


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--catalog", type=Path, required=True, help="titles, one JSON object a line; .zst is unpacked")
    parser.add_argument("--marquee", type=Path, default=ROOT / ".build/release/marquee", help="the binary")
    parser.add_argument("--count", type=int, default=1000, help="queries of each kind")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="what the queries are drawn by")
    parser.add_argument("--peers", action="store_true", help="in turns with tantivy")
    parser.add_argument("--rounds", type=int, default=3, help="turns with --peers")
    parser.add_argument("--output", type=Path, help="a JSON file for the figures and all answers")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        catalog = unpacked(arguments.catalog, directory)
        films = [json.loads(line) for line in catalog.read_text().splitlines()]
        titles = {str(film["id"]): film["title"] for film in films}
        asked = queries(films, arguments.count, arguments.seed)
        marquee = Marquee(arguments.marquee, catalog, directory)
        answers = marquee.answers(asked)
        figures = summary(asked, answers, titles)
        index = marquee.index
        print(
            f"{index['titles']} titles: built in {index['build_cpu_seconds']:.2f} CPU-s, "
            f"{index['memory_bytes'] / 1e6:.1f} MB in memory "
            f"(seed {arguments.seed})"
        )
        show(figures)
        typed = {percent: found_when_typed(marquee, films, percent) for percent in TYPED_BARS}
        for percent, share in typed.items():
            print(f"first {percent}% of every title: the film is in the first ten {share:.1%} of the time")
        ratios, different = None, None
        if arguments.peers:
            ratios = beside_tantivy(marquee, films, asked, titles, arguments.rounds)
            some = phrases(films, arguments.count, random.Random(arguments.seed))
            different = beside_xapian(marquee, catalog, some, directory)
    if arguments.output:
        answers = [
            one | answer | {"rank": rank(answer, one, titles), "titles": [titles[found] for found in answer["ids"]]}
            for one, answer in zip(asked, answers)
        ]
        all_figures = {"index": index, "figures": figures, "typed": typed, "ratios": ratios, "answers": answers}
        arguments.output.write_text(json.dumps(all_figures, indent=1) + "\n")
    found = failures(index, figures)
    found += [
        f"first {percent}% of every title: success@10 is {typed[percent]:.3f}, less than {least}"
        for percent, least in TYPED_BARS.items()
        if typed[percent] < least
    ]
    found += [f'"{phrase}": {ours} titles, by Xapian {theirs}' for phrase, ours, theirs in different or []]
    for failure in found:
        print(f"bench: {failure}", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
