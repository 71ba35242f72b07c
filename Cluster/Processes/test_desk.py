"""The desk in a real browser. Its pictures are kept in .build/screenshots, to be looked at."""

import json
import time

import billing
import encodes
import harness
import library
import pytest
from browser import browser
from cluster import address, load_schemas, request, wait_until
from pages import SITE, TRAILER, plays, served, sign_up, video
from test_accounts import ask
from test_accounts import sign_up as register
from test_console import ADMIN, PASSWORD, SIZES, sign_in
from test_pages import HOSTILE, RIDES, SCREENSHOTS, SCRIPT, has_no_faults, look
from titles import WORKERS, ffmpeg

QUICK = {"preset": "veryfast", "profile": "fixed_ladder"}
# A job of one chunk has no report until it ends.
CHUNKS = "encoding: {workers: 2, chunk_s: 4}\n"
DAY_MS = 86_400_000
# The second part of an upload never gets an answer.
STALL_UPLOAD = """{
  const real = fetch
  window.fetch = (path, options) => /offset=[1-9]/.test(path) ? new Promise(() => {}) : real(path, options)
}"""
RECORD_OFFSETS = """{
  const real = fetch
  window.offsets = []
  window.fetch = (path, options) => (offsets.push(...String(path).match(/(?<=offset=)\\d+/) ?? []), real(path, options))
}"""


def photograph(device, name, height=None):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    device.wait(lambda: "Loading…" not in device.text, "every panel is loaded")
    device.run("scrollTo(0, 0)")
    look(device, f"desk-{name}", [(width, height or usual) for width, usual in SIZES], is_live=True)


def open_desk(device, name, path="", site=SITE):
    device.open(f"{site}/desk{path}")
    sign_in(device, name)
    device.find("button", "Sign out")


def api(method, path, token, body=None):
    status, _, text = request(method, f"{SITE}/api/v1/{path}", body, token=token)
    assert status < 300, (path, text)
    return json.loads(text or "{}")


def save(device, button="Save"):
    device.click("button", button)
    device.until("document.querySelector('.save-bar').hidden && !document.querySelector('[aria-busy]')")


@pytest.mark.slow
def test_an_editor_publishes_a_clip_and_a_viewer_plays_it(directory):
    with harness.running_cluster(directory, configuration=CHUNKS) as cluster, browser() as desk, browser() as viewer:
        load_schemas()
        token = cluster.hire("eve", "licensing", PASSWORD)
        clip = directory / "big_buck.bunny.mp4"
        ffmpeg("-ss", 8, "-i", TRAILER, "-t", 12, "-s", "480x270", "-r", 12, "-preset", "ultrafast", "-crf", 16, clip)
        # An MP4 box of free space makes it longer than one part.
        clip.write_bytes(clip.read_bytes() + (9 << 20).to_bytes(4) + b"free" + bytes((9 << 20) - 8))
        open_desk(desk, "eve")
        desk.sees("No encode is held")
        uploads(desk, clip)
        sign_up(viewer)
        viewer.open(f"{SITE}/title/bunny")
        viewer.wait(lambda: viewer.all("link", "Back to Home"), "a draft is not found")
        edits(desk)
        licenses(desk)
        desk.sees("It has a published encode", 180)
        desk.sees("It is a draft")
        takes_artwork_and_subtitles(desk, directory, token)
        desk.click("button", "Publish")
        desk.sees("Viewers there can play it")
        photograph(desk, "title", 2400)
        plays_where_it_is_licensed(viewer, desk)
        desk.click("link", "Report")
        desk.sees("Lowest quality")
        photograph(desk, "encode", 1300)
        trail = request("GET", f"{ADMIN}/audit", token=cluster.hire("olga", "operator", PASSWORD))[2]
        done = {entry["operation"] for entry in json.loads(trail)["changes"] if entry["who"] == "staff:eve"}
        assert {"putTitle", "createEncode", "addWindowForEditors", "putArtwork", "putSubtitles"} <= done
        has_no_faults(desk, viewer)


def uploads(desk, clip):
    desk.click("link", "Upload")
    desk.run(STALL_UPLOAD)
    desk.drop("Choose videos", clip)
    desk.type("ID", "bunny")
    desk.choose("Encoder effort", "Very fast")
    photograph(desk, "upload")
    desk.click("button", "Start the upload")
    desk.sees("8 MiB of")
    desk.click("button", f"Pause {clip.name}")
    desk.open(f"{SITE}/desk/upload")
    desk.run(RECORD_OFFSETS)
    desk.attach("Choose videos", clip)
    desk.sees("will be resumed")
    desk.click("button", "Start the upload")
    desk.sees("queued for encoding")
    assert desk.run("offsets") == [str(8 << 20)]
    desk.click("link", "Follow the encode")
    desk.sees("shots so far", 60)
    desk.click("link", "bunny")


def edits(desk):
    desk.find("heading", "big buck bunny")
    desk.type("Name", "Big Buck Bunny")
    desk.type("Year", "08")
    desk.type("Genres, with commas between", "Comedy, Animated")
    desk.type("Maturity rating", "G")
    desk.type("Synopsis", "A large and gentle rabbit wakes to a fine morning. Three rodents spoil it.")
    desk.click("button", "Add marker")
    desk.type("To second of marker 1", "2.5")
    desk.click("button", "Save")
    desk.sees("Year: ")
    assert desk.focus == "Year"
    desk.type("Year", "2008")
    save(desk)
    desk.find("heading", "Big Buck Bunny")


def licenses(desk):
    desk.click("button", "Add a window")
    desk.type("Countries, such as GB, IE", "gb ie")
    desk.click("button", "Add the window")
    desk.sees("GB, IE (all plans)")
    desk.type("Country", "fr")
    desk.sees("No licence window includes FR")
    desk.type("Country", "GB")
    desk.sees("A licence window allows it")


def takes_artwork_and_subtitles(desk, directory, token):
    desk.until(video("video.readyState > 1"))
    desk.run(video("(video.currentTime = 1)"))
    desk.until(video("!video.seeking && video.readyState > 1"))
    desk.click("button", "Use the frame as poster")
    desk.until("(image => image?.naturalWidth * 3 == image?.naturalHeight * 2)(document.querySelector('.picture img'))")
    desk.until("!document.querySelector('[aria-busy]')")
    cues = directory / "bunny.de.srt"
    cues.write_text(library.SUBRIP.format("Ein Hase wacht auf."))
    desk.attach("Upload a logo", cues)
    desk.sees("Logo: ")
    ffmpeg("-f", "lavfi", "-i", "color=gold:s=320x120", "-frames:v", 1, directory / "logo.png")
    desk.attach("Upload a logo", directory / "logo.png")
    desk.find("image", "The logo")
    desk.attach("Add subtitles", cues)
    desk.click("button", "Add the track")
    desk.find("button", "Remove subtitles de")
    length = next(one["duration_ms"] for one in api("GET", "videos", token)["titles"] if one["video_id"] == "bunny")
    ffmpeg("-f", "lavfi", "-i", f"sine=d={length / 1000}", directory / "bunny.de.wav")
    desk.attach("Add a dub", directory / "bunny.de.wav")
    desk.click("button", "Add the track")
    wait_until(lambda: desk.all("button", "Remove audio de"), 120, "the dub is published")
    assert api("GET", "catalog/bunny", token)["markers"] == [{"kind": "intro", "from_ms": 0, "to_ms": 2500}]


def plays_where_it_is_licensed(viewer, desk):
    """The viewer's country is unknown, and the checklist agrees with what the viewer gets."""
    desk.run("(field => field.dispatchEvent((field.value = '', new Event('input'))))(document.all.country)")
    desk.sees("Viewers there cannot play it")
    viewer.open(f"{SITE}/title/bunny")
    viewer.sees("countr")
    desk.click("button", "Add a window")
    desk.click("button", "Add the window")
    desk.sees("Viewers there can play it")
    viewer.open(f"{SITE}/title/bunny")
    viewer.click("link", "Play")
    plays(viewer)
    viewer.open("about:blank")


@pytest.mark.slow
def test_the_inbox_leads_to_findings_and_acts_in_bulk(directory):
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as desk:
        load_schemas()
        token = cluster.hire("eve", "licensing", PASSWORD)
        fill_inbox(cluster, token)
        open_desk(desk, "eve")
        for words in ("Held", "Needs review", "Failed", "GB (all plans)"):
            desk.sees(words)
        assert not desk.all("checkbox", "Select renewed"), "another window continues its licence"
        photograph(desk, "inbox")
        desk.click("link", "Report on fade")
        desk.click("button", "Show 0:02")
        desk.until(video("!video.seeking && Math.abs(video.currentTime - 2) < 0.05"))
        desk.click("link", "Inbox")
        desk.click("link", "Report on black")
        desk.until(video("video.readyState > 1"))
        photograph(desk, "held", 1100)
        desk.click("link", "Inbox")
        desk.click("button", "Select all encodes")
        desk.click("button", "Publish anyway")
        desk.type("Why QC is overruled", "It is meant to be black")
        desk.click("button", "Publish")
        desk.sees("Published: 1 of 3")
        desk.sees("broken: The job is not held")
        assert api("GET", "videos/black/encoding", token)["quality"]["overruled"]["by"] == "staff:eve"
        desk.click("button", "Retry")
        desk.sees("broken: No live node has its source")
        desk.click("button", "Dismiss")
        desk.sees("No encode is held")
        extends_licences(desk, token)


def fill_inbox(cluster, token):
    clips = {name: cluster.directory / f"{name}.mp4" for name in ("black", "fade", "broken")}
    ffmpeg("-f", "lavfi", "-i", "color=black:s=160x90:r=10:d=2", clips["black"])
    ffmpeg("-f", "lavfi", "-i", "testsrc=s=160x90:r=10:d=5,drawbox=t=fill:c=black:enable='gte(t,2)'", clips["fade"])
    clips["broken"].write_text("This is not a video.")
    for name, clip in clips.items():
        encodes.begin(cluster, clip, name, title=f"The {name} film", **QUICK)
    soon = int(time.time() * 1000) + 5 * DAY_MS
    for name in ("ending", "renewed"):
        api("PUT", f"catalog/{name}", token, {"title": f"The {name} film"})
        api("POST", f"licences/{name}/windows", token, {"territories": ["GB"], "ends_at_ms": soon})
    api("POST", "licences/renewed/windows", token, {"starts_at_ms": soon})
    wait_until(lambda: len(api("GET", "encode-inbox", token)["jobs"]) == 3, 120, "all three need an editor")


def extends_licences(desk, token):
    desk.click("checkbox", "Select ending")
    desk.click("button", "Extend licences")
    desk.run("document.querySelector('dialog input').value = '2099-01-01T00:00'")
    desk.click("button", "Extend")
    desk.sees("No licence ends within 30 days")
    [window] = api("GET", "licences/ending", token)["windows"]
    assert window["territories"] == ["GB"]
    assert window["ends_at_ms"] > 4e12
    has_no_faults(desk)


@pytest.mark.slow
def test_no_edit_is_lost_and_no_title_breaks_a_page(directory):
    with harness.running_cluster(directory) as cluster, browser() as desk:
        load_schemas()
        other = cluster.hire("omar", "content", PASSWORD)
        cluster.hire("cleo", "content", PASSWORD)
        cluster.hire("sam", "support", PASSWORD)
        open_desk(desk, "sam")
        desk.sees("sam does not have the role content")
        desk.click("button", "Sign out")
        sign_in(desk, "cleo")
        imports(desk, directory)
        for title in [*HOSTILE, RIDES]:
            api("PUT", f"catalog/{title['video_id']}", other, title)
        shows_hostile_titles(desk)
        two_editors(desk, other)
        publishes_nothing_by_accident(desk, other)
        survives_failures(desk, cluster, other)
        is_not_abused_by_another_site(desk, directory)


def imports(desk, directory):
    file = directory / "films.csv"
    rows = ["id;Titel;Jahr;Stoff", "m;M;1931;Crime", "bad;Später;bald;Drama", "cafe;Café Électrique;1927;Drama"]
    file.write_bytes("\r\n".join(rows).encode("cp1252"))
    desk.click("link", "Import")
    desk.attach("Choose a catalogue", file)
    desk.sees("2 titles, and 1 row with errors")
    desk.sees("set “Columns” to COLUMN=FIELD")
    assert desk.run("document.querySelector('[aria-label=\"Refused rows\"] td').textContent") == "3"
    photograph(desk, "import", 1300)
    desk.choose("Field for Stoff", "genres")
    desk.wait(lambda: "Ignored columns" not in desk.text and "Preview" in desk.text, "the column is read")
    desk.click("button", "Import 2 titles")
    desk.sees("2 titles imported")
    desk.click("link", "Titles")
    desk.sees("of 2 titles")
    desk.type("Find by name or ID", "electr CAFE", "searchbox")
    desk.sees("1 to 1 of 1 title")
    desk.click("link", "Import")
    desk.attach("Choose a catalogue", file)
    desk.sees("This changes 2 titles: cafe and m.")
    desk.open(f"{SITE}/desk/title?id=cafe")
    desk.until("document.all.genres?.value == 'Drama'")
    desk.sees("Changing licences needs the role licensing")


def shows_hostile_titles(desk):
    desk.click("link", "Titles")
    desk.sees("of 6 titles")
    desk.sees(SCRIPT)
    photograph(desk, "titles")
    for name in ("markup", "long", "turned"):
        desk.open(f"{SITE}/desk/title?id={name}")
        desk.sees("Viewers there cannot play it")
        photograph(desk, f"title-{name}")
    desk.open(f"{SITE}/desk/title?id=rides-2")
    desk.click("link", "Its series")
    desk.click("button", "Publishing")
    desk.sees("0 of 5 episodes")
    desk.click("button", "Episodes")
    desk.click("button", "Add episode")
    desk.click("button", "Save")
    desk.sees("Episodes, row 6")
    photograph(desk, "series", 1500)
    desk.type("Name of episode 6", "The Sixth Street")
    save(desk)
    desk.click("button", "Publishing")
    desk.sees("0 of 6 episodes")


def two_editors(desk, other):
    def change(**fields):
        api("PUT", "catalog/m", other, api("GET", "catalog/m", other) | fields)

    desk.open(f"{SITE}/desk/title?id=m")
    desk.type("Synopsis", "A city hunts a murderer.")
    change(cast=["Peter Lorre"])
    save(desk)
    merged = api("GET", "catalog/m", other)
    assert (merged["cast"], merged["synopsis"]) == (["Peter Lorre"], "A city hunts a murderer.")
    desk.type("Name", "M (1931)")
    desk.type("Maturity rating", "FSK 12")
    change(title="M - Eine Stadt sucht einen Mörder")
    desk.click("button", "Save")
    desk.sees("Eine Stadt")
    photograph(desk, "conflict")
    save(desk, "Keep theirs")
    merged = api("GET", "catalog/m", other)
    assert (merged["title"][:8], merged["maturity_rating"]) == ("M - Eine", "FSK 12")
    desk.wait(lambda: len(desk.all("button", "Load version…")) == 4, "the earlier versions are listed")
    desk.run("[...document.querySelectorAll('[aria-label^=\"Load version\"]')].at(-1).click()")
    save(desk)
    assert "synopsis" not in api("GET", "catalog/m", other)


def publishes_nothing_by_accident(desk, other):
    later = {"title": "Later", "state": "draft", "cast": ["A"]}
    api("PUT", "catalog/later", other, later)
    desk.open(f"{SITE}/desk/title?id=later")
    desk.until("document.all.live_from_ms")
    desk.run("document.all.live_from_ms.value = '2099-01-01T00:00'")
    # A save that is refused must not make a colleague's change look seen.
    api("PUT", "catalog/later", other, later | {"cast": ["A", "Colleague"]})
    desk.type("Year", "08")
    desk.click("button", "Save")
    desk.sees("Year: ")
    desk.type("Year", "2008")
    desk.type("Cast, one name a line", "A\nMine")
    desk.click("button", "Save")
    save(desk, "Keep mine")
    for number in (1, 2):
        desk.click("button", "Add rating")
        desk.type(f"Country of rating {number}", "DE")
    desk.click("button", "Save")
    desk.sees("Two rows have the same country")
    desk.click("button", "Discard changes")
    desk.click("button", "Publish")
    desk.sees("It is scheduled")
    api("PUT", "catalog/later", other, later | {"state": "withdrawn"})
    desk.click("button", "Reschedule")
    desk.click("button", "Keep theirs")
    desk.sees("It was withdrawn")
    assert api("GET", "catalog/later", other)["state"] == "withdrawn"
    desk.open(f"{SITE}/desk/title?id=m")


def survives_failures(desk, cluster, other):
    desk.type("Name", "W" * 4000)
    desk.click("button", "Save")
    desk.sees("512 bytes")
    desk.type("Name", "Kept")
    cluster.kill(1)
    desk.click("button", "Save")
    desk.sees("Your changes are kept in this browser")
    cluster.start(1)
    # A new password ends the session at its next renewal.
    cluster.hire("cleo", "content", PASSWORD)
    desk.run("import(document.querySelector('script').src).then(desk => desk.session.renewAt = 0)")
    desk.sees("Your session has ended")
    desk.open(f"{SITE}/desk/title?id=m")
    sign_in(desk, "cleo")
    desk.sees("Not saved: Name")
    save(desk)
    assert api("GET", "catalog/m", other)["title"] == "Kept"
    has_no_faults(desk)


def is_not_abused_by_another_site(desk, directory):
    """The other is on the same host, and so the same site: the browser sends the cookie along."""
    (directory / "evil.html").write_text(f'<iframe src="{SITE}/desk"></iframe>')
    with served(directory) as other:
        desk.open(f"{other}/evil.html")
        frames = desk.devtools("Page.getFrameTree")["frameTree"].get("childFrames", [])
        assert not any(frame["frame"]["url"].startswith(SITE) for frame in frames)
        statuses = desk.run(f"""Promise.all([["POST", "/tokens", "include"], ["POST", "/tokens", "omit"],
          ["DELETE", "", "include"]].map(([method, path, credentials]) => fetch("{SITE}/staff-session" + path,
          {{method, credentials, body: new Blob(["{{}}"])}}).then(answer => answer.status, () => 0)))""")
        assert statuses == [0, 403, 0]
    desk.open(f"{SITE}/desk")
    desk.find("heading", "Inbox")


@pytest.mark.slow
def test_support_finds_an_account_and_a_refund_needs_approval(directory):
    with harness.running_cluster(directory, configuration=billing.CONFIGURATION) as cluster, browser() as desk:
        load_schemas()
        sam = cluster.hire("sam", "support", PASSWORD)
        cluster.hire("rita", "support", PASSWORD)
        account = make_customer(sam)
        open_desk(desk, "sam", site=ADMIN)
        finds(desk, "nobody@example.org", "No account has this email address")
        finds(desk, "ada@example.org", "television 1")
        desk.sees("No such title")
        desk.click("button", "Refund payment 1")
        desk.type("Reason", SCRIPT)
        desk.type("Amount in GBP…", "1,000")
        desk.click("button", "Refund")
        desk.sees("without a thousands separator")
        desk.type("Amount in GBP…", "12,5")
        desk.click("button", "Refund")
        desk.sees("a second person must approve it")
        desk.find("button", "Reject adjustment 2")
        assert not desk.all("button", "Approve adjustment 2")
        desk.click("button", "Sign out")
        sign_in(desk, "rita")
        finds(desk, "ada@example.org", "Waiting")
        photograph(desk, "support", 1200)
        desk.click("button", "Approve adjustment 2")
        desk.click("button", "Approve")
        desk.sees("sam, then rita")
        books = json.loads(request("GET", account, token=sam)[2])
        assert [refund["amount"] for refund in books["payments"][0]["refunds"]] == [1250]
        assert "example.org" not in desk.run("location.href")
        has_no_faults(desk)


def make_customer(support):
    """With a refusal, and a credit that has used up most of what support may give alone."""
    token = register(1, "ada@example.org")[1]["access_token"]
    customer = billing.Customer(token)
    customer.give_card()
    customer.choose("premium")
    profile = ask(1, "GET", "/profiles", token=token)[1]["profiles"][0]["profile_id"]
    ask(1, "POST", "/playback/manifest", {"video_id": "gone", "profile_id": profile, "device": {"type": "web"}}, token)
    user = json.loads(request("GET", f"{ADMIN}/accounts/ada@example.org", token=support)[2])["user_id"]
    account = f"http://{address(1)}:10000/billing/accounts/{user}"
    credit = {"kind": "credit", "amount": 1000, "reason": "An evening without service"}
    assert request("POST", f"{account}/adjustments", credit, token=support)[0] == 200
    return account


def finds(desk, email, words):
    desk.type("Email address", email)
    desk.click("button", "Find the account")
    desk.sees(words)
