"""A weekly series, from the editor's files to the television. Screenshots are kept in .build/screenshots."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import library
import pytest
from account_client import ask
from api_calls import operate, report
from cluster import StepFailed, load_schemas, wait_until
from harness import running_cluster
from pages import plays, sign_in, video
from production import PASSWORD, SITE, Viewer, api, clip, production, trusting_browser
from test_console import PASSWORD as STAFF_PASSWORD
from test_desk import open_desk, photograph, save
from test_pages import has_no_faults, look
from test_television import has_focus, move, shoot, spell
from titles import WORKERS, ffmpeg

WEEK = 7 * 86_400
NAMES = ["Low Water", "The Ferry", "Salt", "Spring Tide", "The Wreck", "High Water"]
PLAYABLE = "document.querySelectorAll('a.episode').length"


def moment(seconds_from_now):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds_from_now))


def test_a_season_is_released_recut_and_deleted_from_the_command_line(directory):
    def states():
        return [episode["status"] for episode in report(cluster, "title", "episodes", "tides")["episodes"]]

    def encode(seconds):
        source = clip(directory / "cut.mp4", seconds, "64x36", rate=2)
        return operate(cluster, "encode", source, "--video-id", "t1", "--profile", "fixed_ladder")

    episodes = [{"season_number": 1, "episode_number": n, "episode_id": f"t{n}", "title": "Part"} for n in (1, 2, 3)]
    markers = [{"kind": "intro", "from_ms": 0, "to_ms": 900}]
    series = {"video_id": "tides", "title": "Tides", "type": "series", "episodes": episodes, "markers": markers}
    (directory / "tides.json").write_text(json.dumps(series))
    (directory / "en.srt").write_text(library.SUBRIP.format("Hello."))
    with running_cluster(directory, configuration=WORKERS) as cluster:
        load_schemas()
        operate(cluster, "import", directory / "tides.json")
        release = ["title", "release", "tides", "--season", 1, "--from", moment(-60), "--weekly", "--announce"]
        table = operate(cluster, *release)
        assert operate(cluster, *release) == table
        assert states() == ["live", "scheduled", "scheduled"]
        assert [one["episode_id"] for one in report(cluster, "upgrade", "episodes")["episodes"]] == ["t2", "t3"]

        (directory / "all.csv").write_text(operate(cluster, "export", "--format", "csv"))
        operate(cluster, "title", "publish", "t2")
        assert states() == ["live", "live", "scheduled"]
        operate(cluster, "import", directory / "all.csv")
        assert operate(cluster, "title", "episodes", "tides") == table

        assert "new cut" not in encode(2)
        operate(cluster, "track", "add", "t1", "en", directory / "en.srt")
        with pytest.raises(StepFailed, match="QC put it on hold") as held:
            encode(4)
        findings = " ".join(str(held.value).split())
        assert "hold subtitles en may not fit the new cut" in findings
        assert "intro marker at 0:00:00 may not fit" in findings

        assert operate(cluster, "title", "delete", "t3") == operate(cluster, "title", "delete", "t3")
        wait_until(lambda: "t3" not in operate(cluster, "export"), 10, "the export leaves it out")
        (directory / "rest.json").write_text(operate(cluster, "export"))
        operate(cluster, "import", directory / "rest.json")
        assert states()[2] == "deleted"
        operate(cluster, "title", "undelete", "t3")
        operate(cluster, "title", "withdraw", "t2")
        assert operate(cluster, *release).splitlines()[3] == table.splitlines()[3]


def test_a_library_is_imported_as_drafts_with_its_episodes_pictures(directory):
    folder = directory / "library" / "Tides"
    folder.mkdir(parents=True)
    ffmpeg("-f", "lavfi", "-i", "color=s=64x36", "-frames:v", 1, folder / "Tides S01E01-thumb.jpg")
    with running_cluster(directory) as cluster:
        load_schemas()
        for season, images in (1, 1), (2, 0):
            clip(folder / f"Tides S0{season}E01.mp4", 1, "64x36")
            assert f"images uploaded: {images}" in operate(cluster, "import", "--jellyfin", folder.parent, "--draft")
        series = next(one for one in report(cluster, "export")["titles"] if one["type"] == "series")
        episodes = report(cluster, "title", "episodes", series["video_id"])["episodes"]
        assert [one["state"] for one in (series, *episodes)] == ["draft"] * 3


def test_edits_through_different_nodes_undo_and_publish_nothing(directory):
    def edit(node, path, body=None):
        return ask(node, "PUT" if body else "GET", f"/catalog/{path}", body, token)

    def add(node, series, number):
        episode = {"season_number": 1, "episode_number": number, "episode_id": f"e{number}", "title": "Part"}
        return edit(node, f"{series}/episodes", {"episodes": [episode]})[0]

    with running_cluster(directory, 3) as cluster, ThreadPoolExecutor() as pool:
        load_schemas()
        token = cluster.hire("eve", "licensing", STAFF_PASSWORD)
        for series in "ab":
            assert edit(1, series, {"title": "Show", "type": "series"})[0] == 204
        assert list(pool.map(lambda number: add(1 + number % 3, "a", number), range(6))) == [204] * 6
        assert len(edit(2, "a")[1]["episodes"]) == 6
        assert [add(1, "a", 7), add(2, "b", 7)] == [204, 400]
        assert edit(3, "e7", {"title": "Part", "state": "live"})[0] == 204
        assert edit(2, "e7")[1]["episode_of"] == "a"


@pytest.mark.peers
@pytest.mark.slow
def test_a_dropped_season_appears_weekly_and_resumes_on_a_television(directory):
    with production(directory, machines=3) as bed, bed.proxies.running("nginx"):
        viewer = Viewer("ada")
        with trusting_browser(bed) as device:
            drops_a_season(bed, device, directory)
            edits_an_episode(device)
            sees_each_from_its_time(bed, device)
            begins_two(device)
            finds_an_episode(device)
            has_no_faults(device)
        # On a slow machine the first token has expired by now.
        token = api("POST", "sessions", {"email": "ada@example.org", "password": PASSWORD})["access_token"]
        api("PUT", f"profiles/{viewer.profile}/pin", {"pin": "1234", "password": PASSWORD}, token)
        with trusting_browser(bed) as tv:
            resumes_both(tv)
            has_no_faults(tv)


def drops_a_season(bed, desk, directory):
    videos = [clip(directory / f"Tides S01E0{n} - {name}.mp4", 60, "128x72", 2) for n, name in enumerate(NAMES, 1)]
    subtitles = videos[0].with_suffix(".he.srt")
    subtitles.write_text(library.SUBRIP.format("שלום"))
    image = videos[1].with_name(f"{videos[1].stem}-thumb.jpg")
    ffmpeg("-f", "lavfi", "-i", "mandelbrot=s=640x360", "-frames:v", 1, image)
    strays = [directory / "Tides S01E01.mkv", directory / "Untitled.mp4"]
    for file in strays:
        file.write_bytes(videos[0].read_bytes())
    bed.cluster.hire("eve", "licensing", STAFF_PASSWORD)
    open_desk(desk, "eve", "/upload", SITE)
    desk.drop("Choose videos", videos[0], videos[2], *strays)
    desk.click("button", "Start the uploads")
    for words in ("another version", "Season 1 lacks episode 2", "Untitled.mp4 has no episode", "Drop the corrected"):
        desk.sees(words)
    photograph(desk, "season-problems", 1400)

    desk.open(f"{SITE}/desk/upload")
    desk.drop("Choose videos", *videos, subtitles, image)
    desk.type("Series ID", "tides")
    desk.type("Maturity rating", "TV-PG")
    desk.choose("Release", "One a week")
    desk.run(f"document.querySelector('[name=from]').value = '{moment(WEEK)[:16]}'")
    desk.click("checkbox", "Show the names and dates before then")
    desk.choose("Encoder effort", "Very fast")
    photograph(desk, "season", 1400)
    desk.click("button", "Start the uploads")
    desk.wait(lambda: desk.text.count("queued for encoding") == 6, "all are uploaded", 90)
    desk.click("link", "Open the series")
    desk.wait(lambda: desk.text.count("Encoded") == 6, "all are encoded", 400)
    desk.click("button", "Artwork")
    desk.attach("Upload a logo", image)
    desk.find("image", "The logo")
    desk.click("button", "Episodes")
    photograph(desk, "schedule", 1400)
    listed = json.loads(bed.cluster.marquee("title", "episodes", "tides", "--json"))["episodes"]
    assert [round((one["live_from_ms"] / 1000 - time.time()) / WEEK) for one in listed] == [1, 2, 3, 4, 5, 6]


def edits_an_episode(desk):
    desk.click("button", "Add episode")
    desk.type("Season of episode 7", "2")
    desk.type("Number of episode 7", "1")
    assert desk.run("document.querySelector('[name=\"episodes/6/episode_id\"]').value") == "tides-s2e1"
    desk.click("button", "Discard changes")
    desk.click("link", "Salt")
    desk.find("heading", "Salt")
    desk.type("Maturity rating", "TV-14")
    save(desk)
    photograph(desk, "episode", 1200)
    desk.click("button", "Delete tides-s1e3")
    desk.click("button", "Delete it")
    desk.click("button", "Undo the deletion")
    desk.sees("It is scheduled")
    has_no_faults(desk)


def sees_each_from_its_time(bed, device):
    def playable():
        device.open(f"{SITE}/title/tides")
        device.sees(NAMES[-1])
        return device.run(PLAYABLE)

    device.open(f"{SITE}/sign-in")
    sign_in(device)
    device.find("heading", "Home")
    assert playable() == 0
    # In place of a week's wait, the schedule is moved until the next date is seconds away.
    for index in range(6):
        start = int(time.time()) + 6
        first = (start - index * WEEK) * 1000
        bed.cluster.marquee("title", "release", "tides", "--season", 1, "--from", first, "--weekly", "--announce")
        device.wait(lambda count=index + 1: playable() == count, "the next episode appears", 40)
        assert time.time() >= start
        if index == 2:
            look(device, "series-weekly", [(390, 1500), (1280, 1500)], is_live=True)


def begins_two(device):
    for number, second in (2, 35), (1, 20):
        device.click("link", f"{number} {NAMES[number - 1]}…")
        plays(device)
        device.run(video(f"(video.pause(), video.currentTime = {second})"))
        device.until(video("!video.seeking"))
        device.press("Escape")
        device.find("heading", "Episodes")
    device.click("button", "Watched: Salt")
    device.until("!!document.querySelector('.marks [aria-pressed=true]')")
    device.sees("Hebrew")
    device.until("document.querySelector('.title-logo.loaded')")
    look(device, "series-progress", [(390, 1500), (1280, 1500)], is_live=True)


def finds_an_episode(device):
    device.open(f"{SITE}/browse?q=wreck")
    device.sees("The Wreck")
    device.sees("S1:E5 · Tides")
    assert device.run("document.querySelector('.card a').href") == f"{SITE}/watch/tides?episode=tides-s1e5"


def unlocks(tv):
    tv.sees("watching?")
    tv.press("Enter")
    has_focus(tv, "1")
    spell(tv, "1234", "123456789", 3)
    move(tv, "Down", "Unlock")
    tv.press("Enter")


def resumes_both(tv):
    tv.resize(1920, 1080)
    tv.open(f"{SITE}/sign-in")
    sign_in(tv)
    tv.sees("watching?")
    tv.open(f"{SITE}/?tv")
    unlocks(tv)
    has_focus(tv, "Resume")
    tv.press("Enter")
    assert 20 <= plays(tv) < 30
    tv.press("Enter")
    move(tv, "Down", "Play")
    move(tv, "Right", "Episodes")
    tv.press("Enter")
    has_focus(tv, "1Low Water")
    move(tv, "Down", "2The Ferry")
    shoot(tv, "tv-episodes")
    tv.press("Enter")
    tv.until("location.search.includes('s1e2')")
    assert 35 <= plays(tv) < 45
    # A reload keeps the profile open. A launch, which begins without the tab's storage, does not.
    tv.open(f"{SITE}/title/tides")
    tv.sees("Salt")
    move(tv, "Down", "2The Ferry")
    shoot(tv, "tv-series")
    tv.run("sessionStorage.removeItem('unlocked')")
    tv.open(f"{SITE}/title/tides")
    unlocks(tv)
    tv.sees("Salt")
