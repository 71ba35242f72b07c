"""The clips on which people's tools have stumbled: each with what must come of it."""
import subprocess
from pathlib import Path

import harness
import pytest
import titles
from cluster import TOOLS
from test_bad_clips import load_schema
from titles import FILM

# SMPTE RP 219: 75% white, yellow, green and blue.
BARS = {(0.18, 0.3): (191, 191, 191), (0.285, 0.3): (191, 191, 0), (0.5, 0.3): (0, 191, 0), (0.82, 0.3): (0, 0, 191)}
WHITE = {(0.18, 0.3): (191, 191, 191)}
# As rgb.mkv and full.mp4 have them.
OWN_BARS = {**WHITE, (0.285, 0.3): (188, 201, 5), (0.5, 0.3): (13, 222, 3)}
RED = (255, 0, 0)
LANGUAGES = ["en main", "en commentary Director's commentary", "ja main True"] + [f"{tag} main" for tag in "fr de es it pt ru zh".split()]


def each(names, check):
    return dict.fromkeys(names.split(), check)


CASES = {
    "glitch.mp4": lambda t: t.plays(1500, 25, 58).has_remarks("12 of 1500 frames were lost"),
    "cover_song.mp4": lambda t: t.plays(200, 25).shows({(0.5, 0.5): RED}, 8, seconds=7.9).has_remarks("ends 8.0 s after"),
    "cover_song.mkv": lambda t: t.plays(192, FILM).shows({(0.5, 0.5): RED}, 8, seconds=7.9),
    "long_audio.mp4": lambda t: t.plays(225, 25, 2).has_remarks("ends 6.0 s after"),
    "late_video.mkv": lambda t: t.plays(150, 25, 3).has_remarks("begins 2.0 s before"),
    "late_audio.mkv": lambda t: t.plays(150, 25, 4),
    "slideshow.mp4": lambda t: t.plays(150, 25).has_remarks(),
    "ts_join.ts": lambda t: t.plays(200, 25, 7),
    "ts_res.ts": lambda t: t.plays(200, 25, 7).has_size(640, 360).shows({(0.05, 0.5): (0, 0, 0), (0.5, 0.5): (32, 32, 32)}, 4, seconds=6.5),
    "vp8_res.webm": lambda t: t.plays(150, 25, 5),
    "ts_aud.ts": lambda t: t.plays(200, 25, 7),
    "outlier.mkv": lambda t: t.plays(51, 25, 1).has_remarks("jump by up to 1998"),
    "poster.mkv": lambda t: t.plays(100, 25, 3).has_size(320, 180).has_remarks("mjpeg.*stream 1 is the main video"),
    **each("ac4.mp4 mpegh.mp4 apac.mov", lambda t: t.has("audio_tracks", "format", ["stereo"]).has_remarks("stream 2.*it cannot be decoded")),
    "ac4_only.mp4": lambda t: t.plays(75, 25).has("audio_tracks", "format", []).has_remarks("it cannot be decoded"),
    "pq_lossless.mp4": lambda t: t.shows(BARS, 12),
    "pq_half.mkv": lambda t: t.shows(BARS, 12).shows(WHITE, 8).has_remarks("HDR10, and was tone-mapped").is_high("hdr10", "smpte2084"),
    "hdr10.mp4": lambda t: t.shows(BARS, 12).shows(WHITE, 8).is_high("hdr10", "smpte2084", "max_luminance=1000", "MaxCLL=1000, MaxFALL=400"),
    "hlg.mp4": lambda t: t.shows(BARS, 12).shows(WHITE, 8).has_remarks("HLG, and was tone-mapped").is_high("hlg", "arib-std-b67"),
    "dv5.mp4": lambda t: t.is_refused("Dolby Vision profile 5"),
    **each("rgb.mkv full.mp4", lambda t: t.shows(OWN_BARS, 6).has_remarks()),
    "alpha.mov": lambda t: t.shows({(0.1, 0.1): (0, 0, 0), (0.5, 0.5): (0, 255, 0)}, 6),
    **each("trunc.mp4 trunc.mkv", lambda t: t.has_remarks(r"truncated: (3\.9|4\.0) s of its 10.0 s", "", state="held")),
    "subs.mkv": lambda t: t.has("subtitle_tracks", "language kind", ["en full", "de forced"])
    .has("chapters", "title from_ms to_ms", ["One 0 2000", "Two 2000 4000"]).has_remarks(),
    "subs.mp4": lambda t: t.has("subtitle_tracks", "language kind", ["en full"]),
    "langs.mkv": lambda t: t.has("audio_tracks", "language kind label is_default", LANGUAGES),
    "ts_prog.ts": lambda t: t.plays(100, 25, 3).has("audio_tracks", "language", ["en"]).has_remarks(*["another programme"] * 2),
    "telecine.ts": lambda t: t.plays(192, FILM, 7).plays(192, FILM, 7, "dash").has_remarks(),
    "rot90.mp4": lambda t: t.has_size(180, 320).shows({(0.9, 0.1): RED}, 8),
    "rot180.mp4": lambda t: t.has_size(320, 180).shows({(0.9, 0.9): RED}, 8),
    "mirror.mp4": lambda t: t.has_size(180, 320).shows({(0.1, 0.1): RED}, 8),
    "rotanam.mp4": lambda t: t.has_size(160, 240).shows({(0.98, 0.02): RED}, 8),
    "anam.mpg": lambda t: t.has_size(1024, 576).plays(50, 25),
    "vfr_phone.mp4": lambda t: t.plays(240, 30, 7).has_remarks(),
    "editlist.mp4": lambda t: t.plays(153, 25, 6).has_remarks(),
    "audio_gap.mkv": lambda t: t.plays(200, 25, 5).has_remarks("1.9 s less audio"),
    "ts_wrap.ts": lambda t: t.plays(200, 25, 7).has_remarks(),
    "avi_b.avi": lambda t: t.plays(150, 25, 5),
    "avi_drop.avi": lambda t: t.plays(151, 25, 5),
    "webm_live.webm": lambda t: t.plays(150, 30, 4).has_remarks(),
    "timelapse.mp4": lambda t: t.plays(5, 0.5).has_remarks(),
    "slowmo.mov": lambda t: t.plays(180, 60, 2),
    "one.mp4": lambda t: t.plays(1, 25),
    "surround.mkv": lambda t: t.has("audio_tracks", "format", ["stereo", "5.1", "eac3", "stereo", "stereo"]),
    "inter.ts": lambda t: t.plays(200, 50).has_size(512, 288).is_progressive(),
    "mbaff.mp4": lambda t: t.plays(200, 50).is_progressive(),
    **each("audio_only.m4a audio_cover.m4a", lambda t: t.is_refused("no video stream")),
    **each("song.mp3 picture.jpg anim.gif", lambda t: t.is_refused("is not accepted")),
    "nomoov.mp4": lambda t: t.is_refused("moov atom not found"),
}
# Their pictures put the search for each shot's bitrate to a test. The others differ in sound, tracks, timestamps or
# container, and get the fixed ladder, which costs a fraction.
SEARCHED = """cover_song.mp4 slideshow.mp4 ts_res.ts hdr10.mp4 hlg.mp4 rgb.mkv alpha.mov telecine.ts rot90.mp4 rotanam.mp4
vfr_phone.mp4 timelapse.mp4 slowmo.mov one.mp4 inter.ts outlier.mkv cover_song.mkv vp8_res.webm pq_half.mkv full.mp4 rot180.mp4
mirror.mp4 anam.mpg mbaff.mp4 pq_lossless.mp4""".split()


@pytest.mark.slow
def test_each_clip_that_people_stumbled_over(directory):
    maker = Path(__file__).with_name("media_cases") / "make.sh"
    subprocess.run(["bash", maker, directory / "clips", TOOLS], check=True, capture_output=True)
    with harness.running_cluster(directory, configuration=titles.WORKERS) as cluster:
        load_schema()
        titles.check(cluster, directory / "clips", {name: CASES[name] for name in SEARCHED})
        titles.check(cluster, directory / "clips", {name: CASES[name] for name in CASES if name not in SEARCHED}, profile="fixed_ladder")
