"""The viewer's app in each browser engine, and the player's paths for Apple's devices and for receivers."""

import json
from contextlib import contextmanager

import harness
import pytest
from browser import browser
from cluster import load_schemas
from engines import ENGINES, engine
from pages import SITE, plays, sign_in, video
from production import SITE as PUBLIC_SITE
from production import Viewer, production
from test_pages import has_no_faults, module
from test_television import CUE, OtherDevice, service, tiny_clip

pytestmark = pytest.mark.peers
# No browser on Linux has Apple's interfaces or a vendor's key system. These scripts follow their specifications.
IPHONE = """
delete window.MediaSource
delete Document.prototype.fullscreenEnabled
delete Document.prototype.webkitFullscreenEnabled
window.calls = []
for (const name of ["webkitEnterFullscreen", "webkitShowPlaybackTargetPicker"]) {
  HTMLVideoElement.prototype[name] = () => calls.push(name)
}"""
FAIRPLAY = """({unlockFairPlay}) => new Promise(async (resolve, reject) => {
  const steps = []
  const session = {
    generateRequest: async (type, data) => session.onmessage({message: `SPC of ${type} ${data}`}),
    update: reply => resolve([...steps, reply]),
    closed: new Promise(() => {}),
  }
  const keys = {setServerCertificate: reply => steps.push(reply), createSession: () => session}
  navigator.requestMediaKeySystemAccess = name => steps.push(name) && {createMediaKeys: () => keys}
  const video = Object.assign(new EventTarget(), {setMediaKeys: keys => video.mediaKeys = keys})
  const drm = {type: "fairplay", certificate_url: "certificate", license_url: "licence"}
  await unlockFairPlay(video, drm, {bytes: (url, {body}) => [url, body]}, new AbortController().signal, reject)
  video.dispatchEvent(Object.assign(new Event("encrypted"), {initDataType: "skd", initData: "key"}))
})"""
# HEVC is decoded in hardware, but only PlayReady decrypts it.
LADDERS = """({readTracks}) => {
  MediaSource.isTypeSupported = () => true
  navigator.mediaCapabilities.decodingInfo = async () => ({powerEfficient: true})
  navigator.requestMediaKeySystemAccess = async (name, wanted) => {
    if (name.includes("widevine") && JSON.stringify(wanted).includes("hvc1")) throw new Error("NotSupportedError")
  }
  const sets = ["avc1", "hvc1"].map(codec => `<AdaptationSet contentType="video">
    <Representation codecs="${codec}"><BaseURL>a</BaseURL></Representation></AdaptationSet>`)
  return Promise.all([null, {type: "widevine"}, {type: "playready"}].map(async drm =>
    (await readTracks(`<MPD>${sets.join("")}</MPD>`, location.href, drm)).rungs[0].type.split('"')[1]))
}"""
# Safari lists its tracks only after the player has started. `sent` is the kind of each track that a receiver shows.
LATE_TRACKS = """async ([{NativeEngine}, {Subtitles}, {languageMenu}]) => {
  const list = () => Object.assign(new EventTarget(), {length: 0, push: [].push, [Symbol.iterator]: [].values})
  const video = Object.assign(new EventTarget(), {
    audioTracks: list(), textTracks: list(), webkitCurrentPlaybackTargetIsWireless: true,
    append() {}, removeAttribute() {},
  })
  const bytes = url => new TextEncoder().encode(window.drawn = url)
  const link = {text: () => '<MPD mediaPresentationDuration="PT9S"/>', bytes}
  const engine = new NativeEngine(video, link, new AbortController().signal)
  await engine.load({manifests: {}, available_tracks: {video: []}}, 0, sounds => sounds[0])
  engine.tracks.subtitles = [
    {url: "forced en", language: "en", role: "forced-subtitle"},
    {url: "forced de", language: "de", role: "forced-subtitle"},
    {url: "captions", language: "en", role: "caption", name: "Captions"},
  ]
  const subtitles = new Subtitles(engine)
  await subtitles.show(null)
  video.audioTracks.push({language: "en", kind: "main"}, {language: "de", kind: "alternative"})
  video.audioTracks.dispatchEvent(new Event("addtrack"))
  await new Promise(resolve => setTimeout(resolve))
  video.textTracks.push(...["subtitles", "captions", "forced"].map(kind => ({kind, language: "en", mode: "showing"})))
  video.textTracks.dispatchEvent(new Event("addtrack"))
  window.sent = () => [...video.textTracks].filter(one => one.mode == "showing").map(one => one.kind).join()
  languageMenu(engine, subtitles)
}"""


@contextmanager
def injected(device, script):
    added = device.devtools("Page.addScriptToEvaluateOnNewDocument", source=script)
    yield
    device.devtools("Page.removeScriptToEvaluateOnNewDocument", **added)


def test_chromium_87_enters_and_an_older_browser_is_told(directory):
    with harness.running_cluster(directory), engine("chromium87", 800, 600) as device:
        load_schemas()
        device.open(SITE)
        device.click("link", "Create an account")
        device.find("heading", "Create an account")
        has_no_faults(device)
        with injected(device, "delete window.HTMLDialogElement"):
            device.open(SITE)
            device.sees("too old for Marquee")
            assert device.run("document.documentElement.dataset.theme") is None, "the app has started"


def test_the_app_is_installable_and_follows_each_key_system(directory):
    with harness.running_cluster(directory), browser(390, 844) as device:
        device.open(f"{SITE}/sign-in")
        assert device.devtools("Page.getInstallabilityErrors")["installabilityErrors"] == []
        assert device.run(f"{module('tracks')}.then({LADDERS})") == ["hvc1", "avc1", "hvc1"]
        exchange = device.run(f"{module('keys')}.then({FAIRPLAY})")
        assert exchange == ["com.apple.fps", ["certificate", None], ["licence", "SPC of skd key"]]
        # Safari has native HLS, and no ClearKey.
        device.run("navigator.requestMediaKeySystemAccess = () => Promise.reject()")
        device.run("HTMLMediaElement.prototype.canPlayType = () => 'maybe'")
        cases = [("clearkey", "cbcs"), ("clearkey", "cenc"), ("fairplay", "cbcs"), ("widevine", "cbcs")]
        manifests = json.dumps([{"drm": {"type": system, "scheme": scheme}} for system, scheme in cases])
        choices = device.run(f"{module('native-engine')}.then(one => Promise.all({manifests}.map(one.needsNativeHLS)))")
        assert choices == [True, False, True, False]
        follows_late_tracks(device)


def follows_late_tracks(device):
    device.find("heading", "Sign in")
    modules = ", ".join(module(name) for name in ("native-engine", "subtitles", "menus"))
    device.run(f"Promise.all([{modules}]).then({LATE_TRACKS})")
    assert device.run("[window.drawn, sent()]") == ["forced en", "forced"]
    device.click("button", "German")
    device.until("drawn == 'forced de' && sent() == ''")
    device.click("button", "Captions")
    device.until("drawn == 'captions' && sent() == 'captions'")


@pytest.mark.slow
def test_each_engine_plays_and_resumes_through_the_proxy(directory):
    with production(directory, machines=3) as bed, bed.proxies.running("nginx"):
        options = ["--video-id", "bunny", "--profile", "fixed_ladder", "--preset", "veryfast"]
        bed.cluster.marquee("encode", tiny_clip(directory, 90), "--title", "Big Buck Bunny", "--publish", *options)
        for name in ENGINES:
            print(name, flush=True)
            Viewer(name)
            with engine(name, 800, 600, certificate=bed.proxies.certificate) as device:
                watches(device, PUBLIC_SITE, name)


def watches(device, site, name):
    device.open(site)
    sign_in(device, name)
    device.click("link", "Search")
    device.type("Search", "bunny", role="searchbox")
    device.until("document.querySelector('.card mark')")
    device.click("link", "Big Buck Bunny…")
    device.click("link", "Play")
    plays(device)
    device.click("button", "Audio and subtitles")
    device.click("button", "English")
    device.sees(CUE)
    device.click("button", "Off")
    assert CUE not in device.text
    device.press("Escape", "l", "l")
    plays(device, 20)
    device.press("k")
    position = device.run(video("video.currentTime"))
    has_no_faults(device)
    device.click("button", "Back")
    device.sees("Why is this here?")

    def offers_to_resume():
        device.open(f"{site}/title/bunny")
        device.sees("Why is this here?")
        return "Resume" in device.text

    device.wait(offers_to_resume, "it offers to resume", 60)
    device.run("addEventListener('playing', ({target}) => window.resumedAt ??= target.currentTime, true)")
    device.click("link", "Resume")
    plays(device, position)
    assert device.until("window.resumedAt") == pytest.approx(position, abs=2)
    has_no_faults(device)


@pytest.mark.slow
def test_native_hls_plays_and_is_handed_to_a_receiver(directory):
    """Chromium's own HLS player does the playing."""
    with service(directory, ("bunny", 90, {})), browser(844, 390) as device:
        account = OtherDevice()
        plays_as_an_iphone(device, account)
        casts_as_an_android_phone(device, account)


def hands_over(device, account, connect):
    """The same element continues on a new stream, which media requests keep alive."""
    source, position = device.run(video("(window.element = video, [video.src, video.currentTime])"))
    device.run("{const real = fetch; fetch = (url, more) => (window.sent += more?.body, real(url, more))}")
    connect()
    device.until(f"element.src != {json.dumps(source)} && element.src.includes('.m3u8')")
    plays(device, position)
    assert device.run("element.isConnected && element.played.start(element.played.length - 1)") > position - 2
    assert device.run("sent").count('"keep_alive":"media"') == 1
    assert len(account.ask("GET", "/streams")["streams"]) == 1
    has_no_faults(device)


def plays_as_an_iphone(device, account):
    def tell(event, members):
        device.run(video(f"video.dispatchEvent(Object.assign(new Event('{event}'), {members}))"))

    with injected(device, IPHONE):
        watches(device, SITE, account.name)
    assert ".m3u8" in device.run(video("video.src"))
    device.click("button", "Full screen")
    tell("webkitplaybacktargetavailabilitychanged", {"availability": "available"})
    device.click("button", "More")
    device.click("button", "AirPlay")
    assert device.run("calls") == ["webkitEnterFullscreen", "webkitShowPlaybackTargetPicker"]
    device.run(video("(video.webkitCurrentPlaybackTargetIsWireless = true)"))
    hands_over(device, account, lambda: tell("webkitcurrentplaybacktargetiswirelesschanged", {}))


def casts_as_an_android_phone(device, account):
    device.devtools("Emulation.setTouchEmulationEnabled", enabled=True)
    device.open(f"{SITE}/title/bunny")
    device.click("link", "Resume")
    plays(device)
    assert device.run(video("video.src")).startswith("blob:")
    device.run("RemotePlayback.prototype.prompt = async () => window.prompted = !element.disableRemotePlayback")
    device.click("button", "More")
    hands_over(device, account, lambda: device.click("button", "Play on another device"))
    device.until("window.prompted")
