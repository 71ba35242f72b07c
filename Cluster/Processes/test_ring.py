"""The replica map equals the one that a stock driver computes."""

import pytest
from ring_oracle import count_differences
from scale_runs import marquee


@pytest.mark.parametrize(("members", "cores"), [(2, 1), (11, 1), (20, 4), (45, 4), (100, 32)])
def test_a_random_ring_has_the_drivers_replicas(members, cores):
    ring = marquee("sim", "ring", "--members", members, "--cores", cores, "--seed", members, "--replicas")["members"]
    assert count_differences(ring) == 0
    ring[0]["tokens"][0]["replicas"].pop()
    assert count_differences(ring) == 1
