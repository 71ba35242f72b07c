"""What the release of data format 4 wrote for its viewers and operators still works: in place, and from its backup."""

import itertools
import json
import re
from array import array
from urllib.parse import urljoin

import billing
import data_formats
import pytest
import releases
from api_calls import API, call, operate, report
from cluster import MARQUEE, request, wait_until
from recorded_cluster import expect_frames, expect_playback, expect_whole, opened, restored, wait_for_schema
from service_data import CUE, DUB_HERTZ, EPISODE_FRAMES, EPISODES, PIN, POSITION_MS, SUBSCRIBER, playback_request
from titles import ffmpeg


def test_format_4_opens_with_its_series_customers_vectors_and_snapshot(directory):
    with opened(directory, 4) as (cluster, expected):
        expect_whole(cluster, expected, 4)
        assert report(cluster, "upgrade", "status")["level"] == 4
        expect_services(cluster, expected)
        expect_store(cluster, expected)


@pytest.mark.slow
def test_format_4_works_at_the_newest_level_and_its_tracks_can_be_changed(directory):
    with opened(directory, 4) as (cluster, expected):
        cluster.wait_for_views((1, 2, 3), up=(1, 2, 3))
        assert report(cluster, "upgrade", "finalize")["level"] == releases.of(MARQUEE).level
        expect_whole(cluster, expected, 4)
        token = expect_services(cluster, expected)
        expect_store(cluster, expected)
        (directory / "french.srt").write_text("1\n00:00:00,500 --> 00:00:01,500\nBonsoir\n")
        operate(cluster, "track", "add", EPISODES[1], "fr", directory / "french.srt")

        def manifest_with_french():
            manifest = call("POST", "playback/manifest", playback_request(expected["subscriber"]["profile"]), token)
            return len(manifest["available_tracks"]["subtitles"]) == 2 and manifest

        expect_late_tracks(wait_until(manifest_with_french, 30, "the new subtitles are offered"))


def test_a_backup_of_format_4_restores(directory):
    with restored(directory, 4, billing.CONFIGURATION) as (cluster, expected):
        wait_until(lambda: request("POST", f"{API}/sessions", SUBSCRIBER)[0] < 300, 30, "the subscriber signs in")
        wait_for_schema(cluster)
        operate(cluster, "billing", "resume")
        expect_playback(cluster)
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


def customer(cluster, name):
    (found,) = report(cluster, "customers", "list", f"{name}@example.org")["customers"]
    return found


def expect_recorded(found, recorded, path=""):
    """Later releases may add fields. URLs are signed anew for each response."""
    if isinstance(recorded, dict):
        for name, value in recorded.items():
            if not name.endswith("_url"):
                expect_recorded(found[name], value, f"{path}/{name}")
    elif isinstance(recorded, list):
        assert len(found) == len(recorded), path
        for index, value in enumerate(recorded):
            expect_recorded(found[index], value, f"{path}/{index}")
    else:
        assert found == recorded, path


def expect_services(cluster, expected):
    """Returns an access token of the subscriber's device, which is still signed in."""
    subscriber = expected["subscriber"]
    token = call("POST", "sessions/refresh", {"refresh_token": subscriber["refresh_token"]})["access_token"]
    expect_series(subscriber, token)
    expect_downloads(subscriber, token)
    expect_subscription(subscriber, token)
    expect_pin(subscriber)
    expect_customers(cluster, expected)
    expect_recorded(json.loads(operate(cluster, "billing", "prices")), expected["price_book"])
    assert "no discrepancies" in billing.audit_at_rest(cluster)
    return token


def expect_resumed(profile, token, episode):
    manifest = call("POST", "playback/manifest", playback_request(profile), token)
    assert manifest["episode"]["episode_id"] == episode
    assert manifest["bookmarks"]["resume_position_ms"] == POSITION_MS
    expect_frames(manifest, EPISODE_FRAMES[episode])
    return manifest


def expect_series(subscriber, token):
    query = f"?profile_id={subscriber['profile']}"
    expect_recorded(call("GET", f"history{query}", token=token), subscriber["history"])
    row = call("GET", f"home/rows/continue_watching{query}", token=token)
    assert [video["episode_id"] for video in row["videos"]] == [EPISODES[1]]
    expect_late_tracks(expect_resumed(subscriber["profile"], token, EPISODES[1]))


def expect_late_tracks(manifest):
    def text(url):
        return request("GET", url)[2].decode()

    def german(kind):
        master = manifest["manifests"]["hls"]
        return urljoin(master, re.search(rf'TYPE={kind}.*LANGUAGE="de".*URI="([^"]+)"', text(master))[1])

    assert [track["language"] for track in manifest["available_tracks"]["audio"]] == ["en", "de"]
    second = array("h", ffmpeg("-i", german("AUDIO"), "-ss", 1, "-t", 1, "-ac", 1, "-f", "s16le", "-")[0])
    assert sum(a < 0 <= b for a, b in itertools.pairwise(second)) == pytest.approx(DUB_HERTZ, abs=5)
    playlist = german("SUBTITLES")
    assert CUE in text(urljoin(playlist, re.search(r"(?m)^[^#\n].*", text(playlist))[0]))


def expect_downloads(subscriber, token):
    expect_recorded(call("GET", "downloads", token=token), subscriber["downloads"])
    third = playback_request(subscriber["profile"], video_id=data_formats.VIDEO)
    assert request("POST", f"{API}/downloads", third, token)[0] == 409, "the plan allows two downloads"
    download = subscriber["downloads"]["downloads"][0]
    renewed = call("PUT", f"downloads/{download['download_id']}", {"profile_id": subscriber["profile"]}, token)
    assert renewed["download_id"] == download["download_id"]
    assert renewed["expires_at_ms"] > download["expires_at_ms"]
    expect_frames(renewed, EPISODE_FRAMES[download["video_id"]])


def expect_subscription(subscriber, token):
    account = call("GET", "account", token=token)
    assert (account["plan_name"], account["max_streams"]) == ("Club", 3)
    found = call("GET", "billing", token=token)
    assert {offer["plan_id"]: offer["price"] for offer in found["offers"]} == {"club": 699, "season": 6900}
    # The cost of changing plans depends on the day.
    expect_recorded(found, {name: value for name, value in subscriber["billing"].items() if name != "offers"})
    invoices = call("GET", "billing/documents", token=token)
    expect_recorded(invoices, subscriber["billing/documents"])
    assert b"Alder Films GmbH" in request("GET", urljoin(API, invoices["documents"][0]["html_url"]))[2]


def expect_pin(subscriber):
    token = call("POST", "sessions", SUBSCRIBER | {"device": "television"})["access_token"]
    expect_recorded(call("GET", "profiles", token=token), subscriber["profiles"])
    profile = subscriber["locked_profile"]
    status, _, problem = request("POST", f"{API}/playback/manifest", playback_request(profile), token)
    assert status == 403 and json.loads(problem)["type"].endswith("pin")
    assert request("POST", f"{API}/profiles/{profile}/unlock", {"pin": "0000"}, token)[0] == 403
    unlocked = call("POST", f"profiles/{profile}/unlock", {"pin": PIN}, token)["access_token"]
    assert expect_resumed(profile, unlocked, EPISODES[0])["next_episode"]["episode_id"] == EPISODES[1]


def expect_customers(cluster, expected):
    def by_email(customers):
        return sorted(customers, key=lambda one: one["email"])

    expect_recorded(by_email(report(cluster, "customers", "list")["customers"]), by_email(expected["customers"]))
    file = cluster.directory.parent / "customers.csv"
    file.write_text(expected["imported_csv"])
    again = report(cluster, "customers", "import", file)
    assert [again[name] for name in ("created", "existing", "subscriptions", "refused")] == [0, 2, 0, 0]


def expect_store(cluster, expected):
    """The snapshot restores with its indexes, and the recorded indexes, view and counter take new writes."""
    for table in ("people", "films"):
        operate(cluster, "snapshot", "restore", data_formats.SNAPSHOT, f"shop.{table}", "--as", f"earlier_{table}")
    data_formats.execute(
        "UPDATE shop.totals SET n = n + 1 WHERE k = 'plays'",
        "UPDATE shop.people SET city = 'new', age = 99 WHERE id = 2",
        "INSERT INTO shop.films (id, embedding) VALUES (99, [4.2, 1, 0])",
    )
    wanted = {
        "SELECT * FROM shop.earlier_people": expected["snapshot"],
        "SELECT n FROM shop.totals": [{"n": "11"}],
        "SELECT id FROM shop.people WHERE age = 99": [{"id": "2"}],
        "SELECT id FROM shop.people_by_city WHERE city = 'new'": [{"id": "2"}],
        data_formats.NEAREST: [{"id": "99"}, {"id": "0"}, {"id": "5"}],
        data_formats.NEAREST.replace("films", "earlier_films"): [{"id": "0"}, {"id": "5"}, {"id": "3"}],
    }
    assert data_formats.read_rows(wanted) == wanted
