"""Journeys through the routes for accounts, devices and billing."""

import re

from account_client import PASSWORD
from api_client import Answer, Call
from cluster import wait_until
from route_inputs import COMING, Journey, Subscriber

DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code"
NEW_PASSWORD = "another long phrase"


def cookie(answer: Answer) -> dict[str, str]:
    return {"Cookie": answer.headers["Set-Cookie"].partition(";")[0]}


def account(viewer: Subscriber) -> Journey:
    yield Call("GET", "account")
    yield Call("PUT", "account/country", {"country": "GB"})
    yield Call("PUT", "account/language", {"language": "en"})
    yield Call("GET", "account/data", is_once=True, proof=viewer.email)
    yield Call("POST", "account/confirmation-emails")
    yield Call("PUT", "account/address", {"code": viewer.emailed_code("address", viewer.email)})


def news(viewer: Subscriber) -> Journey:
    profile = f"?profile_id={viewer.profile_id}"
    yield Call("PUT", "account/news", {"wants_news": True})
    yield Call("GET", "account/news")
    yield Call("PUT", f"reminders/{COMING}{profile}")
    yield Call("GET", f"reminders{profile}", proof=COMING)
    yield Call("DELETE", f"reminders/{COMING}{profile}")
    viewer.send(Call("PUT", "account/news", {"wants_news": False}))


def profiles(viewer: Subscriber) -> Journey:
    profile_id = (yield Call("POST", "profiles", {"name": "Byron"}))["profile_id"]
    yield Call("GET", "profiles")
    yield Call("PUT", f"profiles/{profile_id}", {"name": "Annabella"})
    yield Call("DELETE", f"profiles/{profile_id}", case="an unused one")


def devices(viewer: Subscriber) -> Journey:
    yield Call("GET", "sessions")
    viewer.use((yield Call("POST", "sessions/refresh", {"refresh_token": viewer.refresh_token})))
    codes = yield Call("POST", "oauth/device_authorization", {"device": "Television"}, is_form=True)
    yield Call("GET", f"device-codes/{codes['user_code']}")
    yield Call("PUT", f"device-codes/{codes['user_code']}", {"is_approved": True})
    grant = {"grant_type": DEVICE_GRANT, "device_code": codes["device_code"]}
    session_id = (yield Call("POST", "oauth/token", grant, is_form=True))["session_id"]
    yield Call("PUT", f"sessions/{session_id}", {"device": "Living room"})
    yield Call("DELETE", f"sessions/{session_id}")
    codes = yield Call("POST", "browser/device-codes", {"device": "Television"})
    viewer.send(Call("PUT", f"device-codes/{codes['user_code']}", {"is_approved": True}))
    session = yield Call("POST", "browser/device-sessions", {"device_code": codes["device_code"]})
    session = yield Call("POST", "browser/refresh", {}, headers=cookie(session))
    yield Call("DELETE", "browser/sessions", headers=cookie(session))


def invoices(viewer: Subscriber) -> Journey:
    yield Call("GET", "billing")
    yield Call("PUT", "billing/details", {"name": "Ada Lovelace"})
    yield Call("GET", "billing/details")
    documents = yield Call("GET", "billing/documents", proof="/receipts/")
    receipt = re.findall(r"/receipts/[^/]+", documents.text)[0]
    yield Call("GET", f"{receipt}/html", case="HTML")
    yield Call("GET", f"{receipt}/pdf", case="PDF")


def subscription(viewer: Subscriber) -> Journey:
    yield Call("PUT", "billing/subscription/pause", {"months": 1})
    yield Call("PUT", "billing/subscription", {"plan": "premium"}, case="ending a pause")
    yield Call("PUT", "billing/subscription/ending", {"when": "period_end"})
    viewer.send(Call("PUT", "billing/subscription/ending", {"when": "never"}))
    yield Call("POST", "cancellation-links", {"email": viewer.email})
    page = f"/cancel/{viewer.emailed_code('cancel', viewer.email)}"
    yield Call("GET", page)
    yield Call("POST", page, {}, is_form=True)
    yield Call("POST", f"{page}/reason", {"reason": "price"}, is_form=True)
    yield Call("PUT", "billing/subscription/cancellation-reason", {"reason": "other", "comment": "Moving abroad"})
    viewer.send(Call("PUT", "billing/subscription/ending", {"when": "never"}))


def payments(viewer: Subscriber) -> Journey:
    viewer.give_card("lapsing")
    viewer.service.operate("billing", "skip", viewer.user_id, 31)
    viewer.send(Call("POST", "billing/refresh"))
    page = (yield Call("POST", "billing/card-setups", {}))["url"]
    wait_until(lambda: viewer.send(Call("GET", "billing"))["is_unpaid"], 60, "the renewal is declined")
    viewer.send(Call("POST", f"{page}/good"))
    yield Call("POST", "billing/refresh")
    yield Call("POST", "billing/payments", {})
    yield Call("POST", "billing/gifts", {"code": viewer.service.operate("billing", "gift", "5.00", "GBP").strip()})


def joining(viewer: Subscriber) -> Journey:
    newcomer = Subscriber(viewer.number + 1000, viewer.service, viewer.size)
    yield newcomer.sign_up("browser/accounts")
    newcomer.email = f"new{newcomer.email}"
    newcomer.use((yield newcomer.sign_up()))
    own = {"Authorization": f"Bearer {newcomer.token}"}
    newcomer.give_card("guarded")
    newcomer.send(Call("PUT", "billing/subscription", {"plan": "premium"}))
    yield Call("DELETE", "billing/payments", headers=own)
    newcomer.give_card("good")
    yield Call("PUT", "billing/subscription", {"plan": "premium"}, headers=own, case="the first", proof='"active"')
    yield Call("POST", "billing/subscription/withdrawal", headers=own)


def pins(viewer: Subscriber) -> Journey:
    profile = f"profiles/{viewer.profile_id}"
    yield Call("PUT", f"{profile}/pin", {"pin": "1234", "password": PASSWORD})
    yield Call("POST", f"{profile}/unlock", {"pin": "1234"})
    yield Call("DELETE", f"{profile}/unlock")
    viewer.send(Call("PUT", f"{profile}/pin", {"password": PASSWORD}))


def email_changes(viewer: Subscriber) -> Journey:
    viewer.service.operate("account", "email", viewer.email, f"support{viewer.email}")
    yield Call("PUT", "account/email-change/refusal", {"code": viewer.emailed_code("keep-email", viewer.email)})
    yield Call("PUT", "account/email-change", {"email": f"other{viewer.email}", "password": PASSWORD})
    yield Call("DELETE", "account/email-change")
    viewer.email = f"changed{viewer.email}"
    viewer.send(Call("PUT", "account/email-change", viewer.credentials))
    yield Call("PUT", "account/email-change/confirmation", {"code": viewer.emailed_code("new-email", viewer.email)})


def passwords(viewer: Subscriber) -> Journey:
    session = yield Call("POST", "browser/sessions", viewer.credentials)
    viewer.send(Call("DELETE", "browser/sessions", headers=cookie(session)))
    yield Call("DELETE", "sessions")
    viewer.use((yield Call("POST", "sessions", viewer.credentials)))
    yield Call("PUT", "password", {"password": PASSWORD, "new_password": NEW_PASSWORD})
    yield Call("POST", "password/letters", {"email": viewer.email})
    code = viewer.emailed_code("password", viewer.email)
    yield Call("PUT", "password/forgotten", {"code": code, "new_password": PASSWORD})
    viewer.use(viewer.send(Call("POST", "sessions", viewer.credentials)))


def erasure(_: Subscriber) -> Journey:
    yield Call("POST", "account/erasure", {"password": PASSWORD})


JOURNEYS = [account, news, profiles, devices, invoices, subscription, payments]
# These hash passwords, so fewer viewers take them. They come last, since they end sessions and accounts.
SLOW_JOURNEYS = [joining, pins, email_changes, passwords, erasure]
