"""A restored cluster keeps later revocations, and writes to its original's target only once it has adopted it."""

import json
import time

import backups
import harness
from cassandra.auth import PlainTextAuthProvider
from cluster import wait_until
from strict_load import session
from test_accounts import PASSWORD, ask, sign_up
from test_security import password_lines, set_password

ADMINISTRATOR = ("cassandra", "first of them all")
NEW_PASSWORD = "another long phrase"
ADD_STAFF = "INSERT INTO marquee_strong.staff (team, name, version, password, roles)"


def signs_in(email, password):
    return ask(1, "POST", "/sessions", {"email": email, "password": password})[0] == 201


def roles():
    with session(auth_provider=PlainTextAuthProvider(*ADMINISTRATOR)) as opened:
        return [row.role for row in opened.execute("LIST ROLES")]


def test_revocations_stay_unless_undone_and_erasures_wait_for_the_adoption(directory):
    target, credentials = directory / "target", directory / "credentials"
    set_password(credentials, *ADMINISTRATOR)
    configuration = password_lines(credentials) + "authorizer: CassandraAuthorizer\n"

    def command(cluster, *words):
        done = cluster.run(*words, *backups.words(cluster)[1:])
        return " ".join((done.stdout + done.stderr).split())

    with harness.running_cluster(directory / "old", 1, configuration) as cluster:
        command(cluster, "schema", "apply")
        ada = sign_up(1, "ada@example.org")[1]
        with session(auth_provider=PlainTextAuthProvider(*ADMINISTRATOR)) as opened:
            opened.execute("CREATE ROLE app")
            opened.execute("ALTER TABLE marquee_strong.staff WITH gc_grace_seconds = 0")
            for name in ("eve", "fay"):
                opened.execute(f"{ADD_STAFF} VALUES ('all', '{name}', uuid(), 'hash', {{'support'}}) USING TIMESTAMP 1")
            second = backups.run(cluster, "create", "--to", target)["backups"][0]["at_ms"] // 1000
            opened.execute("DROP ROLE app")
            # As with a purged tombstone, only the row's absence shows that it was deleted later.
            opened.execute("DELETE FROM marquee_strong.staff USING TIMESTAMP 2 WHERE team = 'all' AND name = 'eve'")
            wait_until(lambda: time.time() > second + 2, 10, "the next backup begins later")
        change = {"password": PASSWORD, "new_password": NEW_PASSWORD}
        assert ask(1, "PUT", "/password", change, ada["access_token"])[0] == 204
        backups.run(cluster, "create", "--to", target)
    restore = ("restore", "--from", target, "--at", backups.time_text(second))

    with harness.running_cluster(directory / "undone", 1, configuration) as cluster:
        assert "Erasures cannot be undone" in backups.refusal(cluster, *restore, "--undo", "erasures")
        printed = command(cluster, "backup", *restore, "--undo", "passwords,roles")
        assert f"Undid later password changes: account {ada['user_id']}" in printed
        assert not signs_in("ada@example.org", PASSWORD) and not signs_in("ada@example.org", NEW_PASSWORD)
        assert "app" in roles()

        # Only this copy knows of its erasure.
        backups.run(cluster, "forget", target)
        command(cluster, "account", "erase", "ada@example.org")
        backups.run(cluster, "restore", "--from", target, "--table", "marquee.profiles", "--as", "trial")
        with session(auth_provider=PlainTextAuthProvider(*ADMINISTRATOR)) as opened:
            assert not list(opened.execute("SELECT * FROM marquee.trial"))

    with harness.running_cluster(directory / "new", 1, configuration) as cluster:
        printed = command(cluster, "backup", *restore)
        assert "Kept later revocations of CQL roles: app (dropped)" in printed and f"backup adopt {target}" in printed
        assert not signs_in("ada@example.org", PASSWORD) and signs_in("ada@example.org", NEW_PASSWORD)
        assert "app" not in roles()
        members = json.loads(command(cluster, "staff", "list", "--json"))["members"]
        assert [member["name"] for member in members] == ["fay"]

        command(cluster, "account", "erase", "ada@example.org")
        assert "its erasures wait" in command(cluster, "doctor")
        assert "backup adopt" in backups.refusal(cluster, "prune", "--from", target, "--keep", "0s")
        assert not list(target.glob("erasures/*/*"))
        backups.run(cluster, "adopt", target)
        wait_until(lambda: list(target.glob(f"erasures/*/*-account-{ada['user_id']}")), 30, "the erasure is sent")
        assert "its erasures wait" not in command(cluster, "doctor")
        assert backups.run(cluster, "create", "--to", target)["backups"][0]["history"] != "0"
