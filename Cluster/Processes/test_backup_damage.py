"""Targets that are damaged, foreign or mistyped give a clear error, and harm nothing."""

import shutil
import subprocess

import backups
import harness
from cluster import wait_until
from command_line import private_file
from strict_load import make_table, session


def objects(target, folder):
    return sorted(file for file in (target / folder).rglob("*") if file.is_file())


def test_bad_targets_and_requests_are_refused(directory):
    target, key = directory / "target", private_file(directory / "key", "a" * 32 + "\n")
    with harness.running_cluster(directory, 1, f"backup: {{key_file: {key}}}\n") as cluster:
        with session() as opened:
            make_table(opened)
            opened.execute("INSERT INTO t.kv (k, v) VALUES (1, 'one')")

        def refused(words, *command):
            assert words in backups.refusal(cluster, *command)

        (directory / "linked").mkdir()
        target.symlink_to("linked")
        killed = backups.start(cluster, "create", "--to", target)
        wait_until(lambda: objects(target, "data"), 60, "the backup has uploaded rows")
        cluster.kill(1)
        killed.kill()
        killed.communicate()
        # The same key, as another editor saves it.
        key.write_bytes(b"\xef\xbb\xbf" + b"a" * 32 + b"\t\r\n")
        cluster.start(1)
        assert backups.run(cluster, "list", "--from", target)["backups"] == []
        refused("no complete backup", "restore", "--from", target, "--table", "t.kv", "--as", "copy")
        backups.run(cluster, "create", "--to", target)

        refused("overwrites nothing", "restore", "--from", target)
        refused("overwrites nothing", "restore", "--from", target, "--table", "t.kv")
        refused("has a table t.none", "restore", "--from", target, "--table", "t.none")
        refused("with its zone", "restore", "--from", target, "--at", "2027-01-31 14:05")
        refused("a real time", "restore", "--from", target, "--at", "2027-02-30T00:00:00Z")
        (directory / "used" / "tmp").mkdir(parents=True)
        refused("choose a new or empty folder", "create", "--to", directory / "used")
        refused("is not a folder", "create", "--to", key)
        refused("check the name", "list", "--from", directory / "none")
        refused("s3_credentials_file", "create", "--to", "s3://bucket")
        for mistyped in ("https://example.org/bucket", "s3:/bucket", "s3//bucket", "~/backups"):
            refused("s3://BUCKET/FOLDER", "create", "--to", mistyped)
        refused("Name a target", "create")

        assert backups.run(cluster, "prune", "--from", target, "--keep", "0s")["removed_backups"] == []
        first, second = objects(target, "data")
        whole = first.read_bytes()
        for damaged in (whole[:-1], whole[:20] + bytes([whole[20] ^ 1]) + whole[21:], second.read_bytes(), None):
            first.unlink()
            if damaged is not None:
                first.write_bytes(damaged)
            words = f"{first.name} is missing" if damaged is None else f"{first.name} is truncated or altered"
            report = backups.refusal(cluster, "verify", "--from", target)
            assert words in report and "cannot be restored whole" in report
            refused(words, "restore", "--from", target, "--table", "t.kv", "--as", "copy")
        first.write_bytes(whole)
        shutil.move(target, directory / "moved")
        backups.run(cluster, "restore", "--from", directory / "moved", "--table", "t.kv", "--as", "copy")
        with session() as opened:
            assert sorted(row.name for row in opened.execute("DESCRIBE TABLES") if row.keyspace_name == "t") == [
                "copy",
                "kv",
            ]
            assert opened.execute("SELECT v FROM t.copy").one().v == "one"
            merging = ("restore", "--from", directory / "moved", "--table", "t.kv", "--merge")
            refused("not both", *merging, "--as", "copy")
            opened.execute("DROP TABLE t.kv")
            opened.execute("CREATE TABLE t.kv (k int PRIMARY KEY, a int)")
            refused("lacks columns", *merging)
            opened.execute("ALTER TABLE t.kv ADD v text")
            opened.execute("INSERT INTO t.kv (k, a) VALUES (1, 7)")
            backups.run(cluster, *merging)
            assert tuple(opened.execute("SELECT a, v FROM t.kv").one()) == (7, "one")

        cluster.stop(1)
        key.write_text("b" * 32)
        cluster.start(1)
        refused("is not the one", "list", "--from", directory / "moved")


def test_a_target_that_systemd_would_delete_is_refused(directory):
    private, mounted = directory / "systemd-private-0a1b-marquee.service-Xy/tmp", directory / "tmp"
    for folder in (private, mounted):
        folder.mkdir(parents=True)
    (directory / "link").symlink_to(mounted)
    # As PrivateTmp= does.
    if subprocess.run(["mount", "--bind", private, mounted]).returncode != 0:
        raise harness.Skipped("only root can mount a folder")
    try:
        with harness.running_cluster(directory) as cluster:
            with session() as opened:
                make_table(opened)
            for target in (mounted / "backups", directory / "link/new/backups"):
                assert "systemd deletes when the node stops" in backups.refusal(cluster, "create", "--to", target)
            assert list(private.iterdir()) == []
            backups.run(cluster, "create", "--to", directory / "tmp-beside")
    finally:
        subprocess.run(["umount", mounted], check=True)
