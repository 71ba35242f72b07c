"""What a subscriber may play and keep, when windows, countries and plans change."""

import json

import harness
from billing import CONFIGURATION, Customer
from test_accounts import ask
from test_plans import add_films, operate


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
        operate(cluster, "licence", "open", "film")
        assert ada.statuses("film") == {200}
