"""Measures the costs that the manual's tables show, and writes those tables. `Tools/bench --peers --figures` runs it.

store         CPU per read and write on one node and on three, in turns with a warmed Cassandra
instructions  instructions per read and write, which `Tools/test --all instructions` compares with
services      CPU and bytes per request on saturated nodes, disk space, and two sizes of cluster
shapes        CPU of each kind of statement with default settings, in turns with a warmed Cassandra
first_frame   a film's start on a slow link, beside stock players; needs root
home          real home pages, scored on viewings that were held back; needs --movielens

Nothing else may run on the machine. It takes an hour or more on two cores.
"""

import argparse
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import counts
import figure_tables
import home_quality
import large
import pairs
import scale
import shapes
from bars import Bar, run_benchmark
from cluster import ROOT, expect
from scale_runs import run_real
from shape_list import SHAPES

PARTS = list(figure_tables.FILES)
PAIRS = 5
Json = dict[str, Any]


def rounded(rounds: dict[str, shapes.Pairs]) -> Json:
    return {"cpu_us": {name: [[round(cost, 1) for cost in pair] for pair in of] for name, of in rounds.items()}}


def store(directory: Path, peers: str) -> Json:
    settings = argparse.Namespace(peers=peers, pairs=PAIRS, warming=1, base=100, jmx=7100)
    write, read, periodic, _ = (result["rounds"] for result in pairs.compare(directory, settings, 3))
    bench = large.Bench(directory, peers, PAIRS)
    bench.small()
    bench.large()
    rounds = bench.rounds | {"write at QUORUM": write, "write at QUORUM, periodic": periodic, "read at QUORUM": read}
    return rounded(rounds)


def statements(directory: Path, peers: str) -> Json:
    bench = large.Bench(directory, peers, PAIRS)
    with bench.marquee("shapes") as (_, ours):
        return rounded(shapes.compare_all(bench, ours, SHAPES, flushes=False))


def first_frame(directory: Path) -> Json:
    file = directory / "first-frame.json"
    # It needs a network namespace of its own. A bar that does not hold is no reason to lose the figures.
    subprocess.run([ROOT / "Tools" / "bench", "--first-frame", "--output", file], check=False)
    expect(file.exists(), "the first frame's benchmark has failed")
    return {"runs": json.loads(file.read_text())}


def instructions(directory: Path) -> Json:
    """In the form that `Tools/bench --peers --alone --compare` reads."""
    return {f"instructions_{nodes}": counts.instructions(directory, nodes) for nodes in (1, 3)}


def services(directory: Path, peers: str) -> Json:
    file = directory / "costs.json"
    catalog = Path(peers).parent / "data" / "catalog.jsonl.zst"
    script = Path(__file__).with_name("services.py")
    command = [sys.executable, str(script), "--catalog", str(catalog), "--output", str(file)]
    # Its status also tells whether its own bars hold, which is no reason to lose the figures.
    subprocess.run([*command, "--only", "frame", "search", "home", "playback"], check=False)
    expect(file.exists(), "the services' benchmark has failed")
    scale.write_costs(file, {nodes: run_real(directory, nodes, with_viewers=True) for nodes in scale.FITTED}, file)
    # What `Tools/bench --size` has recorded stays.
    costs: Json = json.loads(figure_tables.FILES["services"].read_text()) | json.loads(file.read_text())
    return costs


def measure(directory: Path, arguments: argparse.Namespace) -> list[Bar]:
    measures = {
        "store": lambda: store(directory, arguments.peers),
        "instructions": lambda: instructions(directory),
        "services": lambda: services(directory, arguments.peers),
        "shapes": lambda: statements(directory, arguments.peers),
        "first_frame": lambda: first_frame(directory),
        "home": lambda: home_quality.measure(directory, arguments.movielens),
    }
    for part in arguments.only:
        figures = measures[part]() | figure_tables.origin()
        file = figure_tables.FILES[part]
        (arguments.output / file.name if arguments.output else file).write_text(json.dumps(figures, indent=2) + "\n")
    if not arguments.output:
        figure_tables.write_pages()
    return []


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--peers", required=True, help="the folder that holds latte/ and cassandra/")
    parser.add_argument("--only", nargs="*", choices=PARTS, default=PARTS, help="without a part: only the tables")
    parser.add_argument("--output", type=Path, help="a folder for the figures; the manual is then left as it is")
    parser.add_argument("--movielens", type=Path, help="the folder of GroupLens's ml-latest-small")
    parsed = parser.parse_args()
    if "home" in parsed.only and not parsed.movielens:
        parser.error("the part home needs --movielens FOLDER; --only names other parts")
    sys.exit(run_benchmark(lambda directory: measure(directory, parsed)))
