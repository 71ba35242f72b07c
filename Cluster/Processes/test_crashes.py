"""A crash explains itself, and `marquee bug-report` shares it without secrets."""

import contextlib
import fcntl
import json
import os
import re
import resource
import signal
import subprocess
import time
from datetime import datetime
from pathlib import Path

import pytest
from cluster import ROOT, address, load_schemas, request, wait_until
from command_line import private_file
from harness import running_cluster
from planted_faults import plant

ADMIN = f"http://{address(1)}:10000"
METRICS_FUNCTION = r"\$s3Web11MetricLinesV7process\w*ProcessFigures\w*"
SECRET = "planted0secret0of0at0least0thirty0two0characters"
EMAIL = "planted.viewer@example.org"


def answers(url, body=None):
    with contextlib.suppress(OSError):
        return request("POST" if body else "GET", url, body)[0] == 200
    return False


class InstalledNode:
    def __init__(self, directory):
        self.directory = directory
        environment = {**os.environ, "MARQUEE_IS_PREPARED": "1"}
        subprocess.run([ROOT / "Tools/install", "--prefix", directory], env=environment, check=True)
        self.binary = directory / "bin/marquee"
        private_file(directory / "secret", SECRET)
        (directory / "marquee.yaml").write_text(
            "cluster_name: c\ndata_directory: data\ntoken_secret_file: secret\nlogging: {format: json}\n"
            f"listen: {{address: {address(1)}}}\n"
        )

    def start(self):
        command = [self.binary, "serve", "--config", self.directory / "marquee.yaml"]
        self.process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
        resource.prlimit(self.process.pid, resource.RLIMIT_CORE, (0, 0))
        wait_until(lambda: answers(f"{ADMIN}/health"), 30, "the node serves")
        return self.process.pid

    def report(self, *signals):
        assert -self.process.wait(timeout=30) in signals
        text = max(self.directory.glob("data/crash-*.log")).read_text()
        assert SECRET not in text
        return text, [json.loads(line) for line in text.splitlines()]


@pytest.fixture
def node(directory):
    node = InstalledNode(directory)
    yield node
    node.process.kill()
    node.process.wait()
    node.process.stderr.close()


@pytest.mark.slow
def test_the_installed_binary_names_the_faulting_function(node):
    version = json.loads(subprocess.check_output([node.binary, "version", "--json"]))
    faults = {"trap": [signal.SIGILL, signal.SIGTRAP], "null": [signal.SIGSEGV], "overflow": [signal.SIGSEGV]}
    for fault, signals in faults.items():
        plant(node.start(), METRICS_FUNCTION, fault)
        assert not answers(f"{ADMIN}/metrics")
        text, (head, stack, *frames) = node.report(*signals)
        assert node.process.communicate()[1].endswith(text)
        assert head["signal"].split()[0] in [number.name for number in signals]
        assert (head["version"], head["commit"]) == (version["version"], version["commit"])
        assert abs(datetime.fromisoformat(head["time"]).timestamp() - time.time()) < 600
        assert "Web.MetricLines.process(" in frames[0]["function"]
        assert fault == "overflow" or any("NodeMetrics" in frame["function"] for frame in frames[1:])
    resolved = subprocess.check_output(["addr2line", "-fe", node.binary, stack["addresses"].split()[0]], text=True)
    assert re.match(METRICS_FUNCTION, resolved)


def test_a_worker_thread_reports_its_fault(node):
    pid = node.start()
    load_schemas()
    plant(pid, r"\$s6Crypto6scrypt\w*", "overflow")
    answers(f"http://{address(1)}:8080/api/v1/accounts", {"email": EMAIL, "password": "analytical engine"})
    assert "Crypto.scrypt(" in node.report(signal.SIGSEGV)[1][2]["function"]


def test_a_report_needs_no_free_descriptor_no_log_and_no_binary_on_disk(node):
    pid = node.start()
    node.binary.unlink()
    with Path(f"/proc/{pid}/fd/2").open("wb", buffering=0) as log:
        fcntl.fcntl(log, fcntl.F_SETFL, os.O_NONBLOCK)
        while log.write(b"\n" * 4096):
            pass
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (3, 3))
    os.kill(pid, signal.SIGABRT)
    assert "Loop.Loop.run(" in node.report(signal.SIGABRT)[0]


def test_the_next_start_and_a_bug_report_tell_of_a_crash(directory):
    settings = f"billing: {{provider: test, event_urls: 'http://ada:{SECRET}@127.0.0.1:1/{EMAIL}', "
    settings += f"event_secret_file: {private_file(directory / EMAIL, SECRET)}}}\nlogging: {{level: debug}}\n"
    with running_cluster(directory, 2, settings) as cluster:
        folder = cluster.directory / "node-2"
        load_schemas()
        cluster.hire("plantedname", "support", SECRET)
        account = {"email": EMAIL, "password": SECRET}
        assert request("POST", f"http://{address(2)}:8080/api/v1/accounts", account)[0] == 201
        with (folder / "node.log").open("a") as log:
            log.write(f"Fatal error: {EMAIL}\n")
            log.write(f'time=2027-01-02T10:00:00.000Z level=error event="planted" why="{EMAIL}" key={SECRET}\n')
        assert cluster.metrics(2)["marquee_last_crash_timestamp_seconds"] == 0
        assert "crashed" not in cluster.marquee("status", "--node", address(1))

        resource.prlimit(cluster.pid(2), resource.RLIMIT_CORE, (0, 0))
        os.kill(cluster.pid(2), signal.SIGILL)
        listing = ["cluster", "status", "--directory", cluster.directory]
        wait_until(lambda: "crashed: SIGILL" in cluster.marquee(*listing, check=False), 30, "the cause is shown")
        while_down = cluster.marquee("bug-report", "--config", folder / "marquee.yaml")
        assert "The node does not answer." in while_down

        cluster.start(2)
        assert abs(cluster.metrics(2)["marquee_last_crash_timestamp_seconds"] - time.time()) < 600
        warning = f"Warning: {address(2)} crashed at"
        wait_until(lambda: warning in cluster.marquee("status", "--node", address(1)), 30, "its peer knows")
        document = json.loads(cluster.marquee("bug-report", "--config", folder / "marquee.yaml", "--json"))
        while_up = "\n".join(line for section in document["sections"] for line in section["lines"])
        assert warning in while_up and "marquee_build_info" in while_up

    (folder / "data/crash-5.log").touch()
    os.mkfifo(folder / "data/crash-6.log")
    assert "crash-5.log is empty" in cluster.marquee("bug-report", "--config", folder / "marquee.yaml")
    (folder / "marquee.yaml").write_text(f"unknown: {SECRET}\n")
    broken = cluster.marquee("bug-report", "--config", folder / "marquee.yaml", "--log", folder / "node.log")
    assert "SIGILL" in broken and SECRET not in broken

    secrets = [(cluster.directory / name).read_text().strip() for name in ("token-secret", "cluster-secret")]
    for report in (while_down, while_up):
        for wanted in ("SIGILL", "Loop.Loop.run(", "event=serving", "event=planted", "billing.provider: test"):
            assert wanted in report
        assert [text for text in (SECRET, EMAIL, "plantedname", str(directory), *secrets) if text in report] == []
