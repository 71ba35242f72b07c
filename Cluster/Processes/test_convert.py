"""Published titles get an avc1 ladder without their masters."""

import json
import re
from pathlib import Path

import harness
import key_server
import pytest
from api_calls import operate, report
from avc3_titles import EPISODE, TARGETS, add_subtitles, clip, opened_with
from cluster import Cluster, cqlsh, load_schemas, wait_until
from published_title import PublishedTitle, fetch
from recorded_cluster import expect_frames
from titles import Title, ffmpeg

SETTINGS = "{workers: 4, chunk_s: 1}"


def says(cluster: Cluster, *words: str) -> str:
    done = cluster.run(*words, "--secret-file", cluster.directory / "token-secret")
    print(done.stdout + done.stderr)
    return " ".join((done.stdout + done.stderr).split())


def expect_converted(old: PublishedTitle, new: PublishedTitle) -> list[bool]:
    """Returns whether each rendition has kept its frames."""
    assert "avc1" not in old.hls and "avc1" in new.hls and "avc3" not in new.hls + new.mpd
    assert new.files_besides_h264() == old.files_besides_h264()
    for field in ("job_id", "audio_tracks", "subtitle_tracks", "chapters"):
        assert new.encoding[field] == old.encoding[field]
    settings = r"<ContentProtection.*|<Period.*"
    assert set(re.findall(settings, new.mpd)) == set(re.findall(settings, old.mpd))
    assert fetch(old.encoding["manifests"]["hls"]).decode() == old.hls
    kept = []
    for before, after in zip(old.ladder(old.renditions[0].variant["codec"]), new.ladder("h264"), strict=True):
        assert fetch(before.url) == before.file.read_bytes()
        header = after.file.read_bytes().split(b"sidx")[0]
        assert b"avc3" not in header and (b"encv" in header) == ("protection" in before.variant)
        assert after.durations == before.durations and after.key == before.key
        was = before.frames()
        now = after.frames()
        assert {frame.size for frame in now} == {"{width}x{height}".format(**before.variant)}
        for first, second in zip(was, now, strict=True):
            assert first.seconds == second.seconds and abs(first.luma - second.luma) <= 2
            if before.variant["codec"] == "h264" and first.size == second.size:
                assert first == second
        kept.append(before.variant["codec"] == "h264" and len({frame.size for frame in was}) == 1)
        assert (now == was) == kept[-1]
        assert after.variant.get("vmaf") == (before.variant["vmaf"] if kept[-1] else None)
    return kept


@pytest.mark.slow
def test_a_title_of_level_4_is_listed_and_converted_once(directory: Path) -> None:
    with opened_with(directory, [EPISODE]) as cluster:
        old = PublishedTitle(cluster, EPISODE)
        assert re.search("1 title has no avc1 ladder.*: bars-1", says(cluster, "doctor"))
        assert "No such title" in says(cluster, "convert", "nothing")
        assert "bars-1 now has an avc1 ladder" in says(cluster, "convert", EPISODE)
        assert expect_converted(old, PublishedTitle(cluster, EPISODE)) == [False, True]
        assert "already has" in says(cluster, "convert", EPISODE)
        assert "avc1" not in says(cluster, "doctor")
        assert "not scored: 360p the original encode: " in says(cluster, "report", EPISODE)


@pytest.mark.slow
def test_titles_of_level_4_are_converted_and_restored(directory: Path) -> None:
    with opened_with(directory, TARGETS, days_later=None) as cluster:
        old = {name: PublishedTitle(cluster, name) for name in TARGETS}
        # Rows of release 3 have no codec strings. These two columns always have one timestamp.
        variants = [{k: v for k, v in one.items() if k != "codec_string"} for one in old["none"].encoding["variants"]]
        mpd = old["none"].encoding["manifests"]["dash"].rsplit("/", 1)[1]
        columns = f"variants = '{json.dumps(variants)}', dash_path = '{mpd}'"
        cqlsh(1, "-e", f"UPDATE marquee.encodes SET {columns} WHERE video_id = 'none'")
        assert report(cluster, "convert", "--all", "--dry-run")["video_ids"] == list(old)
        assert "converted 3 of 3 titles" in says(cluster, "convert", "--all")
        new = {name: PublishedTitle(cluster, name) for name in old}
        for name, before in old.items():
            assert expect_converted(before, new[name]) == [name == "none", True]
        expect_frames(new["none"].encoding, len(old["none"].renditions[0].frames()))
        assert says(cluster, "convert", "--all") == "every title has an avc1 ladder"
        operate(cluster, "backup", "create", "--to", directory / "target")
    (directory / "restored").mkdir()
    with harness.running_cluster(directory / "restored", 1) as cluster:
        operate(cluster, "backup", "restore", "--from", directory / "target")
        for name, converted in new.items():
            files = [one.file.read_bytes() for one in PublishedTitle(cluster, name).renditions]
            assert files == [one.file.read_bytes() for one in converted.renditions]


@pytest.mark.slow
def test_other_codecs_keep_their_ladders_and_a_key_servers_key(directory: Path) -> None:
    source = clip(directory, "320x180")
    fields = directory / "fields.mp4"
    ffmpeg("-i", clip(directory, "640x360", "50"), "-vf", "interlace", "-flags", "+ilme+ildct", "-t", 2, fields)
    with (
        key_server.running(directory) as server,
        harness.running_cluster(directory, 1, server.configuration) as cluster,
    ):
        load_schemas()
        titles = [
            Title(cluster, source, "av1", codecs=["av1"]),
            Title(cluster, fields, "fields", codecs=["hevc"]),
            Title(cluster, source, "licensed", codecs=["hevc", "av1"], protection="cbcs"),
        ]
        for title in titles:
            title.encoding()
        key_id = key_server.key_id(server, "SD+HD1")
        key = server.keys[key_id]
        old = {title.name: PublishedTitle(cluster, title.name, key) for title in titles}
        server.keys[key_id] = bytes(16)
        said = says(cluster, "convert", "--all")
        assert "key server still has its key" in said and "converted 2 of 3 titles not converted: licensed" in said
        server.keys[key_id] = key
        assert report(cluster, "convert", "--all")["converted"] == ["licensed"]
        for name, before in old.items():
            expect_converted(before, PublishedTitle(cluster, name, key))


@pytest.mark.slow
def test_changes_during_a_conversion_are_kept(directory: Path) -> None:
    source = clip(directory, "320x180")
    with harness.running_cluster(directory, 3, f"encoding: {SETTINGS}\n") as cluster:
        load_schemas()
        names = ("subtitled", "replaced", "deleted", "cancelled")
        jobs = {}
        for title in [Title(cluster, source, name, codecs=["hevc"]) for name in names]:
            title.encoding()
            job = Title.of_job(cluster, title.name, title.ask("POST", f"videos/{title.name}/conversion")["job_id"])
            wait_until(lambda job=job: "stage" in job.job(), 60, "the analysis ends")
            job.ask("PUT", f"encodes/{job.id}/steering", {"state": "paused"})
            jobs[title.name] = job
        add_subtitles(cluster, "subtitled")
        subtitled = PublishedTitle(cluster, "subtitled")
        newer = Title(cluster, clip(directory, "160x90"), "replaced", codecs=["hevc"])
        newer.encoding()
        # What the purge of a deleted title does.
        cqlsh(1, "-e", "CONSISTENCY ALL; DELETE FROM marquee.encodes WHERE video_id = 'deleted'")
        operate(cluster, "job", "cancel", jobs.pop("cancelled").id)
        cluster.stop(3)
        for job in jobs.values():
            operate(cluster, "job", "resume", job.id)
        jobs["subtitled"].encoding()
        expect_converted(subtitled, PublishedTitle(cluster, "subtitled"))
        assert "a newer encode" in says(cluster, "job", "wait", jobs["replaced"].id)
        assert "deleted during the job" in says(cluster, "job", "wait", jobs["deleted"].id)
        newer.has("variants", "codec height", ["hevc 90"])
        assert report(cluster, "convert", "--all", "--dry-run")["video_ids"] == ["cancelled", "replaced"]
