"""The web app loads a long series a season at a time. Screenshots are kept in .build/screenshots."""

import uuid

import harness
import pytest
import viewers
from browser import browser
from cluster import wait_until
from pages import SITE, publish, sign_in
from test_pages import has_no_faults
from test_television import OtherDevice, shoot

pytestmark = pytest.mark.peers
EPISODES = [
    {"season_number": season, "episode_number": number, "episode_id": f"tides-{season}-{number}"}
    | {"title": f"Tide {season}.{number}", "synopsis": "The ferry is late.", "duration_ms": 1_800_000}
    for season in range(5)
    for number in range(1, 4)
]
TIDES = {"video_id": "tides", "title": "Tides", "type": "series", "maturity_rating": "G", "episodes": EPISODES}
ASKED_SEASONS = """performance.getEntriesByType('resource').map(entry => new URL(entry.name))
  .filter(url => url.pathname === '/api/v1/titles/tides').map(url => url.searchParams.get('season'))"""
PRESSED = "document.querySelector('.choices [aria-pressed=true]').textContent"


def test_a_series_opens_at_its_current_season_and_loads_another_on_demand(directory):
    with harness.running_cluster(directory) as cluster, browser(height=1100) as device:
        publish(cluster, [TIDES], [])
        phone = OtherDevice()
        encodes = [(one["episode_id"],) for one in EPISODES]
        bookmark = (uuid.UUID(phone.profile), "tides", "tides-1-3", True)
        viewers.insert(
            ("INSERT INTO marquee.encodes (video_id, dash_path) VALUES (?, 'm.mpd')", [encodes]),
            (
                "INSERT INTO marquee.bookmarks (profile_id, video_id, episode_id, completed) VALUES (?,?,?,?)",
                [[bookmark]],
            ),
        )
        page = f"/titles/tides?profile_id={phone.profile}"
        wait_until(lambda: all(one["is_available"] for one in phone.ask("GET", page)["episodes"]), 20, "all have video")

        device.open(f"{SITE}/sign-in")
        sign_in(device)
        device.until("location.pathname !== '/sign-in'")
        device.open(f"{SITE}/title/tides")
        device.sees("Tide 2.1")
        assert "4 seasons" in device.text and device.run(PRESSED) == "Season 2"
        device.click("button", "Specials")
        device.sees("Tide 0.3")
        assert "Tide 2.1" not in device.text and device.run(ASKED_SEASONS) == ["current", "0"]

        # Marking an episode draws the page again, in the season that was chosen.
        device.click("button", "Watched: Tide 0.2")
        device.until("document.querySelector('.marks [aria-pressed=true]') !== null")
        assert device.run(PRESSED) == "Specials"
        shoot(device, "season")
        has_no_faults(device)
