#!/usr/bin/env python3
"""Runs cql-statements.cql on a node, and records or compares its answers.

cql_statements.py record ADDRESS     of a Cassandra with dynamic data masking, views and SASI enabled
cql_statements.py compare ADDRESS    of a Marquee node"""

import json
import re
import sys
import time
from pathlib import Path

from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile, Session
from cassandra.query import UNSET_VALUE, SimpleStatement, tuple_factory

STATEMENTS = Path(__file__).with_name("cql-statements.cql")
RECORDED = Path(__file__).with_name("cql-statements-5.0.6.json")
KEYSPACE = "features"
# In a statement, this stands for so many letters.
LONG_TEXT = re.compile(r"<(\d+) letters>")
# With this comment, a statement's answer is the number of rows in each of its pages.
PAGES = "/* pages */"


def statements() -> list[str]:
    return [line for line in STATEMENTS.read_text().splitlines() if line and not line.startswith("--")]


def page_lengths(session: Session, statement: SimpleStatement) -> list[int]:
    """The driver's own iteration would skip an empty page."""
    pages = [session.execute(statement)]
    while pages[-1].paging_state:
        pages.append(session.execute(statement, paging_state=pages[-1].paging_state))
    return [len(page.current_rows) for page in pages]


def answer(session: Session, text: str) -> str:
    """A syntax error's text depends on the parser, so only its code counts. A last marker is left unset."""
    text = LONG_TEXT.sub(lambda found: "x" * int(found[1]), text)
    try:
        if text.endswith(PAGES):
            return str(page_lengths(session, SimpleStatement(text, fetch_size=2)))
        if text.endswith(" ?"):
            session.execute(session.prepare(text), [UNSET_VALUE])
            return "done"
        result = session.execute(SimpleStatement(text, fetch_size=2 if " IN " not in text else None))
        if not result.column_names:
            return "done"
        types = [kind.cql_parameterized_type() for kind in result.column_types]
        head = ", ".join(f"{name} {kind}" for name, kind in zip(result.column_names, types, strict=True))
        rows = "\n".join([head, *(str(row) for row in result)])
        return re.sub("x{100,}", lambda found: f"<{len(found[0])} letters>", rows)
    except Exception as failure:
        found = re.search(r'code=(\w+) \[[^\]]*\] message="(.*)"', str(failure), re.S)
        if not found:
            return f"{type(failure).__name__}: {failure}"
        return "error 2000" if found[1] == "2000" else f"error {found[1]} {found[2]}"


def answers(address: str, build_seconds: float = 0) -> list[str]:
    """Waits `build_seconds` after each new index or view, which Cassandra builds in the background."""
    profile = ExecutionProfile(row_factory=tuple_factory, request_timeout=60)
    profiles = {EXEC_PROFILE_DEFAULT: profile}
    with Cluster([address], execution_profiles=profiles, schema_metadata_enabled=False) as cluster:
        session = cluster.connect()
        session.execute(f"DROP KEYSPACE IF EXISTS {KEYSPACE}")
        replication = "{'class': 'SimpleStrategy', 'replication_factor': 1}"
        session.execute(f"CREATE KEYSPACE {KEYSPACE} WITH replication = {replication}")
        session.set_keyspace(KEYSPACE)
        found = []
        for text in statements():
            found.append(answer(session, text))
            if found[-1] == "done" and re.match("CREATE .*(INDEX|VIEW) ", text):
                time.sleep(build_seconds)
        return found


def differences(address: str) -> list[tuple[str, str, str]]:
    """Each statement that is answered differently, with Marquee's answer and Cassandra's."""
    recorded = json.loads(RECORDED.read_text())
    if [text for text, _ in recorded] != statements():
        raise ValueError(f"{STATEMENTS.name} has changed: record Cassandra's answers again")
    pairs = zip(recorded, answers(address), strict=True)
    return [(text, ours, theirs) for (text, theirs), ours in pairs if ours != theirs]


def main() -> int:
    if len(sys.argv) != 3 or sys.argv[1] not in ("record", "compare"):
        sys.exit(__doc__)
    if sys.argv[1] == "record":
        pairs = zip(statements(), answers(sys.argv[2], build_seconds=1.5), strict=True)
        RECORDED.write_text("[\n" + ",\n".join(json.dumps(pair, ensure_ascii=False) for pair in pairs) + "\n]\n")
        return 0
    found = differences(sys.argv[2])
    for text, ours, theirs in found:
        print(f"{text}\n  ours:   {ours}\n  theirs: {theirs}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
