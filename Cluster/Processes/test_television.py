"""The television layout in Chromium 87, with only a remote control's keys."""

import json
from contextlib import contextmanager

import harness
import library
import pytest
import viewers
from browser import browser
from engines import engine
from pages import BUNNY, PASSWORD, SITE, plays, publish, sign_in, video
from test_accounts import ask
from test_pages import RIDES, SCREENSHOTS, has_no_faults
from titles import WORKERS, ffmpeg

pytestmark = pytest.mark.peers
TIZEN_BACK, WEBOS_BACK = 10009, 461
PAUSE, PLAY, PLAY_PAUSE, REWIND, FORWARD = 19, 415, 10252, 412, 417
CUE = "A rabbit wakes up."
# Enough for a second page of a grid, and for long rows.
FILMS = viewers.films(viewers.OUR_FILMS)
REMAKES = [film | {"video_id": f"{film['video_id']}{number}", "popularity": 0} for film in FILMS for number in range(3)]
CATALOGUE = [BUNNY, RIDES, *FILMS, *REMAKES]
FOCUS = "document.activeElement"
# Sets `resultsFor` to the query whose results the search page has last drawn.
WATCH_RESULTS = """void new MutationObserver(changes => {
  const added = changes.flatMap(change => [...change.addedNodes])
  if (added.some(node => node.matches?.('.filters'))) window.resultsFor = location.search
}).observe(document.body, {childList: true, subtree: true})"""


def tiny_clip(directory, seconds):
    """With audio and English subtitles."""
    file = directory / f"{seconds}.mkv"
    (directory / "cues.srt").write_text(library.SUBRIP.format(CUE))
    sources = ["-f", "lavfi", "-i", f"testsrc2=s=160x90:r=6:d={seconds}", "-f", "lavfi", "-i", f"sine=d={seconds}"]
    ffmpeg(*sources, "-i", directory / "cues.srt", "-preset", "ultrafast", "-metadata:s:s", "language=eng", file)
    return file


@contextmanager
def service(directory, *clips):
    """One node with a catalogue. Each clip is an ID, its seconds and its recipe."""
    with harness.running_cluster(directory, configuration=WORKERS) as cluster:
        sources = [(name, tiny_clip(directory, seconds), recipe) for name, seconds, recipe in clips]
        publish(cluster, CATALOGUE, sources)
        yield cluster


class OtherDevice:
    """Creates an account, and uses it through the API."""

    def __init__(self, name="Ada"):
        self.name = name
        account = {"name": name, "email": f"{name.lower()}@example.org", "password": PASSWORD}
        self.token = ask(1, "POST", "/accounts", account)[1]["access_token"]
        self.profile = self.ask("GET", "/profiles")["profiles"][0]["profile_id"]

    def ask(self, method, path, body=None):
        status, answer = ask(1, method, path, body, self.token)
        assert 200 <= status < 300, (path, answer)
        return answer


def shoot(device, name):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    device.screenshot(SCREENSHOTS / f"{name}.jpg")


def focused(tv):
    return tv.run(f"{FOCUS}.getAttribute('aria-label') ?? {FOCUS}.textContent")


def has_focus(tv, name):
    tv.wait(lambda: focused(tv).startswith(name), f"{name} has the focus")


def move(tv, arrow, name):
    passed = [focused(tv)]
    while not passed[-1].startswith(name):
        assert len(passed) < 12, f"{arrow} does not reach {name}: {passed}"
        tv.press(f"Arrow{arrow}")
        passed.append(focused(tv))


def spell(tv, text, keys="abcdefghijklmnopqrstuvwxyz", columns=6):
    for character in text:
        row, column = divmod(keys.index(focused(tv)), columns)
        to_row, to_column = divmod(keys.index(character), columns)
        tv.press(*["ArrowLeft"] * (column - to_column), *["ArrowUp"] * (row - to_row))
        tv.press(*["ArrowRight"] * (to_column - column), *["ArrowDown"] * (to_row - row), "Enter")


def shown_code(tv):
    return tv.until("document.querySelector('.user-code')?.textContent")


@pytest.mark.slow
def test_an_evening_on_the_sofa(directory):
    with service(directory, ("bunny", 90, {})), engine("chromium87", 1920, 1080) as tv:
        account = OtherDevice()
        signs_in_by_code(tv, account)
        types_a_long_pin(tv)
        returns_to_the_same_card(tv)
        searches_and_plays(tv)
        steers_the_player(tv)
        returns_to_a_card_of_a_later_page(tv)
        removes_a_card(tv)
        has_no_faults(tv)
        signs_in_by_password(tv, OtherDevice("Bo"))
        has_no_faults(tv)


def signs_in_by_code(tv, account):
    account.ask("PUT", f"/profiles/{account.profile}/pin", {"pin": "123456", "password": PASSWORD})
    tv.open(f"{SITE}/?tv")
    declined = shown_code(tv)
    shoot(tv, "tv-code")
    with browser(390, 844) as phone:
        phone.open(f"{SITE}/activate?code={declined}")
        sign_in(phone, account.name)
        phone.sees("Chrome (Linux)")
        shoot(phone, "phone-approval")
        phone.click("button", "Decline")
        tv.sees("was declined")
        tv.press("Enter")
        phone.open(f"{SITE}/activate?code={declined}")
        phone.sees("already used")
        phone.type("The code on your TV", shown_code(tv).lower())
        phone.press("Enter")
        phone.click("button", "Approve")
        phone.sees("Done.")
        has_no_faults(phone)
    has_focus(tv, account.name)


def types_a_long_pin(tv):
    tv.press("Enter")
    has_focus(tv, "1")
    spell(tv, "123456", "123456789", 3)
    shoot(tv, "tv-pin")
    move(tv, "Down", "Unlock")
    tv.press("Enter")
    has_focus(tv, "Play")
    shoot(tv, "tv-home")


def opens_and_returns(tv):
    """Afterwards Right leads to the next card."""
    card, following = tv.run(f"[{FOCUS}.href, {FOCUS}.parentElement.nextElementSibling.firstChild.href]")
    tv.press("Enter")
    tv.sees("Why is this here?")
    tv.press("GoBack")
    tv.until(f"{FOCUS}.href == {json.dumps(card)}")
    assert tv.run(f"(box => box.top >= 0 && box.bottom <= innerHeight)({FOCUS}.getBoundingClientRect())")
    tv.press("ArrowRight")
    assert tv.run(f"{FOCUS}.href") == following


def returns_to_the_same_card(tv):
    tv.press(*["ArrowDown"] * tv.run("document.querySelectorAll('.row').length"), *["ArrowRight"] * 3)
    opens_and_returns(tv)
    assert tv.run(f"{FOCUS}.matches('.row:last-child .card:nth-child(5) a')")
    shoot(tv, "tv-rows")


def searches_and_plays(tv):
    tv.wait(lambda: tv.press("ArrowUp") or tv.run(f"{FOCUS}.matches('header *')"), "Up reaches the header")
    move(tv, "Right", "Search")
    tv.press("Enter")
    has_focus(tv, "a")
    shoot(tv, "tv-search")
    tv.run(WATCH_RESULTS)
    spell(tv, "bunn")
    # The results for "bun" look the same.
    tv.until("window.resultsFor == '?q=bunn'")
    tv.until("document.querySelector('.card mark')?.textContent.startsWith('Bunn')")
    tv.press(*["ArrowRight"] * 5)
    move(tv, "Down", "Big Buck Bunny")
    tv.press("Enter")
    has_focus(tv, "Play")
    shoot(tv, "tv-title")
    tv.press("Enter")
    plays(tv)


def steers_the_player(tv):
    tv.until("document.querySelector('.bar')")
    tv.press("ArrowDown", "ArrowDown")
    tv.until(f"getComputedStyle(document.querySelector('.bar')).opacity == 0 && {FOCUS}.matches('h1')")
    for key, is_paused in ((PAUSE, True), (PLAY, False), (PLAY_PAUSE, True)):
        tv.press(key)
        assert tv.run(video("video.paused")) == is_paused
    position = tv.run(video("video.currentTime"))
    tv.press(FORWARD, FORWARD, REWIND)
    assert tv.run(video("video.currentTime")) == pytest.approx(position + 10, abs=1)
    tv.until("document.querySelector('.player.paused')")
    tv.press("ArrowDown", "ArrowDown")
    move(tv, "Right", "Audio and subtitles")
    for back in ("GoBack", TIZEN_BACK, WEBOS_BACK, None):
        tv.press("Enter")
        tv.until("document.querySelector('dialog[open]')")
        if back:
            tv.press(back)
        else:
            shoot(tv, "tv-player")
            # Some platforms go back without sending a key.
            tv.run("window.moves = 0; addEventListener('popstate', () => moves++); history.back()")
            tv.until("moves == 2")
        tv.until("!document.querySelector('dialog') && location.pathname == '/watch/bunny'")
        has_focus(tv, "Audio and subtitles")
    tv.press(TIZEN_BACK)
    has_focus(tv, "Resume")
    tv.press(WEBOS_BACK)
    has_focus(tv, "Big Buck Bunny")
    assert tv.run("location.search") == "?q=bunn"


def returns_to_a_card_of_a_later_page(tv):
    tv.open(f"{SITE}/browse?type=movie&sort=popular")
    has_focus(tv, "Ready to play")
    tv.wait(lambda: tv.press("ArrowDown") or tv.run(f"{FOCUS}.matches('.card:nth-child(n + 37) a')"), "page two")
    opens_and_returns(tv)


def removes_a_card(tv):
    tv.open(f"{SITE}/title/bunny")
    has_focus(tv, "Resume")
    move(tv, "Right", "Add to My List")
    tv.press("Enter")
    tv.until("performance.getEntriesByType('resource').some(one => one.name.includes('/my-list'))")
    tv.open(f"{SITE}/my-list")
    has_focus(tv, "Big Buck Bunny")
    move(tv, "Up", "Home")
    move(tv, "Down", "Big Buck Bunny")
    move(tv, "Up", "Remove Big Buck Bunny")
    move(tv, "Down", "Big Buck Bunny")
    tv.press("ArrowUp", "Enter")
    tv.until("!document.querySelector('.card')")


def signs_in_by_password(tv, account):
    """Afterwards Back does not lead to the code."""
    tv.open(f"{SITE}/sign-in")
    has_focus(tv, "Use a password")
    tv.press("Enter")
    sign_in(tv, account.name)
    has_focus(tv, "Play")
    tv.press("GoBack")
    tv.until("history.state.depth == 0 && location.pathname == '/'")
    has_focus(tv, "Play")
