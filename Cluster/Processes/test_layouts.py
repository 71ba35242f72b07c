"""Home, title and player on a desktop, a phone and a television, with long names, logos and white artwork.
Screenshots are kept in .build/screenshots."""

import json
import subprocess
import uuid

import pytest
from api_calls import operate
from browser import browser
from cluster import TOOLS, request
from engines import engine
from harness import running_cluster
from pages import SITE, plays, publish, sign_in, video
from test_pages import has_no_faults
from test_television import FILMS, REMAKES, OtherDevice, shoot, tiny_clip
from titles import WORKERS, ffmpeg

pytestmark = [pytest.mark.peers, pytest.mark.slow]
NAME = "The Extraordinarily Long Chronicles of the Lighthouse Keepers of the Outer Northern Isles"
WORDS = {
    "release_year": 2026,
    "maturity_rating": "TV-14",
    "genres": ["Documentary", "Science Fiction", "Historical Drama"],
    "synopsis": "Three keepers share one lamp, one boat and a secret that the next supply ship must not learn. " * 4,
}
EPISODES = [
    {"season_number": 1, "episode_number": n, "episode_id": f"isles-{n}", "title": f"In Which {NAME} Go On"}
    for n in (1, 2, 3)
]
SERIES = {"video_id": "isles", "title": NAME, "type": "series", "episodes": EPISODES, "popularity": 1000, **WORDS}
FILM = {"video_id": "keeper", "title": f"{NAME}: The Film", "popularity": 999, **WORDS}
# The boxes of what is on the screen and not clipped: lines of text, controls and logos.
PARTS = """(() => {
  const parts = []
  function add(element, box, kind) {
    let {left, top, right, bottom} = box
    for (let one = element; one !== document.body; one = one.parentElement) {
      const style = getComputedStyle(one), edge = one.getBoundingClientRect()
      if (style.visibility === "hidden" || style.opacity === "0") return
      if (style.overflow === "visible") continue
      left = Math.max(left, edge.left), right = Math.min(right, edge.right)
      top = Math.max(top, edge.top), bottom = Math.min(bottom, edge.bottom)
    }
    left = Math.max(left, 0), top = Math.max(top, 0)
    right = Math.min(right, innerWidth), bottom = Math.min(bottom, innerHeight)
    if (right - left > 2 && bottom - top > 2) parts.push({element, kind, left, top, right, bottom})
  }
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  while (walker.nextNode()) {
    const range = new Range()
    range.selectNode(walker.currentNode)
    // A line's box is taller than its letters.
    for (const {x, y, width, height} of range.getClientRects()) {
      add(walker.currentNode.parentElement, new DOMRect(x, y + height / 6, width, height * 2 / 3), "text")
    }
  }
  for (const one of document.querySelectorAll("button, .button, .round, input, .title-logo, .facts .progress")) {
    add(one, one.getBoundingClientRect(), "control")
  }
  return parts
})()"""
# These lie over the page on purpose, each on an opaque ground.
LAYERS = ".peek, .card-facts, dialog, header nav.tabs"
OVERLAPS = f"""(parts => parts.flatMap((a, index) => parts.slice(0, index).filter(b =>
  !a.element.contains(b.element) && !b.element.contains(a.element)
  && a.element.closest("{LAYERS}") === b.element.closest("{LAYERS}")
  && Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
  && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1
).map(b => [a, b].map(one => one.element.outerHTML.slice(0, 100)))))({PARTS})"""
TEXT_ON_ARTWORK = f"""{PARTS}.filter(one => one.kind === "text" && one.element.closest(".words, .tv header"))
  .filter(one => !one.element.closest(".button, .new"))
  .map(({{element, ...box}}) => ({{...box, text: element.textContent, color: getComputedStyle(element).color}}))"""
WITHOUT_TEXT = "for (const one of document.querySelectorAll('.words *, header *')) one.style.webkitTextFillColor = {!r}"
AXE = """axe.run({resultTypes: ["violations"]}).then(({violations}) =>
  violations.map(one => [one.id, one.nodes[0].html, one.nodes[0].failureSummary]))"""


def luminance(color):
    red, green, blue = (one / 3294 if one < 11 else ((one / 255 + 0.055) / 1.055) ** 2.4 for one in color)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def unreadable(device):
    """The texts whose contrast with a pixel behind them is below WCAG's 4.5. axe-core cannot judge text on an image."""
    lines = device.run(TEXT_ON_ARTWORK)
    device.run(WITHOUT_TEXT.format("transparent"))
    decoder = ["ffmpeg", "-v", "error", "-i", "-", "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    pixels = subprocess.run(decoder, input=device.capture(), capture_output=True, check=True).stdout
    device.run(WITHOUT_TEXT.format(""))
    width = device.run("innerWidth")
    found = []
    for line in lines:
        own = luminance(json.loads(f"[{line['color'].partition('(')[2][:-1]}]")[:3]) + 0.05
        row = int(line["top"] + line["bottom"]) // 2 * width
        starts = (3 * (row + x) for x in range(int(line["left"]) + 1, int(line["right"]) - 1))
        grounds = [luminance(pixels[start : start + 3]) + 0.05 for start in starts]
        contrast = min(max(own, ground) / min(own, ground) for ground in grounds)
        if contrast < 4.5:
            found.append((line["text"][:30], round(contrast, 1)))
    return found


def faults(device, name):
    shoot(device, f"layout-{name}")
    device.run((TOOLS / "axe.js").read_text() + ";0")
    found = device.run(OVERLAPS) + unreadable(device) + device.run(AXE)
    return [(name, fault) for fault in found]


def fill_catalogue(cluster, directory):
    clip = tiny_clip(directory, 600)
    ids = ["keeper", "isles-1", "isles-2"]
    publish(cluster, [SERIES, FILM, *FILMS, *REMAKES], [(one, clip, {}) for one in ids])
    operate(cluster, "title", "publish", "isles-2", "--from", "2026-01-01T20:00Z")
    token = cluster.token(str(uuid.uuid4()), "content")
    images = {"isles/backdrop": "white:s=1920x1080", "keeper/backdrop": "white:s=1920x1080"}
    images |= {"isles/logo": "crimson:s=800x600", "keeper/poster": "yellow:s=600x900"}
    for name, color in images.items():
        image = ffmpeg("-f", "lavfi", "-i", f"color={color}", "-frames:v", 1, "-c:v", "png", "-f", "image2", "-")[0]
        url = f"{SITE}/api/v1/catalog/{name.replace('/', '/artwork/')}"
        assert request("PUT", url, image, token=token)[0] < 300
    label = "The finale that the whole country has been waiting for"
    operate(cluster, "collection", "set", "featured", "--titles", "isles", "--name", label, "--billboard")


def visit(device, screen):
    device.open(f"{SITE}/sign-in")
    sign_in(device)
    device.find("heading", "Home")
    found = []
    pages = {"home": "/", "series": "/title/isles", "film": "/title/keeper", "films": "/browse?type=movie"}
    for page, path in pages.items():
        device.open(SITE + path + ("&tv" if "?" in path else "?tv") * (screen == "tv"))
        device.until("document.querySelector('.billboard .backdrop img.loaded, .page .rows .card')")
        assert page not in ("home", "series") or "min left" in device.text
        found += faults(device, f"{screen}-{page}")
    if screen != "phone":
        if screen == "tv":
            device.run("document.querySelectorAll('.row')[1].querySelector('.card a').focus()")
        else:
            device.point("link", f"{NAME}: The Film…")
        device.until("document.querySelector('.card-facts .synopsis, .peek .synopsis')")
        found += faults(device, f"{screen}-card")
    device.open(f"{SITE}/title/isles")
    device.click("link", "Resume…")
    plays(device)
    device.run(video("!video.pause()"))
    found += faults(device, f"{screen}-player")
    if screen == "phone":
        found += uses_the_phones_player(device)
    has_no_faults(device)
    device.press("Escape")
    return found


def uses_the_phones_player(phone):
    x, y = phone.point("button", "Play")
    assert abs(x - 195) < 2 and abs(y - 422) < 2
    assert phone.run("[...document.querySelectorAll('.transport button')].every(one => one.offsetWidth >= 56)")
    phone.click("button", "More")
    phone.find("button", "Next episode")
    found = faults(phone, "phone-menu")
    phone.click("button", "Settings")
    phone.sees("Speed")
    phone.press("Escape")
    return found


def test_nothing_overlaps_and_everything_can_be_read(directory):
    with running_cluster(directory, configuration=WORKERS) as cluster:
        fill_catalogue(cluster, directory)
        viewer = OtherDevice()
        position = {"profile_id": viewer.profile, "video_id": "isles", "episode_id": "isles-1", "position_ms": 200_000}
        viewer.ask("PUT", "/playback/position", position)
        found = []
        for screen, launch in (
            ("desktop", lambda: browser(1280, 800)),
            ("phone", lambda: browser(390, 844)),
            ("tv", lambda: engine("chromium87", 1920, 1080)),
        ):
            with launch() as device:
                found += visit(device, screen)
        assert found == []


def test_the_check_notices_an_overlap_and_pale_text():
    with browser() as device:
        device.open("data:text/html,<div class=words style='color:%23ccc'><p>One<p style='margin-top:-30px'>Two")
        assert len(device.run(OVERLAPS)) == 1
        assert [text for text, _ in unreadable(device)] == ["One", "Two"]
