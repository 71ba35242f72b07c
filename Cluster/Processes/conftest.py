"""Which process tests run, and what each needs. `Tools/test --processes` runs them; pool.py says how."""

import os
import shutil
import tempfile
from collections.abc import Generator, Iterator
from pathlib import Path

import parts
import peer_software
import pytest
from pool import Pool
from results import Results

pytest.register_assert_rewrite("service_checks")

# Marks by module. A new test may also carry them itself, as `@pytest.mark.alone`.
MARKS = {
    "cassandra": ["test_cassandra", "test_levels", "test_migrate"],
    "peers": [
        *("test_bucket", "test_cassandra", "test_clients_peers", "test_gocql", "test_latte", "test_levels"),
        *("test_migrate", "test_openapi", "test_pages", "test_players"),
        *("test_console", "test_desk", "test_email", "test_promtool", "test_stripe"),
    ],
    "upgrade": ["test_upgrade", "test_edge_upgrade"],
    # They bound stalls or latencies.
    "alone": ["test_latte", "test_pages", "test_players", "test_replica_death"],
}
LEFT_OUT = pytest.StashKey[list[str]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--without-missing-peers", action="store_true", help="names and leaves out tests that lack a peer")
    parser.addoption(
        "--results", type=Path, help="a folder for the outcomes; tests that have passed there are left out"
    )
    parser.addoption("--part", action="append", choices=parts.NAMES, help="only this part's tests; may be repeated")
    parser.addoption("--timeout", type=int, help="seconds for each test, instead of the usual limits")
    parser.addoption("--without-slow", action="store_true", help="leaves out the tests that are marked slow")
    parser.addoption(
        "--no-skips", action="store_true", default=os.getuid() == 0, help="a skipped test fails (default: as root)"
    )
    parser.addoption("--record-durations", action="store_true", help="updates durations.json")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(Pool(config))
    if config.option.without_slow:
        config.option.markexpr = f"({config.option.markexpr}) and not slow" if config.option.markexpr else "not slow"
    if config.option.results:
        config.pluginmanager.register(Results(config.option.results))
    # Cassandra lives for a minute here: Java's second compiler would cost more than it saves.
    os.environ.setdefault("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")


def pytest_collectreport(report: pytest.CollectReport) -> None:
    if report.skipped:
        raise pytest.UsageError(f"{report.nodeid} is skipped as a whole. Skip in its tests, so that they are counted.")


def missing_peers(item: pytest.Item) -> list[str]:
    names = [name for mark in item.iter_markers("peers") for name in mark.args]
    if item.get_closest_marker("cassandra"):
        names.append("cassandra")
    return peer_software.missing(names)


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> Generator[None, None, None]:
    for item in items:
        for mark, names in MARKS.items():
            if item.path.stem in names:
                item.add_marker(mark)
    if config.option.part:
        items[:] = [item for item in items if parts.part_of(item.path.name) in config.option.part]
    # pytest now applies -k and -m.
    yield
    lacking = {item: peers for item in items if (peers := missing_peers(item))}
    if lacking and not config.option.without_missing_peers:
        instructions = peer_software.instructions(sorted(set().union(*lacking.values())))
        raise pytest.UsageError(f"{instructions} Add --without-missing-peers to run the other tests.")
    config.stash[LEFT_OUT] = [f"{item.nodeid} needs {', '.join(peers)}" for item, peers in lacking.items()]
    config.hook.pytest_deselected(items=list(lacking))
    items[:] = [item for item in items if item not in lacking]


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if lines := config.stash.get(LEFT_OUT, []):
        terminalreporter.write_line("\n  ".join(["\nLeft out for a missing peer (Cluster/Peers/README.md):", *lines]))


@pytest.fixture
def directory() -> Iterator[Path]:
    """An empty folder of the test's own."""
    path = Path(tempfile.mkdtemp(prefix="marquee-test-"))
    yield path
    shutil.rmtree(path, ignore_errors=True)


@pytest.fixture
def _directory(directory: Path) -> Path:
    return directory
