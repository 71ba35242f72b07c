#!/usr/bin/env python3
"""Lints and type-checks Python, JavaScript, shell, C and C++, except the files in exempt.txt.

  run.py [TREE]      TREE is a git work tree; this one by default

An exempt file stays exempt when it is moved, as long as git sees the move as a rename.
"""

import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PROGRAMS = ROOT / ".tools" / "linters" / "bin"
# The commit whose files exempt.txt lists.
EXEMPT_COMMIT = "6bcfd1e"
LANGUAGES = {
    ".py": "python",
    ".js": "javascript",
    ".mjs": "javascript",
    ".sh": "shell",
    ".c": "c",
    ".cc": "c",
    ".cpp": "c",
    ".h": "c",
}


@dataclass
class Linter:
    name: str
    language: str
    command: list[str | Path]
    # Type checkers leave tests alone.
    checks_tests: bool = True


RUFF: list[str | Path] = [PROGRAMS / "ruff", "--config", HERE / "ruff.toml", "--quiet"]
DENO_CONFIG: list[str | Path] = ["--quiet", "--config", HERE / "deno.json"]
MYPY_OPTIONS: list[str | Path] = [
    *("--config-file", HERE / "mypy.ini"),
    *("--cache-dir", ROOT / ".build-tidy" / "mypy"),
    *("--python-executable", ROOT / ".tools" / "venv" / "bin" / "python"),
]
LINTERS = [
    Linter("ruff", "python", [*RUFF, "check", "--no-cache"]),
    Linter("ruff format", "python", [*RUFF, "format", "--no-cache", "--diff"]),
    Linter("mypy", "python", [PROGRAMS / "mypy", *MYPY_OPTIONS], checks_tests=False),
    Linter("deno lint", "javascript", [PROGRAMS / "deno", "lint", *DENO_CONFIG]),
    Linter("deno check", "javascript", [PROGRAMS / "deno", "check", "--no-remote", *DENO_CONFIG], checks_tests=False),
    Linter("shellcheck", "shell", ["shellcheck", "--external-sources", "--source-path=SCRIPTDIR"]),
    Linter(
        "clang-format", "c", ["clang-format", "--dry-run", "--Werror", f"--style=file:{HERE / 'clang-format.yaml'}"]
    ),
]


def git(tree: Path, *words: str) -> list[str]:
    """The fields that a git command prints with -z; none where it fails, as in a clone without the history."""
    done = subprocess.run(["git", "-C", tree, *words], capture_output=True, text=True, check=False)
    return [field for field in done.stdout.split("\0") if field]


def exempt_files(tree: Path) -> set[str]:
    exempt = {line for line in (HERE / "exempt.txt").read_text().splitlines() if not line.startswith("#")}
    options = ("-z", "--find-renames", "--diff-filter=R", "--name-status")
    fields = git(tree, "log", "--reverse", "--format=", *options, f"{EXEMPT_COMMIT}..")
    fields += git(tree, "diff", *options, "HEAD")
    for old, new in zip(fields[1::3], fields[2::3], strict=True):
        if old in exempt:
            exempt.remove(old)
            exempt.add(new)
    return exempt


def language(file: Path) -> str | None:
    if file.suffix:
        return LANGUAGES.get(file.suffix)
    with file.open("rb") as stream:
        first = stream.readline(200)
    if not first.startswith(b"#!"):
        return None
    return "python" if b"python" in first else "shell"


def is_test(path: str) -> bool:
    name = Path(path).name
    return path.startswith("Tests/") or name.startswith("test_") or name.endswith((".test.js", "_test.js"))


def new_files(tree: Path) -> Iterator[str]:
    exempt = exempt_files(tree)
    for path in git(tree, "ls-files", "-z", "--cached", "--others", "--exclude-standard"):
        if path not in exempt and (tree / path).is_file():
            yield path


def has_passed(linter: Linter, tree: Path, paths: list[str]) -> bool:
    print(f"lint: {linter.name}, {len(paths)} files", flush=True)
    try:
        return subprocess.run([*linter.command, *paths], cwd=tree, check=False).returncode == 0
    except FileNotFoundError:
        print(f"lint: {linter.command[0]} is not installed: run Tools/setup")
        return False


def main() -> int:
    tree = Path(sys.argv[1]) if len(sys.argv) == 2 else ROOT
    if len(sys.argv) > 2 or not tree.is_dir():
        sys.exit(__doc__)
    languages = {path: language(tree / path) for path in new_files(tree)}
    failed = []
    for path in languages:
        # Type-checking all JavaScript would also check the exempt files that a new one imports.
        if languages[path] == "javascript" and not is_test(path) and "// @ts-check" not in (tree / path).read_text():
            print(f"{path}: begin it with // @ts-check, and give it JSDoc types")
            failed.append("@ts-check")
    for linter in LINTERS:
        paths = [path for path in languages if languages[path] == linter.language]
        paths = [path for path in paths if linter.checks_tests or not is_test(path)]
        if paths and not has_passed(linter, tree, paths):
            failed.append(linter.name)
    if failed:
        print(f"lint: failed: {', '.join(failed)}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
