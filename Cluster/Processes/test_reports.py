"""Reports by command and in the desk, on real nodes."""

import csv
import json
import time
import uuid
from pathlib import Path

import billing
import harness
import pytest
from browser import browser
from cassandra.util import uuid_from_time
from cluster import Cluster, address, cqlsh, load_schemas, wait_until
from test_accounts import ask, sign_up
from test_console import ADMIN, PASSWORD
from test_desk import open_desk, photograph, save
from test_pages import has_no_faults

CATALOGUE = """Title,Director,Licensor,Popularity
Metropolis (1927),Fritz Lang,North Films,1.000
"Kid, The (1921)",Charles Chaplin,=South <b>&,12.345
Faust (1926),F. W. Murnau,North Films,7.5
"""


def command(cluster: Cluster, *words: object) -> str:
    return cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")


def start_of_viewing() -> tuple[float, str]:
    """A time that leaves room for 50 minutes of viewing, and the month in which that viewing is reported."""
    began = time.time() - 50 * 60
    return began, time.strftime("%Y-%m", time.gmtime(began))


def give_videos() -> None:
    """Only a title with a video earns minutes."""
    for title in ("metropolis-1927", "the-kid-1921", "faust-1926"):
        cqlsh(1, "-e", f"INSERT INTO marquee.encodes (video_id) VALUES ('{title}')")


def watch(email: str, minutes: dict[str, int], nodes: list[int], began: float) -> None:
    """A new subscriber reports these minutes of each title, and 10 of Faust offline, to every node."""
    token = sign_up(1, email)[1]["access_token"]
    customer = billing.Customer(token)
    customer.give_card()
    customer.choose("premium")
    profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
    now = int(time.time() * 1000)
    offline = {"video_id": "faust-1926", "viewing_id": str(uuid.uuid4()), "played_ms": 600_000}
    offline["started_at_ms"] = int(began * 1000)
    reports: list[tuple[str, str, dict]] = [("PUT", "offline-viewing", {**offline, "completed": True})]
    for title, count in minutes.items():
        events = [{"sequence": 0, "kind": "stop", "at_ms": now, "duration_ms": count * 60_000}]
        playback = str(uuid_from_time(began))
        batch = {"video_id": title, "playback_session_id": playback, "device_type": "web", "events": events}
        reports.append(("POST", "events", batch))
    for method, path, body in reports:
        for node in nodes:
            assert ask(node, method, f"/playback/{path}", {"profile_id": profile, **body}, token) == (204, {})


def wait_for_events(cluster: Cluster, minutes: int) -> None:
    def are_summed() -> bool:
        sums = json.loads(command(cluster, "quality", "--hours", 2, "--json"))["sums"]
        time.sleep(1)
        return sum(one["played_ms"] for one in sums) == minutes * 60_000

    wait_until(are_summed, 90, "the events are summed")


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [1, pytest.param(3, marks=pytest.mark.slow)])
def test_viewing_counts_once_through_retries_a_death_and_an_erasure(directory: Path, nodes: int) -> None:
    with harness.running_cluster(directory, nodes, configuration=billing.CONFIGURATION) as cluster:
        load_schemas()
        (directory / "films.csv").write_text(CATALOGUE)
        command(cluster, "import", directory / "films.csv", "--make-ids")
        give_videos()
        began, month = start_of_viewing()
        watch("ada@example.org", {"metropolis-1927": 50}, [1, nodes], began)
        watch("bob@example.org", {"metropolis-1927": 40, "the-kid-1921": 30}, [nodes, nodes], began)
        watch("eve@example.org", {"metropolis-1927": 5}, [nodes], began)
        command(cluster, "account", "erase", "eve@example.org")
        cluster.kill(nodes)
        if nodes == 1:
            cluster.start(1)
        wait_for_events(cluster, 125)

        viewing = ("reports", "viewing", "--month", month)
        table = command(cluster, *viewing)
        assert table.splitlines()[-1].split() == ["total", "155.0", "2", "7", "42.9%"], table
        rows = csv.DictReader(command(cluster, *viewing, "--by", "licensor", "--format", "csv").splitlines())
        assert [(row["licensor"], row["minutes"]) for row in rows] == [("'=South <b>&", "30"), ("North Films", "125")]
        statement = json.loads(command(cluster, *viewing, "--licensor", "=South <b>&", "--json"))
        assert [(row["title"], row["country"], row["viewers"]) for row in statement["rows"]] == [("The Kid", "GB", 1)]
        assert "95.0" in command(cluster, "quality", "--hours", 744)
        months = list(csv.DictReader(command(cluster, "reports", "subscribers", "--format", "csv").splitlines()))
        assert [month["subscribers"] for month in months] == 11 * ["0"] + ["2"]
        assert "MRR" in command(cluster, "reports", "subscribers")


@pytest.mark.peers
@pytest.mark.slow
def test_the_desk_imports_licensors_and_reports_to_them(directory: Path) -> None:
    with harness.running_cluster(directory, configuration=billing.CONFIGURATION) as cluster, browser() as desk:
        load_schemas()
        cluster.hire("eve", "licensing", PASSWORD)
        cluster.hire("olga", "operator", PASSWORD)
        (directory / "films.csv").write_text(CATALOGUE)
        open_desk(desk, "eve", "/import")
        desk.attach("Choose a catalogue", directory / "films.csv")
        desk.sees("set “IDs” to “Made from names”")
        desk.choose("IDs", "Made from names")
        desk.click("button", "Read the file")
        desk.click("button", "Import 3 titles")
        desk.sees("3 titles imported")
        photograph(desk, "import-ids", 1300)
        give_videos()
        began, month = start_of_viewing()
        watch("ada@example.org", {"metropolis-1927": 50, "the-kid-1921": 30}, [1], began)
        desk.click("link", "Go to the titles")
        desk.click("link", "Metropolis")
        desk.type("Trailer ID", "teaser")
        desk.click("button", "Add licensor")
        desk.type("Name of licensor 1", "West End")
        desk.type("Countries of licensor 1", "gb, ie")
        save(desk)
        photograph(desk, "licensors", 1700)
        title = json.loads(command(cluster, "title", "show", "metropolis-1927"))
        assert (title["directors"], title["trailer_id"], title["popularity"]) == (["Fritz Lang"], "teaser", 1)
        desk.click("button", "Sign out")
        wait_for_events(cluster, 80)

        open_desk(desk, "olga", "/reports", site=ADMIN)
        desk.find("combobox", "Month")
        desk.choose("Month", desk.run(f"document.querySelector('option[value=\"{month}\"]').text"))
        desk.sees("The Kid", 60)
        desk.choose("Group by", "Licensor")
        desk.sees("=South <b>&", 60)
        desk.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(directory))
        desk.click("button", "CSV West End…")
        [file] = desk.wait(lambda: list(directory.glob("West End*.csv")), "the statement is saved")
        rows = csv.DictReader(file.read_text("utf-8-sig").splitlines())
        assert [(row["title"], row["minutes"]) for row in rows] == [("Metropolis", "50")]
        photograph(desk, "viewing", 1100)
        desk.click("link", "Subscribers")
        desk.sees("Revenue in GBP")
        photograph(desk, "subscribers", 1400)
        has_no_faults(desk)
