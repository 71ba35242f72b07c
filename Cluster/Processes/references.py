"""Generates the reference pages for commands, configuration and metrics from the binary. Tools/references runs it."""

import json
import re
import socket
import sys
import tempfile
from collections.abc import Iterable
from itertools import groupby
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Harness"))

from certificates import Authority
from cluster import ROOT, Cluster, address, request, wait_until
from fleet import PORT, Fleet, edge_address

DOCS = ROOT / "Cluster" / "docs"
NOTICE = "Generated from the binary by `Tools/references`; do not edit."
# A QUERY frame of protocol v4 before STARTUP, which is answered with an error.
EARLY_QUERY = bytes([4, 0, 0, 0, 7, 0, 0, 0, 0])


def table(heads: list[str], rows: Iterable[list[str]]) -> str:
    lines = [heads, ["---"] * len(heads), *rows]
    return "\n".join("| " + " | ".join(cell.replace("|", "\\|") for cell in line) + " |" for line in lines)


def page(title: str, blocks: list[str]) -> str:
    return "\n\n".join([f"# {title}", NOTICE, *blocks]) + "\n"


def option_table(options: list[dict[str, Any]]) -> str:
    rows = (["`" + " ".join(filter(None, [one["name"], one["value"]])) + "`", one["help"]] for one in options)
    return table(["Option", "Meaning"], rows)


def note_blocks(notes: str) -> Iterable[str]:
    """Indented lines are examples, and become code blocks."""
    for is_code, group in groupby(filter(None, notes.splitlines()), lambda line: line.startswith("  ")):
        lines = list(group)
        yield "\n".join(f"  {line}" for line in lines) if is_code else "\n\n".join(lines)


def commands_page(listing: dict[str, Any]) -> str:
    groups = {title: list(commands) for title, commands in groupby(listing["commands"], lambda one: one["group"])}
    links = (
        [title, ", ".join(f"[{one['name']}](#marquee-{one['name'].replace(' ', '-')})" for one in commands)]
        for title, commands in groups.items()
    )
    blocks = [
        table(["Task", "Commands"], links),
        "## Connection options",
        "Commands that talk to a node take these. See [Using the command line](command-line.md), also for `--json`.",
        option_table(listing["connection_options"]),
    ]
    for title, commands in groups.items():
        blocks.append(f"## {title}")
        for command in commands:
            blocks += [f"### marquee {command['name']}", command["summary"], f"    {command['usage']}"]
            if options := [option for option in command["options"] if option["name"] != "--json"]:
                blocks.append(option_table(options))
            blocks += note_blocks(command["notes"])
    return page("Command reference", blocks)


def key_blocks(listing: dict[str, Any], prefix: str) -> list[str]:
    def keys(section: str | None) -> str:
        rows = (
            [f"`{key['name']}`", "required" if key["is_required"] else f"`{key['default']}`", *describe(key)]
            for key in listing["keys"]
            if key["section"] == section
        )
        return table(["Key", "Default", "Values", "Meaning"], rows)

    def describe(key: dict[str, Any]) -> list[str]:
        return [key["accepts"], key["description"]]

    blocks = [keys(None)]
    for section in listing["sections"]:
        blocks += [f"{prefix}{section['name']}", section["description"], keys(section["name"])]
    return blocks


def configuration_page(node: dict[str, Any], edge: dict[str, Any]) -> str:
    blocks = [
        "A node reads one YAML file. `marquee config` prints one with every default, and `marquee config check FILE`\n"
        "validates it. A changed key takes effect when the node restarts.",
        "## Top-level keys",
        *key_blocks(node, "## "),
        "## Edge caches",
        "An [edge cache](delivery.md) has a file of its own, which `marquee edge config` prints.",
        *key_blocks(edge, "### Edge: "),
    ]
    return page("Configuration reference", blocks)


def metric_rows(host: str) -> list[list[str]]:
    """Empty until every metric has a sample, since only samples show the labels."""
    rows = []
    for family in request("GET", f"http://{host}/metrics")[2].decode().split("# HELP ")[1:]:
        head, kind, *samples = family.splitlines()
        if not samples:
            return []
        name, meaning = head.split(" ", 1)
        labels = {label for sample in samples for label in re.findall(r'[{,](\w+)="', sample)} - {"le", "quantile"}
        rows.append([f"`{name}`", kind.split()[-1], ", ".join(f"`{label}`" for label in sorted(labels)), meaning])
    return sorted(rows, key=lambda row: row[0].strip("`"))


def metrics_page(cluster: Cluster) -> str:
    try:
        cluster.up()
        edge = edge_address(Fleet(cluster, 1).names[0])
        request("GET", f"http://{edge}:{PORT}/health")
        with socket.create_connection((address(1), 9042), timeout=30) as connection:
            connection.sendall(EARLY_QUERY)
            connection.recv(1)
        rows = wait_until(lambda: metric_rows(f"{address(1)}:10000"), 60, "every metric has a sample")
        edge_rows = metric_rows(f"{edge}:10001")
    finally:
        cluster.down()
    introduction = (
        "Each node serves its own metrics at `GET /metrics` on the admin port (10000), in the Prometheus text format.\n"
        "Unless that listener is on loopback, a scraper needs a token from `marquee token --scope metrics`.\n"
        "The `marquee_billing_*` and `marquee_canary_*` metrics exist only where billing or the canary is enabled.\n"
        "A node with an [external store](external-store.md#what-is-different) has three more."
    )
    heads = ["Metric", "Type", "Labels", "Meaning"]
    edges = [
        "## Edge caches",
        "An edge serves these at `GET /metrics` on its admin port (10001).",
        table(heads, edge_rows),
    ]
    return page("Metrics reference", [introduction, table(heads, rows), *edges])


def pages(directory: Path) -> dict[Path, str]:
    """Two nodes, so that the metrics about peers have samples, and HTTPS for that about certificates."""
    certificate, key = Authority(directory / "authority", "references").issue("node")
    tls = f"client_encryption_options: {{certificate: {certificate}, private_key: {key}}}\n"
    cluster = Cluster(directory / "cluster", 2, tls + "canary: true\nbilling: {provider: test}\n", ", https_port: 8443")
    return {
        DOCS / "reference-commands.md": commands_page(json.loads(cluster.marquee("help", "--json"))),
        DOCS / "reference-configuration.md": configuration_page(
            json.loads(cluster.marquee("config", "--json")), json.loads(cluster.marquee("edge", "config", "--json"))
        ),
        DOCS / "reference-metrics.md": metrics_page(cluster),
        ROOT / "Cluster" / "schema" / "marquee.cql": cluster.marquee("schema", "print", "marquee").rstrip() + "\n",
        ROOT / "Cluster" / "schema" / "strong.cql": cluster.marquee("schema", "print", "marquee_strong").rstrip()
        + "\n",
    }


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        for path, text in pages(Path(directory)).items():
            path.write_text(text)
            print(f"wrote {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
