"""Customers who pay by the test provider; and, for `Tools/bench --billing`, what a purchase costs on three nodes."""
import argparse
import json
import statistics
import sys
import tempfile
import time
import urllib.parse
import uuid
from http.client import HTTPConnection
from pathlib import Path

import viewers
from cluster import Cluster, address, expect, request, wait_until

CONFIGURATION = "billing: {provider: test}\n"


class Customer:
    """Asks one node with an account's token."""

    def __init__(self, token, node=1):
        self.token, self.node = token, node

    def ask(self, method, path, body=None):
        status, _, text = request(method, f"http://{address(self.node)}:8080/api/v1/billing{path}", body, token=self.token, seconds=30)
        return status, json.loads(text)

    def do(self, method, path, body=None):
        status, answer = self.ask(method, path, body)
        expect(status < 300, f"{method} /billing{path}: {status} {answer}")
        return answer

    def give_card(self, card="good"):
        """Presses a button of the provider's page."""
        page = urllib.parse.urlparse(self.do("POST", "/card-setups", {})["url"])
        connection = HTTPConnection(page.netloc)
        connection.request("POST", f"{page.path}/{card}")
        expect(connection.getresponse().status == 303, f"{page.path} takes no card")
        connection.close()
        return self.do("POST", "/refresh")

    def choose(self, plan):
        return self.do("PUT", "/subscription", {"plan": plan})

    def waits_until(self, name, value):
        wait_until(lambda: self.do("GET", "").get(name) == value, 60, f"its {name} is {value}")


def audit_at_rest(cluster):
    def report():
        text = cluster.marquee("billing", "audit", "--node", address(1))
        return "in progress" not in text and text

    return wait_until(report, 120, "nothing is under way")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=1000)
    count = parser.parse_args().count
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        cluster = Cluster(Path(directory) / "cluster", 3, CONFIGURATION)
        try:
            cluster.up()
            cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
            secret, customers = (cluster.directory / "token-secret").read_bytes().strip(), []
            people = viewers.make(cluster, ["DE"] * count)
            # As devices that are signed in: their sessions are looked at.
            session = uuid.uuid4()
            viewers.insert(("INSERT INTO marquee_strong.accounts (user_id, kind, id) VALUES (?, 'session', ?)", ([(one.id, session)] for one in people)))
            for number, one in enumerate(people):
                claims = {"sub": str(one.id), "sid": str(session), "aud": "marquee", "iat": int(time.time()), "exp": int(time.time()) + 3600}
                customers.append(Customer(viewers.signed(claims, secret), 1 + number % 3))
                customers[-1].give_card()
            before, times = cluster.cpu_seconds(), []
            for customer in customers:
                began = time.perf_counter()
                expect(customer.choose("standard")["state"] == "active", "it is not active")
                times.append(1000 * (time.perf_counter() - began))
            wait_until(lambda: customers[-1].do("GET", "/documents"), 10, "it has a receipt")
            cpu = cluster.cpu_seconds() - before
            print(audit_at_rest(cluster), end="")
        finally:
            cluster.down()
    p99 = statistics.quantiles(times, n=100)[98]
    print(f"{count} purchases, one after the other, with the test provider's own time and the schedule at work:")
    print(f"  p50 {statistics.median(times):.1f} ms, p99 {p99:.1f} ms (at most 60), {1000 * cpu / count:.1f} CPU ms each over all nodes")
    print("all bars hold" if p99 <= 60 else "missed: p99")
    return int(p99 > 60)


if __name__ == "__main__":
    sys.exit(main())
