"""The build cache, with a stand-in for the compiler."""

import os
import resource
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import build_cache
import cached_build
import pytest
from cluster import MARQUEE, ROOT

SOURCE = "Sources/A/Deep/a.swift"
PRODUCT_BYTES = 10_000
FILES = {
    "Package.swift": """Context.environment["MARQUEE_WITHOUT_PROFILE"]
        Module("Sources/A"), Module("Cluster/B", exclude: ["seeds.txt"], embedded: ["b.json"])""",
    SOURCE: "a",
    "Sources/C/c.c": '#embed "../../Cluster/zones"',
    "Cluster/zones": "",
    "Cluster/B/b.json": "",
    "Tools/release.profdata": "",
}


class Checkout:
    def __init__(self, tree):
        self.tree = tree
        self.product = tree / ".build" / "program"
        for name, text in FILES.items():
            self.append(name, text)

    def append(self, name, text=" "):
        (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
        with (self.tree / name).open("a") as file:
            file.write(text)

    def compiles(self, *flags, during=lambda: None, **environment):
        calls = []

        def make():
            build_cache.install(self.product, os.urandom(PRODUCT_BYTES))
            calls.append(during())

        build_cache.provide(cached_build.package_build("toy", [self.product], [*flags], self.tree, environment), make)
        return bool(calls)


@pytest.fixture
def cache(directory, monkeypatch):
    monkeypatch.setenv("MARQUEE_BUILD_CACHE", str(directory / "cache"))
    monkeypatch.delenv("MARQUEE_BUILD_CACHE_BYTES", raising=False)
    monkeypatch.setattr(cached_build, "toolchain", lambda: "6.3")
    return directory / "cache"


@pytest.fixture
def checkout(directory, cache):
    return Checkout(directory / "checkout")


def test_only_real_inputs_cause_a_build(checkout, directory, monkeypatch):
    other = Checkout(directory / "other")
    assert checkout.compiles() and not other.compiles()
    assert other.product.read_bytes() == checkout.product.read_bytes()
    assert checkout.compiles("--build-tests")
    for name in ("Sources/README.md", "Cluster/Processes/test_a.py", "Cluster/B/seeds.txt", "Tests/A/ATests.swift"):
        checkout.append(name)
    assert not checkout.compiles() and checkout.compiles("--build-tests")
    for name in (*FILES, "Sources/A/new.swift"):
        checkout.append(name)
        assert checkout.compiles(), name
    assert checkout.compiles(MARQUEE_WITHOUT_PROFILE="1")
    monkeypatch.setattr(cached_build, "toolchain", lambda: "6.4")
    assert checkout.compiles()
    monkeypatch.setattr(cached_build, "packages", lambda: ["bash"])
    assert checkout.compiles()
    monkeypatch.setenv("MARQUEE_BUILD_CACHE", "off")
    assert checkout.compiles() and checkout.compiles()


def test_a_lenient_build_does_not_satisfy_a_strict_one(checkout):
    assert checkout.compiles("a") and checkout.compiles("a", MARQUEE_WARNINGS_ARE_ERRORS="1")
    assert checkout.compiles("b", MARQUEE_WARNINGS_ARE_ERRORS="1") and not checkout.compiles("b")


def test_a_failed_or_disturbed_build_is_not_stored(checkout, cache):
    with pytest.raises(subprocess.CalledProcessError):
        checkout.compiles(during=lambda: subprocess.run("false", check=True))
    checkout.compiles(during=lambda: (checkout.tree / SOURCE).write_text(FILES[SOURCE]))
    checkout.compiles(during=lambda: checkout.append("Sources/A/new.swift"))
    assert not cache.exists()


def test_a_damaged_or_unusable_cache_only_costs_a_build(checkout, cache):
    checkout.compiles()
    [entry] = cache.glob("*.zip")
    whole = entry.read_bytes()
    for damaged in (b"", whole[:5000], whole[:5000] + bytes(8) + whole[5008:]):
        entry.write_bytes(damaged)
        assert checkout.compiles() and not checkout.compiles()
    (cache / "entry.partial").symlink_to("/dev/full")
    assert checkout.compiles("full") and checkout.compiles("full") and not checkout.compiles("full")
    shutil.rmtree(cache)
    cache.touch()
    assert checkout.compiles()


def test_a_killed_writer_leaves_no_entry(checkout, cache):
    def die_while_storing():
        signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        resource.setrlimit(resource.RLIMIT_FSIZE, (PRODUCT_BYTES // 2, PRODUCT_BYTES // 2))

    if (pid := os.fork()) == 0:
        try:
            checkout.compiles(during=die_while_storing)
        finally:
            os._exit(0)
    assert os.WIFSIGNALED(os.waitpid(pid, 0)[1]) and not list(cache.glob("*.zip"))
    assert checkout.compiles() and not list(cache.glob("*.partial"))


def test_the_least_recently_used_entry_is_evicted(checkout, cache, directory, monkeypatch):
    monkeypatch.setenv("MARQUEE_BUILD_CACHE_BYTES", str(PRODUCT_BYTES * 5 // 2))
    cache.mkdir()
    (cache / "unrelated.zip").touch()
    assert [flag for flag in "abacab" if checkout.compiles(flag)] == [*"abcb"]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda number: Checkout(directory / str(number)).compiles(str(number % 4)), range(8)))
    assert 1 <= len(list(cache.glob("toy-*"))) <= 2 and (cache / "unrelated.zip").exists()


def test_a_running_binary_is_not_overwritten(checkout):
    checkout.compiles()
    sleep = Path("/bin/sleep").read_bytes()
    checkout.product.write_bytes(sleep)
    with subprocess.Popen(["sleep", "60"], executable=checkout.product) as running:
        try:
            assert not checkout.compiles()
            assert Path(f"/proc/{running.pid}/exe").read_bytes() == sleep != checkout.product.read_bytes()
        finally:
            running.kill()


def test_a_stamped_binary_reports_its_commit(directory):
    binary = MARQUEE.read_bytes()
    for commit in ("a" * 40 + "-modified", "b" * 40):
        binary = cached_build.with_commit(commit, binary)
        build_cache.install(directory / "marquee", binary)
        assert f"commit {commit}\n" in subprocess.check_output([directory / "marquee", "version"], text=True)


def test_no_unit_test_depends_on_where_it_was_compiled():
    assert [file for file in (ROOT / "Tests").rglob("*.swift") if "#filePath" in file.read_text()] == []
