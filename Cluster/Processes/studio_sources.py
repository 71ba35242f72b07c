"""Sources that ffmpeg cannot write by itself: Dolby Vision, bitmap subtitles and IMF packages."""

import itertools
import re
import struct
import subprocess
import uuid
from pathlib import Path

from cluster import TOOLS
from titles import ffmpeg

PQ = "format=yuv420p10,setparams=colorspace=bt2020nc:color_primaries=bt2020:color_trc=smpte2084:range=tv"
MASTERING = "master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,1)"


def bits(value: int, count: int) -> str:
    return format(value % (1 << count), f"0{count}b")


def golomb(*values: int) -> str:
    return "".join(f"{value + 1:b}".zfill(2 * (value + 1).bit_length() - 1) for value in values)


def aligned(text: str) -> str:
    return text + "0" * (-len(text) % 8)


def active_area(bar: int) -> str:
    """The start of a level 5 block, with black bars above and below."""
    return golomb(7) + bits(5, 8) + bits(0, 26) + bits(bar, 13) * 2


def rpu(number: int, bar: int) -> bytes:
    """A profile 8.1 RPU as a NAL unit. Its source_max_pq is the frame's number."""
    header = bits(2, 6) + bits(18, 11) + bits(1, 4) + bits(0, 4) + "1000" + golomb(23) + "010" + golomb(2, 2, 4)
    pivots = (golomb(0) + bits(0, 10) + bits(1023, 10)) * 3
    identity = (golomb(0, 0) + "0" + golomb(0) + bits(0, 23) + golomb(1) + bits(0, 23)) * 3
    to_rgb = "".join(bits(value, 16) for value in (9574, 0, 13802, 9574, -1540, -5348, 9574, 17610, 0))
    offsets = "".join(bits(value, 32) for value in (1 << 24, 1 << 27, 1 << 27))
    to_lms = "".join(bits(value, 16) for value in (7222, 8771, 390, 2654, 12430, 1300, 0, 422, 15962))
    signal = bits(65535, 16) + bits(0, 64) + bits(12, 5) + "000001" + bits(62, 12) + bits(number, 12) + bits(42, 10)
    text = header + "000001" + "10" + golomb(0, 0, 0) + pivots + golomb(0, 0) + identity
    text = aligned(text + golomb(0, 0, 0) + to_rgb + offsets + to_lms + signal + golomb(2))
    text = aligned(
        text
        + golomb(5)
        + bits(1, 8)
        + bits(0, 12)
        + bits(3000, 12)
        + bits(1200, 12)
        + "0000"
        + active_area(bar)
        + "0000"
    )
    payload = int(text, 2).to_bytes(len(text) // 8, "big")
    return b"\0\0\0\1\x7c\x01\x19" + re.sub(rb"\0\0(?=[\0-\3])", b"\0\0\3", payload + crc(payload) + b"\x80")


def crc(data: bytes) -> bytes:
    """CRC-32/MPEG-2."""
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte << 24
        for _ in range(8):
            value = (value << 1 ^ (0x104C11DB7 if value >> 31 else 0)) & 0xFFFFFFFF
    return value.to_bytes(4, "big")


def dolby_vision(file: Path, graph: str, bar: int) -> Path:
    """Profile 8.1 at 24 frames a second, with B-frames. `bar` is the height of the letterbox in its metadata."""
    x265 = ["-c:v", "libx265", "-preset", "ultrafast", "-crf", 12, "-x265-params"]
    plain = ffmpeg("-f", "lavfi", "-i", f"{graph},{PQ}", *x265, "bframes=0:aud=1:log-level=0", "-f", "hevc", "-")[0]
    delimiter = b"\0\0\0\1\x46\x01"
    head, *frames = plain.split(delimiter)
    raw = file.with_suffix(".hevc")
    raw.write_bytes(head + b"".join(delimiter + frame + rpu(number, bar) for number, frame in enumerate(frames)))
    parameters = f"keyint=24:vbv-maxrate=9000:vbv-bufsize=9000:log-level=0:{MASTERING}"
    ffmpeg("-r", 24, "-i", raw, *x265, parameters, "-dolbyvision", 1, "-strict", "unofficial", file)
    return file


def frame_numbers(video: str, *options: str) -> list[int]:
    """What the RPU of each frame says, in display order."""
    entries = ["-show_entries", "frame_side_data=source_max_pq", "-select_streams", "v:0", "-err_detect", "crccheck"]
    done = subprocess.run([TOOLS / "ffprobe", "-v", "error", *options, *entries, video], capture_output=True, text=True)
    assert not done.stderr, done.stderr
    return [int(number) for number in re.findall(r"source_max_pq=(\d+)", done.stdout)]


def frames_with_bars(video: str, bar: int) -> int:
    """How many RPUs state this letterbox."""
    units = ffmpeg("-i", video, "-c:v", "copy", "-an", "-f", "hevc", "-")[0].split(b"\0\0\1\x7c\x01")[1:]
    payloads = (unit.split(b"\0\0\1")[0].replace(b"\0\0\3", b"\0\0") for unit in units)
    return sum(active_area(bar) in f"{int.from_bytes(payload, 'big'):b}" for payload in payloads)


def bitmap_subtitles(file: Path, size: tuple[int, int], cues: list[tuple[float, float]]) -> Path:
    """A Blu-ray (PGS) stream. Each cue is a white box over the lowest quarter of the frame."""
    width, height = size
    box = struct.pack(">4H", 0, height - height // 4, width, height // 4)
    lines = (b"\0" + struct.pack(">HB", 0xC000 | width, 1) + b"\0\0") * (height // 4)
    numbers = itertools.count()

    def display(seconds: float, is_shown: bool) -> bytes:
        head = struct.pack(">HHBH4B", width, height, 0x10, next(numbers), 0x80 * is_shown, 0, 0, is_shown)
        segments = [(0x16, head + (bytes(4) + box[:4]) * is_shown), (0x17, b"\1\0" + box)]
        if is_shown:
            bitmap = b"\0\0\0\xc0" + (len(lines) + 4).to_bytes(3, "big") + box[4:] + lines
            segments += [(0x14, bytes([0, 0, 1, 235, 128, 128, 255])), (0x15, bitmap)]
        time = round(seconds * 90000)
        return b"".join(
            b"PG" + struct.pack(">IIBH", time, 0, kind, len(data)) + data for kind, data in [*segments, (0x80, b"")]
        )

    file.write_bytes(b"".join(display(start, True) + display(end, False) for start, end in cues))
    return file


def imf_package(folder: Path, video: list[str], audio: list[str], parts: list[range]) -> Path:
    """One composition at 24 frames a second, which plays these ranges of both track files."""
    folder.mkdir()
    ffmpeg(*video, "-c:v", "jpeg2000", "-pix_fmt", "yuv422p10", folder / "video.mxf")
    ffmpeg(*audio, "-c:a", "pcm_s24le", "-mxf_audio_edit_rate", 24, "-f", "mxf_opatom", folder / "audio.mxf")
    ids = {name: uuid.uuid4().urn for name in ("CPL.xml", "video.mxf", "audio.mxf")}

    def sequence(kind: str, name: str, units: int) -> str:
        resources = "".join(
            f"<Resource><Id>{uuid.uuid4().urn}</Id><EditRate>{24 * units} 1</EditRate>"
            f"<IntrinsicDuration>{part.stop * units}</IntrinsicDuration><EntryPoint>{part.start * units}</EntryPoint>"
            f"<SourceDuration>{len(part) * units}</SourceDuration><TrackFileId>{ids[name]}</TrackFileId></Resource>"
            for part in parts
        )
        names = f"<Id>{uuid.uuid4().urn}</Id><TrackId>{uuid.uuid4().urn}</TrackId>"
        return f"<cc:{kind}>{names}<ResourceList>{resources}</ResourceList></cc:{kind}>"

    sequences = sequence("MainImageSequence", "video.mxf", 1) + sequence("MainAudioSequence", "audio.mxf", 2000)
    (folder / "CPL.xml").write_text(
        '<?xml version="1.0"?>\n<CompositionPlaylist xmlns="http://www.smpte-ra.org/schemas/2067-3/2016" '
        f'xmlns:cc="http://www.smpte-ra.org/schemas/2067-2/2016"><Id>{ids["CPL.xml"]}</Id>'
        "<ContentTitle>Film</ContentTitle><EditRate>24 1</EditRate><SegmentList><Segment>"
        f"<Id>{uuid.uuid4().urn}</Id><SequenceList>{sequences}</SequenceList></Segment></SegmentList></CompositionPlaylist>"
    )
    assets = "".join(
        f"<Asset><Id>{id}</Id><ChunkList><Chunk><Path>{name}</Path></Chunk></ChunkList></Asset>"
        for name, id in ids.items()
    )
    (folder / "ASSETMAP.xml").write_text(
        f'<?xml version="1.0"?>\n<AssetMap xmlns="http://www.smpte-ra.org/schemas/429-9/2007/AM"><AssetList>{assets}'
        "</AssetList></AssetMap>"
    )
    return folder
