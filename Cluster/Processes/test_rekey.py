"""`marquee rekey` replaces a title's keys, and keeps its frames."""

import re
import subprocess

import fleet
import harness
import key_server
import pytest
from api_calls import operate, report
from browser import browser
from cdn_viewer import dash_tracks
from cluster import TOOLS, address, load_schemas, request, wait_until
from pages import BUNNY, plays, publish, sign_up, video
from published_title import PublishedTitle, fetch
from test_cdn import cluster_with_cdn, wait_for_gauge
from test_key_tiers import EDGE, licence, start, subscribers, tracks, wide_clip
from titles import WORKERS, Title, beeps, ffmpeg


def track_urls(manifest):
    url = manifest["manifests"]["dash"].partition("?")[0]
    return tracks({"manifests": {"dash": url}})


def packets(manifest, keys, directory):
    """The time, size and checksum of each decrypted packet, by track."""
    found = {}
    for name, (key_id, url) in track_urls(manifest).items():
        file = directory / "track.mp4"
        file.write_bytes(fetch(url))
        words = ["-copyts", "-decryption_key", keys[key_id].hex(), "-i", file, "-c", "copy", "-f", "framecrc", "-"]
        text = subprocess.check_output([TOOLS / "ffmpeg", "-nostdin", "-v", "error", *words], text=True)
        found[name] = [line.split(",")[1:6] for line in text.splitlines() if line[0] != "#"]
        assert found[name]
    return found


def refusal(cluster, *words):
    done = cluster.run(*words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")
    assert done.returncode
    return done.stdout + done.stderr


def status(url):
    return request("GET", url)[0]


@pytest.mark.slow
@pytest.mark.parametrize("scheme", ["cenc", pytest.param("cbcs", marks=pytest.mark.slow)])
def test_old_streams_finish_unless_they_are_ended(directory, scheme):
    codecs = ["h264"] if scheme == "cenc" else ["h264", "hevc", "av1"]
    clip = wide_clip(directory, 5, 1)
    with harness.running_cluster(directory, 1, WORKERS) as cluster:
        load_schemas()
        title = Title(cluster, clip, "film", protection=scheme, profile="fixed_ladder", codecs=codecs)
        title.ended("published")
        fleet.Fleet(cluster, 1)
        viewer = subscribers(cluster)["premium"]
        first = start(viewer, "film")
        keys = licence(first)
        frames = packets(first, keys, directory)

        assert "finish on the old files" in operate(cluster, "rekey", "film")
        second = start(viewer, "film")
        assert licence(first) == keys and packets(first, keys, directory) == frames
        assert packets(second, licence(second), directory) == frames
        assert not set(licence(second).values()) & set(keys.values())

        old = [url for one in (first, second) for _, url in track_urls(one).values()]
        at_edge = [fleet.at(EDGE, url) for url in old]
        assert set(map(status, at_edge)) == {200}
        purge = report(cluster, "rekey", "film", "--end-streams")["purge"]
        assert set(purge) == {"/cdn/*", *(f"/cdn/{url.rsplit('/', 1)[1]}/*" for _, url in track_urls(second).values())}
        refused = old + [f"{url}/1.mp4" for url in old] + [one["drm"]["license_url"] for one in (first, second)]
        wait_until(lambda: set(map(status, refused)) == {403}, 20, "the node refuses both earlier generations")
        wait_until(lambda: set(map(status, at_edge)) == {404}, 120, "the edge refuses them")
        cluster.kill(1)
        cluster.start(1)
        assert set(map(status, refused)) == {403}
        third = start(viewer, "film")
        assert packets(third, licence(third), directory) == frames


@pytest.mark.slow
def test_a_later_encode_keeps_the_new_keys_and_the_dubs(directory):
    clip = directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=320x180:r=5:d=1", clip)
    ffmpeg(*beeps(1), directory / "dub.wav")
    with harness.running_cluster(directory, 1, WORKERS) as cluster:
        load_schemas()

        def encode(protection):
            return Title(cluster, clip, "film", protection=protection, profile="fixed_ladder").encoding()

        leaked = licence(encode("cenc"))
        operate(cluster, "track", "add", "film", "de", directory / "dub.wav")
        assert report(cluster, "rekey", "--without-tiers")["rekeyed"] == []
        assert report(cluster, "rekey", "--all", "--end-streams")["rekeyed"] == ["film"]
        encode("cenc")

        def with_dub():
            found = PublishedTitle(cluster, "film").encoding
            return found["audio_tracks"] and found

        again = wait_until(with_dub, 20, "the dub is back")
        keys = licence(again)
        assert len(packets(again, keys, directory)["mp4a", 0]) > 40 and not set(keys) & set(leaked)
        operate(cluster, "track", "remove", "film", "audio", "de")
        encode("none")
        assert "not encrypted" in refusal(cluster, "rekey", "film")
        assert "No such title" in refusal(cluster, "rekey", "unknown")
        assert licence(encode("cenc")).items() <= keys.items()


@pytest.mark.slow
def test_a_wrong_key_from_the_key_server_changes_nothing(directory):
    with key_server.running(directory) as server, harness.running_cluster(directory, 1, server.configuration) as one:
        load_schemas()
        title = Title(one, wide_clip(directory, 1, 2), "film", protection="cbcs", profile="fixed_ladder")
        before = title.encoding()
        frames = packets(before, server.keys, directory)
        key_id = key_server.key_id(server, "HD2")
        right, server.keys[key_id] = server.keys[key_id], bytes(16)
        assert "check that the key server still has its key" in refusal(one, "rekey", "film", "--end-streams")
        server.keys[key_id] = right
        assert packets(title.encoding(), server.keys, directory) == frames
        operate(one, "rekey", "film")
        after = title.encoding()
        assert packets(after, server.keys, directory) == frames
        assert not {key for key, _ in tracks(after).values()} & {key for key, _ in tracks(before).values()}


@pytest.mark.peers
@pytest.mark.slow
def test_a_purged_cdn_does_not_get_the_old_files_again(directory):
    with cluster_with_cdn(directory, 1) as (cluster, cdn), cdn.running():
        load_schemas()
        Title(cluster, wide_clip(directory, 1, 2), "film", protection="cenc", profile="fixed_ladder").ended("published")
        wait_for_gauge(cluster, "in_use", 1)
        viewer = subscribers(cluster)["premium"]
        manifest = start(viewer, "film")
        old = [track[1] for track in dash_tracks(manifest["manifests"]["dash"]).urls]
        said = operate(cluster, "rekey", "film", "--end-streams")
        assert all(re.search(r"/cdn/[^/]+/", url)[0] + "*" in said for url in old)
        wait_until(lambda: status(manifest["drm"]["license_url"]) == 403, 20, "the node knows")
        assert set(map(status, old)) == {403}
        assert {status(track[1]) for track in dash_tracks(start(viewer, "film")["manifests"]["dash"]).urls} == {200}


@pytest.mark.peers
@pytest.mark.slow
def test_the_web_app_goes_on_with_the_new_keys(directory):
    clip = directory / "film.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=5:d=240", *beeps(240), "-preset", "ultrafast", clip)
    with harness.running_cluster(directory, 1, WORKERS) as cluster, browser() as device:
        publish(cluster, [BUNNY], [("bunny", clip, {"protection": "cenc", "profile": "fixed_ladder"})])
        sign_up(device)
        device.click("link", "Play")
        plays(device)
        manifest = PublishedTitle(cluster, "bunny").encoding
        operate(cluster, "rekey", "bunny", "--end-streams")
        wait_until(lambda: status(manifest["drm"]["license_url"]) == 403, 20, "the node knows")
        device.run(video("(video.currentTime = 220)"))
        device.until(video("video.currentTime > 222 && !video.paused"))
