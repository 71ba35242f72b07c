"""`marquee billing resume` on a real node whose ledger has lost a renewal that Stripe has charged."""

import json
import shutil
import time

import harness
import pytest
import stateful_stripe
from billing import Customer, audit_at_rest
from cluster import address, cqlsh, load_schemas, wait_until
from test_accounts import sign_up


@pytest.mark.slow
def test_a_renewal_that_the_ledger_lost_is_not_charged_again(directory):
    with (
        stateful_stripe.running(directory) as stripe,
        harness.running_cluster(directory, 1, stripe.configuration) as cluster,
    ):
        operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        load_schemas()
        stateful_stripe.publish_prices(cluster)
        device = sign_up(1, "ada@example.org")[1]
        customer = Customer(device["access_token"])
        stateful_stripe.subscribe(customer)
        audit_at_rest(cluster)
        stateful_stripe.make_renewal_due(device["user_id"])

        node = cluster.directory / "node-1"
        cluster.stop(1)
        second = int(time.time())
        shutil.copytree(node, directory / "copy")
        cluster.start(1)
        customer.do("POST", "/refresh")
        charges = stripe.charges(device["user_id"])
        assert len(charges) == 2
        stripe.forget_idempotency_keys()

        # The copy goes back, with the row and the schema change that a restore makes.
        cluster.stop(1)
        shutil.rmtree(node)
        shutil.move(directory / "copy", node)
        cluster.start(1)
        columns = "scope, restored_second, series_suffix, is_paused"
        pause = f"INSERT INTO marquee_strong.billing_restores ({columns}) VALUES ('all', {second}, 'A1', true)"
        keyspace = "CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
        cqlsh(1, "-e", f"{pause} IF NOT EXISTS; {keyspace}")

        wait_until(lambda: "billing resume" in cluster.run("doctor", *operator).stdout, 30, "the doctor warns")
        assert customer.ask("PUT", "/subscription", {"plan": "premium"})[0] == 503
        assert "still paused" in cluster.marquee("billing", "resume", "--dry-run", *operator)
        report = json.loads(cluster.marquee("billing", "resume", "--json", *operator))
        assert report["recorded_charges"] == 1 and not report["is_paused"]
        customer.do("POST", "/refresh")
        assert "-A1-" in customer.do("GET", "/documents")["documents"][0]["number"]
        assert "no discrepancies" in cluster.marquee("billing", "audit", "--node", address(1))
        assert stripe.charges(device["user_id"]) == charges


def test_disk_copies_do_not_bring_an_invoice_number_back(directory):
    def invoice_number(email):
        customer = Customer(sign_up(1, email)[1]["access_token"])
        stateful_stripe.subscribe(customer)
        return customer.do("GET", "/documents")["documents"][0]["number"]

    with (
        stateful_stripe.running(directory) as stripe,
        harness.running_cluster(directory, 1, stripe.configuration) as cluster,
    ):
        load_schemas()
        stateful_stripe.publish_prices(cluster)
        numbers = [invoice_number("ada@example.org")]
        node = cluster.directory / "node-1"
        cluster.stop(1)
        shutil.copytree(node, directory / "copy")
        cluster.start(1)
        numbers.append(invoice_number("bob@example.org"))
        cluster.stop(1)
        shutil.rmtree(node)
        shutil.move(directory / "copy", node)
        cluster.start(1)
        numbers.append(invoice_number("cy@example.org"))
        assert [number[-6:] for number in numbers] == ["000001", "000002", "000001"]
        assert len(set(numbers)) == 3
