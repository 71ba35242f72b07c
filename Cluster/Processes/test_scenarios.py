"""The runbook's scripts in Cluster/scenarios, each in a network of its own, all at once: most of their time they wait."""
import os
import shutil
import subprocess

import harness
import pytest
from cluster import ROOT, expect


@pytest.mark.slow
def test_each_scenario_of_the_runbook(directory):
    if os.geteuid() != 0 or not shutil.which("ip"):
        raise harness.Skipped("needs root and the package iproute2")
    scripts = [path for path in sorted((ROOT / "Cluster" / "scenarios").iterdir()) if os.access(path, os.X_OK)]
    expect(len(scripts) > 3, f"the scripts are {scripts}")
    running = []
    for script in scripts:
        log = open(directory / script.name, "w+")
        words = ["unshare", "--net", "sh", "-c", "ip link set lo up; exec \"$0\"", script]
        running.append((log, subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)))
    failures = []
    for log, process in running:
        status = process.wait(300)
        log.seek(0)
        if status != 0:
            failures.append(f"{log.name} exited {status}:\n{log.read()[-3000:]}")
        log.close()
    expect(not failures, "\n".join(failures))
