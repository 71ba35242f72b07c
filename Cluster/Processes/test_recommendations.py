"""The personal home page on real nodes: an imported history, impressions and origins, and the desk's screens."""

import json
import random
import time

import harness
import pages
import pytest
import viewers
from browser import browser
from cluster import TOOLS, address, load_schemas, request, wait_until
from customers import operate
from test_console import ADMIN, PASSWORD
from test_desk import open_desk, photograph
from test_pages import has_no_faults
from titles import WORKERS

GENRES = ["Animation", "Thriller", "Western"]
FILMS = [
    {"video_id": f"f{n}", "title": f"Film {chr(65 + n // 26)}{chr(97 + n % 26)}", "genres": [GENRES[n % 3]]}
    | {"maturity_rating": "G", "popularity": 500 - n, "release_year": 1900 + n}
    for n in range(120)
]


def publish(cluster, films):
    """A row in the table of encodes makes a film playable as far as the home page knows."""
    load_schemas()
    statement = "INSERT INTO marquee.encodes (video_id, duration_ms) VALUES (?, 6000000)"
    viewers.insert((statement, [[(film["video_id"],)] for film in films]))
    file = cluster.directory / "titles.ndjson"
    file.write_text("".join(json.dumps(film) + "\n" for film in films))
    operate(cluster, "import", file)


@pytest.mark.slow
def test_an_imported_history_makes_the_page_on_every_node_and_no_chart(directory):
    with harness.running_cluster(directory, 3) as cluster:
        publish(cluster, FILMS)
        ada, *others = viewers.make(cluster, ["GB"] * 30)
        wait_until(lambda: all(len(ada.row(node, "popular")) == 12 for node in (1, 2, 3)), 30, "the films are read")
        # Of different genres, so that only viewings connect them.
        viewings = [(one.id, title) for one in others for title in ("Film Ea", "Film Ec")]
        viewings += [(ada.id, "Film Ea"), (ada.id, "Film Unknown"), ("nobody@example.org", "Film Ea")]
        day = int(time.time()) - 86_400
        lines = [f"{account},{title},{day + line}" for line, (account, title) in enumerate(viewings)]
        file = directory / "history.csv"
        file.write_text("\n".join(["account,title,watched_at", *lines]))
        for _ in range(2):
            secret = cluster.directory / "token-secret"
            done = cluster.run("history", "import", file, "--json", "--node", address(2), "--secret-file", secret)
            assert done.returncode == 1 and done.stdout, done.stderr
            report = json.loads(done.stdout)
            assert report["viewings"] == 59
            assert [row["value"] for row in report["unmatched"]] == ["Film Unknown", "nobody@example.org"]
        assert len(ada.ask(3, "GET", "history")["viewings"]) == 1

        operate(cluster, "recommend", "train")
        wait_until(lambda: all(ada.row(node, "for_you")[0] == "f106" for node in (1, 2, 3)), 60, "the model is used")
        assert ada.ask(1, "GET", "home")["billboard"]["video_id"] == "f106"
        assert "top_10" not in ada.rows(1)


@pytest.mark.peers
@pytest.mark.slow
def test_the_web_app_reports_impressions_and_origins_and_the_desk_shows_them(directory):
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as device:
        pages.publish(cluster, [pages.BUNNY], [("bunny", TOOLS / "clips" / "carphone_pristine.mp4", {})])
        publish(cluster, FILMS)
        cluster.hire("olga", "operator", PASSWORD)
        token = cluster.hire("eve", "content", PASSWORD)

        def rates(kind):
            report = json.loads(request("GET", f"{pages.SITE}/api/v1/take-rates", token=token)[2])
            return {one["id"]: (one["impressions"], one["plays"]) for one in report[kind]}

        pages.sign_up(device)
        device.wait(lambda: device.open(pages.SITE) or device.find("heading", "Western"), "the page has its rows")
        device.run("document.querySelector('[data-row=popular]').scrollIntoView({block: 'center'})")
        device.run("new Promise(done => setTimeout(done, 500))")
        device.run("document.querySelector('[data-row=popular] [data-video=bunny] a').click()")
        device.click("link", "Play")
        pages.plays(device)
        device.open("about:blank")
        wait_until(lambda: min(rates("rows").get("popular", [0])) > 0, 30, "the report and the play are counted")
        assert rates("rows")["popular"][1] == rates("titles")["bunny"][1] == 1
        # The page has them, but far below the screen.
        assert not {"genre_western", "genre_thriller"} <= rates("rows").keys()

        open_desk(device, "olga", "/experiments", site=ADMIN)
        device.sees("None is running")
        for subject in ("rankers", "layouts"):
            device.click("button", f"Compare {subject}")
            device.type("Name", subject)
            device.click("button", "Start")
            device.find("heading", subject)
        watch_for_a_while(viewers.make(cluster, ["GB"] * 40))
        device.open(f"{ADMIN}/desk/experiments")
        device.sees("leads by")
        photograph(device, "experiments")
        device.click("button", "Stop layouts")
        device.click("button", "Stop the experiment")
        device.wait(lambda: not device.all("heading", "layouts"), "it is gone")
        device.click("button", "Sign out")
        open_desk(device, "eve", "/take-rates")
        device.sees("Big Buck Bunny")
        photograph(device, "take-rates", 1200)
        has_no_faults(device)


def watch_for_a_while(audience):
    chance = random.Random(1)
    for viewer in audience:
        for _ in range(chance.randint(1, 5)):
            shown = [
                {"video_id": video["id"], "row": row["id"], "position": position}
                for row in list(viewer.rows(1).values())[:3]
                for position, video in enumerate(row["videos"][:6], 1)
            ]
            viewer.ask(1, "POST", "home/impressions", {"shown": shown})
            viewer.watch(1, chance.choice(shown)["video_id"])
