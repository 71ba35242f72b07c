"""Events that are summed by the minute, without a mark."""

import json
import time
from pathlib import Path

import harness
import pytest
import streaming
import viewers
from cluster import address, cqlsh, load_schemas, request, wait_until


@pytest.mark.slow
def test_events_without_a_mark_count_once_after_a_kill_of_all_nodes(directory: Path) -> None:
    nodes = range(1, 6)
    with harness.running_cluster(directory, len(nodes)) as cluster:
        load_schemas()
        people = viewers.make(cluster, ["US"] * 40)
        titles = streaming.publish_titles()[:1]
        wait_until(lambda: "(1 rows)" in cqlsh(1, "-e", "SELECT * FROM marquee.event_shards"), 30, "shards are sized")
        audience = streaming.Audience(people, titles, nodes=len(nodes))
        audience.play_with_heartbeats(40)
        audience.seconds = 60
        heartbeats = [audience.heartbeat(at) for at in range(len(people))]
        for shift in (0, 1):
            audience.send(lambda at, shift=shift: heartbeats[(at + shift) % len(people)])
        for step in (cluster.kill, cluster.start):
            for node in nodes:
                step(node)
        cluster.wait_for_views(nodes, up=nodes)
        rows = cqlsh(1, "-e", "CONSISTENCY QUORUM; SELECT shard, duration_ms FROM marquee.playback_events")
        events = [
            [int(word) for word in line.split("|")] for line in rows.splitlines() if "|" in line and "shard" not in line
        ]
        assert len(events) == len(people) and len({shard for shard, _ in events}) > 8, rows
        played = sum(duration for _, duration in events)
        token = cluster.token(people[0].id, "operations")

        def is_summed() -> bool:
            time.sleep(2)
            answer = request("GET", f"http://{address(2)}:10000/quality?by=device&hours=2", token=token)
            return [one["played_ms"] for one in json.loads(answer[2]).get("sums", [])] == [played]

        assert played > 0
        wait_until(is_summed, 300, "each event is counted once")
