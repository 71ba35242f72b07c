"""The viewer's pages in a real browser. Their pictures are kept in .build/screenshots, to be looked at."""
import datetime
import json
import re
import subprocess
from urllib.parse import quote

import billing
import harness
import pytest
import library
import viewers
from browser import browser
from cluster import ROOT, TOOLS, address, expect, load_schemas, request
from peer_software import PEERS
from pages import BUNNY, PASSWORD, SITE, TRAILER, plays, publish, served, sign_in, sign_up, video
from titles import WORKERS, beeps, ffmpeg

SCREENSHOTS = ROOT / ".build" / "screenshots"
SCREENS = [(390, 844), (1280, 800), (2560, 1440)]
EPISODES = [f"rides-{number}" for number in range(1, 6)]
RIDES = {
    "video_id": "rides", "title": "Short Rides", "type": "series", "release_year": 2012, "genres": ["Documentary"], "maturity_rating": "TV-MA", "popularity": 900,
    "synopsis": "A city, seen from the saddle: one street an episode.", "cast": ["Alex Wheeler", "Sam Spoke"],
    "episodes": [{"season_number": 1 + at // 4, "episode_number": 1 + at % 4, "episode_id": name, "title": f"The {word} Street", "duration_ms": 10_000,
                  "synopsis": "The lights change, and everybody is off at once."} for at, (name, word) in enumerate(zip(EPISODES, "First Second Third Fourth Fifth".split()))],
    "markers": [{"kind": "intro", "from_ms": 0, "to_ms": 6000, "episode_id": "rides-1"}, {"kind": "credits", "from_ms": 7000, "to_ms": 10_000, "episode_id": "rides-1"}],
}
SCRIPT = '<img src=x onerror="window.owned=1"><script>window.owned=1</script>'
HOSTILE = [
    {"video_id": "markup", "title": SCRIPT, "synopsis": SCRIPT, "genres": [SCRIPT], "cast": [SCRIPT]},
    {"video_id": "long", "title": "W" * 500, "synopsis": "W" * 4000, "genres": ["W" * 200], "cast": ["W" * 200], "maturity_rating": "W" * 32},
    {"video_id": "turned", "title": "\u202eفيلم طويل 🎬👩‍👩‍👧‍👦 שלום", "synopsis": "قصة 🍿 " * 400, "cast": ["ليلى"]},
]
SELLER = "Łódź Σινεμά Кино 映画 영화 SA"
# Problems that only staff and programs are told.
NOT_FOR_VIEWERS = set("""artwork-kind catalog-file changes-gone digest disk-full exists experiment filters held-gone host idempotency-key image-damaged image-too-large
internal job-over leaving media-type member-stays method no-account no-filter no-job no-member no-upload no-window node not-an-image not-held not-subtitles
offset outdated overtaken precondition quota range request schema scope staff subject subtitle-tracks removed-tracks upload-there windows
adjustment four-eyes no-customer no-systems plans-are-sold price-book signature signature-time hold level no-encoder totp-code totp-pause totp-required totp-unstarted
title-deleted collections no-collection no-trailer edge edge-key edges no-edge too-many-jobs unknown-job unknown-keyspace unknown-table
bucket not-retryable backup restore-refused no-target comparing no-comparison cannot-listen drained ring-changing table-exists
contrast unusable-file index-unavailable incomplete-snapshot snapshot-exists snapshot-failed too-many-snapshots unknown-snapshot
no-report report-size customer-file no-email authorization-pending slow-down grant-type feature-level no-quorum
already-refunded no-difference cdn-open catalog-full milder-rating not-encrypted title-too-large viewer""".split())


def rides(directory):
    ffmpeg("-i", TOOLS / "clips" / "bikes.mp4", "-s", "320x136", "-r", 12, "-preset", "ultrafast", directory / "ride.mp4")
    return directory / "ride.mp4"


def has_no_faults(*devices):
    for device in devices:
        expect(not device.run("seen.faults"), device.run("seen.faults"))


@pytest.mark.slow
def test_the_sign_in_page_makes_few_requests(directory):
    with harness.running_cluster(directory), browser() as device:
        load_schemas()
        device.open(f"{SITE}/sign-in")
        device.find("heading", "Sign in")
        urls = device.run("performance.getEntries().map(one => one.name).filter(name => name.startsWith('http'))")
        assert sorted(url.rpartition("/")[2] for url in urls if url.endswith(".js")) == ["app.js", "support.js"]
        assert len(urls) <= 10, urls
        has_no_faults(device)


@pytest.mark.slow
def test_an_evening_from_signing_up_to_the_last_episode(directory):
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as laptop, browser(390, 844) as phone:
        (directory / "cues.srt").write_text(library.SUBRIP.format("A <i>rabbit</i> wakes up."))
        ffmpeg("-i", TRAILER, *beeps(55), "-i", directory / "cues.srt", *"-map 0:v -map 0:a -map 1 -map 2 -s 640x360 -r 12 -preset ultrafast".split(),
               "-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=ger", "-metadata:s:s", "language=eng", directory / "bunny.mkv")
        ride = rides(directory)
        publish(cluster, [BUNNY, RIDES, *viewers.films(viewers.OUR_FILMS)],
                [("bunny", directory / "bunny.mkv", {"protection": "cenc"}), *[(name, ride, {}) for name in EPISODES]])
        sign_up(laptop)
        finds_and_lists(laptop)
        steers_the_player(laptop)
        goes_on_elsewhere(laptop, phone)
        watches_a_series(laptop)
        keeps_children_out(laptop)
        leaves(laptop, phone)
        has_no_faults(laptop, phone)


def finds_and_lists(device):
    device.click("link", "Search")
    device.type("Search", "metropolsi", role="searchbox")
    device.sees("1 title")
    device.click("link", "Metropolis…")
    device.click("button", "Add to My List")
    device.find("button", "Remove from My List")
    device.click("link", "My List")
    device.find("button", "Remove Metropolis from My List")
    # With a remote control.
    device.click("link", "Films")
    device.click("button", "Comedy…")
    device.until("location.search.includes('genre=Comedy') && document.querySelector('.chip[aria-pressed=true]:focus')")
    device.press("ArrowDown", "ArrowRight", "ArrowLeft")
    expect(device.focus.startswith("Big Buck Bunny"), f"the arrows lead to {device.focus}")
    device.until("document.querySelector('.peek .thumbnail')?.style.backgroundImage")
    device.press("Enter")
    device.find("heading", "Big Buck Bunny")


def steers_the_player(device):
    device.click("link", "Play")
    plays(device)
    device.click("button", "Audio and subtitles")
    device.click("button", "German")
    device.wait(lambda: len(device.all("button", "English")) == 2, "there are subtitles")
    device.run("[...document.querySelectorAll('[aria-label=Subtitles] button')].at(-1).click()")
    device.sees("A rabbit wakes up.")
    device.press("Escape")
    device.press("ArrowDown", "ArrowDown", "ArrowDown", "ArrowDown", *["ArrowRight"] * 5)
    expect(device.focus == "Settings", f"the arrows lead to {device.focus}")
    device.press("Enter")
    device.click("button", "240p")
    device.click("button", "2×")
    device.until(video("video.videoHeight == 240 && video.playbackRate == 2"))
    device.press("Escape", "k")
    device.click("slider", "Position")
    device.until(video("video.paused && Math.abs(video.currentTime - 27.5) < 1 && !video.seeking"))
    device.until("document.querySelector('.bubble .thumbnail').style.backgroundImage")
    device.press("k")
    plays(device, 28)
    device.press("k")


def goes_on_elsewhere(first, second):
    paused_at = first.run(video("video.currentTime"))
    second.open(f"{SITE}/title/bunny")
    sign_in(second)
    second.click("link", "Resume")
    second.sees("screens are all in use")
    second.click("button", "Stop it and watch here")
    plays(second)
    resumed = second.run("seen.beganAt")
    expect(abs(resumed - paused_at) < 0.5, f"it was paused at {paused_at} and goes on at {resumed}")
    second.press("l")
    plays(second, paused_at + 10)
    second.click("button", "Back")
    first.sees("stopped from another device", 30)
    # What it has said as it stopped is older than that.
    first.click("link", "Back to Home")
    first.click("link", "Big Buck Bunny…")
    plays(first)
    expect(first.run("seen.beganAt") > paused_at + 9, f"it goes on at {first.run('seen.beganAt')}")
    first.press("l", "l")
    first.find("heading", "The End")


def watches_a_series(device):
    def episode(number):
        device.sees(f"S1:E{number}")
        plays(device)

    device.open(f"{SITE}/title/rides")
    device.click("link", "1 The First Street…")
    device.run("addEventListener('seeking', ({target}) => window.sought = target.currentTime, true)")
    device.click("button", "Skip intro")
    device.until("window.sought == 6")
    device.click("button", "Play next…")
    # Nobody does anything any more.
    for number in (2, 3, 4):
        episode(number)
        device.run(video("(video.currentTime = 9)"))
    device.click("button", "Keep watching")
    device.sees("S2:E1")
    plays(device)
    device.press("Escape")
    device.find("heading", "Episodes")


def keeps_children_out(device):
    device.open(f"{SITE}/profiles")
    device.click("button", "Add profile")
    device.type("Name", "Byron")
    device.choose("May watch", "Titles for kids")
    device.click("button", "Save")
    device.find("button", "Byron")
    device.click("link", "Manage profiles")
    device.click("button", "Edit Ada")
    device.click("button", "Set a PIN")
    device.type("PIN", "1815")
    device.type("Account password", PASSWORD)
    device.click("button", "Save PIN")
    device.click("link", "Done")
    device.click("button", "Byron")
    device.find("heading", "Big Buck Bunny")
    expect("Short Rides" not in device.text and "Kids" in device.text, device.text)
    for path, words in (("watch/rides", "isn’t for this profile"), ("account", "for grown-ups")):
        device.open(f"{SITE}/{path}")
        device.sees(words)
    device.click("link", "Switch profile")
    device.click("button", "Ada")
    for pin, words in (("1852", "That PIN isn’t right."), ("1815", "Short Rides")):
        device.type("PIN", pin)
        device.press("Enter")
        device.sees(words)


def leaves(device, other):
    device.open(f"{SITE}/history")
    device.click("button", "Remove Short Rides from your history")
    device.wait(lambda: "Short Rides" not in device.text and "Big Buck Bunny" in device.text, "it is gone from the history")
    device.open(f"{SITE}/account")
    device.choose("Language", "Deutsch")
    device.type("Account password", PASSWORD)
    device.press("Enter")
    device.find("heading", "Konto")
    device.run("URL.createObjectURL = blob => (blob.text().then(text => window.saved = text), 'about:blank'); HTMLAnchorElement.prototype.click = () => {}")
    device.click("button", "Herunterladen")
    expect(json.loads(device.until("window.saved"))["email"] == "ada@example.org", "her data are not hers")
    device.click("button", "Konto löschen")
    device.type("Passwort des Kontos", PASSWORD)
    device.click("button", "Endgültig löschen")
    device.find("heading", "Anmelden")
    other.open(SITE)
    other.find("heading", "Sign in")


@pytest.mark.slow
def test_a_film_goes_on_whichever_node_dies(directory):
    def stat(name):
        return int(device.wait(lambda: re.search(rf"{name}\s+127.0.0.(\d)", device.text), f"it says {name}")[1])

    with harness.running_cluster(directory, 3) as cluster, browser() as device:
        ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=6:d=180", *beeps(180), "-preset", "ultrafast", directory / "long.mp4")
        publish(cluster, [BUNNY], [("bunny", directory / "long.mp4", {})])
        sign_up(device)
        device.click("link", "Play")
        plays(device)
        device.click("button", "Settings")
        device.click("button", "Show")
        device.click("button", "2×")
        device.press("Escape")
        killed = []
        for node in (lambda: 1, lambda: stat("API at"), lambda: stat("Media from")):
            device.until(video("video.buffered.end(0) > video.currentTime + 55"))
            killed.append(node())
            was = (stat("API at"), device.run(video("video.buffered.end(0)")))
            expect(was[1] < 120, f"only {180 - was[1]} s are yet to fetch")
            cluster.kill(killed[-1])
            # A pause tells the service where it is.
            device.press("k", "k")
            device.until(video(f"video.buffered.end(0) > {was[1]} + 5"))
            device.wait(lambda: killed[-1] not in (stat("API at"), stat("Media from")), "it has turned to others")
            cluster.start(killed[-1])
            cluster.wait_for_views((1, 2, 3), up=(1, 2, 3))
        # What has come from the others is played.
        device.run(video("(video.currentTime = video.buffered.end(0) - 4)"))
        plays(device, device.run(video("video.buffered.end(0)")))
        stalls = device.run("seen.stalls")
        expect(all(stall.get("ms", 9999) <= 1000 for stall in stalls), stalls)
        has_no_faults(device)
        print(f"        nodes {killed} were killed in turn: {len(stalls)} stalls", flush=True)


def look(device, name, screens=SCREENS, is_live=False):
    """At each size and in both lights: nothing sticks out, axe finds nothing serious, and nothing has moved."""
    shift = device.run("seen.shift")
    expect(is_live or shift < 0.02, f"{name}: its layout has shifted by {shift}")
    device.run((TOOLS / "axe.js").read_text() + ";0")
    for width, height in screens:
        device.resize(width, height)
        for scheme in ("dark", "light"):
            device.prefer(scheme)
            device.screenshot(SCREENSHOTS / f"{name}-{width}-{scheme}.jpg")
            if (width, scheme) in ((390, "dark"), (1280, "light")):
                faults = device.run("""axe.run({resultTypes: ["violations"]}).then(({violations}) => violations
                  .filter(one => ["serious", "critical"].includes(one.impact)).map(one => [one.id, one.nodes[0].html, one.nodes[0].failureSummary]))""")
                expect(not faults, f"{name} at {width}, {scheme}: {faults}")
    for width in (360, 3840):
        device.resize(width, 800)
        wide = device.run("""[...document.querySelectorAll("body :not(.scroller *, summary *, .track *, .chips *, .backdrop *, bdi, bdi *, svg *, small)")]
          .find(one => one.getBoundingClientRect().right > innerWidth + 1)?.outerHTML.slice(0, 200)""")
        expect(not wide, f"{name}: at {width} px this sticks out: {wide}")
    for width in (320, 390) if device.run("!!document.querySelector('.billboard .actions')") else ():
        device.resize(width, 800)
        buttons = device.run("""[...document.querySelectorAll(".billboard .actions > *")].map(one => [one.offsetTop, one.offsetHeight,
          [one, ...one.querySelectorAll("span")].some(part => part.scrollWidth > part.clientWidth + 1) || one.getBoundingClientRect().right > innerWidth])""")
        expect(all(one == [*buttons[0][:2], False] for one in buttons), f"{name}: at {width} px the billboard's buttons wrap or are cut: {buttons}")
    expect(not device.run("window.owned"), f"{name} has run somebody's script")
    has_no_faults(device)
    device.resize(*SCREENS[1])


@pytest.mark.peers("traces")
@pytest.mark.slow
def test_each_page_is_sound_and_nobodys_to_abuse(directory):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    with harness.running_cluster(directory, configuration=WORKERS) as cluster, browser() as device:
        ffmpeg("-ss", 8, "-i", TRAILER, "-t", 12, "-r", 12, "-preset", "ultrafast", "-crf", 16, directory / "bunny.mp4")
        publish(cluster, [BUNNY, RIDES, *HOSTILE, *viewers.films(viewers.OUR_FILMS)], [("bunny", directory / "bunny.mp4", {}), ("rides-1", rides(directory), {})])

        def visit(path, role, name, picture):
            device.open(SITE + path)
            device.find(role, name)
            look(device, picture)

        visit("/", "heading", "Sign in", "sign-in")
        visit("/sign-up", "heading", "Create an account", "sign-up")
        sign_up(device)
        visit("/my-list", "heading", "Your list is empty", "empty")
        device.open(f"{SITE}/title/bunny")
        device.click("button", "I like this")
        device.click("link", "Play")
        plays(device, 2)
        device.press("k")
        device.run("seen.shift = 0")
        look(device, "watch")
        for name in ("rides", *(title["video_id"] for title in HOSTILE)):
            device.open(f"{SITE}/title/{name}")
            device.click("button", "Add to My List")
            device.find("button", "Remove from My List")
            look(device, f"title-{name}")
        visit("/", "heading", "Continue Watching", "home")
        visit("/browse", "button", "Ready to play", "browse")
        for path, heading in (("my-list", "My List"), ("history", "History"), ("account", "Account"), ("profiles", "Who’s watching?")):
            visit(f"/{path}", "heading", heading, path)
        visit("/nowhere", "heading", "We couldn’t find that page.", "missing")
        goes_offline(device)
        words_for_each_problem(device)
        decides_as_the_simulator(device, cluster, directory)
        is_not_abused_by_another_site(device, directory)
        shows_nothing_of_who_was_there(device)


def test_from_signing_up_through_paying_to_playing(directory):
    SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    with harness.running_cluster(directory, configuration=WORKERS + billing.CONFIGURATION) as cluster, browser() as device:
        def operate(*words):
            return cluster.marquee("billing", *words, "--node", address(1), "--secret-file", cluster.directory / "token-secret").strip()

        publish(cluster, [BUNNY], [("bunny", rides(directory), {})])
        operate("promotion", "HELLO", 50, 1)
        prices = json.loads(operate("prices")) | {"from": str(datetime.date.today() + datetime.timedelta(days=4))}
        for seller in prices["sellers"].values():
            seller["name"] = SELLER
        (directory / "prices.json").write_text(json.dumps(prices))
        operate("prices", directory / "prices.json")
        sign_up(device, lands="Choose your plan")
        device.choose("Country", "Germany")
        device.find("link", "Choose the Standard plan")
        look(device, "plans")
        buys(device)
        device.click("link", "Play")
        plays(device)
        device.open(f"{SITE}/membership")
        device.click("link", "Choose the Premium plan")
        device.click("button", "Pay €2.50")
        device.click("button", "Yes, it is me")
        device.click("button", "Redeem a gift")
        device.type("Code", operate("gift", "5", "EUR"))
        device.click("button", "Redeem")
        device.sees("€5.00 of credit")
        operate("skip", "ada@example.org", 31)
        device.wait(lambda: device.open(f"{SITE}/membership") or device.find("heading", "Invoices") and device.all("button", "Pay €12.99"), "it is past due")
        look(device, "membership")
        device.click("button", "Pay €12.99")
        device.click("button", "Yes, it is me")
        pauses_and_cancels(device)
        reads_a_receipt(device)


def buys(device):
    device.click("link", "Choose the Standard plan")
    device.click("button", "Enter a code")
    device.type("Code", "hello")
    device.click("button", "Apply")
    device.sees("€6.49")
    device.click("button", "Add a card")
    device.find("heading", "Choose a card")
    device.screenshot(SCREENSHOTS / "provider.jpg")
    device.click("button", "A card that is declined")
    device.click("button", "Pay €6.49")
    device.sees("nothing was charged")
    look(device, "checkout")
    shows_the_cards_digits_in_german(device)
    device.click("button", "Change card")
    device.click("button", "A card whose bank asks for a second factor")
    for answer in ("No, it is not", "Yes, it is me"):
        device.click("button", "Pay €6.49")
        device.click("button", answer)
    device.find("heading", "Home")


def shows_the_cards_digits_in_german(device):
    def speak(language):
        device.run(f"""Promise.all([{module("texts")}, {module("router")}]).then(([{{speak}}, {{reload}}]) => (speak("{language}"), reload()))""")

    device.resize(*SCREENS[0])
    speak("de")
    cut = device.run("""[...document.querySelectorAll(".name")].filter(one => /Endziffern \\d{4}/.test(one.textContent))
      .map(one => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight)""")
    expect(cut == [False], f"the card's digits are cut off: {cut}")
    speak("en")
    device.resize(*SCREENS[1])


def pauses_and_cancels(device):
    for ask, confirm, words in (("Take a break", "Pause", "pauses on"), ("Cancel membership", "Yes, cancel", "ends on")):
        device.click("button", ask)
        device.click("button", confirm)
        device.sees(words)
        device.click("button", "Keep my membership")
        device.sees("Your next payment is on")
    device.click("button", "Cancel membership")
    device.choose("When?", "Now; days left become credit")
    device.click("button", "Yes, cancel")
    device.find("heading", "Choose your plan")
    device.open(f"{SITE}/watch/bunny")
    device.click("link", "Choose a plan")
    has_no_faults(device)


def reads_a_receipt(device):
    def copied(url):
        (SCREENSHOTS / "receipt.pdf").write_bytes(request("GET", url)[2])
        return subprocess.run(["pdftotext", SCREENSHOTS / "receipt.pdf", "-"], capture_output=True, text=True, check=True).stdout

    _, newest, *_, page, pdf = device.until("(links => links.length && links.map(one => one.href))([...document.querySelectorAll('a[target]')])")
    expect(SELLER in copied(newest), copied(newest))
    printed = copied(pdf)
    device.open(page)
    device.screenshot(SCREENSHOTS / "receipt.jpg")
    for text in (printed, device.text):
        expect(all(words in text for words in ("-000001", "ada@example.org", "50% off (HELLO)", "VAT 19%", "EUR 1.04", "EUR 6.49")), text)


def goes_offline(device):
    def connect(is_connected):
        device.devtools("Network.emulateNetworkConditions", offline=not is_connected, latency=0, downloadThroughput=-1, uploadThroughput=-1)

    device.open(SITE)
    device.find("heading", "Home")
    device.devtools("Network.enable")
    connect(False)
    device.click("link", "My List")
    device.find("heading", "You’re offline…")
    device.screenshot(SCREENSHOTS / "offline.jpg")
    connect(True)
    device.find("heading", "Your ratings")


def module(name):
    """One of Site/exports.js, by its file's name."""
    exported = re.sub("-(.)", lambda found: found[1].upper(), name)
    return f"import(app.src).then(all => all.{exported})"


def words_for_each_problem(device):
    source = "".join(file.read_text() for file in (ROOT / "Sources").rglob("*.swift"))
    kinds = sorted(set(re.findall(r'(?:Problem\(\s*\w+,|refused\(|Problem\(\s*[\w.]+,)\s*"([a-z-]+)",', source)))
    expect(len(kinds) > 80 and "territory" in kinds, kinds)
    told = device.run(f"""Promise.all([{module("problems")}, {module("texts")}]).then(([{{explain, failure}}, {{speak}}]) => ["de", "en"].map(language => {{
      speak(language)
      return {json.dumps(kinds)}.map(kind => [explain({{kind}}), failure({{kind}}, () => {{}}).querySelector("a[href], button")?.textContent])
    }}))""")
    for kind, (german, _), (english, way) in zip(kinds, *told):
        expect(english["isKnown"] != (kind in NOT_FOR_VIEWERS), f"the problem {kind} wants words in Sources/UI/Site/frame/problems.js, or is not for viewers")
        expect(way and english["text"][-1] in ".?" and german["text"] != english["text"], f"{kind}: {english}, {german}, {way}")


def decides_as_the_simulator(device, cluster, directory):
    subprocess.run(["tar", "--zstd", "-xf", PEERS.parent / "data" / "abr" / "traces.tar.zst"], cwd=directory, check=True)
    for number, trace in enumerate(sorted((directory / "traces").iterdir())):
        if number % 4:
            trace.unlink()
    cluster.marquee("abr", "simulate", directory / "traces", directory / "sizes", "--record", directory / "decisions.json")
    decisions = json.loads((directory / "decisions.json").read_text())
    chosen = device.run(f"{module('abr')}.then(({{choose}}) => {json.dumps(decisions)}.map(choose))")
    expect(chosen == [one["rung"] for one in decisions] and len(set(chosen)) >= 5, "the script and the simulator choose other rungs")
    print(f"        {len(chosen):,} decisions of the player's rule are the same in both languages", flush=True)


def is_not_abused_by_another_site(device, directory):
    """The other is on the same host, and so the same site: the browser sends the cookie along."""
    (directory / "evil.html").write_text(f'<iframe src="{SITE}/account"></iframe>')
    with served(directory) as other:
        device.open(f"{other}/evil.html")
        frame = device.devtools("Page.getFrameTree")["frameTree"].get("childFrames", [{"frame": {"url": ""}}])[0]["frame"]
        expect(not frame["url"].startswith(SITE), f"it stands in a frame: {frame}")
        thief = json.dumps(json.dumps({"email": "eve@example.org", "password": PASSWORD}))
        answers = device.run(f"""Promise.all([["accounts", "POST", {thief}], ["refresh", "POST", "{{}}"], ["sessions", "DELETE"]].flatMap(([path, method, body]) =>
          ["include", "omit"].map(credentials => fetch("{SITE}/api/v1/browser/" + path, {{method, body: body && new Blob([body]), credentials}})
            .then(answer => answer.status, () => "unread"))))""")
        expect(answers == ["unread", 403] * 3, answers)
        device.open(f"{SITE}/account")
        device.sees("ada@example.org")
        expect(device.run("document.cookie + JSON.stringify(localStorage)").count("eyJ") == 0, "a script can read a token that was kept")
        for target in (other, "//127.0.0.9", "/\\127.0.0.9", "/.//127.0.0.9", "javascript:owned=1", f"blob:{SITE}/x"):
            device.open(f"{SITE}/profiles?next={quote(target, safe='')}")
            device.click("button", "Ada")
            device.until("location.pathname != '/profiles'")
            expect(device.run("location.origin") == SITE and not device.run("window.owned"), f"{target} leads to {device.run('location.href')}")
            has_no_faults(device)


def shows_nothing_of_who_was_there(device):
    """Every page of the list in app.js, to the next person at the same browser, who claims the first one's profile besides."""
    def secrets():
        return [word for word in ("ada@", "Ada", " left<", "Remove from My List", "Take back", profile) if word in device.run("document.body.outerHTML")]

    paths = re.findall(r'^  "(/.*?)": \{', (ROOT / "Sources" / "UI" / "Site" / "app.js").read_text(), re.M)
    device.open(SITE)
    device.click("button", "Profile and account")
    profile = device.run("localStorage.profile")
    expect(len(paths) > 10 and secrets(), "nothing would be noticed")
    device.click("button", "Sign out")
    device.find("heading", "Sign in")
    device.call("POST", "/back", {})
    device.find("heading", "Sign in")
    sign_up(device, "Eve")
    own = device.run("localStorage.profile")
    for path in paths:
        for claimed in (profile, own):
            device.run(f"localStorage.profile = {json.dumps(claimed)}")
            device.open(SITE + path + "rides" * (len(path) > 1 and path.endswith("/")))
            device.until("document.querySelector('main h1')")
            expect(not secrets(), f"{path} shows {secrets()}")
