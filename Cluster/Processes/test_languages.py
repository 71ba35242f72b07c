"""A translated series in a real browser. Its pictures are kept in .build/screenshots, to be looked at."""

import re

import harness
import pages
import pytest
from browser import browser
from cluster import TOOLS, request
from customers import operate
from pages import PASSWORD, SITE
from test_console import PASSWORD as STAFF_PASSWORD
from test_desk import open_desk, photograph
from test_pages import SCREENS, has_no_faults, look
from titles import WORKERS, beeps, ffmpeg

pytestmark = [pytest.mark.peers, pytest.mark.slow]

EPISODES = {"tides-1": ("Storm Warning", "Sturmwarnung"), "tides-2": ("Low Water", "Niedrigwasser")}
TIDES = {
    "video_id": "tides",
    "title": "Tides",
    "type": "series",
    "maturity_rating": "6",
    "release_year": 2026,
    "genres": ["Seafaring", "Sports"],
    "synopsis": "A lighthouse keeper hides a secret.",
    "translations": {
        "de": {"title": "Gezeiten", "synopsis": "Ein Leuchtturmwärter verbirgt ein Geheimnis."},
        "ar": {"title": "المد والجزر", "synopsis": "حارس منارة يخفي سرا."},
    },
    "episodes": [
        {"season_number": 1, "episode_number": number, "episode_id": id, "title": name, "synopsis": "The wind rises."}
        for number, (id, (name, _)) in enumerate(EPISODES.items(), 1)
    ],
}
TRANSLATED_EPISODES = [
    {"video_id": id, "translations": {"de": {"title": name, "synopsis": "Der Wind frischt auf."}}}
    for id, (_, name) in EPISODES.items()
]
ENGLISH = re.compile(
    r"\b(Tides|Storm|Water|Seafaring|Sports|lighthouse|rises|[Tt]he|[Aa]nd|[Yy]our?|Home|Play|Watch\w*|Popular|Search"
    r"|Episodes?|Season|Series|English|German|List|Continue|New|More|Sign)\b"
)
# Also what only a screen reader says.
ALL_TEXTS = """document.title + " " + document.body.innerText + [...document.querySelectorAll("*")]
  .filter(one => one.offsetParent).flatMap(one => ["aria-label", "title", "placeholder", "alt"].map(
    name => " " + (one.getAttribute(name) ?? "")))"""
ARABIC = """<xliff xmlns="urn:oasis:names:tc:xliff:document:1.2" version="1.2">
<file source-language="en" target-language="ar"><body>{}</body></file></xliff>""".format(
    "".join(
        f"<trans-unit id='{source}'><source>{source}</source><target>{target}</target></trans-unit>"
        for source, target in {"Episodes": "الحلقات", "Home": "الرئيسية", "Seafaring": "إبحار"}.items()
    )
)

# Whether the untranslated "1 min" is drawn in that order.
NUMBER_COMES_FIRST = """(() => {
  const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT)
  while (texts.nextNode() && !texts.currentNode.data.includes('1 min'));
  const left = offset => {
    const range = new Range(), start = texts.currentNode.data.indexOf('1 min') + offset
    range.setStart(texts.currentNode, start)
    range.setEnd(texts.currentNode, start + 1)
    return range.getBoundingClientRect().left
  }
  return left(0) < left(2)
})()"""


def sees_no_english(device, name):
    text = device.run(ALL_TEXTS)
    assert not ENGLISH.findall(text), text
    look(device, f"german-{name}", SCREENS[:2], is_live=True)


def has_logo(device):
    device.open(f"{SITE}/title/tides")
    device.sees("Niedrigwasser")
    device.until("document.querySelector('.title-logo')?.complete ?? true")
    return device.run("!!document.querySelector('.title-logo')?.naturalWidth")


def publish(cluster, directory):
    clip = directory / "tides.mkv"
    ffmpeg(
        *("-i", TOOLS / "clips" / "bikes.mp4", *beeps(10)),
        *("-map", "0:v", "-map", 1, "-map", 1, "-s", "320x136", "-r", 12),
        *("-preset", "ultrafast", "-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=ger", clip),
    )
    pages.publish(cluster, [TIDES, *TRANSLATED_EPISODES], [(id, clip, {}) for id in EPISODES])
    token = cluster.hire("eve", "content", STAFF_PASSWORD)
    logo = ffmpeg("-f", "lavfi", "-i", "color=teal:s=480x160", "-frames:v", 1, "-f", "mjpeg", "-")[0]
    assert request("PUT", f"{SITE}/api/v1/catalog/tides/artwork/logo", logo, token=token)[0] == 204
    operate(cluster, "storefront", "on", "--default-country", "DE")
    return token, logo


def test_a_german_visitor_signs_up_searches_and_plays_without_english(directory):
    with (
        harness.running_cluster(directory, configuration=WORKERS) as cluster,
        browser(flags=["--accept-lang=de-AT,de"]) as device,
        browser() as desk,
    ):
        token, logo = publish(cluster, directory)
        open_desk(desk, "eve", "/translations")
        desk.type("Seafaring", "Seefahrt")
        desk.click("button", "Save")
        desk.sees("Saved")
        photograph(desk, "translations")

        device.wait(lambda: device.open(f"{SITE}/title/tides") or "Seefahrt" in device.text, "the storefront has it")
        sees_no_english(device, "storefront")
        device.open(f"{SITE}/sign-up")
        device.type("Dein Name", "Emmy")
        device.type("E-Mail", "emmy@example.org")
        device.type("Passwort", PASSWORD)
        device.press("Enter")
        device.find("heading", "Gezeiten")
        device.until("!document.querySelector('.title-logo')")
        sees_no_english(device, "home")

        device.open(f"{SITE}/browse?q=geheimnisse+des+leuchtturmwärters")
        device.sees("Gezeiten")
        sees_no_english(device, "search")
        assert request("PUT", f"{SITE}/api/v1/catalog/tides/artwork/logo?language=de", logo, token=token)[0] == 204
        device.wait(lambda: has_logo(device), "the German logo is shown")
        sees_no_english(device, "title")
        device.click("link", "Abspielen…")
        pages.plays(device)
        device.run("document.querySelector('video').pause()")
        device.sees("Sturmwarnung")
        device.click("button", "Ton und Untertitel")
        assert device.run("document.querySelector('dialog [aria-pressed=true]').innerText") == "Deutsch"
        assert not ENGLISH.findall(device.run(ALL_TEXTS))
        has_no_faults(device, desk)

        (directory / "ar.xlf").write_text(ARABIC)
        operate(cluster, "language", "add", directory / "ar.xlf")
        device.open(f"{SITE}/account")
        device.choose("Sprache", "العربية")
        device.until("document.dir === 'rtl'")
        device.open(f"{SITE}/title/tides")
        device.sees("إبحار")
        device.find("heading", "المد والجزر")
        assert device.run(NUMBER_COMES_FIRST)
        look(device, "arabic-title", SCREENS[:2], is_live=True)
