"""CQL clients that saturate the nodes: what a manifest feels of them, and how two roles share."""

import random
import struct
import threading
import time
from argparse import Namespace
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from account_client import PASSWORD
from bars import Bar
from cluster import Cluster, address, expect
from counts import ERROR, EXECUTE, Client, bigint
from open_loop import Generator
from overload_bed import DIRECT, NODES, Service, failed_percent, p99_ms, pinned_cluster, tally

AUTH_RESPONSE = 0x0F
ROWS = 20_000
DIMENSIONS = 64
MANIFESTS_PER_SECOND = 30
SHARES = {"large": 800, "small": 200}


def vector(number: int) -> bytes:
    rng = random.Random(number)
    return struct.pack(f">{DIMENSIONS}f", *(rng.gauss(0, 1) for _ in range(DIMENSIONS)))


# The statement, the value of its nth request, and the requests in flight at each node.
QUERIES = {
    "scans": ("SELECT count(*) FROM shop.events WHERE kind = ? ALLOW FILTERING", bigint, 8),
    "index ranges": ("SELECT id FROM shop.events WHERE price >= ? LIMIT 1000", lambda n: bigint(1000 * n), 8),
    "vector searches": ("SELECT id FROM shop.items ORDER BY v ANN OF ? LIMIT 100", vector, 8),
    "point reads": ("SELECT body FROM shop.events WHERE hour = 0 AND id = ?", lambda n: bigint(n % 200), 512),
}


def connect(node: int, role: str = "", consistency: str = "QUORUM") -> Client:
    client = Client(address(node), consistency)
    if role:
        login = f"\0{role}\0{PASSWORD}".encode()
        client.ask(AUTH_RESPONSE, struct.pack(">I", len(login)) + login)
    return client


def fill(client: Client, rows: int) -> None:
    client.query("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
    columns = "hour bigint, id bigint, kind bigint, price bigint, body blob"
    client.query(f"CREATE TABLE shop.events ({columns}, PRIMARY KEY (hour, id))")
    client.query(f"CREATE TABLE shop.items (id bigint PRIMARY KEY, v vector<float, {DIMENSIONS}>)")
    client.query("CREATE INDEX ON shop.events (price) USING 'sai'")
    client.query("CREATE INDEX ON shop.items (v) USING 'sai'")
    events = [[*map(bigint, (n // 200, n, n % 50, n * 7919 % ROWS)), b"x" * 100] for n in range(rows)]
    client.run(client.prepare("INSERT INTO shop.events (hour, id, kind, price, body) VALUES (?, ?, ?, ?, ?)"), events)
    items = [[bigint(n), vector(n)] for n in range(rows // 5)]
    client.run(client.prepare("INSERT INTO shop.items (id, v) VALUES (?, ?)"), items)


class Pipeline:
    """One connection that sends each request again as soon as it is answered."""

    def __init__(self, node: int, kind: str, role: str) -> None:
        self.role = role
        self.client = connect(node, role, "ONE" if kind == "vector searches" else "QUORUM")
        text, value, self.in_flight = QUERIES[kind]
        statement = self.client.prepare(text)
        head = struct.pack(">H", len(statement)) + statement + struct.pack(">HBH", self.client.consistency, 1, 1)
        bodies = [head + struct.pack(">I", len(one)) + one for one in map(value, range(self.in_flight))]
        self.frames = [struct.pack(">BBhBI", 4, 0, n, EXECUTE, len(body)) + body for n, body in enumerate(bodies)]
        self.answers = 0
        self.errors: Counter[bytes] = Counter()

    def run(self, is_over: threading.Event) -> None:
        with self.client.socket as link:
            link.sendall(b"".join(self.frames))
            received = bytearray()
            while self.in_flight:
                piece = link.recv(120_000)
                expect(piece, "a node closed a CQL connection")
                received += piece
                streams = list(self.take_answers(received))
                if is_over.is_set():
                    self.in_flight -= len(streams)
                else:
                    link.sendall(b"".join([self.frames[stream] for stream in streams]))

    def take_answers(self, received: bytearray) -> Iterator[int]:
        """Yields their stream IDs."""
        errors = self.errors.total()
        while len(received) >= 9:
            stream, opcode, length = struct.unpack_from(">hBI", received, 2)
            if len(received) < 9 + length:
                break
            if opcode == ERROR:
                self.errors[bytes(received[15 : 9 + min(length, 100)])] += 1
            else:
                self.answers += 1
            del received[: 9 + length]
            yield stream
        if self.errors.total() > errors:
            time.sleep(0.02)


@contextmanager
def saturating(cluster: Cluster, kind: str, roles: list[str]) -> Iterator[Counter[str]]:
    """After the block, the counter has each role's answers during it."""
    pipelines = [Pipeline(node, kind, role) for role in roles for node in NODES]
    answers: Counter[str] = Counter()
    is_over = threading.Event()
    with ThreadPoolExecutor(len(pipelines)) as pool:
        tasks = [pool.submit(pipeline.run, is_over) for pipeline in pipelines]
        try:
            time.sleep(3)
            for pipeline in pipelines:
                answers[pipeline.role] -= pipeline.answers
            began = time.monotonic()
            cpu = cluster.cpu_seconds()
            yield answers
            for pipeline in pipelines:
                answers[pipeline.role] += pipeline.answers
            seconds = time.monotonic() - began
            busy = (cluster.cpu_seconds() - cpu) / seconds
        finally:
            is_over.set()
    for task in tasks:
        task.result()
    errors = sum((pipeline.errors for pipeline in pipelines), Counter[bytes]())
    print(f"{kind}: {answers.total() / seconds:,.1f}/s on {busy:.0%} of a core; {errors.total():,} errors")
    for message, count in errors.most_common(1):
        print(f"  {count:,} times {message!r}")
    expect(answers.total() > 0, f"no {kind} were answered")


def scans(directory: Path, options: Namespace) -> list[Bar]:
    bars = []
    with pinned_cluster(directory) as cluster:
        fill(connect(1), ROWS)
        flow = Service(cluster, DIRECT).manifests(MANIFESTS_PER_SECOND)
        generator = Generator(flow)
        generator.run(2)

        def manifests(name: str) -> float:
            span = generator.run(options.seconds * 0.7)
            generator.finish()
            sent = flow.sent_in(*span)
            print(f"manifests {name}: {tally(sent)}; p99 {p99_ms(sent):.1f} ms", flush=True)
            bars.append(Bar(f"% of manifests failed {name}", failed_percent(sent), 0.1))
            return float(p99_ms(sent))

        quiet = manifests("alone")
        for kind in ("scans", "index ranges", "vector searches"):
            with saturating(cluster, kind, [""]):
                bars.append(Bar(f"manifest p99 beside {kind} / alone", manifests(f"beside {kind}") / quiet, 5))
    return bars


def shares(directory: Path, options: Namespace) -> list[Bar]:
    credentials = directory / "credentials"
    Cluster(directory).marquee("credentials", "set", "cassandra", "--file", credentials, typed=f"{PASSWORD}\n")
    bars = []
    with pinned_cluster(
        directory, f"authenticator: PasswordAuthenticator\ncredentials_file: {credentials}\n"
    ) as cluster:
        admin = connect(1, "cassandra")
        for role, count in SHARES.items():
            admin.query(f"CREATE ROLE {role} WITH LOGIN = true AND PASSWORD = '{PASSWORD}'")
            admin.query(f"CREATE SERVICE LEVEL {role} WITH shares = {count}")
            admin.query(f"ATTACH SERVICE LEVEL {role} TO {role}")
        # Short scans, so that the small role finishes enough of them to count.
        fill(admin, ROWS // 10)
        for kind in ("scans", "point reads"):
            with saturating(cluster, kind, list(SHARES)) as answers:
                time.sleep(options.seconds)
            ratio = answers["large"] / max(1, answers["small"])
            print(f"  {answers['large']:,} to {answers['small']:,}, or {ratio:.2f} to 1", flush=True)
            bars.append(Bar(f"{kind}: the ratio's distance from 4", abs(ratio - 4), 1))
    return bars
