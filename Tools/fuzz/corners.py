"""Statements for compare.py that its random tables cannot give: empty and very long keys, and an object mapper's."""

import random
from typing import Any

from cassandra.cqlengine import columns, models
from cassandra.cqlengine.query import ModelQuerySet
from cassandra.encoder import Encoder

NOT_NULL = "p IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL"
VIEW_KEYS = {"by_v": "v, p, c", "by_c": "c, p, v", "by_p": "p, v, c"}
SCHEMA = [
    "CREATE TABLE keyed (p text, c text, v text, PRIMARY KEY (p, c))",
    "CREATE TABLE paired (p text, q text, c text, d text, PRIMARY KEY ((p, q), c, d))",
    *(
        f"CREATE MATERIALIZED VIEW {view} AS SELECT * FROM keyed WHERE {NOT_NULL} PRIMARY KEY ({key})"
        for view, key in VIEW_KEYS.items()
    ),
    # Cassandra corrupts a view's clustering value of over 65,535 bytes, so only this view gets one as long.
    "CREATE TABLE long (k int PRIMARY KEY, v text)",
    "CREATE MATERIALIZED VIEW by_long AS SELECT * FROM long WHERE k IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k)",
    "CREATE TABLE mapped (p int, c int, v int, PRIMARY KEY (p, c))",
]


def key_statement(rng: random.Random) -> str:
    def text(longest: int = 70_000) -> str:
        return "'" + rng.choice(["", "", "a", "b", "c", "x" * 20_000, "x" * longest]) + "'"

    view, key = rng.choice(list(VIEW_KEYS.items()))
    return rng.choice(
        [
            f"INSERT INTO keyed (p, c, v) VALUES ({text()}, {text()}, {text(20_001)})",
            f"INSERT INTO keyed (p, c, v) VALUES ('a', {text()}, {text(20_001)})",
            f"INSERT INTO long (k, v) VALUES ({rng.randint(0, 4)}, {text()})",
            f"DELETE FROM keyed WHERE p = {text()}",
            f"SELECT * FROM keyed WHERE p = {text()}",
            rng.choice([f"SELECT * FROM {view}", f"SELECT count(*) FROM {view}", "SELECT * FROM by_long"]),
            f"SELECT * FROM {view} WHERE {key[0]} = {text()}",
            f"INSERT INTO paired (p, q, c, d) VALUES ({text()}, {text()}, {text()}, {text()})",
            f"SELECT c, d FROM paired WHERE p = {text()} AND q = {text()}",
        ]
    )


class Recorded(Exception):
    """Has the text of a statement that the mapper was about to send."""


class RecordingQuerySet(ModelQuerySet):  # type: ignore[misc]
    def _execute(self, statement: Any) -> None:
        encoder = Encoder()
        values = {name: encoder.cql_encode_all_types(value) for name, value in statement.get_context().items()}
        raise Recorded((str(statement) % values).replace("current.", ""))


class Mapped(models.Model):  # type: ignore[misc]
    __keyspace__ = "current"
    __queryset__ = RecordingQuerySet
    p = columns.Integer(partition_key=True)
    c = columns.Integer(primary_key=True)
    v = columns.Integer()


def mapper_statement(rng: random.Random) -> str:
    """What cqlengine, the Python driver's object mapper, sends for a random query."""
    p, c, v = (rng.randint(0, 2) for _ in range(3))
    rows = Mapped.objects
    query = rng.choice(
        [
            rows.all(),
            rows.distinct(),
            rows.filter(p__in=[p, c]).distinct(),
            rows.filter(p=p, c__gte=c).limit(v + 1),
            rows.filter(p=p).order_by(rng.choice(["c", "-c"])).order_by(rng.choice(["c", "-c"])),
            rows.filter(v=v).allow_filtering().only(["c"]),
        ]
    )
    actions = [query.count, query.first, lambda: rows.filter(p=p, c=c).update(v=v), rows.filter(p=p, c__lt=c).delete]
    try:
        rng.choices(actions, [3, 3, 3, 1])[0]()
    except Recorded as recorded:
        return str(recorded)
    raise AssertionError("the mapper has sent nothing")
