"""`marquee tools install`: from a folder, through pip, and when either fails."""

import os
import shutil
import socket
import subprocess
import zipfile

import pytest
from cluster import MARQUEE, TOOLS

NAMES = ["ffmpeg", "ffprobe", "packager"]


class Installation:
    """A copy of the binary, and a home without tools. pip has no index and no configuration."""

    def __init__(self, directory, folder="prefix/bin"):
        self.directory = directory
        self.binary = directory / folder / "marquee"
        self.binary.parent.mkdir(parents=True)
        shutil.copy(MARQUEE, self.binary)
        self.tools = directory / "prefix/lib/marquee/tools"

    def run(self, *words, **variables):
        environment = {
            "PATH": f"{TOOLS / 'venv/bin'}:/usr/bin:/bin",
            "HOME": self.directory / "home",
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_NO_INDEX": "1",
            **variables,
        }
        return subprocess.run([self.binary, *words], env=environment, capture_output=True, text=True, timeout=300)

    def refuses(self, *options, saying, **variables):
        """One line with the cause and the remedy, and no file changed."""
        before = self.files()
        done = self.run("tools", "install", *options, **variables)
        assert done.returncode == 1
        assert len(done.stderr.splitlines()) == 1, done.stderr
        assert all(words in done.stderr for words in saying), done.stderr
        assert self.files() == before

    def files(self):
        return {path: path.stat().st_ino for path in self.directory.rglob("*") if path.is_file()}


def names_in(folder):
    return sorted(path.name for path in folder.iterdir())


def own_builds(directory, filters="libvmaf"):
    """Scripts that answer as the tools do when they are asked for their version and features."""
    folder = directory / "own"
    folder.mkdir(exist_ok=True)
    for name in NAMES:
        (folder / name).write_text(f"#!/bin/sh\necho '{name} version 1 with libx264 {filters} '\n")
    return folder


def test_pinned_tools_are_installed_from_a_folder_and_used(directory):
    installation = Installation(directory)
    # In a bin folder, the ffmpeg beside the binary is the distribution's.
    (installation.binary.parent / "ffmpeg").symlink_to("/bin/false")
    done = installation.run("tools", "install", "--from", TOOLS)
    assert (done.returncode, done.stderr) == (0, "")
    assert names_in(installation.tools.parent) == ["tools"]
    for path in [installation.tools.parent, installation.tools, *(installation.tools / name for name in NAMES)]:
        assert path.stat().st_mode & 0o777 == 0o755
    assert "120 frames" in installation.run("shots", TOOLS / "clips/carphone_pristine.mp4").stdout
    assert "already installed" in installation.run("tools", "install").stdout

    installation.refuses("--from", own_builds(directory), saying=["own/ffmpeg has SHA-256", "--unpinned"])


def test_own_builds_go_to_the_users_folder_if_they_work(directory):
    installation = Installation(directory, "downloads")
    folder = own_builds(directory, filters="scale")
    installation.refuses("--from", folder, "--unpinned", saying=["lacks libvmaf", "--enable-libvmaf"])
    own_builds(directory)
    (folder / "packager").write_bytes(b"\x7fELF of another architecture")
    installation.refuses("--from", folder, "--unpinned", saying=["packager does not run", "this architecture"])
    (folder / "packager").unlink()
    installation.refuses("--from", folder, "--unpinned", saying=["no file named packager"])

    for _ in range(2):
        done = installation.run("tools", "install", "--from", own_builds(directory), "--unpinned")
        assert (done.returncode, done.stderr) == (0, "")
        assert names_in(directory / "home/.local/share/marquee/tools") == NAMES


def test_a_download_with_a_wrong_hash_is_refused(directory):
    installation = Installation(directory)
    said = installation.run("tools", "install")
    assert "pip cannot get" in said.stderr
    name, version = said.stdout.split()[1].replace("-", "_").split("==")
    with zipfile.ZipFile(directory / f"{name}-{version}-py3-none-any.whl", "w") as wheel:
        wheel.writestr("other", "content")
    installation.refuses(saying=["does not have the pinned SHA-256", "--from DIR"], PIP_FIND_LINKS=directory)


@pytest.mark.parametrize("missing", ["network", "python"])
def test_a_download_that_cannot_start_says_why(directory, missing):
    installation = Installation(directory)
    if missing == "python":
        installation.refuses(saying=["python3 was not found", "apt-get install"], PATH=directory)
        return
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        index = f"http://127.0.0.1:{closed.getsockname()[1]}/simple"
        installation.refuses(saying=["cannot reach", "--from DIR"], PIP_INDEX_URL=index, PIP_NO_INDEX="0")
