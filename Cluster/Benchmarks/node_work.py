"""Counts the work of a running service's nodes: CPU, replica operations, statements and packets."""

import re
import subprocess
import time
from collections import defaultdict
from dataclasses import dataclass

from cluster import request
from metering import process_cpu_seconds
from sample_service import Service

INTERNODE_PORT = ":7000"
IDLE_SECONDS = 20
IDLE_WINDOWS = 4
# The catalogue is swept once more after the tables have been created.
SETTLE_SECONDS = 15
METRICS = {
    "storage_reads_total": "operations",
    "storage_mutations_total": "operations",
    "coordinator_reads_total": "statements",
    "coordinator_writes_total": "statements",
    "coordinator_serial_reads_total": "statements",
    "coordinator_serial_writes_total": "statements",
    "peer_requests_total": "internode_requests",
    "peer_sent_bytes_total": "internode_bytes",
    "leveldb_log_syncs_total": "syncs",
}
PLAIN_METRIC = re.compile(rf"^marquee_({'|'.join(METRICS)}) (\S+)", re.MULTILINE)
TABLE_METRIC = re.compile(r"^marquee_table_request_duration_seconds_count\{(.*)\} (\S+)", re.MULTILINE)
SOCKET = re.compile(r"^ESTAB +\d+ +\d+ +(\S+) +(\S+).*\n(.*)", re.MULTILINE)
# A figure's name, or a table's statements as "KEYSPACE.TABLE OPERATION". A missing one is zero.
Work = defaultdict[str, float]


@dataclass
class Reading:
    at: float
    work: Work
    # By socket. One that is closed before the next reading is not counted.
    segments: dict[tuple[str, str], dict[str, int]]


def statements_by_table(work: Work) -> dict[str, float]:
    return {name: count for name, count in work.items() if "." in name}


class WorkMeter:
    def __init__(self, service: Service) -> None:
        self.service = service
        self.idle_per_second: Work = defaultdict(float)

    def add_metrics(self, work: Work) -> None:
        for host in self.service.hosts:
            page = request("GET", f"http://{host}:10000/metrics")[2].decode()
            for name, value in PLAIN_METRIC.findall(page):
                work[METRICS[name]] += float(value)
            for text, value in TABLE_METRIC.findall(page):
                labels = dict(re.findall(r'(\w+)="(.*?)"', text))
                work[f"{labels['keyspace']}.{labels['table']} {labels['operation']}"] += float(value)

    def segments(self) -> dict[tuple[str, str], dict[str, int]]:
        network = f"{self.service.network}.0/24"
        listing = subprocess.check_output(["ss", "-tinH", f"src {network} or dst {network}"], text=True)
        return {
            (local, peer): {name: int(count) for name, count in re.findall(r"\b(\w*segs_out):(\d+)", details)}
            for local, peer, details in SOCKET.findall(listing)
        }

    def cpu(self) -> Reading:
        microseconds = [1e6 * process_cpu_seconds(pid) for pid in self.service.meter.pids.values()]
        work = defaultdict(float, cpu_us=sum(microseconds), first_node_cpu_us=microseconds[0])
        return Reading(time.monotonic(), work, {})

    def begin(self) -> Reading:
        """The CPU is read last here and first in `since`, so that serving the metrics is not counted."""
        work: Work = defaultdict(float)
        self.add_metrics(work)
        segments = self.segments()
        cpu = self.cpu()
        return Reading(cpu.at, work | cpu.work, segments)

    def since(self, before: Reading, requests: float) -> Work:
        """The work for each of so many requests, less that of idle nodes."""
        after = self.cpu()
        for ends, counts in self.segments().items():
            sent = {name: count - before.segments.get(ends, {}).get(name, 0) for name, count in counts.items()}
            after.work["segments"] += sent.get("segs_out", 0)
            if any(end.endswith(INTERNODE_PORT) for end in ends):
                after.work["internode_packets"] += sent.get("data_segs_out", 0)
        self.add_metrics(after.work)
        work: Work = defaultdict(float)
        for name, value in after.work.items():
            work[name] = (value - before.work[name] - self.idle_per_second[name] * (after.at - before.at)) / requests
        return work

    def measure_idle(self) -> None:
        """A job in the idle window would be subtracted from every later second, so the quietest window counts."""
        time.sleep(SETTLE_SECONDS)
        windows = []
        for _ in range(IDLE_WINDOWS):
            before = self.begin()
            time.sleep(IDLE_SECONDS)
            windows.append(self.since(before, time.monotonic() - before.at))
        print("CPU µs in each idle second:", *(round(window["cpu_us"]) for window in windows), flush=True)
        self.idle_per_second = min(windows, key=lambda window: window["cpu_us"])
