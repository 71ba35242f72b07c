"""Runs the binary as a user whose home directory and MARQUEE_* variables are the test's own."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from cluster import MARQUEE


class User:
    def __init__(self, home: Path) -> None:
        self.home = home

    def run(self, *words: object, typed: str = "", **variables: object) -> subprocess.CompletedProcess[str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MARQUEE_", "XDG_"))}
        environment = {**inherited, "HOME": str(self.home), **{name: str(value) for name, value in variables.items()}}
        command = [str(MARQUEE), *map(str, words)]
        return subprocess.run(
            command, input=typed, capture_output=True, text=True, env=environment, cwd=self.home, timeout=300
        )

    def succeeds(self, *words: object, typed: str = "", **variables: object) -> str:
        """Returns standard output."""
        done = self.run(*words, typed=typed, **variables)
        assert done.returncode == 0, done
        return done.stdout

    def json(self, *words: object, typed: str = "", **variables: object) -> Any:
        return json.loads(self.succeeds(*words, "--json", typed=typed, **variables))

    def fails(self, *words: object, typed: str = "", **variables: object) -> str:
        """Returns standard error."""
        done = self.run(*words, typed=typed, **variables)
        assert done.returncode > 0 and not done.stdout, done
        return done.stderr


def private_file(path: Path, text: str) -> Path:
    path.touch(mode=0o600)
    path.write_text(text)
    return path


def tls_sections(certificate: Path, key: Path, more: str = "") -> str:
    """Configuration that turns TLS on for CQL and the admin listener. `more` is added to both sections."""
    options = f"{{enabled: true, certificate: {certificate}, private_key: {key}{more}}}"
    return f"client_encryption_options: {options}\nadmin_encryption_options: {options}\n"
