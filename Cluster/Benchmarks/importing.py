#!/usr/bin/env python3
"""Time and memory of `marquee import --jellyfin` for a library and for one ten times as large.

`Tools/bench --importing` runs it. By default the libraries are only read (`--dry-run`). With `--cluster`, each is
imported into a new node that does not encode."""

import argparse
import json
import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from bars import Bar, run_benchmark
from cluster import MARQUEE, Cluster, address, expect, load_schemas

SUBTITLES = "1\n00:00:01,000 --> 00:00:02,000\nHello.\n"
FILES_PER_STEP = 10
VIDEOS_PER_STEP = 5


@dataclass
class Cost:
    seconds: float
    peak_mib: float


def make_library(root: Path, files: int) -> None:
    """Films in their own folders, films in one large folder, short series, and one long series."""
    for step in range(files // FILES_PER_STEP):
        film = f"Films/Film {step} (1999)/Film {step} (1999)"
        show = f"Shows/Show {step // 20}/Season {step // 10 % 2 + 1}/Show {step // 20} - "
        loose = f"Loose/Loose.{step}.Title.2011.1080p.BluRay.x264-GRP"
        movie = f"<movie><title>Salt & Smoke {step}</title><mpaa>GB-12A</mpaa><plot>{'Words. ' * 60}</plot></movie>"
        contents = {
            f"{film}.mkv": film,
            f"{film}.nfo": movie,
            f"{film}.English.srt": SUBTITLES,
            f"{film}-trailer.mkv": film,
            f"{loose}.mkv": loose,
            f"{loose}.nfo": movie,
            f"{show}{2 * (step % 10) + 1:02}.mkv": show,
            f"{show}{2 * (step % 10) + 2:02}.mkv": show,
            f"Shows/Long {step // 1000}/Long {step // 1000} S01E{step % 1000:03}.mkv": str(step),
            f"{loose}.pt-BR.srt": SUBTITLES,
        }
        for name, text in contents.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)


def run_import(root: Path, files: int, options: list[str]) -> Cost:
    output = root.with_suffix(".json")
    words = [str(MARQUEE), "import", "--jellyfin", str(root), "--json", *options]
    began = time.monotonic()
    with output.open("w") as sink, subprocess.Popen(words, stdout=sink, stderr=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    cost = Cost(time.monotonic() - began, usage.ru_maxrss / 1024)
    expect(status == 0, f"the import failed: {output.read_text()[-300:]}")
    result = json.loads(output.read_text())
    videos = result.get("videos_queued") or sum(len(title["videos"]) for title in result["titles"])
    expect(videos == files // FILES_PER_STEP * VIDEOS_PER_STEP, f"it found {videos} videos in {files} files")
    print(f"{files:,} files, {videos:,} videos: {cost.seconds:.2f} s, {cost.peak_mib:.0f} MiB", flush=True)
    return cost


def measure_size(directory: Path, files: int, uses_cluster: bool) -> Cost:
    root = directory / f"library-{files}"
    make_library(root, files)
    if not uses_cluster:
        return run_import(root, files, ["--dry-run"])
    cluster = Cluster(directory / f"cluster-{files}", nodes=1, configuration="encoding: {workers: 0}\n")
    try:
        cluster.up()
        load_schemas()
        return run_import(root, files, ["--node", address(1), "--secret-file", str(cluster.directory / "token-secret")])
    finally:
        cluster.down()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=5000, help="files in the smaller library")
    parser.add_argument("--cluster", action="store_true", help="import into a node")
    arguments = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        small, large = (measure_size(directory, arguments.files * factor, arguments.cluster) for factor in (1, 10))
        return [
            Bar("time for ten times the files", large.seconds / small.seconds, 12),
            Bar("memory for ten times the files", large.peak_mib / small.peak_mib, 12),
        ]

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
