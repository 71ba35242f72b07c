"""Requests and commands that must succeed, for writing a recorded cluster and for checking it."""

import json
from typing import Any

from cluster import Cluster, address, expect, request

API = f"http://{address(1)}:8080/api/v1"


def call(method: str, path: str, body: object = None, token: str | None = None) -> Any:
    status, _, text = request(method, f"{API}/{path}", body, token=token, seconds=30)
    expect(status < 300, f"{method} {path} answered {status}: {text[:300]!r}")
    return json.loads(text) if text else None


def operate(cluster: Cluster, *words: object) -> str:
    return str(cluster.marquee(*words, "--secret-file", cluster.directory / "token-secret"))


def report(cluster: Cluster, *words: object) -> Any:
    return json.loads(operate(cluster, *words, "--json"))
