"""Only real viewings of three accounts put a title into the charts."""

import json

import viewers
from cluster import address, wait_until
from harness import running_cluster


def test_the_chart_takes_only_what_three_accounts_could_play_and_watched(directory):
    with running_cluster(directory, 1, "billing: {provider: test}\n") as cluster:

        def marquee(*words):
            return cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")

        marquee("schema", "apply")
        marquee("import", viewers.OUR_FILMS)
        people = viewers.make(cluster, ["GB"] * 6)
        subscribers, others = people[:3], people[3:]
        viewers.insert(("DELETE subscription FROM marquee.users WHERE user_id = ?", [[(one.id,) for one in others]]))
        wait_until(lambda: len(people[0].row(1, "coming_soon")) >= 10, 20, "the node has the films")
        for one in others:
            one.watch(1, "wings", until_ms=600_000)
        for one in subscribers[:2]:
            one.watch(1, "zorro")
        for one in subscribers:
            one.watch(1, "metropolis", until_ms=10_000)
            one.watch(1, "kid", until_ms=600_000)

        top = wait_until(lambda: json.loads(marquee("top", "--json"))["top"], 30, "the plays are counted")
        assert [place["video_id"] for place in top] == ["kid"]
        assert others[0].row(1, "continue_watching") == ["wings"]
