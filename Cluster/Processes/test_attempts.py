"""The report on attempts to play: its figures, its ranking, the command and the console's screen.

`Tools/bench --attempts` does the same with 100,000 attempts and several seeds. The screen's pictures are kept in
.build/screenshots, to be looked at.
"""

import json
import time

import generated_attempts as generated
import harness
import pytest
import stored_attempts as stored
import streaming
from account_client import ask, sign_up
from browser import browser
from cluster import address, wait_until
from generated_attempts import DAY, HOUR, Audience
from test_pages import SCREENSHOTS, SCRIPT, look

PASSWORD = "open sesame"
# A terminal would clear its screen, and begin another line.
ESCAPES = "\x9b2J\x1b[2J\nforged"
EPISODE = generated.Plant(
    "the first series' second episode",
    "video_start_failures",
    {"episode_id": "t0-e2"},
    lambda rates: rates._replace(start_failure=0.9),
    error="DECODER_INIT_FAILED",
)


def now():
    return time.time_ns() // 1_000_000


def failures(at_ms, text):
    """Of an app that has this text as its version and as its error."""
    where = generated.Slice("t1", "", "console", "", "Xbox", text, "US", "cdn")
    return [generated.Attempt(at_ms, where, "failed_to_start", text)] * 30


def quality(cluster, *words):
    return stored.command(cluster, "quality", *words)


def test_counted_attempts_have_the_figures_of_a_separate_computation(directory):
    until = (now() - 180_000) // HOUR * HOUR
    attempts = Audience(1, 600, until - 2 * HOUR, until).attempts()
    with harness.running_cluster(directory) as cluster, stored.connected(cluster) as session:
        token = cluster.hire("olga", "operator", PASSWORD)

        def report(**query):
            return stored.report(token, **({} if "days" in query else {"hours": 1}), until_ms=until - 1, **query)

        def is_counted():
            time.sleep(1)
            return report(days=2)["current"]["attempts"] == len(attempts)

        stored.write_rows(session, attempts)
        wait_until(is_counted, 90, "the attempts are counted")
        for hour in (until - 2 * HOUR, until - HOUR):
            rows = session.execute("SELECT sums FROM marquee.attempt_totals WHERE hour = %s AND node = 0", [hour])
            own = [one for one in attempts if 0 <= one.at_ms - hour < HOUR]
            assert [row.sums for row in rows] == stored.pages(own), "the benchmark writes other totals"
        comparison = generated.Comparison()
        for query in ({}, {"by": "error"}, {"by": "country", "device": "phone", "system": "iOS"}, {"days": 2}):
            generated.compare(report(**query), attempts, comparison)
        assert comparison.figures > 1000 and not comparison.wrong
        assert comparison.worst_percentile_error < 0.05


def test_the_command_leads_from_a_regression_to_its_episode_and_error(directory):
    today = now() // DAY * DAY
    audience = Audience(1, 3000, today - 6 * DAY, today)
    attempts = audience.attempts()
    period = ("--days", 3, "--until-ms", today - 1)
    with harness.running_cluster(directory) as cluster, stored.connected(cluster) as session:
        stored.import_catalogue(cluster)
        assert "no attempts to play" in quality(cluster)
        stored.write_totals(session, attempts, DAY)
        assert json.loads(quality(cluster, *period, "--json"))["changes"] == []

        planted = audience.planted(attempts, EPISODE)
        stored.write_totals(session, planted, DAY)
        text = quality(cluster, *period, "--video-id", "t0", "--by", "episode")
        assert time.strftime("since %Y-%m-%d 00:00", time.gmtime((today - 3 * DAY) / 1000)) in text
        assert "1. episode_id t0-e2 (Silent Tides S1:E2 Part 2)" in text
        report = json.loads(quality(cluster, *period, "--video-id", "t0-e2", "--by", "error", "--json"))
        assert report["groups"][0]["value"] == EPISODE.error and "sums" not in report

        stored.write_totals(session, [*planted, *failures(today - 1, ESCAPES)], DAY)
        for words in (("--by", "app-version"), ("--by", "error", "--json")):
            text = quality(cluster, *period, *words)
            assert "forged" in text and not any(part in text for part in ("\x1b", "\x9b", "\nforged")), text
        for by in ("title", "region", "device", "edge", "hour"):
            assert json.loads(quality(cluster, "--by", by, "--hours", 48, "--video-id", "t0", "--json"))["sums"] == []


def photograph(device, name):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    device.wait(lambda: "Loading…" not in device.text, "every panel has its figures", 60)
    look(device, f"console-quality-{name}", [(390, 2600), (1280, 1900)], is_live=True)


def first_row(device, words):
    row = """document.querySelector('[aria-label="Playback quality"] td')?.innerText"""
    device.until(f"{row} === {json.dumps(words)}", 60)


@pytest.mark.slow
def test_the_screen_leads_from_a_regression_to_its_error_and_its_hours(directory):
    audience = Audience(1, 10_000, (now() // DAY - 13) * DAY, now())
    plant = generated.Plant(**{**vars(EPISODE), "hours": (72, 1000)})
    attempts = audience.planted(audience.attempts(), plant)
    attempts += failures(now() - DAY, SCRIPT)
    with harness.running_cluster(directory) as cluster, stored.connected(cluster) as session, browser() as device:
        stored.import_catalogue(cluster)
        cluster.hire("olga", "operator", PASSWORD)
        device.open(f"http://{address(1)}:10000/console/viewing")
        device.type("Name", "olga")
        device.type("Password", PASSWORD)
        device.click("button", "Sign in")
        device.sees("There is no attempt to play in this period")
        photograph(device, "empty")

        for step in (HOUR, DAY):
            stored.write_totals(session, attempts, step)
        device.click("button", "7 days")
        first_row(device, "Silent Tides")
        assert device.run("document.querySelector('.changes a').innerText") == "Episode Silent Tides S1:E2 Part 2"
        photograph(device, "week")
        device.click("button", "App version")
        device.click("link", SCRIPT)
        device.find("link", f"Remove the filter App version: {SCRIPT}")
        first_row(device, SCRIPT)
        photograph(device, "markup")
        device.run("history.back()")

        device.click("link", "Episode Silent Tides S1:E2 Part 2")
        first_row(device, EPISODE.error)
        device.click("button", "Device")
        device.click("link", "smart_tv")
        device.find("link", "Remove the filter Device: smart_tv")
        device.open(device.run("location.href"))
        first_row(device, EPISODE.error)
        photograph(device, "filtered")

        device.click("link", "Remove the filter Episode…")
        device.wait(lambda: "Episode:" not in device.text and "Device:" in device.text, "one filter is left", 60)
        yesterday = time.strftime("%a %-d", time.gmtime(time.time() - 86_400))
        device.click("link", f"{yesterday} …")
        device.until("document.querySelectorAll('.points > *').length === 24", 60)
        assert device.run("document.querySelector('.times').innerText").startswith(yesterday)
        device.click("button", "Time")
        photograph(device, "day")


def fail_later(cluster, email):
    """A new viewer's attempt starts, stalls and fails, in an app whose version is markup."""
    token = sign_up(1, email)[1]["access_token"]
    stored.command(cluster, "account", "plan", email, "premium")
    profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
    title = {"profile_id": profile, "video_id": streaming.publish_titles()[0]}
    asked = {**title, "device": {"type": "smart_tv", "app_version": "<b>5.2</b>"}, "reports_events": True}
    status, manifest = ask(1, "POST", "/playback/manifest", asked, token)
    assert status == 200, manifest
    events = [
        {"kind": "start", "duration_ms": 640},
        {"kind": "rebuffer", "duration_ms": 1500},
        {"kind": "error", "error": "DECODE"},
    ]
    batch = {
        **title,
        "playback_session_id": manifest["playback_session_id"],
        "device_type": "smart_tv",
        "events": [{**event, "sequence": number, "at_ms": now()} for number, event in enumerate(events)],
    }
    assert ask(1, "POST", "/playback/events", batch, token)[0] == 204


def test_support_sees_what_came_of_an_attempt(directory):
    email = "ada@example.org"
    with harness.running_cluster(directory) as cluster, browser() as desk:
        stored.command(cluster, "schema", "apply")
        cluster.hire("sam", "support", PASSWORD)
        fail_later(cluster, email)
        line = "failed after the start: error DECODE, smart_tv, app <b>5.2</b>, started in 640 ms, 1 stall (1500 ms)"
        wait_until(lambda: line in stored.command(cluster, "account", "why", email), 30, "the attempt is listed")
        desk.open(f"http://{address(1)}:10000/desk")
        desk.type("Name", "sam")
        desk.type("Password", PASSWORD)
        desk.click("button", "Sign in")
        desk.type("Email address", email)
        desk.click("button", "Find the account")
        for words in ("Failed later", "DECODE", "smart_tv", "<b>5.2</b>", "640 ms", "1 (1.5 s)"):
            desk.sees(words)
        SCREENSHOTS.mkdir(parents=True, exist_ok=True)
        look(desk, "desk-attempts", [(390, 1200), (1280, 900)], is_live=True)
