"""The catalogue on real nodes: titles are imported while nodes die, every node finds all of them, and the last one goes on."""
import json
import re
import subprocess
import time
from functools import partial

import pytest
from account_client import race
from cluster import MARQUEE, address, expect, load_schemas, request, wait_until
from harness import running_cluster
from test_accounts import ask, sign_up

TITLES = 20_000


@pytest.mark.slow
def test_a_catalogue_is_imported_while_nodes_die(directory):
    words = ["storm", "harbour", "winter", "letter", "garden", "river", "stranger", "island", "night", "mirror"]
    lines = [
        json.dumps({
            "video_id": f"film-{number}", "title": f"{words[number % 10].title()} {words[number // 10 % 10]} {number}",
            "release_year": 1950 + number % 70, "genres": [["Drama", "Comedy", "Crime"][number % 3]],
            "synopsis": " ".join(words[(number + step) % 10] for step in range(20)),
        })
        for number in range(TITLES)
    ]
    file = directory / "films.ndjson"
    file.write_text("\n".join(lines))
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        _, device = sign_up(2, "ada@example.org")
        profile = ask(2, "GET", "/profiles", token=device["access_token"])[1]["profiles"][0]["profile_id"]
        words = [str(MARQUEE), "import", file, "--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        began = time.monotonic()
        with subprocess.Popen(list(map(str, words)), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as importing:
            for victim in (1, 2):
                # The first takes the titles itself, the second keeps some of them.
                wait_until(lambda: count(3, device, profile) > 0 or importing.poll() is not None, 30, "titles arrive")
                cluster.kill(victim)
                cluster.start(victim)
                cluster.wait_for_views((1, 2, 3), up=(1, 2, 3))
            said, problems = importing.communicate(timeout=120)
        expect(importing.returncode == 0 and str(TITLES) in said, f"the import says {said}{problems}")
        took = time.monotonic() - began
        wait_until(lambda: all(count(node, device, profile) == TITLES for node in (1, 2, 3)), 90, "each node finds all of them")
        print(f"        {TITLES} titles in {took:.1f} s while two nodes died; {time.monotonic() - began - took:.1f} s later all are found", flush=True)
        rebuilds(cluster, device, profile)
        # An old edit is no title, and a new one is found at once.
        cluster.marquee("title", "edit", "film-7", "--title", "Zanzibar", "--node", address(3), "--secret-file", cluster.directory / "token-secret")
        wait_until(lambda: all(titles(node, device, profile, "q=zanzibar") == ["Zanzibar"] for node in (1, 2, 3)), 10, "the new name is found")
        cluster.kill(1)
        cluster.kill(2)
        status, headers, body = wait_until(
            lambda: (answer := search(3, device, profile, "q=zanzibar"))[0] == 200 and answer, 30, "the last node answers")
        expect(headers["Consistency"].startswith("one"), f"it says that it is {headers['Consistency']}")
        expect(json.loads(body)["titles"][0]["title"] == "Zanzibar", f"it finds {body}")


def test_edits_through_three_nodes_apply_one_after_the_other(directory):
    with running_cluster(directory, 3) as cluster:
        load_schemas()
        secret = cluster.directory / "token-secret"
        token = cluster.marquee("token", "--scope", "content", "--secret-file", secret).split()[0]

        def call(number, method, body=None, headers=None):
            url = f"http://{address(number % 3 + 1)}:8080/api/v1/catalog/film"
            return request(method, url, body, token, headers, seconds=30)

        wait_until(lambda: all(call(node, "PUT", {"title": "Film"})[0] == 204 for node in range(3)), 30, "it is added")
        merge_patch = {"Content-Type": "application/merge-patch+json"}
        patches = [partial(call, n, "PATCH", {"artwork": {f"kind{n}": "/a"}}, merge_patch) for n in range(30)]
        assert [answer[0] for answer in race(patches)] == [204] * 30
        assert len(json.loads(call(0, "GET")[2])["artwork"]) == 30

        for turn in range(5):
            condition = {"If-Match": call(turn, "GET")[1]["ETag"]}
            puts = [partial(call, n, "PUT", {"title": f"{turn} {n}"}, condition) for n in range(6)]
            statuses = [answer[0] for answer in race(puts)]
            assert sorted(statuses) == [204] + [412] * 5
            assert json.loads(call(turn, "GET")[2])["title"] == f"{turn} {statuses.index(204)}"

        cluster.kill(2)
        cluster.kill(3)
        assert call(0, "PATCH", {"title": "Alone"})[0] == 503
        assert wait_until(lambda: call(0, "GET")[0] == 200, 30, "the last node still shows it")


def test_a_spreadsheet_is_checked_imported_and_exported(directory):
    file = directory / "films.csv"
    rows = [
        "Autumn catalogue;;;;", "ID;Title;Year;Genres;Remarks", "ete;\"Été; à Zürich\";1931;Drama, War;seen",
        "sum;=1+1;1958;;", *(f"bad-{number};Bad;soon;;" for number in range(50)),
    ]
    file.write_bytes("\r\n".join(rows).encode("cp1252"))
    with running_cluster(directory) as cluster:
        node = ["--node", address(1), "--secret-file", cluster.directory / "token-secret"]
        cluster.marquee("schema", "apply", *node)

        def exported():
            return {title["video_id"]: title for title in json.loads(cluster.marquee("export", "--json", *node))["titles"]}

        checked = cluster.run("import", file, "--dry-run", *node)
        assert re.search(r"Year +release_year +1931\n", checked.stdout) and "2 titles would be" in checked.stdout, checked
        assert cluster.run("import", "--jellyfin", directory, "--sheet", "Films", *node).returncode == 64
        assert exported() == {}

        done = cluster.run("import", file, *node)
        assert (done.returncode, done.stdout) == (1, "2 titles were imported; 50 lines were refused\n"), done
        assert done.stderr.count("Remarks") == 1 and done.stderr.count("error:") == 1, done
        assert "films.csv:5: " in done.stderr and "50 times" in done.stderr, done
        assert exported()["ete"]["title"] == "Été; à Zürich" and exported()["ete"]["genres"] == ["Drama", "War"]

        # Only a node knows that an episode belongs to another series. Its refusal names the file's line.
        episodes = [{"season_number": 1, "episode_number": 1, "episode_id": "pilot", "title": "Pilot \x9b"}]
        series = [json.dumps({"id": name, "title": name, "type": "series", "episodes": episodes}) for name in "ab"]
        (directory / "series.json").write_text("[\n\n" + ",\n".join(series) + "]")
        done = cluster.run("import", directory / "series.json", "--json", *node)
        assert [problem["line"] for problem in json.loads(done.stdout)["problems"]] == [4], done

        with open("/dev/full", "w") as full:
            done = subprocess.run([MARQUEE, "export", *node], stdout=full, stderr=subprocess.PIPE, text=True)
        assert done.returncode == 1 and "No space left" in done.stderr, done

        before = exported()
        table = cluster.marquee("export", "--format", "csv", *node)
        assert "\"'=1+1\"" in table and "\x9b" not in table
        for name in before:
            cluster.marquee("title", "edit", name, "--title", "Changed", *node)
        cluster.marquee("import", "/dev/stdin", *node, typed=table)
        assert exported() == before


def rebuilds(cluster, device, profile):
    """No index is on disk, so a node that is killed has lost all of it."""
    def answers(node):
        queries = ["q=storm+river", "q=harbuor&facets=true", "q=win", "q=%22letter+garden%22", "q=island&genre=Crime"]
        return [search(node, device, profile, query)[::2] for query in queries]

    before = answers(3)
    expect({status for status, _ in before} == {200}, before)
    cluster.kill(3)
    cluster.start(3)
    expect(answers(1) == before, "another node finds something else meanwhile")
    wait_until(lambda: cluster.metrics(3)["marquee_search_titles"] > 0, 60, "it says that it finds titles")
    after = answers(3)
    expect(after == before, f"then it answers {after[0]}")


def search(node, device, profile, query):
    url = f"http://{address(node)}:8080/api/v1/titles?profile_id={profile}&{query}"
    try:
        return request("GET", url, token=device["access_token"], seconds=30)
    except OSError:
        return 0, {}, b""


def found(node, device, profile, query):
    status, _, body = search(node, device, profile, query)
    return json.loads(body) if status == 200 else {"titles": []}


def titles(node, device, profile, query):
    return [title["title"] for title in found(node, device, profile, query)["titles"]]


def count(node, device, profile):
    return found(node, device, profile, "facets=true&limit=1").get("facets", {}).get("total", 0)
