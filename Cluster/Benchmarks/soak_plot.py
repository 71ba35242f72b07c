"""Draws a soak's samples as an SVG image of three panels."""

import math
from dataclasses import dataclass

# A row of the CSV file.
Sample = dict[str, float]

WIDTH = 720
LEFT = 56
RIGHT = 700
PANEL_HEIGHT = 160
PLOT_HEIGHT = 110
NODE_COLORS = ["#0072b2", "#e69f00", "#009e73"]
INK = "#333"


@dataclass
class Panel:
    name: str
    title: str
    prefix: str

    def columns(self, sample: Sample) -> list[str]:
        return [column for column in sample if column.startswith(self.prefix)]


DISK = Panel("disk space", "Data directory (MB)", "disk_mb")
PANELS = [
    DISK,
    Panel("memory", "Resident memory (MB)", "memory_mb"),
    Panel("read cost", "CPU per read, all nodes (µs)", "read_cpu_us"),
]


def ticks(largest: float, most: int) -> list[float]:
    """Round numbers from zero to `largest` or just beyond, at most `most` steps."""
    largest = max(largest, 0.1)
    power = 10.0 ** math.floor(math.log10(largest / most))
    step = next(power * factor for factor in (1, 2, 5, 10) if power * factor * most >= largest)
    return [step * n for n in range(math.ceil(largest / step) + 1)]


def text(x: float, y: float, words: str, anchor: str = "start", color: str = INK) -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{color}">{words}</text>'


def rule(y: float, style: str) -> str:
    return f'<path d="M{LEFT} {y:.1f}H{RIGHT}" {style}/>'


def draw_panel(panel: Panel, samples: list[Sample], bottom: int) -> list[str]:
    columns = panel.columns(samples[0])
    limit = 2 * samples[0]["live_mb"] if panel is DISK else 0
    levels = ticks(max(1.15 * limit, *(sample[column] for sample in samples for column in columns)), 4)
    minutes = ticks(round(samples[-1]["seconds"] / 60, 1), 6)

    def x(minute: float) -> float:
        return LEFT + (RIGHT - LEFT) * minute / minutes[-1]

    def y(value: float) -> float:
        return bottom - PLOT_HEIGHT * value / levels[-1]

    heading = bottom - PLOT_HEIGHT - 12
    parts = [f'<g font-weight="bold">{text(LEFT, heading, panel.title)}</g>']
    for level in levels:
        parts += [rule(y(level), 'stroke="#ddd"'), text(LEFT - 6, y(level) + 4, f"{level:,g}", "end")]
    parts += [text(x(minute), bottom + 15, f"{minute:g}", "middle") for minute in minutes]
    if limit:
        parts.append(rule(y(limit), 'stroke="#c00" stroke-dasharray="5 4"'))
        parts.append(text(LEFT + 4, y(limit) - 4, "twice the live bytes", color="#c00"))
    for index, column in enumerate(columns):
        color = INK
        if len(columns) > 1:
            color = NODE_COLORS[index]
            parts.append(text(RIGHT - 56 * (len(columns) - 1 - index), heading, f"node {index + 1}", "end", color))
        points = " ".join(f"{x(sample['seconds'] / 60):.0f},{y(sample[column]):.1f}" for sample in samples)
        parts.append(f'<polyline points="{points}" fill="none" stroke="{color}" stroke-width="1.3"/>')
    return parts


def plot(samples: list[Sample]) -> str:
    panels = [draw_panel(panel, samples, PANEL_HEIGHT * number - 18) for number, panel in enumerate(PANELS, 1)]
    return document("Disk space, memory and read cost during a soak", panels, "Minutes")


def document(title: str, panels: list[list[str]], unit: str) -> str:
    height = PANEL_HEIGHT * len(panels) + 24
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}"'
        ' font-family="sans-serif" font-size="12">',
        f"<title>{title}</title>",
        f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>',
    ]
    for panel in panels:
        parts += panel
    parts += [text((LEFT + RIGHT) / 2, height - 8, unit, "middle"), "</svg>\n"]
    return "\n".join(parts)
