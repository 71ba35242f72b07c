"""A source that is too long for one ffmpeg run is analysed in windows, with the same result as in one run."""

import harness
import pytest
from cluster import TOOLS
from test_bad_clips import load_schema
from titles import Title, beeps, ffmpeg

# Real footage with three cuts. With the limit below, a window has 52 of its frames.
FOOTAGE = ["-t", 7, "-i", TOOLS / "clips" / "bikes.mp4"]
SMALL = "scale=320:180,setsar=1"
LIMIT = "encoding: {workers: 2, cpu_seconds: 3}\n"
TELECINE = f"{SMALL},setpts=N*1001/24000/TB,fps=24000/1001,telecine,setfield=tff"
X264 = ["-c:v", "libx264", "-preset", "veryfast"]

SOURCES = {
    "prores.mov": [*beeps(7), "-vf", SMALL, "-c:v", "prores", "-c:a", "pcm_s24le"],
    "reordered.mp4": [*beeps(8), "-vf", SMALL, *X264, "-g", 40],
    "variable.mkv": ["-vf", f"{SMALL},select='not(between(n,45,70))'", "-fps_mode", "vfr", *X264, "-g", 30],
    "telecined.mov": ["-vf", TELECINE, "-c:v", "prores", "-flags", "+ildct"],
    "long-gop.mxf": [*beeps(7), "-vf", SMALL, "-c:v", "mpeg2video", "-q:v", 4, "-bf", 2, "-g", 12],
    "open-gop.mp4": ["-vf", SMALL, *X264, "-x264-params", "open-gop=1:keyint=20"],
    "refreshed.mp4": ["-vf", SMALL, *X264, "-x264-params", "intra-refresh=1:keyint=30"],
}


def results(directory, names, configuration):
    """What each source became, and the node's log."""
    with harness.running_cluster(directory / str(len(configuration)), 1, configuration) as cluster:
        load_schema()
        found = {}
        for title in [Title(cluster, directory / name, profile="fixed_ladder") for name in names]:
            encoding = title.encoding()
            # The MPD is named by its content, which names every track by its own.
            found[title.name] = (
                encoding["manifests"]["dash"].rsplit("/")[-1],
                encoding["quality"],
                title.figures()["shots"],
            )
        return found, cluster.log_tail(1, 10_000)


def compare(directory, names):
    for name in names:
        ffmpeg(*FOOTAGE, *SOURCES[name], directory / name)
    whole, log = results(directory, names, "encoding: {workers: 2}\n")
    assert "in windows" not in log
    windowed, log = results(directory, names, LIMIT)
    assert log.count("analysing the source in windows") == len(names)
    assert windowed == whole
    return log


@pytest.mark.slow
def test_a_master_comes_out_the_same(directory):
    assert "in one run" not in compare(directory, ["prores.mov"])


@pytest.mark.slow
def test_other_seekable_sources_come_out_the_same(directory):
    assert "in one run" not in compare(directory, ["reordered.mp4", "variable.mkv", "telecined.mov"])


@pytest.mark.slow
def test_sources_with_doubtful_seeks_come_out_the_same(directory):
    compare(directory, ["long-gop.mxf", "open-gop.mp4", "refreshed.mp4"])
