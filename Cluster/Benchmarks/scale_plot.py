"""Draws how the work of the busiest node and partition grows with the cluster, as an SVG image."""

from soak_plot import LEFT, NODE_COLORS, PANEL_HEIGHT, PLOT_HEIGHT, RIGHT, WIDTH, rule, text, ticks

# By a series' name, its value at each number of nodes.
Panel = dict[str, dict[int, float]]
LEGEND_WIDTH = 130


def draw_panel(title: str, panel: Panel, bottom: int) -> list[str]:
    levels = ticks(max(value for series in panel.values() for value in series.values()), 4)
    sizes = ticks(max(nodes for series in panel.values() for nodes in series), 6)

    def x(nodes: float) -> float:
        return float(LEFT + (RIGHT - LEFT) * nodes / sizes[-1])

    def y(value: float) -> float:
        return float(bottom - PLOT_HEIGHT * value / levels[-1])

    heading = bottom - PLOT_HEIGHT - 12
    parts = [f'<g font-weight="bold">{text(LEFT, heading, title)}</g>']
    for level in levels:
        parts += [rule(y(level), 'stroke="#ddd"'), text(LEFT - 6, y(level) + 4, f"{level:,g}", "end")]
    parts += [text(x(size), bottom + 15, f"{size:g}", "middle") for size in sizes]
    for index, (name, series) in enumerate(panel.items()):
        color = NODE_COLORS[index]
        parts.append(text(RIGHT - LEGEND_WIDTH * (len(panel) - 1 - index), heading, name, "end", color))
        points = [(x(nodes), y(value)) for nodes, value in sorted(series.items())]
        line = " ".join(f"{left:.0f},{top:.1f}" for left, top in points)
        parts.append(f'<polyline points="{line}" fill="none" stroke="{color}" stroke-width="1.3"/>')
        parts += [f'<circle cx="{left:.0f}" cy="{top:.1f}" r="2.5" fill="{color}"/>' for left, top in points]
    return parts


def plot(panels: dict[str, Panel]) -> str:
    height = PANEL_HEIGHT * len(panels) + 24
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}"'
        ' font-family="sans-serif" font-size="12">',
        "<title>The work of the busiest node and partition, by the number of nodes</title>",
        f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>',
    ]
    for number, (title, panel) in enumerate(panels.items(), 1):
        parts += draw_panel(title, panel, PANEL_HEIGHT * number - 18)
    parts += [text((LEFT + RIGHT) / 2, height - 8, "Nodes", "middle"), "</svg>\n"]
    return "\n".join(parts)
