"""The two promises, without building old releases: their data keeps opening, and their names keep working."""

import email
import re

import data_formats
import harness
import pytest
import released_names
from api_calls import operate
from cluster import ROOT, cqlsh, wait_until
from data_formats import ADA, GRACE, PROFILE
from recorded_cluster import expect_playback, expect_whole, opened, restored
from test_accounts import PASSWORD, ask


def test_no_released_name_is_missing(directory):
    missing = released_names.recorded() - released_names.current(directory)
    assert sorted(missing) == [], "these names were released and must keep working"


def test_the_released_names_are_in_the_last_manual():
    manual = released_names.Manual()
    assert sorted(name for name in released_names.recorded() if not manual.shows(name)) == []


def sign_in(email_address, password=PASSWORD):
    return ask(2, "POST", "/sessions", {"email": email_address, "password": password})


def test_format_1_opens_and_its_users_become_accounts(directory):
    with opened(directory, 1) as (cluster, expected):
        expect_whole(cluster, expected, 1)
        # Knowing an address gives neither its user nor a second one.
        assert ask(1, "POST", "/accounts", {"email": "ada@example.org", "password": PASSWORD})[0] == 409
        assert sign_in("ada@example.org")[0] == 403

        assert ask(1, "POST", "/password/letters", {"email": "ada@example.org"})[0] == 204
        code = wait_until(lambda: reset_code(directory / "mail"), 30, "the reset email is written")
        reset = {"code": code, "new_password": PASSWORD}
        assert [ask(1, "PUT", "/password/forgotten", reset)[0] for _ in range(2)] == [204, 403]
        device = sign_in("ada@example.org")[1]
        assert device["user_id"] == ADA
        profiles = ask(3, "GET", "/profiles", token=device["access_token"])[1]["profiles"]
        assert [profile["profile_id"] for profile in profiles] == [PROFILE]

        first = {"password": "none", "new_password": PASSWORD}
        assert [ask(1, "PUT", "/password", first, cluster.token(GRACE))[0] for _ in range(2)] == [204, 403]
        assert sign_in("grace@example.org")[1]["user_id"] == GRACE


def reset_code(folder):
    for file in folder.iterdir():
        text = email.message_from_bytes(file.read_bytes()).get_payload(decode=True).decode()
        if found := re.search(r"^[\w.-]{100,}", text, re.MULTILINE):
            return found[0]
    return None


def test_format_2_opens(directory):
    with opened(directory, 2) as (cluster, expected):
        expect_whole(cluster, expected, 2)
        assert "access_token" in sign_in(data_formats.ACCOUNT["email"], data_formats.ACCOUNT["password"])[1]
        wait_until(
            lambda: len(list(cluster.directory.glob("node-*/data/FORMAT"))) == 3, 20, "all nodes record their format"
        )


def test_format_3_opens_with_its_indexes_counters_and_snapshot(directory):
    with opened(directory, 3) as (cluster, expected):
        expect_whole(cluster, expected, 3)
        assert "access_token" in sign_in(data_formats.ACCOUNT["email"], data_formats.ACCOUNT["password"])[1]
        operate(cluster, "snapshot", "restore", data_formats.SNAPSHOT, "shop.people", "--as", "earlier")
        data_formats.execute("UPDATE shop.totals SET n = n + 1 WHERE k = 'plays'")
        data_formats.execute("UPDATE shop.people SET city = 'new', age = 99 WHERE id = 2")
        wanted = {
            "SELECT * FROM shop.earlier": expected["snapshot"],
            "SELECT n FROM shop.totals": [{"n": "11"}],
            "SELECT id FROM shop.people WHERE age = 99": [{"id": "2"}],
            "SELECT id FROM shop.people_by_city WHERE city = 'new'": [{"id": "2"}],
        }
        assert data_formats.read_rows(wanted) == wanted


def test_a_backup_of_format_3_restores(directory):
    with restored(directory, 3) as (cluster, _):
        wait_until(lambda: sign_in(*data_formats.ACCOUNT.values())[0] < 300, 30, "the restored account signs in")
        expect_playback(cluster)


@pytest.mark.slow
def test_the_recipe_of_format_1_still_encodes(directory):
    with harness.running_cluster(directory) as cluster:
        cqlsh(1, "-f", ROOT / "Cluster" / "schema" / "marquee.cql")
        data_formats.make_clip(directory / "source.mp4")
        operate(cluster, "encode", directory / "source.mp4", "--title", "A trailer", "--video-id", "80100172")
        assert ask(1, "POST", "/accounts", {"email": "ada@example.org", "password": PASSWORD})[0] == 201
        # A job that cannot work says so, in the log and in its metrics.
        failures = 'marquee_background_job_failures_total{name="read_request_filters"}'
        assert cluster.metrics(1)[failures] == 0
        assert "a background job failed" not in cluster.log_tail(1, 1000)
        cqlsh(
            1, "-e", "DROP TABLE marquee.request_filters; CREATE TABLE marquee.request_filters (other int PRIMARY KEY)"
        )
        wait_until(lambda: cluster.metrics(1)[failures] > 0, 30, "the job's failure is counted")
        assert "job=read_request_filters" in cluster.log_tail(1)
