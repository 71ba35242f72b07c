"""A weekly series brings its viewers back, in Chromium with Exim. Screenshots are kept in .build/screenshots."""

import re
import time
from urllib.parse import unquote

import exim
import pytest
from account_client import ask
from api_calls import operate
from browser import browser
from cluster import request, wait_until
from harness import running_cluster
from pages import PASSWORD, SITE, plays, publish, sign_up, video
from test_console import ADMIN
from test_console import PASSWORD as STAFF_PASSWORD
from test_desk import open_desk, photograph
from test_pages import SCREENSHOTS, has_no_faults, look
from test_television import OtherDevice, tiny_clip
from titles import WORKERS

pytestmark = [pytest.mark.peers, pytest.mark.slow]
MAIL = f"mail: {{url: 'smtp://127.0.0.1:2525', from: tv@example.org, site: '{SITE}'}}\n"
NAMES = ["Low Water", "The <b>Ferry</b>", "Salt"]
EPISODES = [
    {"season_number": 1, "episode_number": number, "episode_id": f"tides-{number}", "title": name}
    for number, name in enumerate(NAMES, 1)
]
TIDES = {"video_id": "tides", "title": "Tides", "type": "series", "maturity_rating": "TV-Y", "episodes": EPISODES}
FILM = {"video_id": "film", "title": "The Wreck", "maturity_rating": "PG"}
SCREENS = [(390, 844), (1280, 800)]


def text(message):
    return message.get_body(["plain"]).get_content()


def news(relay, name):
    return [message for message in relay.emails(f"{name}@example.org") if message["List-Unsubscribe"]]


def confirm(relay, name):
    (message,) = wait_until(lambda: relay.emails(f"{name}@example.org"), 60, "the confirmation arrives")
    code = unquote(re.search(r"/address#(\S+)", text(message))[1])
    assert request("PUT", f"{SITE}/api/v1/account/address", {"code": code})[0] < 300


def follower(relay, name, wants_news=True, maturity="adult"):
    """It agrees first, and then watches the first episode."""
    viewer = OtherDevice(name)
    confirm(relay, name.lower())
    viewer.ask("PUT", "/account/news", {"wants_news": wants_news})
    viewer.profile = viewer.ask("POST", "/profiles", {"name": "Other", "maturity_level": maturity})["profile_id"]
    position = {"video_id": "tides", "episode_id": "tides-1", "position_ms": 0, "completed": True}
    viewer.ask("PUT", "/playback/position", {"profile_id": viewer.profile, **position})
    return viewer


def release(cluster, episode, seconds):
    operate(cluster, "title", "publish", episode, "--from", int(time.time() + seconds) * 1000, "--announce")


def follows(token):
    return [follow["topic"] for follow in ask(1, "GET", "/account/data", None, token)[1]["news"]["follows"]]


def test_a_viewer_who_has_caught_up_is_told_of_the_next_episode(directory):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    with (
        exim.local_relay(directory) as relay,
        running_cluster(directory, configuration=WORKERS + MAIL) as cluster,
        browser() as device,
    ):
        clip = tiny_clip(directory, 4)
        publish(cluster, [TIDES, FILM], [(episode["episode_id"], clip, {}) for episode in EPISODES])
        operate(cluster, "title", "edit", "tides-2", "--rating", "TV-MA")
        release(cluster, "tides-2", 86_400)
        release(cluster, "tides-3", 8 * 86_400)
        follower(relay, "Bo", wants_news=False)
        child = follower(relay, "Kit", maturity="kids")
        wait_until(lambda: follows(child.token) == ["episodes tides"], 30, "a viewing makes a follower")
        catches_up_and_agrees(device, relay)

        release(cluster, "tides-2", 3)
        (message,) = wait_until(lambda: news(relay, "ada"), 60, "the news arrives")
        assert message["Subject"] == "A new episode of Tides" and NAMES[1] in text(message)
        plays_the_new_episode(device)
        asks_for_a_reminder(device)
        unsubscribes(device, message)

        # Ada's next email would wait a day anyway, so Cy shows that an unsubscribed account with no email gets none.
        follower(relay, "Cy").ask("PUT", "/account/news", {"wants_news": False})
        release(cluster, "tides-3", 3)
        (message,) = wait_until(lambda: news(relay, "kit"), 60, "the child hears of the episode that it may watch")
        assert NAMES[2] in text(message) and "S1:E2" not in text(message)
        time.sleep(11)
        assert [len(news(relay, name)) for name in ("ada", "bo", "cy", "kit")] == [1, 0, 0, 1]
        session = ask(1, "POST", "/sessions", {"email": "ada@example.org", "password": PASSWORD})[1]
        assert follows(session["access_token"]) == ["reminder film"], "news waits for tomorrow"
        child.ask("DELETE", f"/history/tides?profile_id={child.profile}")
        assert follows(child.token) == []
        has_no_faults(device)

        cluster.hire("olga", "operator", STAFF_PASSWORD)
        open_desk(device, "olga", "/reports?of=episodes", site=ADMIN)
        device.sees("Where viewers leave")
        assert device.run("document.querySelector('tbody td.number').innerText") == "3"
        photograph(device, "episodes", 1200)


def catches_up_and_agrees(device, relay):
    device.open(f"{SITE}/sign-up")
    device.find("checkbox", "Email me about new episodes…")
    assert not device.run("document.querySelector('[name=wants_news]').checked")
    look(device, "news-sign-up", SCREENS)
    sign_up(device)
    confirm(relay, "ada")
    device.open(f"{SITE}/title/tides")
    device.click("link", "Play")
    device.sees(f"S1:E2 · {NAMES[1]}", 40)
    assert time.strftime("%A", time.localtime(time.time() + 86_400)) in device.text
    device.find("button", "Email me when it’s out")  # noqa: RUF001
    look(device, "news-end-card", SCREENS, is_live=True)
    device.click("button", "Email me when it’s out")  # noqa: RUF001
    device.click("button", "Yes, email me")
    device.sees("email you.")


def plays_the_new_episode(device):
    def has_badge():
        device.open(SITE)
        device.find("heading", "Home")
        return device.run("document.querySelector('.card .new')?.innerText") == "New episode"

    device.wait(has_badge, "the card has a badge")
    assert "% watched" not in device.text
    look(device, "news-badge", SCREENS, is_live=True)
    device.open(f"{SITE}/title/tides")
    device.click("link", "Play S1:E2")
    plays(device)
    device.run(video("!video.pause()"))
    device.sees("S1:E2")


def asks_for_a_reminder(device):
    device.open(f"{SITE}/title/film")
    device.click("button", "Remind me")
    device.find("button", "Reminder set")
    device.open(f"{SITE}/title/film")
    device.find("button", "Reminder set")
    look(device, "news-reminder", SCREENS, is_live=True)


def unsubscribes(device, message):
    def is_on():
        device.open(f"{SITE}/account")
        device.sees("Email me about new episodes")
        return device.run("document.querySelector('[aria-label^=\"Email me\"] [aria-pressed=true]').innerText") == "On"

    url = message["List-Unsubscribe"].strip("<>")
    assert message["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click" and url in text(message)
    device.open(url)
    device.find("button", "Unsubscribe")
    device.screenshot(SCREENSHOTS / "news-unsubscribe.jpg")
    assert is_on()
    look(device, "news-account", [(390, 1800), (1280, 1500)], is_live=True)
    assert request("POST", url, b"List-Unsubscribe=One-Click")[0] == 200
    assert not is_on()
