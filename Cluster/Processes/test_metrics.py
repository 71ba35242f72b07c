"""What operators watch: the numbers are right, and the dashboard asks for nothing that is not there."""
import json
import re
import time

import harness
import releases
from cluster import MARQUEE, ROOT, address, expect, request, wait_until
from test_node import KEYSPACE, session_of

DASHBOARD = ROOT / "Cluster" / "deploy" / "grafana-dashboard.json"
REQUESTS = 400
VALUE_BYTES = 100


def busy_node(nodes):
    """Some requests of each kind; returns how long each read took its client, seconds in order."""
    cluster, session = session_of()
    session.execute(KEYSPACE)
    session.execute("CREATE TABLE t.kv (k int PRIMARY KEY, v text)")
    insert = session.prepare("INSERT INTO t.kv (k, v) VALUES (?, ?)")
    select = session.prepare("SELECT v FROM t.kv WHERE k = ?")
    taken = []
    for k in range(REQUESTS):
        session.execute(insert, (k % 10, "x" * VALUE_BYTES))
        began = time.monotonic()
        session.execute(select, (k % 10,))
        taken.append(time.monotonic() - began)
    cluster.shutdown()
    request("GET", f"http://{address(1)}:8080/health")
    return sorted(taken)


def test_metrics_say_what_clients_see(directory):
    with harness.running_cluster(directory) as nodes:
        taken = busy_node(nodes)
        values = nodes.metrics(1)
        table = 'marquee_table_request_duration_seconds_{}{{keyspace="t",table="kv",operation="{}"}}'
        for operation in ("read", "write"):
            count = values[table.format("count", operation)]
            expect(count == REQUESTS, f"{count} requests to {operation} are counted, {REQUESTS} were made")
        for way in ("received", "sent"):
            volume = values[f"marquee_cql_{way}_bytes_total"]
            expect(volume > REQUESTS * VALUE_BYTES, f"only {volume} bytes are {way}")
        mean = values[table.format("sum", "read")] / REQUESTS
        expect(0 < mean < sum(taken) / REQUESTS, f"a read took {mean} s here and {sum(taken) / REQUESTS} s at the client")
        expect(values["process_resident_memory_bytes"] > 1 << 20, "no memory is told")
        expect(values["process_start_time_seconds"] > time.time() - 600, "the start is told wrong")
        expect(f'marquee_build_info{{version="{releases.of(MARQUEE).version}"}}' in values, "no version is told")
        partitions = json.loads(request("GET", f"http://{address(1)}:10000/partitions")[2])
        keys = {line["key"][0] for line in partitions["busiest"] if line["table"] == "kv"}
        expect(keys and keys <= {str(k) for k in range(10)}, f"the busiest partitions are {partitions}")
        slow = json.loads(request("GET", f"http://{address(1)}:10000/slow")[2])
        expect(any(line["trace"] for line in slow["slowest_traced"]), f"nothing was traced: {slow}")


def test_the_dashboard_uses_only_metrics_that_exist(directory):
    with harness.running_cluster(directory, nodes=2) as nodes:
        busy_node(nodes)
        wait_until(lambda: nodes.metrics(1).get("marquee_cluster_members_up") == 2, 30, "both nodes are up")
        there = {name.split("{")[0] for name in nodes.metrics(1)}
    dashboard = json.loads(DASHBOARD.read_text())
    queries = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
    queries += [variable["query"] for variable in dashboard["templating"]["list"]]
    used = set(re.findall(r"\b(?:marquee|process)_\w+", " ".join(queries)))
    expect(len(used) > 20, f"only {sorted(used)} are used")
    expect(used <= there, f"these do not exist: {sorted(used - there)}")
