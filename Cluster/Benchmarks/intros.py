"""The accuracy and the cost of intro detection, on generated seasons. `Tools/bench --intros` runs it.

Tune the detector only with `--set tuning`.
"""

import argparse
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Any

from bars import Bar, run_benchmark
from cluster import TOOLS, Cluster, expect, wait_until
from encodes import ask, begin, ffmpeg, published, running
from intro_seasons import RATE, Recordings, Scene, Season, span

# Each season's traits and its number of episodes.
SEASONS = {
    "tuning": [("recap scene", 5), ("lead-in pilot", 5), ("montage", 5), ("bare recap montage", 5)],
    "held-out": [
        ("scene", 3),
        ("montage", 6),
        ("recap scene", 12),
        ("lead-in pilot", 7),
        ("recap montage", 7),
        ("lead-in scene", 6),
        ("bare recap montage", 4),
    ],
}
FOOTAGE_SECONDS = 2


class Score:
    def __init__(self) -> None:
        self.counts: Counter[str] = Counter()
        self.story_seconds = 0.0

    def add(self, scenes: list[Scene], video: dict[str, Any]) -> None:
        self.counts["proposals"] += sum(marker["state"] == "proposed" for marker in video["markers"])
        sure = [marker for marker in video["markers"] if marker["state"] == "detected"]
        spans = {marker["kind"]: (marker["from_ms"] / 1000, marker["to_ms"] / 1000) for marker in sure}
        for kind in "intro", "credits":
            truth = span(scenes, kind)
            found = spans.get(kind)
            self.counts[kind] += truth is not None
            if found:
                overlap = max(0, min(found[1], truth[1]) - max(found[0], truth[0])) if truth else 0
                self.story_seconds = max(self.story_seconds, found[1] - found[0] - overlap)
            if found and truth and max(abs(found[0] - truth[0]), abs(found[1] - truth[1])) <= 1:
                self.counts[f"{kind} within a second"] += 1
            elif found or truth:
                print(f"  {video['video_id']}: {kind} at {truth}, published at {found}")


def encode(cluster: Cluster, season: Season, name: str, folder: Path) -> list[str]:
    ids = [f"{name}-{number}" for number in range(len(season.episodes))]
    jobs = []
    for video_id, scenes in zip(ids, season.episodes, strict=True):
        source = folder / f"{video_id}.mkv"
        if not source.exists():
            season.render(scenes, source)
        jobs.append(begin(cluster, source, video_id, profile="fixed_ladder", preset="veryfast"))
    for job in jobs:
        published(cluster, job)
    return ids


def detect(cluster: Cluster, name: str, ids: list[str]) -> list[dict[str, Any]]:
    """Detection begins when a series lists the encodes."""

    def results() -> list[dict[str, Any]] | None:
        # Asking costs the node CPU, which is measured.
        time.sleep(2)
        videos = ask(cluster, "GET", f"catalog/{name}/markers")["videos"]
        expect(not any("problem" in video for video in videos), videos)
        return videos if len(videos) == len(ids) and not any(video["is_queued"] for video in videos) else None

    episodes = [{"season_number": 1, "episode_number": n, "episode_id": one, "title": one} for n, one in enumerate(ids)]
    ask(cluster, "PUT", f"catalog/{name}", {"title": name, "type": "series", "episodes": episodes})
    return list(wait_until(results, 600, "the season is analysed"))


def encode_cost(cluster: Cluster, directory: Path) -> float:
    """The tools' CPU seconds for a second of 720p footage, with the default recipe."""
    source = directory / "footage.mp4"
    ffmpeg("-i", TOOLS / "clips" / "bigbuckbunny.mp4", "-t", FOOTAGE_SECONDS, "-c", "copy", source)
    figures = published(cluster, begin(cluster, source, "footage"))[1]
    print(f"footage: {figures['recipe']}")
    return float(figures["cpu_seconds"]["all"] * figures["frame_rate"] / figures["frames"])


def measure(directory: Path, name: str, folder: Path) -> list[Bar]:
    recordings = Recordings(name, folder)
    score = Score()
    costs = []
    with running(directory, 1, "encoding: {workers: 3, chunk_s: 300}\n") as cluster:
        reference = encode_cost(cluster, directory)
        for number, (traits, count) in enumerate(SEASONS[name]):
            season = Season(recordings, f"{name} {number}", traits, count)
            ids = encode(cluster, season, f"s{number}", folder)
            before = cluster.cpu_seconds(with_tools=True)
            videos = detect(cluster, f"s{number}", ids)
            cpu = cluster.cpu_seconds(with_tools=True) - before
            cost = cpu * RATE / sum(scene.frames for scenes in season.episodes for scene in scenes)
            costs.append((count, cost))
            print(f"{count} episodes ({traits}): {cpu:.1f} CPU s, {1000 * cost:.1f} ms a second", flush=True)
            for scenes, video in zip(season.episodes, videos, strict=True):
                score.add(scenes, video)
    print(f"{dict(score.counts)}\nthe per-shot encode: {reference:.1f} CPU s a second")
    return [
        Bar("% of intros missed", 100 - 100 * score.counts["intro within a second"] / score.counts["intro"], 10),
        Bar("most seconds of story in a published marker", score.story_seconds, 2),
        Bar("detection, % of a per-shot encode", 100 * max(cost for _, cost in costs) / reference, 2),
        Bar("cost of a second, longest season over shortest", max(costs)[1] / min(costs)[1], 1.5),
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--set", choices=list(SEASONS), default="held-out")
    parser.add_argument("--keep", type=Path, help="a folder that keeps the recordings and episodes for another run")
    options = parser.parse_args()
    return run_benchmark(lambda work: measure(work, options.set, (options.keep or work).resolve() / options.set))


if __name__ == "__main__":
    sys.exit(main())
