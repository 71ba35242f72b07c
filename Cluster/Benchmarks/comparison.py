"""The requests of a comparison with Stripe, for 1,000 and for 10,000 subscribers: `Tools/bench --comparison`.

Each subscriber has paid once, on one node with a stand-in for Stripe.
"""

import json
import sys
import time
import uuid
from pathlib import Path

import stateful_stripe
import viewers
from bars import Bar, run_benchmark
from billing import Customer
from cluster import Cluster, address, expect, request, wait_until

# A comparison reads the last minute again.
LAG_SECONDS = 62


def add_subscribers(cluster: Cluster, count: int) -> None:
    secret = (cluster.directory / "token-secret").read_bytes().strip()
    people = viewers.make(cluster, ["DE"] * count)
    session = uuid.uuid4()
    insert = "INSERT INTO marquee_strong.accounts (user_id, kind, id) VALUES (?, 'session', ?)"
    viewers.insert((insert, ([(one.id, session)] for one in people)))
    for one in people:
        now = int(time.time())
        claims = {"sub": str(one.id), "sid": str(session), "aud": "marquee", "iat": now, "exp": now + 600}
        stateful_stripe.subscribe(Customer(viewers.signed(claims, secret)))


def compare(cluster: Cluster, stripe: stateful_stripe.Stripe) -> int:
    token = cluster.marquee("token", "--scope", "support", "--secret-file", cluster.directory / "token-secret").strip()
    url = f"http://{address(1)}:10000/billing/comparison"
    before = stripe.request_count
    expect(request("POST", url, token=token)[0] == 202, "the comparison does not start")
    wait_until(lambda: not json.loads(request("GET", url, token=token)[2])["is_running"], 600, "it has ended")
    status = json.loads(request("GET", url, token=token)[2])
    expect("error" not in status and not status["differences"], status)
    return stripe.request_count - before


def measure(directory: Path) -> list[Bar]:
    with stateful_stripe.running(directory) as stripe:
        cluster = Cluster(directory / "cluster", 1, stripe.configuration.replace("}", ", new_customers_per_hour: 0}"))
        try:
            cluster.up()
            cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
            stateful_stripe.publish_prices(cluster)
            idle = []
            for count in (1000, 9000):
                add_subscribers(cluster, count)
                time.sleep(LAG_SECONDS)
                busy = compare(cluster, stripe)
                idle.append(compare(cluster, stripe))
                print(f"after {count} more charges: {busy} requests, and then {idle[-1]}", flush=True)
            return [Bar("requests without new events, 10,000 / 1,000 customers", idle[1] / idle[0], 1)]
        finally:
            cluster.down()


if __name__ == "__main__":
    sys.exit(run_benchmark(measure))
