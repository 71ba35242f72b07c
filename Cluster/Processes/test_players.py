"""hls.js, Shaka Player and dash.js play a title of a running cluster to its end, in headless Chromium: also after a pause
that outlasts the addresses of its media."""
import functools
import http.server
import json
import subprocess
import sys
import threading
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote

import harness
import library
import test_bad_clips
from cluster import ROOT, TOOLS, address, expect, request

# The folder of the peers; set by the runner.
PEERS = Path()
CLIP = TOOLS / "clips" / "trailer_bbb.mp4"
CLIP_SECONDS = 55.1
PLAYERS = [("hlsjs", "hls"), ("shaka", "dash"), ("shaka", "hls"), ("dashjs", "dash")]
PLAY_SECONDS = 150
PASS_SECONDS = 10
HOOKS = ROOT / "Cluster" / "Clients" / "media_pass.js"
CUE = "A rabbit wakes up."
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


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@contextmanager
def pages():
    """The players' pages on another origin than the media: CORS must let them in."""
    handler = functools.partial(Quiet, directory=str(PEERS))
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}/players"
    finally:
        server.shutdown()
        thread.join()


def play(base, player, source, script):
    """The page's report once the title has ended."""
    # A buffer that does not hold it all: it must fetch after the pause.
    url = f"{base}/{player}.html?buffer=8&src={quote(source, safe=':/')}"
    done = subprocess.run(
        [sys.executable, str(PEERS / "players" / "play.py"), url, "--until", "ended", "--seconds", str(PLAY_SECONDS),
         "--script", script],
        capture_output=True, text=True, timeout=PLAY_SECONDS + 60, stdin=subprocess.DEVNULL,
    )
    expect(done.returncode == 0, f"{player} {source}: {done.stderr[-1200:]}{done.stdout[-1200:]}")
    return json.loads(done.stdout)


def test_three_web_players_play_a_title_to_its_end(directory):
    configuration = f"limits: {{media_pass_s: {PASS_SECONDS}}}\n"
    with harness.running_cluster(directory, 3, lambda node: configuration) as cluster, pages() as base:
        test_bad_clips.load_schema()
        code, _, body = request("PUT", f"http://{address(1)}:8080/api/v1/videos/bunny/subtitles/en", library.SUBRIP.format(CUE).encode(),
                                token=cluster.token(test_bad_clips.USER, "content"), headers={"Content-Type": "text/plain"})
        expect(code == 204, f"the subtitles were answered {code}: {body[:300]}")
        status, said = test_bad_clips.encode(cluster, CLIP, "bunny")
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
