"""An unmodified Cassandra cluster on 127.0.0.101 and the next addresses, for the services to use as their store."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from cluster import expect
from peer_software import CASSANDRA_LAUNCHER

FIRST_NODE = 101
STORE = f"127.0.0.{FIRST_NODE}"


class Cassandra:
    """`options` are environment variables of the peer's launcher."""

    def __init__(self, directory: Path, options: dict[str, str]) -> None:
        self.directory = directory / "cassandra"
        self.environment = os.environ | {"PEER_DIR": str(self.directory)} | options

    def run(self, *words: object) -> str:
        command = [str(CASSANDRA_LAUNCHER), *map(str, words)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600, env=self.environment, check=False)
        expect(done.returncode == 0, f"Cassandra: {words} failed: {done.stdout[-500:]}{done.stderr[-1500:]}")
        return done.stdout

    def signal(self, node: int, number: int) -> None:
        os.kill(int((self.directory / f"node{node}" / "pid").read_text()), number)

    def cpu_seconds(self) -> float:
        """Without Java's compiler threads, which take all spare CPU for the first million requests."""
        total = sum(float(line.split()[1]) for line in self.run("cpu").splitlines())
        return total - sum(compiler_seconds(int(file.read_text())) for file in self.directory.glob("node*/pid"))


def compiler_seconds(pid: int) -> float:
    ticks = 0
    for file in Path(f"/proc/{pid}/task").glob("*/stat"):
        # A thread may have ended.
        with suppress(OSError):
            name, _, rest = file.read_text().rpartition(") ")
            if "CompilerThre" in name:
                ticks += sum(map(int, rest.split()[11:13]))
    return ticks / os.sysconf("SC_CLK_TCK")


@contextmanager
def cassandra(directory: Path, **options: str) -> Iterator[Cassandra]:
    """It is not started yet. It is gone, with its data, after the block."""
    made = Cassandra(directory, options)
    try:
        yield made
    finally:
        made.run("down")
