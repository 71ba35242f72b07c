"""Changes a media file in ways that ffmpeg cannot write. make.sh runs it.

edit_bytes.py IN OUT zero SIZE,POSITION | audio-codec CODE | dolby-vision-5 | soft-telecine
"""

import itertools
import re
import struct
import sys
from collections.abc import Callable
from pathlib import Path


def zero(data: bytearray, packet: str) -> None:
    """As bad sectors would. `packet` is ffprobe's line for it."""
    size, position = map(int, packet.split(",")[:2])
    data[position : position + size] = bytes(size)


def audio_codec(data: bytearray, code: str) -> None:
    """Labels the last AAC track of an MP4 file as another codec."""
    entry = data.index(b"mp4a", data.rindex(b"smhd"))
    data[entry : entry + 4] = code.encode()
    # Its object type would still say AAC.
    descriptor = data.index(b"esds", entry)
    data[descriptor : descriptor + 4] = b"dapa"


def dolby_vision_5(data: bytearray) -> None:
    """Adds a dvcC box: profile 5, level 1, with RPU, and a base layer that is compatible with nothing."""
    assert data.index(b"mdat") < data.index(b"moov"), "moov must come last"
    box = struct.pack(">I4sBBH20x", 32, b"dvcC", 1, 0, 5 << 9 | 1 << 3 | 1 << 2 | 1)
    position = 0
    for kind in (b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd", b"hvc1"):
        while not data.startswith(kind, position + 4):
            position += struct.unpack_from(">I", data, position)[0]
        (size,) = struct.unpack_from(">I", data, position)
        struct.pack_into(">I", data, position, size + len(box))
        end = position + size
        position += 16 if kind == b"stsd" else 8
    data[end:end] = box


def soft_telecine(data: bytearray) -> None:
    """Gives progressive MPEG-2 video the flags of 3:2 pulldown, as on a DVD."""
    # top_field_first is 0x80, and repeat_first_field 0x02.
    pulldown = itertools.cycle([0x82, 0x00, 0x02, 0x80])
    for header in re.finditer(rb"\x00\x00\x01[\xb3\xb5]", bytes(data)):
        start = header.end()
        if header[0].endswith(b"\xb3"):
            data[start + 3] = data[start + 3] & 0xF0 | 4  # 30000/1001
        elif data[start] >> 4 == 1:
            data[start + 1] &= ~0x08  # progressive_sequence
        elif data[start] >> 4 == 8:
            data[start + 3] = data[start + 3] & ~0x82 | next(pulldown)
            data[start + 4] |= 0x80  # progressive_frame


EDITS: dict[str, Callable[..., None]] = {
    "zero": zero,
    "audio-codec": audio_codec,
    "dolby-vision-5": dolby_vision_5,
    "soft-telecine": soft_telecine,
}

if __name__ == "__main__":
    source, target, edit, *arguments = sys.argv[1:]
    contents = bytearray(Path(source).read_bytes())
    EDITS[edit](contents, *arguments)
    Path(target).write_bytes(contents)
