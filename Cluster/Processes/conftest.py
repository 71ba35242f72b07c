"""Which process tests run, and what each needs. `Tools/test --processes` runs them; pool.py says how."""

import os
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from pool import Pool

CLUSTER = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(CLUSTER / name) for name in ("Harness", "Benchmarks", "Compatibility")]

# Marks by module. A new test may also carry them itself, as `@pytest.mark.alone`.
MARKS = {
    "cassandra": ["test_cassandra", "test_levels", "test_migrate"],
    "peers": [
        *("test_bucket", "test_cassandra", "test_clients_peers", "test_gocql", "test_latte", "test_levels"),
        *("test_made_up_requests", "test_media_cases", "test_migrate", "test_pages", "test_players"),
        *("test_console", "test_desk", "test_email", "test_promtool", "test_stripe"),
    ],
    "upgrade": ["test_upgrade"],
    # They bound stalls or latencies.
    "alone": ["test_latte", "test_pages", "test_players", "test_replica_death"],
}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--peers-folder", help="where Cassandra, the web players and the other peers are")
    parser.addoption("--no-skips", action="store_true", help="a skipped test fails the run")
    parser.addoption("--slowest-file", help="also writes the table of the slowest tests to this file")
    parser.addoption("--record-durations", action="store_true", help="updates durations.json")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(Pool(config))
    # Cassandra lives for a minute here: Java's second compiler would cost more than it saves.
    os.environ.setdefault("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    for item in items:
        for mark, names in MARKS.items():
            if item.path.stem in names:
                item.add_marker(mark)
        # A module that needs the peers' folder has a variable for it.
        if config.option.peers_folder and hasattr(item.module, "PEERS"):
            item.module.PEERS = Path(config.option.peers_folder).resolve()


@pytest.fixture
def directory() -> Iterator[Path]:
    """An empty folder of the test's own."""
    path = Path(tempfile.mkdtemp(prefix="marquee-test-"))
    yield path
    shutil.rmtree(path, ignore_errors=True)


@pytest.fixture
def _directory(directory: Path) -> Path:
    return directory
