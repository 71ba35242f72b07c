"""Billing on real nodes, with the test provider."""
import hashlib
import hmac
import json

import harness
import pytest
import test_twin
from account_client import PASSWORD, ask, sign_up
from billing import CONFIGURATION, Customer, audit_at_rest
from cluster import address, cqlsh, expect, load_schemas, request, wait_until
from stub_server import secret_file, serving

SECRET = "what the events are signed with"
EMAIL = "ada@example.org"


@pytest.mark.slow
def test_each_charge_is_made_once_while_nodes_are_broken(directory):
    test_twin.hold_promises(directory, "billing", test_twin.MINUTES / 4, CONFIGURATION)


def test_a_plan_is_paid_for_and_reaches_what_plays(directory):
    events = []

    def take(call, body):
        time, signature = (part.split("=")[1] for part in call.headers["Marquee-Signature"].split(","))
        if signature == hmac.new(SECRET.encode(), f"{time}.".encode() + body, hashlib.sha256).hexdigest():
            events.append(json.loads(body))
        return 204, b""

    with serving(take) as url, harness.running_cluster(
            directory, 3, f"billing: {{provider: test, event_urls: '{url}/in', event_secret_file: {secret_file(directory, 'events', SECRET)}}}\n") as cluster:
        load_schemas()
        token = sign_up(1, EMAIL)[1]["access_token"]
        reaches_streams(cluster, token)
        support_helps(cluster)
        wait_until(lambda: events and events[-1]["type"] == "refund.succeeded", 60, "the other system has heard all")
        firsts = list(dict.fromkeys(event["sequence"] for event in events))
        expect(firsts == list(range(1, len(firsts) + 1)), firsts)
        expect(ask(2, "POST", "/account/erasure", {"password": PASSWORD}, token)[0] == 204, "she cannot leave")
        expect("sums to GBP 0.00" in audit_at_rest(cluster), "the ledger does not sum to zero")
        parts_add_up(cluster)
        row = f"WHERE user_id = {events[0]['account']} AND kind = 'entry' AND n = 2"
        cqlsh(1, "-e", f"DELETE FROM marquee_strong.billing {row} IF EXISTS")
        found = cluster.run("billing", "audit", "--node", address(2))
        expect(found.returncode == 1 and "DISCREPANCY" in found.stdout, found)


def parts_add_up(cluster):
    def read(*words):
        return json.loads(cluster.marquee("billing", *words, "--json", "--node", address(1)))

    parts = [("--part", f"{number}/2", "--parallel", str(3 * number)) for number in (1, 2)]
    expect(sorted(read("audit", *part)["accounts"] for part in parts) == [0, 1], "the parts overlap")
    statement = ("statement", "2020-01-01", "2100-01-01")
    whole = read(*statement)["accounts"]
    expect(whole and [line for part in parts for line in read(*statement, *part)["accounts"]] == whole, whole)
    refused = cluster.run("billing", "audit", "--part", "3/2", "--node", address(1))
    expect(refused.returncode == 64 and "--part must be K/N" in refused.stderr, refused)


def reaches_streams(cluster, token):
    host = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"][0]["host_id"]
    cqlsh(1, "-e", f"CONSISTENCY ALL; INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'a/m.mpd', 'a/m.m3u8', {{'{host}'}})")
    wish = {"video_id": "film", "profile_id": ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"], "device": {"type": "web"}}
    customer = Customer(token, 2)

    def play():
        return f"/streams/{ask(3, 'POST', '/playback/manifest', wish, token)[1]['playback_session_id']}"

    expect(ask(3, "POST", "/playback/manifest", wish, token)[0] == 402, "she plays without a plan")
    customer.give_card()
    customer.choose("standard")
    stream = play()
    customer.choose("premium")
    expect(ask(1, "PUT", stream, token=token)[1].get("is_plan_larger"), "her stream does not hear of the upgrade")
    stream = play()
    customer.choose("basic")
    expect(ask(1, "PUT", stream, token=token)[0] == 200, "what she has paid for ends early")
    cluster.marquee("billing", "skip", EMAIL, 31, "--node", address(1), "--secret-file", cluster.directory / "token-secret")
    wait_until(lambda: ask(1, "PUT", stream, token=token)[1].get("type", "").endswith("plan-changed"), 30, "her stream ends with its plan")
    stream = play()
    customer.do("PUT", "/subscription/ending", {"when": "now"})
    expect(ask(1, "PUT", stream, token=token)[0] == 402, "her stream outlasts her subscription")


def support_helps(cluster):
    sam, kim = (cluster.hire(name, "support", PASSWORD) for name in ("sam", "kim"))

    def says(token, command, *words):
        done = cluster.run("billing", command, EMAIL, *words, "--node", address(3), token=token)
        return done.stdout + done.stderr

    for token, words, answer in [
        (sam, ["refund", 1, "11.00", "--reason", "x"], "At most GBP 10.99 can be refunded"), (sam, ["refund", 1, "1,5", "--reason", "x"], "AMOUNT must be"),
        (sam, ["credit", "15", "--reason", "an outage"], "done"), (sam, ["refund", 1, "--reason", "charged in error"], "needs another staff member to run"),
        (sam, ["approve", 2], "A second person must approve"), (kim, ["approve", 2], "refund of GBP 10.99 of payment 1: done"),
        (kim, ["show"], "staff:sam  staff:kim"), (kim, ["why"], "GBP 15.99 less GBP 10.99"),
    ]:
        said = says(token, *words)
        expect(answer in said, f"{words}: {said}")
    statement = cluster.marquee("billing", "statement", "2020-01-01", "2100-01-01", "--node", address(1))
    expect("goodwill" in statement and statement.splitlines()[-1].split() == ["sum", *["GBP", "0.00"] * 3], statement)
