"""Starved nodes behind the supplied nginx, which reaches them by TLS. The generator reaches nginx by plain HTTP."""

import os
import re
import signal
import threading
import time
from argparse import Namespace
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from bars import Bar
from cluster import Cluster, address
from deployment import Deployment
from open_loop import SUCCESSES, Generator
from overload_bed import NODES, Service, failed_percent, p99_ms, pinned_cluster, tally
from proxies import Proxies

SITE = "https://localhost:9443"
MEDIA = "https://localhost:9444"
PLAIN = ("127.0.0.1", 9080)
SOURCE = address(100)
PERIOD_SECONDS = 0.1
CPU_SHARE = 0.4
SIGN_INS_PER_SECOND = 4
CHANGES = {
    "events {}": "events { worker_connections 16000; }",
    "9443 ssl http2;": f"9443 ssl http2; listen {PLAIN[0]}:{PLAIN[1]};",
    "$scheme": "https",
    "ca.pem": "public.pem",
}


@contextmanager
def starved(cluster: Cluster) -> Iterator[None]:
    """Stops the nodes for a part of each period, as a container's CPU quota does."""
    pids = [cluster.pid(node) for node in NODES]
    is_over = threading.Event()

    def throttle() -> None:
        while not is_over.is_set():
            for number, share in ((signal.SIGSTOP, 1 - CPU_SHARE), (signal.SIGCONT, CPU_SHARE)):
                for pid in pids:
                    os.kill(pid, number)
                time.sleep(share * PERIOD_SECONDS)

    thread = threading.Thread(target=throttle)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


def measure(directory: Path, options: Namespace) -> list[Bar]:
    # This deployment only names the nodes for nginx.
    layout = Deployment(directory / "layout", [[address(node)] for node in NODES], [])
    proxies = Proxies(layout, SITE, MEDIA, PLAIN[0], SOURCE)
    keys = f"certificate: {proxies.certificate}, private_key: {proxies.certificate}.key"
    tls = f"client_encryption_options: {{{keys}}}\n"
    listen = f', https_port: 8443, public_url: "{SITE}", http_proxies: [{SOURCE}]'
    with pinned_cluster(directory, tls, listen) as cluster, ExitStack() as stack:
        service = Service(cluster, [PLAIN])
        stack.enter_context(proxies.running("nginx", CHANGES))
        flows = {"pages": service.pages(), "sign-ins": service.sign_ins(), **service.streams()}
        generator = Generator(*flows.values())
        flows["pages"].rate = options.pages / 5
        spans = {"before": generator.run(options.seconds / 3)}
        flows["pages"].rate = options.pages
        flows["sign-ins"].rate = SIGN_INS_PER_SECOND
        with starved(cluster):
            spans["starved"] = generator.run(2 * options.seconds)
            generator.finish()
    for phase, span in spans.items():
        for name, flow in flows.items():
            if sent := flow.sent_in(*span):
                served = flow.per_second(SUCCESSES, *span)
                print(f"{phase}, {name}: served {served:,.1f}/s; {tally(sent)}; p99 {p99_ms(sent):.0f} ms")
    log = (proxies.folder / "marquee.log").read_text()
    print(f"requests that a node turned away with 421: {log.count('421 : '):,}")
    bars = [
        # nginx then logs the upstream's name in place of a node. For pages, that is how it applies max_conns.
        Bar("requests with no live upstreams", len(re.findall(r'node="[^"]*marquee(?!_pages|_refusals)', log)), 0),
        Bar("responses with 502", sum(one.outcome == "502" for flow in flows.values() for one in flow.results), 0),
    ]
    for name in ("segments", "heartbeats"):
        bars.append(Bar(f"% of {name} failed", failed_percent(flows[name].sent_in(*spans["starved"])), 0.1))
    return bars
