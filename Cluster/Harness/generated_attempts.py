"""Attempts to play of an invented audience, regressions to plant in them, and the figures that a report must have.

The audience changes harmlessly: an app version rolls out, phones gain a share, and a series has its premiere. Devices,
countries and titles have their own usual rates.
"""

import math
import random
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from itertools import accumulate
from typing import Any, NamedTuple

HOUR = 3_600_000
DAY = 24 * HOUR
TITLES = 300
EPISODES = 8
PREMIERE = "t12"
UNMEASURED_VERSION = "3.9"
# The audience of each hour of the day.
HOURS = [4, 2, 1, 1, 1, 1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7, 9, 12, 15, 17, 16, 12, 7]
FIRST_WORDS = ["Silent", "Northern", "Last", "Broken", "Golden", "Hidden", "Winter", "Paper", "Distant", "Electric"]
SECOND_WORDS = ["Tides", "Harbour", "Orchard", "Signal", "Letters", "Frontier", "Reeds", "Kingdom", "Summer", "Engine"]
SEQUELS = ["", " II", " III"]
ERRORS = ["MEDIA_ERR_NETWORK", "MEDIA_ERR_NETWORK", "MEDIA_ERR_DECODE", "LICENCE_TIMEOUT"]


class Slice(NamedTuple):
    video_id: str
    episode_id: str
    device: str
    browser: str
    system: str
    app_version: str
    country: str
    source: str


class Rates(NamedTuple):
    """The first four are probabilities."""

    start_failure: float
    exit: float
    playback_failure: float
    stall: float
    median_startup_ms: float


class Attempt(NamedTuple):
    at_ms: int
    slice: Slice
    outcome: str
    error: str = ""
    startup_ms: int | None = None
    stalls_ms: tuple[int, ...] = ()
    watched_ms: int = 0

    def value(self, dimension: str) -> str:
        return self.error if dimension == "error" else str(getattr(self.slice, dimension))


class Platform(NamedTuple):
    device: str
    browser: str
    system: str
    weight: float
    rates: Rates


PLATFORMS = [
    Platform("smart_tv", "", "Tizen", 16, Rates(0.016, 0.03, 0.012, 0.06, 1500)),
    Platform("smart_tv", "", "webOS", 12, Rates(0.011, 0.03, 0.009, 0.05, 1350)),
    Platform("smart_tv", "", "Android", 8, Rates(0.02, 0.03, 0.015, 0.07, 1600)),
    Platform("phone", "", "Android", 14, Rates(0.012, 0.06, 0.008, 0.12, 1000)),
    Platform("phone", "", "iOS", 12, Rates(0.005, 0.05, 0.004, 0.09, 750)),
    Platform("tablet", "", "iOS", 6, Rates(0.005, 0.03, 0.004, 0.05, 750)),
    Platform("set_top_box", "", "Roku OS", 5, Rates(0.025, 0.02, 0.02, 0.05, 1900)),
    Platform("web", "Chrome", "Windows", 11, Rates(0.007, 0.04, 0.005, 0.05, 700)),
    Platform("web", "Chrome", "macOS", 4, Rates(0.006, 0.04, 0.005, 0.04, 650)),
    Platform("web", "Safari", "macOS", 4, Rates(0.009, 0.04, 0.007, 0.05, 850)),
    Platform("web", "Firefox", "Windows", 3, Rates(0.008, 0.04, 0.006, 0.05, 800)),
    Platform("web", "Firefox", "Linux", 1, Rates(0.012, 0.04, 0.008, 0.06, 850)),
    Platform("web", "Edge", "Windows", 4, Rates(0.007, 0.04, 0.005, 0.05, 700)),
]
# Its weight, the factor of its networks on failures and stalls, and its edges.
COUNTRIES = {
    "US": (34, 1.0, ["edge-nyc", "edge-sfo"]),
    "GB": (15, 0.9, ["edge-lon"]),
    "DE": (13, 0.8, ["edge-fra", "edge-ams"]),
    "FR": (9, 0.9, ["edge-ams", "edge-lon"]),
    "BR": (9, 1.8, ["edge-gru"]),
    "IN": (7, 2.2, ["cdn"]),
    "CA": (6, 1.0, ["edge-nyc"]),
    "NL": (3, 0.7, ["edge-ams"]),
    "AU": (3, 1.4, ["cdn"]),
    "NO": (1, 0.7, ["edge-fra"]),
}


@dataclass(frozen=True)
class Plant:
    """A regression in the second half of the time."""

    name: str
    metric: str
    conditions: dict[str, str]
    worsen: Callable[[Rates], Rates]
    error: str = ""
    # When it begins and ends, in hours after the middle.
    hours: tuple[float, float] = (0, math.inf)


PLANTS = [
    Plant(
        "one app version on televisions in one country",
        "video_start_failures",
        {"device": "smart_tv", "app_version": "4.2", "country": "DE"},
        lambda rates: rates._replace(start_failure=0.15),
        error="DECODER_INIT_FAILED",
    ),
    Plant(
        "one episode",
        "video_playback_failures",
        {"episode_id": "t4-e2"},
        lambda rates: rates._replace(playback_failure=0.3),
        error="MEDIA_ERR_DECODE",
        hours=(48, math.inf),
    ),
    Plant("one edge", "rebuffering", {"source": "edge-ams"}, lambda rates: rates._replace(stall=2 * rates.stall)),
    Plant(
        "one browser",
        "video_startup_time",
        {"browser": "Firefox"},
        lambda rates: rates._replace(median_startup_ms=1.6 * rates.median_startup_ms),
    ),
    Plant(
        "one edge for four hours",
        "video_start_failures",
        {"source": "edge-lon"},
        lambda rates: rates._replace(start_failure=0.3),
        error="MEDIA_ERR_NETWORK",
        hours=(4 * 24 + 18, 4 * 24 + 22),
    ),
]


def is_series(number: int) -> bool:
    return number % 4 == 0


def catalogue() -> list[dict[str, Any]]:
    titles = []
    for number in range(TITLES):
        name = f"{FIRST_WORDS[number % 10]} {SECOND_WORDS[(number + number // 10) % 10]}{SEQUELS[number // 100]}"
        title: dict[str, Any] = {"video_id": f"t{number}", "title": name}
        if is_series(number):
            title["type"] = "series"
            title["episodes"] = [
                {"season_number": 1, "episode_number": n, "episode_id": f"t{number}-e{n}", "title": f"Part {n}"}
                for n in range(1, EPISODES + 1)
            ]
        titles.append(title)
    return titles


class Audience:
    """`count` attempts between two times. Their slices and usual rates depend on the seed."""

    def __init__(self, seed: int, count: int, from_ms: int, until_ms: int) -> None:
        self.seed = seed
        self.middle_ms = (from_ms + until_ms) // 2
        self.random = random.Random(seed)
        self.title_factors = [self.random.lognormvariate(0, 0.3) for _ in range(TITLES)]
        self.title_weights = list(accumulate(1 / (rank + 1) for rank in range(TITLES)))
        hours = range(from_ms, until_ms, HOUR)
        begins = self.random.choices(hours, [HOURS[hour // HOUR % 24] for hour in hours], k=count)
        times = [self.random.randrange(hour, min(hour + HOUR, until_ms)) for hour in begins]
        self.requests = [(time, *self._draw((time - from_ms) / (until_ms - from_ms))) for time in times]

    def _draw(self, progress: float) -> tuple[Slice, Rates]:
        pick = self.random.choices
        weights = [one.weight * (1 + progress / 2 if one.device == "phone" else 1) for one in PLATFORMS]
        platform = pick(PLATFORMS, weights)[0]
        country = pick(list(COUNTRIES), [weight for weight, _, _ in COUNTRIES.values()])[0]
        _, network, edges = COUNTRIES[country]
        source = pick([self.random.choice(edges), "cdn"], [9, 1])[0]
        title = pick(range(TITLES), cum_weights=self.title_weights)[0]
        if progress > 0.65 and self.random.random() < 0.12:
            title = int(PREMIERE[1:])
        episode = pick(range(1, EPISODES + 1), [0.8**n for n in range(EPISODES)])[0]
        updated = min(0.8, max(0, 2 * (progress - 0.5)))
        version = pick(["4.2", "4.1", UNMEASURED_VERSION], [updated, 0.94 - updated, 0.06])[0]
        if platform.device == "web":
            version = "0.6.0" if progress > 0.7 else "0.5.0"
        usual = platform.rates
        factor = network * self.title_factors[title]
        rates = Rates(
            usual.start_failure * factor,
            usual.exit * network**0.5,
            usual.playback_failure * factor,
            usual.stall * factor,
            usual.median_startup_ms * network**0.5,
        )
        episode_id = f"t{title}-e{episode}" if is_series(title) else ""
        return Slice(f"t{title}", episode_id, *platform[:3], version, country, source), rates

    def attempts(self, times: int = 1) -> list[Attempt]:
        """One for each request, or several, each with an outcome of its own."""
        chance = random.Random(f"outcomes {self.seed}")
        return [play(*request, chance) for _ in range(times) for request in self.requests]

    def planted(self, attempts: Sequence[Attempt], plant: Plant) -> list[Attempt]:
        """Those of `attempts()`, with new outcomes where the plant applies."""
        chance = random.Random(f"{plant.name} {self.seed}")
        result = list(attempts)
        for index, (time, where, rates) in enumerate(self.requests):
            is_due = plant.hours[0] <= (time - self.middle_ms) / HOUR < plant.hours[1]
            if is_due and all(getattr(where, name) == value for name, value in plant.conditions.items()):
                result[index] = play(time, where, plant.worsen(rates), chance, plant.error)
        return result


def play(time: int, where: Slice, rates: Rates, chance: random.Random, error: str = "") -> Attempt:
    if chance.random() < 0.02:
        return Attempt(time, where._replace(source=""), "refused", "too-many-streams")
    if where.app_version == UNMEASURED_VERSION:
        return Attempt(time, where, "unmeasured")
    if chance.random() < rates.start_failure:
        return Attempt(time, where, "failed_to_start", error or chance.choice([*ERRORS, "silence"]))
    if chance.random() < rates.exit:
        return Attempt(time, where, "left_before_start")
    startup = round(rates.median_startup_ms * chance.lognormvariate(0, 0.5))
    count = chance.choice([1, 1, 1, 2, 3]) if chance.random() < rates.stall else 0
    stalls = tuple(round(1800 * chance.lognormvariate(0, 0.9)) for _ in range(count))
    watched = chance.randrange(30_000, 3_000_000)
    if chance.random() < rates.playback_failure:
        return Attempt(time, where, "failed_later", error or chance.choice(ERRORS), startup, stalls, watched)
    return Attempt(time, where, "started", "", startup, stalls, watched)


def figures(attempts: Iterable[Attempt]) -> dict[str, float]:
    """By the manual's definitions, with exact percentiles. A figure without a base is left out."""
    attempts = list(attempts)
    outcomes = [one.outcome for one in attempts]
    startups = sorted(one.startup_ms for one in attempts if one.startup_ms is not None)
    stalls = sorted(sum(one.stalls_ms) for one in attempts if one.stalls_ms)
    failures = outcomes.count("failed_to_start")
    exits = outcomes.count("left_before_start")
    measured = len(startups) + failures + exits
    shares = {
        "video_start_failure_share": (failures, measured),
        "exit_before_video_start_share": (exits, measured),
        "video_playback_failure_share": (outcomes.count("failed_later"), len(startups)),
        "slow_start_share": (sum(time > 2000 for time in startups), len(startups)),
        "rebuffered_share": (len(stalls), len(startups)),
        "rebuffering_ratio": (sum(stalls), sum(stalls) + sum(one.watched_ms for one in attempts)),
    }
    result: dict[str, float] = {"attempts": len(attempts), "plays": len(startups)}
    result |= {outcome: outcomes.count(outcome) for outcome in ("refused", "unmeasured")}
    result |= {name: part / whole for name, (part, whole) in shares.items() if whole}
    for name, times in (("video_startup_time", startups), ("rebuffer_duration", stalls)):
        for rank in (50, 95) if times else ():
            result[f"{name}_p{rank}_ms"] = times[math.ceil(rank / 100 * len(times)) - 1]
    return result


@dataclass
class Comparison:
    figures: int = 0
    wrong: list[str] = field(default_factory=list)
    worst_percentile_error: float = 0


def compare(report: dict[str, Any], attempts: Sequence[Attempt], comparison: Comparison) -> None:
    """Checks the totals, each point and each group, in both periods."""
    length = report["until_ms"] - report["from_ms"]
    chosen = [one for one in attempts if all(one.value(by["dimension"]) == by["value"] for by in report["filters"])]
    for period, shift in (("current", 0), ("previous", length)):
        own = [one for one in chosen if report["from_ms"] <= one.at_ms + shift < report["until_ms"]]
        parts = [("all", report, own)]
        for point in report["points"]:
            step = [one for one in own if 0 <= one.at_ms + shift - point["at_ms"] < report["step_ms"]]
            parts.append((point["at_ms"], point, step))
        groups: dict[str, list[Attempt]] = {}
        for one in own if report["groups"] else ():
            groups.setdefault(one.value(report["groups"][0]["dimension"]), []).append(one)
        parts += [(group["value"], group, groups.get(group["value"], [])) for group in report["groups"]]
        for label, found, part in parts:
            for name, wanted in figures(part).items():
                got = found[period].get(name, math.inf)
                comparison.figures += 1
                if name.endswith("_ms"):
                    comparison.worst_percentile_error = max(comparison.worst_percentile_error, abs(got / wanted - 1))
                elif not math.isclose(got, wanted, rel_tol=1e-9):
                    comparison.wrong.append(f"{period} {name} of {label}: {got}, not {wanted}")


def names(change: dict[str, Any], plant: Plant) -> bool:
    conditions = {one["dimension"]: one["value"] for one in change["slice"]}
    return bool(change["metric"] == plant.metric and conditions == plant.conditions)
