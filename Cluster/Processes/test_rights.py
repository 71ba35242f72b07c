"""What a subscriber may play and keep, when windows, countries and plans change."""

import json
import time

import harness
from billing import CONFIGURATION, Customer
from cluster import wait_until
from test_accounts import ask
from test_plans import add_films, operate

DAY_MS = 86_400_000


class Subscriber:
    """Billed in the US, at an IP address that has no country."""

    def __init__(self):
        account = {"email": "ada@example.org", "password": "a long test password", "country": "US"}
        self.token = ask(1, "POST", "/accounts", account)[1]["access_token"]
        self.profile = self.ask("GET", "/profiles")[1]["profiles"][0]["profile_id"]
        self.billing = Customer(self.token)
        self.billing.give_card()
        self.billing.do("PUT", "/subscription", {"plan": "premium"})

    def ask(self, method, path, body=None):
        return ask(1, method, path, body, self.token)

    def start(self, path, video):
        return self.ask("POST", path, {"video_id": video, "profile_id": self.profile, "device": {"type": "phone"}})

    def statuses(self, video):
        return {self.start(path, video)[0] for path in ("/playback/manifest", "/downloads")}


def test_a_removed_window_or_a_declared_country_opens_no_title(directory):
    with harness.running_cluster(directory, configuration=CONFIGURATION) as cluster:
        operate(cluster, "schema", "apply")
        add_films("film")
        ada = Subscriber()
        window = json.loads(operate(cluster, "licence", "add", "film", "--territories", "GB", "--json"))["window_id"]
        assert ada.ask("PUT", "/account/country", {"country": "GB"})[0] == 204
        assert ada.statuses("film") == {403}
        assert "marquee licence open" in operate(cluster, "licence", "remove", "film", window)
        assert ada.statuses("film") == {403}
        assert "closed" in operate(cluster, "licence", "show", "film")
        secret = ["--secret-file", cluster.directory / "token-secret"]
        operate(cluster, "title", "edit", "film", "--title", "Film", "--rating", "G")
        assert "film is closed" in cluster.run("title", "show", "film", *secret).stderr
        assert "No such title" in cluster.run("licence", "open", "flim", *secret).stderr
        assert "is empty" in cluster.run("licence", "add", "film", "--territories", "", *secret).stderr
        operate(cluster, "licence", "open", "film")
        assert ada.statuses("film") == {200}


def test_a_download_ends_with_the_plan(directory):
    def expiries():
        return [download["expires_at_ms"] for download in ada.ask("GET", "/downloads")[1]["downloads"]]

    def days_left(expiry):
        return (expiry - time.time() * 1000) / DAY_MS

    with harness.running_cluster(directory, configuration=CONFIGURATION) as cluster:
        operate(cluster, "schema", "apply")
        add_films("film")
        ada = Subscriber()
        granted = ada.start("/downloads", "film")[1]["expires_at_ms"]
        assert days_left(granted) > 29 and expiries() == [granted]
        ada.billing.do("POST", "/subscription/withdrawal", {})
        wait_until(lambda: expiries() == [], 20, "the withdrawal ends the download")

        operate(cluster, "billing", "grant", "ada@example.org", "premium", "2", "--reason", "a review copy")
        wait_until(lambda: ada.start("/downloads", "film")[0] == 200, 20, "the granted plan allows downloads")
        assert 0.9 < days_left(expiries()[0]) < 2.1
        assert expiries() == [ada.start("/downloads", "film")[1]["expires_at_ms"]]
