"""Corrects how cassandra-driver 3.30 waits for the rest of a protocol v5 segment.

The driver loses its connection with "CRC mismatch" when a read from its socket happens to end within a segment's
header, or within the last two bytes of a segment that was not worth compressing. No server can prevent that, and it
can fail any test with large answers. Checksums are still verified.
"""

from collections.abc import Callable

from cassandra.connection import Connection
from cassandra.segment import CRC32_LENGTH, Segment

STOCK_METHOD: Callable[[Connection], None] = Connection._process_segment_buffer


def process_whole_segment(connection: Connection) -> None:
    """Like the stock method, it leaves the buffer's position at the first byte that has to be kept."""
    codec, buffer = connection._segment_codec, connection._io_buffer.io_buffer
    received = buffer.tell()
    needed = codec.header_length_with_crc
    if received >= needed:
        needed += (int.from_bytes(buffer.getbuffer()[:3], "little") & Segment.MAX_PAYLOAD_LENGTH) + CRC32_LENGTH
    if received >= needed:
        STOCK_METHOD(connection)
    else:
        connection._io_buffer._segment_consumed = False
        buffer.seek(0)


def install() -> None:
    Connection._process_segment_buffer = process_whole_segment
