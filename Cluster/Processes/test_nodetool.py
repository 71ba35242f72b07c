"""What the verbs of `marquee-nodetool` do to a node. test_nodetool_layouts.py checks what they print."""

import json
import re
import socket
import time

import pytest
from cassandra.cluster import Cluster
from cluster import address, request, wait_until
from harness import NO_AUTO_REPAIR, running_cluster
from nodetool import Nodetool

ROWS = 200
SCHEMA = [
    "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
    "CREATE TABLE shop.orders (id int PRIMARY KEY, note text)",
    'CREATE TABLE shop."Lines" (shop text, id int, PRIMARY KEY ((shop, id)))',
    "CREATE KEYSPACE copies WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
    "CREATE TABLE copies.notes (id int, version int, note text, PRIMARY KEY (id, version))",
]


def answers_cql(node):
    with socket.socket() as client:
        return client.connect_ex((address(node), 9042)) == 0


def check_refusals(nodetool):
    for line, status, part in [
        ("garbagecollect", 1, "In Marquee: marquee compact"),
        ("stauts", 1, "Did you mean status?"),
        ("status --fast", 1, "Unknown option --fast"),
        ("-p http status", 1, "-p must be a port"),
        ("-p 10001 status", 1, f"Failed to connect to '{address(1)}:10001'"),
        ("--ssl status", 1, "--ssl requires --ca-file"),
        ("flush SHOP", 1, "Keyspace [SHOP] does not exist"),
        ("flush \x1b[2J", 1, "Keyspace [\\u001b[2J]"),
        ("compact shop orders lines", 1, "Unknown table shop.lines"),
        ("repair -st 1 -et 2 shop", 1, "-st is not supported"),
        ("getendpoints shop orders", 1, "Too few arguments"),
        ("getendpoints shop orders seven", 2, "id (int)"),
        ("getendpoints shop Lines 7", 2, "shop (text):id (int)"),
        ("setlogginglevel ROOT LOUD", 1, "Choose DEBUG"),
        ("setlogginglevel org.apache.cassandra.db DEBUG", 1, "Marquee has only one"),
        (f"removenode {nodetool.fields('info')['ID']}", 2, "is alive"),
    ]:
        assert part in nodetool.fails(line, status)
    assert nodetool.run("-u", "admin", "-pw", "secret", "-Dkey=value", "status", has_secret=False).returncode == 0
    assert "--secret-file" in nodetool.run("drain", has_secret=False).stderr
    for method, path in [("POST", "drain"), ("PUT", "cql"), ("PUT", "auto-compaction"), ("PUT", "log-level")]:
        assert request(method, f"http://{address(1)}:10000/node/{path}", {})[0] == 401


def check_ring(nodetool, session):
    def owned(keyspace):
        return [float(share) for share in re.findall(r"([\d.]+)%", nodetool("status", keyspace))]

    assert sum(owned("shop")) == pytest.approx(100, abs=0.2)
    assert owned("copies") == [100, 100]
    # The tokens have changed since the driver connected to the empty cluster.
    session.cluster.refresh_nodes(force_token_rebuild=True)
    local = session.execute("SELECT release_version FROM system.local").one()
    assert nodetool("version") == f"ReleaseVersion: {local.release_version}\n"
    for table, key, text in [
        *(("orders", [number], number) for number in range(-3, 3)),
        *(("Lines", ["a:b &", number], f"a\\:b &:{number}") for number in range(6)),
    ]:
        condition = "id = ?" if table == "orders" else "shop = ? AND id = ?"
        bound = session.prepare(f'SELECT * FROM shop."{table}" WHERE {condition}').bind(key)
        replicas = session.cluster.metadata.get_replicas("shop", bound.routing_key)
        assert nodetool("getendpoints shop", table, text).split() == [host.address for host in replicas]


def check_flush_and_statistics(nodetool):
    tables = [nodetool.fields("tablestats shop.orders", node) for node in (1, 2)]
    assert sum(int(table["Local write count"]) for table in tables) == ROWS
    assert sum(int(table["Number of partitions (estimate)"]) for table in tables) == ROWS
    assert tables[0]["Space used (live)"] == "0" != tables[0]["Memtable data size"]
    nodetool("flush")
    table = nodetool.fields("tablestats shop.orders")
    assert table["Memtable data size"] == "0" != table["Space used (live)"]
    assert re.findall(r"Table: (\w+)", nodetool("tablestats -i shop.orders copies system_traces")) == ["Lines"]
    for line in ("tablehistograms shop.orders", "proxyhistograms"):
        writes = {row.split()[0]: float(row.split()[2]) for row in nodetool(line).splitlines()[3:10]}
        assert writes["Min"] < writes["50%"] <= writes["99%"] <= writes["Max"]


def check_compaction(nodetool, cluster, session):
    def reclaimed(node):
        return cluster.metrics(node)["marquee_storage_reclaimed_bytes_total"]

    def make_dead_rows(key):
        for version in range(250):
            session.execute("INSERT INTO copies.notes (id, version, note) VALUES (%s, %s, 'dead')", [key, version])
        session.execute("DELETE FROM copies.notes WHERE id = %s", [key])

    nodetool("disableautocompaction copies notes")
    assert [nodetool("statusautocompaction", *words) for words in (["copies"], ["shop"], [])] == [
        *("not running\n", "running\n", "partially running\n")
    ]
    make_dead_rows(1)
    wait_until(lambda: reclaimed(2) > 0, 60, "the other node compacts")
    time.sleep(3)
    assert reclaimed(1) == 0
    nodetool("compact copies notes")
    compacted = reclaimed(1)
    assert compacted > 0
    assert int(re.search(r"compactions completed +(\d+)", nodetool("compactionstats"))[1]) > 0
    nodetool("enableautocompaction")
    make_dead_rows(2)
    wait_until(lambda: reclaimed(1) > compacted, 60, "the node compacts again")


def check_repair_and_cleanup(nodetool, cluster, session):
    def partitions():
        tables = [nodetool.fields("tablestats copies", node) for node in (1, 2)]
        return sum(int(table["Number of partitions (estimate)"]) for table in tables)

    session.execute("TRUNCATE copies.notes")
    for number in range(20):
        session.execute("INSERT INTO copies.notes (id, version) VALUES (%s, 1)", [number])
    assert "Repair completed successfully" in nodetool("repair -pr -j 2 copies")
    assert cluster.metrics(1)["marquee_repair_rows_compared_total"] >= 20
    assert partitions() == 40
    session.execute("ALTER KEYSPACE copies WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
    for node in (1, 2):
        wait_until(lambda node=node: "Not sending" in nodetool("netstats", node=node), 60, "the replicas have moved")
        nodetool("cleanup", node=node)
    assert partitions() == 20


def check_snapshots(nodetool):
    def listed(line="listsnapshots", node=1):
        return {tuple(row.split()[:3]) for row in nodetool(line, node=node).splitlines()[2:-3]}

    for node in (1, 2):
        ((name, *table),) = listed(node=node)
        assert name.startswith("truncated-") and table == ["copies", "notes"]
        nodetool(f"clearsnapshot -t {name}", node=node)
    nodetool("snapshot -t both -kt shop.orders,copies.notes")
    nodetool("snapshot -t brief --ttl 1h -cf Lines shop")
    both = {("both", "shop", "orders"), ("both", "copies", "notes")}
    assert listed() == {*both, ("brief", "shop", "Lines")}
    assert listed("listsnapshots -nt") == both
    assert listed(node=2) == set()
    assert "exists" in nodetool.fails("snapshot -t both", 2)
    assert "as a whole" in nodetool.fails("clearsnapshot --all -- shop", 2)
    assert "Specify either" in nodetool.fails("clearsnapshot", 1)
    for line in ("-t missing", "--all --older-than 1h", "-t brief -- shop"):
        nodetool(f"clearsnapshot {line}")
    assert listed() == both
    nodetool("clearsnapshot --all")
    assert listed() == set()


def check_log_level_and_cql(nodetool, cluster):
    def logged():
        return cluster.log_tail(2, 1000).count("an operator has enabled the CQL listener")

    nodetool("setlogginglevel ROOT ERROR", node=2)
    assert nodetool("getlogginglevels", node=2).split()[-2:] == ["ROOT", "ERROR"]
    for count in (0, 1):
        with socket.create_connection((address(2), 9042), timeout=30) as client:
            nodetool("disablebinary", node=2)
            assert client.recv(1) == b""
        assert not answers_cql(2)
        assert nodetool.fields("info", 2)["Native Transport active"] == "false"
        nodetool("enablebinary", node=2)
        assert answers_cql(2)
        assert logged() == count
        nodetool("setlogginglevel", node=2)


def check_drain(nodetool, cluster):
    for _ in range(2):
        nodetool("drain", node=2)
    assert nodetool.fields("netstats", 2)["Mode"] == "DRAINED"
    assert nodetool.fields("tablestats shop.orders", 2)["Memtable data size"] == "0"
    assert not answers_cql(2)
    assert "Snapshot directory: drained" in nodetool("snapshot -t drained", node=2)
    assert request("GET", f"http://{address(2)}:10000/health")[0] == 503
    assert cluster.metrics(2)["marquee_cql_connections"] == 0
    cluster.wait_for_views([1], up=[1])
    for line in ("enablebinary", "repair shop", "decommission"):
        assert "Restart it first" in nodetool.fails(line, 2, node=2)
    assert "Repair job has failed" in nodetool.fails("repair shop", 2)
    cluster.stop(2)
    assert "event=stopped" in cluster.log_tail(2, 1)
    cluster.start(2)
    cluster.wait_for_views([1, 2], up=[1, 2])


def test_the_verbs_do_what_they_say(directory):
    with running_cluster(directory, nodes=2, configuration=NO_AUTO_REPAIR) as cluster:
        nodetool = Nodetool(cluster)
        with Cluster([address(1)]) as driver:
            session = driver.connect()
            for statement in SCHEMA:
                session.execute(statement)
            for number in range(ROWS):
                session.execute("INSERT INTO shop.orders (id, note) VALUES (%s, %s)", [number, str(7**number)])
            check_refusals(nodetool)
            check_ring(nodetool, session)
            check_flush_and_statistics(nodetool)
            check_compaction(nodetool, cluster, session)
            check_repair_and_cleanup(nodetool, cluster, session)
        check_snapshots(nodetool)
        check_log_level_and_cql(nodetool, cluster)
        check_drain(nodetool, cluster)
        nodetool("decommission", node=2)
        assert len(json.loads(request("GET", f"http://{address(1)}:10000/ring")[2])["nodes"]) == 1
        with Cluster([address(1)]) as driver:
            assert driver.connect().execute("SELECT count(*) FROM shop.orders").one()[0] == ROWS
