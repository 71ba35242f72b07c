"""Draws an overload run as an SVG image: the load above, and the running streams below."""

from collections import Counter
from collections.abc import Iterable

from open_loop import DEGRADED, SUCCESSES, Flow
from soak_plot import LEFT, PANEL_HEIGHT, PLOT_HEIGHT, RIGHT, document, rule, text, ticks

STEP_SECONDS = 2
COLORS = {"offered": "#777", "served": "#0072b2", "degraded": "#e69f00", "failed": "#c00", "peak": "#009e73"}


def draw_panel(title: str, lines: dict[str, list[float]], bottom: int) -> list[str]:
    levels = ticks(max(map(max, lines.values())), 5)
    length = STEP_SECONDS * len(lines["served"])

    def x(second: float) -> float:
        return float(LEFT + (RIGHT - LEFT) * second / length)

    def y(value: float) -> float:
        return float(bottom - PLOT_HEIGHT * value / levels[-1])

    heading = bottom - PLOT_HEIGHT - 12
    parts = [f'<g font-weight="bold">{text(LEFT, heading, title)}</g>']
    for level in levels:
        parts += [rule(y(level), 'stroke="#ddd"'), text(LEFT - 6, y(level) + 4, f"{level:,g}", "end")]
    parts += [text(x(second), bottom + 15, f"{second:g}", "middle") for second in ticks(length, 10) if second <= length]
    for index, (name, values) in enumerate(lines.items()):
        points = " ".join(f"{x(STEP_SECONDS * (at + 0.5)):.0f},{y(value):.1f}" for at, value in enumerate(values))
        parts.append(f'<polyline points="{points}" fill="none" stroke="{COLORS[name]}" stroke-width="1.5"/>')
        parts.append(text(RIGHT - 68 * (len(lines) - index), heading, name, color=COLORS[name]))
    return parts


def plot(kind: str, load: Flow, streams: list[Flow], peak: float, span: tuple[float, float]) -> str:
    steps = int((span[1] - span[0]) / STEP_SECONDS)

    def rates(times: Iterable[float]) -> list[float]:
        counts = Counter((time - span[0]) // STEP_SECONDS for time in times)
        return [counts[step] / STEP_SECONDS for step in range(steps)]

    above = {
        "offered": rates(one.sent for one in load.results),
        "peak": [peak] * steps,
        "served": rates(one.ended for one in load.results if one.outcome in SUCCESSES),
    }
    if any(degraded := rates(one.ended for one in load.results if one.outcome == DEGRADED)):
        above["degraded"] = degraded
    results = [one for flow in streams for one in flow.results]
    below = {
        "served": rates(one.sent for one in results if one.outcome in SUCCESSES),
        "failed": rates(one.sent for one in results if one.outcome not in SUCCESSES),
    }
    panels = [
        draw_panel(f"{kind.capitalize()} a second", above, PANEL_HEIGHT - 18),
        draw_panel("Segments and heartbeats a second", below, 2 * PANEL_HEIGHT - 18),
    ]
    return str(document(f"Streams beside an overload of {kind}", panels, "Seconds"))
