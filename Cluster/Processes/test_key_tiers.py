"""Audio and each tier of resolution have their own key, and a plan gets only those of its renditions."""

import base64
import json
import re
import subprocess
import uuid
from urllib.parse import quote, urljoin

import fleet
import harness
import key_server
import pytest
import viewers
from api_calls import operate
from browser import browser
from cluster import TOOLS, load_schemas, request, wait_until
from engines import engine
from pages import BUNNY, plays, publish, sign_up, video
from published_title import fetch
from test_players import PLAYERS, pages, report_of
from test_preferences import use_menu
from titles import WORKERS, Title, beeps, ffmpeg

# So wide a picture has all tiers with few pixels. Its renditions' widths, and the largest of each plan.
WIDTHS = [2400, 1920, 1280, 854, 640, 426]
PLANS = {"basic": 1280, "standard": 1920, "premium": 2400}
EDGE = "http://127.0.1.1:8081"


def wide_clip(directory, seconds, rate, has_audio=True):
    """It has noise, because cbcs leaves small frames clear."""
    file = directory / f"wide-{seconds}.mp4"
    picture = ["-f", "lavfi", "-i", f"testsrc2=s=2400x160:r={rate}:d={seconds},noise=alls=30:allf=t"]
    ffmpeg(*picture, *(beeps(seconds) if has_audio else []), "-preset", "ultrafast", file)
    return file


def subscribers(cluster):
    made = dict(zip(PLANS, viewers.make(cluster, ["GB"] * len(PLANS)), strict=True))
    rows = ([(plan, viewer.id)] for plan, viewer in made.items())
    viewers.insert(("UPDATE marquee.users SET subscription = ? WHERE user_id = ?", rows))
    return made


def start(viewer, video_id, route="playback/manifest", **device):
    wish = {"video_id": video_id, "device": {"type": "web", **device}}
    return wait_until(lambda: viewer.ask(1, "POST", route, wish, unless="no-title"), 20, f"{video_id} is listed")


def tracks(manifest):
    """The key ID and the URL of each track, by its codec and its width. Audio has the width 0."""
    url = manifest["manifests"]["dash"]
    found = {}
    for text in fetch(url).decode().split("<AdaptationSet ")[1:]:
        key_id = re.search(r'default_KID="(.*?)"', text)
        for codec, width, path in re.findall(r'(?s)codecs="(\w+)[^"]*"(?: width="(\d+)")?.*?<BaseURL>(.*?)<', text):
            found[codec, int(width or 0)] = (key_id and key_id[1], urljoin(url, path))
    return found


def licence(manifest, key_ids=()):
    """ClearKey's keys by their IDs."""
    asked = [base64.urlsafe_b64encode(uuid.UUID(one).bytes).decode().rstrip("=") for one in key_ids]
    status, _, answer = request("POST", manifest["drm"]["license_url"], {"kids": asked, "type": "temporary"})
    assert status == 200, answer
    given = (
        [base64.urlsafe_b64decode(one[name] + "==") for name in ("kid", "k")] for one in json.loads(answer)["keys"]
    )
    return {str(uuid.UUID(bytes=key_id)): key for key_id, key in given}


def identity_keys(url):
    """All that a multivariant playlist leads to."""
    playlists = {urljoin(url, path) for path in re.findall(r'\.\./[^"\n]+', fetch(url).decode())}
    return {
        fetch(urljoin(one, path)) for one in playlists for path in re.findall(r'"([^"]+\.key)"', fetch(one).decode())
    }


def packets(content, directory, key=None):
    """A checksum of the coded frames, as ffmpeg decrypts them."""
    file = directory / "track.mp4"
    file.write_bytes(content)
    words = [*(["-decryption_key", key.hex()] if key else []), "-i", file, "-c", "copy", "-f", "md5", "-"]
    return subprocess.run([TOOLS / "ffmpeg", "-nostdin", "-v", "quiet", *words], capture_output=True).stdout


@pytest.mark.slow
def test_ffmpeg_decrypts_exactly_the_tiers_of_each_plan(directory):
    clip = wide_clip(directory, 1, 2)
    with harness.running_cluster(directory, 1, WORKERS) as cluster:
        load_schemas()
        recipe = {"codecs": ["h264", "hevc", "av1"], "profile": "fixed_ladder"}
        titles = [Title(cluster, clip, scheme, protection=scheme, **recipe) for scheme in ("none", "cenc", "cbcs")]
        clear = {name: packets(fetch(url), directory) for name, (_, url) in tracks(titles[0].encoding()).items()}
        assert set(clear) == {("mp4a", 0)} | {(codec, width) for codec in ("avc1", "hvc1", "av01") for width in WIDTHS}
        assert all(clear.values())
        accounts = subscribers(cluster)
        for title in titles[1:]:
            published = tracks(title.encoding())
            keys = licence(title.encoding())
            files = {name: fetch(url) for name, (_, url) in published.items()}
            opened = {
                key: {name for name, file in files.items() if packets(file, directory, key) == clear[name]}
                for key in keys.values()
            }
            assert sorted(map(len, opened.values())) == [1, 3, 3, 12]
            for plan, viewer in accounts.items():
                manifest = start(viewer, title.name)
                own = licence(manifest, keys).values()
                wanted = {name for name in clear if name[1] <= PLANS[plan]}
                assert set().union(*(opened[key] for key in own)) == wanted == set(tracks(manifest))


def test_every_route_gives_the_keys_of_the_plan(directory):
    with harness.running_cluster(directory, 1, WORKERS) as cluster:
        load_schemas()
        silent = wide_clip(directory, 1, 2, has_audio=False)
        title = Title(cluster, silent, "film", protection="cbcs", profile="fixed_ladder")
        assert len(licence(title.encoding())) == 3
        # The manifests have not named the audio's key until now.
        ffmpeg(*beeps(1), directory / "dub.wav")
        operate(cluster, "track", "add", "film", "de", directory / "dub.wav")
        keys = licence(title.encoding())
        assert len(set(keys.values())) == 4
        key_id, url = tracks(title.encoding())["mp4a", 0]
        assert uuid.UUID(key_id).bytes in fetch(url)
        fleet.Fleet(cluster, 1)
        for count, viewer in enumerate(subscribers(cluster).values(), start=2):
            manifest = start(viewer, "film")
            wanted = {key_id: keys[key_id] for key_id, _ in tracks(manifest).values()}
            assert len(wanted) == count
            assert licence(manifest, keys) == wanted == licence(start(viewer, "film", "downloads"), keys)
            hls = manifest["manifests"]["hls"].partition("?")[0]
            assert identity_keys(hls) == set(wanted.values()) == identity_keys(fleet.at(EDGE, hls))
            # The last digit of the name lists the tiers.
            others = re.sub(r".\.key$", "8.key", manifest["drm"]["license_url"])
            assert [request(method, others)[0] for method in ("GET", "POST")] == [403, 403]
        logs = (cluster.directory / "node-1" / "node.log").read_text()
        assert "title published" in logs and not any(key.hex() in logs for key in keys.values())


@pytest.mark.slow
def test_a_licence_server_is_told_the_plan_and_the_download(directory):
    with (
        key_server.running(directory) as server,
        harness.running_cluster(directory, 1, server.configuration) as cluster,
    ):
        load_schemas()
        title = Title(cluster, wide_clip(directory, 1, 2), "film", protection="cbcs", profile="fixed_ladder")
        published = tracks(title.encoding())
        types = {server.track_types[key_id]: width for (_, width), (key_id, _) in sorted(published.items())}
        assert types == {"AUDIO": 0, "SD+HD1": 1280, "HD2": 1920, "UHD": 2400}
        for key_id, url in published.values():
            assert key_server.box(key_server.WIDEVINE, key_id) in fetch(url) and server.vectors[key_id] in fetch(url)
        for lines, viewer in zip((720, 1080, 2160), subscribers(cluster).values(), strict=True):
            for route, kind in (("playback/manifest", "stream"), ("downloads", "download")):
                manifest = start(viewer, "film", route, drm_capabilities=["widevine_l1"])
                assert request("POST", manifest["drm"]["license_url"], b"please")[0] == 200
                told = server.licence_headers
                assert set(told["X-Key-Id"].split(",")) == {key_id for key_id, _ in tracks(manifest).values()}
                assert (told["X-Max-Resolution"], told["X-Playback-Type"]) == (str(lines), kind)
                end = manifest.get("expires_at_ms")
                assert told["X-Download-Expires"] == (end and str(end // 1000))


# The widths on the screen, and how often playback has waited for a key after it began.
WATCH = """
Object.assign(window, {widths: [], keyWaits: 0, stalls: 0})
const note = ({target}) => widths.at(-1) == target.videoWidth || widths.push(target.videoWidth)
const hasBegun = ({target}) => target.currentTime > 0.3 && !target.seeking
addEventListener("resize", event => event.target.videoWidth && note(event), true)
addEventListener("waitingforkey", event => keyWaits += hasBegun(event), true)
addEventListener("waiting", event => stalls += hasBegun(event), true)
"""
# A player is held to one width for each of the first segments (hls.js only for one), and then chooses for itself.
SWITCH = """
const steps = [426, 2400, 1920, 426, 426]
let count = 0
const plainReport = report, named = () => JSON.parse(plainReport()).player
const next = (hold, release) => {
  if (count < steps.length) hold(steps[count])
  if (count++ == steps.length) release()
}
if (named() == "hls.js") {
  player.loadLevel = 0
  player.once(Hls.Events.FRAG_BUFFERED, () => player.loadLevel = -1)
}
if (named() == "shaka") {
  const allow = (minWidth, maxWidth) =>
    player.configure({abr: {enabled: true, switchInterval: 0, restrictions: {minWidth, maxWidth}}})
  player.addEventListener("segmentappended", ({contentType}) =>
    contentType == "video" && next(width => allow(width, width), () => allow(0, 9999)))
}
if (named() == "dash.js") {
  player.updateSettings({streaming: {buffer: {fastSwitchEnabled: false}}})
  const find = width => player.getRepresentationsByType("video").find(one => one.width == width)
  const hold = width => player.setRepresentationForTypeById("video", find(width).id)
  const release = () => player.updateSettings({streaming: {abr: {autoSwitchBitrate: {video: true}}}})
  player.on("fragmentLoadingCompleted", ({request}) =>
    request.mediaType == "video" && request.type == "MediaSegment" && next(hold, release))
}
window.report = () => JSON.stringify({...JSON.parse(plainReport()), widths, keyWaits})
"""


def has_crossed_tiers(player, widths):
    """The last switch is the player's own choice."""
    held = "426" if player == "hlsjs" else "426 2400 1920 426"
    return re.search(rf"{held} .*(1920|2400)$", " ".join(map(str, widths)))


@pytest.mark.peers("players")
@pytest.mark.slow
def test_stock_players_switch_between_tiers(directory):
    clip = wide_clip(directory, 28, 4)
    with harness.running_cluster(directory, 1, WORKERS) as cluster, pages() as base:
        load_schemas()
        titles = [
            Title(cluster, clip, scheme, protection=scheme, profile="fixed_ladder") for scheme in ("cenc", "cbcs")
        ]
        wrong = []
        for title in titles:
            told = title.encoding()
            for player, kind in PLAYERS:
                source = told["drm"]["hls_eme"] if player == "hlsjs" else told["manifests"][kind]
                query = f"abr=0&buffer=4&src={quote(source)}&license={told['drm']['license_url']}"
                seen = report_of(f"{base}/{player}.html?{query}", f"{WATCH};{SWITCH};harness.video.playbackRate = 2")
                found = {name: seen[name] for name in ("phase", "widths", "keyWaits", "stalls", "errors", "buffered")}
                print(title.name, player, kind, found)
                has_waited = seen["keyWaits"] or seen["stalls"]
                is_smooth = seen["phase"] == "ended" and not has_waited and len(seen["buffered"]) == 1
                if not is_smooth or seen["errors"] or not has_crossed_tiers(player, seen["widths"]):
                    wrong.append((title.name, player, kind, found))
        assert not wrong


def switches_tiers(cluster, device, name):
    sign_up(device, name)
    operate(cluster, "account", "plan", f"{name}@example.org", "premium")
    device.run(f"void (() => {{{WATCH}}})()")
    device.click("link", "Play")
    plays(device)
    for quality, width in (("240p", 426), ("1080p", 1920), ("720p", 1280), ("Automatic", 2400)):
        device.run(video("video.pause()"))
        use_menu(device, "Settings", quality)
        device.until(video("video.buffered.end(0) > video.currentTime + 6"))
        device.run(video("video.play()"))
        device.until(f"widths.at(-1) == {width}")
    print(device.run("({widths, keyWaits, stalls})"))
    licences = "performance.getEntriesByType('resource').filter(one => one.name.endsWith('.key')).length"
    assert device.run(f"[keyWaits, stalls, {licences}, seen.faults]") == [0, 0, 1, []]


@pytest.mark.peers
@pytest.mark.slow
def test_the_web_player_switches_between_tiers_with_one_licence(directory):
    with harness.running_cluster(directory, 1, WORKERS) as cluster:
        recipe = {"protection": "cbcs", "profile": "fixed_ladder"}
        publish(cluster, [BUNNY], [("bunny", wide_clip(directory, 36, 4), recipe)])
        with browser() as device:
            switches_tiers(cluster, device, "ada")
        with engine("firefox", 800, 600) as device:
            switches_tiers(cluster, device, "grace")
