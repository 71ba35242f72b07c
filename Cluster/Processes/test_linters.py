"""Each linter passes a clean file and rejects a planted fault; exempt files stay exempt when they move."""

import subprocess

from cluster import ROOT

# linter: the file, its clean text, and its text with a fault
CASES = {
    "ruff": ("test_a.py", "import os\n\nprint(os.sep)\n", "import os\n"),
    "ruff format": ("test_b.py", "print(1)\n", "print( 1 )\n"),
    "mypy": ("c.py", "def one() -> int:\n    return 1\n", 'def one() -> int:\n    return "1"\n'),
    "deno lint": ("d.test.js", "export const one = 1;\n", "debugger;\n"),
    "deno check": (
        "e.js",
        "// @ts-check\n/** @type {number} */\nexport const one = 1;\n",
        '// @ts-check\n/** @type {number} */\nexport const one = "1";\n',
    ),
    "@ts-check": ("f.js", "// @ts-check\nexport const one = 1;\n", "export const one = 1;\n"),
    "shellcheck": ("g", '#!/bin/sh\nrm "$1"\n', "#!/bin/sh\nrm $1\n"),
    "clang-format": ("h.cc", "int One() { return 1; }\n", "int One(){return 1;}\n"),
}


def git(tree, *words):
    subprocess.run(["git", "-C", tree, "-c", "user.name=a", "-c", "user.email=a@example.org", *words], check=True)


def failed_linters(tree):
    done = subprocess.run([ROOT / "Tools" / "linters" / "run.py", tree], capture_output=True, text=True, check=False)
    failed = set(done.stdout.partition("lint: failed: ")[2].strip().split(", ")) - {""}
    assert done.returncode == bool(failed), done
    return failed


def test_each_linter_rejects_a_planted_fault(directory):
    git(directory, "init", "--quiet")
    for name, clean, _ in CASES.values():
        (directory / name).write_text(clean)
    assert failed_linters(directory) == set()
    for name, _, faulty in CASES.values():
        (directory / name).write_text(faulty)
    assert failed_linters(directory) == set(CASES)


def test_an_exempt_file_stays_exempt_when_it_moves(directory):
    git(directory, "init", "--quiet")
    (directory / "Tools").mkdir()
    (directory / "Tools" / "bench").write_text(CASES["shellcheck"][2])
    git(directory, "add", ".")
    git(directory, "commit", "--quiet", "--message", "old")
    git(directory, "mv", "Tools/bench", "moved")
    assert failed_linters(directory) == set()
