"""Runs `Tools/nodetool` against a test's cluster, from a folder that is laid out like an installation."""

import os
import shutil
import subprocess

from cluster import MARQUEE, ROOT, Cluster, address


class Nodetool:
    def __init__(self, cluster: Cluster) -> None:
        self.home = cluster.directory.parent / "nodetool"
        self.home.mkdir()
        self.secret_file = cluster.directory / "token-secret"
        shutil.copy(ROOT / "Tools" / "nodetool", self.home / "marquee-nodetool")
        (self.home / "marquee").symlink_to(MARQUEE)

    def run(self, *words: object, node: int = 1, has_secret: bool = True) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.home)}
        if has_secret:
            environment["MARQUEE_SECRET_FILE"] = str(self.secret_file)
        command = [str(word) for word in (self.home / "marquee-nodetool", "-h", address(node), "-p", 7199, *words)]
        return subprocess.run(command, capture_output=True, text=True, env=environment, cwd=self.home, timeout=300)

    def __call__(self, line: str, *more: object, node: int = 1) -> str:
        """Returns standard output."""
        done = self.run(*line.split(), *more, node=node)
        assert done.returncode == 0, done
        return done.stdout

    def fails(self, line: str, status: int, node: int = 1) -> str:
        """Returns standard error."""
        done = self.run(*line.split(), node=node)
        assert done.returncode == status, done
        return done.stderr

    def fields(self, line: str, node: int = 1) -> dict[str, str]:
        """The `name: value` lines of a verb's output."""
        pairs = (row.partition(": ") for row in self(line, node=node).splitlines())
        return {name.strip(): value for name, _, value in pairs}
