"""A title plays from one quick rendition and gets its ladder later; a node with unfit tools says so."""

import copy
import json
import re

import harness
import pytest
from cluster import TOOLS, expect, wait_until
from test_bad_clips import encode, load_schema, manifest
from test_media_store import expect_whole, tracks
from titles import Title, beeps, ffmpeg, flashes


@pytest.mark.slow
def test_the_ladder_replaces_the_quick_rendition_under_a_viewer(directory):
    clip = directory / "clip.mp4"
    ffmpeg(*flashes(2, "960x540", "5"), *beeps(2), "-preset", "ultrafast", clip)
    with harness.running_cluster(directory) as cluster:
        load_schema()
        full = Title(cluster, clip, "film", quick_first=True, protection="cenc")
        full.ask("PUT", f"encodes/{full.id}/steering", {"state": "paused"})
        quick = copy.copy(full)
        quick.id = full.job()["quick_job_id"]
        expect(quick.encoding()["encoding_profile"] == "quick", "clients cannot tell that more is to come")
        variants = quick.encoding()["variants"]
        expect([(one["resolution"], one["protection"]) for one in variants] == [("480p", "cenc")], variants)
        watched = tracks(cluster, "film")

        full.ask("PUT", f"encodes/{full.id}/steering", {"state": "running"})
        title = full.encoding()
        expect(title["encoding_profile"] == "per_shot_optimal" and len(title["variants"]) == 4, title)
        expect_whole(watched)
        expect(len(json.loads(manifest(cluster, "film")[2])["available_tracks"]["video"]) == 4, "no ladder is offered")
        uploads = cluster.directory / "node-1" / "data" / "media" / "uploads"
        wait_until(lambda: not any(uploads.iterdir()), 10, "the source is removed")


@pytest.mark.slow
def test_encode_says_when_the_title_is_playable(directory):
    clip = directory / "clip.mp4"
    ffmpeg(*flashes(2, rate="5"), "-preset", "ultrafast", clip)
    with harness.running_cluster(directory) as cluster:
        load_schema()
        secret = cluster.directory / "token-secret"
        said = cluster.marquee("encode", clip, "--video-id", "film", "--quick-first", "--secret-file", secret)
        expect(re.search("(?s)film is playable.*HLS .*published as film", said), said)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "tool", "cause"),
    [
        ("ffmpeg", "/usr/bin/ffmpeg", "/usr/bin/ffmpeg was built without libvmaf"),
        ("ffprobe", "/nowhere/ffprobe", "/nowhere/ffprobe cannot be started"),
    ],
    ids=["debian", "missing"],
)
def test_a_node_with_unfit_tools_takes_no_encode(directory, key, tool, cause):
    with harness.running_cluster(directory, configuration=f"encoding: {{{key}: {tool}}}\n") as cluster:
        load_schema()
        doctor = cluster.run("doctor")
        status, said = encode(cluster, TOOLS / "clips" / "carphone_pristine.mp4", "film")
        expect(doctor.returncode == 1 and status == 1, f"doctor exits {doctor.returncode}, encode {status}")
        for text in (" ".join(doctor.stdout.split()), said, cluster.log_tail(1, 1000)):
            expect(cause in text and "marquee tools install" in text, text)
        expect(
            "no jobs" in cluster.marquee("jobs", "--secret-file", cluster.directory / "token-secret").lower(),
            "a job exists",
        )


@pytest.mark.slow
def test_encryption_is_refused_without_a_packager(directory):
    with harness.running_cluster(directory, configuration="encoding: {packager: /nowhere/packager}\n") as cluster:
        load_schema()
        clip = TOOLS / "clips" / "carphone_pristine.mp4"
        secret = cluster.directory / "token-secret"
        done = cluster.run("encode", clip, "--video-id", "film", "--protection", "cenc", "--secret-file", secret)
        expect(done.returncode == 1 and "/nowhere/packager" in done.stderr and "tools install" in done.stderr, done)
