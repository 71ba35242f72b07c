"""Makes the sources for `Tools/bench --feature`."""

from collections.abc import Sequence
from pathlib import Path

from cluster import TOOLS
from encodes import ffmpeg

RATE = "24000/1001"
SHOT_FRAMES = 87
SAMPLES_PER_FRAME = 2002
LANGUAGES = [
    *("eng", "spa", "fra", "deu", "ita", "por", "jpn", "kor", "zho", "rus"),
    *("ukr", "pol", "nld", "swe", "dan", "nor", "fin", "tur", "ara", "heb"),
]
PRORES = ("-c:v", "prores", "-profile:v", "3", "-pix_fmt", "yuv422p10")
H264 = ("-c:v", "libx264", "-preset", "veryfast", "-b:v", "20M", "-g", "48")


def timestamp(seconds: int) -> str:
    return f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02},000"


def film(file: Path, shots: int) -> Path:
    """128x72, with two audio tracks and 20 subtitle tracks. Each shot pans over its own part of a random pattern. A
    frame near the end is white, and both audio tracks beep there."""
    frames = shots * SHOT_FRAMES
    flash = frames - SHOT_FRAMES // 2
    shot = f"floor(n/{SHOT_FRAMES})"
    picture = (
        f"color=gray:s=256x128:r={RATE},trim=end_frame=1,noise=alls=60:allf=u,scale=4096:2048,format=yuv420p,"
        f"loop={frames - 1}:1,setpts=N,crop=128:72:x='mod({shot}*811,3700)+mod(n,{SHOT_FRAMES})*mod({shot},3)'"
        f":y='mod({shot}*337,1900)',drawbox=t=fill:c=white:enable='eq(n,{flash})'"
    )
    inputs = ["-f", "lavfi", "-i", picture]
    for pitch in (440, 660):
        tone = (
            f"sine={pitch}:r=48000:samples_per_frame={SAMPLES_PER_FRAME},atrim=end_sample={frames * SAMPLES_PER_FRAME}"
        )
        inputs += ["-f", "lavfi", "-i", f"{tone},volume=0.02:enable='not(between(n,{flash},{flash + 4}))'"]
    subtitles = file.with_suffix(".cues")
    starts = range(0, frames // 24 - 4, 5)
    subtitles.write_text("".join(f"{at}\n{timestamp(at)} --> {timestamp(at + 3)}\nLine {at}\n\n" for at in starts))
    tracks = [
        "-map",
        "0",
        "-map",
        "1",
        "-map",
        "2",
        "-metadata:s:a:0",
        "language=eng",
        "-metadata:s:a:1",
        "language=deu",
    ]
    for number, language in enumerate(LANGUAGES):
        tracks += ["-map", "3", f"-metadata:s:s:{number}", f"language={language}"]
    codecs = ["-c:v", "libx264", "-preset", "ultrafast", "-crf", "16", "-g", "48", "-c:a", "flac", "-c:s", "copy"]
    ffmpeg(*inputs, "-f", "srt", "-i", subtitles, *tracks, *codecs, file)
    return file


def master(file: Path, seconds: int = 0, least_bytes: int = 0, video: Sequence[str] = PRORES) -> Path:
    """1080p with 5.1 audio. Eight seconds of real footage with added grain, repeated to the length or the size."""
    part = file.with_suffix(".part.mov")
    footage = ["-ss", 76, "-i", TOOLS / "clips" / "bbb.mp4", "-f", "lavfi", "-i", "anoisesrc=c=pink:r=48000:a=0.2"]
    picture = ["-map", "0:v", "-vf", "scale=1920:1080,fps=24,noise=alls=3:allf=t", *video]
    ffmpeg(*footage, *picture, "-map", "1", "-ac", 6, "-c:a", "pcm_s24le", "-t", 8, part)
    repeats = max(seconds // 8, -(-least_bytes // part.stat().st_size))
    ffmpeg("-stream_loop", repeats - 1, "-i", part, "-map", "0:v", "-map", "0:a", "-c", "copy", file)
    part.unlink()
    return file
