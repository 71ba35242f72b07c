"""Users' files from the command line to what a viewer gets. The readers' many forms are in the unit tests."""

import datetime
import json
import re
import subprocess
import urllib.parse
import uuid
from contextlib import contextmanager

import viewers
from cluster import MARQUEE, TOOLS, address, cqlsh, request, wait_until
from command_line import private_file
from harness import running_cluster


class Platform:
    def __init__(self, directory, cluster):
        self.directory = directory
        self.cluster = cluster

    def run(self, *words):
        return self.cluster.run(*words, "--node", address(1), "--secret-file", self.cluster.directory / "token-secret")

    def add(self, *titles):
        file = self.directory / "titles.ndjson"
        file.write_text("".join(json.dumps(title) + "\n" for title in titles))
        done = self.run("import", file)
        assert done.returncode == 0, done
        return done

    def titles(self):
        return [json.loads(line) for line in self.run("export").stdout.splitlines()]


@contextmanager
def platform(directory, configuration="", nodes=1):
    with running_cluster(directory, nodes, configuration) as cluster:
        made = Platform(directory, cluster)
        assert made.run("schema", "apply").returncode == 0
        yield made


def found(viewer, query=""):
    method, path, _, token = viewer.words("GET", "titles?" + urllib.parse.urlencode({"q": query} if query else {}))
    status, _, body = request(method, f"http://{address(1)}:8080{path}", token=token)
    return {title["video_id"] for title in json.loads(body)["titles"]} if status == 200 else set()


def test_ratings_are_read_by_country_board(directory):
    ratings = {"british": "GB-U", "dutch": "NL:AL", "odd": "Ask your parents"}
    with platform(directory, nodes=2) as made:
        done = made.add(*({"video_id": name, "title": name, "maturity_rating": text} for name, text in ratings.items()))
        adult, child = viewers.make(made.cluster, ["GB", "GB"])
        key = f"user_id = {child.id} AND profile_id = {child.id}"
        cqlsh(1, "-e", f"CONSISTENCY QUORUM; UPDATE marquee.profiles SET maturity_level = 'kids' WHERE {key}")
        wait_until(lambda: found(adult) == set(ratings), 30, "the titles are listed")
        assert found(child) == {"british", "dutch"}
        assert "Ask your parents" in done.stderr


def test_control_characters_do_not_reach_the_terminal(directory):
    library = directory / "library"
    library.mkdir()
    (library / "clear\x1b[2J\x9b.iso").write_text("a disc image")
    with platform(directory) as made:
        made.add({"video_id": "film", "title": "Clear \x9b2J \u202e"})
        for words in (("title", "show", "film"), ("import", "--jellyfin", library)):
            done = made.run(*words)
            printed = done.stdout + done.stderr
            assert "lear" in printed and not set(printed) & {"\x1b", "\x9b", "\u202e"}, done


def test_a_catalogue_may_have_common_column_names_and_empty_cells(directory):
    file = directory / "films.csv"
    file.write_text("id;title;year;synopsis\nkid;The Kid;1921;\n")
    with platform(directory) as made:
        done = made.run("import", file)
        assert [(title["video_id"], title["release_year"]) for title in made.titles()] == [("kid", 1921)], done


def test_series_with_the_same_season_folder_stay_apart(directory):
    for number, series in enumerate(("Tides", "Dunes"), 1):
        folder = directory / "library" / series / "Saison 1"
        folder.mkdir(parents=True)
        (folder / f"S01E0{number}.mkv").write_text(series)
    with platform(directory) as made:
        made.run("import", "--jellyfin", directory / "library")
        assert {title["title"]: len(title["episodes"]) for title in made.titles()} == {"Tides": 1, "Dunes": 1}


def test_a_library_gives_episodes_their_own_ratings_and_states(directory):
    folder = directory / "library" / "Tides"
    folder.mkdir(parents=True)
    (folder / "tvshow.nfo").write_text("<tvshow><mpaa>TV-PG</mpaa></tvshow>")
    for name in ("S01E01", "S01E02"):
        (folder / f"{name}.mkv").write_text(name)
    rated = "<episodedetails><mpaa>TV-MA</mpaa></episodedetails>"
    (folder / "S01E02.nfo").write_text(rated)
    with platform(directory) as made:

        def imported(*options):
            made.run("import", "--jellyfin", directory / "library", *options)
            [series] = [title for title in made.titles() if title["type"] == "series"]
            assert series["maturity_rating"] == "TV-PG"
            episodes = json.loads(made.run("title", "episodes", series["video_id"], "--json").stdout)["episodes"]
            return [(episode["state"], episode.get("maturity_rating")) for episode in episodes]

        assert imported() == [("live", None), ("live", "TV-MA")]
        (folder / "S01E01.nfo").write_text(rated)
        (folder / "S01E03.mkv").write_text("S01E03")
        assert imported("--draft") == [("live", "TV-MA"), ("live", "TV-MA"), ("draft", None)]


def test_subtitles_keep_their_text_and_times(directory):
    with platform(directory) as made:
        token = made.cluster.token(uuid.uuid4(), "content")
        url = f"http://{address(1)}:8080/api/v1/videos/film/subtitles/en"
        assert request("PUT", url, b"1\n00:00:01,25 --> 00:00:02,5\nI <3 you\n", token)[0] < 300
        stored = cqlsh(1, "-e", "SELECT webvtt FROM marquee.subtitles")
        assert "I &lt;3 you" in stored and "01.250 --> " in stored


def test_search_ignores_kana_forms_and_widths(directory):
    with platform(directory, nodes=2) as made:
        made.add({"video_id": "gojira", "title": "ゴジラ"})
        (viewer,) = viewers.make(made.cluster, ["JP"])
        wait_until(lambda: found(viewer, "ゴジラ"), 30, "the title is found as it is written")
        assert found(viewer, "ごじら") == found(viewer, "ｺﾞｼﾞﾗ") == {"gojira"}


def test_a_price_book_may_have_a_byte_order_mark_and_a_fractional_tax(directory):
    with platform(directory, "billing: {provider: test}\n") as made:
        book = json.loads(made.run("billing", "prices").stdout)
        book["from"] = str(datetime.date.today() + datetime.timedelta(days=4))
        book["markets"][0]["tax"] = {"name": "Sales tax", "basis_points": 887.5, "is_included": False}
        file = directory / "prices.json"
        file.write_text(json.dumps(book), encoding="utf-8-sig")
        done = made.run("billing", "prices", file)
        assert done.returncode == 0 and "8.875%" in done.stdout, done


def test_a_huge_line_is_refused_in_little_memory(directory):
    file = directory / "titles.ndjson"
    with file.open("wb") as stream:
        stream.write(b'{"video_id": "long", "title": "')
        for _ in range(500):
            stream.write(b"a" * 1_000_000)
    secret = private_file(directory / "secret", "s" * 32)
    words = ["prlimit", f"--as={1 << 30}", MARQUEE, "import", file, "--secret-file", secret]
    done = subprocess.run(words, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 1 and "titles.ndjson:1: " in done.stderr and "limit" in done.stderr, done


def test_the_seek_preview_of_a_shot_that_fades_in_is_not_black(directory):
    clip = directory / "fade.mp4"
    ffmpeg = [TOOLS / "ffmpeg", "-v", "error"]
    source = "testsrc=s=320x180:r=12:d=2,fade=in:st=0.2:d=0.5"
    subprocess.run([*ffmpeg, "-f", "lavfi", "-i", source, "-pix_fmt", "yuv420p", clip], check=True)
    with platform(directory, nodes=2) as made:
        done = made.run("encode", clip, "--video-id", "fade", "--profile", "fixed_ladder", "--preset", "veryfast")
        assert done.returncode == 0, done
        (viewer,) = viewers.make(made.cluster, ["GB"])
        manifest = viewer.ask(1, "POST", "playback/manifest", {"video_id": "fade", "device": {"type": "web"}})
        index = manifest["trick_play"]["webvtt"]
        sheet, x, y, width, height = re.search(
            r"(\S+)#xywh=(\d+),(\d+),(\d+),(\d+)", request("GET", index)[2].decode()
        ).groups()
        image = request("GET", urllib.parse.urljoin(index, sheet))[2]
    words = ["-i", "-", "-vf", f"crop={width}:{height}:{x}:{y}", "-pix_fmt", "gray", "-f", "rawvideo", "-"]
    pixels = subprocess.run([*ffmpeg, *words], input=image, capture_output=True, check=True).stdout
    assert sum(pixels) / len(pixels) > 60
