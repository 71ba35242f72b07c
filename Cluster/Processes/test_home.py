"""Home on real nodes: what one is told the others show, counts outlast a kill, and the last node goes on alone."""
import json

import pytest
import viewers
from cluster import TOOLS, address, expect, load_schemas, request, wait_until
from harness import running_cluster


@pytest.mark.slow
def test_home_goes_on_while_nodes_die(directory):
    with running_cluster(directory, 3) as cluster:
        def marquee(*words):
            return cluster.marquee(*words, "--node", address(3), "--secret-file", cluster.directory / "token-secret")

        load_schemas()
        marquee("import", viewers.OUR_FILMS)
        marquee("encode", TOOLS / "clips" / "carphone_pristine.mp4", "--title", "A call", "--video-id", "call")
        marquee("experiment", "start", "news", "new_releases")
        ada, *others = viewers.make(cluster, ["GB"] * 8)
        wait_until(lambda: all(len(ada.row(node, "coming_soon")) >= 10 for node in (1, 2, 3)), 20, "every node has the films")
        expect("top_10" not in ada.rows(1), "there is a top 10 without plays")
        # A title that node 1 has not announced before it dies reaches the others only with their next full reading.
        wait_until(lambda: all(ada.row(node, "popular") == ["call"] for node in (2, 3)), 30, "the clip can be played")
        for number, other in enumerate(others):
            batch = viewers.events("kid" if number < 4 else "call")
            for node in (1, 2):
                other.ask(node, "POST", "playback/events", batch)
                names = {name: batch[name] for name in ("video_id", "playback_session_id")}
                other.ask(node, "PUT", "playback/position", names | {"position_ms": 0, "completed": True})
        cluster.kill(1)
        # The Kid has more plays, but no video.
        wait_until(lambda: ada.row(2, "top_10") == ada.row(3, "top_10") == ["call"], 40, "the plays are counted")
        wait_until(lambda: marquee("top", "--country", "gb").split()[4:8] == ["1", "4", "0", "kid"], 20, "each play once")

        def starts():
            sums = json.loads(marquee("quality", "--by", "region", "--json"))["sums"]
            return [(one["name"], one["starts"], one["startup_ms"]) for one in sums]

        wait_until(lambda: starts() == [("GB", 7, 7 * 800)], 40, "each event once")
        expect("new_releases" in marquee("experiment", "list"), "the experiment is not listed")

        # Node 3 keeps her page, and is not told.
        ada.watch(2, "wings", until_ms=5000)
        ada.ask(2, "PUT", "my-list/zorro")
        expect((ada.row(3, "continue_watching"), ada.row(3, "my_list")) == (["wings"], ["zorro"]), f"node 3 shows {ada.rows(3)}")

        manifest = ada.ask(3, "POST", "playback/manifest", {"video_id": "call", "device": {"type": "web"}})
        last = 2 if address(2) in manifest["manifests"]["hls"] else 3
        cluster.kill(5 - last)
        cluster.wait_for_views([last], up=[last])
        report = {"video_id": "call", "position_ms": 2000, "playback_session_id": manifest["playback_session_id"]}
        for words in (
            ("PUT", "playback/position", report), ("POST", "playback/events", viewers.events("call")),
            ("DELETE", "my-list/zorro"), ("GET", "history"), ("GET", "home"),
        ):
            ada.ask(last, *words)
            expect(ada.consistency.startswith("one; as-of="), f"{words} says {ada.consistency}")
        expect(ada.row(last, "continue_watching") == ["call", "wings"] and "my_list" not in ada.rows(last), f"alone: {ada.rows(last)}")
        expect(request("GET", manifest["manifests"]["hls"])[0] == 200, "the film does not go on")


def test_a_catalogue_is_exported_and_a_title_restored(directory):
    with running_cluster(directory) as cluster:
        def marquee(*words):
            return cluster.marquee(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")

        marquee("schema", "apply")
        marquee("import", viewers.OUR_FILMS)
        before = marquee("export")
        names = sorted(json.loads(line)["title"] for line in before.splitlines())
        expect(names == sorted(film["title"] for film in viewers.films(viewers.OUR_FILMS)), f"exported are {names}")
        marquee("title", "edit", "kid", "--title", "The Goat")
        expect("The Goat" in marquee("export"), "the edit is not exported")
        marquee("title", "restore", "kid", marquee("title", "versions", "kid").splitlines()[-1].split()[0])
        expect(marquee("export") == before, "it is not what it was")
