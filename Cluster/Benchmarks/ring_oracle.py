"""Compares Marquee's replica map with that of the stock Python driver."""

from typing import Any

from cassandra.metadata import Murmur3Token, NetworkTopologyStrategy
from cassandra.policies import SimpleConvictionPolicy
from cassandra.pool import Host


def count_differences(members: list[dict[str, Any]]) -> int:
    """Takes the members of `marquee sim ring --replicas`, and returns how many tokens have other replicas."""
    owners = {}
    expected = {}
    for member in members:
        host = Host(member["address"], SimpleConvictionPolicy, member["datacenter"], member["rack"])
        for item in member["tokens"]:
            owners[Murmur3Token(int(item["token"]))] = host
            expected[int(item["token"])] = set(item["replicas"])
    strategy = NetworkTopologyStrategy({member["datacenter"]: 3 for member in members})
    found = strategy.make_token_replica_map(owners, sorted(owners))
    return sum({host.address for host in found[token]} != expected[token.value] for token in owners)
