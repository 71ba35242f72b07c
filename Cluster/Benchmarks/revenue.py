"""What the subscriber report costs on one node, with a ledger of copies of one real subscriber."""

import argparse
import json
import tempfile
import time
import uuid
from pathlib import Path
from typing import Any

import viewers
from billing import CONFIGURATION, Customer, audit_at_rest
from cluster import Cluster, address, cqlsh, expect, request

EMAIL = "ada@example.org"


def subscribe(cluster: Cluster, months: int) -> list[tuple[Any, ...]]:
    """Returns the subscriber's rows, without the account's ID."""
    account = {"email": EMAIL, "password": "a long benchmark password", "country": "DE", "device": "tv"}
    status, _, text = request("POST", f"http://{address(1)}:8080/api/v1/accounts", account)
    expect(status == 201, text)
    customer = Customer(json.loads(text)["access_token"])
    customer.give_card()
    customer.choose("standard")
    for _ in range(months - 1):
        cluster.marquee("billing", "skip", EMAIL, "31", "--secret-file", cluster.directory / "token-secret")
        customer.do("POST", "/refresh")
    audit_at_rest(cluster)
    lines = cqlsh(1, "-e", "PAGING OFF; SELECT version, kind, n, body FROM marquee_strong.billing").splitlines()
    rows = [[cell.strip() for cell in line.split("|")] for line in lines if "{" in line]
    return [(int(version), kind, int(number), body) for version, kind, number, body in rows]


def measure(cluster: Cluster, token: str, label: str) -> dict[str, Any]:
    """Waits until the node no longer reuses an earlier result. Returns the current month."""
    while True:
        began = time.time()
        cpu = cluster.cpu_seconds()
        while (answer := request("GET", f"http://{address(1)}:10000/billing/report", token=token))[0] == 202:
            time.sleep(0.2)
        expect(answer[0] == 200, answer[2])
        report = json.loads(answer[2])
        if report["as_of_ms"] >= int(began * 1000):
            print(f"{label}: {time.time() - began:.1f} s, {cluster.cpu_seconds() - cpu:.1f} CPU s", flush=True)
            return dict(report["months"][-1])
        time.sleep(2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=100_000, help="subscribers")
    parser.add_argument("--months", type=int, default=1, help="invoices of each")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="marquee-bench-") as directory:
        cluster = Cluster(Path(directory) / "cluster", 1, CONFIGURATION)
        try:
            cluster.up()
            secret = cluster.directory / "token-secret"
            cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", secret)
            rows = subscribe(cluster, options.months)
            token = cluster.marquee("token", "--scope", "operations", "--secret-file", secret).strip()
            one = measure(cluster, token, "one subscriber")
            insert = "INSERT INTO marquee_strong.billing (user_id, version, kind, n, body) VALUES (?, ?, ?, ?, ?)"
            accounts = (uuid.uuid4() for _ in range(options.count - 1))
            viewers.insert((insert, ([(account, *row) for row in rows] for account in accounts)))
            for label in ("first report", "later report"):
                month = measure(cluster, token, f"{options.count} subscribers, {label}")
                revenue = options.count * one["currencies"][0]["revenue"]
                expect((month["subscribers"], month["currencies"][0]["revenue"]) == (options.count, revenue), month)
        finally:
            cluster.down()


if __name__ == "__main__":
    main()
