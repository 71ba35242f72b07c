"""One slow link for all connections, below TCP, so that handshakes, slow start and sharing are real.

What listens on 127.0.B.C is reached through the link at 127.9.B.C. It needs root, and a network namespace of its own.
"""

import fcntl
import heapq
import itertools
import os
import select
import struct
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

DEVICE = "slow"
TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001
# A packet that would wait for longer is dropped.
MAX_QUEUE_SECONDS = 0.2
SETTINGS = {
    f"conf/{DEVICE}/route_localnet": 1,
    f"conf/{DEVICE}/rp_filter": 0,
    "conf/all/rp_filter": 0,
    # One run must not learn from another.
    "tcp_no_metrics_save": 1,
}


def far(address: str) -> str:
    return address.replace("127.0.", "127.9.", 1)


def carry(device: int, server_port: int, round_trip_ms: int, kbps: int, stop: threading.Event) -> None:
    on_the_way: list[tuple[float, int, bytearray]] = []
    numbers = itertools.count()
    # For each direction.
    busy_until = {True: 0.0, False: 0.0}
    while not stop.is_set():
        wait = max(0, on_the_way[0][0] - time.monotonic()) if on_the_way else 0.1
        if select.select([device], [], [], wait)[0]:
            packet = bytearray(os.read(device, 2048))
            now = time.monotonic()
            is_down = int.from_bytes(packet[20:22]) == server_port
            if packet[0] == 0x45 and busy_until[is_down] - now < MAX_QUEUE_SECONDS:
                # Swapping the addresses' second bytes leaves the checksums right.
                packet[13:18:4] = packet[17:12:-4]
                busy_until[is_down] = max(now, busy_until[is_down]) + len(packet) / 125 / kbps
                heapq.heappush(on_the_way, (busy_until[is_down] + round_trip_ms / 2000, next(numbers), packet))
        while on_the_way and on_the_way[0][0] <= time.monotonic():
            os.write(device, heapq.heappop(on_the_way)[2])


@contextmanager
def slow_link(server_port: int, round_trip_ms: int, kbps: int) -> Iterator[None]:
    device = os.open("/dev/net/tun", os.O_RDWR)
    stop = threading.Event()
    thread = threading.Thread(target=carry, args=(device, server_port, round_trip_ms, kbps, stop))
    try:
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", DEVICE.encode(), TUN_WITHOUT_HEADER))
        for name, value in SETTINGS.items():
            Path("/proc/sys/net/ipv4", name).write_text(str(value))
        commands = [
            f"link set {DEVICE} addrgenmode none",
            f"link set {DEVICE} up",
            f"route add 127.9.0.0/16 dev {DEVICE} src 127.0.0.1 table local",
        ]
        subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)
        thread.start()
        yield
    finally:
        stop.set()
        if thread.is_alive():
            thread.join()
        os.close(device)
