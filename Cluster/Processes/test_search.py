"""Search by meaning with the real model, and the desk's list of searches that find nothing."""

import json
from urllib.parse import quote_plus

import harness
import pytest
import viewers
from account_client import ask, sign_up
from browser import browser
from cassandra_peer import STORE, cassandra
from cluster import TOOLS, address, wait_until
from customers import operate
from test_console import PASSWORD
from test_desk import open_desk, photograph
from test_pages import SCRIPT, has_no_faults
from test_recommendations import FILMS, publish

pytestmark = [pytest.mark.peers, pytest.mark.slow]

MODEL = TOOLS / "marquee" / "tools" / "search-model"
PLOTS = {
    "shark": "A great white terrorises the bathers of a summer resort. The sheriff sets out to kill it.",
    "robot": "Two androids fall in love aboard a starship.",
    "cook": "A young chef opens her first restaurant in Lyon.",
}


def found(viewer, node, text):
    return [hit["video_id"] for hit in viewer.ask(node, "GET", f"titles?q={quote_plus(text)}")["titles"]]


def test_a_model_is_installed_used_and_damaged(directory, monkeypatch):
    monkeypatch.setenv("XDG_DATA_HOME", str(directory))
    query = "dangerous fish attacks swimmers"
    with harness.running_cluster(directory, 3) as cluster:
        films = [{"video_id": id, "title": f"Film {id[0]}", "synopsis": plot} for id, plot in PLOTS.items()]
        publish(cluster, films)
        (ada,) = viewers.make(cluster, ["GB"])
        wait_until(lambda: found(ada, 1, "androids") == ["robot"], 20, "the films are indexed")
        assert found(ada, 1, query) == []

        assert "Apache 2.0" in cluster.marquee("tools", "install", "--search-model", "--from", MODEL)
        wait_until(
            lambda: all(found(ada, node, query) == ["shark"] for node in (1, 2, 3)), 60, "it is found by meaning"
        )
        assert sum(cluster.metrics(node)["marquee_search_plots_embedded_total"] for node in (1, 2, 3)) == len(PLOTS)
        operate(cluster, "title", "withdraw", "shark")
        wait_until(lambda: found(ada, 2, query) == [], 10, "a withdrawn title is not found")

        installed = directory / "marquee" / "tools" / "search-model"
        assert (installed / "LICENSE-onnxruntime").exists() and (installed / "LICENSE-model").exists()
        for name in ("libonnxruntime.so", "model.onnx"):
            (installed / name).write_bytes(b"damaged")
        assert found(ada, 1, "romance between machines") == ["robot"]
        cluster.kill(3)
        cluster.start(3)
        secret = cluster.directory / "token-secret"

        def doctor():
            return cluster.run("doctor", "--node", address(3), "--secret-file", secret).stdout

        wait_until(lambda: "model.onnx does not have the SHA-256" in " ".join(doctor().split()), 30, "doctor says so")
        assert (found(ada, 3, "romance between machines"), found(ada, 3, "androids")) == ([], ["robot"])
        refused = cluster.run("tools", "install", "--search-model", "--from", installed)
        assert refused.returncode == 1 and "the pinned one is" in refused.stderr


@pytest.mark.cassandra
def test_nodes_share_the_vectors_through_an_external_store(directory, monkeypatch):
    monkeypatch.setenv("XDG_DATA_HOME", str(directory))
    with cassandra(directory) as store:
        store.run("up", 1)
        with harness.running_cluster(directory, 2, f"store: {{external: {{contact_points: [{STORE}]}}}}\n") as cluster:
            operate(cluster, "schema", "apply")
            file = directory / "films.ndjson"
            films = [{"video_id": id, "title": f"Film {id[0]}", "synopsis": plot} for id, plot in PLOTS.items()]
            file.write_text("".join(json.dumps(film) + "\n" for film in films))
            operate(cluster, "import", file)
            token = sign_up(1, "ada@example.org")[1]["access_token"]
            profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
            path = f"/titles?q=dangerous+fish+attacks+swimmers&profile_id={profile}"
            cluster.marquee("tools", "install", "--search-model", "--from", MODEL)

            def finds(node):
                return [hit["video_id"] for hit in ask(node, "GET", path, token=token)[1]["titles"]] == ["shark"]

            wait_until(lambda: finds(1) and finds(2), 60, "both nodes find it by meaning")
            assert sum(cluster.metrics(node)["marquee_search_plots_embedded_total"] for node in (1, 2)) == len(PLOTS)


def test_an_editor_makes_a_failed_search_an_alias(directory):
    with harness.running_cluster(directory) as cluster, browser() as desk:
        publish(cluster, FILMS)
        cluster.hire("eve", "content", PASSWORD)
        people = viewers.make(cluster, ["GB"] * 12)
        wait_until(lambda: len(people[0].row(1, "popular")) == 12, 20, "the films are read")
        for number, one in enumerate(people):
            found(one, 1, "quux" if number % 2 else SCRIPT)
        wait_until(
            lambda: len(json.loads(operate(cluster, "reports", "missed-searches", "--json"))["queries"]) == 2,
            20,
            "both are listed",
        )
        open_desk(desk, "eve", "/searches")
        desk.sees("quux")
        photograph(desk, "searches")
        desk.click("button", "Add as alias quux")
        desk.type("Find titles to add", "Film Ab", role="searchbox")
        desk.click("button", "Add Film Ab")
        desk.click("button", "Add the alias")
        wait_until(lambda: found(people[0], 1, "quux") == ["f1"], 10, "the alias finds it")
        has_no_faults(desk)
