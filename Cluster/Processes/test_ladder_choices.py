"""What an encode decides for a whole title: its quality, AV1's film grain, and alternate renditions."""

import re

import fleet
import harness
import pytest
import viewers
from cluster import TOOLS, load_schemas
from encode_tasks import task_records
from published_title import PublishedTitle, fetch
from titles import API, Title, ffmpeg

BUNNY = TOOLS / "clips" / "bigbuckbunny.mp4"
LOSSLESS = ["-an", "-preset", "ultrafast", "-qp", 0]
WITHOUT_GRAIN = ["-export_side_data", "film_grain"]


def has_grain(file):
    return len({ffmpeg(*options, "-i", file, "-f", "md5", "-")[0] for options in ([], WITHOUT_GRAIN)}) == 2


def vmaf(file, source, *options):
    same = "settb=1,setpts=N,setparams=range=tv:colorspace=bt709,format=yuv420p"
    graph = f"[0]{same}[a];[1]{same}[b];[a][b]libvmaf"
    log = ffmpeg(*options, "-i", file, "-i", source, "-lavfi", graph, "-f", "null", "-")[1]
    return float(re.search(r"VMAF score: (\S+)", log)[1])


def test_av1_has_ten_bits_and_grain_only_for_a_grainy_title(directory):
    with harness.running_cluster(directory) as cluster:
        load_schemas()
        grain = "noise=c0s=12:c0f=t"
        for name, noise, preset in (
            ("clean", "null", "medium"),
            ("fast", grain, "faster"),
            ("grainy", grain, "medium"),
        ):
            source = directory / f"{name}.mp4"
            # So short that every frame is scored.
            graph = f"scale=426:240,setsar=1,{noise},setparams=colorspace=bt709"
            ffmpeg("-i", BUNNY, "-frames:v", 16, "-vf", graph, *LOSSLESS, source)
            title = Title(cluster, source, name, title=name, codecs=["av1"], target_vmaf=80, preset=preset)
            figures = title.figures()
            top = PublishedTitle(cluster, name).renditions[0]
            assert re.match(r"av01\.0\.\d\dM\.10", top.variant["codec_string"])
            assert has_grain(top.file) == ("film_grain" in figures) == (name == "grainy")
            assert top.variant["vmaf"]["mean"] == pytest.approx(vmaf(top.file, source, *WITHOUT_GRAIN), abs=0.05)
            assert fetch(f"{API}/titles/{name}/poster").startswith(b"\xff\xd8")
        assert abs(vmaf(top.file, source) - top.variant["vmaf"]["mean"]) > 0.1


def test_a_source_that_repeats_frames_reaches_its_target(directory):
    source = directory / "on-twos.mp4"
    graph = "fps=12.5,fps=25,scale=426:182,setsar=1,setparams=colorspace=bt709"
    ffmpeg("-i", TOOLS / "clips" / "bikes.mp4", "-vf", graph, *LOSSLESS, source)
    with harness.running_cluster(directory) as cluster:
        load_schemas()
        Title(cluster, source, "film").ended("published")
        assert vmaf(PublishedTitle(cluster, "film").renditions[0].file, source) == pytest.approx(93, abs=1)


@pytest.mark.slow
def test_sharp_text_gets_an_alternate_of_one_size_and_soft_video_none(directory):
    numbers = "testsrc2=s=40x30:r=10:d=1,tpad=stop=110:stop_mode=clone,datascope=s=640x360:mode=mono,format=yuv420p"
    ffmpeg("-f", "lavfi", "-i", numbers, *LOSSLESS, directory / "text.mp4")
    ffmpeg("-i", TOOLS / "clips" / "bikes.mp4", "-vf", "fps=10,gblur=2", *LOSSLESS, directory / "soft.mp4")
    with harness.running_cluster(directory, configuration="encoding: {chunk_s: 2, workers: 2}\n") as cluster:
        load_schemas()
        text = Title(cluster, directory / "text.mp4", "text", protection="cbcs", target_vmaf=97)
        Title(cluster, directory / "soft.mp4", "soft").has("variants", "resolution in_place_of", ["360p", "240p"])
        text.has("variants", "resolution in_place_of", ["360p", "360p 240p", "240p"])
        assert "pilot" in [task.kind for task in task_records(text.id)]
        top, alternate, small = PublishedTitle(cluster, "text").renditions
        assert {frame.size for frame in alternate.frames()} == {"640x360"}
        assert alternate.variant["vmaf"]["mean"] > small.variant["vmaf"]["mean"]
        assert alternate.variant["bitrate"] < top.variant["bitrate"]
        playlist = fetch(fleet.manifest(viewers.make(cluster, ["GB"])[0], "text")["manifests"]["hls"]).decode()
        assert re.findall(r'X-STREAM-INF.*CODECS="(\w+).*RESOLUTION=(\w+)', playlist) == [("avc1", "640x360")] * 2
