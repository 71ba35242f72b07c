"""Two profiles keep their own tracks on a television and a phone. Screenshots are kept in .build/screenshots."""

import re

import pytest
from account_client import ask
from cluster import request
from engines import engine
from harness import running_cluster
from pages import PASSWORD, SITE, plays, publish, sign_in, video
from test_pages import has_no_faults
from test_television import OtherDevice, shoot
from titles import WORKERS, ffmpeg

EPISODES = [{"season_number": 1, "episode_number": n, "episode_id": f"tides-{n}", "title": "Tide"} for n in (1, 2, 3)]
SERIES = {"video_id": "tides", "title": "Tides", "type": "series", "maturity_rating": "G", "episodes": EPISODES}
HEBREW = "NASA שלחה אותנו לכאן."
JAPANESE = "潮が満ちてきた。"
SDH = "[waves break]"
# Each track's language, cue settings and text.
CUES = [
    ("eng", "", "The tide."),
    ("eng", "", SDH),
    ("heb", "", f"{HEBREW}\nמה עושים עכשיו?"),
    ("jpn", " vertical:rl", JAPANESE),
]
# Pauses each episode as it starts, so that the test decides when it ends.
HOLD = """addEventListener("playing", ({target}) => {
  if (!target.wasHeld) target.pause()
  target.wasHeld = true
}, true)"""
CHOSEN = "[...document.querySelectorAll('dialog [aria-pressed=true]')].map(one => one.textContent)"


def episode_file(directory):
    sources = ["testsrc2=s=160x90:r=4:d=8", "aevalsrc=sin(2000*t)/9:c=5.1:d=8", "aevalsrc=sin(3000*t)/9:c=stereo:d=8"]
    inputs = [word for source in sources for word in ("-f", "lavfi", "-i", source)]
    options = ["-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=ger"]
    for index, (language, settings, text) in enumerate(CUES):
        file = directory / f"{index}.vtt"
        file.write_text(f"WEBVTT\n\n00:00.000 --> 00:08.000{settings}\n{text}\n")
        inputs += ["-i", file]
        options += [f"-metadata:s:s:{index}", f"language={language}"]
    options += [word for index in range(len(sources) + len(CUES)) for word in ("-map", index)]
    options += ["-disposition:s:1", "hearing_impaired", "-c:s", "copy", "-c:a", "flac", "-preset", "ultrafast"]
    ffmpeg(*inputs, *options, directory / "episode.mkv")
    return directory / "episode.mkv"


def choose(device, role, name):
    """With the remote control's Enter on a television."""
    if not device.run("!!document.querySelector('.tv')"):
        device.click(role, name)
        return
    device.give_focus(role, name)
    device.press("Enter")


def begin(device, profile):
    device.open(f"{SITE}/profiles?next=%2Fwatch%2Ftides%3Fepisode%3Dtides-1%26anew")
    device.run(HOLD)
    choose(device, "button", profile)
    is_at(device, 1)


def is_at(device, number):
    device.until(f"document.querySelector('h1 small')?.textContent.includes('S1:E{number}')", 60)
    device.until(video("video.wasHeld"), 30)


def use_menu(device, menu, *choices):
    """Returns what is chosen afterwards."""
    choose(device, "button", menu)
    device.until("document.querySelector('dialog[open]')")
    for choice in choices:
        choose(device, "button", choice)
    chosen = device.run(CHOSEN)
    device.press("Escape")
    device.until("!document.querySelector('dialog')")
    return chosen


def watches_all(device, name, tracks, cue, *, autoplay, sitting=(1, False)):
    for number in 1, 2, 3:
        is_at(device, number)
        assert use_menu(device, "Audio and subtitles") == tracks
        assert tuple(device.run(video("[video.playbackRate, video.muted]"))) == sitting
        device.sees(cue)
        shoot(device, f"preferences-{name}-{number}")
        device.press("k")
        plays(device)
        if not autoplay and number < 3:
            device.until(video("video.ended"), 60)
            assert f"S1:E{number}" in device.text
            choose(device, "button", "Play next…")
    device.sees("The End", 60)
    has_no_faults(device)
    choose(device, "link", "Rate it…")


@pytest.mark.peers
@pytest.mark.slow
def test_two_profiles_keep_their_tracks_and_swap_devices(directory):
    with running_cluster(directory, configuration=WORKERS) as cluster:
        source = episode_file(directory)
        publish(cluster, [SERIES], [(one["episode_id"], source, {}) for one in EPISODES])
        account = OtherDevice()
        kim = account.ask("POST", "/profiles", {"name": "Kim", "maturity_level": "kids"})["profile_id"]
        with engine("chromium87", 1920, 1080) as tv, engine("chromium", 844, 390) as phone:
            tv.open(f"{SITE}/sign-in?tv")
            tv.click("link", "Use a password…")
            phone.open(f"{SITE}/sign-in")
            for device in tv, phone:
                sign_in(device)
                device.sees("Who’s watching?")  # noqa: RUF001
            swap_devices(tv, phone)
        # On a slow machine the first token has expired by now.
        credentials = {"email": "ada@example.org", "password": PASSWORD}
        account.token = ask(1, "POST", "/sessions", credentials)[1]["access_token"]
        other_apps_get_the_choice(account, kim)


def swap_devices(tv, phone):
    adas = ["English (5.1)", "Hebrew", "Large", "Box"]
    begin(tv, "Ada")
    use_menu(tv, "Audio and subtitles", *adas)
    use_menu(tv, "Settings", "1.5×")  # noqa: RUF001
    tv.press("m")
    watches_all(tv, "tv-ada", adas, HEBREW, autoplay=True, sitting=(1.5, True))

    kims = ["German", "Japanese", "Medium", "Yellow"]
    begin(phone, "Kim")
    assert use_menu(phone, "Audio and subtitles") == ["English", "Off", "Medium", "Shadow"]
    use_menu(phone, "Audio and subtitles", *kims)
    choose(phone, "button", "More")
    use_menu(phone, "Settings", "Off")
    watches_all(phone, "phone-kim", kims, JAPANESE, autoplay=False)

    begin(tv, "Kim")
    watches_all(tv, "tv-kim", kims, JAPANESE, autoplay=False)
    # The choice of 5.1 stays with the television.
    begin(phone, "Ada")
    watches_all(phone, "phone-ada", ["English", *adas[1:]], HEBREW, autoplay=True)

    begin(phone, "Ada")
    use_menu(phone, "Audio and subtitles", "English (for the hard of hearing)")
    phone.press("k")
    is_at(phone, 2)
    phone.sees(SDH)
    phone.click("button", "More")
    phone.click("button", "Settings")
    shoot(phone, "preferences-phone-settings")
    phone.press("Escape")
    phone.click("button", "Back")


def other_apps_get_the_choice(account, kim):
    def manifest(profile):
        device = {"type": "smart_tv", "codecs": ["h264", "aac"], "max_channels": 6}
        return account.ask("POST", "/playback/manifest", {"video_id": "tides", "profile_id": profile, "device": device})

    def fetch(url):
        return request("GET", url)[2].decode()

    selected = manifest(account.profile)["selected_tracks"]
    assert (selected["audio"]["format"], selected["subtitles"]["kind"]) == ("5.1", "sdh")
    urls = manifest(kim)["manifests"]
    assert re.findall(r'LANGUAGE="(\w+)".*DEFAULT=YES', fetch(urls["hls"])) == ["de", "de", "ja"]
    assert re.findall(r'lang="(\w+)".*selectionPriority="2"', fetch(urls["dash"])) == ["de"]
    assert account.ask("GET", "/account/data")["preferences"][kim]["autoplay"] is False
