"""Clients that race for streams and email addresses, and buy plans, while nodes of an external store fail."""

import collections
import itertools
import signal
import threading
import time
import urllib.parse
from collections.abc import Callable
from concurrent.futures import FIRST_EXCEPTION, ThreadPoolExecutor, wait

import billing
from account_client import PASSWORD, ask, race, sign_up
from cassandra_peer import Cassandra
from cluster import request
from journey import Journey

NODES = (1, 2, 3)
DEVICES = 9
# Of the standard plan.
STREAMS = 2
PHASE_SECONDS = 25


class Clients:
    def __init__(self, journey: Journey) -> None:
        self.journey = journey
        self.ended = threading.Event()
        self.phase = "healthy"
        self.counts: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        self.slowest_home: dict[str, float] = collections.defaultdict(float)
        self.owners: dict[str, str] = {}
        self.buyers: list[billing.Customer] = []

    def count(self, what: str) -> None:
        self.counts[self.phase][what] += 1

    def browses(self) -> None:
        for node in itertools.cycle(NODES):
            began = time.monotonic()
            status, page = ask(node, "GET", f"/home?profile_id={self.journey.profile}", token=self.journey.token)
            self.slowest_home[self.phase] = max(self.slowest_home[self.phase], time.monotonic() - began)
            assert status == 200 and page["rows"], (self.phase, status, page)
            self.count("home pages")
            if self.ended.wait(0.05):
                return

    def races_for_streams(self) -> None:
        journey = self.journey
        for round_number in itertools.count():
            devices = [(f"device {round_number} {at}", NODES[at % 3]) for at in range(DEVICES)]
            answers = race([lambda device=device: journey.manifest(*device) for device in devices])
            granted = [answer for status, answer in answers if status == 200]
            assert len(granted) <= STREAMS, (self.phase, answers)
            assert {status for status, _ in answers} <= {200, 409, 503}, answers
            self.count(f"races with {len(granted)} streams")
            for stream in ask(1, "GET", "/streams", token=journey.token)[1].get("streams", []):
                ask(2, "DELETE", f"/streams/{stream['stream_id']}", token=journey.token)
            if self.ended.wait(0.2):
                return

    def races_for_addresses(self) -> None:
        for number in itertools.count():
            email = f"person{number}@example.org"
            answers = race([lambda node=node, email=email: sign_up(node, email) for node in NODES])
            winners = [answer for status, answer in answers if status == 201]
            assert len(winners) <= 1, (self.phase, answers)
            self.count(f"races with {len(winners)} accounts")
            for winner in winners:
                self.owners[email] = winner["user_id"]
                self.buy(billing.Customer(winner["access_token"], NODES[number % 3]))
            if self.ended.wait(0.5):
                return

    def buy(self, customer: billing.Customer) -> None:
        """Any step may be refused while a node fails."""
        status, setup = customer.ask("POST", "/card-setups", {})
        if status < 300:
            page = urllib.parse.urlparse(setup["url"])
            request("POST", f"http://{page.netloc}{page.path}/good", seconds=30)
            customer.ask("POST", "/refresh")
            status, answer = customer.ask("PUT", "/subscription", {"plan": "premium"})
        if status < 300 and answer["state"] == "active":
            self.buyers.append(customer)
            self.count("purchases")

    def check_afterwards(self) -> None:
        for email, owner in self.owners.items():
            assert ask(1, "POST", "/sessions", {"email": email, "password": PASSWORD})[1]["user_id"] == owner
        for customer in self.buyers:
            assert customer.do("GET", "")["state"] == "active"
        print("        " + billing.audit_at_rest(self.journey.cluster).replace("\n", "; "), flush=True)
        for phase in ("healthy", "killed", "paused"):
            counts = self.counts[phase]
            print(f"        {phase}: {dict(counts)}; slowest home page {self.slowest_home[phase]:.2f} s", flush=True)
            assert counts[f"races with {STREAMS} streams"] and counts["purchases"], phase


def survives_faults(journey: Journey, store: Cassandra) -> None:
    """One of three nodes is killed and started again, and then another is paused."""
    # A sign-in's token is one device's. With this one, each serial number is a device.
    journey.token = journey.cluster.token(journey.user)
    clients = Clients(journey)
    steps: list[tuple[str, Callable[[], object]]] = [
        ("healthy", lambda: None),
        ("killed", lambda: store.run("kill", 1)),
        ("restarted", lambda: store.run("start", 1)),
        ("paused", lambda: store.signal(2, signal.SIGSTOP)),
        ("resumed", lambda: store.signal(2, signal.SIGCONT)),
    ]
    with ThreadPoolExecutor(3) as pool:
        loads = [
            pool.submit(load) for load in (clients.browses, clients.races_for_streams, clients.races_for_addresses)
        ]
        try:
            for clients.phase, act in steps:
                act()
                if wait(loads, PHASE_SECONDS, FIRST_EXCEPTION).done:
                    break
        finally:
            clients.ended.set()
    for load in loads:
        load.result()
    clients.check_afterwards()
