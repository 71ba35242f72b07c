"""A cluster at feature level 3 works under this release, and keeps working while it rises to the newest level.

These tests use the real clock, since they write from this process. They need nothing recorded that expires.
"""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import backups
import data_formats
import fleet
import pytest
import releases
import steady_inserts
import viewers
from api_calls import operate, report
from cluster import MARQUEE, address, cqlsh, wait_until
from edge_checks import all_steer_to, drains_through, places_and_serves
from recorded_cluster import opened, wait_for_schema
from service_data import PRICE_BOOK

pytestmark = pytest.mark.slow
ROWS = 5_000


@contextmanager
def held_at_level_3(directory, **sections):
    with opened(directory, 3, days_later=None, **sections) as (cluster, _):
        assert report(cluster, "upgrade", "hold", "--hours", 48)["level"] == 3
        wait_for_schema(cluster)
        yield cluster


def finalize(cluster):
    assert report(cluster, "upgrade", "finalize")["level"] == releases.of(MARQUEE).level


def expect_gated(cluster, *words):
    done = cluster.run(*words, "--secret-file", cluster.directory / "token-secret")
    assert done.returncode != 0, words
    assert "needs feature level 4" in " ".join((done.stdout + done.stderr).split()), done


def test_features_of_level_4_wait_for_it(directory):
    (directory / "plans.json").write_text(json.dumps(PRICE_BOOK))
    (directory / "customers.csv").write_text("email,country\nemmy@example.org,DE\n")
    data_formats.make_clip(directory / "dub.mp4")
    commands = [
        ("billing", "prices", directory / "plans.json"),
        ("customers", "import", directory / "customers.csv"),
        ("track", "add", data_formats.VIDEO, "de", directory / "dub.mp4"),
    ]
    with held_at_level_3(directory, billing="{provider: test}") as cluster:
        for words in commands:
            expect_gated(cluster, *words)
        finalize(cluster)
        for words in commands:
            operate(cluster, *words)


def test_writes_and_continuous_backup_go_on_while_level_3_rises(directory):
    with held_at_level_3(directory, backup=f"{{target: {directory}/target}}") as cluster, ThreadPoolExecutor() as pool:
        wait_until(backups.restorable, 120, "a base backup is taken at level 3")
        progress = []
        options = steady_inserts.options("insert", rows=ROWS, rate=500, connections=2)
        load = pool.submit(steady_inserts.insert, options, progress.append)
        wait_until(lambda: any(progress), 30, "the load begins")
        finalize(cluster)
        assert not load.done()
        assert load.result()["acknowledged"] == ROWS and not load.result()["failures"]
        cqlsh(2, "-e", "CREATE TABLE shop.upgraded (id int PRIMARY KEY)")
        upgraded = time.time()
        wait_until(lambda: backups.restorable() > upgraded, 180, "continuous backup goes on")
        backups.wait_for_media(cluster)
        for check in ("verify", "test"):
            backups.run(cluster, check)
        cluster.grow(4)
        assert steady_inserts.read(steady_inserts.options("read", rows=ROWS, addresses=[address(4)]))["right"] == ROWS


def test_edges_fill_and_are_steered_to_while_level_3_rises(directory):
    enlarge = ("edge", "update", "edge-1", "--capacity", "256TiB")
    with held_at_level_3(directory) as cluster:
        edges = fleet.Fleet(cluster, 2)
        (viewer,) = viewers.make(cluster, ["GB"])
        places_and_serves(edges, viewer, "old-level")
        drains_through(edges, 1)
        expect_gated(cluster, *enlarge)
        finalize(cluster)
        drains_through(edges, 2)
        edges.run(*enlarge)
        places_and_serves(edges, viewer, "new-level")
        cluster.kill("edge-2")
        all_steer_to(edges, ["edge-1"])
