"""Ordering, cancelling and withdrawing in a browser, and what support does about them in the desk."""

import json
import re

import harness
import pages
import pytest
from billing import CONFIGURATION, Customer
from browser import browser
from cluster import load_schemas
from customers import operate
from test_accounts import ask
from test_console import ADMIN, PASSWORD
from test_customers import received
from test_desk import finds, open_desk, photograph
from test_pages import has_no_faults, module
from test_television import shoot

EMAIL = "ada@example.org"
MARKET = {"currency": "USD", "zone": "UTC", "seller": "INV", "prices": {"club": 1000}}
MARKET |= {"trial_days": 7, "approval_above": 5000}
PRICES = {
    "from": "now",
    "plans": [{"id": "club", "name": "<b>Club</b>", "interval": "month", "tier": "standard"}],
    "sellers": {"INV": {"name": "Alder Films", "address": "1 Alder Street, Albany", "tax_id": "1"}},
    "markets": [
        MARKET | {"countries": ["US"]},
        MARKET | {"countries": ["US-NY"], "tax": {"name": "Sales tax", "basis_points": 800, "is_included": False}},
    ],
}


@pytest.mark.slow
def test_a_viewer_orders_and_leaves_and_support_steps_in(directory):
    mail = f"mail: {{url: 'file:{directory}', from: tv@example.org, site: '{pages.SITE}'}}\n"
    with harness.running_cluster(directory, 1, CONFIGURATION + mail) as cluster, browser() as device:
        load_schemas()
        (directory / "prices.json").write_text(json.dumps(PRICES))
        operate(cluster, "billing", "prices", directory / "prices.json")
        cluster.hire("sam", "support", PASSWORD)
        account = {"email": EMAIL, "password": pages.PASSWORD, "country": "US"}
        customer = Customer(ask(1, "POST", "/accounts", account)[1]["access_token"])
        customer.give_card()
        orders_a_trial(device)
        assert customer.do("GET", "/details") == {"name": "Ada & Co", "region": "NY"}
        cancels_by_email(device, directory)
        assert customer.do("GET", "")["is_ending"]
        withdraws(device)
        customer.do("PUT", "/subscription", {"plan_id": "club"})
        support_refunds_and_grants(device)
        device.open(f"{pages.SITE}/membership")
        device.sees("This plan is a gift")
        device.click("link", "Keep my plan")
        device.click("button", "Order with obligation to pay")
        device.sees("Your next payment is on")
        cancels_and_says_why(device, cluster)
        has_no_faults(device)


def orders_a_trial(device):
    device.open(f"{pages.SITE}/membership?plan=club")
    device.find("link", "Cancel a subscription")
    pages.sign_in(device)
    device.type("State or province code…", "ny")
    device.click("button", "Continue")
    device.sees("then $10.80 a month")
    device.sees("withdraw there within 14 days")
    device.click("button", "Order with obligation to pay")
    device.sees("Your free trial runs until")
    device.click("button", "Edit Invoice details")
    device.type("Name or company", "Ada & Co")
    device.click("button", "Save")
    device.sees("Saved")
    has_no_faults(device)


def cancels_by_email(device, directory):
    # With the service worker, which answers a failed page with the app.
    device.run(module("app-cache") + ".then(({cacheApp}) => cacheApp())")
    device.run("navigator.serviceWorker.ready.then(() => true)")
    device.open(f"{pages.SITE}/cancel/expired")
    device.click("link", "The link is invalid…")
    device.type("Email", EMAIL)
    device.click("button", "Send the link")
    device.sees("the link is on its way")
    text = received(directory, EMAIL, "Cancel your").get_body(["plain"]).get_content()
    device.open(re.search(r"http\S+", text)[0])
    device.click("button", "Cancel the subscription")
    device.sees("subscription is cancelled")
    device.click("radio", "It costs too much")
    shoot(device, "cancellation-question")
    device.click("button", "Send")
    device.sees("Thank you for telling us")


def cancels_and_says_why(device, cluster):
    device.click("button", "Cancel membership")
    device.click("button", "Yes, cancel")
    device.click("radio", "Something else")
    device.type("Anything else?…", "<b>Moving</b> abroad")
    shoot(device, "cancellation-reason")
    device.click("button", "Send")
    device.sees("Thank you for telling us")
    cluster.hire("olga", "operator", PASSWORD)
    device.open(f"{ADMIN}/desk")
    device.click("button", "Sign out")
    open_desk(device, "olga", "/reports?of=cancellations", site=ADMIN)
    device.sees("<b>Moving</b> abroad")
    photograph(device, "cancellations")
    device.click("link", "Retention")
    device.sees("Retention by the month")
    photograph(device, "retention")


def withdraws(device):
    device.open(f"{pages.SITE}/membership")
    device.click("button", "Withdraw from contract here")
    device.click("button", "Confirm withdrawal")
    device.find("heading", "Choose your plan")
    assert not device.all("button", "Withdraw from contract here")


def support_refunds_and_grants(desk):
    def confirm(action, verb):
        desk.click("button", action)
        desk.type("Reason", "The customer asked")
        desk.click("button", verb)

    open_desk(desk, "sam", site=ADMIN)
    finds(desk, EMAIL, "Next charge: USD 10.80 for <b>Club</b>")
    confirm("Cancel subscription", "Yes, cancel")
    confirm("Resume subscription", "Resume")
    desk.sees("Next charge")
    confirm("Refund payment 1", "Refund")
    desk.sees("Cancel the subscription too?")
    desk.choose("When", "Now")
    desk.click("button", "Yes, cancel")
    confirm("Grant a plan", "Grant")
    desk.sees("Granted by support")
    has_no_faults(desk)
