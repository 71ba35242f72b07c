"""Subtitles as they were authored, from a damaged source to the web player."""

import re

import harness
import pytest
from cluster import ROOT, request
from engines import engine
from pages import BUNNY, SITE, publish, sign_up, video
from titles import WORKERS, Title, ffmpeg

pytestmark = pytest.mark.peers
SCREENSHOTS = ROOT / ".build" / "screenshots"
TIMES = "00:00:00,000 --> 00:01:30,000"
HEBREW = "NASA שלחה אותנו לכאן.\nואנחנו נשארים!"  # noqa: RUF001
PLACED = {
    "Top": "line:0",
    "縦書きの「字幕」。": "vertical:rl line:0",
    "Sign": "line:50%,center position:20% align:left",
    HEBREW: "",
}
# By each cue's text: its edges as shares of the 16:9 video, and its direction.
CUES = """Object.fromEntries([...document.querySelectorAll(".cues p > span")].map(cue => {
  const box = cue.getBoundingClientRect(), height = innerWidth * 9 / 16, above = (innerHeight - height) / 2
  return [cue.textContent.replace("\\u200f", ""), {
    left: box.left / innerWidth, top: (box.top - above) / height, bottom: (box.bottom - above) / height,
    isTall: box.height > box.width, direction: getComputedStyle(cue).direction,
  }]
}))"""
FAIL_SUBTITLES = """(window.realFetch = fetch, window.fetch = (url, ...rest) =>
  String(url).includes(".webvtt") ? Promise.reject(new TypeError()) : realFetch(url, ...rest), true)"""


def source_with_a_zero_byte(directory):
    clip = directory / "bunny.mkv"
    (directory / "cues.srt").write_text(f"1\n{TIMES}\nA rabbit wakes up#\n")
    inputs = ["-f", "lavfi", "-i", "color=teal:s=160x90:r=2:d=90", "-i", directory / "cues.srt"]
    ffmpeg(*inputs, "-c:s", "copy", "-metadata:s:s", "language=eng", "-disposition:s", "hearing_impaired", clip)
    clip.write_bytes(clip.read_bytes().replace(b"wakes up#", b"wakes up\0"))
    return clip


@pytest.mark.slow
@pytest.mark.parametrize(("name", "width", "height"), [("chromium", 390, 844), ("chromium87", 1280, 720)])
def test_subtitles_are_named_retried_and_placed(directory, name, width, height):
    cues = [f"{TIMES} {settings}\n{text}" for text, settings in PLACED.items()]
    file = "\n\n".join(["WEBVTT", "00:00:0x,000 --> 00:00:04,000\nLost", *cues])
    with harness.running_cluster(directory, configuration=WORKERS) as cluster:
        publish(cluster, [BUNNY], [("bunny", source_with_a_zero_byte(directory), {})])
        (directory / "he.vtt").write_text(file)
        secret = cluster.directory / "token-secret"
        said = cluster.marquee("track", "add", "bunny", "he", directory / "he.vtt", "--secret-file", secret)
        assert "look  subtitles he lack 1 unreadable cue: line 3 has no valid times" in said, said
        manifests = Title.of_job(cluster, "bunny", "").ask("GET", "videos/bunny/encoding")["manifests"]
        for kind, pattern in [("hls", 'NAME="(.*?)"'), ("dash", "<Label.*?>(.*?)<")]:
            assert re.findall(pattern, request("GET", manifests[kind])[2].decode()) == ["English (SDH)", "עברית"]

        with engine(name, width, height) as device:
            sign_up(device)
            device.open(f"{SITE}/watch/bunny")
            device.until(video("video.readyState > 2"), 30)
            device.run(video("(video.pause(), video.currentTime = 1)"))
            device.run(FAIL_SUBTITLES)
            device.click("button", "Audio and subtitles")
            device.click("button", "Hebrew")
            device.press("Escape")
            device.sees("The subtitles could not be loaded. Trying again")
            device.run("void (window.fetch = realFetch)")
            device.sees("NASA")
            assert device.run("!document.querySelector('#notice.shown')")
            SCREENSHOTS.mkdir(parents=True, exist_ok=True)
            device.screenshot(SCREENSHOTS / f"subtitles-{name}.jpg")
            shown = device.run(CUES)
    assert set(shown) == set(PLACED)
    top, vertical, sign, hebrew = (shown[text] for text in PLACED)
    assert 0 < top["top"] < 0.2 and top["direction"] == "ltr", top
    assert vertical["isTall"] and vertical["left"] > 0.8, vertical
    assert sign["left"] == pytest.approx(0.2, abs=0.01) and sign["top"] < 0.5 < sign["bottom"], sign
    assert hebrew["top"] > 0.6 and hebrew["direction"] == "rtl", hebrew
