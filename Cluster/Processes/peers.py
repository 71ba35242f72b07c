#!/usr/bin/env python3
"""The extra process tests, which use other people's software. `Tools/test --peers` runs them.

  peers.py --peers DIR [PART OF A NAME]
"""
import argparse
import os
import sys
from pathlib import Path

import harness
import test_bucket
import test_cassandra
import test_clients_peers
import test_gocql
import test_latte
import test_levels
import test_made_up_requests
import test_media_cases
import test_migrate
import test_pages
import test_players
import test_promtool
import test_stripe

MODULES = [
    test_pages,
    test_players,
    test_levels,
    test_cassandra,
    test_media_cases,
    test_bucket,
    test_migrate,
    test_made_up_requests,
    test_clients_peers,
    test_gocql,
    test_latte,
    test_promtool,
    test_stripe,
]

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--peers", required=True)
    parser.add_argument("wanted", nargs="?", default="")
    arguments = parser.parse_args()
    # Cassandra lives for a minute here: Java's second compiler would cost more than it saves.
    os.environ.setdefault("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
    for module in MODULES:
        # A test that needs the folder has a variable for it.
        if hasattr(module, "PEERS"):
            module.PEERS = Path(arguments.peers)
    # Two clusters of Cassandra at once fail on one small machine.
    sys.exit(harness.run(MODULES, arguments.wanted, alone=True))
