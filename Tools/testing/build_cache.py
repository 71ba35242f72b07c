"""Keeps finished executables outside the checkout, under a digest of all that they were built from.

An entry is one zip file: a rename publishes it, its checksums reveal damage, and its modification time is its last use.
Tools/README.md describes the settings.
"""

import fcntl
import hashlib
import os
import re
import subprocess
import sys
import zipfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

DEFAULT_MAX_BYTES = 4 << 30
# Nothing else in the folder is ever deleted.
ENTRY_NAME = re.compile(r"[\w-]+-[0-9a-f]{64}(-strict)?\.zip")


@dataclass
class Build:
    name: str
    products: list[Path]
    tree: Path
    # Called again after the build, to notice added and removed files.
    inputs: Callable[[], set[Path]]
    # The toolchain, flags and switches. They must not contain the checkout's path.
    settings: list[str]
    # Debian packages, as patterns for dpkg-query.
    packages: list[str]
    # Warnings are errors. Such a build also satisfies a lenient one.
    is_strict: bool = False
    # Applied to each product in the checkout, but not in the cache.
    stamp: Callable[[bytes], bytes] | None = None

    def key(self) -> str:
        query = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${binary:Package} ${Version}\n"]
        listed = subprocess.run([*query, *self.packages], capture_output=True, text=True).stdout.splitlines()
        facts = [os.uname().machine, *self.settings, *(line for line in listed if line.startswith("installed "))]
        for file in sorted(self.inputs()):
            facts += [str(file).removeprefix(f"{self.tree}/"), hashlib.sha256(file.read_bytes()).hexdigest()]
        return f"{self.name}-{hashlib.sha256(repr(facts).encode()).hexdigest()}"

    def change_times(self) -> dict[Path, int]:
        """Unlike the key, these reveal an edit that was undone."""
        return {file: file.stat().st_ctime_ns for file in self.inputs()}


def note(message: str) -> None:
    print(f"build cache: {message}", flush=True)


def cache_folder() -> Path | None:
    setting = os.environ.get("MARQUEE_BUILD_CACHE")
    if setting:
        return None if setting == "off" else Path(setting)
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "marquee" / "builds"


def max_bytes() -> int:
    setting = os.environ.get("MARQUEE_BUILD_CACHE_BYTES") or str(DEFAULT_MAX_BYTES)
    if not setting.isdecimal():
        sys.exit(f"MARQUEE_BUILD_CACHE_BYTES must be a number of bytes, not {setting}")
    return int(setting)


def install(product: Path, contents: bytes) -> None:
    """Renames a new file into place. A running process keeps the old one, and SwiftPM sees that it must link again."""
    product = product.resolve()
    if os.access(product, os.X_OK) and product.read_bytes() == contents:
        return
    product.parent.mkdir(parents=True, exist_ok=True)
    partial = product.with_name(f"{product.name}.{os.getpid()}.partial")
    try:
        partial.write_bytes(contents)
        partial.chmod(0o755)
        partial.replace(product)
    finally:
        partial.unlink(missing_ok=True)


def restore(entry: Path, build: Build) -> bool:
    try:
        with zipfile.ZipFile(entry) as archive:
            files = {product: archive.read(product.name) for product in build.products}
    except OSError:
        return False
    except Exception as error:  # zipfile raises many types for damaged input.
        note(f"discarding {entry}, which is damaged: {error}")
        with suppress(OSError):
            entry.unlink()
        return False
    with suppress(OSError):
        os.utime(entry)
    for product, contents in files.items():
        install(product, build.stamp(contents) if build.stamp else contents)
    note(f"reused the {build.name} build")
    return True


def evict(folder: Path, bytes_left: int) -> None:
    entries = {file: file.stat() for file in folder.iterdir() if ENTRY_NAME.fullmatch(file.name)}
    for file in sorted(entries, key=lambda file: -entries[file].st_mtime_ns):
        bytes_left -= entries[file].st_size
        if bytes_left < 0:
            file.unlink(missing_ok=True)


def store(entry: Path, products: list[Path], limit: int) -> None:
    entry.parent.mkdir(parents=True, exist_ok=True)
    # Writers take turns, so the next one overwrites what a killed one left. Readers need no lock.
    partial = entry.with_name("entry.partial")
    with entry.with_name("entry.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            with zipfile.ZipFile(partial, "w", zipfile.ZIP_DEFLATED, compresslevel=1, strict_timestamps=False) as file:
                for product in products:
                    file.write(product, product.name)
            size = partial.stat().st_size
            if size > limit:
                raise OSError(f"its {size:,} bytes exceed MARQUEE_BUILD_CACHE_BYTES")
            evict(entry.parent, limit - size)
            partial.replace(entry)
        finally:
            partial.unlink(missing_ok=True)


def provide(build: Build, make: Callable[[], object]) -> None:
    """Restores the products, or else calls `make`, which must raise if it fails, and stores them."""
    folder = cache_folder()
    limit = max_bytes()
    entry = None
    try:
        if folder:
            times = build.change_times()
            key = build.key()
            strict = folder / f"{key}-strict.zip"
            entry = strict if build.is_strict else folder / f"{key}.zip"
            if restore(entry, build) or restore(strict, build):
                return
    except OSError as error:
        note(f"not used: {error}")
    make()
    try:
        if entry and build.key() == key and build.change_times() == times:
            store(entry, build.products, limit)
        elif entry:
            note("not stored: the inputs changed during the build")
    except OSError as error:
        note(f"not stored: {error}")
    if build.stamp:
        for product in build.products:
            install(product, build.stamp(product.read_bytes()))
