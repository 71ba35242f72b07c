"""Each browser driver gives real input, under TLS and a strict content security policy, and its engine plays H.264."""

import ssl
import subprocess
import threading
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
from cluster import TOOLS, StepFailed
from engines import ENGINES, engine

pytestmark = [pytest.mark.peers, pytest.mark.slow]
PAGE = """<!doctype html><meta http-equiv="Content-Security-Policy" content="default-src 'self'; media-src blob:">
<label>Password <input type="password" value="old"></label><button hidden>Play</button><button id="play">Play</button>
<video id="video"></video><script src="page.js"></script>"""
SCRIPT = """addEventListener("keydown", event => window.key = [event.keyCode, event.isTrusted])
play.onclick = () => {
  const source = new MediaSource()
  source.onsourceopen = async () => {
    const buffer = source.addSourceBuffer('video/mp4; codecs="avc1.64001e,mp4a.40.2"')
    buffer.onupdateend = () => source.endOfStream()
    buffer.appendBuffer(await (await fetch("clip.mp4")).arrayBuffer())
  }
  video.src = URL.createObjectURL(source)
  video.play()
  throw new Error("planted")
}"""
CLIP = "-f lavfi -i testsrc=s=160x90 -f lavfi -i sine -t 2 -pix_fmt yuv420p -bf 0 -movflags dash+frag_keyframe clip.mp4"
CERTIFICATE = "req -x509 -newkey rsa:2048 -noenc -subj /CN=test -out site.pem -keyout site.key"


@contextmanager
def site(folder):
    (folder / "index.html").write_text(PAGE)
    (folder / "page.js").write_text(SCRIPT)
    for command in ([TOOLS / "ffmpeg", *CLIP.split()], ["openssl", *CERTIFICATE.split()]):
        subprocess.run(command, cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "site.pem", folder / "site.key")
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=folder)) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}/"
        server.shutdown()


@pytest.mark.parametrize("name", ENGINES)
def test_a_driver_types_clicks_and_plays(tmp_path, name):
    with site(tmp_path) as url, engine(name, 900, 500, certificate=tmp_path / "site.pem") as page:
        page.open(url)
        assert ("Chrome/87." in page.run("navigator.userAgent")) == (name == "chromium87")
        assert page.run("Promise.resolve({size: [innerWidth, innerHeight]})") == {"size": [900, 500]}
        assert page.run("window.a = 1; a + 1") == 2
        with pytest.raises(StepFailed, match="missing"):
            page.run("missing()")
        page.type("Password", "Ada@example.org 1")
        assert page.run("document.activeElement.value") == "Ada@example.org 1"
        page.press("Tab", "ArrowRight")
        assert (page.focus, page.run("key"), len(page.all("button", "Pl…"))) == ("Play", [39, True], 1)
        if name.startswith("chromium"):
            page.press(10009)
            assert page.run("key") == [10009, name == "chromium"]
        page.click("button", "Play")
        page.until("video.ended && video.videoWidth == 160", 60)
        assert ["planted" in fault for fault in page.run("seen.faults")] == [True]
        page.screenshot(tmp_path / "page.jpg")
        assert (tmp_path / "page.jpg").read_bytes().startswith(b"\xff\xd8")
