"""Requests to the accounts API, as a viewer's devices send them."""

import json
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any, TypeVar

from cluster import address, request

PASSWORD = "correct horse battery"
# For tokens that need no account.
USER = "5b3d1e2a-94d3-4f6e-8a8e-5f1f0f1c9a01"
Result = TypeVar("Result")


def ask(node: int, method: str, path: str, body: object = None, token: str | None = None) -> tuple[int, Any]:
    """Status and JSON; 0 where the node did not answer."""
    try:
        status, _, text = request(method, f"http://{address(node)}:8080/api/v1{path}", body, token=token, seconds=30)
    except OSError:
        return 0, {}
    return status, json.loads(text) if text else {}


def race(wishes: Sequence[Callable[[], Result]]) -> list[Result]:
    """All at once; their answers in order."""
    gate = threading.Barrier(len(wishes))

    def run(wish: Callable[[], Result]) -> Result:
        gate.wait()
        return wish()

    with ThreadPoolExecutor(len(wishes)) as pool:
        return list(pool.map(run, wishes))


def sign_up(node: int, email: str) -> tuple[int, Any]:
    return ask(
        node,
        "POST",
        "/accounts",
        {"email": email, "password": PASSWORD, "country": "GB", "device": f"television {node}"},
    )
