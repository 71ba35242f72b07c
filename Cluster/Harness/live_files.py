"""Finds files in folders that running processes change."""

import os
from pathlib import Path


def find_files(directory: Path, pattern: str) -> list[Path]:
    """The files whose path ends with `pattern`. `Path.glob` would raise if a folder vanished during the search."""
    paths = (Path(folder, name) for folder, _, names in os.walk(directory) for name in names)
    return [path for path in paths if path.match(pattern)]
