"""Debian's Prometheus with the supplied alert rules, whose windows are shortened."""

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlencode

from cluster import ROOT, address, expect, request, wait_until

RULES = ROOT / "Cluster" / "deploy" / "prometheus-alerts.yaml"
LISTEN = f"{address(1)}:9090"
UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def shortened(rules: str, factor: int) -> str:
    """Divides windows, waits and forecasts. The canary's budget keeps its interval, by which it counts seconds."""

    def divide(match: re.Match[str]) -> str:
        return f"{match[1]}{max(1, int(match[2]) * UNIT_SECONDS[match[3]] // factor)}s"

    rules = re.sub(r"(\[|for: |interval: (?=\d+s))(\d+)([smhd])", divide, rules)
    return re.sub(r"(predict_linear\(.*?, \d+)", rf"\1 / {factor}", rules)


def query(expression: str) -> list[dict[str, str]]:
    """The labels of each series in the result."""
    status, _, body = request("GET", f"http://{LISTEN}/api/v1/query?{urlencode({'query': expression})}")
    expect(status == 200, f"Prometheus answered {status}: {body!r}")
    return [series["metric"] for series in json.loads(body)["data"]["result"]]


def fired() -> set[str]:
    """All alerts that have fired so far, such as `NodeDown` or `ViewersFailing/start`."""
    found = query('max_over_time(ALERTS{alertstate="firing"}[1d])')
    return {f"{one['alertname'].removeprefix('Marquee')}/{one.get('activity', '')}".rstrip("/") for one in found}


def broken_rules() -> list[str]:
    groups = json.loads(request("GET", f"http://{LISTEN}/api/v1/rules")[2])["data"]["groups"]
    return [rule["lastError"] for group in groups for rule in group["rules"] if rule["health"] == "err"]


def is_ready() -> bool:
    try:
        return bool(request("GET", f"http://{LISTEN}/-/ready")[0] == 200)
    except OSError:
        return False


@contextmanager
def running(directory: Path, nodes: int, factor: int) -> Iterator[None]:
    expect(shutil.which("prometheus"), "prometheus is missing: install Debian's package prometheus")
    (directory / "rules.yaml").write_text(shortened(RULES.read_text(), factor))
    targets = [f"{address(node)}:10000" for node in range(1, nodes + 1)]
    configuration = {
        "global": {"scrape_interval": "3s", "evaluation_interval": "3s"},
        "rule_files": ["rules.yaml"],
        "scrape_configs": [{"job_name": "marquee", "static_configs": [{"targets": targets}]}],
    }
    (directory / "prometheus.yaml").write_text(json.dumps(configuration))
    options = ["--config.file=prometheus.yaml", "--storage.tsdb.path=samples", f"--web.listen-address={LISTEN}"]
    with subprocess.Popen(["prometheus", *options, "--log.level=error"], cwd=directory) as process:
        try:
            wait_until(lambda: is_ready() and len(query("marquee:zero")) == nodes, 90, "Prometheus scrapes all nodes")
            yield
            expect(not broken_rules(), f"rules cannot be evaluated: {broken_rules()}")
        finally:
            process.terminate()
