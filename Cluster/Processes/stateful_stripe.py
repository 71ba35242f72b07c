"""A stand-in for Stripe that keeps its state in the test's process, and so outlives a cluster. Every card pays."""

import json
import re
import threading
import time
import urllib.parse
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from billing import Customer
from cluster import ROOT, Cluster, address, cqlsh
from stub_server import secret_file, serving

Object = dict[str, Any]
CARD = {"brand": "visa", "last4": "4242", "exp_year": 2099, "exp_month": 1}


class Stripe:
    def __init__(self) -> None:
        # The `billing` section for a cluster that uses this Stripe.
        self.configuration = ""
        self._objects: dict[str, Object] = {}
        self.request_count = 0
        # By kind, and by kind and customer; the oldest first.
        self._lists: dict[tuple[str, str], list[Object]] = {}
        self._answers: dict[str, bytes] = {}
        self._lock = threading.Lock()

    def charges(self, user_id: str) -> list[int]:
        """The amounts that an account was charged, oldest first."""
        with self._lock:
            paid = [intent for intent in self._all("payment_intents") if intent["status"] == "succeeded"]
        return [intent["amount"] for intent in paid if intent["metadata"]["reference"].startswith(user_id)]

    def add(self, kind: str, **fields: Any) -> Object:
        """An object that Marquee did not make."""
        with self._lock:
            made = self._create(kind, {"customer": fields["customer"]} if "customer" in fields else {})
            made |= fields
            self._objects[made["id"]] = made
            return made

    def forget_idempotency_keys(self) -> None:
        """As Stripe does after 24 hours."""
        with self._lock:
            self._answers.clear()

    def answer(self, call: BaseHTTPRequestHandler, body: bytes) -> tuple[int, bytes]:
        url = urllib.parse.urlparse(call.path)
        fields = dict(urllib.parse.parse_qsl(url.query or body.decode()))
        key = call.headers.get("Idempotency-Key")
        with self._lock:
            self.request_count += 1
            if key in self._answers:
                return 200, self._answers[key]
            found = self._perform(call.command, url.path.removeprefix("/v1/").replace("checkout/", ""), fields)
            if found is None:
                return 404, b'{"error": {"type": "invalid_request_error", "code": "resource_missing"}}'
            text = json.dumps(found).encode()
            if key:
                self._answers[key] = text
            return 200, text

    def _all(self, kind: str, customer: str = "") -> list[Object]:
        return self._lists.setdefault((kind, customer), [])

    def _perform(self, method: str, path: str, fields: dict[str, str]) -> Object | None:
        kind, *rest = path.split("/")
        if not rest:
            return self._create(kind, fields) if method == "POST" else self._list(kind, fields)
        found = self._objects.get(rest[0])
        if found and rest[1:] and found["status"] == "requires_confirmation":
            found["status"] = {"confirm": "succeeded", "cancel": "canceled"}[rest[1]]
        if found and "metadata[marquee_last_invoice]" in fields:
            found["metadata"]["marquee_last_invoice"] = fields["metadata[marquee_last_invoice]"]
        if found and method == "DELETE":
            found["deleted"] = True
        return found

    def _create(self, kind: str, fields: dict[str, str]) -> Object:
        number = len(self._objects)
        made: Object = {"id": f"{kind}_{number}", "created": int(time.time())}
        made |= {name: fields[name] for name in ("customer", "currency", "payment_intent", "email") if name in fields}
        made["metadata"] = {name[9:-1]: value for name, value in fields.items() if name.startswith("metadata[")}
        if "amount" in fields:
            made["amount"] = int(fields["amount"])
        if kind == "sessions":
            setup = {"payment_method": {"id": f"pm_{number}", "card": CARD}}
            made |= {"status": "complete", "url": "https://checkout.example", "setup_intent": setup}
        elif kind == "payment_intents":
            method = {"id": fields["payment_method"], "card": CARD}
            made |= {"status": "requires_confirmation", "payment_method": method}
        elif kind == "refunds":
            made |= {"status": "succeeded", "currency": self._objects[fields["payment_intent"]]["currency"]}
        self._objects[made["id"]] = made
        for customer in {"", fields.get("customer", "")}:
            self._all(kind, customer).append(made)
        return made

    def _list(self, kind: str, fields: dict[str, str]) -> Object:
        since = int(fields.get("created[gte]", 0))
        found = [one for one in reversed(self._all(kind, fields.get("customer", ""))) if one["created"] >= since]
        for name in fields.keys() & {"payment_intent", "email"}:
            found = [one for one in found if one.get(name) == fields[name]]
        if "starting_after" in fields:
            found = found[[one["id"] for one in found].index(fields["starting_after"]) + 1 :]
        limit = int(fields["limit"])
        return {"data": found[:limit], "has_more": len(found) > limit}


@contextmanager
def running(directory: Path) -> Iterator[Stripe]:
    stripe = Stripe()
    key = secret_file(directory, "stripe-key", "sk_test_0123456789")
    secret = secret_file(directory, "stripe-webhook-secret", "whsec_0123456789abcdef")
    with serving(stripe.answer) as url:
        files = f"key_file: {key}, webhook_secret_file: {secret}"
        stripe.configuration = f"billing: {{provider: stripe, url: '{url}', {files}}}\n"
        yield stripe


def publish_prices(cluster: Cluster) -> None:
    operator = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
    cluster.marquee("billing", "prices", ROOT / "Cluster" / "schema" / "prices.json", *operator)


def subscribe(customer: Customer) -> None:
    customer.do("POST", "/card-setups", {})
    customer.choose("basic")


def make_renewal_due(user_id: str) -> None:
    """Moves an account's calendar 32 days ahead. The schedule is not told: `POST /refresh` makes the renewal."""
    row = f"WHERE user_id = {user_id} AND kind = 'account' AND n = 0"
    body = re.findall("{.*}", cqlsh(1, "-e", f"SELECT body FROM marquee_strong.billing {row}"))[0]
    moved = json.loads(body)
    moved["days_ahead"] += 32
    cqlsh(1, "-e", f"UPDATE marquee_strong.billing SET body = $${json.dumps(moved)}$$ {row} IF EXISTS")
