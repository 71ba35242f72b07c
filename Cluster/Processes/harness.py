"""What process tests share: a cluster that lives as long as a block. conftest.py and pool.py run the tests.

Nodes are started through the release binary; what a test starts is ended with it, by pid.
"""
import sys
import unittest
from contextlib import contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Harness"))

from cluster import Cluster  # noqa: E402

# For tests which show that hints or streaming deliver rows: a repair would hide their failure.
NO_AUTO_REPAIR = "recovery: {auto_repair_enabled: false}\n"


class Skipped(unittest.SkipTest):
    """The test needs something that is not here; the reason in words."""


@contextmanager
def running_cluster(directory, nodes=1, configuration="", listen=""):
    """A cluster that is up inside the block and gone after it; `configuration` and `listen` as `Cluster` takes them."""
    cluster = Cluster(Path(directory) / "cluster", nodes, configuration, listen)
    try:
        cluster.up()
        yield cluster
    except Exception:
        for node in range(1, nodes + 1):
            print(f"-- the end of node {node}'s log\n{cluster.log_tail(node)}", flush=True)
        raise
    finally:
        cluster.down()
