"""Customers on a real node: their import and export, their emails, and a change of email address."""

import csv
import datetime
import email
import email.policy
import json
import re
from contextlib import contextmanager

import billing
import harness
import pages
import pytest
from browser import browser
from cluster import address, load_schemas, request, wait_until
from customers import operate
from test_accounts import ask
from test_console import ADMIN, PASSWORD
from test_desk import open_desk, photograph
from test_pages import SCREENSHOTS, has_no_faults, look

NAME = 'Kino "Grün" <b>'
LAST_DAY = datetime.date.today() + datetime.timedelta(days=20)
TABLE = f"""E-Mail;Country;Language;Plan;Paid until;Stripe customer ID;Status
emmy@example.org;de;de;Standard;{LAST_DAY:%d.%m.%Y};cus_emmy;active
mary@example.org;GB;;basic;{LAST_DAY:%d.%m.%Y};cus_mary;canceled
"""


@contextmanager
def service(directory):
    mail = f"mail: {{url: 'file:{directory}', from: tv@example.org, site: '{pages.SITE}'}}\n"
    with harness.running_cluster(directory, 1, billing.CONFIGURATION + mail) as cluster:
        load_schemas()
        operate(cluster, "brand", "set", "--name", NAME)
        (directory / "customers.csv").write_text(TABLE)
        yield cluster


def received(directory, recipient, subject):
    def find():
        for file in directory.glob("*.eml"):
            message = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
            if message["To"] == recipient and subject in message["Subject"]:
                return message
        return None

    return wait_until(find, 60, f"{recipient} has an email about {subject!r}")


def link(message):
    return re.search(r'href="(.*?)"', message.get_body(["html"]).get_content())[1]


def test_an_imported_subscriber_signs_in_and_cancels_in_german(directory):
    with service(directory) as cluster:

        def report(*words):
            return json.loads(operate(cluster, *words, "--json"))

        file = directory / "customers.csv"
        assert report("customers", "import", file, "--dry-run")["subscriptions"] == 2
        assert not report("customers", "list")["customers"]
        assert report("customers", "import", file, "--invite")["invited"] == 2
        file.write_text(operate(cluster, "customers", "export"))
        rows = csv.DictReader(file.read_text("utf-8-sig").splitlines())
        assert {(row["stripe_customer"], row["status"], row["paid_until"]) for row in rows} == {
            ("cus_emmy", "active", str(LAST_DAY)),
            ("cus_mary", "ending", str(LAST_DAY)),
        }
        again = report("customers", "import", file, "--invite")
        assert [again[name] for name in ("created", "existing", "subscriptions", "invited")] == [0, 2, 0, 0]

        invitation = received(directory, "emmy@example.org", f"Dein Konto bei {NAME} ist bereit")
        assert invitation["From"].addresses[0].display_name == NAME
        ask(1, "PUT", "/password/forgotten", {"code": link(invitation).split("#")[1], "new_password": PASSWORD})
        session = ask(1, "POST", "/sessions", {"email": "emmy@example.org", "password": PASSWORD})[1]
        billing.Customer(session["access_token"]).do("PUT", "/subscription/ending", {"when": "period_end"})
        notice = received(directory, "emmy@example.org", "gekündigt").get_body(["plain"]).get_content()
        assert str(LAST_DAY) in notice and "Marquee" not in notice
        assert not report("billing", "show", "emmy@example.org")["payments"]

        (directory / "terms.md").write_text("Be kind.")
        report("legal", "publish", "terms", directory / "terms.md")
        ask(1, "POST", "/accounts", {"email": "ada@example.org", "password": PASSWORD, "accepted": {"terms": 1}})
        assert report("customers", "list", "ada")["customers"][0]["accepted"] == {"terms": 1}
        assert report("account", "email", "ada@example.org", "a+b@example.org")["email"] == "a+b@example.org"
        report("account", "keep-email", "ada@example.org")
        assert "pending_email" not in report("account", "show", "ada@example.org")
        trail = request("GET", f"{ADMIN}/audit", token=cluster.hire("olga", "operator", PASSWORD))[2]
        assert b"changeCustomerEmail" in trail and b"example.org" not in trail


def test_a_later_export_charges_nobody_twice_or_after_leaving(directory):
    with service(directory) as cluster:

        def imported(*rows):
            file = directory / "customers.csv"
            file.write_text("\n".join(["email,plan,paid_until,stripe_customer,status", *rows]))
            connection = ("--node", address(1), "--secret-file", cluster.directory / "token-secret")
            words = ("customers", "import", file, "--country", "DE", "--json")
            return json.loads(cluster.marquee(*words, *connection, check=False))

        imported(*(f"{name}@example.org,basic,{LAST_DAY},cus_{name},active" for name in ("ada", "emmy", "mary")))
        later = imported(
            f"lovelace@example.org,basic,{LAST_DAY},cus_ada,active",
            "emmy@example.org,,,cus_emmy,cancelled",
            f"mary@example.org,basic,{LAST_DAY},cus_mary,refunded",
        )
        listed = json.loads(operate(cluster, "customers", "list", "--json"))["customers"]
        assert sorted((one["stripe_customer"], one["status"]) for one in listed) == [
            ("cus_ada", "active"),
            ("cus_emmy", "ending"),
            ("cus_mary", "ending"),
        ]
        assert later["refused"] == 1 and "twice" in later["problems"][0]["message"]


@pytest.mark.slow
def test_the_desk_imports_customers_and_a_viewer_changes_the_email_address(directory):
    with service(directory) as cluster, browser() as device:
        cluster.hire("olga", "operator,support", PASSWORD)
        (directory / "customers.csv").write_text(f"{TABLE}<b>nobody;GB;;;;;\ngold@example.org;GB;;gold;{LAST_DAY};;\n")
        open_desk(device, "olga", "/customer-import", ADMIN)
        device.attach("Choose a file", directory / "customers.csv")
        device.sees("2 new accounts, 0 existing accounts, 2 subscriptions, 2 refused rows")
        photograph(device, "customer-import", 1400)
        device.click("button", "Import 2 customers")
        device.click("link", "Go to the customers")
        device.click("button", "Export CSV")
        device.sees("2 customers exported")
        photograph(device, "customers")
        device.click("link", "mary@example.org")
        device.click("button", "Change email address")
        device.type("New email address", "somerville@example.org")
        device.click("button", "Change in 48 hours")
        device.sees("Changes to somerville@example.org")
        photograph(device, "email-change")
        has_no_faults(device)
        device.open(link(received(directory, "mary@example.org", "about to change")))
        device.click("button", "Keep my email address")
        device.sees("The change is cancelled")

        ask(1, "POST", "/accounts", {"email": "ada@example.org", "password": pages.PASSWORD})
        device.open(f"{pages.SITE}/account")
        pages.sign_in(device)
        device.click("button", "Change email")
        device.type("New email address", "lovelace@example.org")
        device.type("Account password", pages.PASSWORD)
        device.click("button", "Send the link")
        device.sees("Waiting for your confirmation")
        look(device, "email-change", [(390, 844), (1280, 800)], is_live=True)
        message = received(directory, "lovelace@example.org", "Confirm")
        (directory / "email.html").write_text(message.get_body(["html"]).get_content())
        device.open((directory / "email.html").as_uri())
        for width in (390, 1280):
            device.resize(width, 600)
            device.screenshot(SCREENSHOTS / f"email-{width}.jpg")
        device.click("link", "Confirm email address")
        device.click("button", "Confirm email address")
        device.sees("sign in with your new email address")
        device.screenshot(SCREENSHOTS / "email-confirmed.jpg")
        assert "lovelace@example.org" in operate(cluster, "customers", "list")
