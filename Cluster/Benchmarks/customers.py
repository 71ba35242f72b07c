"""The CPU of a customer import through a round-robin proxy, and a queue of emails through a node's death."""

import argparse
import datetime
import json
import resource
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import billing
import exim
from bars import Bar, run_benchmark
from cluster import Cluster, address, expect, request, wait_until
from harness import running_cluster
from private_network import unpacked

NODES = (1, 2, 3)
PROXY = f"{address(1)}:10080"


def operate(cluster: Cluster, *words: str | Path, node: str = address(1)) -> str:
    secret = cluster.directory / "token-secret"
    return str(cluster.marquee(*words, "--node", node, "--secret-file", secret, seconds=7200))


@contextmanager
def round_robin(directory: Path, nodes: range) -> Iterator[None]:
    servers = "".join(f"  server node{node} {address(node)}:10000\n" for node in nodes)
    timeouts = "".join(f"  timeout {name} 3m\n" for name in ("connect", "client", "server"))
    file = directory / "haproxy.conf"
    file.write_text(
        f"global\n  maxconn 64\nlisten admin\n  bind {PROXY}\n  mode http\n  balance roundrobin\n{timeouts}{servers}"
    )

    def is_ready() -> bool:
        try:
            return bool(request("GET", f"http://{PROXY}/metrics")[0] == 200)
        except OSError:
            return False

    with subprocess.Popen([*unpacked("haproxy"), "-f", file]) as process:
        try:
            wait_until(is_ready, 60, "the proxy answers")
            yield
        finally:
            process.terminate()


def import_seconds(directory: Path, count: int, nodes: range) -> float:
    """Of the command and all nodes, until billing has caught up with the new subscriptions."""
    directory.mkdir()
    file = directory / "customers.csv"
    first_day = datetime.date.today() + datetime.timedelta(days=3)
    rows = (f"p{n}@example.org,DE,standard,{first_day + datetime.timedelta(n % 28)},cus_{n}\n" for n in range(count))
    file.write_text("email,country,plan,paid_until,stripe_customer\n" + "".join(rows))
    with running_cluster(directory, len(nodes), billing.CONFIGURATION) as cluster, round_robin(directory, nodes):

        def cpu() -> float:
            command = resource.getrusage(resource.RUSAGE_CHILDREN)
            return float(cluster.cpu_seconds() + command.ru_utime + command.ru_stime)

        operate(cluster, "schema", "apply")
        before, began = cpu(), time.monotonic()
        report = json.loads(operate(cluster, "customers", "import", file, "--json", node=PROXY))
        elapsed = time.monotonic() - began
        # A new subscription falls due for its first look within seconds.
        time.sleep(8)
        while any(cluster.metrics(node)["marquee_billing_late_seconds"] for node in nodes):
            expect(time.monotonic() - began < 600 + 10 * elapsed, "billing does not catch up")
            time.sleep(2)
        seconds = cpu() - before
        exported = operate(cluster, "customers", "export", node=PROXY).count('"standard","active"')
        expect(exported == count, f"{exported} of {count} subscribers are exported, after {report}")
    print(f"{count:,} customers: {elapsed:.0f} s, {seconds:.1f} CPU s, {1000 * seconds / count:.2f} CPU ms each")
    return seconds


def imports(directory: Path, count: int, nodes: range) -> list[Bar]:
    """The small import runs before and after the large one, because a machine's speed drifts."""
    before = import_seconds(directory / "before", count // 10, nodes)
    large = import_seconds(directory / "large", count, nodes)
    after = import_seconds(directory / "after", count // 10, nodes)
    return [Bar("CPU for ten times the customers", large / ((before + after) / 2), 12)]


def queue_invitations(cluster: Cluster, directory: Path, count: int) -> None:
    operate(cluster, "schema", "apply")
    file = directory / "invited.csv"
    file.write_text("email\nreset@example.org\n")
    operate(cluster, "customers", "import", file)
    file.write_text("email\n" + "".join(f"p{n}@example.org\n" for n in range(count)))
    operate(cluster, "customers", "import", file, "--invite")


def emails(directory: Path, count: int) -> list[Bar]:
    """Exim only spools the emails. It starts when all are queued, and a node is killed after a tenth of them."""
    mail = "mail: {url: 'smtp://127.0.0.1:2525', from: tv@example.org, site: 'https://tv.example.org'}\n"
    with running_cluster(directory, len(NODES), mail) as cluster:
        queue_invitations(cluster, directory, count)
        with exim.local_relay(directory) as relay:
            began = time.monotonic()
            wait_until(lambda: len(relay.arrivals()) >= count // 10, 600, "a tenth has arrived")
            dead = max(NODES, key=lambda node: cluster.metrics(node)["marquee_emails_sent_total"])
            cluster.kill(dead)
            earlier = len(relay.arrivals())
            url = f"http://{address(dead % len(NODES) + 1)}:8080/api/v1/password/letters"
            expect(request("POST", url, {"email": "reset@example.org"})[0] == 204, "the reset was refused")
            while len(set(relay.arrivals())) <= count and time.monotonic() - began < 300 + count / 20:
                time.sleep(2)
            received = relay.arrivals()
    later = received[earlier:]
    expect("reset@example.org" in later, "the reset did not arrive")
    print(f"{len(received):,} emails in {time.monotonic() - began:.0f} s, {len(later):,} of them after the death")
    print(f"{len(received) - len(set(received))} arrived twice")
    return [
        Bar("emails that are missing", count + 1 - len(set(received)), 0),
        Bar("the reset's place after it was asked for", later.index("reset@example.org") + 1, 100),
    ]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=["import", "email"])
    parser.add_argument("--rows", type=int, default=100_000, help="of the larger import")
    parser.add_argument("--nodes", type=int, default=3, help="of the import's cluster")
    parser.add_argument("--emails", type=int, default=20_000)
    options = parser.parse_args()

    def measure(directory: Path) -> list[Bar]:
        bars = [] if options.only == "email" else imports(directory, options.rows, range(1, options.nodes + 1))
        return bars + ([] if options.only == "import" else emails(directory, options.emails))

    return run_benchmark(measure)


if __name__ == "__main__":
    sys.exit(main())
