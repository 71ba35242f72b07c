"""What every viewer's route costs on a usual and a ten times larger input, dearest first: `Tools/bench --routes`.

Each input has three nodes, and the two take turns. Requests come one at a time. The routes are those of the nodes'
OpenAPI document that need no staff token, and the run fails if one is neither timed nor excluded below.
$MARQUEE_BINARY names another binary.
"""

import argparse
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import route_accounts
import route_viewing
from api_client import Answer, Call
from bars import Bar, run_benchmark
from cluster import MARQUEE, expect
from metering import Cost, settle
from route_inputs import Journey, Size, Subscriber, prepare
from sample_service import running

FACTOR = 10
ROUNDS = 3
# Four of the first node's take the slow journeys.
MIN_VIEWERS = 10
# A route may grow with its input, but no faster. The margin is for noise.
MAX_GROWTH = 12
JOURNEYS: dict[str, Callable[[Subscriber], Journey]] = {
    journey.__name__: journey
    for journey in route_viewing.JOURNEYS + route_accounts.JOURNEYS + route_accounts.SLOW_JOURNEYS
}
EXCLUDED = {
    r"\w+ (staff/.*|/staff-session.*|/desk.*)": "for staff",
    r"\w+ (uploads|media|pieces|edges)/.*": "for other nodes and edges",
    r"GET (/ready|/quorum|/live|/health|openapi.*)": "for load balancers and developers",
    r"GET (/cdn/.*|cdn-steering)": "needs a CDN",
    r"\w+ /unsubscribe/.*": "needs an email with news, which comes once a day",
    r"POST steering/reports": "needs edges or a CDN",
    r"POST /media/.*": "needs an encrypted title and its key server",
    r"POST billing/webhooks|\w+ /test-payments/.*": "for the payment provider",
}
HASHING = re.compile(
    r"POST (browser/)?(accounts|sessions)|PUT password(/forgotten)?|PUT profiles/.*/pin|POST profiles/.*/unlock"
    r"|PUT account/email-change|POST account/erasure"
)


class Routes:
    """Named by their method and path, without /api/v1/."""

    def __init__(self, viewer: Subscriber) -> None:
        viewer.reconnect()
        self.patterns: dict[str, re.Pattern[str]] = {}
        for path, operations in viewer.send(Call("GET", "openapi.json"))["paths"].items():
            for method, operation in operations.items():
                if not any(need["bearer"] for need in operation["security"]):
                    pattern = re.sub(r"\{\w+\}", "[^/]+", path.replace("{path}", ".+"))
                    name = f"{method.upper()} {path.removeprefix('/api/v1/')}"
                    self.patterns[name] = re.compile(f"{method.upper()} {pattern}")

    def name(self, call: Call) -> str:
        line = f"{call.method} {call.path.partition('?')[0]}"
        found = [name for name, pattern in self.patterns.items() if pattern.fullmatch(line)]
        expect(found, f"{line} is not in the OpenAPI document")
        return min(found, key=lambda name: name.count("{"))

    def missing(self, timed: set[str]) -> list[str]:
        excluded = re.compile("|".join(EXCLUDED))
        return [name for name in self.patterns if name not in timed and not excluded.fullmatch(name)]


class Walk:
    """One input's viewers, who take each step of a journey together."""

    def __init__(self, viewers: list[Subscriber], journey: Callable[[Subscriber], Journey]) -> None:
        for viewer in viewers:
            viewer.reconnect()
        self.viewers = viewers
        self.journeys = list(map(journey, viewers))
        self.calls = list(map(next, self.journeys))
        self.answers: dict[int, Answer] = {}

    def send(self, indices: Sequence[int]) -> None:
        for index in indices:
            self.answers[index] = self.viewers[index].send(self.calls[index])

    def cost(self) -> Cost:
        """Each viewer reads in every round, but changes something in only one. The first request at each node prepares
        its statements, and is not timed."""
        meter = self.viewers[0].service.meter
        everyone = range(len(self.viewers))
        if self.calls[0].method == "GET" and not self.calls[0].is_once:
            self.send(everyone)
            return meter.cost(self.send, *[everyone] * ROUNDS)
        nodes = len({viewer.connection.host for viewer in self.viewers})
        self.send(everyone[:nodes])
        return meter.cost(self.send, *(everyone[nodes + number :: ROUNDS] for number in range(ROUNDS)))

    def advance(self) -> bool:
        """Returns whether there is another step."""
        calls = []
        for index, journey in enumerate(self.journeys):
            try:
                calls.append(journey.send(self.answers[index]))
            except StopIteration:
                continue
        self.calls = calls
        return bool(calls)


@dataclass
class Result:
    journey: str
    route: str
    case: str
    usual: Cost
    large: Cost
    usual_bytes: int
    large_bytes: int

    @property
    def name(self) -> str:
        return self.route + (f" ({self.case})" if self.case else "")

    @property
    def growth(self) -> float:
        return self.large.microseconds / max(1, self.usual.microseconds)


def time_journey(name: str, inputs: list[list[Subscriber]], routes: Routes) -> Iterator[Result]:
    journey = JOURNEYS[name]
    is_slow = journey in route_accounts.SLOW_JOURNEYS
    usual, large = (Walk(viewers[:MIN_VIEWERS:3] if is_slow else viewers, journey) for viewers in inputs)
    while True:
        call = usual.calls[0]
        usual_cost = usual.cost()
        large_cost = large.cost()
        sizes = [len(walk.answers[0].content) for walk in (usual, large)]
        yield Result(name, routes.name(call), call.case, usual_cost, large_cost, *sizes)
        usual.advance()
        if not large.advance():
            return


def print_table(results: list[Result]) -> None:
    print(f"{'CPU µs':>16}{'':8}{'Statements':>14}{'Response bytes':>18}")
    print(
        f"{'usual':>8}{'large':>8}{'growth':>8}{'usual':>7}{'large':>7}{'usual':>9}{'large':>9}  {'Journey':<14}Route"
    )
    for one in sorted(results, key=lambda one: -one.large.microseconds):
        print(
            f"{one.usual.microseconds:8.0f}{one.large.microseconds:8.0f}{one.growth:8.1f}"
            f"{one.usual.statements:7.1f}{one.large.statements:7.1f}{one.usual_bytes:9}{one.large_bytes:9}"
            f"  {one.journey:<14}{one.name}{' *' if HASHING.fullmatch(one.route) else ''}"
        )
    print("* Dear on purpose: it hashes a password or a PIN, unless the node has just checked the same one.")


def measure(directory: Path, names: list[str], films: int, viewers: int) -> list[Bar]:
    with ExitStack() as stack:
        inputs = []
        for number, factor in enumerate((1, FACTOR), 1):
            folder = directory / str(number)
            (folder / "mail").mkdir(parents=True)
            mail = f"mail: {{url: 'file:{folder}/mail', from: tv@example.org, site: 'http://127.0.{number}.1:8080'}}\n"
            service = stack.enter_context(running(folder, MARQUEE, f"127.0.{number}", configuration=mail))
            size = Size.of(films, factor)
            inputs.append(prepare(service, size, viewers))
            print(size, flush=True)
        settle(subscribers[0].service.meter for subscribers in inputs)
        routes = Routes(inputs[0][0])
        results: list[Result] = []
        try:
            for name in filter(names.__contains__, JOURNEYS):
                results.extend(time_journey(name, inputs, routes))
        finally:
            print_table(results)
    if set(names) == set(JOURNEYS):
        missing = routes.missing({result.route for result in results})
        expect(not missing, f"these routes are neither timed nor excluded: {', '.join(missing)}")
    steepest = max(results, key=lambda result: result.growth)
    return [Bar(f"the steepest growth, that of {steepest.name}", steepest.growth, MAX_GROWTH)]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--only", nargs="+", choices=JOURNEYS, default=list(JOURNEYS), help="the routes of these journeys"
    )
    parser.add_argument("--titles", type=int, default=2000, help="of the usual catalogue")
    parser.add_argument("--viewers", type=int, default=21, help=f"at least {MIN_VIEWERS}")
    arguments = parser.parse_args()
    if arguments.viewers < MIN_VIEWERS or arguments.titles < max(20, arguments.viewers):
        parser.error(f"it needs {MIN_VIEWERS} viewers, 20 titles, and a title for each viewer")
    sys.exit(run_benchmark(lambda folder: measure(folder, arguments.only, arguments.titles, arguments.viewers)))
