"""Viewers are served, and nobody is charged early, while nodes are unwell or the quorum is lost."""

import copy
import json
import os
import signal
import subprocess
import time
from http.client import HTTPConnection

import billing
import fake_clock
import firewall
import fleet
import pytest
import viewers
from account_client import PASSWORD, ask, sign_up
from api_calls import operate
from cluster import address, cqlsh, request, wait_until
from harness import running_cluster

EMAIL = "ada@example.org"


def says(cluster, command, text, node=1):
    return text in " ".join(cluster.marquee(command, "--node", address(node), check=False).split())


def probe(node, path):
    return request("GET", f"http://{address(node)}:8080{path}")[0]


class Device:
    def __init__(self, cluster):
        fleet.Fleet(cluster, 1).publish({"film": [1000]})
        self.tokens = sign_up(1, EMAIL)[1]
        profile = self.ask("GET", "/profiles")[1]["profiles"][0]["profile_id"]
        self.names = {"video_id": "film", "profile_id": profile}
        self.start = {**self.names, "device": {"type": "web"}}

    def ask(self, method, path, body=None, node=1):
        return ask(node, method, path, body, self.tokens["access_token"])

    def play(self):
        status, self.manifest = self.ask("POST", "/playback/manifest", self.start)
        assert status == 200, self.manifest

    def heartbeat(self, node=1, **more):
        body = {**self.names, "playback_session_id": self.manifest["playback_session_id"], **more}
        return self.ask("PUT", "/playback/heartbeat", body, node)

    def refresh(self, node=1):
        status, self.tokens = ask(node, "POST", "/sessions/refresh", {"refresh_token": self.tokens["refresh_token"]})
        assert status == 200, self.tokens


def test_a_film_plays_on_from_a_node_and_an_edge_without_a_quorum(directory):
    with running_cluster(directory, 3, "limits: {media_pass_s: 5}\n") as cluster:
        device = Device(cluster)
        device.play()
        (url,) = fleet.media_urls(device.manifest)
        urls = [url, fleet.at(f"http://{fleet.edge_address('edge-1')}:{fleet.PORT}", url)]
        cluster.kill(2)
        cluster.kill(3)
        cluster.wait_for_views([1], up=[1])
        assert (probe(1, "/ready"), probe(1, "/quorum")) == (200, 404)
        assert says(cluster, "doctor", "does not reach a majority")
        device.refresh()
        # The URLs keep their first pass, as a native player's do.
        for _ in range(4):
            time.sleep(2)
            assert device.heartbeat(position_ms=7000)[1]["is_provisional"]
            assert [request("GET", one)[0] for one in urls] == [200, 200]
        assert device.ask("GET", f"/home?profile_id={device.names['profile_id']}")[0] == 200
        assert device.ask("POST", "/playback/manifest", device.start)[0] == 503
        assert ask(1, "POST", "/sessions", {"email": EMAIL, "password": PASSWORD})[0] == 503

        cluster.start(2)
        cluster.wait_for_views([1], up=[1, 2])
        status, renewal = device.heartbeat()
        assert status == 200 and "is_provisional" not in renewal
        assert [device.ask("POST", path, device.start)[0] for path in ("/playback/manifest", "/downloads")] == [401] * 2
        device.refresh()
        device.play()
        assert device.manifest["bookmarks"]["resume_position_ms"] == 7000


@pytest.mark.slow
def test_a_start_without_a_quorum_is_checked_later_and_a_restart_prolongs_nothing(directory):
    with running_cluster(directory, 3, "limits: {outage_starts: true, outage_grace_s: 15}\n") as cluster:
        device = Device(cluster)
        signed_out = sign_up(1, "bob@example.org")[1]["access_token"]
        assert ask(1, "DELETE", "/sessions", token=signed_out)[0] == 204
        cluster.kill(2)
        cluster.kill(3)
        cluster.wait_for_views([1], up=[1])
        device.refresh()
        device.play()
        lease = device.heartbeat()[1]["lease"]
        assert device.ask("POST", "/downloads", device.start)[0] == 503
        wait_until(lambda: device.heartbeat()[0] == 503, 30, "the grace period ends")
        cluster.kill(1)
        cluster.start(1)
        assert [device.heartbeat()[0], device.ask("POST", "/playback/manifest", device.start)[0]] == [503, 503]
        assert ask(1, "GET", "/profiles", token=signed_out)[0] == 503
        assert says(cluster, "doctor", "grace period has ended")

        cluster.start(2)
        cluster.wait_for_views([1], up=[1, 2])
        assert device.heartbeat(lease=lease)[1]["type"].endswith("plan-changed")
        device.refresh()
        assert device.ask("DELETE", f"/streams/{device.manifest['playback_session_id']}")[0] == 204
        assert device.heartbeat(lease=lease)[1]["type"].endswith("stream-ended")
        operate(cluster, "licence", "take-down", "film", "--why", "a court order")
        wait_until(lambda: "would now be refused" in operate(cluster, "account", "why", EMAIL), 150, "it is checked")
        device.refresh()
        assert [start["video_id"] for start in device.ask("GET", "/account/data")[1]["outage_starts"]] == ["film"]
        assert device.ask("POST", "/account/erasure", {"password": PASSWORD})[0] == 204
        assert "(0 rows)" in cqlsh(1, "-e", "SELECT id FROM marquee_strong.outage_starts")


def test_a_request_that_its_player_gave_up_does_not_end_the_retry(directory):
    with running_cluster(directory, 3) as cluster:
        device = Device(cluster)
        os.kill(cluster.pid(3), signal.SIGSTOP)
        link = HTTPConnection(address(3), 8080)
        headers = {"Authorization": f"Bearer {device.tokens['access_token']}", "Content-Type": "application/json"}
        link.request("POST", "/api/v1/playback/manifest", json.dumps(device.start), headers)
        link.close()
        device.play()
        os.kill(cluster.pid(3), signal.SIGCONT)
        wait_until(lambda: any('"playbackManifest",status' in name for name in cluster.metrics(3)), 30, "it has run")
        assert device.heartbeat()[0] == 200


@pytest.mark.slow
def test_a_node_behind_a_firewall_stays_down_and_its_tokens_undo_no_sign_out(directory):
    with running_cluster(directory, 3) as cluster:
        device = Device(cluster)
        device.play()
        with firewall.dropping(f"ip daddr {address(3)} tcp dport 7000"):
            cause = f"{address(1)} cannot connect to {address(3)}"
            wait_until(lambda: says(cluster, "doctor", cause) and says(cluster, "status", cause), 60, "it is named")
            cluster.wait_for_views([1, 2], up=[1, 2])
            assert device.ask("DELETE", "/sessions")[0] == 204
            # Longer than a sign-out stays in doubt.
            for _ in range(100):
                assert cluster.views(1)[address(3)] == "down"
                time.sleep(0.25)
            device.refresh(node=3)
            assert device.ask("GET", "/profiles")[0] == 401
            assert device.heartbeat(node=3)[1]["is_provisional"]
        cluster.wait_for_views([1, 2, 3], up=[1, 2, 3])
        assert device.heartbeat(node=3)[0] == 403


@pytest.mark.slow
def test_nodes_with_a_quorum_keep_their_bounds_beside_one_in_its_grace_period(directory):
    def refusals(device, lease):
        return {device.heartbeat(node, lease=lease)[1].get("type", "").split(":")[-1] for node in (1, 2)}

    def play(device):
        """Returns a lease, with which a node may skip reads."""
        device.play()
        lease = device.heartbeat()[1]["lease"]
        assert refusals(device, lease) == {""}
        return lease

    with running_cluster(directory, 3) as cluster:
        first = Device(cluster)
        second = copy.copy(first)
        second.tokens = ask(1, "POST", "/sessions", {"email": EMAIL, "password": PASSWORD})[1]
        lease = play(first)
        with firewall.dropping(f"ip daddr {address(3)} tcp dport 7000"):
            wait_until(lambda: first.heartbeat(lease=lease) and probe(3, "/quorum") == 404, 60, "node 3 is cut off")
            cluster.wait_for_views([1, 2], up=[1, 2])
            first.refresh(node=3)
            assert refusals(first, lease) == {""}
            # The plan has one slot.
            starts = [second.ask("POST", "/playback/manifest", second.start, node)[0] for node in (1, 2, 3)]
            assert starts == [409, 409, 503]
            assert second.ask("DELETE", f"/streams/{first.manifest['playback_session_id']}")[0] == 204
            second_lease = play(second)
            time.sleep(1)
            renewal = first.heartbeat(node=3, lease=lease)[1]
            assert renewal["is_provisional"]
            assert refusals(first, lease) == refusals(first, renewal.get("lease")) == {"stream-ended"}

            assert second.ask("DELETE", f"/sessions/{first.tokens['session_id']}")[0] == 204
            time.sleep(2)
            first.refresh(node=3)
            assert [first.ask("GET", "/profiles", node=node)[0] for node in (1, 2, 3)] == [401, 401, 200]
            assert refusals(first, lease) == {"signed-out"}

            operate(cluster, "licence", "take-down", "film", "--why", "a court order")
            assert refusals(second, second_lease) == {"taken-down"}
            assert {second.ask("POST", "/playback/manifest", second.start, node)[0] for node in (1, 2)} == {403}


@pytest.mark.slow
def test_a_stalled_disk_is_named_by_its_peers(directory):
    with running_cluster(directory, 3) as cluster:
        operate(cluster, "schema", "apply")
        calls = ["-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=60s"]
        cause = f"the disk of {address(3)} has completed no sync"
        with subprocess.Popen(["strace", "-fqq", "-o", os.devnull, *calls, "-p", str(cluster.pid(3))]) as tracer:
            try:
                sign_up(1, EMAIL)
                wait_until(lambda: says(cluster, "doctor", cause), 45, "doctor names the disk")
            finally:
                tracer.kill()
        wait_until(lambda: not says(cluster, "status", cause), 30, "the warning ends")


@pytest.mark.slow
def test_neither_one_wrong_clock_nor_a_long_stop_charges_early(directory):
    def invoices():
        query = "SELECT kind FROM marquee_strong.billing WHERE kind = 'document' ALLOW FILTERING"
        return cqlsh(1, "-e", f"CONSISTENCY QUORUM; {query}").count("document")

    with running_cluster(directory, 3, billing.CONFIGURATION) as cluster:
        operate(cluster, "schema", "apply")
        cluster.stop(3)
        with fake_clock.faked(FAKETIME="+40d"):
            cluster.marquee("cluster", "start", 3, "--directory", cluster.directory, check=False)
        wait_until(lambda: says(cluster, "doctor", f"{address(3)} has a wrong clock"), 30, "doctor names the node")
        for person in viewers.make(cluster, ["US"] * 12):
            customer = billing.Customer(person.token)
            customer.give_card()
            customer.choose("premium")
        assert ask(3, "GET", "/profiles", token=person.token)[0] == 503, "a 401 would look like a sign-out"
        # The others have taken over its shards.
        assert "no discrepancies" in billing.audit_at_rest(cluster)
        assert invoices() == 12

        cluster.down()
        with fake_clock.faked(FAKETIME="+360d"):
            cluster.up()
        wait_until(lambda: says(cluster, "doctor", "billing is paused"), 30, "billing asks")
        assert invoices() == 12
        with fake_clock.faked(FAKETIME="+360d"):
            assert "billing is running" in operate(cluster, "billing", "resume")
        wait_until(lambda: invoices() >= 24, 90, "every subscription renews")
        assert "no discrepancies" in billing.audit_at_rest(cluster)
        assert invoices() == 24


@pytest.mark.slow
def test_an_account_that_was_used_while_all_clocks_were_ahead_goes_on(directory):
    with running_cluster(directory, 3) as cluster:
        device = Device(cluster)
        cluster.down()
        with fake_clock.faked(FAKETIME="+5d"):
            cluster.up()
        device.refresh()
        device.play()
        cluster.down()
        cluster.up()
        device.refresh()
        device.play()
        assert device.heartbeat()[0] == 200
        assert ask(2, "POST", "/sessions", {"email": EMAIL, "password": PASSWORD})[0] < 300
