"""Clips with broken clocks, fields, many tracks or nothing to see: what comes out is what went in, or it is told."""
import re

import harness
import titles
from cluster import address, expect, request
from test_bad_clips import encode, load_schema, manifest
from titles import BARS, FILM, beeps, ffmpeg, flashes

QUICK = ["-preset", "ultrafast", "-pix_fmt", "yuv420p"]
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
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=352x240:r=24000/1001:d=4,drawbox=t=fill:c=white:enable='not(mod(n,24))',telecine,setfield=tff",
           *beeps(4), "-c:v", "mpeg2video", "-q:v", 2, "-flags", "+ildct+ilme", folder / "pulldown.ts")
    return folder / "pulldown.ts"


def test_what_comes_out_is_what_went_in(directory):
    make_tracks(directory)
    make_pulldown(directory)
    both = [*flashes(4), *beeps(4), *QUICK]
    ffmpeg(*both, "-bsf:v", r"setts=pts=if(eq(N\,60)\,100000/TB\,PTS)", directory / "stray.mkv")
    ffmpeg(*both, "-bsf", r"setts=ts=TS+gte(TS*TB\,2.5)*500/TB", "-c:a", "aac", directory / "jump.mkv")
    ffmpeg("-f", "lavfi", "-i", "smptehdbars=s=1280x720:d=0.2", *QUICK, "-vf", "format=yuv420p:color_spaces=bt709,setparams=colorspace=unknown", directory / "untagged.mp4")
    ffmpeg(*flashes(4), "-f", "lavfi", "-i", "anullsrc=d=4", *QUICK, directory / "silent.mp4")
    ffmpeg("-f", "lavfi", "-i", "color=s=16000x16:d=0.1", *QUICK, directory / "wide.mp4")
    (directory / "list.mp4").write_text("ffconcat version 1.0\nfile /etc/passwd\n")
    (directory / "playlist.mp4").write_text("#EXTM3U\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\nhttp://127.0.0.1:10000/metrics\n")
    with harness.running_cluster(directory, configuration=titles.WORKERS) as cluster:
        load_schema()
        titles.check(cluster, directory, {
            "tracks.mkv": lambda t: t.plays(100, 25, 3).plays(100, 25, 3, "dash")
            .plays(100, 25, 3, options=["-seg_format_options", "ignore_editlist=1"]).has("subtitle_tracks", "language kind", ["de sdh"])
            .has("audio_tracks", "format kind label", ["stereo main", "5.1 main", "eac3 main", "stereo description a#EXTx"])
            .has("chapters", "title to_ms", ["Intro 1000", "b 4000"]).has_remarks(),
            "pulldown.ts": lambda t: t.plays(96, FILM, 3).is_progressive().has_remarks("pulldown was undone"),
            "stray.mkv": lambda t: t.plays(100, 25, 3),
            "jump.mkv": lambda t: t.plays(101, 25, 3).has_remarks("jump by up to 500.0 s"),
            "untagged.mp4": lambda t: [t.shows(BARS, 5, rung=rung) for rung in range(3)],
            "silent.mp4": lambda t: t.has_remarks("silent for 4.0 s"),
            "wide.mp4": lambda t: t.is_refused("16000x16"),
            "list.mp4": lambda t: t.is_refused("(concat) is not accepted"),
            "playlist.mp4": lambda t: t.is_refused("cannot be read"),
        })
        answer = manifest(cluster, "tracks.mkv")[2]
        expect(b'"markers":[{"kind":"intro","from_ms":0,"to_ms":1000}]' in answer, answer)


def test_a_black_film_is_held_until_an_editor_overrules(directory):
    clip = directory / "Mr. Black's \"film\".mp4"
    ffmpeg("-f", "lavfi", "-i", "color=black:s=320x180:d=3", *QUICK, clip)
    clip.with_suffix(".de.srt").write_text(CUES)
    with harness.running_cluster(directory) as cluster:
        load_schema()
        status, said = encode(cluster, clip, "black")
        expect(status == 1 and "hold  the picture is black for 3.0 s" in said, said)
        expect(manifest(cluster, "black")[0] == 404, "it is held, and plays")
        token = cluster.hire("derek", "content", "a long enough password")
        words = ["overrule", re.search(r"marquee overrule (\S+)", said)[1], "--reason", "It is art.", "--node", address(1)]
        expect("derek: It is art." in cluster.marquee(*words, token=token), "the overruling is not shown")
        code, _, answer = manifest(cluster, "black")
        expect(code == 200 and b'"subtitles":[{"language":"de"' in answer, answer)
        expect(b'derek","reason":"It is art."' in request("GET", f"{titles.API}/videos/black/encoding", token=token)[2], "the title does not say it")
        expect("not held" in cluster.run(*words, token=token).stderr, "it was overruled twice")
