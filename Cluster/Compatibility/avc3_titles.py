#!/usr/bin/env python3
"""Titles whose renditions mix frame sizes, as encodes at feature level 4 did. Their codec is avc3.

  MARQUEE_BINARY=RELEASE avc3_titles.py

RELEASE is release 0.5.0. It opens the recorded cluster of format 4, and encodes the titles at that level. The result is
avc3-titles.tar.xz beside this script.
"""

import shutil
import sys
import tempfile
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Benchmarks"))
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Harness"))
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Processes"))

import data_formats
from api_calls import operate, report
from cluster import TOOLS, Cluster, expect
from recorded_cluster import opened, wait_for_schema
from titles import Title, beeps, ffmpeg

ARCHIVE = "avc3-titles"
EPISODE = "bars-1"
# By their protection. Below a target of 92, the top rendition has mixed sizes. The first has a late dub and subtitles.
TARGETS = {"cbcs": 70, "cenc": 70, "none": 93}
# Real footage with two audio tracks and subtitles, and its protection.
BIKES = {"bikes-clear": None, "bikes-cenc": "cenc", "bikes-cbcs": "cbcs"}
BIKES_TARGET = 75
CUE = "A rabbit wakes up."


def clip(directory: Path, size: str, rate: str = "12") -> Path:
    """A sharp shot, and a soft one that a smaller frame size suits."""
    graph = (
        f"testsrc2=s={size}:r={rate}:d=1.5[sharp];color=gray:s=64x36:r={rate}:d=1.5,noise=alls=90,"
        f"scroll=h=0.013,scale=s={size},setsar=1,eq=brightness=0.2[soft];[sharp][soft]concat"
    )
    file = directory / f"{size}.mp4"
    ffmpeg("-f", "lavfi", "-i", graph, *beeps(3), "-r", rate, "-preset", "ultrafast", "-crf", 12, file)
    return file


def encode_bikes(cluster: Cluster, directory: Path) -> None:
    file = directory / "bikes.mkv"
    (directory / "cues.srt").write_text(f"1\n00:00:00,500 --> 00:00:09,000\n{CUE}\n")
    inputs = ["-i", TOOLS / "clips" / "bikes.mp4", *beeps(10), "-i", directory / "cues.srt"]
    streams = ["-map", 0, "-map", 1, "-map", 1, "-map", 2, "-c:v", "copy", "-c:a", "flac"]
    languages = ["-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=ger", "-metadata:s:s", "language=eng"]
    ffmpeg(*inputs, *streams, *languages, file)
    for title in [Title(cluster, file, name, protection=one, target_vmaf=BIKES_TARGET) for name, one in BIKES.items()]:
        title.encoding()


def add_subtitles(cluster: Cluster, name: str) -> None:
    file = cluster.directory.parent / "late.srt"
    file.write_text("1\n00:00:00,500 --> 00:00:01,500\nGuten Abend\n")
    operate(cluster, "track", "add", name, "de", file)


def encode_all(cluster: Cluster, directory: Path) -> None:
    Title(cluster, clip(directory, "640x360"), EPISODE, target_vmaf=70).encoding()
    source = clip(directory, "640x360", "24000/1001")
    for title in [Title(cluster, source, name, protection=name, target_vmaf=vmaf) for name, vmaf in TARGETS.items()]:
        title.encoding()
    add_subtitles(cluster, "cbcs")
    ffmpeg(*beeps(3), directory / "dub.wav")
    operate(cluster, "track", "add", "cbcs", "de", directory / "dub.wav")
    encode_bikes(cluster, directory)


@contextmanager
def opened_with(directory: Path, names: Collection[str], days_later: int | None = 1) -> Iterator[Cluster]:
    """The recorded cluster under this release, with only these of the avc3 titles."""
    with opened(directory, ARCHIVE, days_later, encoding="{workers: 4, chunk_s: 1}") as (cluster, expected):
        wait_for_schema(cluster)
        others = [name for name in expected["titles"] if name not in names]
        data_formats.execute(*(f"DELETE FROM marquee.encodes WHERE video_id = '{name}'" for name in others))
        yield cluster


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        directory = Path(folder)
        with opened(directory, 4, days_later=None, encoding="{workers: 4}") as (cluster, expected):
            wait_for_schema(cluster)
            data_formats.finished(expected["queued_job"], cluster.token(data_formats.ADA, "content"))
            encode_all(cluster, directory)
            titles = report(cluster, "convert", "--all", "--dry-run")["video_ids"]
            expect(set(titles) == {EPISODE, *TARGETS, *BIKES}, f"the avc3 titles are {titles}")
            expect(report(cluster, "upgrade", "status")["level"] == 4, "the feature level has risen")
        for node in cluster.directory.glob("node-*"):
            shutil.rmtree(node / "data/snapshots")
        data_formats.store(ARCHIVE, cluster.directory, {"titles": titles})


if __name__ == "__main__":
    main()
