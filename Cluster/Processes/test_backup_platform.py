"""The whole platform is restored onto new machines."""

import json
import re
import shutil
from urllib.parse import urljoin

import backups
import harness
import pytest
import stateful_stripe
from billing import Customer, audit_at_rest
from cluster import address, cqlsh, load_schemas, request, wait_until
from test_accounts import PASSWORD, ask, sign_up
from test_media_store import expect_whole, folder, short_clip
from titles import Title

POSITION_MS = 1_234


def sign_in(email):
    return ask(1, "POST", "/sessions", {"email": email, "password": PASSWORD})


@pytest.mark.slow
def test_viewers_resume_nobody_pays_twice_and_erased_accounts_stay_erased(directory):
    target = directory / "target"
    with stateful_stripe.running(directory) as stripe:
        with harness.running_cluster(directory / "old", 1, stripe.configuration) as cluster:
            load_schemas()
            stateful_stripe.publish_prices(cluster)
            Title(cluster, short_clip(directory), "film").ended("published")
            ada, bob = (sign_up(1, f"{name}@example.org")[1] for name in ("ada", "bob"))
            customer = Customer(ada["access_token"])
            stateful_stripe.subscribe(customer)
            profile = ask(1, "GET", "/profiles", token=ada["access_token"])[1]["profiles"][0]["profile_id"]
            watching = {"video_id": "film", "profile_id": profile}
            saved = ask(1, "PUT", "/playback/position", watching | {"position_ms": POSITION_MS}, ada["access_token"])
            assert saved[0] < 300
            audit_at_rest(cluster)
            stateful_stripe.make_renewal_due(ada["user_id"])
            assert backups.run(cluster, "create", "--to", target)["backups"][0]["media_files"] > 0

            customer.do("POST", "/refresh")
            charges = stripe.charges(ada["user_id"])
            assert len(charges) == 2
            stripe.forget_idempotency_keys()
            assert ask(1, "POST", "/account/erasure", {"password": PASSWORD}, bob["access_token"])[0] == 204
            wait_until(lambda: list(target.glob("erasures/*/*-account-*")), 60, "the target has the erasure")
            copying = ("restore", "--from", target, "--table", "marquee.users", "--as")
            assert "marquee.users_restored" in backups.refusal(cluster, *copying, "copy")
            backups.run(cluster, *copying, "users_restored")
            copied = cqlsh(1, "-e", "SELECT email FROM marquee.users_restored")
            assert "ada@" in copied and "bob@" not in copied
        shutil.rmtree(directory / "old")

        with harness.running_cluster(directory / "new", 3, stripe.configuration) as cluster:
            result = backups.run(cluster, "restore", "--from", target)
            assert result["erasures"] == 1 and result["newest_erasure_ms"] >= result["at_ms"]
            assert any("billing resume" in note for note in result["notes"])
            assert sign_in("bob@example.org")[0] in (401, 403)
            assert "bob@" not in cqlsh(1, "-e", "CONSISTENCY ALL; SELECT email FROM marquee.users")

            token = sign_in("ada@example.org")[1]["access_token"]
            status, manifest = ask(2, "POST", "/playback/manifest", watching | {"device": {"type": "web"}}, token)
            assert status == 200 and manifest["bookmarks"]["resume_position_ms"] == POSITION_MS
            assert len({len(list(folder(cluster, node).glob("media/[0-9a-f]*"))) for node in (1, 2, 3)}) == 1
            names = re.findall("<BaseURL>(.*?)<", request("GET", manifest["manifests"]["dash"])[2].decode())
            assert names
            expect_whole(urljoin(manifest["manifests"]["dash"], name) for name in names)

            customer = Customer(token)
            assert customer.ask("PUT", "/subscription", {"plan": "premium"})[0] == 503
            resumed = json.loads(cluster.marquee("billing", "resume", "--json", *backups.words(cluster)[1:]))
            assert resumed["recorded_charges"] == 1
            customer.do("POST", "/refresh")
            assert "no discrepancies" in cluster.marquee("billing", "audit", "--node", address(1))
            assert stripe.charges(ada["user_id"]) == charges
