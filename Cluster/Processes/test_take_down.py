"""What a take-down's dialog names, and where its state shows."""

import time

import harness
import pytest
from browser import browser
from cluster import address, load_schemas
from test_console import PASSWORD
from test_desk import DAY_MS, api, open_desk, photograph
from test_pages import SCREENSHOTS

pytestmark = pytest.mark.peers


def heading_says(desk, state):
    desk.until(f"document.querySelector('.heading .actions')?.textContent.includes('{state}')")


def take_down(desk, kind, words):
    desk.click("button", "Take down")
    desk.sees(words)
    desk.type("Why", "A court order")
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    desk.screenshot(SCREENSHOTS / f"desk-take-down-{kind.split()[-1]}.jpg")
    desk.click("button", f"Take the {kind} down")
    heading_says(desk, "Taken down")


@pytest.mark.slow
def test_an_episode_is_taken_down_from_the_inbox_and_then_its_series(directory):
    with harness.running_cluster(directory) as cluster, browser() as desk:
        load_schemas()
        token = cluster.hire("eve", "licensing", PASSWORD)
        episodes = [
            {"season_number": 1, "episode_number": number, "episode_id": f"tides-{number}", "title": name}
            for number, name in enumerate(["Ebb", "Flood"], 1)
        ]
        api("PUT", "catalog/tides", token, {"title": "Tides", "type": "series", "episodes": episodes})
        api("PATCH", "catalog/tides-2", token, {"maturity_rating": "PG"})
        api("POST", "licences/tides-2/windows", token, {"ends_at_ms": int(time.time() * 1000) + DAY_MS})

        def says(*words):
            done = cluster.run("title", *words, "--node", address(1), token=token)
            assert done.returncode == 0, done
            return (done.stdout + done.stderr).count("taken down")

        open_desk(desk, "eve")
        desk.until("document.querySelector('a[href*=tides-2]')")
        desk.run("document.querySelector('a[href*=tides-2]').click()")
        take_down(desk, "episode", "This stops only the episode Flood")
        assert [says("episodes", "tides"), says("show", "tides-2"), says("show", "tides")] == [1, 1, 0]

        desk.click("link", "Its series")
        desk.sees("Episodes and releases")
        heading_says(desk, "Live")
        desk.click("button", "Publishing")
        take_down(desk, "whole series", "This stops the whole series Tides (tides), with its 2 episodes")
        assert [says("episodes", "tides"), says("show", "tides-1"), says("publish", "tides")] == [2, 1, 1]
        desk.click("button", "Episodes")
        desk.until("document.querySelector('.schedule').textContent.split('Taken down').length == 3")
        photograph(desk, "taken-down")
        desk.click("link", "Titles")
        desk.until("document.querySelector('[aria-label=Titles] td:nth-child(3)')?.textContent.includes('Taken down')")
