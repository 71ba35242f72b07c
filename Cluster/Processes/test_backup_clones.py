"""A staging clone leaves its original's backups alone, and a cluster with a new secret adopts its own."""

import shutil

import backups
import harness
import pytest
from cluster import address, cqlsh, wait_until
from test_accounts import PASSWORD, ask, sign_up


@pytest.mark.slow
def test_a_clone_changes_no_target_and_a_new_secret_needs_adopting(directory):
    target, manual = directory / "target", directory / "manual"
    with harness.running_cluster(directory, 1, f"backup: {{target: {target}}}\n") as cluster:
        cluster.marquee("schema", "apply", *backups.words(cluster)[1:])
        token = sign_up(1, "ada@example.org")[1]["access_token"]
        for folder in (target, manual):
            backups.run(cluster, "create", "--to", folder)
        cluster.stop(1)
        file = shutil.copytree(cluster.directory, directory / "staging/cluster") / "node-1/marquee.yaml"
        file.write_text(file.read_text().replace(address(1), address(2)))
        cluster.start(1)

        with harness.running_cluster(directory / "staging") as clone:
            wait_until(lambda: "adopt" in clone.marquee("status", "--node", address(2)), 90, "the clone knows itself")
            for command in (("create", "--to", target), ("prune", "--from", manual)):
                assert "another copy" in " ".join(clone.run(*backups.words(clone, *command, node=2)).stderr.split())
            assert ask(2, "POST", "/account/erasure", {"password": PASSWORD}, token)[0] == 204
            clone.stop(1)
            file.write_text(file.read_text().replace(str(target), f"{target}-staging"))
            clone.start(1)
            waiting = "SELECT target FROM marquee.backup_erasures"
            wait_until(lambda: "(0 rows)" in cqlsh(2, "-e", waiting), 120, "the clone drops the erasure")
        assert list(directory.glob("*/erasures")) == []

        cluster.stop(1)
        (cluster.directory / "cluster-secret").write_text("s" * 64)
        cluster.start(1)
        assert "secret has changed" in backups.refusal(cluster, "create", "--to", manual)
        adopted = backups.run(cluster, "adopt", target)
        assert str(manual) in adopted["notes"][0]
        wait_until(backups.restorable, 90, "the new history has a base backup")
        assert {window["history"] for window in backups.run(cluster, "list")["windows"]} == {"0", adopted["history"]}
