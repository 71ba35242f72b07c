"""A heartbeat renews a stream and saves its position and events, and what ends a stream still reaches it."""

import json
import os
import signal
import time
import uuid

import backups
import harness
import pytest
import streaming
import viewers
from billing import CONFIGURATION, Customer
from cluster import address, cqlsh, load_schemas, request, wait_until
from test_accounts import PASSWORD, ask, sign_up


class Player:
    def __init__(self, token):
        self.token = token
        profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
        self.names = {"video_id": "film", "profile_id": profile}
        self.manifest = ask(1, "POST", "/playback/manifest", self.names | {"device": {"type": "web"}}, token)[1]
        self.names["playback_session_id"] = self.manifest["playback_session_id"]
        self.lease = None
        assert self.beat(1)[0] == 200

    def beat(self, node, **more):
        status, answer = ask(node, "PUT", "/playback/heartbeat", self.names | {"lease": self.lease} | more, self.token)
        self.lease = answer.get("lease", self.lease)
        return status, answer


def add_film():
    host = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"][0]["host_id"]
    cqlsh(
        1,
        "-e",
        "CONSISTENCY ALL; INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders)"
        f" VALUES ('film', 'a/m.mpd', 'a/m.m3u8', 6000000, {{'{host}'}})",
    )


@pytest.mark.slow
def test_a_heartbeat_carries_everything_and_ends_with_its_stream(directory):
    with harness.running_cluster(directory, 3, CONFIGURATION) as cluster:
        load_schemas()
        add_film()
        token = sign_up(1, "ada@example.org")[1]["access_token"]
        customer = Customer(token, 2)
        customer.give_card()
        customer.choose("standard")

        player = Player(token)
        events = viewers.events("film")["events"]
        status, answer = player.beat(2, position_ms=90_000, events=events, device_type="web")
        assert status == 200 and answer["media_pass"], answer
        assert not {"position_problem", "events_problem"} & answer.keys(), answer
        assert "lease" in cqlsh(1, "-e", "CONSISTENCY ALL; SELECT kind FROM marquee_strong.heartbeats")
        assert player.beat(3, lease="made up")[0] == 200, "a bad lease only costs a transaction"
        stale = [events[0] | {"at_ms": 1000}]
        status, answer = player.beat(3, position_ms=-1, events=stale, device_type="web")
        assert status == 200 and answer["position_problem"]["status"] == answer["events_problem"]["status"] == 400

        replaced, player = player, Player(token)
        assert player.manifest["bookmarks"]["resume_position_ms"] == 90_000, player.manifest
        # Node 1 remembers the stream, and may take a second to hear of its end.
        time.sleep(1)
        assert replaced.beat(3)[0] == 409

        customer.choose("premium")
        assert player.beat(3)[1].get("is_plan_larger")
        assert ask(1, "DELETE", f"/streams/{player.names['playback_session_id']}", token=token)[0] == 204
        time.sleep(1)
        assert player.beat(2)[0] == 409

        player = Player(token)
        secret = ["--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("licence", "take-down", "film", "--why", "a court's order", *secret)
        assert player.beat(3)[0] == 403

        customer.do("PUT", "/subscription/ending", {"when": "now"})
        time.sleep(1)
        assert player.beat(3)[0] == 402


def test_a_node_that_renews_from_memory_hears_of_every_change(directory):
    def remembered():
        """Each on a new account, since a node trusts none that has just changed."""
        token = sign_up(1, f"{uuid.uuid4()}@example.org")[1]["access_token"]
        customer = Customer(token, 2)
        customer.give_card()
        customer.choose("standard")
        player = Player(token)
        assert [player.beat(1)[0] for _ in range(4)] == [200] * 4
        return player, customer

    with harness.running_cluster(directory, 3, CONFIGURATION) as cluster:
        load_schemas()
        add_film()
        players, customers = zip(*(remembered() for _ in range(4)), strict=True)
        ended, replaced, upgraded, cancelled = players
        assert cqlsh(1, "-e", "CONSISTENCY ALL; SELECT watchers FROM marquee_strong.accounts").count("{") == 4
        assert ask(2, "DELETE", f"/streams/{ended.names['playback_session_id']}", token=ended.token)[0] == 204
        Player(replaced.token)
        customers[2].choose("premium")
        customers[3].do("PUT", "/subscription/ending", {"when": "now"})
        # The documented bound.
        time.sleep(1)
        assert [player.beat(1)[0] for player in (ended, replaced, cancelled)] == [409, 409, 402]
        assert upgraded.beat(1)[1].get("is_plan_larger")
        secret = ["--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("licence", "take-down", "film", "--why", "a court's order", "--node", address(2), *secret)
        assert upgraded.beat(1)[0] == 403


def test_heartbeats_that_ran_in_batches_survive_a_kill_of_all_nodes(directory):
    with harness.running_cluster(directory, 3, CONFIGURATION) as cluster:
        load_schemas()
        audience = streaming.Audience(viewers.make(cluster, ["US"] * 100), streaming.publish_titles(), nodes=1)
        audience.play_with_heartbeats(60)
        for step in (cluster.kill, cluster.start):
            for node in (1, 2, 3):
                step(node)
        for rows in ("bookmarks WHERE position_ms = 60000 ALLOW FILTERING", "playback_events"):
            select = f"CONSISTENCY QUORUM; SELECT video_id FROM marquee.{rows}"
            wait_until(lambda select=select: "(100 rows)" in cqlsh(3, "-e", select), 30, "the journal is replayed")


def journals():
    """How many have entries."""
    rows = cqlsh(3, "-e", "CONSISTENCY QUORUM; SELECT DISTINCT journal, period FROM marquee_strong.heartbeats")
    return len({line.split("|")[0] for line in rows.splitlines() if line.count("-") == 4})


def resume_position(player, node):
    body = {name: player.names[name] for name in ("video_id", "profile_id")} | {"device": {"type": "web"}}
    status, manifest = ask(node, "POST", "/playback/manifest", body, player.token)
    assert status == 200, manifest
    return manifest["bookmarks"]["resume_position_ms"]


@pytest.mark.slow
def test_other_nodes_forward_heartbeats_until_the_streams_node_hangs_or_dies(directory):
    def play(nodes):
        for node in nodes:
            positions.append(positions[-1] + 1000)
            status, answer = player.beat(node, position_ms=positions[-1])
            assert status == 200 and "position_problem" not in answer, answer

    def heartbeats_counted(node):
        page = request("GET", f"http://{address(node)}:10000/metrics")[2].decode()
        name = 'marquee_http_requests_total{operation="playbackHeartbeat"'
        return sum(int(line.split()[-1]) for line in page.splitlines() if line.startswith(name))

    with harness.running_cluster(directory, 3) as cluster:
        load_schemas()
        add_film()
        player = Player(sign_up(1, "ada@example.org")[1]["access_token"])
        positions = [0]
        play([2, 3, 1] * 2)
        assert journals() == 1 and [heartbeats_counted(node) for node in (1, 2, 3)] == [3, 2, 2]
        assert " 1000\n" in cqlsh(1, "-e", "SELECT position_ms FROM marquee.bookmarks")

        os.kill(cluster.pid(1), signal.SIGSTOP)
        try:
            play([2, 3, 2])
        finally:
            os.kill(cluster.pid(1), signal.SIGCONT)
        cluster.wait_for_views([1, 2, 3], [1, 2, 3])
        play([1, 3])
        assert journals() == 2
        cluster.kill(2)
        assert resume_position(player, 3) == positions[-1]


@pytest.mark.slow
def test_a_restore_brings_back_journaled_positions_but_no_erased_ones(directory):
    target = directory / "target"
    with harness.running_cluster(directory / "old", 3) as cluster:
        load_schemas()
        add_film()
        ada, bob = (Player(sign_up(1, f"{name}@example.org")[1]["access_token"]) for name in ("ada", "bob"))
        for position in (1000, 2000, 3000):
            assert ada.beat(1, position_ms=position)[0] == bob.beat(1, position_ms=position)[0] == 200
        backups.run(cluster, "create", "--to", target)
        assert ask(1, "POST", "/account/erasure", {"password": PASSWORD}, bob.token)[0] == 204
        profiles = "CONSISTENCY ALL; SELECT profile_id FROM marquee_strong.heartbeats"
        assert bob.names["profile_id"] not in cqlsh(1, "-e", profiles)
        wait_until(lambda: len(list(target.glob("erasures/*/*"))) == 2, 60, "the target has both erasures")

    with harness.running_cluster(directory / "new", 3) as cluster:
        backups.run(cluster, "restore", "--from", target)
        journaled = cqlsh(1, "-e", profiles)
        assert ada.names["profile_id"] in journaled and bob.names["profile_id"] not in journaled
        bookmarks = "SELECT profile_id, position_ms FROM marquee.bookmarks"
        wait_until(lambda: " 3000\n" in cqlsh(1, "-e", bookmarks), 30, "the journal is replayed")
        assert "(1 rows)" in cqlsh(1, "-e", bookmarks)


def test_a_watched_stream_can_end_with_fewer_nodes_than_a_quorum(directory):
    with harness.running_cluster(directory, 1) as cluster:
        cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
        alter = "ALTER KEYSPACE {} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {}}}"
        for keyspace in ("marquee", "marquee_strong"):
            cqlsh(1, "-e", alter.format(keyspace, 1))
        add_film()
        player = Player(sign_up(1, "ada@example.org")[1]["access_token"])
        assert [player.beat(1)[0] for _ in range(4)] == [200] * 4
        cqlsh(1, "-e", alter.format("marquee_strong", 3))
        assert ask(1, "DELETE", f"/streams/{player.names['playback_session_id']}", token=player.token)[0] == 204
        # The documented bound.
        time.sleep(1)
        assert player.beat(1)[0] == 409
