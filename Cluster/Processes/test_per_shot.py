"""A title is encoded shot by shot on three nodes: through kills, at an editor's word, in three codecs, encrypted."""
import base64
import json
import re
import urllib.parse

import harness
import pytest
import key_server
from cluster import TOOLS, address, expect, request, wait_until
from test_bad_clips import USER, load_schema, manifest
from titles import Title, ffmpeg

CHUNKS = "encoding: {chunk_s: 2}\n"
NODES = (1, 2, 3)
BIKES = TOOLS / "clips" / "bikes.mp4"
BIKES_CUTS = [0, 30, 76, 137, 187]


def tracks(title):
    """The addresses of its pictures' and sounds' files."""
    dash = title.encoding()["manifests"]["dash"]
    return [urllib.parse.urljoin(dash, name) for name in re.findall("<BaseURL>(.*?mp4)<", request("GET", dash)[2].decode())]


def frames(source, *options):
    """Each decoded frame's checksum; the decoder must not complain."""
    printed, log = ffmpeg("-v", "error", *options, "-i", source, "-noautoscale", "-f", "framemd5", "-")
    expect(not log, log)
    return [line.rpartition(",")[2] for line in printed.decode().splitlines() if line[0] != "#"]


def begun(cluster):
    return sum((cluster.directory / f"node-{node}" / "node.log").read_text().count("encode attempt started") for node in NODES)


@pytest.mark.slow
def test_kills_cost_the_chunks_in_hand_and_change_no_byte(directory):
    with harness.running_cluster(directory, 3, CHUNKS) as cluster:
        load_schema()
        calm = Title(cluster, BIKES, "calm")
        figures, attempts = calm.figures(), begun(cluster)
        expect([shot["first_frame"] for shot in figures["shots"]] == BIKES_CUTS, figures["shots"])
        top = figures["variants"][0]
        expect(abs(top["vmaf"]["mean"] - 93) < 1 and top["vmaf"]["worst_shot"] >= 88 and len({shot["crf"] for shot in top["shots"]}) > 1, top)

        def doing(metric):
            return wait_until(lambda: [node for node in NODES if any(value for name, value in cluster.metrics(node).items() if name.startswith(metric))],
                              60, f"a node has {metric}")[-1]

        shaken = Title(cluster, BIKES, "shaken")
        wait_until(lambda: "chunks" in shaken.job(), 60, "its shots are found")
        kills = ["marquee_encoding_attempts", "marquee_encode_jobs", "marquee_encoding_attempts", "marquee_encoding_attempts"]
        for metric in kills:
            node = doing(metric)
            cluster.kill(node)
            cluster.start(node)
        names = [[url.rpartition("/")[2] for url in tracks(title)] for title in (calm, shaken)]
        extra = begun(cluster) - 2 * attempts
        expect(names[0] == names[1], names)
        expect(extra <= len(kills), f"{extra} attempts more:\n" + "\n".join(
            f"node {node}: {line}" for node in NODES for line in cluster.log_tail(node, 10_000).splitlines() if shaken.id in line))
        wait_until(lambda: not list(cluster.directory.glob("node-*/data/media/pieces/*")), 30, "the pieces are removed")
        print(f"        {len(kills)} kills cost {extra} attempts besides {attempts}; the same {len(names[0])} files", flush=True)
        # Each segment decodes by itself to what it is within the whole.
        thrifty = Title(cluster, BIKES, "thrifty", target_vmaf=75)
        sizes = [shot["size"] for shot in thrifty.figures()["variants"][0]["shots"]]
        expect(set(sizes) == {"640x272"}, sizes)
        url = thrifty.encoding()["variants"][0]["manifest_url"]
        whole = request("GET", tracks(thrifty)[0])[2]
        start, *segments = [whole[int(at):][:int(count)] for count, at in re.findall(r'BYTERANGE[=:]"?(\d+)@(\d+)', request("GET", url)[2].decode())]
        alone = []
        for segment in segments:
            (directory / "shot.mp4").write_bytes(start + segment)
            alone += frames(directory / "shot.mp4")
        expect(len(alone) == 250 and alone == frames(url), "a shot decodes to other frames within the title")


@pytest.mark.slow
def test_a_workers_rotten_copy_of_the_clip_is_not_encoded(directory):
    def workers(node):
        return f"encoding: {{chunk_s: 5, profile: fixed_ladder, workers: {node - 1}}}\n"

    clip = directory / "clip.mp4"
    ffmpeg("-i", BIKES, "-s", "320x136", "-preset", "ultrafast", clip)
    with harness.running_cluster(directory, 2, workers) as cluster:
        load_schema()
        title = Title(cluster, clip)
        copy = wait_until(lambda: list(cluster.directory.glob("node-2/data/media/pieces/*/clip")), 60, "the worker keeps a copy")[0]
        with open(copy, "r+b") as file:
            for at in range(2000, copy.stat().st_size - 20_000, 5000):
                file.seek(at)
                file.write(bytes(50))
        # The fixed ladder gives it 31 dB, and the rotten copy 9.
        title.is_like(f"movie={clip}", decibels=28)
        expect("fetching it again" in cluster.log_tail(2, 1000), "the copy was not used")


@pytest.mark.slow
def test_an_editor_steers_jobs(directory):
    with harness.running_cluster(directory, configuration="encoding: {chunk_s: 5, profile: fixed_ladder}\n") as cluster:
        load_schema()

        def steer(*words):
            return cluster.run("job", *words, "--node", address(1), "--secret-file", cluster.directory / "token-secret")

        paused, cancelled = Title(cluster, BIKES, "paused"), Title(cluster, BIKES, "cancelled")
        expect("paused" in steer("pause", paused.id).stdout and "cancelled" in steer("cancel", cancelled.id).stdout, "they were not steered")
        patient, urgent = Title(cluster, BIKES, "patient"), Title(cluster, BIKES, "urgent", priority=5)
        urgent.ended("published")
        expect(patient.job()["state"] != "published" and paused.job()["state"] == "paused", (patient.job(), paused.job()))
        # An older job does not take the place of a later one's title.
        steer("pause", patient.id)
        Title(cluster, TOOLS / "clips" / "carphone_pristine.mp4", "patient").ended("published")
        steer("resume", patient.id)
        steer("resume", paused.id)
        paused.plays(250, 25)
        patient.is_refused("a newer encode")
        expect(cancelled.job()["state"] == "cancelled" and manifest(cluster, "cancelled")[0] == 404, cancelled.job())
        expect("The job has already ended" in steer("resume", cancelled.id).stderr, "a cancelled job went on")


@pytest.mark.slow
def test_three_codecs_clear_and_encrypted(directory):
    clip = directory / "clip.mp4"
    ffmpeg("-i", BIKES, "-f", "lavfi", "-i", "sine=r=48000,volume=-15dB", "-t", 3, "-s", "320x136", "-preset", "ultrafast", clip)
    with harness.running_cluster(directory, configuration="encoding: {workers: 3, threads: 2, loudness_lufs: -20}\n") as cluster:
        load_schema()
        clear, *locked = [Title(cluster, clip, scheme or "clear", codecs=["h264", "hevc", "av1"], protection=scheme) for scheme in (None, "cenc", "cbcs")]
        ffmpeg("-f", "lavfi", "-i", "testsrc2=s=96x64:r=0.5:d=14", directory / "slides.mp4")
        ffmpeg("-f", "lavfi", "-i", "testsrc2=s=66x34:d=1", directory / "tiny.mp4")
        Title(cluster, directory / "tiny.mp4", codecs=["av1"], profile="fixed_ladder").ended("published")
        expect(Title(cluster, directory / "slides.mp4", codecs=["hevc"]).figures()["variants"][0]["vmaf"]["mean"] > 85, "x265 starves slides")
        clear.has("variants", "codec", ["h264", "hevc", "av1"])
        wanted = [frames(url) for url in tracks(clear)]
        expect([len(found) for found in wanted[:3]] == [75] * 3, "frames are missing")
        loudness = float(re.findall(r"I: +(\S+) LUFS", ffmpeg("-i", tracks(clear)[3], "-af", "ebur128", "-f", "null", "-")[1])[-1])
        expect(abs(loudness + 20) < 0.5 and json.loads(manifest(cluster, "clear")[2])["drm"] is None, f"it has {loudness} LUFS")
        for title in locked:
            title.ended("published")
            answer = json.loads(manifest(cluster, title.name)[2])
            url = answer["drm"]["license_url"]
            audio_key, video_key = (base64.urlsafe_b64decode(one["k"] + "==") for one in json.loads(request("POST", url, {"kids": [], "type": "temporary"})[2])["keys"])
            expect(request("GET", url)[2] == video_key, "HLS is given another key")
            for track, plain, checksums, key in zip(tracks(title), tracks(clear), wanted, [video_key] * 3 + [audio_key], strict=True):
                encrypted = request("GET", track)[2]
                (directory / "track.mp4").write_bytes(encrypted)
                expect(encrypted[-2000:] != request("GET", plain)[2][-2000:], "it is clear")
                expect(frames(directory / "track.mp4", "-decryption_key", key.hex()) == checksums, f"{title.name} decrypts to other frames")
            # Neither another playback's pass nor another file's permit is good for the key.
            parts, other = url.split("/"), json.loads(manifest(cluster, "clear")[2])["manifests"]["dash"].split("/")
            for at in (-3, -2):
                expect(request("POST", "/".join(parts[:at] + [other[at]] + parts[at + 1:]), b"{}")[0] == 403, "a forged address got the key")
            cluster.marquee("licence", "take-down", title.name, "--why", "a test", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
            expect([request(method, url)[0] for method in ("GET", "POST")] == [403, 403], "a title that is taken down has its key given out")
        again = [Title(cluster, clip, "cenc", **words).job()["recipe"].get("protection") for words in ({}, {"protection": "none"})]
        expect(again == ["cenc", None], f"a title that is encoded anew would have {again}")
        code, _, answer = request("POST", f"http://{address(1)}:8080/api/v1/encodes",
                                  {"video_id": "a", "upload_id": USER, "target_vmaf": 80, "floor_vmaf": 90}, token=clear.token)
        expect(code == 400 and b"/floor_vmaf" in answer, answer)


def test_a_key_server_keeps_the_key_and_gives_the_licences(directory):
    clip = directory / "clip.mp4"
    ffmpeg("-i", BIKES, "-t", 2, "-s", "320x136", "-preset", "ultrafast", clip)
    with key_server.running(directory) as server, harness.running_cluster(directory, configuration=server.configuration) as cluster:
        load_schema()
        clear, locked = Title(cluster, clip, "clear"), Title(cluster, clip, "locked", protection="cbcs")
        track = request("GET", tracks(locked)[0])[2]
        key_id = key_server.key_id(server, "SD+HD1")
        key = server.keys[key_id]
        (directory / "track.mp4").write_bytes(track)
        expect(frames(directory / "track.mp4", "-decryption_key", key.hex()) == frames(tracks(clear)[0]), "it decrypts to other frames")
        dash = request("GET", locked.encoding()["manifests"]["dash"])[2]
        boxes = [key_server.box(system, key_id) for system in (key_server.WIDEVINE, key_server.PLAYREADY)]
        expect(all(box in track and base64.b64encode(box) in dash for box in boxes) and b"ClearKey" not in dash, dash)
        playlist = request("GET", locked.encoding()["variants"][0]["manifest_url"])[2]
        expect(b"skd://" in playlist and b"identity" not in playlist and len(server.vectors[key_id]) == 16, playlist)
        expect(server.vectors[key_id] in track, "the track has another IV than the key server")

        def drm(*capabilities):
            code, _, answer = manifest(cluster, "locked", drm_capabilities=capabilities)
            return json.loads(answer)["drm"] if code == 200 else code

        expect([drm("widevine_l1")["type"], drm("clearkey", "playready_sl3000")["type"], drm("clearkey")] == ["widevine", "playready", 403], "another system")
        url, apple = drm("widevine_l3")["license_url"], drm("fairplay")
        expect(request("POST", url, b"please")[2] == f"/widevine locked {key_id} please".encode(), "no licence")
        expect(request("POST", drm("playready_sl3000")["license_url"], b"please")[0] == 200, "no PlayReady licence")
        expect(request("GET", apple["certificate_url"])[2] == b"certificate", "no certificate")
        expect([request("POST", *words)[0] for words in ((url, b"refuse"), (url, b"fail"), (url.partition("?")[0], b"{}"))] == [403, 503, 400], "a refusal is not told")
        expect(429 in [request("POST", url, b"please")[0] for _ in range(60)], "one playback may have the server to itself")
        cluster.marquee("licence", "take-down", "locked", "--why", "a test", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        expect(request("POST", url, b"please")[0] == 403, "a title that is taken down gets a licence")
        kept = [file for file in cluster.directory.rglob("*") if file.is_file() and key in file.read_bytes()]
        expect(not kept, f"the key stands in {kept}")
