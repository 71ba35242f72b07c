"""Makes a long title without encoding it, by repeating the segments of a short one."""

import hashlib
import json
import math
import re
import struct
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import steady_inserts
import viewers
from cluster import Cluster, address, request

COLUMNS = ["dash_path", "hls_path", "variants", "audio_tracks", "subtitle_tracks", "duration_ms"]
# An encode's values of COLUMNS.
Row = dict[str, Any]


def media_folder(cluster: Cluster) -> Path:
    return Path(cluster.directory / "node-1" / "data" / "media" / "media")


def read_row(video_id: str) -> Row:
    driver, session = steady_inserts.connect([address(1)], "ONE")
    try:
        found = session.execute(f"SELECT {', '.join(COLUMNS)} FROM marquee.encodes WHERE video_id = %s", [video_id])
        return dict(zip(COLUMNS, found.one(), strict=True))
    finally:
        driver.shutdown()


def write_row(video_id: str, row: Row) -> None:
    """The files must be on node 1, which is the only one."""
    holder = json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"][0]["host_id"]
    names = ["video_id", "holders", *COLUMNS]
    statement = f"INSERT INTO marquee.encodes ({', '.join(names)}) VALUES ({', '.join('?' * len(names))})"
    viewers.insert((statement, [[(video_id, {holder}, *(row[name] for name in COLUMNS))]]))


@dataclass
class Track:
    """A published file: an initialization segment, a version 1 `sidx`, and the segments."""

    name: str
    index_offset: int
    timescale: int
    sizes: list[int]
    durations: list[int]

    @classmethod
    def read(cls, file: Path) -> "Track":
        with file.open("rb") as opened:
            head = opened.read(1 << 20)
        at = head.index(b"sidx") - 4
        entries = [
            struct.unpack_from(">II", head, at + 40 + 12 * n) for n in range(int.from_bytes(head[at + 38 : at + 40]))
        ]
        sizes, durations = map(list, zip(*entries, strict=True))
        return cls(file.name, at, int.from_bytes(head[at + 16 : at + 20]), sizes, durations)

    @property
    def offsets(self) -> list[int]:
        """Where each segment starts, and where the last one ends."""
        offsets = [self.index_offset + 40 + 12 * len(self.sizes)]
        for size in self.sizes:
            offsets.append(offsets[-1] + size)
        return offsets

    @property
    def seconds(self) -> float:
        return sum(self.durations) / self.timescale


def decode_time(segment: bytes) -> slice:
    """Where a segment has it."""
    at = segment.index(b"tfdt") + 4
    return slice(at + 4, at + (12 if segment[at] else 8))


def repeat_track(file: Path, times: int) -> Track:
    short = Track.read(file)
    content = file.read_bytes()
    segments = [content[start:end] for start, end in zip(short.offsets, short.offsets[1:], strict=False)]
    starts = [int.from_bytes(one[decode_time(one)]) for one in segments]
    period = starts[-1] - starts[0] + short.durations[-1]
    # The first duration leaves out the audio's priming samples, which only the first round skips.
    later = [period - sum(short.durations[1:]), *short.durations[1:]]
    long = Track("", short.index_offset, short.timescale, short.sizes * times, short.durations + later * (times - 1))
    entries = b"".join(struct.pack(">III", *pair, 0x9000_0000) for pair in zip(long.sizes, long.durations, strict=True))
    at = short.index_offset
    index = (40 + len(entries)).to_bytes(4) + content[at + 4 : at + 38] + len(long.sizes).to_bytes(2) + entries
    digest = hashlib.sha256(content[:at] + index)
    temporary = file.with_name(f".{uuid.uuid4()}")
    with temporary.open("wb") as output:
        output.write(content[:at] + index)
        for turn in range(times):
            for segment, start in zip(segments, starts, strict=True):
                where = decode_time(segment)
                time = (start + turn * period).to_bytes(where.stop - where.start)
                moved = segment[: where.start] + time + segment[where.stop :]
                digest.update(moved)
                output.write(moved)
    long.name = f"{digest.hexdigest()}.mp4"
    temporary.rename(file.with_name(long.name))
    return long


def store(folder: Path, text: str, kind: str) -> str:
    name = f"{hashlib.sha256(text.encode()).hexdigest()}.{kind}"
    (folder / name).write_text(text)
    return name


def media_playlist(short: str, tracks: dict[str, Track]) -> str:
    head = short[: short.index("#EXTINF")]
    (old,) = set(re.findall(r"[0-9a-f]{64}\.mp4", head))
    track = tracks[old]
    entries = [
        f"#EXTINF:{ticks / track.timescale:.6f},\n#EXT-X-BYTERANGE:{size}@{offset}\n{track.name}\n"
        for ticks, size, offset in zip(track.durations, track.sizes, track.offsets, strict=False)
    ]
    return head.replace(old, track.name) + "".join(entries) + "#EXT-X-ENDLIST\n"


def repeat(folder: Path, row: Row, seconds: int) -> Row:
    """Adds the files of a title of at least this length to the folder. The short title has no subtitles."""
    times = math.ceil(seconds * 1000 / row["duration_ms"])
    mpd = (folder / row["dash_path"]).read_text()
    tracks = {name: repeat_track(folder / name, times) for name in re.findall(r"[0-9a-f]{64}\.mp4", mpd)}
    length = next(iter(tracks.values())).seconds
    for old, track in tracks.items():
        index = f"{track.index_offset}-{track.offsets[0] - 1}"
        mpd = re.sub(rf'{old}(</BaseURL>\s*<SegmentBase indexRange=")[^"]*', rf"{track.name}\g<1>{index}", mpd)
    mpd = re.sub(r'([Dd]uration)="PT[\d.]+S"', rf'\1="PT{length:.3f}S"', mpd)
    master = re.sub(r"(?m)^#EXT-X-I-FRAME-STREAM-INF.*\n", "", (folder / row["hls_path"]).read_text())
    for name in set(re.findall(r"[0-9a-f]{64}\.m3u8", master)):
        master = master.replace(name, store(folder, media_playlist((folder / name).read_text(), tracks), "m3u8"))
    paths = {"dash_path": store(folder, mpd, "mpd"), "hls_path": store(folder, master, "m3u8")}
    return row | paths | {"duration_ms": int(length * 1000)}
