"""A private network with a resolver. The calling process stays outside, and reaches only `PUBLIC_ADDRESS`.

It needs root, and a process that has a network namespace to itself, as each process test does.
"""

import ctypes
import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster import TOOLS, wait_until

CLONE_NEWNS = 0x20000
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)
PUBLIC_ADDRESS = "198.51.100.1"
VIEWER_ADDRESS = "198.51.100.2"
# Every address that starts so exists inside.
PRIVATE = "10.77"


def unpacked(program: str) -> list[str]:
    """The command of a program that Tools/setup-servers has unpacked."""
    folder = TOOLS / {"caddy": "caddy", "varnishd": "varnish"}.get(program, "proxies")
    libraries = ":".join(map(str, folder.glob("**/lib/*-linux-gnu")))
    return ["env", f"LD_LIBRARY_PATH={libraries}", str(next(folder.glob(f"usr/*bin/{program}")))]


def checked(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), "cannot change namespaces")


def ip(*lines: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(lines), text=True, check=True)


def current_namespace() -> int:
    return os.open("/proc/thread-self/ns/net", os.O_RDONLY)


class PrivateNetwork:
    def __init__(self, directory: Path) -> None:
        outside = current_namespace()
        checked(LIBC.unshare(CLONE_NEWNET | CLONE_NEWNS))
        self.namespace = current_namespace()
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        (directory / "resolv.conf").write_text(f"nameserver {PUBLIC_ADDRESS}\n")
        subprocess.run(["mount", "--bind", directory / "resolv.conf", "/etc/resolv.conf"], check=True)
        ip("link set lo up", f"address add {PRIVATE}.255.1/16 dev lo")
        ip(f"link add public type veth peer name uplink netns /proc/{os.getpid()}/fd/{outside}")
        ip(f"address add {PUBLIC_ADDRESS}/30 dev public", "link set public up")
        self.addresses: dict[str, str] = {}
        self.hosts = directory / "hosts"
        self.hosts.touch()
        self.log = directory / "dnsmasq.log"
        options = ["--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/"]
        with self.log.open("wb") as log:
            self.resolver = subprocess.Popen([*unpacked("dnsmasq"), *options, f"--addn-hosts={self.hosts}"], stderr=log)
        checked(LIBC.setns(outside, CLONE_NEWNET))
        os.close(outside)
        # An IPv6 address would appear later, and Chromium then aborts its open requests.
        ip("link set uplink addrgenmode none", f"address add {VIEWER_ADDRESS}/30 dev uplink", "link set uplink up")
        wait_until(self.count_reads, 30, "the resolver starts")

    def count_reads(self) -> int:
        return self.log.read_text().count(f"read {self.hosts}")

    def name(self, addresses: dict[str, str]) -> None:
        """Adds or changes DNS records. The address `#` removes one."""
        self.addresses |= addresses
        self.hosts.write_text("".join(f"{address} {name}\n" for name, address in self.addresses.items()))
        before = self.count_reads()
        self.resolver.send_signal(signal.SIGHUP)
        wait_until(lambda: self.count_reads() > before, 30, "the resolver has the names")

    @contextmanager
    def inside(self) -> Iterator[None]:
        """For this thread, and the threads and processes that it starts."""
        before = current_namespace()
        checked(LIBC.setns(self.namespace, CLONE_NEWNET))
        try:
            yield
        finally:
            checked(LIBC.setns(before, CLONE_NEWNET))
            os.close(before)

    def close(self) -> None:
        self.resolver.kill()
        self.resolver.wait()
