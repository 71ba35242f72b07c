"""Bytes that no node would send, at the port between nodes, from who knows the cluster's secret and from who does not:
no node ends, none grows, and whatever was stored can be read. MARQUEE_FUZZ_MINUTES says how long each of them goes on.
"""
import ctypes
import ctypes.util
import hashlib
import hmac
import os
import random
import socket
import struct
import time
import uuid
import zipfile

import harness
import pytest
import steady_inserts
from cluster import ROOT, StepFailed, address, expect, wait_until

MINUTES = float(os.environ.get("MARQUEE_FUZZ_MINUTES", "0.1"))
SEED = int(os.environ.get("MARQUEE_FUZZ_SEED", "1"))
WRITE, PUSH_SCHEMA, HAND_OVER, LOG, ORDER_SCHEMA, CHALLENGE, SEALED_HELLO = 3, 10, 22, 23, 24, 27, 28
VERBS = set(range(1, 37))
# Who knows the secret may change the schema, and so take every table away.
SCHEMA_VERBS = {PUSH_SCHEMA, LOG, ORDER_SCHEMA}
HEADER = struct.Struct(">IBQQ")
MAX_MIB = 400


class Messages:
    """As `Peers/Message.swift` has them: a header with a checksum, and a payload."""

    def __init__(self):
        self.library = ctypes.CDLL(ctypes.util.find_library("xxhash") or "libxxhash.so.0")
        self.library.XXH3_64bits_withSeed.restype = ctypes.c_uint64
        self.library.XXH3_64bits_withSeed.argtypes = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64]

    def write(self, verb, payload, request=0):
        seed = (request * 0x9E3779B97F4A7C15 ^ verb << 56 ^ len(payload)) & (1 << 64) - 1
        checksum = self.library.XXH3_64bits_withSeed(payload, len(payload), seed)
        return HEADER.pack(len(payload), verb, request, checksum) + payload

    @staticmethod
    def read_all(data):
        """The messages in a recorded conversation: (verb, payload)."""
        offset, found = 0, []
        while offset + HEADER.size <= len(data):
            length, verb, _, _ = HEADER.unpack_from(data, offset)
            offset += HEADER.size
            found.append((verb, data[offset:offset + length]))
            offset += length
        return found


def prefixed(data):
    """Short bytes behind their length."""
    return bytes([len(data)]) + data


def hello(number, lane):
    """- Parameter number: of the address that it claims to have, on loopback."""
    host = uuid.uuid5(steady_inserts.NAMESPACE, f"stranger {number}").bytes
    claimed = prefixed(address(number).encode())
    # It offers every later protocol version too, so that a cluster at any feature level lets it in.
    return struct.pack(">IBB", 0x4D514E31, 3, 255) + prefixed(b"marquee") + host + bytes(4) + claimed + struct.pack(">HB", 7000, lane)


def row(number):
    """What a node writes for `INSERT INTO f.t (a, b, c) VALUES (number, 'x', 'y')`, behind table and incarnation."""
    from cassandra.metadata import Murmur3Token

    key = struct.pack(">i", number)
    cells = bytes([1, 2, 8]) + prefixed(b"y")
    value = b"\x01" + struct.pack(">q", 1_700_000_000_000_000) + cells
    return struct.pack(">q", Murmur3Token.hash_fn(key)) + prefixed(key) + b"\x01\x04" + prefixed(b"\x40x\0\x01") + prefixed(value)


class Stranger:
    """A connection to node 1, made anew whenever that ends it.
    - Parameter secret: the cluster's; None: it guesses."""

    def __init__(self, messages, chance, secret):
        self.messages, self.random, self.secret = messages, chance, secret
        self.socket = None
        self.connections = self.sent = 0

    def connect(self):
        number = self.random.randrange(50, 60)
        self.socket = socket.create_connection((address(1), 7000), timeout=5, source_address=(address(number), 0))
        self.connections += 1
        own = self.random.randbytes(32)
        self.socket.sendall(self.messages.write(CHALLENGE, own))
        head = self.receive(HEADER.size)
        theirs = self.receive(HEADER.unpack(head)[0])
        greeting = hello(number, self.random.randrange(2))
        key = self.secret or self.random.randbytes(32)
        seal = hmac.new(key, b"\x01" + own + theirs + greeting, hashlib.sha256).digest()
        self.socket.sendall(self.messages.write(SEALED_HELLO, seal + greeting))
        self.socket.settimeout(0)

    def receive(self, count):
        data = b""
        while len(data) < count:
            more = self.socket.recv(count - len(data))
            if not more:
                raise ConnectionError("the node has ended it")
            data += more
        return data

    def say(self, verb, payload):
        try:
            if not self.socket:
                self.connect()
            self.socket.sendall(self.messages.write(verb, payload, self.random.randrange(1 << 32)))
            self.sent += 1
            self.socket.recv(1 << 16)
        except BlockingIOError:
            pass
        except OSError:
            if self.socket:
                self.socket.close()
            self.socket = None


class Nonsense:
    """What real nodes once said, changed here and there."""

    def __init__(self, chance, tables, verbs):
        self.random, self.tables, self.verbs = chance, tables, sorted(verbs)
        corpus = zipfile.ZipFile(ROOT / "Tools" / "fuzz" / "corpus" / "messages.zip")
        self.said = [message for name in corpus.namelist() for message in Messages.read_all(corpus.read(name)) if message[0] in verbs]

    def next(self):
        verb, payload = self.random.choice(self.said)
        if verb in (WRITE, HAND_OVER):
            # For a table that is there; which incarnation it is, is soon found.
            place = self.random.choice(self.tables) + struct.pack(">I", self.random.randrange(1, 8))
            payload = place + self.random.choice([payload[20:], row(self.random.randrange(1000, 1 << 31))])
        payload = bytearray(payload)
        for _ in range(self.random.choice([0, 1, 1, 2, 5])):
            self.change(payload)
        if self.random.random() < 0.05:
            verb = self.random.choice(self.verbs)
        return verb, bytes(payload)

    def change(self, payload):
        at = self.random.randrange(len(payload) + 1)
        kind = self.random.randrange(5)
        if kind == 0:
            payload[at:at] = self.random.randbytes(self.random.randrange(1, 9))
        elif kind == 1:
            del payload[at:at + self.random.randrange(1, 9)]
        elif kind == 2:
            payload[at:at + 4] = self.random.choice([b"\xff\xff\xff\xff", bytes(4), b"\x7f\xff\xff\xff", b"\x80\0\0\0"])
        elif at < len(payload):
            payload[at] ^= 1 << self.random.randrange(8)


def read_everything(node):
    """Each row of each table there is, as a driver decodes it. A schema may have been pushed that nobody can serve: it
    gives a table's rows to nodes that are not there, or a table no key."""
    from cassandra import InvalidRequest, Unavailable
    from cassandra.cluster import NoHostAvailable

    opened, session = steady_inserts.connect([address(node)], "ONE")

    def settled(query):
        """A node that has just started answers Overloaded in place of Unavailable."""
        try:
            return [list(session.execute(query))]
        except NoHostAvailable as failure:
            if "has just started" not in str(failure):
                raise

    rows = 0
    for table in session.execute("SELECT keyspace_name, table_name FROM system_schema.tables"):
        if table.keyspace_name.startswith("system"):
            continue
        try:
            query = f'SELECT * FROM "{table.keyspace_name}"."{table.table_name}"'
            rows += len(wait_until(lambda: settled(query), 60, "the node has settled")[0])
        except InvalidRequest as failure:
            print(f"        {table.keyspace_name}.{table.table_name}: {failure}", flush=True)
        except NoHostAvailable as failure:
            expect(all(isinstance(why, Unavailable) for why in failure.errors.values()), f"{table}: {failure}")
    opened.shutdown()
    return rows


def attack(cluster, secret, tables, verbs):
    chance = random.Random(SEED)
    stranger, nonsense = Stranger(Messages(), chance, secret), Nonsense(chance, tables, verbs)
    end, most = time.monotonic() + 60 * MINUTES, 0
    while time.monotonic() < end:
        for _ in range(500):
            stranger.say(*nonsense.next())
        most = max(most, cluster.anonymous_bytes(1) >> 20)
        expect(most < MAX_MIB, f"seed {SEED}: the node holds {most} MiB")
    who = "who knows the secret" if secret else "who guesses it"
    print(f"        {who}: {stranger.sent:,} messages over {stranger.connections:,} connections, the node holds {most} MiB", flush=True)


@pytest.mark.slow
def test_nonsense_between_nodes_ends_nobody_and_is_not_stored(directory):
    with harness.running_cluster(directory, 1) as cluster:
        opened, session = steady_inserts.connect([address(1)], "ONE")
        session.execute("CREATE KEYSPACE f WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
        session.execute("CREATE TABLE f.t (a int, b text, c text, d list<int>, PRIMARY KEY (a, b))")
        session.execute("CREATE TABLE f.u (a int PRIMARY KEY, b int)")
        for number in range(100):
            session.execute(f"INSERT INTO f.t (a, b, c, d) VALUES ({number}, 'b', 'c', [1])")
        tables = [row.id.bytes for row in session.execute("SELECT id FROM system_schema.tables WHERE keyspace_name = 'f'")]
        opened.shutdown()
        attack(cluster, None, tables, VERBS)
        expect(read_everything(1) == 100, f"seed {SEED}: a stranger without the secret has changed something")
        secret = (cluster.directory / "cluster-secret").read_bytes().strip()
        try:
            attack(cluster, secret, tables, VERBS - SCHEMA_VERBS)
            rows = read_everything(1)
            expect(rows > 100, f"{rows} rows: what a node would write is not stored")
            attack(cluster, secret, tables, VERBS)
            read_everything(1)
            # Nor may what has come to the disk end the next life.
            cluster.kill(1)
            cluster.start(1)
            read_everything(1)
            opened, session = steady_inserts.connect([address(1)], "ONE")
            # A name too far from `f` for a changed byte to have made it already.
            session.execute("CREATE KEYSPACE afterwards WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
            opened.shutdown()
        except Exception as failure:
            raise StepFailed(f"seed {SEED}: {failure}") from failure
        print(f"        {rows:,} rows could be read, {rows - 100:,} of them a stranger's", flush=True)
