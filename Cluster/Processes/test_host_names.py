"""Nodes that are known by name, and machines that have several nodes."""

import ssl
from contextlib import closing, contextmanager

import pytest
from cassandra import ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster
from cassandra.query import SimpleStatement
from cluster import cqlsh, wait_until
from deployment import Deployment
from harness import running_cluster
from private_network import PRIVATE
from production import Viewer, is_intact, media_files, production
from test_init import marquee


@contextmanager
def driver(bed, node):
    context = ssl.create_default_context()
    # The protocol gives drivers IP addresses, and the certificates list names.
    context.check_hostname = False
    login = PlainTextAuthProvider("cassandra", (bed.cluster.operator / "cql-password").read_text().strip())
    with bed.network.inside(), Cluster([node], ssl_context=context, auth_provider=login, connect_timeout=30) as cluster:
        yield cluster.connect(wait_for_all_pools=True)


def at_quorum(session, text):
    return session.execute(SimpleStatement(text, consistency_level=ConsistencyLevel.QUORUM), timeout=30)


@pytest.mark.slow
@pytest.mark.peers
def test_a_cluster_survives_all_its_addresses_changing(directory):
    with production(directory, machines=3) as bed:
        nodes = bed.cluster.nodes
        with bed.proxies.running("nginx"):
            viewer = Viewer("ada")
        # One at a time, so that running nodes must look the name up again.
        for number, node in enumerate(nodes, 1):
            bed.cluster.kill(node)
            bed.network.name({node: f"{PRIVATE}.1.{number}"})
            bed.cluster.start(node)
        bed.cluster.kill(*nodes)
        for number, node in enumerate(nodes, 1):
            name = f"cql-{node}"
            bed.network.name({node: f"{PRIVATE}.2.{number}", name: f"{PRIVATE}.3.{number}"})
            bed.cluster.configure({"listen.cql_address": name, "listen.broadcast_rpc_address": name}, [node])
        bed.cluster.start(*nodes)
        with bed.proxies.running("nginx"):
            # Names that stop resolving keep their last addresses.
            bed.network.name(dict.fromkeys(nodes[1:], "#"))
            bed.publish("film")
            assert all(map(is_intact, media_files(viewer.playlist("film"))))
        with driver(bed, f"cql-{nodes[0]}") as session:
            assert {host.address for host in session.get_pool_state()} == {f"{PRIVATE}.3.{n}" for n in (1, 2, 3)}
        marquee(directory, "init", "--hosts", "nowhere.internal.test", "--data-directory", "data")
        file = "marquee-cluster/nowhere.internal.test/marquee.yaml"
        for words in (["config", "check"], ["serve", "--config"]):
            assert "nowhere.internal.test does not resolve" in marquee(directory, *words, file, status=1)


@pytest.mark.parametrize(("nodes", "seed"), [(["::1"], "0:0:0:0:0:0:0:1"), (["127.0.0.1", "127.0.0.2"], "localhost")])
def test_a_seed_is_recognised_under_another_spelling(directory, nodes, seed):
    with closing(Deployment(directory / "cluster", [[node] for node in nodes], [])) as cluster:
        cluster.configure({"seeds": [seed]})
        cluster.start(*nodes)
        assert "NetworkTopologyStrategy" in cluster.marquee("schema", "apply")


def test_an_external_store_is_found_by_name(directory):
    """Another Marquee is the store."""
    with running_cluster(directory), closing(Deployment(directory / "services", [["127.0.0.2"]], [])) as cluster:
        file = cluster.folder("127.0.0.2") / "marquee.yaml"
        file.write_text(file.read_text() + "store: {external: {contact_points: [localhost]}}\n")
        cluster.start(*cluster.nodes)
        cluster.marquee("schema", "apply")
        cluster.hire("sam", "support", "open sesame")
        assert "sam" in cqlsh(1, "-e", "SELECT name FROM marquee_strong.staff")


@pytest.mark.peers
@pytest.mark.slow
def test_any_machine_of_four_nodes_may_die(directory):
    with production(directory, nodes_each=4) as bed, bed.proxies.running("nginx"):
        machines = bed.cluster.machines
        titles = [f"film{number}" for number in range(5)]
        for title, machine in zip(titles, machines, strict=True):
            bed.publish(title, node=machine[1])
        viewer = Viewer("ada")
        for title in titles:
            name = media_files(viewer.playlist(title))[0].split("/")[-1]
            assert sum(any(bed.cluster.folder(machine[0]).rglob(name)) for machine in machines) == 3
        assert "keyspace" not in bed.cluster.marquee("doctor")
        with driver(bed, machines[0][0]) as session:
            session.execute(
                "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"
            )
            session.execute("CREATE TABLE marquee.numbers (n int PRIMARY KEY)")
            for number in range(500):
                at_quorum(session, f"INSERT INTO marquee.numbers (n) VALUES ({number})")
        assert 'ALTER KEYSPACE "shop"' in bed.cluster.marquee("doctor")
        for index, machine in enumerate(machines):
            bed.cluster.kill(*machine)
            for title in titles:
                assert all(map(is_intact, media_files(viewer.playlist(title))))
            with driver(bed, machines[index - 1][0]) as session:
                assert all(at_quorum(session, f"SELECT n FROM marquee.numbers WHERE n = {n}").one() for n in range(500))
            bed.cluster.start(*machine)
            wait_until(
                lambda: all(map(bed.cluster.sees_all, bed.cluster.nodes)), 120, "all nodes see the machine again"
            )
