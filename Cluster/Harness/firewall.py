"""Drops packets on loopback, in a test's own network namespace."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from unittest import SkipTest


@contextmanager
def dropping(match: str) -> Iterator[None]:
    """`match` is an nftables expression, such as "tcp dport 7000"."""
    # Those of isolation.py, so that no real firewall is touched.
    links = json.loads(subprocess.check_output(["ip", "-json", "link", "show", "up"]))
    if os.geteuid() != 0 or {link["ifname"] for link in links} != {"lo", "inside0", "inside1"}:
        raise SkipTest("needs root and a network namespace")
    rules = f"table ip test {{\nchain input {{\ntype filter hook input priority 0\n{match} drop\n}}\n}}\n"
    subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", "delete", "table", "ip", "test"], check=True)
