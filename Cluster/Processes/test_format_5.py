"""What release 0.5.0 wrote into format-5.tar.xz still works: in place, at the newest level, and from its backup."""

import pytest
import releases
from api_calls import API, call, operate, report
from billing import Customer
from cassandra.auth import PlainTextAuthProvider
from cluster import MARQUEE, Cluster, address, request, wait_until
from recorded_cluster import expect_frames, expect_whole, opened
from release_5_data import (
    BUYER,
    BUYER_DETAILS,
    DELETED,
    ENCRYPTED,
    GUEST,
    NEW_EMAIL,
    PREFERENCES,
    PROMOTION,
    ROLE,
    WEEKLY,
    checksums,
    emails,
    intros,
)
from service_checks import expect_billing, expect_recorded, expect_services, expect_store, restored_services
from service_data import EPISODE_FRAMES, EPISODES, SERIES, playback_request
from strict_load import session


def test_format_5_opens_whole_and_does_the_work_that_was_left(directory):
    # A download's URLs last a day.
    with opened(directory, 5, days_later=0) as (cluster, expected):
        expect_whole(cluster, expected, 5)
        assert report(cluster, "upgrade", "status")["level"] == 5
        expect_frames(expected["release_5"]["download"], EPISODE_FRAMES[EPISODES[0]])
        expect_services(cluster, expected)
        expect_release_5(cluster, expected["release_5"])
        expect_store(cluster, expected)
        assert wait_until(lambda: emails(directory / "mail", BUYER["email"]), 60, "the former address is told")


@pytest.mark.slow
def test_format_5_works_at_the_newest_level(directory):
    with opened(directory, 5) as (cluster, expected):
        assert report(cluster, "upgrade", "hold", "--hours", 48, "--node", address(2))["level"] == 5
        wait_until(lambda: "in 48 h" in operate(cluster, "upgrade", "status"), 20, "node 1 hears of the hold")
        cluster.stop(3)
        refused = cluster.run("upgrade", "finalize", "--secret-file", cluster.directory / "token-secret")
        assert refused.returncode != 0 and f"{address(3)} is down" in refused.stderr
        assert [file.read_bytes()[:2] for file in cluster.directory.glob("node-*/data/FORMAT")] == [b"5\n"] * 3
        cluster.start(3)
        cluster.wait_for_views((1, 2, 3), up=(1, 2, 3))
        assert report(cluster, "upgrade", "finalize")["level"] == releases.of(MARQUEE).level
        expect_whole(cluster, expected, 5)
        expect_services(cluster, expected)
        expect_release_5(cluster, expected["release_5"])
        expect_store(cluster, expected)
        assert report(cluster, "rekey", "--without-tiers")["rekeyed"] == [ENCRYPTED]
        assert checksums(cluster) == expected["release_5"]["checksums"]


def test_a_role_of_format_5_keeps_its_service_level(directory):
    file = directory / "credentials"
    Cluster(directory).marquee("credentials", "set", "cassandra", "--file", file, typed=ROLE["password"] + "\n")
    with (
        opened(directory, 5, authenticator="PasswordAuthenticator", credentials_file=str(file)),
        session(auth_provider=PlainTextAuthProvider("cassandra", ROLE["password"])) as cql,
    ):
        assert list(cql.execute("LIST EFFECTIVE SERVICE LEVEL OF analyst"))[-1] == ("shares", "reports", "250")


def test_a_backup_of_format_5_restores(directory):
    with restored_services(directory, 5) as (cluster, expected):
        expect_services(cluster, expected)
        expect_release_5(cluster, expected["release_5"])


def expect_release_5(cluster, recorded):
    assert checksums(cluster) == recorded["checksums"]
    expect_recorded(report(cluster, "title", "episodes", WEEKLY), recorded["episodes"])
    assert wait_until(lambda: intros(cluster), 60, "the queued detection is done") == ["accepted", "dismissed"]
    assert DELETED not in operate(cluster, "export")
    operate(cluster, "title", "undelete", DELETED)
    wait_until(lambda: "It can be brought back." in operate(cluster, "export"), 30, "the title is back")

    token = call("POST", "sessions/refresh", {"refresh_token": recorded["refresh_token"]})["access_token"]
    assert call("GET", "account", token=token)["email"] == NEW_EMAIL
    expect_viewing(recorded["profile"], token)
    expect_customers(recorded, token)


def expect_viewing(profile, token):
    expect_recorded(call("GET", f"preferences?profile_id={profile}", token=token), PREFERENCES)
    episodes = call("GET", f"titles/{SERIES}?profile_id={profile}", token=token)["episodes"]
    assert [episode["is_watched"] for episode in episodes] == [False, True]
    assert [start["video_id"] for start in call("GET", "account/data", token=token)["outage_starts"]] == EPISODES[:1]
    manifest = call("POST", "playback/manifest", playback_request(profile, episode_id=EPISODES[1]), token)
    assert manifest["selected_tracks"]["audio"]["language"] == "de"


def expect_customers(recorded, token):
    buyer = Customer(token)
    expect_recorded(buyer.do("GET", "/details"), BUYER_DETAILS)
    expect_recorded(buyer.do("GET", "/documents"), recorded["invoices"])
    expect_billing(buyer.do("GET", ""), recorded["subscription"])

    guest = call("POST", "sessions", GUEST)["access_token"]
    account = call("GET", "account", token=guest)
    assert account["plan_name"] == "Club" and account["email_bounce"]
    late = {"email": "late@example.org", "password": GUEST["password"], "country": "DE"}
    customer = Customer(call("POST", "accounts", late)["access_token"])
    customer.give_card()
    status, _, text = request(
        "PUT", f"{API}/billing/subscription", {"plan_id": "club", "code": PROMOTION}, customer.token
    )
    assert 400 <= status < 500 and b"code" in text, "the promotion is used up"
