"""The longest turn of a node's event loop while a large catalogue is browsed and edited: `Tools/bench --loop-lag`.

Every title has a licence, and one in fifty is a series. Members of 50 countries, three plans and two maturity levels
search and load home pages; the last ten countries have few titles. Visitors load the landing page and the sitemap.
$MARQUEE_BINARY names another binary.
"""

import argparse
import itertools
import random
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from api_client import Call, Client
from bars import Bar, run_benchmark
from catalog_scale import peak_megabytes
from cluster import MARQUEE, expect, wait_until
from open_loop import SUCCESSES, Flow, Generator, Request
from sample_service import WORDS, History, Service, as_series, episode_id, film, running

COUNTRIES = [
    *("AT", "BE", "BG", "HR", "CY", "CZ", "DK", "EE", "FI", "FR"),
    *("DE", "GR", "HU", "IE", "IT", "LV", "LT", "LU", "MT", "NL"),
    *("PL", "PT", "RO", "SK", "SI", "ES", "SE", "GB", "NO", "CH"),
    *("US", "CA", "MX", "BR", "AR", "CL", "CO", "PE", "UY", "EC"),
    *("BO", "PY", "VE", "PA", "CR", "GT", "HN", "SV", "NI", "DO"),
]
LARGE_MARKETS = COUNTRIES[:40]
SMALL_MARKETS = COUNTRIES[40:]
SMALL_MARKET_TITLES = 500
PLANS = ["basic", "standard", "premium"]
MATURITIES = ["adult", "kids"]
SERIES_EVERY = 50
EPISODES = 10
PHASES = ["browsing", "licences", "titles", "windows"]
# Requests a second.
RATES = {"search": 25, "home": 25, "first picks": 2, "landing page": 5, "sitemap": 0.5}
MAX_TURN_MS = 50
MAX_FAILED_PERCENT = 1
LONGEST_TURN = 'marquee_event_loop_longest_turn_seconds{{clock="cpu",window="{}"}}'
# After this time, the metric of five seconds has forgotten a turn.
METRIC_SECONDS = 6


def title(number: int) -> dict[str, Any]:
    made = film(number) | {"maturity_rating": ["G", "PG-13", "R"][number % 3], "synopsis": "A stranger comes to town."}
    return as_series(made, EPISODES) if number % SERIES_EVERY == 1 else made


def add_catalogue(service: Service, count: int) -> None:
    """Each title is missing from one large market, and a quarter of them from the basic plan."""
    service.import_titles(map(title, range(count)))
    series = [f"f{number}" for number in range(1, count, SERIES_EVERY)]
    service.mark_encoded(
        [f"f{number}" for number in range(count) if number % SERIES_EVERY != 1]
        + [episode_id(one, number) for one in series for number in range(EPISODES)]
    )
    # The sets are literals, since the driver is slow to encode them.
    insert = "INSERT INTO marquee_strong.licences (video_id, id, territories, plans) VALUES (?, uuid(), {}, {})"
    for first, left_out in enumerate(LARGE_MARKETS):
        statement = insert.format(set(LARGE_MARKETS) - {left_out}, set(PLANS[1:]) if first % 4 == 0 else "null")
        service.insert(statement, ((f"f{number}",) for number in range(first, count, len(LARGE_MARKETS))))
    widespread = random.Random(1).sample(range(count // 2), min(SMALL_MARKET_TITLES, count // 10))
    service.insert(insert.format(set(SMALL_MARKETS), "null"), ((f"f{number}",) for number in widespread))


def add_members(service: Service, titles: int) -> list[Client]:
    kinds = list(itertools.product(MATURITIES, PLANS, COUNTRIES))
    members = service.add_viewers([country for _, _, country in kinds])
    rows = [(member.profile_id, *kind) for member, kind in zip(members, kinds, strict=True)]
    service.insert(
        "UPDATE marquee.users SET subscription = ? WHERE user_id = ?", ((plan, one) for one, _, plan, _ in rows)
    )
    service.insert(
        "UPDATE marquee.profiles SET maturity_level = ? WHERE user_id = ? AND profile_id = ?",
        ((maturity, one, one) for one, maturity, _, _ in rows),
    )
    service.add_histories(members, History(viewings=40, listed=10, ratings=5), titles)
    return members


def visitor_headers(client: Client) -> list[dict[str, str]]:
    """A proxy's header for each of up to 50 countries in the node's country database."""
    rng = random.Random(1)
    found: dict[str, dict[str, str]] = {}
    for _ in range(2000):
        headers = {"X-Forwarded-For": f"{rng.randrange(1, 224)}.{rng.randrange(256)}.{rng.randrange(256)}.1"}
        found[client.send(Call("GET", "storefront/variant", headers=headers)).headers["Page-Variant"]] = headers
    return list(found.values())[: len(COUNTRIES)]


class LagWatch:
    """A node without the metric is sent one request after the other. The CPU that its loop uses while one waits may be
    that of several turns."""

    def __init__(self, service: Service) -> None:
        self.cluster = service.cluster
        self.client = Client(0, service.hosts[0])
        self.has_metric = LONGEST_TURN.format("5s") in self.cluster.metrics(1)
        self.longest_ms = 0.0

    def reported_ms(self, window: str) -> float:
        return float(1000 * self.cluster.metrics(1)[LONGEST_TURN.format(window)])

    def probed_ms(self) -> float:
        pid = self.cluster.pid(1)
        statistics = Path(f"/proc/{pid}/task/{pid}/schedstat")
        before = int(statistics.read_text().split()[0])
        self.client.send(Call("GET", "/live"))
        return (int(statistics.read_text().split()[0]) - before) / 1e6

    @contextmanager
    def watching(self) -> Iterator[None]:
        stop = threading.Event()

        def watch() -> None:
            while not stop.wait(2 if self.has_metric else 0.005):
                self.longest_ms = max(self.longest_ms, self.reported_ms("5s") if self.has_metric else self.probed_ms())

        self.longest_ms = 0
        self.client.reconnect()
        with ThreadPoolExecutor(1) as pool:
            watcher = pool.submit(watch)
            try:
                yield
                # What follows the last edit counts too, and the metric must forget this phase before the next.
                time.sleep(METRIC_SECONDS)
            finally:
                stop.set()
            watcher.result()


class Bench:
    def __init__(self, service: Service, titles: int, members: list[Client], seconds: int) -> None:
        self.service = service
        self.titles = titles
        self.members = members
        self.seconds = seconds
        self.rng = random.Random(1)
        self.editor = Client(0, service.hosts[0], token=service.staff_token("content", "licensing"))
        self.visitors = visitor_headers(Client(0, service.hosts[0]))
        self.watch = LagWatch(service)

    def flow(self, make: Callable[[Client], Call], clients: list[Client], rate: float) -> Flow:
        def requests() -> Iterator[Request]:
            for client in itertools.cycle(self.rng.sample(clients, len(clients))):
                yield (self.service.hosts[0], 8080), make(client).raw(client.token), None

        return Flow(requests(), timeout=10, rate=rate)

    def audience(self) -> dict[str, Flow]:
        choice = self.rng.choice
        asked: dict[str, Callable[[Client], Call]] = {
            "search": lambda member: member.call("GET", f"titles?q={choice(WORDS)}+{choice(WORDS)}"),
            "home": lambda member: member.call("GET", "home"),
            "first picks": lambda member: member.call("GET", "home/first-picks"),
        }
        public: dict[str, Callable[[Client], Call]] = {
            "landing page": lambda _: Call("GET", "/", headers=choice(self.visitors)),
            "sitemap": lambda _: Call("GET", "/sitemap.xml?page=1", headers=choice(self.visitors)),
        }
        visitor = Client(0, self.service.hosts[0])
        return {name: self.flow(make, self.members, RATES[name]) for name, make in asked.items()} | {
            name: self.flow(make, [visitor], RATES[name]) for name, make in public.items()
        }

    def licence_edit(self, _: Client) -> Call:
        window = {"territories": [self.rng.choice(LARGE_MARKETS)], "is_blackout": self.rng.random() < 0.5}
        return Call("POST", f"licences/f{self.rng.randrange(self.titles)}/windows", window)

    def title_edit(self, _: Client) -> Call:
        fields = {"title": f"Renamed {self.rng.choice(WORDS)}", "maturity_rating": self.rng.choice(["G", "R"])}
        return Call("PATCH", f"catalog/f{self.rng.randrange(self.titles)}", fields)

    def is_offered(self, number: int) -> bool:
        """To an adult on the best plan in a small market."""
        member = self.members[len(PLANS) * len(COUNTRIES) - 1]
        member.reconnect()
        return f'"f{number}"' in member.send(member.call("GET", f"titles?q={number}&available=true")).text

    def open_windows(self, count: int) -> None:
        """Adds windows in the small markets that all open after two thirds of the phase."""
        self.editor.reconnect()
        opens_at = time.time() + self.seconds * 2 / 3
        window = {"territories": SMALL_MARKETS, "starts_at_ms": int(opens_at * 1000)}
        for number in range(self.titles - count, self.titles):
            self.editor.send(Call("POST", f"licences/f{number}/windows", window, headers={"Prefer": "wait=0"}))
        if time.time() > opens_at:
            print("  some windows were added after their start; --seconds gives them more time")

    def run(self, phase: str, windows: int) -> list[Bar]:
        flows = self.audience()
        is_offered = partial(self.is_offered, self.titles - 1)
        expect(phase != "windows" or not is_offered(), "a title is found before its window opens")
        if edit := {"licences": self.licence_edit, "titles": self.title_edit}.get(phase):
            flows["edit"] = self.flow(edit, [self.editor], 1)
        generator = Generator(*flows.values())
        with self.watch.watching():
            with ThreadPoolExecutor(1) as pool:
                adding = pool.submit(self.open_windows, windows if phase == "windows" else 0)
                generator.run(self.seconds)
                generator.finish()
            adding.result()
        if phase == "windows":
            wait_until(is_offered, 30, "a title whose window has opened is found")
        return self.report(phase, flows)

    def report(self, phase: str, flows: dict[str, Flow]) -> list[Bar]:
        megabytes = self.service.cluster.anonymous_bytes(1) / 1e6
        print(f"{phase}: the longest turn took {self.watch.longest_ms:.1f} CPU ms; the node has {megabytes:.0f} MB")
        failed = 0
        for name, flow in flows.items():
            waits = sorted(1000 * (result.ended - result.sent) for result in flow.results)
            failures = Counter(result.outcome for result in flow.results if result.outcome not in SUCCESSES)
            failed += failures.total()
            print(
                f"  {name:<13}{len(waits):5} sent, p50 {waits[len(waits) // 2]:7.1f} ms,"
                f" p99 {waits[len(waits) * 99 // 100]:7.1f} ms, failed: {dict(failures) or 'none'}",
                flush=True,
            )
        percent = 100 * failed / sum(len(flow.results) for flow in flows.values())
        return [
            Bar(f"{phase}, the longest turn in CPU ms", self.watch.longest_ms, MAX_TURN_MS),
            Bar(f"{phase}, failed requests in percent", percent, MAX_FAILED_PERCENT),
        ]


def measure(directory: Path, phases: list[str], titles: int, seconds: int, windows: int) -> list[Bar]:
    # The generator's visitors come from loopback, as through a proxy. The editor is not held to a viewer's rate.
    options = {"listen": ", http_proxies: [127.0.0.0/8]", "configuration": "limits: {http_requests_per_s: 100000}\n"}
    with running(directory / "cluster", MARQUEE, "127.0.1", 1, **options) as service:
        add_catalogue(service, titles)
        service.operate("storefront", "on", "--default-country", "GB")
        service.restart(titles)
        members = add_members(service, titles)
        service.operate("recommend", "train")
        bench = Bench(service, titles, members, seconds)
        service.meter.settle()
        print(f"{titles:,} titles, {len(members)} members, and visitors from {len(bench.visitors)} countries")
        if bench.watch.has_metric:
            print(f"loading and training: the longest turn took {bench.watch.reported_ms('1m'):.1f} CPU ms")
            time.sleep(METRIC_SECONDS)
        else:
            print("the node does not report its turns, so each figure is the CPU that a probe waited for")
        bars = [bar for phase in phases for bar in bench.run(phase, windows)]
        print(f"the node had at most {peak_megabytes(service.cluster.pid(1)):.0f} MB")
        return bars


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=PHASES, default=PHASES)
    parser.add_argument("--titles", type=int, default=150_000)
    parser.add_argument("--seconds", type=int, default=15, help="of each phase")
    parser.add_argument("--windows", type=int, default=500, help="that open at one instant")
    arguments = parser.parse_args()
    if not 0 < arguments.windows <= arguments.titles // 2 or arguments.titles < 100:
        parser.error("it needs 100 titles, a window, and twice as many titles as windows")
    settings = (arguments.only, arguments.titles, arguments.seconds, arguments.windows)
    sys.exit(run_benchmark(lambda folder: measure(folder, *settings)))
