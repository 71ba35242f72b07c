"""Devices that lack an encryption scheme, or fail to decode a codec that they claim."""

import json
from pathlib import Path
from typing import Any

import pytest
from browser import Browser, browser
from cluster import load_schemas, request
from harness import running_cluster
from pages import BUNNY, PASSWORD, SITE, plays, publish, sign_up, video
from titles import WORKERS, ffmpeg

# The browser seems to have AV1 in hardware. From the fourth segment on, the real decoder gets invalid frames of the
# codecs that match `broken`.
BROKEN_DECODER = """
window.broken = /av01/
window.codecs = []
navigator.mediaCapabilities.decodingInfo = async () => ({powerEfficient: true})
const {addSourceBuffer} = MediaSource.prototype, {appendBuffer} = SourceBuffer.prototype
MediaSource.prototype.addSourceBuffer = function (type) {
  if (type.startsWith("video")) codecs.push(type.split('"')[1])
  if (window.refused?.test(type)) type = "video/unknown"
  return Object.assign(addSourceBuffer.call(this, type), {type})
}
SourceBuffer.prototype.appendBuffer = function (bytes) {
  const text = new TextDecoder("latin1").decode(bytes)
  const isLate = text.includes("mfhd") && bytes[text.indexOf("mfhd") + 11] > 3
  if (isLate && broken.test(this.type)) bytes.fill(0x32, text.indexOf("mdat") + 4)
  appendBuffer.call(this, bytes)
}
"""
NATIVE_HLS = "delete window.MediaSource"
# Keeps that player to AV1 until the app chooses the codecs.
STAY_IN_AV1 = """{
  const {get, set} = Object.getOwnPropertyDescriptor(HTMLMediaElement.prototype, "src")
  const limited = url => url.includes("codecs=") ? url : `${url.split("?")[0]}?codecs=av1`
  Object.defineProperty(HTMLMediaElement.prototype, "src", {get, set(url) { set.call(this, limited(url)) }})
}"""
# That player fetches its segments itself, so an error in the middle of a title is scripted.
DECODE_ERROR = video("Object.defineProperty(video, 'error', {value: {code: 3}}).dispatchEvent(new Event('error'))")
# As Safari: native HLS, and no ClearKey.
NO_CLEARKEY = "navigator.requestMediaKeySystemAccess = () => Promise.reject()"
NOTE_TIMES = """
addEventListener("playing", ({target}) => target.startedAt ??= target.currentTime, true)
addEventListener("error", ({target}) => {
  if (target instanceof HTMLVideoElement) Object.assign(window, {failedAt: target.currentTime, failedURL: target.src})
}, true)"""
# The player's choice on an SDR screen, by the browser's real support for each codec.
TEN_BIT_CHOICE = """import(app.src).then(async ({tracks: {readTracks}}) => {
  const ask = navigator.mediaCapabilities.decodingInfo.bind(navigator.mediaCapabilities)
  navigator.mediaCapabilities.decodingInfo = async wanted => ({powerEfficient: (await ask(wanted)).supported})
  const sets = ["avc1.64001f", "av01.0.05M.10"].map(codec => `<AdaptationSet contentType="video" mimeType="video/mp4">
    <Representation codecs="${codec}" width="1280" height="720" bandwidth="2000000"><BaseURL>a</BaseURL>
    </Representation></AdaptationSet>`)
  return (await readTracks(`<MPD>${sets.join("")}</MPD>`, location.href, null)).rungs[0].type
})"""
BROKE_UP = "The picture broke up"


def clip(directory: Path, seconds: int) -> Path:
    sources = ["-f", "lavfi", "-i", f"testsrc2=s=128x72:r=12:d={seconds}", "-f", "lavfi", "-i", f"sine=d={seconds}"]
    ffmpeg(*sources, "-preset", "ultrafast", directory / "film.mp4")
    return directory / "film.mp4"


def start(device: Browser, script: str) -> None:
    """Plays from the beginning in a newly loaded app."""
    added = device.devtools("Page.addScriptToEvaluateOnNewDocument", source=f"{NOTE_TIMES}; {script}")
    device.open(f"{SITE}/watch/bunny?anew")
    device.devtools("Page.removeScriptToEvaluateOnNewDocument", **added)


def codecs(device: Browser) -> list[str]:
    return [name[:4] for name in device.run("codecs")]


def test_a_device_without_the_scheme_is_refused_and_takes_no_slot(directory: Path) -> None:
    names = ["none", "cenc", "cbcs"]
    film = clip(directory, 2)
    with running_cluster(directory, 1, WORKERS) as cluster:
        publish(
            cluster, [BUNNY | {"video_id": one} for one in names], [(one, film, {"protection": one}) for one in names]
        )
        account = {"email": "ada@example.org", "password": PASSWORD}
        token = json.loads(request("POST", f"{SITE}/api/v1/accounts", account)[2])["access_token"]

        def ask(method: str, path: str, body: Any = None) -> Any:
            return json.loads(request(method, f"{SITE}/api/v1/{path}", body, token=token)[2])

        profile = {"profile_id": ask("GET", "profiles")["profiles"][0]["profile_id"]}

        def begin(path: str, name: str, schemes: Any) -> Any:
            device = {"type": "phone", "encryption_schemes": schemes}
            return ask("POST", path, profile | {"video_id": name, "device": device})

        for path, slots in (("playback/manifest", "streams"), ("downloads", "downloads")):
            for name, schemes in (("cbcs", ["cenc"]), ("cenc", ["cbcs", "cens"]), ("cenc", [])):
                refusal = begin(path, name, schemes)
                assert refusal["status"] == 403 and refusal["type"].endswith(":encryption-scheme")
                assert f"encrypted with {name}" in refusal["detail"]
            assert begin(path, "cenc", "cenc")["status"] == 400
            assert ask("GET", slots)[slots] == []
            for name, schemes in (("none", []), ("cbcs", None), ("cbcs", ["CBCS-1-9"]), ("cbcs", ["cens", "cbcs"])):
                assert "manifests" in begin(path, name, schemes)
        renewal = f"downloads/{begin('downloads', 'cbcs', None)['download_id']}"
        assert ask("PUT", renewal, profile | {"encryption_schemes": ["cenc"]})["status"] == 403
        assert "manifests" in ask("PUT", renewal, profile | {"encryption_schemes": ["cbcs"]})


@pytest.mark.peers
def test_a_browser_without_the_scheme_is_told(directory: Path) -> None:
    with running_cluster(directory) as cluster, browser(844, 390) as device:
        publish(cluster, [BUNNY], [("bunny", clip(directory, 6), {"protection": "cenc"})])
        sign_up(device)
        start(device, NO_CLEARKEY)
        device.sees("copy protection")
        device.open(f"{SITE}/title/bunny")
        device.click("link", "Play")
        plays(device)


@pytest.mark.peers
def test_ten_bit_av1_is_not_taken_for_hdr(directory: Path) -> None:
    with running_cluster(directory), browser(640, 360) as device:
        device.open(f"{SITE}/sign-in")
        assert "av01.0.05M.10" in device.run(TEN_BIT_CHOICE)


@pytest.mark.peers
def test_an_editor_chooses_the_scheme(directory: Path) -> None:
    with running_cluster(directory) as cluster, browser(1100, 1000) as desk:
        load_schemas()
        token = cluster.hire("eve", "licensing", PASSWORD)
        desk.open(f"{SITE}/desk/upload")
        desk.type("Name", "eve")
        desk.type("Password", PASSWORD)
        desk.press("Enter")
        desk.drop("Choose videos", clip(directory, 1))
        desk.choose("Encryption", "cenc: for Android apps")
        desk.sees("It does not play in Safari")
        desk.click("button", "Start the upload")
        desk.sees("queued for encoding")
        (job,) = json.loads(request("GET", f"{SITE}/api/v1/encodes", token=token)[2])["jobs"]
        assert job["recipe"]["protection"] == "cenc"


@pytest.mark.peers
@pytest.mark.slow
def test_a_codec_that_fails_falls_back_to_h264_at_the_same_position(directory: Path) -> None:
    flags = ["--autoplay-policy=no-user-gesture-required"]
    with running_cluster(directory, 1, WORKERS) as cluster, browser(640, 360, flags) as device:
        publish(cluster, [BUNNY], [("bunny", clip(directory, 24), {"codecs": ["h264", "av1"]})])
        sign_up(device)
        falls_back_in_media_source(device)
        falls_back_in_native_hls(device)


def falls_back_in_media_source(device: Browser) -> None:
    start(device, BROKEN_DECODER)
    failed_at = device.until("window.failedAt")
    plays(device, failed_at + 2)
    assert failed_at > 3 and device.run(video("video.startedAt")) == pytest.approx(failed_at, abs=0.5)
    assert codecs(device) == ["av01", "avc1"]

    start(device, BROKEN_DECODER)
    plays(device)
    device.run(video("(video.pause(), video.currentTime = 15)"))
    device.until(video("codecs.length == 2 && video.readyState > 2"))
    assert device.run(video("[video.paused, video.currentTime]")) == [True, 15]
    device.until("!document.querySelector('.player.waits')")

    start(device, f"{BROKEN_DECODER}; refused = /av01/; broken = /avc1/")
    device.sees(BROKE_UP, 40)
    assert codecs(device) == ["av01", "avc1"]


def falls_back_in_native_hls(device: Browser) -> None:
    # Chromium's own player really fails when it switches between the two codecs.
    start(device, NATIVE_HLS)
    plays(device, 2)

    start(device, f"{NATIVE_HLS}; {STAY_IN_AV1}")
    plays(device, 3)
    device.run(DECODE_ERROR)
    device.until(video("video.src.includes('codecs=h264')"))
    failed_at = device.run("failedAt")
    plays(device, failed_at + 1)
    assert failed_at > 3 and device.run(video("video.startedAt")) == pytest.approx(failed_at, abs=1)
    assert b'"av01' in request("GET", device.run("failedURL"))[2]
    assert b'"av01' not in request("GET", device.run(video("video.src")))[2]
    device.run(DECODE_ERROR)
    device.sees(BROKE_UP)
