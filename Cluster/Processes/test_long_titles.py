"""A long title is analysed, encoded and packaged by many tasks. With short chunks, a clip counts as long."""

import json
import math
import re
import subprocess
from array import array
from collections import Counter

import harness
import pytest
from cluster import MARQUEE, TOOLS, address, request, wait_until
from command_line import private_file
from encode_tasks import task_records
from live_files import find_files
from test_bad_clips import load_schema
from test_bucket import SERVER, ask_minio, minio
from test_sources import shared_folder, start_in_place
from titles import Title, beeps, ffmpeg, flashes

FOOTAGE = ["-t", 7, "-i", TOOLS / "clips" / "bikes.mp4"]
SMALL = "scale=160:90,setsar=1"
X264 = ["-c:v", "libx264", "-preset", "veryfast"]


def kinds(title):
    return Counter(task.kind for task in task_records(title.id))


def logs(cluster):
    return "".join(cluster.log_tail(node, 100_000) for node in range(1, cluster.nodes + 1))


def outcome(title):
    """The MPD is named by its content, which names every track by its own."""
    encoding = title.encoding()
    page = request("GET", encoding["report"]["page_url"])[2]
    thumbnails = re.findall(rb"data:image/jpeg[^)]+", page)
    assert thumbnails
    return encoding["manifests"]["dash"].rsplit("/")[-1], encoding["quality"], title.figures()["shots"], thumbnails


def with_long_and_short_chunks(node):
    """A job takes its chunk length from the node that created it."""
    return f"encoding: {{workers: 3, chunk_s: {3600 if node == 1 else 1}}}\n"


def both_ways(cluster, source, **recipe):
    """The same source as one task, and as a long title."""
    whole = Title(cluster, source, f"whole-{source.name}", **recipe)
    divided = Title(cluster, source, f"divided-{source.name}", node=2, **recipe)
    assert outcome(divided) == outcome(whole)
    return divided


def master_with_tracks(directory):
    (directory / "words.srt").write_text("1\n00:00:01,000 --> 00:00:06,000\nHello\n")
    tracks = ["-map", "0:v", "-map", "1", "-map", "1", "-map", "2", "-ac:a:1", 6, "-metadata:s:a:1", "language=ger"]
    codecs = ["-c:v", "prores", "-c:a", "pcm_s24le", "-c:s", "mov_text"]
    ffmpeg(*FOOTAGE, *beeps(7), "-i", directory / "words.srt", *tracks, "-vf", SMALL, *codecs, directory / "master.mov")
    return directory / "master.mov"


@pytest.mark.slow
def test_parallel_tasks_give_the_bytes_of_one_pass(directory):
    source = master_with_tracks(directory)
    with harness.running_cluster(directory, 2, with_long_and_short_chunks) as cluster:
        load_schema()
        found = kinds(both_ways(cluster, source, profile="fixed_ladder"))
        assert [found[kind] for kind in ("frame_times", "shot_detection", "audio", "subtitles")] == [2, 2, 4, 1]
        assert "in one run" not in logs(cluster)


@pytest.mark.slow
def test_other_formats_give_the_bytes_of_one_pass(directory):
    telecine = f"{SMALL},setpts=N*1001/24000/TB,fps=24000/1001,telecine,setfield=tff"
    sources = {
        "reordered.mp4": [*beeps(8), "-vf", SMALL, *X264, "-g", 40],
        "variable.mkv": ["-vf", f"{SMALL},select='not(between(n,75,100))'", "-fps_mode", "vfr", *X264, "-g", 30],
        "telecined.mov": ["-vf", telecine, "-c:v", "prores", "-flags", "+ildct"],
        "long-gop.mxf": [*beeps(7), "-vf", SMALL, "-c:v", "mpeg2video", "-q:v", 4, "-bf", 2, "-g", 12],
        "open-gop.mp4": ["-vf", SMALL, *X264, "-x264-params", "open-gop=1:keyint=20"],
        "refreshed.mp4": ["-vf", SMALL, *X264, "-x264-params", "intra-refresh=1:keyint=30"],
    }
    with harness.running_cluster(directory, 2, with_long_and_short_chunks) as cluster:
        load_schema()
        for name, words in sources.items():
            ffmpeg(*FOOTAGE, *words, directory / name)
            assert kinds(both_ways(cluster, directory / name, profile="fixed_ladder"))["frame_times"] == 2, name


@pytest.mark.slow
def test_a_source_that_cannot_be_sought_is_split_once(directory):
    # Three recordings end to end, so that each time occurs three times.
    for number in range(3):
        video = ["-vf", f"{SMALL},tpad=stop=200:stop_mode=clone", "-t", 8, *X264, "-g", 25]
        ffmpeg("-ss", 3 * number, *FOOTAGE, *video, directory / f"{number}.ts")
    source = directory / "joined.ts"
    source.write_bytes(b"".join((directory / f"{number}.ts").read_bytes() for number in range(3)))
    with harness.running_cluster(directory, 2, with_long_and_short_chunks) as cluster:
        load_schema()
        assert kinds(both_ways(cluster, source, profile="fixed_ladder"))["split"] == 1
        assert "from the start" not in logs(cluster)


def decoded_audio(title, track):
    samples = array("f")
    words = [
        "-copyts",
        "-i",
        title.encoding()["manifests"]["hls"],
        "-map",
        f"0:a:{track}",
        "-ac",
        1,
        "-f",
        "f32le",
        "-",
    ]
    samples.frombytes(ffmpeg(*words)[0])
    return samples


@pytest.mark.slow
def test_audio_spans_have_no_seams(directory):
    music = ["-stream_loop", 9, "-i", TOOLS / "clips" / "bigbuckbunny.mp4"]
    tracks = ["-map", 0, "-map", "1:a", "-ac", 6, "-t", 46, *X264, "-c:a", "flac"]
    ffmpeg(*flashes(46, "64x36", "5"), *music, *tracks, directory / "film.mkv")
    with harness.running_cluster(directory, 2, with_long_and_short_chunks) as cluster:
        load_schema()
        whole, divided = (
            Title(cluster, directory / "film.mkv", f"film-{node}", node, profile="fixed_ladder") for node in (1, 2)
        )
        assert divided.encoding()["quality"] == whole.encoding()["quality"]
        assert [kinds(divided)[kind] for kind in ("loudness", "audio_spans", "audio")] == [2, 6, 3]
        for track in range(2):
            expected, found = decoded_audio(whole, track), decoded_audio(divided, track)
            assert len(found) == len(expected) and found[:700_000] == expected[:700_000]
            # After a border the two encoders quantise differently. A seam would be a much larger error.
            errors = [math.dist(found[at : at + 1024], expected[at : at + 1024]) for at in range(0, len(found), 1024)]
            levels = [math.hypot(*expected[at : at + 1024]) for at in range(0, len(found), 1024)]
            span = 46 * 48_000 // 1024 // 3
            borders = [frame for border in (span, 2 * span) for frame in range(border - 10, border + 3)]
            worst = max(errors[frame] / levels[frame] for frame in borders)
            usual = sorted(errors[frame] / levels[frame] for frame in range(span + 50, 2 * span - 50))
            print(
                f"track {track}: error {worst:.3f} at the borders; {usual[len(usual) * 95 // 100]:.3f} at 95% between"
            )
            assert worst < 0.15 and sum(errors) < 0.1 * sum(levels)


@pytest.mark.slow
def test_an_audio_span_may_start_just_before_the_end_of_a_frame(directory):
    """With frames of 96 samples, every span does."""
    tone = ["-f", "lavfi", "-i", "sine=r=48000:d=31:samples_per_frame=96"]
    ffmpeg(*flashes(31, "64x36", "5"), *tone, *X264, "-c:a", "pcm_s16le", directory / "film.mkv")
    with harness.running_cluster(directory, 1, "encoding: {workers: 8, chunk_s: 1}\n") as cluster:
        load_schema()
        title = Title(cluster, directory / "film.mkv", profile="fixed_ladder")
        assert len(decoded_audio(title, 0)) >= 31 * 48_000
        assert kinds(title)["audio_spans"] == 2


def large_source(file, seconds=36):
    """Uncompressed, so that it is large and cheap to decode: 100 MB."""
    ffmpeg(*flashes(seconds), *beeps(seconds), "-c:v", "rawvideo", "-pix_fmt", "uyvy422", "-c:a", "pcm_s16le", file)
    return file


def nodes_with_a_whole_copy(cluster, title):
    found = set()

    def is_over():
        copies = find_files(cluster.directory, "pieces/*/clip")
        found.update(file.relative_to(cluster.directory).parts[0] for file in copies)
        return title.job()["state"] in ("published", "failed")

    wait_until(is_over, 600, "the job ends")
    assert len({task.worker for task in task_records(title.id) if task.kind == "first_pass"}) > 1
    return found


@pytest.mark.slow
def test_workers_fetch_only_their_part_of_an_upload(directory):
    with harness.running_cluster(directory, 3, "encoding: {chunk_s: 3, workers: 2}\n") as cluster:
        load_schema()
        title = Title(cluster, large_source(directory / "large.mov"), profile="fixed_ladder")
        assert not nodes_with_a_whole_copy(cluster, title)
        title.plays(900, 25, flashes=35)


@pytest.mark.slow
def test_workers_fetch_only_their_part_of_mxf_and_fragmented_mp4(directory):
    # Padded to 100 MB.
    video = ["-c:v", "mpeg2video", "-g", 12, "-bf", 2, "-b:v", "24M", "-minrate", "24M", "-maxrate", "24M"]
    sources = {"large.mxf": [], "large.mp4": ["-movflags", "frag_keyframe+empty_moov+delay_moov"]}
    with harness.running_cluster(directory, 3, "encoding: {chunk_s: 3, workers: 2}\n") as cluster:
        load_schema()
        for name, words in sources.items():
            ffmpeg(*flashes(36), *beeps(36), *video, "-bufsize", "2M", "-ar", 48000, *words, directory / name)
            title = Title(cluster, directory / name, name, profile="fixed_ladder")
            assert not nodes_with_a_whole_copy(cluster, title), name
            title.plays(900, 25, flashes=35)


@pytest.mark.slow
@pytest.mark.peers
def test_one_worker_copies_an_object_and_the_others_fetch_parts(directory):
    credentials = private_file(directory / "credentials", "test:testsecret\n")
    media = f"media: {{s3_url: 'http://127.0.0.1:{SERVER[1]}/films', s3_credentials_file: {credentials}}}\n"
    configuration = media + "encoding: {chunk_s: 3, workers: 2}\n"
    with minio(directory / "minio"), harness.running_cluster(directory, 3, configuration) as cluster:
        load_schema()
        source = directory / "large.mkv"
        ffmpeg(*flashes(36, "480x270"), *beeps(36), "-c:v", "rawvideo", "-c:a", "flac", source)
        assert ask_minio("films/sources/a.mkv", "--upload-file", source) is not None
        title = Title.of_job(cluster, "film", None)
        wishes = {"video_id": "film", "source_key": "sources/a.mkv", "profile": "fixed_ladder", "preset": "veryfast"}
        title.id = title.ask("POST", "encodes", wishes)["job_id"]
        assert len(nodes_with_a_whole_copy(cluster, title)) == 1
        title.plays(900, 25, flashes=35)


@pytest.mark.slow
def test_trial_encodes_are_deleted_before_an_encrypted_title_is_assembled(directory):
    ffmpeg(*flashes(14, "128x72"), *beeps(14), directory / "film.mp4")
    with harness.running_cluster(directory, 2, "encoding: {chunk_s: 2}\n") as cluster:
        load_schema()
        title = Title(cluster, directory / "film.mp4", protection="cenc")

        def pieces(ending):
            return find_files(cluster.directory, f"pieces/*/*.{ending}")

        wait_until(lambda: pieces("t[0-9]*"), 120, "there are trial encodes")
        wait_until(lambda: title.job().get("stage") in ("packaging", "thumbnails", "qc"), 120, "the second pass ends")
        title.ask("PUT", f"encodes/{title.id}/steering", {"state": "paused"})
        wait_until(lambda: not pieces("t[0-9]*"), 30, "they are deleted")
        assert pieces("pack")
        title.ask("PUT", f"encodes/{title.id}/steering", {"state": "running"})
        assert title.encoding()["variants"][0]["protection"] == "cenc"
        assert title.figures()["cpu_seconds"]["analysis"] > 0


@pytest.mark.slow
def test_a_retry_keeps_the_chunks_from_before_a_mount_was_lost(directory):
    masters, configuration = shared_folder(directory, "chunk_s: 2")
    source = masters / "film.mp4"
    ffmpeg(*flashes(20, "128x72"), *beeps(20), source)
    with harness.running_cluster(directory, 1, configuration) as cluster:
        load_schema()
        title = start_in_place(cluster, source)

        def has_chunks():
            job = title.job()
            return job.get("stage") == "first_pass" and job["stage_tasks_done"] >= 2

        wait_until(has_chunks, 120, "chunks are done")
        source.rename(directory / "away")
        job = title.ended("failed", attempts=(4,))
        assert job["retryable"] and re.search(r"No such file.*\(at 0:00:\d\d in the title\)", job["reason"]), job
        finished = [task for task in task_records(title.id) if task.is_done]
        (directory / "away").rename(source)
        secret = cluster.directory / "token-secret"
        retried = json.loads(cluster.marquee("job", "retry", title.id, "--secret-file", secret, "--json"))
        assert retried["job_id"] == title.id and retried["state"] != "failed"
        title.plays(500, 25, flashes=19)
        assert set(finished) < set(task_records(title.id))


@pytest.mark.slow
def test_a_quick_encode_waits_for_no_analysis_and_no_other_audio(directory):
    tracks = ["-map", 0, "-map", 1, "-map", 1, "-metadata:s:a:1", "language=deu", "-ac:a:1", 6]
    default = ["-disposition:a:0", 0, "-disposition:a:1", "default"]
    ffmpeg(*flashes(61, "128x72"), *beeps(61), *tracks, *default, *X264, directory / "film.mkv")
    with harness.running_cluster(directory, 1, "encoding: {workers: 3}\n") as cluster:
        load_schema()
        full = Title(cluster, directory / "film.mkv", quick_first=True)
        quick = Title.of_job(
            cluster, full.name, full.ask("PUT", f"encodes/{full.id}/steering", {"state": "paused"})["quick_job_id"]
        )
        quick.plays(61 * 25, 25, flashes=60).has("audio_tracks", "language format", ["de stereo"])
        assert not {"frame_times", "shot_detection"} & set(kinds(quick))


@pytest.mark.slow
def test_damage_is_reported_with_its_time(directory):
    source = directory / "film.mov"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=64x36:r=5:d=150", "-c:v", "prores", source)
    data = bytearray(source.read_bytes())
    for frame in [match.start() for match in re.finditer(b"icpf", data)][500:510]:
        data[frame : frame + 20] = bytes(20)
    source.write_bytes(data)
    with harness.running_cluster(directory, 1, "encoding: {workers: 3}\n") as cluster:
        load_schema()
        title = Title(cluster, source, profile="fixed_ladder").has_remarks(
            r"10 of 750 frames were lost.*near 0:01:[34]"
        )
        said = cluster.marquee("jobs", "--node", address(1), "--secret-file", cluster.directory / "token-secret")
        assert "(at 0:01:39)" in said and kinds(title)["frame_times"] == 2, said


@pytest.mark.slow
def test_holes_in_mxf_and_fragmented_mp4_are_found(directory):
    def zeroed(source, name, start, count):
        data = bytearray(source.read_bytes())
        data[start : start + count] = bytes(count)
        (directory / name).write_bytes(data)
        return directory / name

    mxf, fragmented = directory / "whole.mxf", directory / "whole.mp4"
    footage = ["-f", "lavfi", "-i", "testsrc2=s=64x36:r=25:d=14", *beeps(14), "-ar", 48000]
    ffmpeg(*footage, "-c:v", "mpeg2video", "-g", 1, mxf)
    ffmpeg(*footage, "-g", 25, "-movflags", "frag_keyframe+empty_moov", fragmented)
    size = mxf.stat().st_size
    tenth_fragment = [match.start() for match in re.finditer(b"moof", fragmented.read_bytes())][9]
    cases = [
        (zeroed(mxf, "small.mxf", size * 8 // 10, size // 20), "published", r"\d+ of 350 frames were lost"),
        (zeroed(mxf, "large.mxf", size * 6 // 10, size * 3 // 20), "held", r"\d+ of 350 frames were lost"),
        (zeroed(fragmented, "cut.mp4", tenth_fragment - 4, 64), "held", r"its last 3\d% cannot be read"),
    ]
    with harness.running_cluster(directory, 1, "encoding: {workers: 3}\n") as cluster:
        load_schema()
        for source, state, words in cases:
            quality = Title(cluster, source, source.name, profile="fixed_ladder").ended(state)["quality"]
            assert re.search(words, json.dumps(quality)), quality
        for source in (mxf, fragmented):
            Title(cluster, source, source.name, profile="fixed_ladder").has_remarks()


def test_a_dry_run_shows_the_tracks_and_the_cost_without_a_cluster(directory):
    def dry_run(source, *words):
        command = [MARQUEE, "encode", source, "--video-id", "film", "--dry-run", *words]
        return subprocess.run(command, capture_output=True, text=True)

    source = master_with_tracks(directory)
    found, cheap = (json.loads(dry_run(source, "--json", *words).stdout) for words in ([], ["--preset", "veryfast"]))
    assert [track["output"] for track in found["tracks"]] == [
        "90p in h264",
        "stereo (default)",
        "stereo, 5.1, eac3",
        "WebVTT",
    ]
    assert found["frames"] == 175 and 0 < cheap["cpu_seconds"] <= found["cpu_seconds"] and found["output_bytes"] > 0
    assert "6 channels, de" in dry_run(source).stdout
    for refused, words in {directory / "words.srt": "cannot be encoded", "s3://films/a.mov": "on this machine"}.items():
        done = dry_run(refused)
        assert done.returncode != 0 and words in done.stderr, done.stderr


def test_a_dry_run_finds_a_variable_frame_rate_or_says_that_it_may_not(directory):
    def dry_run(source, *words):
        return subprocess.check_output(
            [MARQUEE, "encode", source, "--video-id", "film", "--dry-run", *words], text=True
        )

    # A screen recording: half a second of movement in every four seconds.
    bursts = directory / "screen.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=60:d=8.5,select='lt(mod(t,4),0.5)'", "-fps_mode", "vfr", bursts)
    found = json.loads(dry_run(bursts, "--json"))
    assert (found["frames"], found["is_decoded"]) == (510, True)
    assert "too low" not in dry_run(bursts)
    long = directory / "slides.mp4"
    ffmpeg("-f", "lavfi", "-i", "testsrc2=s=160x90:r=1:d=700", "-preset", "ultrafast", long)
    assert "too low for a variable frame rate" in dry_run(long)
