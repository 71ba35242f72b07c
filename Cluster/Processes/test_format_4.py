"""What the release of data format 4 wrote for its viewers and operators still works: in place, and from its backup."""

import billing
import pytest
from api_calls import call, operate
from cluster import wait_until
from recorded_cluster import expect_whole, opened, wait_for_schema
from service_checks import customer, expect_late_tracks, expect_series, expect_services, expect_store, restored_services
from service_data import EPISODES, SUBSCRIBER, playback_request


def test_format_4_opens_with_its_series_customers_vectors_and_snapshot(directory):
    with opened(directory, 4) as (cluster, expected):
        expect_whole(cluster, expected, 4)
        expect_services(cluster, expected)
        expect_store(cluster, expected)


@pytest.mark.slow
def test_the_tracks_of_format_4_can_be_changed(directory):
    with opened(directory, 4) as (cluster, expected):
        expect_whole(cluster, expected, 4)
        token = expect_services(cluster, expected)
        (directory / "french.srt").write_text("1\n00:00:00,500 --> 00:00:01,500\nBonsoir\n")
        operate(cluster, "track", "add", EPISODES[1], "fr", directory / "french.srt")

        def manifest_with_french():
            manifest = call("POST", "playback/manifest", playback_request(expected["subscriber"]["profile"]), token)
            return len(manifest["available_tracks"]["subtitles"]) == 2 and manifest

        expect_late_tracks(wait_until(manifest_with_french, 30, "the new subtitles are offered"))


def test_a_backup_of_format_4_restores(directory):
    with restored_services(directory, 4) as (cluster, expected):
        expect_services(cluster, expected)


@pytest.mark.slow
def test_subscriptions_of_format_4_renew_or_end_and_its_downloads_expire(directory):
    with opened(directory, 4, days_later=35) as (cluster, expected):
        wait_for_schema(cluster)
        token = call("POST", "sessions", SUBSCRIBER)["access_token"]

        def invoices():
            return call("GET", "billing/documents", token=token)["documents"]

        wait_until(lambda: len(invoices()) == 2, 90, "the saved card pays the renewal")
        assert [invoice["total"] for invoice in invoices()] == [699, 699]
        wait_until(lambda: customer(cluster, "mary")["status"] == "cancelled", 90, "the cancelled plan ends")
        assert customer(cluster, "emmy")["status"] == "active"
        assert call("GET", "downloads", token=token)["downloads"] == []
        expect_series(expected["subscriber"], token)
        assert "no discrepancies" in billing.audit_at_rest(cluster)
