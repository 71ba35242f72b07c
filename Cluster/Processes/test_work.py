"""One list shows a node's work, and a paused job stays paused on every node."""

import json

from cluster import address, wait_until
from harness import running_cluster


def test_work_is_listed_and_a_pause_survives_a_restart(directory):
    with running_cluster(directory, nodes=2) as cluster:

        def run(*words, node=1):
            return cluster.run(*words, "--node", address(node), "--secret-file", cluster.directory / "token-secret")

        def work(node):
            return {item["name"]: item for item in json.loads(run("work", "list", "--json", node=node).stdout)["jobs"]}

        assert work(1)["upgrade_schema"]["kind"] == "background"
        assert run("schema", "apply").returncode == 0
        assert run("repair", "marquee", "users").returncode == 0
        (repair,) = [item for item in work(1).values() if item["kind"] == "repair"]
        assert repair["state"] == "done" and repair["done"] == repair["total"] > 0

        refused = run("work", "pause", "follow_sign_outs")
        assert refused.returncode == 2 and "recount_plays" in refused.stderr
        assert run("work", "pause", "recount_plays").returncode == 0
        assert "recount_plays is paused" in run("doctor").stdout
        assert cluster.metrics(1)["marquee_background_jobs_paused"] == 1
        cluster.stop(2)
        cluster.start(2)
        # A job with a longer interval has had its turn.
        wait_until(lambda: "last_success_ms" in work(2)["read_request_filters"], 60, "the node's jobs run")
        assert work(2)["recount_plays"]["state"] == "paused" and "last_success_ms" not in work(2)["recount_plays"]

        assert run("work", "resume", "recount_plays").returncode == 0
        wait_until(lambda: "last_success_ms" in work(2)["recount_plays"], 60, "the job runs again")
