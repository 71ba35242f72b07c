"""An operator's own plans: their limits in playback, the desk's editor, and the viewer's pages."""

import json
import re
import time
from pathlib import Path

import harness
import pages
import pytest
from billing import CONFIGURATION, Customer, audit_at_rest
from browser import browser
from cluster import address, cqlsh, request
from test_accounts import ask
from test_console import ADMIN, PASSWORD
from test_desk import open_desk, photograph
from test_heartbeat import Player
from test_pages import has_no_faults, look

MANUAL = Path(__file__).parents[1] / "docs" / "plans.md"
SCREENS = [(390, 844), (1280, 900)]


def operate(cluster, *words):
    return cluster.marquee(*words, "--secret-file", cluster.directory / "token-secret")


def add_films(*names):
    host = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"][0]["host_id"]
    variants = json.dumps([{"resolution": f"{lines}p", "bitrate": lines} for lines in (2160, 1080, 720, 480)])
    insert = "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders, variants) VALUES"
    rows = [f"{insert} ('{name}', 'a/m.mpd', 'a/m.m3u8', 6000000, {{'{host}'}}, '{variants}');" for name in names]
    cqlsh(1, "-e", " ".join(rows))


def test_only_published_countries_take_imports_and_the_storefront(directory):
    (directory / "plans.json").write_text(re.search(r"```json\n(.*?)```", MANUAL.read_text(), re.DOTALL)[1])
    file = directory / "customers.csv"
    rows = re.search(r"```csv\n(.*?)```", MANUAL.with_name("customers.md").read_text(), re.DOTALL)[1]
    file.write_text(rows)
    with harness.running_cluster(directory, configuration=CONFIGURATION) as cluster:
        operate(cluster, "schema", "apply")
        operate(cluster, "billing", "prices", directory / "plans.json")
        assert json.loads(operate(cluster, "customers", "import", file, "--dry-run", "--json"))["created"] == 2
        operate(cluster, "storefront", "on", "--default-country", "DE")
        # The test provider's example prices have this country and plan.
        file.write_text(rows.replace("DE,en,monthly", "GB,en,standard"))
        for words in [("customers", "import", file), ("storefront", "on", "--default-country", "GB")]:
            done = cluster.run(*words, "--secret-file", cluster.directory / "token-secret")
            assert done.returncode != 0
            assert "No plan is on sale in GB" in done.stdout + done.stderr


def test_playback_enforces_the_limits_of_plans_that_share_a_tier(directory):
    book = json.loads(re.search(r"```json\n(.*?)```", MANUAL.read_text(), re.DOTALL)[1])
    book["plans"][0] |= {"max_streams": 1, "max_downloads": 1, "max_lines": 2160}
    book["plans"][1] |= {"max_lines": 2160}
    free = {"id": "free", "name": "Free", "interval": "free", "max_downloads": 0, "max_lines": 480}
    book["plans"].append(book["plans"][0] | free)
    book["markets"][0]["prices"]["free"] = 0
    (directory / "plans.json").write_text(json.dumps(book))
    with harness.running_cluster(directory, configuration=CONFIGURATION) as cluster:
        operate(cluster, "schema", "apply")
        add_films("film", "other")
        assert "take effect now" in operate(cluster, "billing", "prices", directory / "plans.json")
        login = {"email": "ada@example.org", "password": "a long test password"}
        token = ask(1, "POST", "/accounts", login | {"country": "DE", "device": "tv"})[1]["access_token"]
        customer = Customer(token)

        def start(path, video="film", as_token=token):
            body = {"video_id": video, "profile_id": player.names["profile_id"], "device": {"type": "web"}}
            return ask(1, "POST", path, body, as_token)[0]

        def switch(plan):
            customer.do("PUT", "/subscription", {"plan_id": plan})
            # The documented bound for heartbeats.
            time.sleep(1)

        switch("free")
        player = Player(token)
        assert [track["resolution"] for track in player.manifest["available_tracks"]["video"]] == ["480p"]
        assert start("/downloads") == 403
        assert "is_plan_larger" not in player.beat(1)[1]

        customer.give_card()
        switch("monthly")
        assert player.beat(1)[1]["is_plan_larger"]
        player = Player(token)
        assert player.manifest["available_tracks"]["video"][0]["resolution"] == "2160p"
        assert [start("/downloads"), start("/downloads", "other")] == [200, 409]
        others = [ask(1, "POST", "/sessions", login | {"device": name})[1]["access_token"] for name in "abc"]
        assert start("/playback/manifest", as_token=others[0]) == 409

        switch("yearly")
        assert [start("/playback/manifest", as_token=other) for other in others] == [200, 200, 409]
        account = ask(1, "GET", "/account", token=token)[1]
        assert (account["plan"], account["plan_name"], account["max_streams"]) == ("standard", "Yearly", 3)

        switch("free")
        operate(cluster, "billing", "skip", "ada@example.org", "31")
        assert customer.do("POST", "/refresh")["plan_id"] == "free"
        time.sleep(1)
        status, problem = player.beat(1)
        assert status == 409 and "plan-changed" in problem["type"]
        assert "no discrepancies" in audit_at_rest(cluster)


@pytest.mark.slow
def test_an_operator_sets_plans_up_in_the_desk_and_a_viewer_buys_a_year(directory):
    with harness.running_cluster(directory, configuration=CONFIGURATION) as cluster, browser() as device:
        operate(cluster, "schema", "apply")
        cluster.hire("olga", "operator", PASSWORD)
        open_desk(device, "olga", "/plans", ADMIN)
        for name, billing in [("Taster", "Free"), ("<b>Club</b>", "Monthly"), ("Season ticket", "Yearly")]:
            device.click("button", "Add a plan")
            device.choose("Billing", billing)
            submit(device, {"Name": name})
        device.click("button", "Add a seller")
        submit(device, {"Legal name": "Alder Films GmbH", "Postal address": "Erlenweg 1, Köln", "Tax ID": "DE1"})
        device.click("button", "Add prices")
        device.choose("Currency", "EUR: Euro")
        submit(device, {"Countries": "germany, Austira", "<b>Club</b>, per month": "6,99", "Tax in %": "19 %"})
        device.sees("“Austira” is not a known country")
        photograph(device, "plan-prices")
        submit(device, {"Countries": "germany, AT", "Season ticket, per year": "69"})
        photograph(device, "plans")
        publish(device)
        assert re.search(r"DE AT +EUR 0.00 +EUR 6.99 +EUR 69.00 +VAT 19% incl", operate(cluster, "billing", "plans"))

        pages.sign_up(device, lands="Choose your plan")
        device.choose("Country", "Germany")
        device.find("link", "Choose <b>Club</b>")
        device.click("link", "Choose Season ticket")
        device.sees("It renews each year")
        device.click("button", "Add a card")
        device.click("button", "A card that pays")
        device.click("button", "Pay €69.00")
        device.sees("all set")

        device.open(f"{ADMIN}/desk/plans")
        device.click("button", "Edit Season ticket")
        device.click("checkbox", "Retired: only its present subscribers keep it")
        submit(device, {})
        publish(device)
        device.open(f"{pages.SITE}/membership")
        device.sees("No longer sold")
        look(device, "own-plans", SCREENS)
        device.click("link", "Choose Taster")
        device.click("button", "Confirm")
        device.sees("your plan changes: Taster")
        has_no_faults(device)


def submit(device, fields):
    for label, text in fields.items():
        device.type(label, text)
    device.click("button", "Done")


def publish(device):
    device.click("button", "Publish…")
    device.click("button", "Publish")
    device.sees("Published.")
