"""hls.js, Shaka Player and dash.js play a title of a running cluster to its end, in headless Chromium: also after a pause
that outlasts the addresses of its media."""
import json
import uuid
from contextlib import contextmanager
from urllib.parse import quote

import avc3_titles
import harness
import pytest
import library
import test_bad_clips
import test_odd_clips
from cluster import ROOT, TOOLS, address, expect, request
from pages import served
from play import PAGES, PlayerFiles, to_end
from published_title import PublishedTitle, fetch
from titles import FILM, WORKERS, Title, beeps, ffmpeg, flashes

CLIP = TOOLS / "clips" / "trailer_bbb.mp4"
CLIP_SECONDS = 20
PLAYERS = [("hlsjs", "hls"), ("shaka", "dash"), ("shaka", "hls"), ("dashjs", "dash")]
PLAY_SECONDS = 300
PASS_SECONDS = 10
HOOKS = ROOT / "Cluster" / "Clients" / "media_pass.js"
# How a browser shows a shot of the lower rung's size within the upper one.
SMALLER_SHOT = "428x182"
CUE = avc3_titles.CUE
SHOW_SUBTITLES = {"hlsjs": "player.subtitleTrack = 0;", "shaka": "player.selectTextTrack(player.getTextTracks()[0]);",
                  "dashjs": "player.enableText(true); player.setTextTrack(0);"}
# Adds the cues that were on the screen to the page's report.
NOTE_CUES = """
const cues = new Set(), plain = window.report;
harness.video.addEventListener("timeupdate", () => {
  for (const track of harness.video.textTracks) for (const cue of track.activeCues ?? []) cues.add(cue.text);
});
window.report = () => JSON.stringify({...JSON.parse(plain()), cues: [...cues]});
"""
# Notes where the browser has laid the end of the picture and of the sound, which are equally long.
NOTE_ENDS = """
{
  const end = MediaSource.prototype.endOfStream;
  MediaSource.prototype.endOfStream = function (...words) {
    window.ends = [...this.sourceBuffers].map(({buffered}) => buffered.length && buffered.end(buffered.length - 1));
    return end.apply(this, words);
  };
}
"""
# With `restless` in its address a player takes the other rung for each segment, shows subtitles, and seeks twice.
RESTLESS = """
if (harness.query.get("restless")) {
  const {video} = harness, named = harness.player, seeks = [[7, 1], [2, 6]];
  let player;
  harness.player = (name, version, made) => {
    named(name, version, player = made);
    if (name == "hls.js") player.on(Hls.Events.FRAG_LOADED, (_, {frag}) => frag.type == "main" && (player.loadLevel = frag.sn % 2));
    if (name == "shaka") player.addEventListener("segmentappended", ({contentType}) => {
      const all = player.getVariantTracks(), now = all.find(one => one.active);
      if (contentType == "video") player.selectVariantTrack(all.find(one => one.language == now.language && one.height != now.height));
    });
    if (name == "dash.js") player.on("fragmentLoadingCompleted", ({request}) => {
      // Else it would fetch again what it has of the lower rung.
      player.updateSettings({streaming: {buffer: {fastSwitchEnabled: false}}});
      if (request.mediaType == "video" && request.type == "MediaSegment") player.setRepresentationForTypeById("video", request.representation.id == "v0" ? "v1" : "v0");
    });
    video.addEventListener("playing", () => eval(SHOW[name]), {once: true});
  };
  window.cues = [];
  video.addEventListener("timeupdate", () => {
    video.playbackRate = 2;
    for (const track of video.textTracks) for (const cue of track.activeCues ?? []) cues.push(cue.text);
    if (seeks.length && video.currentTime > seeks[0][0]) video.currentTime = seeks.shift()[1];
  });
}
""".replace("SHOW", json.dumps({"hls.js": SHOW_SUBTITLES["hlsjs"], "shaka": SHOW_SUBTITLES["shaka"], "dash.js": SHOW_SUBTITLES["dashjs"]}))
# A page that plays the pages which its fragment lists, two at a time.
ALL_PAGES = """<title>loading</title><body><script>
const pages = JSON.parse(decodeURIComponent(location.hash.slice(1))), reports = [];
window.report = () => JSON.stringify(reports);
async function lane() {
  for (let page; page = pages.shift();) {
    const frame = document.body.appendChild(Object.assign(document.createElement("iframe"), {src: page.url}));
    while (!/^(ended|error)/.test(frame.contentDocument?.title)) await new Promise(go => setTimeout(go, 100));
    const {ends, cues, report} = frame.contentWindow;
    reports.push({...page, state: frame.contentDocument.title, ends, cues, seen: JSON.parse(report())});
    frame.remove();
  }
}
Promise.all([lane(), lane()]).then(() => document.title = "ended");
</script>"""
# Sends the first half of a clip to one node, and what is missing to another, as its fragment says.
UPLOAD_PAGE = """<title>loading</title><script>
const {first, second, token} = JSON.parse(decodeURIComponent(location.hash.slice(1)));
const ask = async (method, url, body) => (await fetch(url, {method, body, headers: {Authorization: `Bearer ${token}`}})).json();
(async () => {
  const bytes = new Uint32Array(2e6).map((_, index) => index), clip = new File([bytes], "clip.mp4");
  await ask("PUT", `${first}/bytes?offset=0`, clip.slice(0, clip.size / 2));
  const {offset} = await ask("GET", `${second}/bytes`);
  await ask("PUT", `${second}/bytes?offset=${offset}`, clip.slice(offset));
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  const sha256 = [...digest].map(byte => byte.toString(16).padStart(2, "0")).join("");
  const end = await ask("PUT", `${second}/checksum`, new Blob([JSON.stringify({sha256})], {type: "application/json"}));
  window.report = () => JSON.stringify({offset, sha256, end});
})().then(() => document.title = "ended", error => document.title = `error ${error}`);
</script>"""
OWN_PAGES = {"all.html": ALL_PAGES, "upload.html": UPLOAD_PAGE}


class PlayerPages(PlayerFiles):
    def do_GET(self):
        name = self.path.rpartition("/")[2]
        if name not in (*OWN_PAGES, "report.js"):
            return super().do_GET()
        self.send_response(200)
        self.send_header("Content-Type", self.guess_type(name))
        self.end_headers()
        self.wfile.write((OWN_PAGES.get(name) or (PAGES / name).read_text() + NOTE_ENDS + RESTLESS).encode())


@contextmanager
def pages():
    """The players' pages on another origin than the media: CORS must let them in."""
    with served(PAGES, PlayerPages) as origin:
        yield origin


def play(base, player, source, script):
    """The page's report once the title has ended."""
    # A buffer that does not hold it all: it must fetch after the pause.
    return report_of(f"{base}/{player}.html?buffer=8&src={quote(source, safe=':/')}", script)


def report_of(url, script=""):
    return to_end(url, PLAY_SECONDS, script)


@pytest.mark.peers("players")
@pytest.mark.slow
def test_three_web_players_play_a_title_to_its_end(directory):
    configuration = f"limits: {{media_pass_s: {PASS_SECONDS}}}\nencoding: {{profile: fixed_ladder}}\n"
    with harness.running_cluster(directory, 3, lambda node: configuration) as cluster, pages() as base:
        test_bad_clips.load_schema()
        code, _, body = request("PUT", f"http://{address(1)}:8080/api/v1/videos/bunny/subtitles/en", library.SUBRIP.format(CUE).encode(),
                                token=cluster.token(test_bad_clips.USER, "content"), headers={"Content-Type": "text/plain"})
        expect(code == 204, f"the subtitles were answered {code}: {body[:300]}")
        ffmpeg("-i", CLIP, "-t", CLIP_SECONDS, "-s", "854x480", "-preset", "ultrafast", directory / "bunny.mp4")
        status, said = test_bad_clips.encode(cluster, directory / "bunny.mp4", "bunny")
        expect(status == 0, f"encode exited {status}: {said}")
        for player, kind in PLAYERS:
            code, _, body = test_bad_clips.manifest(cluster, "bunny")
            expect(code == 200, f"the manifest answered {code}: {body[:300]}")
            manifest = json.loads(body)
            stream = {"api": f"http://{address(1)}:8080", "token": cluster.token(test_bad_clips.USER),
                      "stream": manifest["playback_session_id"], "every": PASS_SECONDS * 500}
            script = (HOOKS.read_text() + f"marquee.hook.{player}(window.player, marquee.addresses({json.dumps(stream)}));"
                      f"harness.video.pause(); setTimeout(() => harness.video.play(), {PASS_SECONDS * 1100})")
            report = play(base, player, manifest["manifests"][kind], NOTE_CUES + SHOW_SUBTITLES[player] + script)
            expect(CUE in report["cues"], f"{player} {kind} showed the subtitles {report['cues']}")
            fatal = [error for error in report["errors"] if error.get("fatal")]
            expect(not fatal, f"{player} {kind}: {fatal}")
            expect(report["playedSeconds"] > CLIP_SECONDS - 2, f"{player} {kind} played {report['playedSeconds']} s")
            print(
                f"        {player} {report['version']} {kind}: ended after {report['playedSeconds']:.1f} s, start "
                f"{report['startupMs']} ms, {len(report['stalls'])} stalls, {report['renditions']}", flush=True,
            )


@pytest.mark.peers("players")
@pytest.mark.slow
def test_picture_and_sound_of_odd_clips_agree_in_each_player(directory):
    ffmpeg(*flashes(4, "180x320"), *beeps(4), directory / "vertical.mp4")
    ffmpeg(*flashes(3.2), *beeps(4), directory / "held.mp4")
    ffmpeg(*flashes(4), *beeps(4), "-vf", "zscale=tin=bt709:min=bt709:pin=bt709:t=smpte2084:m=bt2020nc:p=bt2020:npl=203,format=yuv420p10le",
           "-c:v", "libx265", "-preset", "ultrafast", directory / "hdr10.mp4")
    clips = [test_odd_clips.make_pulldown(directory), test_odd_clips.make_tracks(directory), *directory.glob("*.mp4")]
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, pages() as base:
        test_bad_clips.load_schema()
        wanted = []
        for title in [Title(cluster, clip) for clip in clips]:
            for kind, source in title.encoding()["manifests"].items():
                title.plays(*(96, FILM) if title.name == "pulldown.ts" else (100, 25), 3, kind)
                wanted += [{"name": f"{title.name} {player} {kind}", "url": f"{player}.html?src={source}"} for player, its in PLAYERS if its == kind]
        reports = report_of(f"{base}/all.html#{quote(json.dumps(wanted))}")
    wrong = [one for one in reports if one["state"] != "ended" or abs(one["ends"][0] - one["ends"][1]) > 1 / 25]
    expect(len(reports) == 20 and not wrong, [(one["name"], one["state"], one.get("ends")) for one in wrong])
    print(f"        picture and sound are {max(abs(one['ends'][0] - one['ends'][1]) for one in reports) * 1000:.0f} ms apart at most", flush=True)


@contextmanager
def with_bikes(directory, sizes):
    """Feature level 4 has mixed sizes within a rendition, so those titles are recorded."""
    if sizes == 2:
        with avc3_titles.opened_with(directory, avc3_titles.BIKES, days_later=None) as cluster:
            yield cluster
        return
    with harness.running_cluster(directory, 3, WORKERS) as cluster:
        test_bad_clips.load_schema()
        avc3_titles.encode_bikes(cluster, directory)
        yield cluster


@pytest.mark.peers("players")
@pytest.mark.slow
@pytest.mark.parametrize("sizes", [1, 2], ids=["avc1", "avc3"])
def test_shots_play_through_seeks_and_changes_of_rung_clear_and_encrypted(directory, sizes):
    with with_bikes(directory, sizes) as cluster, pages() as base:
        wanted = []
        for name in avc3_titles.BIKES:
            told = PublishedTitle(cluster, name).encoding
            shots = json.loads(fetch(told["report"]["shots_url"]))["variants"][0]["shots"]
            expect(len({shot["size"] for shot in shots}) == sizes, f"the top rung does not have {sizes} sizes")
            expect([track["language"] for track in told["audio_tracks"]] == ["en", "de"], told["audio_tracks"])
            for player, kind in PLAYERS:
                source, licence = told["manifests"][kind], ""
                if "drm" in told:
                    source, licence = told["drm"]["hls_eme"] if player == "hlsjs" else source, told["drm"]["license_url"]
                wanted.append({"name": f"{name} {player} {kind}", "url": f"{player}.html?restless=1&abr=0&src={quote(source)}&license={licence}"})
        reports = report_of(f"{base}/all.html#{quote(json.dumps(wanted))}")
    expect(len(reports) == 12, f"{len(reports)} have played")
    wrong = []
    for one in reports:
        # hls.js may fetch a segment again in the other rung, and says that it has gained nothing by that.
        seen, errors = one["seen"], [error["message"] for error in one["seen"]["errors"] if "bufferAppendNoProgress" not in error["message"]]
        holds = one["state"] == "ended" and not errors and CUE in one["cues"] and seen["seeks"] >= 2
        # Which changes reach the screen depends on where the seeks land.
        holds = holds and len(seen["requested"]) >= 5 and {one["size"] for one in seen["renditions"]} - {SMALLER_SHOT} == {"640x272", "426x182"}
        if not holds or len(seen["buffered"]) != 1 or abs(one["ends"][0] - one["ends"][1]) > 1 / 25:
            wrong.append((one["name"], one["state"], errors, set(one["cues"]), one.get("ends"), seen["seeks"], len(seen["requested"]), seen["renditions"], seen["buffered"]))
    expect(not wrong, "\n".join(map(str, wrong)))
    print(f"        {min(one['seen']['switches'] for one in reports)} changes of rung on the screen at least, in 5 shots and 2 seeks", flush=True)


@pytest.mark.slow
def test_a_browser_goes_on_with_an_upload_on_another_node(directory):
    with harness.running_cluster(directory, 2) as cluster, pages() as base:
        test_bad_clips.load_schema()
        upload = uuid.uuid4()
        first, second = (f"http://{address(node)}:8080/api/v1/uploads/{upload}" for node in (1, 2))
        words = {"first": first, "second": second, "token": cluster.token(test_bad_clips.USER, "content")}
        report = report_of(f"{base}/upload.html#{quote(json.dumps(words))}")
    expect(report["offset"] == 4_000_000 and report["end"].get("sha256") == report["sha256"], report)
