"""Runs a Swift build, unless the build cache has its products. This file defines what each build depends on.

cached_build.py release|unit|tidy|last-release PRODUCT... -- COMMAND...
"""

import fcntl
import os
import re
import struct
import subprocess
import sys
from collections.abc import Mapping
from functools import partial
from pathlib import Path

from build_cache import Build, provide
from package_modules import ROOT, modules

STRICT = "MARQUEE_WARNINGS_ARE_ERRORS"
# Besides every MARQUEE_ variable that Package.swift names.
VARIABLES = [
    *("CC", "CXX", "CPATH", "C_INCLUDE_PATH", "CPLUS_INCLUDE_PATH", "LIBRARY_PATH", "PKG_CONFIG_PATH", "SDKROOT"),
    *("SWIFT_EXEC", "ADDITIONAL_SWIFT_DRIVER_FLAGS"),
]
# Besides the -dev packages that Tools/setup names.
PACKAGES = ["binutils", "libgcc-*-dev", "libstdc++-*-dev", "linux-libc-dev", "libglib2.0-dev", "libharfbuzz-dev"]
# Defined in Sources/Libraries/Embedded/CCommit.
COMMIT_SECTION = b".marquee_commit\0"


def output(*command: str) -> str:
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout.strip()


def toolchain() -> str:
    """Its version, its target, and the path from which a debug binary loads the runtime."""
    return output("swiftc", "-print-target-info")


def packages() -> list[str]:
    return PACKAGES + re.findall(r"\bz?lib[\w.+-]+-dev\b", (ROOT / "Tools" / "setup").read_text())


def files_in(folder: Path) -> set[Path]:
    found = (Path(parent, name) for parent, _, names in os.walk(folder, followlinks=True) for name in names)
    return {file for file in found if file.suffix not in (".md", ".py", ".pyc") and not file.name.startswith(".")}


def package_inputs(tree: Path, with_tests: bool) -> set[Path]:
    files = {tree / "Package.swift"} | files_in(tree / "Sources")
    files |= files_in(tree / "Tests") if with_tests else set(tree.glob("Tools/release.profdata"))
    for module in modules(tree):
        if with_tests or not module.folder.startswith(("Tests/", "Tools/")):
            folder = tree / module.folder
            files |= files_in(folder) | {folder / name for name in module.embedded}
            files -= {folder / name for name in module.exclude}
    for file in [file for file in files if file.suffix in (".c", ".cc", ".h")]:
        names = re.findall(r'^#embed "([^"]+)"', file.read_text(errors="replace"), re.MULTILINE)
        files |= {Path(os.path.normpath(file.parent / name)) for name in names}
    return files


def package_build(
    name: str, products: list[Path], command: list[str], tree: Path, environment: Mapping[str, str]
) -> Build:
    switches = set(re.findall(r'"(MARQUEE_\w+)"', (tree / "Package.swift").read_text())) - {STRICT}
    settings = [f"{variable}={environment.get(variable)}" for variable in [*sorted(switches), *VARIABLES]]
    settings += [toolchain(), *command]
    inputs = partial(package_inputs, tree, "--build-tests" in command)
    return Build(name, products, tree, inputs, settings, packages(), is_strict=environment.get(STRICT) == "1")


def current_commit() -> str:
    commit = output("git", "rev-parse", "--verify", "HEAD") or "unknown"
    return f"{commit}-modified" if output("git", "status", "--porcelain") else commit


def with_commit(commit: str, binary: bytes) -> bytes:
    """Overwrites the commit's section in a little-endian ELF64 file."""
    table, header_size, count, names_index = struct.unpack_from("<40xQ10xHHH", binary)
    sections = [struct.unpack_from("<I20xQQ", binary, table + index * header_size) for index in range(count)]
    _, names, _ = sections[names_index]
    for name, offset, size in sections:
        if binary.startswith(COMMIT_SECTION, names + name) and len(commit) < size:
            return binary[:offset] + commit.encode().ljust(size, b"\0") + binary[offset + size :]
    sys.exit("build: the binary has no section for the commit. Is CCommit linked?")


def describe(name: str, products: list[Path], command: list[str]) -> Build:
    if name == "tidy":
        return Build(name, products, ROOT, partial(files_in, ROOT / "Tools/tidy"), [toolchain(), *command], packages())
    if name == "last-release":
        commit = re.findall(r"^\w+", (ROOT / "Cluster" / "last-release").read_text(), re.MULTILINE)
        return Build(name, products, ROOT, set, [toolchain(), *commit], packages())
    build = package_build(name, products, command, ROOT, os.environ)
    if name == "release":
        build.stamp = partial(with_commit, current_commit())
    return build


def main(words: list[str]) -> int:
    if "--" not in words[2:-1] or words[0] not in ("release", "unit", "tidy", "last-release"):
        sys.exit(__doc__)
    name, *products = words[: words.index("--")]
    command = words[words.index("--") + 1 :]
    (ROOT / ".build").mkdir(exist_ok=True)
    # Otherwise a build with other settings could replace the products before they are stored.
    with (ROOT / ".build" / f"{name}.lock").open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"build: waiting for another {name} build in this checkout", flush=True)
            fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            provide(describe(name, [*map(Path, products)], command), lambda: subprocess.run(command, check=True))
        except subprocess.CalledProcessError as error:
            return error.returncode
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
