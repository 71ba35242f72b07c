"""The tests' correction of the Python driver's reading of protocol v5 segments."""

import io
import random

import driver_segments
from cassandra.connection import Connection, segment_codec_lz4

BODY = random.Random(1).randbytes(100)
FRAME = bytes([0x85, 0, 0, 1, 8]) + len(BODY).to_bytes(4, "big") + BODY
SEGMENT = io.BytesIO()
segment_codec_lz4.encode(SEGMENT, FRAME)


class Reader(Connection):
    def __init__(self):
        super().__init__(protocol_version=5)
        self.compressor = segment_codec_lz4.compressor
        self._enable_checksumming()
        self.bodies = []
        self.errors = []

    def process_msg(self, _header, body):
        self.bodies.append(body)

    def defunct(self, error):
        self.errors.append(error)


def read(*pieces):
    reader = Reader()
    for piece in pieces:
        reader._iobuf.write(piece)
        reader.process_io_buffer()
    return reader


def failing_splits():
    data = SEGMENT.getvalue()
    return [at for at in range(1, len(data)) if read(data[:at], data[at:]).bodies != [BODY]]


def test_a_segment_may_be_split_anywhere_and_damage_is_still_noticed(monkeypatch):
    assert failing_splits() == []
    (error,) = read(SEGMENT.getvalue().replace(BODY, BODY[::-1])).errors
    assert "CRC mismatch on payload" in str(error)
    monkeypatch.setattr(Connection, "_process_segment_buffer", driver_segments.STOCK_METHOD)
    assert failing_splits(), "the driver has been fixed: delete driver_segments.py, and its mention in cql.md"
