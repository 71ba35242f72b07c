"""A Stripe account with a past, as an operator meets it after the move."""

import datetime
import json

import harness
import stateful_stripe
from cluster import address, load_schemas


def test_an_earlier_chargeback_holds_the_card_although_another_event_fails(directory):
    with (
        stateful_stripe.running(directory) as stripe,
        harness.running_cluster(directory, 1, stripe.configuration) as cluster,
    ):
        operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        load_schemas()
        stateful_stripe.publish_prices(cluster)
        card = {"id": "pm_old", "card": stateful_stripe.CARD}
        customer = stripe.add("customers", id="cus_old", invoice_settings={"default_payment_method": card})["id"]
        stripe.add("charges", customer=customer, payment_method=card["id"], disputed=True)
        stripe.add("disputes", status="lost", reason="fraudulent", amount=799, currency="eur")
        paid_until = datetime.date.today() + datetime.timedelta(days=3)
        file = directory / "customers.csv"
        file.write_text(
            f"email,country,plan,paid_until,stripe_customer\nben@example.org,DE,basic,{paid_until},{customer}\n"
        )
        cluster.marquee("customers", "import", file, *operator)
        user_id = cluster.marquee("account", "show", "ben@example.org", *operator).split()[0]
        stateful_stripe.make_renewal_due(user_id)

        stripe.add("events", type="charge.dispute.created", data={"object": {"id": "dp_unknown"}})
        stripe.add("events", type="checkout.session.completed", data={"object": {"metadata": {"account": user_id}}})
        audit = cluster.run("billing", "audit", *operator)
        assert audit.returncode == 1 and "could not apply" in audit.stdout

        def kinds():
            listed = json.loads(cluster.marquee("billing", "differences", "--json", *operator))["differences"]
            return {difference["kind"] for difference in listed}

        assert kinds() == {"earlier_dispute", "unread_event"}
        assert stripe.charges(user_id) == []
