#!/usr/bin/env python3
"""The names that programs rely on: commands, flags, configuration keys, routes, JSON fields, metrics and tables.

  released_names.py      adds the names of the built binary (or $MARQUEE_BINARY) to released-names.txt

The list only grows. Cluster/Processes/test_compatibility.py fails when the binary lacks a name that is in it.
"""

import json
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Harness"))

import steady_inserts
from cluster import Cluster, address, request

LIST = Path(__file__).resolve().parent / "released-names.txt"
# These admin routes answer JSON whose fields the OpenAPI document does not list.
ADMIN_DOCUMENTS = ("/ring", "/schema", "/security", "/canary")


def recorded() -> set[str]:
    return set(LIST.read_text().splitlines())


def command_names(cluster: Cluster) -> Iterator[str]:
    # Older releases list every command without --all.
    listing = cluster.marquee("help", "--all", check=False) or cluster.marquee("help")
    for command in re.findall(r"^  marquee (\S+(?: \S+)?)  ", listing, re.MULTILINE):
        yield f"command {command}"
        # The help of `config` continues with that of `config check`.
        usage = cluster.marquee("help", *command.split()).split("\nusage: ")[0]
        for flag in re.findall(r"^  (--[\w-]+)", usage, re.MULTILINE):
            yield f"flag {command} {flag}"


def configuration_keys(cluster: Cluster) -> Iterator[str]:
    section = ""
    for indent, key in re.findall(r"^( *)(\w+):", cluster.marquee("config"), re.MULTILINE):
        section = section if indent else key
        yield f"key {section}.{key}" if indent else f"key {key}"


def schema_fields(schema: dict[str, Any], prefix: str = "") -> Iterator[str]:
    """The paths of all fields in a JSON Schema."""
    for name, member in schema.get("properties", {}).items():
        yield prefix + name
        yield from schema_fields(member, f"{prefix}{name}.")
    for inner in [schema.get("items"), *schema.get("anyOf", []), *schema.get("oneOf", [])]:
        if inner:
            yield from schema_fields(inner, prefix)


def value_fields(value: object, prefix: str = "") -> Iterator[str]:
    """The paths of all fields in a JSON value."""
    if isinstance(value, dict):
        for name, member in value.items():
            yield prefix + name
            yield from value_fields(member, f"{prefix}{name}.")
    elif isinstance(value, list):
        for item in value:
            yield from value_fields(item, prefix)


def body_fields(body: dict[str, Any]) -> Iterator[str]:
    return schema_fields(body.get("content", {}).get("application/json", {}).get("schema", {}))


def route_names(listener: str, document: dict[str, Any]) -> Iterator[str]:
    for path, operations in document.get("paths", {}).items():
        for method, operation in operations.items():
            # No client sees what a path's parameters are called.
            route = f"{listener} {method.upper()} {re.sub(r'{[^}]*}', '*', path)}"
            yield f"route {route}"
            for parameter in operation.get("parameters", []):
                if parameter.get("in") == "query":
                    yield f"field {route} query {parameter['name']}"
            for field in body_fields(operation.get("requestBody", {})):
                yield f"field {route} request {field}"
            for status, response in operation["responses"].items():
                if status.startswith("2"):
                    yield from (f"field {route} response {field}" for field in body_fields(response))


def get_json(port: int, path: str) -> Any:
    """Empty where an older release does not have the route."""
    status, _, body = request("GET", f"http://{address(1)}:{port}{path}")
    return json.loads(body) if status == 200 else {}


def metric_names() -> Iterator[str]:
    text = request("GET", f"http://{address(1)}:10000/metrics")[2].decode()
    yield from (f"metric {name}" for name in re.findall(r"^# TYPE (\S+)", text, re.MULTILINE))
    yield from (f"job {name}" for name in re.findall(r'^marquee_background_job_\w+{name="(\w+)"', text, re.MULTILINE))


def column_names() -> Iterator[str]:
    driver, session = steady_inserts.connect([address(1)], "ONE")
    try:
        for row in session.execute("SELECT keyspace_name, table_name, column_name FROM system_schema.columns"):
            if row.keyspace_name.startswith("marquee"):
                yield f"column {row.keyspace_name}.{row.table_name}.{row.column_name}"
    finally:
        driver.shutdown()


def current(directory: Path) -> set[str]:
    """The names that one node has with billing, email and the canary on."""
    configuration = (
        f"canary: true\nbilling: {{provider: test}}\nmail: {{url: 'file:{directory}', from: a@example.org}}\n"
    )
    cluster = Cluster(directory / "cluster", 1, configuration)
    try:
        cluster.up()
        cluster.marquee("schema", "apply", "--secret-file", cluster.directory / "token-secret")
        names = {*command_names(cluster), *configuration_keys(cluster), *metric_names(), *column_names()}
        names.update(route_names("api", get_json(8080, "/api/v1/openapi.json")))
        names.update(route_names("admin", get_json(10000, "/openapi.json")))
        for path in ADMIN_DOCUMENTS:
            names.update(f"field admin GET {path} response {field}" for field in value_fields(get_json(10000, path)))
        return names
    finally:
        cluster.down()


def main() -> None:
    if sys.argv[1:]:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        added = current(Path(directory)) - recorded()
    LIST.write_text("".join(f"{name}\n" for name in sorted(recorded() | added)))
    print(f"{len(added)} names added to {LIST.name}")


if __name__ == "__main__":
    main()
