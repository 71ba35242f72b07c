"""Drops packets on loopback, in a test's own network namespace."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from unittest import SkipTest

# Those of isolation.py and private_network.py, so that no real firewall is touched.
TEST_LINKS = [{"lo", "inside0", "inside1"}, {"lo", "public"}]


@contextmanager
def dropping(*matches: str, hook: str = "input", verdict: str = "drop") -> Iterator[None]:
    """Each match is an nftables expression, such as "tcp dport 7000"."""
    links = json.loads(subprocess.check_output(["ip", "-json", "link", "show", "up"]))
    if os.geteuid() != 0 or {link["ifname"] for link in links} not in TEST_LINKS:
        raise SkipTest("needs root and a network namespace")
    lines = "\n".join(f"{match} {verdict}" for match in matches)
    rules = f"table ip test {{\nchain {hook} {{\ntype filter hook {hook} priority 0\n{lines}\n}}\n}}\n"
    subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", "delete", "table", "ip", "test"], check=True)
