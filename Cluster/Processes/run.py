#!/usr/bin/env python3
"""The process tests that need nothing but the release binary and what Tools/setup installs.

  run.py [PART OF A NAME]
"""
import sys

import harness
import test_access_matrix
import test_accounts
import test_accounts_apart
import test_bad_clients
import test_bad_clips
import test_billing
import test_canary
import test_catalog
import test_clients
import test_clocks
import test_command_line
import test_conditional
import test_damage
import test_datacenter_cut
import test_datacenters
import test_drill
import test_durability
import test_events
import test_gateway
import test_growing
import test_home
import test_host
import test_hostile_peers
import test_large_reads
import test_library
import test_licences
import test_media_store
import test_metrics
import test_node
import test_odd_clips
import test_per_shot
import test_replica_death
import test_restarts
import test_roles
import test_scenarios
import test_schema_changes
import test_security
import test_site
import test_staff
import test_strangers
import test_twin

MODULES = [
    # The longest first, so that no lane waits for it in the end.
    test_twin,
    test_command_line,
    test_node,
    test_metrics,
    test_canary,
    test_bad_clients,
    test_bad_clips,
    test_odd_clips,
    test_per_shot,
    test_media_store,
    test_accounts,
    test_access_matrix,
    test_gateway,
    test_catalog,
    test_home,
    test_library,
    test_accounts_apart,
    test_licences,
    test_billing,
    test_large_reads,
    test_clients,
    test_events,
    test_replica_death,
    test_scenarios,
    test_growing,
    test_schema_changes,
    test_conditional,
    test_host,
    test_datacenters,
    test_datacenter_cut,
    test_durability,
    test_damage,
    test_restarts,
    test_clocks,
    test_security,
    test_roles,
    test_site,
    test_staff,
    test_hostile_peers,
    test_strangers,
    test_drill,
]

if __name__ == "__main__":
    sys.exit(harness.run(MODULES, *sys.argv[1:2]))
