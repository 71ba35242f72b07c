"""Clips with broken clocks, fields, many tracks or nothing to see: what comes out is what went in, or it is told."""
import re

import harness
import pytest
import titles
from cluster import address, expect, request
from test_bad_clips import encode, load_schema, manifest
from titles import FILM, beeps, ffmpeg, flashes

QUICK = ["-preset", "ultrafast", "-pix_fmt", "yuv420p"]
MOVING = "testsrc2=s=352x240:r=24000/1001:d=4,hue=s=0,drawbox=t=fill:c=white:enable='not(mod(n,24))'"
LONG = "testsrc2=s=160x90:r=24:d=16,hue=s=0"
# Chunks so short that these clips are decoded from seeks, too.
CHUNKS = "encoding: {workers: 4, chunk_s: 2}\n"
GREEN = {(0.5, 0.5): (0x20, 0xC0, 0x40)}
CUES = "1\n00:00:01,000 --> 00:00:02,000\nGrüß Gott\n"
CHAPTERS = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=1\ntitle=Intro\n[CHAPTER]\nTIMEBASE=1/1\nSTART=1\nEND=9\ntitle=<b>\n"


def make_tracks(folder):
    """Dolby 5.1 and an audio description, with subtitles and chapters."""
    (folder / "cues.srt").write_text(CUES)
    (folder / "chapters.txt").write_text(CHAPTERS)
    ffmpeg(*flashes(4), *beeps(4), "-i", folder / "cues.srt", "-i", folder / "chapters.txt", *"-map 0 -map 1 -map 1 -map 2".split(), *QUICK,
           "-c:a:0", "eac3", "-ac:a:0", 6, "-c:a:1", "flac", "-disposition:a:1", "visual_impaired", "-metadata:s:a", "language=eng",
           "-metadata:s:a:1", 'title=a"\n#EXT<x>', "-metadata:s:s", "language=ger", "-disposition:s", "hearing_impaired", folder / "tracks.mkv")
    return folder / "tracks.mkv"


def make_pulldown(folder):
    """Film whose fields were repeated for television, and coded so."""
    ffmpeg("-f", "lavfi", "-i", f"{MOVING},telecine,setfield=tff",
           *beeps(4), "-c:v", "mpeg2video", "-q:v", 2, "-flags", "+ildct+ilme", folder / "pulldown.ts")
    return folder / "pulldown.ts"


def make_joined(path, *parts):
    path.write_bytes(b"".join(ffmpeg(*words, "-c:v", "libx264", *QUICK, "-f", "mpegts", "-")[0] for words in parts))


@pytest.mark.slow
def test_what_comes_out_is_what_went_in(directory):
    make_tracks(directory)
    make_pulldown(directory)
    both = [*flashes(4), *beeps(4), *QUICK]
    ffmpeg(*both, "-bsf:v", r"setts=pts=if(eq(N\,60)\,100000/TB\,PTS)", directory / "stray.mkv")
    ffmpeg(*both, "-bsf", r"setts=ts=TS+gte(TS*TB\,2.5)*500/TB", "-c:a", "aac", directory / "jump.mkv")
    ffmpeg("-f", "lavfi", "-i", "color=0x20c040:s=1280x720:d=0.2,format=rgb24,scale=out_color_matrix=bt709,format=yuv420p,setparams=colorspace=unknown",
           *QUICK, directory / "untagged.mp4")
    ffmpeg(*flashes(4), "-f", "lavfi", "-i", "anullsrc=d=4", *QUICK, directory / "silent.mp4")
    ffmpeg("-f", "lavfi", "-i", "color=s=16000x16:d=0.1", *QUICK, directory / "wide.mp4")
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=640x360:r=1/20:d=60", *QUICK, directory / "slides.mkv")
    make_joined(directory / "camcorder.ts", *[[*flashes(2), *beeps(2), "-c:a", "ac3"]] * 2)
    make_joined(directory / "streams.ts", *[[*flashes(2), "-mpegts_start_pid", pid] for pid in (256, 512)])
    make_joined(directory / "matrix.ts", *[["-f", "lavfi", "-i", f"color=0x20c040:d=1,format=rgb24,scale=out_color_matrix={matrix},format=yuv420p"]
                                           for matrix in ("smpte170m", "bt709")])
    for name, size, matrix in (("range.ts", "320x180", "smpte170m"), ("range_hd.ts", "1280x180", "bt709")):
        make_joined(directory / name, *[["-f", "lavfi", "-i", f"color=0x20c040:s={size}:d=1,format=rgb24,scale=out_color_matrix={colours}"] for colours in (
            f"{matrix},format=yuv420p,setparams=colorspace=unknown:range=unknown", "bt709:out_range=pc,format=yuv420p")])
    make_joined(directory / "rates.ts", *[[*flashes(2), "-f", "lavfi", "-i", f"sine=r={rate}:d=2", "-c:a", "aac"] for rate in (48000, 44100)])
    ffmpeg(*flashes(4), *beeps(4), "-c:v", "libx264", "-c:a", "pcm_s16le", directory / "reordered.avi")
    ffmpeg("-f", "lavfi", "-i", LONG, "-c:v", "libx264", "-g", 1000, "-sc_threshold", 0, "-crf", 10, directory / "one_key_frame.ts")
    (directory / "cut.avi").write_bytes((directory / "reordered.avi").read_bytes()[:200_000])
    (directory / "list.mp4").write_text("ffconcat version 1.0\nfile /etc/passwd\n")
    (directory / "playlist.mp4").write_text("#EXTM3U\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\nhttp://127.0.0.1:10000/metrics\n")
    with harness.running_cluster(directory, configuration=CHUNKS) as cluster:
        load_schema()
        titles.check(cluster, directory, {
            "tracks.mkv": lambda t: t.plays(100, 25, 3).plays(100, 25, 3, "dash")
            .plays(100, 25, 3, options=["-seg_format_options", "ignore_editlist=1"]).has("subtitle_tracks", "language kind", ["de sdh"])
            .has("audio_tracks", "format kind label", ["stereo main", "5.1 main", "eac3 main", "stereo description a#EXTx"])
            .has("chapters", "title to_ms", ["Intro 1000", "b 4000"]).has_remarks(),
            "pulldown.ts": lambda t: t.plays(96, FILM, 3).is_like(MOVING).has_remarks("pulldown was removed"),
            "one_key_frame.ts": lambda t: t.plays(384, 24).is_like(LONG),
            "stray.mkv": lambda t: t.plays(100, 25, 3),
            "jump.mkv": lambda t: t.plays(100, 25, 3).has_remarks("jump by up to 500.0 s"),
            "untagged.mp4": lambda t: [t.shows(GREEN, 4, rung=rung) for rung in range(3)],
            "slides.mkv": lambda t: t.plays(60, 1),
            "camcorder.ts": lambda t: t.plays(100, 25, 3),
            "streams.ts": lambda t: t.ended("held"),
            **dict.fromkeys(["matrix.ts", "range.ts", "range_hd.ts"], lambda t: [t.shows(GREEN, 5, seconds=seconds) for seconds in (0.5, 1.5)]),
            "rates.ts": lambda t: t.sounds_throughout(2.2, 3.9),
            "reordered.avi": lambda t: t.plays(100, 25, 3).has_remarks(),
            "cut.avi": lambda t: t.ended("held"),
            "silent.mp4": lambda t: t.has_remarks("silent for 4.0 s"),
            "wide.mp4": lambda t: t.is_refused("16000x16"),
            "list.mp4": lambda t: t.is_refused("(concat) is not accepted"),
            "playlist.mp4": lambda t: t.is_refused("cannot be read"),
        }, target_vmaf=97, preset="medium")
        expect("decoding the source from the start" in cluster.log_tail(1, 10_000), "a seek into a stream without key frames was believed")
        answer = manifest(cluster, "tracks.mkv")[2]
        expect(b'"markers":[{"kind":"intro","from_ms":0,"to_ms":1000}]' in answer, answer)


@pytest.mark.slow
def test_a_black_film_is_held_until_an_editor_overrules(directory):
    clip = directory / "Mr. Black's \"film\".mp4"
    ffmpeg("-f", "lavfi", "-i", "color=black:s=320x180:d=3", *QUICK, clip)
    clip.with_suffix(".de.srt").write_text(CUES)
    with harness.running_cluster(directory) as cluster:
        load_schema()
        earlier = titles.Title(cluster, clip, "black").ended("held")
        status, said = encode(cluster, clip, "black")
        expect(status == 1 and "hold  the video is black for 3.0 s" in said, said)
        expect(manifest(cluster, "black")[0] == 404, "it is held, and plays")
        token = cluster.hire("derek", "content", "a long enough password")
        words = ["overrule", re.search(r"marquee overrule (\S+)", said)[1], "--reason", "It is art.", "--node", address(1)]
        expect("derek: It is art." in cluster.marquee(*words, token=token), "the overruling is not shown")
        code, _, answer = manifest(cluster, "black")
        expect(code == 200 and b'"subtitles":[{"language":"de"' in answer, answer)
        expect(b'derek","reason":"It is art."' in request("GET", f"{titles.API}/videos/black/encoding", token=token)[2], "the title does not say it")
        expect("not held" in cluster.run(*words, token=token).stderr, "it was overruled twice")
        expect("A newer encode" in cluster.run("overrule", earlier["job_id"], *words[2:], token=token).stderr, "an older one took its place")
        # A refused job's clip goes, also where there are fewer nodes than replicas.
        request("PUT", f"{titles.API}/uploads/{earlier['job_id']}", b"clip", token=token)
        request("POST", f"{titles.API}/encodes", {"video_id": "no id", "upload_id": earlier["job_id"]}, token=token)
        expect(not list(cluster.directory.glob("node-1/data/media/uploads/*")), "a clip is left")
