"""The CPU of many kinds of CQL statement on one node with `durability: periodic`, in turns with Cassandra, worst first.

Cassandra repeats each shape until it has stopped getting faster. Reads come first, on tables as they were filled.
`--large` and `--vectors` have data beyond the caches, and vector search.
"""

import argparse
import json
import statistics
import sys
from pathlib import Path

from bars import Bar, run_benchmark
from large import Bench, Server, Workload
from shape_list import FILLS, SCHEMA, SHAPES, Shape

# A shape above this ratio is timed in further pairs.
REPEATED_ABOVE = 0.4
# Our CPU and Cassandra's, in µs.
Pairs = list[tuple[float, float]]


def write_script(directory: Path, shape: Shape) -> Workload:
    """For latte."""
    statements = [statement for statement in (shape.statement, shape.then) if statement]
    schema = "".join(f"ctx.execute({json.dumps(text)}).await?;\n" for text in SCHEMA)
    prepare = "".join(f'ctx.prepare("{n}", {json.dumps(text)}).await?;\n' for n, text in enumerate(statements))
    run = "".join(f'ctx.execute_prepared("{n}", [{shape.values}]).await?;\n' for n in range(len(statements)))
    file = directory / "shape.rn"
    file.write_text(
        f"pub async fn schema(ctx) {{\n{schema}}}\n"
        f"pub async fn prepare(ctx) {{\n{prepare}}}\n"
        f"pub async fn run(ctx, cycle) {{\nlet i = cycle % {shape.operations};\nlet r = latte::hash(cycle);\n{run}}}\n"
    )
    return Workload(shape.name, str(file), "run", shape.operations, 1 / shape.limit)


def compare(bench: Bench, ours: Server, theirs: Server, shape: Shape) -> Pairs:
    load = write_script(bench.directory, shape)
    bench.warm([theirs], [load])
    ours.cpu_us(load)
    pairs = [(ours.cpu_us(load), theirs.cpu_us(load))]
    if pairs[0][0] > REPEATED_ABOVE * pairs[0][1]:
        pairs += [(ours.cpu_us(load), theirs.cpu_us(load)) for _ in range(bench.pairs - 1)]
    print(f"{shape.name}, µs: " + ", ".join(f"{a:,.1f} against {b:,.1f}" for a, b in pairs), flush=True)
    return pairs


def compare_all(bench: Bench, ours: Server, shapes: list[Shape], flushes: bool) -> dict[str, Pairs]:
    with bench.cassandra("shapes") as (peer, theirs):
        for server in (ours, theirs):
            server.latte.create(write_script(bench.directory, FILLS[0]).script, 1)
            for fill in FILLS:
                server.cpu_us(write_script(bench.directory, fill))
        if flushes:
            peer._peer("nodetool", 1, "flush")
        return {shape.name: compare(bench, ours, theirs, shape) for shape in shapes}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", required=True, help="the folder that holds latte/ and cassandra/")
    parser.add_argument("--only", nargs="+", default=[""], metavar="WORD", help="the shapes with one in their names")
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--flush", action="store_true", help="Cassandra flushes its memtables before the reads")
    arguments = parser.parse_args()
    shapes = [shape for shape in SHAPES if any(word in shape.name for word in arguments.only)]
    if not shapes:
        parser.error("no shape has such a name; shape_list.py has them")

    def measure(directory: Path) -> list[Bar]:
        bench = Bench(directory, arguments.peers, arguments.pairs)
        with bench.periodic("shapes") as ours:
            rounds = compare_all(bench, ours, shapes, arguments.flush)
        bars = [Bar(one.name, statistics.median(a / b for a, b in rounds[one.name]), one.limit) for one in shapes]
        return sorted(bars, key=lambda bar: -bar.found)

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
