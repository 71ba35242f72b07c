"""`Tools/package` and `Tools/install`, with the binary that is built. `Tools/package --try` tests a fresh machine."""

import gzip
import os
import re
import subprocess

from cluster import MARQUEE, ROOT
from manual import installed_manual_problems

COMMON_FILES = [
    "bin/marquee",
    "bin/marquee-nodetool",
    "lib/systemd/system/marquee.service",
    "lib/systemd/system/marquee-edge.service",
    "share/bash-completion/completions/marquee",
    "share/doc/marquee/installing.md",
    "share/man/man1/marquee.1.gz",
    "share/marquee/host-up.conf",
    "share/marquee/prometheus-alerts.yaml",
]


def run(*words, status=0):
    environment = {**os.environ, "MARQUEE_IS_PREPARED": "1", "DPKG_DEB_COMPRESSOR_TYPE": "none"}
    done = subprocess.run(words, env=environment, capture_output=True, text=True, timeout=600)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout if status == 0 else done.stderr


def test_the_package_has_what_a_machine_needs(directory):
    package = run(ROOT / "Tools/package", "--output", directory).splitlines()[-1]
    tree = directory / "tree"
    run("dpkg-deb", "--raw-extract", package, tree)
    fields = dict(re.findall(r"^(\S+): (.*)", (tree / "DEBIAN/control").read_text(), re.MULTILINE))
    assert package == f"{directory}/marquee_{fields['Version']}_{fields['Architecture']}.deb"
    commit = re.search(r"^commit (\w+)", run(MARQUEE, "version"), re.MULTILINE)[1]
    count = run("git", "-C", ROOT, "rev-list", "--count", commit).strip()
    assert f"+{count}.g{commit[:7]}" in fields["Version"]
    assert "libsnappy" in fields["Depends"] and "libleveldb" not in fields["Depends"]
    leveldb = re.search(r"^LevelDB (.+)", run(MARQUEE, "version"), re.MULTILINE)[1]
    assert fields["Built-Using"].startswith(f"leveldb (= {leveldb}")

    for name in [*COMMON_FILES, "share/zsh/vendor-completions/_marquee"]:
        assert (tree / "usr" / name).stat().st_size > 0
    assert installed_manual_problems(tree / "usr") == []
    for line in run("dpkg-deb", "--contents", package).splitlines():
        assert re.match(r"(drwxr-xr-x|-rwxr-xr-x|-rw-r--r--) root/root ", line)
    assert (tree / "DEBIAN/conffiles").read_text() == "/etc/marquee/marquee.yaml\n"
    assert b".TH" in gzip.decompress((tree / "usr/share/man/man1/marquee.1.gz").read_bytes())

    for unit in (tree / "usr/lib/systemd/system").glob("*.service"):
        assert "\nSystemCallFilter=mincore\n" in unit.read_text(), unit.name

    binary = tree / "usr/bin/marquee"
    sections = run("readelf", "--sections", binary)
    assert ".symtab" in sections and ".debug_info" not in sections
    notices = (tree / "usr/share/doc/marquee/copyright").read_text().replace(",", " ").split()
    libraries = re.findall(r"Shared library: \[(lib[\w+]+)", run("readelf", "--dynamic", binary))
    assert "libssl" in libraries
    assert [name for name in libraries if name not in notices] == []

    # The package's postinst writes the secret.
    secret = tree / "etc/marquee/token-secret"
    secret.touch(mode=0o600)
    secret.write_text("s" * 64)
    run(binary, "config", "check", tree / "etc/marquee/marquee.yaml")
    assert "\ndata_directory: /var/lib/marquee/data\n" in (tree / "etc/marquee/marquee.yaml").read_text()


def test_a_prefix_gets_copies_and_a_failed_upgrade_changes_nothing(directory):
    prefix = directory / "a prefix"
    run(ROOT / "Tools/install", "--prefix", prefix)
    for name in [*COMMON_FILES, "share/zsh/site-functions/_marquee", "share/doc/marquee/third-party-notices.txt"]:
        assert (prefix / name).stat().st_size > 0
    assert installed_manual_problems(prefix) == []
    assert not any(path.is_symlink() for path in prefix.rglob("*"))
    assert run(prefix / "bin/marquee", "version") == run(MARQUEE, "version")
    assert "describecluster" in run(prefix / "bin/marquee-nodetool", "help")
    assert f'ExecStart="{prefix}/bin/marquee" serve' in (prefix / "lib/systemd/system/marquee.service").read_text()

    (prefix / "share/man").rename(prefix / "share/moved")
    (prefix / "share/man").touch()
    before = {path: path.stat().st_ino for path in prefix.rglob("*")}
    assert "Nothing was installed" in run(ROOT / "Tools/install", "--prefix", prefix, status=1)
    assert {path: path.stat().st_ino for path in prefix.rglob("*")} == before
    assert "Choose another --prefix" in run(ROOT / "Tools/install", "--prefix", prefix / "share/man", status=1)
