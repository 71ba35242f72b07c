"""A small Jellyfin library of real clips, for the demo and the process tests."""
import re
import shutil
import subprocess

from cluster import TOOLS

CLIPS = TOOLS / "clips"
SUBRIP = "1\n00:00:00,500 --> 00:00:50,000\n{}\n"


def ffmpeg(*words, given=b""):
    """What it writes to its standard output."""
    words = [str(word) for word in (TOOLS / "ffmpeg", "-loglevel", "error", "-y", *words)]
    return subprocess.run(words, input=given, stdout=subprocess.PIPE, check=True, timeout=120).stdout


def make(root):
    """A film with an NFO file, a poster and subtitles, and a series with nothing but names. Returns the film's folder."""
    film, season = root / "Films" / "Bikes (2012)", root / "Shows" / "Car Phone (1995)" / "Season 01"
    for folder in (film, season):
        folder.mkdir(parents=True)
    # It begins in the dark, as films do.
    ffmpeg("-i", CLIPS / "bikes.mp4", "-t", 7, "-vf", "fade=in:st=2.5:d=1", "-preset", "ultrafast", film / "Bikes.mkv")
    ffmpeg("-i", CLIPS / "bigbuckbunny.mp4", "-vf", "crop=480:720", "-frames:v", 1, film / "poster.jpg")
    (film / "movie.nfo").write_text("<movie><title>Bikes &amp; Streets</title><mpaa>PG</mpaa><genre>Documentary</genre></movie>")
    (film / "Bikes.en.srt").write_text(SUBRIP.format("Mind the <i>bikes</i>."))
    shutil.copy(CLIPS / "carphone_pristine.mp4", season / "Car Phone S01E01 The Call.mp4")
    return film


def ids(said):
    """Of the titles that `marquee import --jellyfin` has named."""
    return re.findall(r"\d+ of \d+  (\S+)", said)
