"""Sources as studios deliver them: channels in tracks of their own, captions, timecode and wide colour."""

import cmath
import re
from array import array
from urllib.parse import urljoin

import harness
import pytest
from cluster import request
from test_bad_clips import load_schema
from test_sources import shared_folder, start_in_place
from titles import Title, beeps, ffmpeg, flashes

SPEAKERS = ["FL", "FR", "FC", "LFE", "BL", "BR"]
# The tone of each of a source's channels, in Hz. Only the fourth passes the LFE channel's filter.
TONES = [300, 500, 700, 60, 1100, 1300, 1700, 1900]
PICTURE = ["-f", "lavfi", "-i", "testsrc2=s=64x36:r=25:d=2"]


def master(file, layouts, codec="pcm_s24le", titles=()):
    """An audio stream for each layout. Only QuickTime keeps the labels of PCM."""
    tones = iter(TONES)
    words = []
    for layout in layouts:
        count = {"stereo": 2, "5.1": 6}.get(layout, layout.count("+") + 1)
        channels = "|".join(f"0.1*sin(2*PI*{next(tones)}*t)" for _ in range(count))
        words += ["-f", "lavfi", "-i", f"aevalsrc='{channels}':c={layout}:s=48000:d=2"]
    for number in range(len(layouts) + 1):
        words += ["-map", number]
    for number, title in enumerate(titles):
        words += [f"-metadata:s:a:{number}", f"title={title}"]
    ffmpeg(*PICTURE, *words, "-c:v", "mpeg2video", "-c:a", codec, file)
    return file


def playlists(title, pattern):
    hls = title.encoding()["manifests"]["hls"]
    lines = request("GET", hls)[2].decode()
    return [urljoin(hls, name) for name in re.findall(rf'#EXT-X-MEDIA:.*{pattern}.*URI="([^"]+)"', lines)]


def tones_by_channel(playlist, channels):
    samples = array("f", ffmpeg("-i", playlist, "-ss", 0.5, "-t", 0.5, "-ar", 8000, "-f", "f32le", "-")[0])

    def is_heard(hertz, channel):
        own = samples[channel::channels]
        return abs(sum(x * cmath.exp(2j * cmath.pi * hertz * n / 8000) for n, x in enumerate(own))) / len(own) > 0.001

    return [[hertz for hertz in TONES if is_heard(hertz, channel)] for channel in range(channels)]


def expect_surround(title, tones, verdict="pass"):
    left, right, centre, _, back_left, back_right = tones
    for group in ("surround", "dolby"):
        assert tones_by_channel(playlists(title, f'"{group}".*CHANNELS="6"')[0], 6) == [[tone] for tone in tones], group
    downmix = [sorted([left, centre, back_left]), sorted([right, centre, back_right])]
    assert any(tones_by_channel(playlist, 2) == downmix for playlist in playlists(title, '"audio"'))
    assert title.encoding()["quality"]["verdict"] == verdict, title.encoding()["quality"]


def encode(cluster, source, **recipe):
    return Title(cluster, source, profile="fixed_ladder", **recipe)


@pytest.mark.slow
def test_mono_tracks_become_one_mix(directory):
    source = master(directory / "mono.mov", ["FL", "FC", "FR", "LFE", "BL", "BR", "DL", "DR"])
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        title = encode(cluster, source).has("audio_tracks", "format", ["stereo", "5.1", "eac3", "stereo"])
        expect_surround(title, [300, 700, 500, 60, 1100, 1300])
        assert tones_by_channel(playlists(title, '"audio"')[1], 2) == [[1700], [1900]]


@pytest.mark.slow
def test_each_tone_is_in_its_channel_or_the_title_has_a_finding(directory):
    eight = "+".join([*SPEAKERS, "DL", "DR"])
    names = ["Left", "Right", "Center", "LFE", "Ls", "Rs"]
    surround = {
        "one-track.mov": ([eight], {}, "pass"),
        "named.mkv": (["mono"] * 6, {"titles": names}, "pass"),
        "whole.mp4": (["5.1"], {"codec": "aac"}, "pass"),
        "mono.mxf": (["mono"] * 6, {}, "look"),
        "mono.mkv": (["mono"] * 6, {"codec": "flac"}, "look"),
        "unlabelled.mov": (["mono"] * 6, {}, "look"),
        "one-track.mxf": (["5.1"], {}, "look"),
    }
    ambiguous = {"eight.mxf": ["mono"] * 8, "eight.mkv": [eight], "pairs.mxf": ["stereo"] * 3, "five.mov": SPEAKERS[:5]}
    with harness.running_cluster(directory, 1, "encoding: {workers: 2}\n") as cluster:
        load_schema()
        for name, (layouts, options, verdict) in surround.items():
            expect_surround(encode(cluster, master(directory / name, layouts, **options)), TONES[:6], verdict)
        for name, layouts in ambiguous.items():
            assert "audio map" in str(encode(cluster, master(directory / name, layouts)).ended("held")["quality"])
        pair = encode(cluster, master(directory / "pair.mxf", ["mono"] * 2)).has_remarks("channels 1-2 as stereo")
        assert tones_by_channel(playlists(pair, '"audio"')[0], 2) == [[300], [500]]
        mapped = encode(cluster, directory / "eight.mxf", audio_map="de=7,8 en=2,1,3-6", quick_first=True)
        mapped.has("audio_tracks", "language format", ["de stereo", "en stereo", "en 5.1", "en eac3"])
        expect_surround(mapped, [500, 300, 700, 60, 1100, 1300])
        encode(cluster, directory / "pairs.mxf", audio_map="en=6,7").is_refused("names channel 7, but 6")


@pytest.mark.slow
def test_a_long_encrypted_or_clear_mix_stays_in_sync(directory):
    tracks = ["-map", 0, *["-map", 1] * 6, "-c:v", "mpeg2video", "-c:a", "pcm_s16le"]
    ffmpeg(*flashes(31, "64x36"), *beeps(31), *tracks, directory / "long.mxf")
    with harness.running_cluster(directory, 2, "encoding: {chunk_s: 1, workers: 3}\n") as cluster:
        load_schema()
        title = encode(cluster, directory / "long.mxf").plays(775, 25, flashes=30)
        for group in ("surround", "dolby"):
            onsets = ["-af", "silencedetect=n=0.02:d=0.3", "-f", "null", "-"]
            log = ffmpeg("-copyts", "-i", playlists(title, f'"{group}"')[0], *onsets)[1]
            assert abs(float(re.findall(r"silence_end: (\S+)", log)[29]) - 30) < 0.005, group
        encrypted = encode(cluster, master(directory / "short.mov", SPEAKERS), protection="cbcs")
        encrypted.has("audio_tracks", "codec", ["aac", "aac", "eac3"])


def cues(title, language):
    (playlist,) = playlists(title, f'SUBTITLES.*LANGUAGE="{language}"')
    name = next(line for line in request("GET", playlist)[2].decode().splitlines() if line[0] != "#")
    return re.findall(r"(\S+) --> .*\n(.+)", request("GET", urljoin(playlist, name))[2].decode())


def with_captions(directory):
    """H.264 with a pop-on caption in ATSC A/53 user data, one byte pair in each frame."""
    pairs = iter(
        [b"\x94\x20", b"\x94\x70", b"\xc8\x49", *[b"\x80\x80"] * 27, b"\x94\x2f", *[b"\x80\x80"] * 20, b"\x94\x2c"]
    )

    def with_user_data(picture):
        return (
            b"\0\0\0\1\x06\x04\x0e\xb5\0\x31GA94\x03\x41\xff\xfc" + next(pairs, b"\x80\x80") + b"\xff\x80" + picture[0]
        )

    stream = ffmpeg("-f", "lavfi", "-i", "testsrc2=s=64x36:r=30:d=2", "-bf", 0, "-threads", 1, "-f", "h264", "-")[0]
    (directory / "captions.h264").write_bytes(re.sub(rb"\x00?\x00\x00\x01[\x41\x65]", with_user_data, stream))
    return ["-r", 30, "-i", directory / "captions.h264"]


@pytest.mark.slow
def test_captions_are_published_from_the_video_and_from_files(directory):
    masters, configuration = shared_folder(directory)
    audio = [*beeps(2), "-metadata:s:a", "language=eng", "-c:v"]
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        codecs = {
            "it's, [a]; b:c\\d é.mp4": ["copy"],
            "broadcast.ts": ["copy"],
            "mpeg2.ts": ["mpeg2video", "-bf", 2],
            "hevc.mp4": ["libx265", "-a53cc", 1, "-x265-params", "log-level=0"],
        }
        for name, codec in codecs.items():
            ffmpeg(*with_captions(directory), *audio, *codec, f"file:{masters / name}")
            ((start, text),) = cues(start_in_place(cluster, masters / name), "en")
            assert text == "HI" and abs(float(start[3:]) - 1) < 0.07, (name, start)
        ffmpeg(*PICTURE, "-c:v", "prores", "-timecode", "10:00:00:00", directory / "film.mov")
        (directory / "film.en.scc").write_text("Scenarist_SCC V1.0\n\n10:00:00:13\t9420 c849 942f\n")
        (directory / "film.fr.srt").write_text("10:00:00,500 --> 10:00:01,000\nSalut\n")
        (directory / "film.de.srt").write_text("0:00:01,000 --> 0:00:02,000\nJa\n\n0:09:00,000 --> 0:09:01,000\nNein\n")
        (directory / "film.de.wav").touch()
        words = [
            "--video-id",
            "beside",
            "--profile",
            "fixed_ladder",
            "--secret-file",
            cluster.directory / "token-secret",
        ]
        said = cluster.marquee("encode", directory / "film.mov", *words)
        title = Title.of_job(cluster, "beside", re.search(r"job (\S+);", said)[1])
        assert cues(title, "en") == [("00:00.501", "HI")] and cues(title, "fr") == [("00:00.500", "Salut")]
        for finding in ("film.de.wav: not used", "de have 1 of 2 cues outside", "the title has no audio"):
            assert finding in said, said


@pytest.mark.slow
def test_qc_listens_to_each_programme_and_to_the_centre(directory):
    no_centre = ["-f", "lavfi", "-i", "aevalsrc='0.1*sin(2000*t)|0|0|0|0|0':c=5.1:d=4"]
    silence = ["-f", "lavfi", "-i", "anullsrc=d=4", "-metadata:s:a:1", "language=deu"]
    ffmpeg(
        *flashes(4, "64x36"), *no_centre, *silence, "-map", 0, "-map", 1, "-map", 2, "-c:a", "flac", directory / "a.mkv"
    )
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        encode(cluster, directory / "a.mkv").has_remarks(
            "centre channel of audio stream 1", r"stream 2 \(de\) is silent"
        )


@pytest.mark.slow
def test_p3_is_converted_and_the_level_is_the_lowest(directory):
    def colour(source):
        to_bt2020 = "crop=16:16,zscale=p=bt2020:m=bt2020nc:r=tv,format=yuv444p10le"
        planes = array("H", ffmpeg("-i", source, "-frames:v", 1, "-vf", to_bt2020, "-f", "rawvideo", "-")[0])
        return [planes[at] for at in (0, 256, 512)]

    tags = "format=yuv422p10,setparams=colorspace=bt2020nc:color_primaries=smpte432:color_trc=smpte2084:range=tv"
    ffmpeg("-f", "lavfi", "-i", "color=0x985030:s=128x72:d=1", "-vf", tags, "-c:v", "prores", directory / "p3.mov")
    ffmpeg("-f", "lavfi", "-i", "color=red:s=1920x1080:r=24:d=0.2", "-preset", "ultrafast", directory / "hd.mp4")
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        high = next(one for one in encode(cluster, directory / "p3.mov").encoding()["variants"] if one.get("hdr"))
        assert colour(high["manifest_url"]) == pytest.approx(colour(directory / "p3.mov"), abs=5)
        hls = encode(cluster, directory / "hd.mp4", preset="slow").encoding()["manifests"]["hls"]
        assert re.findall(r"avc1\.\w+", request("GET", hls)[2].decode())[:2] == ["avc1.640028", "avc1.64001f"]
