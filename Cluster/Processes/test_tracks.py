"""Subtitles and dubs that come after a title is published."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urljoin

import data_formats
import fleet
import harness
import pytest
import test_players
import viewers
from api_calls import operate
from cluster import request, wait_until
from recorded_cluster import expect_playback, expect_whole, opened
from test_bad_clips import load_schema
from test_masters import TONES, cues, encode, playlists, tones_by_channel
from titles import API, Title, beeps, ffmpeg, flashes

SUBRIP = "1\n00:00:00,500 --> 00:00:03,500\n{}\n"


def film(directory, seconds=8, name="film.mp4"):
    ffmpeg(*flashes(seconds, "64x36"), *beeps(seconds), "-metadata:s:a", "language=eng", directory / name)
    return directory / name


def tones(file, seconds, layout="stereo"):
    channels = "|".join(f"0.1*sin(2*PI*{hertz}*t)" for hertz in TONES[: 2 if layout == "stereo" else 6])
    ffmpeg("-f", "lavfi", "-i", f"aevalsrc='{channels}':c={layout}:s=48000:d={seconds}", file)
    return file


def subrip(file, text):
    file.write_text(SUBRIP.format(text))
    return file


def track(cluster, *words):
    """What the command says, whether it succeeds or not."""
    done = cluster.run("track", *words, "--secret-file", cluster.directory / "token-secret")
    return done.stdout + done.stderr


def listed(said):
    return [" ".join(line.split()) for line in re.findall(r"(?m)^(?:audio|subtitles)  .*|^subtitles \S+ +webvtt", said)]


def video_files(title):
    """The bytes of each rendition that the MPD names."""
    url = title.encoding()["manifests"]["dash"]
    names = re.findall(r'<Representation id="v.*?<BaseURL>(.*?)<', request("GET", url)[2].decode(), re.DOTALL)
    assert names
    return [request("GET", urljoin(url, name))[2] for name in names]


def settled(title):
    wait_until(lambda: not title.ask("GET", f"videos/{title.name}/track-changes")["changes"], 90, "tracks change")
    return title


def beep_offsets(playlist, *options):
    log = ffmpeg("-copyts", *options, "-i", playlist, "-af", "silencedetect=n=0.02:d=0.3", "-f", "null", "-")[1]
    return [abs(float(time) - second) for second, time in enumerate(re.findall(r"silence_end: (\S+)", log)[:-1], 1)]


@pytest.mark.slow
def test_tracks_are_added_replaced_and_removed(directory):
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        title = encode(cluster, film(directory))
        before, videos = title.encoding(), video_files(title)
        old_playlist = request("GET", before["manifests"]["hls"])[2]
        track(cluster, "add", title.name, "de", subrip(directory / "a.srt", "Guten Tag"))
        track(cluster, "add", title.name, "de", subrip(directory / "a.srt", "Guten Abend"))
        said = track(cluster, "add", title.name, "de", tones(directory / "dub.wav", 8, "5.1"))
        assert listed(said) == ["audio en stereo (default)", "audio de stereo, 5.1, eac3", "subtitles de webvtt"], said
        assert cues(title, "de") == [("00:00.500", "Guten Abend")]
        for group in ("surround", "dolby"):
            (playlist,) = playlists(title, f'"{group}".*LANGUAGE="de"')
            assert tones_by_channel(playlist, 6) == [[tone] for tone in TONES[:6]]
        assert video_files(title) == videos and request("GET", before["manifests"]["hls"])[2] == old_playlist
        title.plays(200, 25, flashes=7).plays(200, 25, flashes=7, kind="dash")

        assert "made for 23.976 fps" in track(cluster, "add", title.name, "de", tones(directory / "slow.wav", 8.342))
        assert "has no audio fr" in track(cluster, "remove", title.name, "audio", "fr")
        title.has("audio_tracks", "language", ["en", "de", "de", "de"])
        track(cluster, "remove", title.name, "subtitles", "de")
        assert listed(track(cluster, "remove", title.name, "audio", "de")) == ["audio en stereo (default)"]
        assert not playlists(title, 'LANGUAGE="de"')


def languages(title):
    encoding = settled(title).ask("GET", f"videos/{title.name}/encoding")
    return [sorted({one["language"] for one in encoding[name]}) for name in ("audio_tracks", "subtitle_tracks")]


def encode_command(cluster, source):
    words = ["--video-id", "film", "--profile", "fixed_ladder", "--secret-file", cluster.directory / "token-secret"]
    done = cluster.run("encode", source, *words)
    said = " ".join((done.stdout + done.stderr).split())
    return Title.of_job(cluster, "film", re.search(r"job (\S+); it", said)[1]), said


@pytest.mark.slow
def test_an_encode_keeps_removals_until_they_are_undone(directory):
    master = directory / "film.mkv"
    inputs = [*flashes(4, "64x36"), *beeps(4), "-i", subrip(directory / "cues.srt", "Hello")]
    names = {"a:0": "fre", "a:1": "eng", "s:0": "fre", "s:1": "eng"}
    tags = [word for stream, name in names.items() for word in (f"-metadata:s:{stream}", f"language={name}")]
    streams = [word for number in (0, 1, 1, 2, 2) for word in ("-map", number)]
    ffmpeg(*inputs, *streams, "-c:a", "flac", *tags, master)
    subrip(directory / "film.de.srt", "Guten Tag")
    tones(directory / "film.de.wav", 4)
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        assert languages(encode_command(cluster, master)[0]) == [["de", "en", "fr"]] * 2
        for kind in ("audio", "subtitles"):
            for language in ("fr", "de"):
                assert f"removed: {kind} {language}" in track(cluster, "remove", "film", kind, language)
        title, said = encode_command(cluster, master)
        assert languages(title) == [["en"]] * 2 and not playlists(title, 'LANGUAGE="(?:fr|de)"')
        assert "audio fr left out" in said and "film.de.srt: not used" in said and "film.de.wav: not used" in said
        assert title.encoding()["audio_tracks"][0]["is_default"]
        title.plays(100, 25, flashes=3)

        assert "is not removed" in track(cluster, "restore", "film", "audio", "en")
        track(cluster, "restore", "film", "audio", "fr")
        track(cluster, "restore", "film", "subtitles", "de")
        # A dub in place of the source's own track is an editor's decision too.
        track(cluster, "add", "film", "en", directory / "film.de.wav")
        title, _ = encode_command(cluster, master)
        assert languages(title) == [["en", "fr"], ["de", "en"]]
        assert tones_by_channel(playlists(title, 'TYPE=AUDIO.*LANGUAGE="en"')[0], 2) == [[300], [500]]


def test_a_new_cut_is_held_while_it_has_the_old_cuts_tracks(directory):
    def findings(title):
        return [one["text"] for one in title.ended("held")["quality"]["remarks"] if one["verdict"] == "hold"]

    subrip(directory / "film.en.srt", "The old cut")
    tones(directory / "film.de.wav", 4)
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        old, _ = encode_command(cluster, film(directory, 4))
        published = settled(old).encoding()["manifests"]["hls"].rsplit("/", 1)[1]

        # The dub is new, but the same subtitles are beside the source.
        tones(directory / "film.de.wav", 6)
        (finding,) = findings(encode_command(cluster, film(directory, 6))[0])
        assert finding.startswith("subtitles en may not fit the new cut")
        assert "new cut is on hold" in operate(cluster, "jobs", "--json")

        (directory / "film.de.wav").unlink()
        subrip(directory / "film.en.srt", "The new cut")
        new, _ = encode_command(cluster, directory / "film.mp4")
        (finding,) = findings(new)
        assert finding.startswith("dub de: would be lost")
        assert old.encoding()["manifests"]["hls"].endswith(published)

        track(cluster, "remove", "film", "audio", "en")
        operate(cluster, "overrule", new.id, "--reason", "The dub follows")
        assert languages(new) == [[], ["en"]] and cues(new, "en") == [("00:00.500", "The new cut")]


@pytest.mark.slow
def test_a_bad_dub_names_its_cause_and_changes_nothing(directory):
    (directory / "words.wav").write_text("No sound.\n" * 100)
    ffmpeg(*flashes(8, "64x36"), directory / "mute.mov")
    ffmpeg("-f", "lavfi", "-i", "aevalsrc='0|0|0|0|0|0|0|0':d=8", "-c:a", "pcm_s16le", directory / "eight.mka")
    cases = {
        "words.wav": "cannot be read",
        "mute.mov": "no audio",
        "eight.mka": "audio map",
        tones(directory / "other.flac", 4).name: "4.0 s long, and the title 8.0 s; check",
    }
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        assert "No such title" in track(cluster, "add", "nothing", "de", directory / "other.flac")
        title = encode(cluster, film(directory))
        before = title.encoding()["audio_tracks"]
        for name, cause in cases.items():
            said = track(cluster, "add", title.name, "de", directory / name)
            assert name in said and cause in said, said
        assert "names channel 9" in track(
            cluster, "add", title.name, "de", directory / "eight.mka", "--audio-map", "de=8,9"
        )
        assert title.encoding()["audio_tracks"] == before
        ffmpeg(*flashes(8, "64x36"), "-itsoffset", 1, *beeps(7), directory / "late.ts")
        track(cluster, "add", title.name, "fr", directory / "late.ts")
        offsets = beep_offsets(playlists(title, 'LANGUAGE="fr"')[0])
        assert len(offsets) == 7 and max(offsets) < 0.03, offsets
        said = track(cluster, "add", title.name, "de", directory / "eight.mka", "--audio-map", "de=7,8")
        assert "look  dub de: the audio is silent" in said and title.encoding()["quality"]["verdict"] == "look", said


@pytest.mark.slow
def test_changes_outlast_each_other_a_lost_node_and_another_encode(directory):
    ffmpeg(*beeps(8), directory / "dub.m4a")
    languages = ["da", "es", "fi", "it", "nl", "pl"]
    with harness.running_cluster(directory, 3) as cluster:
        load_schema()
        title = encode(cluster, film(directory), protection="cenc")
        title.encoding()

        def put(number):
            url = f"{API.replace('.1:', f'.{1 + number % 3}:')}/videos/{title.name}/subtitles/{languages[number]}"
            return request("PUT", url, SUBRIP.format(languages[number]).encode(), token=title.token)[0]

        with ThreadPoolExecutor(len(languages)) as pool:
            assert set(pool.map(put, range(len(languages)))) == {204}
        cluster.kill(3)
        Title(cluster, directory / "dub.m4a", title.name, dub="de").ended("published", range(5))
        assert sorted(one["language"] for one in settled(title).encoding()["subtitle_tracks"]) == languages
        (playlist,) = playlists(title, 'TYPE=AUDIO.*LANGUAGE="de"')
        key = re.search(r'URI="([^"]+\.key)"', request("GET", playlist)[2].decode())[1]
        audio = urljoin(playlist, request("GET", playlist)[2].decode().splitlines()[-2])
        offsets = beep_offsets(audio, "-decryption_key", request("GET", urljoin(playlist, key))[2].hex())
        assert b"enca" in request("GET", audio)[2] and len(offsets) == 7 and max(offsets) < 0.005, offsets

        cluster.start(3)
        again = encode(cluster, directory / "film.mp4")
        again.encoding()
        settled(again).has("audio_tracks", "language", ["en", "de"])
        recut = encode(cluster, film(directory, 5, "recut.mp4"), name=title.name)
        assert "dub de: would be lost" in str(recut.ended("held", range(5))["quality"])
        operate(cluster, "overrule", recut.id, "--reason", "The dub follows")
        settled(recut).has("audio_tracks", "language", ["en"])
        assert "look  dub de: left out" in track(cluster, "list", title.name)
        assert "dub de" not in track(cluster, "remove", title.name, "audio", "de")


@pytest.mark.slow
def test_audio_beside_a_silent_master_becomes_its_tracks(directory):
    ffmpeg(*flashes(4, "64x36"), "-c:v", "prores", "-timecode", "01:00:00:00", directory / "film.mov")
    ffmpeg(*beeps(4), directory / "film.en.wav")
    tones(directory / "film.en.commentary.flac", 4)
    tones(directory / "film.en.Ls.wav", 4)
    (directory / "late.srt").write_text("01:00:01,000 --> 01:00:02,000\nHello\n")
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        words = ["--video-id", "film", "--profile", "fixed_ladder", "--secret-file", cluster.directory / "token-secret"]
        said = cluster.marquee("encode", directory / "film.mov", *words)
        title = Title.of_job(cluster, "film", re.search(r"job (\S+);", said)[1])
        tracks = {(one["kind"], one.get("is_default")) for one in title.encoding()["audio_tracks"]}
        assert tracks == {("main", True), ("commentary", None)} and "film.en.Ls.wav: not used" in said, said
        assert "no audio" not in str(title.encoding()["quality"])
        assert max(beep_offsets(playlists(title, "DEFAULT=YES")[0])) < 0.005
        assert "pass  subtitles en were taken to count from 1:00:00" in track(
            cluster, "add", "film", "en", directory / "late.srt"
        )
        assert cues(title, "en") == [("00:01.000", "Hello")]


# Chooses German, and reports the strongest tone that the browser has played.
HEAR_GERMAN = """
const sound = new AudioContext(), analyser = sound.createAnalyser();
const levels = new Float32Array(analyser.frequencyBinCount);
sound.createMediaElementSource(harness.video).connect(analyser);
harness.video.muted = false;
sound.resume();
let heard;
harness.video.addEventListener("timeupdate", () => {
  analyser.getFloatFrequencyData(levels);
  const strongest = levels.indexOf(Math.max(...levels));
  if (harness.video.currentTime < 7.5) heard = strongest * sound.sampleRate / analyser.fftSize;
});
const withCues = window.report;
window.report = () => JSON.stringify({...JSON.parse(withCues()), heard});
"""
CHOOSE_GERMAN = {
    "hlsjs": "player.setAudioOption({lang: 'de'});",
    "shaka": "player.selectVariantTrack(player.getVariantTracks().find(one => one.language == 'de'), true);",
    "dashjs": "player.setCurrentTrack(player.getTracksFor('audio').find(one => one.lang == 'de'));",
}


@pytest.mark.peers("players")
@pytest.mark.slow
def test_chromium_plays_both_new_tracks(directory):
    ffmpeg("-f", "lavfi", "-i", "sine=1500:d=8", directory / "dub.wav")
    with harness.running_cluster(directory, 1) as cluster, test_players.pages() as base:
        load_schema()
        title = encode(cluster, film(directory))
        title.encoding()
        # The film plays while the script chooses the tracks, so the cue lasts to its end.
        (directory / "a.srt").write_text("00:00:00,500 --> 00:00:08,000\nGuten Abend\n")
        track(cluster, "add", title.name, "de", directory / "a.srt")
        track(cluster, "add", title.name, "de", directory / "dub.wav")
        for player, kind in test_players.PLAYERS:
            script = test_players.NOTE_CUES + HEAR_GERMAN + test_players.SHOW_SUBTITLES[player] + CHOOSE_GERMAN[player]
            report = test_players.play(base, player, title.encoding()["manifests"][kind], script)
            assert report["cues"] == ["Guten Abend"] and abs(report["heard"] - 1500) < 30, json.dumps(report)


@pytest.mark.slow
@pytest.mark.parametrize("number", [1, 2, 3])
def test_titles_of_earlier_releases_take_new_tracks(directory, number):
    dub = tones(directory / "dub.wav", data_formats.FRAMES / 25)
    with opened(directory, number) as (cluster, expected):
        expect_whole(cluster, expected, number)
        title = Title.of_job(cluster, data_formats.VIDEO, expected["queued_job"])
        wait_until(lambda: "the schema is up to date" in operate(cluster, "schema", "apply", "--dry-run"), 90, "tables")
        before = video_files(title)
        track(cluster, "add", title.name, "de", subrip(directory / "a.srt", "Guten Abend"))
        said = track(cluster, "add", title.name, "de", dub)
        assert listed(said) == ["audio und stereo (default)", "audio de stereo", "subtitles de webvtt"], said
        assert tones_by_channel(playlists(title, 'TYPE=AUDIO.*LANGUAGE="de"')[0], 2) == [[300], [500]]
        assert cues(title, "de") == [("00:00.500", "Guten Abend")] and video_files(title) == before
        expect_playback(cluster)


@pytest.mark.slow
def test_an_edge_serves_the_old_and_the_new_tracks(directory):
    with harness.running_cluster(directory, 1) as cluster:
        load_schema()
        edges = fleet.Fleet(cluster, 1)
        title = encode(cluster, film(directory))
        title.encoding()
        edges.fill()

        def on_edge(viewer):
            url = fleet.steered_manifest(viewer, title.name, edges=1)["manifests"]["hls"]
            return fleet.at(f"http://{fleet.edge_address('edge-1')}:{fleet.PORT}", url)

        early, late = viewers.make(cluster, ["GB", "GB"])
        old = on_edge(early)
        track(cluster, "add", title.name, "de", tones(directory / "dub.wav", 8, "5.1"))
        new = on_edge(late)
        for url, audio in ((old, 0), (new, 1)):
            assert (
                ffmpeg("-i", url, "-map", "0:v:0", "-map", f"0:a:{audio}", "-f", "framecrc", "-")[0].count(b"\n0,")
                == 200
            )
        assert (
            b'CHANNELS="6"' in request("GET", new)[2] and b'CHANNELS="6"' not in request("GET", f"{new}?channels=2")[2]
        )


@pytest.mark.slow
def test_late_tracks_survive_a_restore_and_can_be_changed_after_it(directory):
    target = directory / "target"
    for name in ("first", "second"):
        (directory / name).mkdir()
    with harness.running_cluster(directory / "first", 1) as cluster:
        load_schema()
        title = encode(cluster, film(directory))
        title.encoding()
        track(cluster, "add", title.name, "de", subrip(directory / "a.srt", "Guten Abend"))
        before = listed(track(cluster, "add", title.name, "de", tones(directory / "dub.wav", 8)))
        assert before == ["audio en stereo (default)", "audio de stereo", "subtitles de webvtt"]
        cluster.marquee("backup", "create", "--to", target, "--secret-file", cluster.directory / "token-secret")
    with harness.running_cluster(directory / "second", 1) as cluster:
        cluster.marquee("backup", "restore", "--from", target, "--secret-file", cluster.directory / "token-secret")
        said = track(cluster, "add", title.name, "fr", subrip(directory / "a.srt", "Bonsoir"))
        assert listed(said) == [*before, "subtitles fr webvtt"], said
        title = Title.of_job(cluster, title.name, title.id)
        assert cues(title, "de") == [("00:00.500", "Guten Abend")]
        (playlist,) = playlists(title, 'TYPE=AUDIO.*LANGUAGE="de"')
        assert tones_by_channel(playlist, 2) == [[tone] for tone in TONES[:2]]
