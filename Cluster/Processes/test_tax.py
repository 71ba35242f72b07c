"""A quarter's tax report equals the sum of its exported invoices and credit notes, as this file computes it."""

import csv
import datetime
import io
import json
from collections import Counter
from decimal import Decimal

import harness
import pytest
from billing import CONFIGURATION, Customer, audit_at_rest
from cluster import address, load_schemas
from test_accounts import PASSWORD, ask

UNITS = {"EUR": 100, "USD": 100, "JPY": 1, "KWD": 1000}


@pytest.mark.slow
def test_the_tax_report_equals_the_export(directory):
    with harness.running_cluster(directory, 1, CONFIGURATION) as cluster:
        operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        load_schemas()
        for country in ("DE", "FR", "US", "JP", "KW"):
            email = f"{country}@example.org"
            account = {"email": email, "password": PASSWORD, "country": country}
            customer = Customer(ask(1, "POST", "/accounts", account)[1]["access_token"])
            customer.give_card()
            customer.do("PUT", "/details", {"name": "=1+1", "address": 'Rue "A", 1'})
            customer.choose("basic")
            for month in range(4):
                cluster.marquee("billing", "skip", email, 33, *operator)
                customer.choose("premium")
                if month == 1:
                    cluster.marquee("billing", "refund", email, 1, "1", "--reason", "test", *operator)
        audit_at_rest(cluster)
        first, until = (str(datetime.date.today() + datetime.timedelta(days)) for days in (20, 111))
        report = json.loads(cluster.marquee("billing", "tax", first, until, "--json", *operator))["lines"]
        export = cluster.marquee("billing", "invoices", first, until, *operator)
    rows = list(csv.DictReader(io.StringIO(export.lstrip("\ufeff"))))
    summed, reported = Counter(), Counter()
    for row in rows:
        assert first <= row["date"] < until and Decimal(row["net"]) + Decimal(row["tax"]) == Decimal(row["total"])
        assert (row["buyer_name"], row["buyer_address"]) == ("'=1+1", 'Rue "A", 1')
        key = row["seller"], row["country"], row["currency"], 100 * Decimal(row["tax_percent"])
        summed[key, row["type"] + "s"] += 1
        for name in ("net", "tax"):
            summed[key, name] += Decimal(row[name]) * UNITS[row["currency"]]
    for line in report:
        for name in ("invoices", "credit_notes", "net", "tax"):
            reported[(line["seller"], line["country"], line["currency"], line["basis_points"]), name] = line[name]
    assert summed == reported
    assert len({row["number"] for row in rows}) == len(rows) >= 20
    assert sum(bool(row["corrects"]) and Decimal(row["total"]) < 0 for row in rows) == 5
    print(f"{len(rows)} documents in {len(report)} lines")
