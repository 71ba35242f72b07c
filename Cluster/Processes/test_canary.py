"""Nodes probe themselves, leave next to nothing behind, and say what fails."""
import json

import steady_inserts
from cluster import address, expect, request, wait_until
from harness import running_cluster

PROBES = ["write", "read", "conditional_write", "home", "manifest"]


def admin(path):
    return json.loads(request("GET", f"http://{address(1)}:10000{path}")[2])


def probes():
    return {probe["name"]: probe for probe in admin("/canary")["probes"] if probe["name"] in PROBES}


def test_the_canary_spends_its_budget_without_a_quorum(directory):
    with running_cluster(directory, 3, "canary: true\n") as cluster:
        cluster.marquee("schema", "apply", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        driver, session = steady_inserts.connect([address(1)], "QUORUM")
        try:
            node = session.execute("SELECT host_id FROM system.local").one().host_id
            session.execute("INSERT INTO marquee.videos (video_id, title) VALUES ('film', 'A film')")
            session.execute(
                "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'a.mpd', 'a.m3u8', %s)", [{str(node)}])
            wait_until(
                lambda: all(probe["state"] == "ok" and probe["count"] - probe["failures"] >= 2 for probe in probes().values()),
                30, "each probe succeeds twice")
            decisions = list(session.execute("SELECT refusal FROM marquee.playback_decisions WHERE user_id = %s", [node]))
            expect([row.refusal for row in decisions] == [None], f"its manifests leave {decisions}")
        finally:
            driver.shutdown()
        cluster.kill(2)
        cluster.kill(3)
        wait_until(
            lambda: {name for name, probe in probes().items() if probe["state"] != "ok"} == {"conditional_write", "manifest"},
            30, "what is strong fails, and what is available does not")
        left = cluster.metrics(1)['marquee_canary_error_budget_left{probe="manifest"}']
        expect(left < 259, f"the budget is {left}")
        done = cluster.run("canary", "--node", address(1))
        expect(done.returncode == 1 and "fails: 503" in done.stdout, f"{done}")
