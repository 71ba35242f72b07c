"""The metrics as Prometheus' own tool judges them: format, names, units."""
import shutil
import subprocess

import harness
from cluster import address, expect, request
from test_metrics import busy_node


def test_promtool_finds_nothing_wrong_with_the_metrics(directory):
    promtool = shutil.which("promtool")
    if promtool is None:
        raise harness.Skipped("promtool is not here (Debian's package prometheus)")
    with harness.running_cluster(directory) as nodes:
        busy_node(nodes)
        metrics = request("GET", f"http://{address(1)}:10000/metrics")[2]
    done = subprocess.run([promtool, "check", "metrics"], input=metrics, capture_output=True, timeout=60)
    said = (done.stdout + done.stderr).decode().strip()
    # That name was released, so it stays.
    expect(said == 'marquee_cql_latency_microseconds use base unit "seconds" instead of "microseconds"', f"promtool says: {said}")
