"""Dolby Vision, interlaced video, burnt-in subtitles and IMF packages, and what each device gets of a title."""

import json
import re
import shutil
import subprocess

import harness
import pytest
import studio_sources as sources
from cluster import request
from test_bad_clips import PROFILE, USER, load_schema
from test_masters import encode, master
from test_sources import encode_words, shared_folder, start_in_place
from titles import API, Title, beeps, ffmpeg, flashes


def ask(cluster, title, **device):
    title.encoding()
    body = {"video_id": title.name, "profile_id": PROFILE, "device": {"type": "smart_tv", "esn": "a", **device}}
    return json.loads(request("POST", f"{API}/playback/manifest", body, token=cluster.token(USER))[2])


def offered(cluster, title, **device):
    """The HDR formats and audio formats in the response, and the text of both manifests."""
    answer = ask(cluster, title, **device)
    tracks = answer["available_tracks"]
    texts = [request("GET", answer["manifests"][kind])[2].decode() for kind in ("hls", "dash")]
    return {one.get("hdr", "sdr") for one in tracks["video"]}, [one["format"] for one in tracks["audio"]], texts


@pytest.mark.slow
def test_a_device_gets_only_what_it_can_play(directory):
    sources.dolby_vision(directory / "video.mp4", "testsrc2=s=128x72:r=24:d=2", bar=8)
    tracks = ["-i", directory / "video.mp4", "-i", master(directory / "audio.mov", ["5.1"]), "-map", "0", "-map", "1:a"]
    ffmpeg(*tracks, "-c:v", "copy", "-c:a", "flac", directory / "film.mkv")
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        title = encode(cluster, directory / "film.mkv").has("variants", "hdr", ["", "dolby_vision"])
        assert sources.frame_numbers(title.encoding()["variants"][1]["manifest_url"]) == [*range(48)]
        everything = ["stereo", "5.1", "eac3"]
        for device, hdr, audio, absent in [
            ({}, {"sdr", "hdr10"}, everything, []),
            ({"hdr_formats": ["dolby_vision"]}, {"sdr", "dolby_vision"}, everything, []),
            ({"hdr_formats": ["hdr10", "hlg"]}, {"sdr", "hdr10"}, everything, ["dvh1"]),
            ({"hdr_formats": [], "max_channels": 2}, {"sdr"}, ["stereo"], ["dvh1", "hvc1", "ec-3", '"6"']),
            ({"codecs": ["hevc", "vp9", "aac"]}, {"hdr10"}, ["stereo", "5.1"], ["avc1", "ec-3"]),
        ]:
            *listed, texts = offered(cluster, title, **device)
            assert listed == [hdr, audio], device
            for text in texts:
                assert [word for word in ("avc1", "dvh1", "hvc1", "ec-3", '"6"') if word not in text] == absent, text
        assert ask(cluster, title, codecs=["av1"])["status"] == 403
        assert ask(cluster, title, max_levels={"h264": 41})["pointer"] == "/device/max_levels/h264"


@pytest.mark.slow
def test_each_frame_keeps_its_rpu_through_shots_and_chunks(directory):
    shots = [
        "testsrc2=s=640x360:r=24:d=1.5",
        "smptebars=s=640x360:r=24:d=1.25",
        "mandelbrot=s=640x360:r=24,trim=end=1.25",
    ]
    graph = "".join(f"{shot}[{number}];" for number, shot in enumerate(shots * 2)) + "[0][1][2][3][4][5]concat=6"
    source = sources.dolby_vision(directory / "film.mp4", graph.replace("[", "[s"), bar=42)
    with harness.running_cluster(directory, 2, "encoding: {chunk_s: 1}\n") as cluster:
        load_schema()
        title = Title(cluster, source).has_remarks("Dolby Vision 8.1")
        assert title.job()["chunks"] >= 4 and len(title.figures()["shots"]) >= 6
        variants = [one for one in title.encoding()["variants"] if "hdr" in one]
        assert [(one["hdr"], one["height"]) for one in variants] == [("dolby_vision", one) for one in (360, 360, 240)]
        for variant, bar in zip(variants, (42, 42, 28), strict=True):
            playlist = variant["manifest_url"]
            assert sources.frame_numbers(playlist) == [*range(192)] and sources.frames_with_bars(playlist, bar) == 192
            assert variant["vmaf"]["mean"] > 60
            if shutil.which("mediainfo"):
                name = request("GET", playlist)[2].decode().splitlines()[-2]
                (directory / "track.mp4").write_bytes(request("GET", f"{playlist.rsplit('/', 2)[0]}/{name[3:]}")[2])
                said = subprocess.run(["mediainfo", directory / "track.mp4"], capture_output=True, text=True).stdout
                assert "Dolby Vision" in said and "dvhe.08.01, BL+RPU, HDR10 compatible" in said, said


@pytest.mark.slow
def test_dolby_vision_with_a_missing_or_damaged_rpu_is_published_as_hdr10(directory):
    whole = sources.dolby_vision(directory / "whole.mp4", "testsrc2=s=128x72:r=24:d=1", bar=8).read_bytes()
    rpus = [found.start() for found in re.finditer(re.escape(b"\x7c\x01\x19\x08"), whole)]
    # Another NAL unit type, and an invalid coefficient type.
    damage = {"missing.mp4": (rpus[0], 0x78), "damaged.mp4": (rpus[12] + 6, 0xFF)}
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        for name, (at, byte) in damage.items():
            (directory / name).write_bytes(whole[:at] + bytes([byte]) + whole[at + 1 :])
            title = encode(cluster, directory / name).has("variants", "hdr", ["", "hdr10"])
            assert "Dolby Vision metadata was left out" in str(title.encoding()["quality"])


def lumas(url):
    filters = "scale=16:16,signalstats,metadata=print:key=lavfi.signalstats.YAVG:file=-"
    printed = ffmpeg("-copyts", "-i", url, "-fps_mode", "passthrough", "-vf", filters, "-f", "null", "-")[0].decode()
    return [(float(time), float(luma)) for time, luma in re.findall(r"pts_time:(\S+)\n.*=(\S+)", printed)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "profile", "codecs"),
    [("fields.mxf", "per_shot_optimal", ["h264"]), ("fields.ts", "fixed_ladder", ["h264", "hevc"])],
)
def test_interlaced_video_keeps_its_field_rate_in_the_top_rendition(directory, name, profile, codecs):
    fields = ["-vf", "interlace=lowpass=0", "-c:v", "mpeg2video", "-flags", "+ildct+ilme", "-q:v", 2]
    ffmpeg(*flashes(13.5, "640x360", "60000/1001"), *beeps(13.5), *fields, directory / name)
    with harness.running_cluster(directory, 2, "encoding: {chunk_s: 2}\n") as cluster:
        load_schema()
        title = Title(cluster, directory / name, profile=profile, codecs=codecs)
        encoding = title.encoding()
        assert re.findall(r"FRAME-RATE=([\d.]+)", request("GET", encoding["manifests"]["hls"])[2].decode()) == [
            "59.940",
            "29.970",
        ] * len(codecs)
        for variant, factor in zip(encoding["variants"], (2, 1) * len(codecs), strict=True):
            frames = lumas(variant["manifest_url"])
            assert len(frames) == 405 * factor and abs(frames[-1][0] - (405 - 1 / factor) * 1.001 / 30) < 0.001
            bright = [time for time, luma in frames if luma > 130]
            assert all(abs(time - round(time)) < 0.03 for time in bright) and (factor == 1 or len(bright) >= 14), bright
        title.plays(810, 60 / 1.001, flashes=13)


@pytest.mark.slow
def test_forced_bitmap_subtitles_are_burnt_in_across_chunks(directory):
    cues = sources.bitmap_subtitles(directory / "cues.sup", (640, 360), [(1, 2), (13.5, 18.5)])
    video = ["-f", "lavfi", "-i", "color=0x303030:s=128x72:r=25:d=20", "-copyts", "-i", cues, "-g", 25]
    ffmpeg(*video, "-c:s", "copy", "-disposition:s", "forced", directory / "film.mkv")
    with harness.running_cluster(directory, 2, "encoding: {chunk_s: 2}\n") as cluster:
        load_schema()
        encode(cluster, directory / "film.mkv", name="plain").has_remarks("--burn-subtitles 1")
        encode(cluster, directory / "film.mkv", name="wrong", burn_subtitles=0).is_refused("choose from 1")
        title = encode(cluster, directory / "film.mkv", burn_subtitles=1).has_remarks("stream 1 was burnt in")
        frames = lumas(title.encoding()["variants"][0]["manifest_url"])
        # ffmpeg is late by as many frames as the source reorders.
        shown = {number for number, (_, luma) in enumerate(frames) if luma > 80}
        assert len(frames) == 500 and {*range(30, 50), *range(343, 462)} <= shown <= {*range(25, 56), *range(337, 469)}


@pytest.mark.slow
def test_an_imf_package_is_played_as_its_composition_says(directory):
    masters, configuration = shared_folder(directory, "chunk_s: 1")
    package = sources.imf_package(
        masters / "a film", flashes(10, "64x36", "24"), beeps(10), [range(24, 96), range(120, 216)]
    )
    asset_map = (package / "ASSETMAP.xml").read_text()
    with harness.running_cluster(directory, 2, configuration) as cluster:
        load_schema()

        def refusal(*flags):
            return cluster.run(*encode_words(cluster, package, *flags)).stderr

        assert "168 frames" in cluster.marquee(*encode_words(cluster, package, "--dry-run"))
        for source in (package, package / "CPL.xml"):
            start_in_place(cluster, source).has_remarks().plays(168, 24, flashes=6)
        assert "add --in-place" in refusal()
        playlist = (package / "CPL.xml").read_text()
        (package / "CPL.xml").write_text(playlist.replace("<EntryPoint>120<", "<EntryPoint>500<"))
        assert "video.mxf ends at 10.0 s" in refusal("--dry-run")
        (package / "audio.mxf").rename(masters / "audio.mxf")
        assert "lacks audio.mxf" in refusal("--in-place")
        (package / "audio.mxf").symlink_to(masters / "audio.mxf")
        assert "audio.mxf, which is outside" in refusal("--in-place")
        for path in ("../audio.mxf", masters / "audio.mxf", f"file:{masters}/audio.mxf"):
            (package / "ASSETMAP.xml").write_text(asset_map.replace("audio.mxf", str(path)))
            assert "which is outside its folder" in refusal("--in-place")
        (package / "ASSETMAP.xml").write_text(asset_map[:-20])
        assert "error in ASSETMAP.xml: line 2" in refusal("--in-place")
