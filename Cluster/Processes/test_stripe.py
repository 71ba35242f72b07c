"""The adapter against Stripe's own mock, which holds each call against Stripe's OpenAPI. The mock keeps no state, so a relay
in between lays over its answers what a customer would have brought about."""
import hashlib
import hmac
import json
import re
import socket
import subprocess
import time
import urllib.parse

import harness
import pytest
from billing import Customer, audit_at_rest
from cluster import ROOT, address, cqlsh, expect, load_schemas, request, wait_until
from peer_software import PEERS
from stateful_stripe import make_renewal_due
from test_accounts import PASSWORD, ask, sign_up
from test_billing import EMAIL, secret_file, serving

MOCK = "http://127.0.0.1:12111"
SECRET = "whsec_the_endpoints_own_secret"
CALLS = {
    "POST customers", "DELETE customers/ID", "POST checkout/sessions", "GET checkout/sessions/ID", "POST payment_intents", "GET payment_intents",
    "GET payment_intents/ID", "POST payment_intents/ID/confirm", "POST payment_intents/ID/cancel", "GET refunds", "POST refunds", "GET disputes/ID",
    "GET customers/ID", "POST customers/ID", "GET customers/ID/payment_methods", "GET payment_methods/ID", "POST subscriptions/ID", "GET events",
    "GET disputes", "GET customers", "GET charges",
}


class Relay:
    def __init__(self):
        self.calls, self.refused, self.intents = set(), [], {}
        # What the next payment comes to; None: it is created, and the answer is lost.
        self.status = "succeeded"
        # By call, what is laid over the mock's answer.
        self.overlays = {"GET customers/ID": {"subscriptions": {"data": []}}, "GET refunds": {"data": []}}

    def __call__(self, call, body):
        headers = {name: value for name, value in call.headers.items() if name not in ("Host", "Content-Length")}
        status, _, text = request(call.command, MOCK + call.path, body or None, headers=headers)
        path = call.path.split("?")[0].removeprefix("/v1/")
        name = f"{call.command} {re.sub('/(?!payment_)[a-z]+_[^/]+', '/ID', path)}"
        self.calls.add(name)
        if status != 200:
            self.refused.append((name, text))
            return status, text
        answer = json.loads(text)
        if name == "POST payment_intents":
            reference = dict(urllib.parse.parse_qsl(body.decode()))["metadata[reference]"]
            answer = self.intents.setdefault(reference, answer | {
                "status": "requires_confirmation", "metadata": {"reference": reference}, "next_action": {"redirect_to_url": {"url": "https://bank.example"}}})
            if not self.status:
                return 500, b""
        elif "payment_intents/" in name:
            answer = next(one for one in self.intents.values() if one["id"] in path)
            statuses = {"cancel": "canceled", "confirm": self.status or "succeeded"}
            answer["status"] = statuses.get(path.split("/")[-1], answer["status"])
        else:
            answer |= {"GET checkout/sessions/ID": {"status": "complete"}, "GET payment_intents": {"data": list(self.intents.values())},
                       "GET disputes/ID": {"status": "needs_response", "payment_intent": [None, *self.intents.values()][-1]}}.get(name, {})
            answer |= self.overlays.get(name, {})
        return 200, json.dumps(answer).encode()


def webhook(kind, thing, altered=False):
    """The mock's own event, about something else."""
    event = json.loads(request("GET", f"{MOCK}/v1/events/evt_1", token="sk_test_1")[2]) | {"type": kind, "data": {"object": thing}}
    body, now = json.dumps(event, indent=2).encode(), int(time.time())
    signature = hmac.new(SECRET.encode(), f"{now}.".encode() + body, hashlib.sha256).hexdigest()
    status, _, text = request("POST", f"http://{address(1)}:8080/api/v1/billing/webhooks", body + b" " * altered, headers={"Stripe-Signature": f"t={now},v1={signature}"})
    return json.loads(text).get("outcome", status)


@pytest.mark.peers("stripe-mock")
def test_stripe_takes_each_call(directory):
    relay = Relay()
    mock = subprocess.Popen([PEERS / "stripe-mock" / "stripe-mock", "-http-addr", MOCK.removeprefix("http://")], stdout=subprocess.DEVNULL)
    files = f"key_file: {secret_file(directory, 'key', 'sk_test_0123456789')}, webhook_secret_file: {secret_file(directory, 'hook', SECRET)}"
    try:
        with serving(relay) as url, harness.running_cluster(directory, 1, f"billing: {{provider: stripe, payment_methods: [card, link, sepa_debit], url: '{url}', {files}}}\n") as cluster:
            load_schemas()
            wait_until(lambda: socket.socket().connect_ex(("127.0.0.1", 12111)) == 0, 30, "the mock listens")
            drive(cluster, relay)
            move_in(cluster, relay)
            expect("no discrepancies" in audit_at_rest(cluster), "something is astray")
    finally:
        mock.terminate()
        mock.wait()
    expect(not relay.refused and relay.calls == CALLS, f"refused: {relay.refused}; not made: {CALLS - relay.calls}")


def drive(cluster, relay):
    operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    device = sign_up(1, EMAIL)[1]
    customer = Customer(device["access_token"])
    expect(customer.ask("POST", "/card-setups", {})[0] == 422, "the example's prices are asked for real money")
    cluster.marquee("billing", "prices", ROOT / "Cluster" / "schema" / "prices.json", *operator)
    expect(customer.do("POST", "/card-setups", {})["url"].startswith("https://checkout.stripe.com/"), "no page for a card")
    relay.status = "requires_action"
    expect(customer.choose("basic")["payment"]["action_url"] == "https://bank.example", "no page for the second factor")
    customer.ask("DELETE", "/payments")
    customer.choose("basic")
    intent = list(relay.intents.values())[-1]
    intent["status"] = "succeeded"
    told = [webhook("payment_intent.succeeded", intent, altered) for altered in (True, False, False)]
    expect(told == [400, "applied", "repeated"], told)
    cluster.marquee("billing", "refund", EMAIL, 2, "1.50", "--reason", "a test", *operator)

    def change(kind, number, old, new):
        """Time passes for one row."""
        row = f"WHERE user_id = {device['user_id']} AND kind = '{kind}' AND n = {number}"
        body = re.search("{.*}", cqlsh(1, "-e", f"SELECT body FROM marquee_strong.billing {row}"))[0]
        cqlsh(1, "-e", f"UPDATE marquee_strong.billing SET body = '{re.sub(old, new, body)}' {row} IF EXISTS")

    audit_at_rest(cluster)
    relay.status = None
    change("account", 0, '"days_ahead":0', '"days_ahead":31')
    expect(customer.ask("POST", "/refresh")[0] == 202, "a renewal without an answer is not pending")
    change("payment", 3, r'"began_ms":\d+', '"began_ms":1')
    expect(customer.do("POST", "/refresh")["payment"]["state"] == "succeeded" and len(relay.intents) == 3, "it is not found")
    expect([webhook("charge.dispute.created", {"id": "dp_1"}) for _ in range(2)] == ["applied", "repeated"], "a dispute is not booked once")
    relay.overlays["GET customers/ID"]["metadata"] = {"account": device["user_id"]}
    expect(webhook("payment_method.automatically_updated", {"id": "pm_1", "customer": "cus_1"}) == "repeated", "another card counts")
    expect(webhook("radar.early_fraud_warning.created", {"payment_intent": intent["id"]}) == "applied", "a warning is ignored")
    found = {one["kind"]: one["id"] for one in json.loads(cluster.marquee("billing", "differences", "--json", *operator))["differences"]}
    expect(json.loads(cluster.marquee("billing", "resolve", found["fraud_warning"], "--json", *operator))["account"] == device["user_id"], found)
    intent["latest_charge"] = {"disputed": True, "amount_refunded": 150}
    customer.do("PUT", "/subscription/pause", {"months": 1})
    expect(ask(1, "POST", "/account/erasure", {"password": PASSWORD}, customer.token)[0] == 204, "she cannot leave")
    wait_until(lambda: "DELETE customers/ID" in relay.calls, 30, "Stripe forgets her")


def move_in(cluster, relay):
    """Takes over a subscription for each of the other payment methods, and renews it."""
    operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    price = {"unit_amount": 399, "currency": "eur", "recurring": {"interval": "month"}}
    old = {"id": "sub_1", "status": "active", "current_period_end": int(time.time()), "items": {"data": [{"price": price}]}}
    relay.status, file = "succeeded", cluster.directory / "customers.csv"
    for kind in ("link", "sepa_debit"):
        relay.overlays["GET customers/ID"] = {"subscriptions": {"data": [old]}, "invoice_settings": None}
        relay.overlays["GET customers/ID/payment_methods"] = {"data": [{"id": "pm_2", "type": kind, kind: {"last4": "3000"}}]}
        file.write_text(f"email,country,plan,stripe_customer\n{kind}@example.org,DE,basic,cus_{kind}\n")
        cluster.marquee("customers", "import", file, "--stop-stripe", *operator)
        relay.overlays["GET customers/ID"]["subscriptions"] = {"data": []}
        user_id = cluster.marquee("account", "show", f"{kind}@example.org", *operator).split()[0]
        make_renewal_due(user_id)
        webhook("checkout.session.expired", {"metadata": {"account": user_id}})
        paid = relay.intents[f"{user_id}/1"]
        expect(paid["amount"] == 399 and paid["status"] == "succeeded" and kind in paid["payment_method_types"], paid)
    expect("were compared up to" in cluster.marquee("billing", "audit", *operator), "the audit does not ask Stripe")
