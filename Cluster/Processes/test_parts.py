"""The parts of `Tools/test --all`, and the list of modules that the test tools share."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import package_modules
import parts
import pool
from cluster import ROOT

HERE = Path(__file__).parent
BUDGET_CPU_SECONDS = 6000
RELEASE_BUILD_CPU_SECONDS = 1600
# A stub of steps.sh that prints the steps instead of running them.
DRY_STEPS = """
open_results() { results=.; }
check() { echo "$1" $(printf '%s\\n' "$@" | grep -e --part=); }
start() { check "$@"; }
id() { echo 0; }
for name in await require forget finish clear_results stop_steps set_up fetch_search_model python3 git Tools/test; do
  eval "$name() { :; }"
done
"""


def lines(*command):
    return subprocess.run(command, cwd=HERE, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()


def collected(*options):
    """With the tests that lack a peer."""
    output = lines(sys.executable, "-m", "pytest", "--collect-only", "--without-missing-peers", *options)
    return sorted(line.strip().split(" needs ")[0] for line in output if re.match(r" *test_\w+\.py::", line))


def test_each_process_test_is_in_one_part_within_the_budget():
    listed = " ".join(parts.FILES.values()).split()
    assert [name for name in listed if listed.count(name) > 1 or not (HERE / f"test_{name}.py").exists()] == []
    tests = {part: [] for part in parts.NAMES}
    for test in collected():
        tests[parts.part_of(test.split("::")[0])].append(test)
    assert collected("--part=video", "--part=services") == sorted(tests["video"] + tests["services"])
    durations = json.loads(pool.DURATIONS.read_text())
    for part, names in tests.items():
        seconds = sum(durations.get(name, pool.UNKNOWN)[1] for name in names)
        assert 0 < seconds <= BUDGET_CPU_SECONDS - RELEASE_BUILD_CPU_SECONDS, f"split {part} in parts.py"
        assert part == "store" or not any("test_latte" in name for name in names), "only store runs latency tests"


def test_the_parts_together_run_each_step_once(directory):
    folder = directory / "Tools" / "testing"
    folder.mkdir(parents=True)
    shutil.copy(ROOT / "Tools/common.sh", folder.parent)
    script = shutil.copy(ROOT / "Tools/testing/all", folder)
    (folder / "steps.sh").write_text(DRY_STEPS)

    def work(*chosen):
        steps = [line.split() for line in lines(script, *chosen) if line != "release-build"]
        return [word for name, *options in steps for word in (options if name == "process-tests" else [name])]

    names = [line.split()[0] for line in lines(script, "--list")]
    assert sorted(step for name in names for step in work(name)) == sorted(work())
    assert {f"--part={name}" for name in parts.NAMES} <= set(work())
    assert lines(script, "sanitizers", "--restart") == ["sanitizers"]
    assert subprocess.run([script, "stor"]).returncode == 1
    assert [name for name in names if f"| `{name}` |" not in (ROOT / "Tests/README.md").read_text()] == []


def test_each_swift_file_belongs_to_a_module():
    modules = package_modules.modules()
    paths = [str(file.relative_to(ROOT)) for top in ("Sources", "Tests") for file in (ROOT / top).rglob("*.swift")]
    assert [path for path in paths if not any(module.contains(path) for module in modules)] == []
    assert package_modules.module_of("Sources/Store/Storage/Subfolder/File.swift") == "Storage"
    assert package_modules.module_of("Tests/Cluster/costs/SomeTests.swift") == "Sizing"
    assert "Storage" in package_modules.profiled()
