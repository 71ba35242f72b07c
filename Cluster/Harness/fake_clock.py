"""Starts programs with another wall clock, through libfaketime."""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from unittest import SkipTest, mock


@contextmanager
def faked(**settings: str) -> Iterator[None]:
    """Programs that start inside the block get these libfaketime settings. This process keeps the real clock.

    Do not start Python programs such as cqlsh there: their time.sleep fails under libfaketime.
    """
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if library is None:
        raise SkipTest("libfaketime is not installed (Tools/setup)")
    # A killed process leaves these behind, and the next one with its process ID then fails to start.
    for file in Path("/dev/shm").glob("*faketime_s[eh]m_*"):
        if not Path("/proc", file.name.rpartition("_")[2]).exists():
            with suppress(OSError):
                file.unlink()
    environment = {
        # With the C library's allocator: jemalloc asks for the time while it starts, and libfaketime for memory.
        "LD_PRELOAD": f"{library} libc_malloc_debug.so.0",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "NO_FAKE_STAT": "1",
        # It would add this variable, and so move the environment, by which Swift finds a process's arguments.
        "FAKETIME_SHARED": "/none /none",
    }
    with mock.patch.dict(os.environ, environment | settings):
        yield
