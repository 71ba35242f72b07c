"""Asks Marquee and a real Cassandra the same random questions and shows where their answers differ.

    .tools/venv/bin/python Tools/fuzz/compare.py --ours 127.0.0.1 --theirs 127.0.0.101 --seed 1 --statements 500

Both must be up (`marquee cluster up --nodes 1`; the peers' `cassandra/peer up`). Each run makes a keyspace of its own,
three random tables (composite keys, clusterings in both directions, statics, collections), and sends writes with
timestamps that also go backwards, batches, deletes of every kind, and reads with slices, IN, tuples, filters,
orderings, limits and pages of one, two, three rows. One table is written by conditional statements alone. Tables have user-defined types,
indexes of both kinds and views; two more hold counters and vectors. corners.py adds empty and very long keys, and an
object mapper's statements. Rows, the lengths of pages, column types and error texts are compared. It
exits with 1 where anything differs that `explanation` does not account for; the seed repeats it.
"""

import argparse
import math
import random
import re
import sys
import time
from collections import Counter
from decimal import Decimal

import corners
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
from cassandra.query import SimpleStatement, tuple_factory

COLLECTIONS = [("lst", "list<int>"), ("st", "set<text>"), ("mp", "map<text, int>")]
TYPES = ["CREATE TYPE point (x int, y text)", "CREATE TYPE shape (at frozen<point>, tags frozen<set<text>>)"]
COUNTERS = "CREATE TABLE counts (p int, c int, s counter static, a counter, b counter, PRIMARY KEY (p, c))"
SIMILARITIES = ["euclidean", "cosine", "dot_product"]
INDEXED_TYPES = ["int", "text", "bigint", "timestamp", "boolean", "double", "uuid", "date", "ascii", "smallint", "float"]
KEY_TYPES = ["int", "text", "bigint", "uuid", "boolean"]


class Table:
    def __init__(self, name, partition_key, clustering, statics, regulars):
        self.name = name
        self.partition_key = partition_key
        self.clustering = clustering
        self.statics = statics
        self.regulars = regulars
        # (column, type, part of a collection, whether it is storage-attached)
        self.indexes = []
        # (name, the column that comes first in its key, that column's type)
        self.views = []

    def create(self):
        columns = [f"{name} {kind}" for name, kind in self.partition_key]
        columns += [f"{name} {kind}" for name, kind, _ in self.clustering]
        columns += [f"{name} {kind} static" for name, kind in self.statics]
        columns += [f"{name} {kind}" for name, kind in self.regulars]
        inner = ", ".join(name for name, _ in self.partition_key)
        key = ", ".join([f"({inner})"] + [name for name, _, _ in self.clustering])
        text = f"CREATE TABLE {self.name} ({', '.join(columns)}, PRIMARY KEY ({key}))"
        if self.clustering:
            order = ", ".join(f"{name} {direction}" for name, _, direction in self.clustering)
            text += f" WITH CLUSTERING ORDER BY ({order})"
        return text

    def columns(self):
        names = [name for name, _ in self.partition_key] + [name for name, _, _ in self.clustering]
        return names + [name for name, _ in self.statics + self.regulars]


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.key_values = {}
        self.timestamp = 1000
        self.vectors = []
        pick = self.random.choice
        self.scalars = {
            "int": lambda: str(self.random.randint(-2, 3)),
            "text": lambda: "'" + pick(["", "a", "b", "ab", "a\u00e9", "z"]) + "'",
            "bigint": lambda: str(pick([-(2**40), -1, 0, 1, 2**40])),
            "timestamp": lambda: str(pick([-1, 0, 1000, 10**12])),
            "boolean": lambda: pick(["true", "false"]),
            "double": lambda: pick(["-1.5", "0.0", "2.5", "1e10"]),
            "varint": lambda: pick(["-300", "-1", "0", "1", "300", "100000000000000000000"]),
            "blob": lambda: pick(["0x", "0x00", "0x0001", "0xff"]),
            "uuid": lambda: pick([
                "123e4567-e89b-42d3-a456-426614174000",
                "50554d6e-29bb-11e5-b345-feff819cdc9f",
                "50554d6e-29bb-11e4-b345-feff819cdc9f",
            ]),
            "date": lambda: pick(["'1969-12-31'", "'1970-01-01'", "'2024-02-29'"]),
            "tinyint": lambda: str(self.random.randint(-2, 2)),
            "inet": lambda: pick(["'127.0.0.1'", "'::1'", "'10.0.0.1'"]),
            "time": lambda: pick(["'00:00:00'", "'12:34:56.789'"]),
            # No zeros at the end: Cassandra keeps those of a clustering, Marquee its shortest form.
            "decimal": lambda: pick(["1.5", "-2", "0", "10", "-0.25"]),
            "smallint": lambda: str(self.random.randint(-2, 2)),
            "float": lambda: pick(["-1.5", "0", "0.1", "2.25", "1e10"]),
            "ascii": lambda: "'" + pick(["", "a", "b"]) + "'",
            "timeuuid": lambda: pick(["50554d6e-29bb-11e5-b345-feff819cdc9f", "50554d6e-29bb-11e4-b345-feff819cdc9f"]),
            "frozen<list<int>>": lambda: self.value("list<int>"),
            "frozen<set<text>>": lambda: self.value("set<text>"),
            "frozen<map<text, int>>": lambda: self.value("map<text, int>"),
            "frozen<tuple<int, text>>": lambda: f"({self.scalars['int']()}, {self.scalars['text']()})",
            "frozen<point>": lambda: self.fields({"x": "int", "y": "text"}),
            "frozen<shape>": lambda: self.fields({"at": "frozen<point>", "tags": "frozen<set<text>>"}),
            "vector<float, 2>": lambda: f"[{self.scalars['float']()}, {self.scalars['float']()}]",
        }

    def chance(self, share):
        return self.random.random() < share

    def table(self, number):
        count = self.random.randint
        clusterable = list(self.scalars)
        key = [(f"p{n}", self.random.choice(KEY_TYPES)) for n in range(count(1, 2))]
        clustering = [
            (f"c{n}", self.random.choice(clusterable), self.random.choice(["ASC", "DESC"])) for n in range(count(0, 3))
        ]
        kinds = list(self.scalars)
        statics = [(f"s{n}", self.random.choice(kinds)) for n in range(count(0, 2))] if clustering else []
        regulars = [(f"v{n}", self.random.choice(kinds)) for n in range(count(1, 3))]
        if self.chance(0.6):
            regulars += COLLECTIONS
        if self.chance(0.6):
            regulars.append(("u", "point"))
        return Table(f"t{number}", key, clustering, statics, regulars)

    def attachments(self, table):
        """The statements that give a table indexes and a view."""
        keys = [(name, kind) for name, kind, _ in table.clustering] + table.partition_key * (len(table.partition_key) > 1)
        targets = [(n, k, None) for n, k in table.regulars + table.statics + keys if k in INDEXED_TYPES]
        if COLLECTIONS[0] in table.regulars:
            targets += [("lst", "int", "values"), ("st", "text", "values")]
            targets += [("mp", "int", "values"), ("mp", "text", "keys"), ("mp", "int", "entries")]
        is_attached = self.chance(0.5)
        table.indexes = [(*target, is_attached) for target in targets if self.chance(0.6)]
        texts = [
            f"CREATE INDEX ON {table.name} ({f'{part}({name})' if part else name})" + " USING 'sai'" * is_attached
            for name, _, part, _ in table.indexes
        ]
        firsts = [(n, k) for n, k in table.regulars if k in INDEXED_TYPES and k not in ("text", "ascii")]
        if firsts and not table.statics:
            first, kind = self.random.choice(firsts)
            key = [first] + [name for name, _ in table.partition_key] + [name for name, _, _ in table.clustering]
            table.views.append((f"{table.name}_view", first, kind))
            texts.append(
                f"CREATE MATERIALIZED VIEW {table.name}_view AS SELECT * FROM {table.name} WHERE "
                f"{' AND '.join(f'{name} IS NOT NULL' for name in key)} PRIMARY KEY ({', '.join(key)})")
        return texts

    def vector_table(self):
        similarity = self.random.choice(SIMILARITIES)
        return [
            "CREATE TABLE near (k int PRIMARY KEY, tag int, v vector<float, 3>)", "CREATE INDEX ON near (tag) USING 'sai'",
            f"CREATE INDEX ON near (v) USING 'sai' WITH OPTIONS = {{'similarity_function': '{similarity}'}}",
        ]

    # Values

    def value(self, kind):
        several = range(self.random.randint(0, 3))
        if kind == "list<int>":
            return "[" + ", ".join(self.scalars["int"]() for _ in several) + "]"
        if kind == "set<text>":
            return "{" + ", ".join(self.scalars["text"]() for _ in several) + "}"
        if kind == "map<text, int>":
            keys = sorted({self.scalars["text"]() for _ in several})
            return "{" + ", ".join(f"{key}: {self.scalars['int']()}" for key in keys) + "}"
        return self.scalars["frozen<point>" if kind == "point" else kind]()

    def fields(self, kinds):
        names = [name for name in kinds if self.chance(0.8)] or list(kinds)
        return "{" + ", ".join(f"{name}: {self.value(kinds[name])}" for name in names) + "}"

    def key_value(self, table, name, kind):
        """One of few values, so that statements meet."""
        place = (table.name, name)
        if place not in self.key_values:
            values = sorted({self.scalars[kind]() for _ in range(6)})
            if name.startswith("p") and len(table.partition_key) == 1:
                values = [value for value in values if value != "''"] or ["'k'"]
            # Cassandra 5.0.6 fails on an empty map in a descending clustering column.
            if kind == "frozen<map<text, int>>":
                values = [value for value in values if value != "{}"] or ["{'k': 0}"]
            self.key_values[place] = values[:4]
        return self.random.choice(self.key_values[place])

    def using(self, columns=""):
        self.timestamp += 1
        # Marquee puts a whole list with an older timestamp before appended elements, and Cassandra after them.
        back = self.random.randint(0, 20) if self.chance(0.25) and "lst" not in columns else 0
        return f"USING TIMESTAMP {self.timestamp - back}"

    # WHERE

    def partition(self, table):
        return " AND ".join(f"{n} = {self.key_value(table, n, k)}" for n, k in table.partition_key)

    def row(self, table):
        return "".join(f" AND {n} = {self.key_value(table, n, k)}" for n, k, _ in table.clustering)

    def slice(self, table):
        conditions = []
        count = self.random.randint(0, len(table.clustering))
        for name, kind, _ in table.clustering[:count]:
            if self.chance(0.8):
                conditions.append(f"{name} = {self.key_value(table, name, kind)}")
            else:
                values = ", ".join(self.key_value(table, name, kind) for _ in range(2))
                conditions.append(f"{name} IN ({values})")
        rest = table.clustering[count:]
        if rest and self.chance(0.6):
            bounded = rest[: self.random.randint(1, len(rest))]
            names = ", ".join(name for name, _, _ in bounded)
            for operators, share in ([">", ">="], 0.7), (["<", "<="], 0.5):
                if self.chance(share):
                    values = ", ".join(self.key_value(table, name, kind) for name, kind, _ in bounded)
                    conditions.append(f"({names}) {self.random.choice(operators)} ({values})")
        return "".join(f" AND {condition}" for condition in conditions)

    # Statements

    def write(self, table):
        draw = self.random.random()
        if draw < 0.45:
            return self.insert(table)
        if draw < 0.75:
            return self.update(table)
        if draw < 0.85:
            return f"DELETE FROM {table.name} {self.using()} WHERE {self.partition(table)}{self.slice(table)}"
        if draw < 0.95:
            name, kind = self.random.choice(table.regulars)
            if kind.startswith("map") and self.chance(0.5):
                name += f"[{self.scalars['text']()}]"
            elif kind == "point" and self.chance(0.5):
                name += self.random.choice([".x", ".y"])
            where = f"{self.partition(table)}{self.row(table)}"
            return f"DELETE {name} FROM {table.name} {self.using()} WHERE {where}"
        members = [self.insert(table) if self.chance(0.5) else self.update(table) for _ in range(2)]
        return f"BEGIN UNLOGGED BATCH {'; '.join(members)}; APPLY BATCH"

    def insert(self, table):
        values = [(n, self.key_value(table, n, k)) for n, k in table.partition_key]
        if table.statics and self.chance(0.15):
            values += [(n, self.value(k)) for n, k in table.statics]
        else:
            values += [(n, self.key_value(table, n, k)) for n, k, _ in table.clustering]
            for name, kind in table.regulars + table.statics:
                if self.chance(0.6):
                    values.append((name, "null" if self.chance(0.15) else self.value(kind)))
        names = ", ".join(name for name, _ in values)
        return f"INSERT INTO {table.name} ({names}) VALUES ({', '.join(v for _, v in values)}) {self.using(names)}"

    def update(self, table):
        if table.statics and self.chance(0.2):
            name, kind = self.random.choice(table.statics)
            return f"UPDATE {table.name} {self.using()} SET {name} = {self.value(kind)} WHERE {self.partition(table)}"
        name, kind = self.random.choice(table.regulars)
        changes = [f"{name} = {self.value(kind)}", f"{name} = null"]
        if kind == "set<text>":
            changes += [f"{name} = {name} {sign} {self.value(kind)}" for sign in "+-"]
        elif kind == "point":
            changes += [f"{name}.x = {self.value('int')}", f"{name}.y = {self.value('text')}, {name}.x = null"]
        elif kind == "list<int>":
            changes += [f"{name} = {name} + {self.value(kind)}", f"{name} = {self.value(kind)} + {name}"]
        elif kind == "map<text, int>":
            changes += [f"{name} = {name} + {self.value(kind)}", f"{name} = {name} - {self.value('set<text>')}"]
            changes.append(f"{name}[{self.scalars['text']()}] = {self.scalars['int']()}")
        where = f"{self.partition(table)}{self.row(table)}"
        return f"UPDATE {table.name} {self.using(name)} SET {self.random.choice(changes)} WHERE {where}"

    # Conditional statements

    def conditional(self, table):
        """One, or a batch on one partition. A batch names each row once: what a later member would find is not said."""
        partition = {name: self.key_value(table, name, kind) for name, kind in table.partition_key}
        if self.chance(0.85):
            return self.conditional_member(table, partition, self.row_of(table), 1)
        rows = {str(row): row for row in (self.row_of(table) for _ in range(3))}
        members = [self.conditional_member(table, partition, row, 0.6) for row in rows.values()]
        return f"BEGIN BATCH {'; '.join(members)}; APPLY BATCH"

    def row_of(self, table):
        return {name: self.key_value(table, name, kind) for name, kind, _ in table.clustering}

    def conditional_member(self, table, partition, row, share):
        is_conditional = self.chance(share)
        draw = self.random.random()
        name, kind = self.random.choice(table.regulars)
        where = " AND ".join(f"{name} = {value}" for name, value in {**partition, **row}.items())
        if draw < 0.4:
            values = {**partition, **row, name: self.value(kind)}
            text = f"INSERT INTO {table.name} ({', '.join(values)}) VALUES ({', '.join(values.values())})"
            return text + (" IF NOT EXISTS" if is_conditional else "")
        condition = f" IF {self.condition(table)}" if is_conditional else ""
        if draw < 0.5 and table.statics:
            name, kind = self.random.choice(table.statics)
            if is_conditional and self.chance(0.7):
                condition = f" IF {self.comparison(*self.random.choice(table.statics))}"
            elif is_conditional:
                condition = " IF EXISTS"
            where = " AND ".join(f"{name} = {value}" for name, value in partition.items())
            return f"UPDATE {table.name} SET {name} = {self.value(kind)} WHERE {where}{condition}"
        if draw < 0.8:
            return f"UPDATE {table.name} SET {name} = {self.value(kind)} WHERE {where}{condition}"
        return f"DELETE {self.random.choice(['', name + ' '])}FROM {table.name} WHERE {where}{condition}"

    def condition(self, table):
        if self.chance(0.25):
            return "EXISTS"
        tests = [self.comparison(*self.random.choice(table.regulars + table.statics)) for _ in range(2)]
        return " AND ".join(tests[: self.random.randint(1, 2)])

    def comparison(self, name, kind):
        operator = self.random.choice(["=", "=", "!=", "<", "<=", ">", ">="])
        if kind == "map<text, int>" and self.chance(0.5):
            name, kind = f"{name}[{self.scalars['text']()}]", "int"
        elif kind in ("point", "frozen<point>") and self.chance(0.6):
            name, kind = f"{name}.x", "int"
        elif kind == "list<int>" and self.chance(0.5):
            name, kind = f"{name}[{self.random.randint(0, 2)}]", "int"
        if self.chance(0.2):
            return f"{name} IN ({self.value(kind)}, {self.value(kind)})"
        if self.chance(0.3):
            return f"{name} {self.random.choice(['=', '!='])} null"
        value = self.value(kind)
        # Whether it says that nothing is less than {} goes by the order in which it happens to look at conditions.
        if kind in dict(COLLECTIONS).values() and len(value) == 2:
            operator = "="
        return f"{name} {operator} {value}"

    def selection(self, table):
        names = table.columns()
        plain = [(n, k) for n, k in table.statics + table.regulars if "<" not in k and k != "point"]
        times = ", ".join(f"writetime({name})" for name, _ in plain)
        # Cassandra 5.0.6 answers max(timeuuid) as a custom type of its own.
        folded = ", ".join(f"{f}({name})" for name, k in plain if k != "timeuuid" for f in ("max", "min", "count"))
        whole = []
        if COLLECTIONS[0] in table.regulars:
            text = self.scalars["text"]
            whole = ["writetime(lst), writetime(st), maxwritetime(mp)", f"writetime(mp[{text()}])",
                     # Apart: Cassandra 5.0.6 loses entries where one map is asked for both.
                     f"mp[{text()}], st[{text()}]", f"mp[{text()}..], st[..{text()}]",
                     "collection_count(lst), collection_max(st), map_keys(mp), map_values(mp), collection_sum(lst)"]
        numbers = [n for n, k in plain if k in ("int", "bigint", "varint", "decimal", "double", "smallint", "tinyint")]
        if numbers:
            one, other = (self.random.choice(numbers) for _ in range(2))
            whole.append(f"{one} {self.random.choice('+-*')} {other}, {one} / 3, -{one}")
        for name, kind in plain:
            if name in numbers or kind == "float":
                other = self.random.choice(["text", "int", "bigint", "smallint", "float", "double", "varint"])
                whole.append(f"CAST({name} AS decimal), CAST({name} AS {other}), ({kind}){name}")
        if plain:
            whole.append(", ".join(f"toJson({name})" for name, _ in table.statics + table.regulars))
        for name, kind in table.statics + table.regulars:
            whole += {
                "point": [f"{name}.x, {name}.y, writetime({name}.x)", f"maxwritetime({name})"],
                "frozen<shape>": [f"{name}.at.y, {name}.tags"],
                "text": [f"mask_inner({name}, 1, 0), mask_outer({name}, 1, null, '#'), mask_hash({name})"],
            }.get(kind, [f"mask_null({name}), mask_default({name})"] if kind in INDEXED_TYPES else [])
        some = ", ".join(self.random.sample(names, self.random.randint(1, len(names))))
        return self.random.choice(["*", "*", some, "JSON *", "count(*)", times or "*", folded or "*"] + whole)

    def read(self, table):
        draw = self.random.random()
        selection = self.selection(table)
        if table.indexes and self.chance(0.3):
            return f"SELECT {selection} FROM {table.name} WHERE {self.indexed(table)}"
        if table.views and self.chance(0.2):
            view, first, kind = table.views[0]
            where = f" WHERE {first} = {self.value(kind)}" if self.chance(0.6) else ""
            return f"SELECT {self.random.choice(['*', 'count(*)', 'JSON *'])} FROM {view}{where}{self.limits()}"
        if draw < 0.15:
            names = ", ".join(name for name, _ in table.partition_key + table.statics)
            if self.chance(0.4):
                key = [name for name, _ in table.partition_key]
                form = self.random.choice(["count({})", "max({})", "toJson({})", "CAST({} AS text)", None])
                names = ", ".join(map(form.format, key)) if form else f"token({', '.join(key)})"
            return f"SELECT DISTINCT {names} FROM {table.name}"
        if draw < 0.3:
            return f"SELECT {selection} FROM {table.name}{self.limits()}"
        if draw < 0.5:
            return f"SELECT {selection} FROM {table.name} WHERE {self.filter(table)} ALLOW FILTERING"
        isSingle = self.chance(0.7)
        if isSingle:
            where = self.partition(table)
        else:
            pairs = [(n, ", ".join(self.key_value(table, n, k) for _ in range(2))) for n, k in table.partition_key]
            where = " AND ".join(f"{name} IN ({values})" for name, values in pairs)
        text = f"SELECT {selection} FROM {table.name} WHERE {where}{self.slice(table)}"
        if table.clustering and isSingle and self.chance(0.4):
            turned = {"ASC": "DESC", "DESC": "ASC"} if self.chance(0.5) else {"ASC": "ASC", "DESC": "DESC"}
            ordered = table.clustering[: self.random.randint(1, len(table.clustering))]
            ordered += ordered[:1] * self.chance(0.2)
            text += " ORDER BY " + ", ".join(f"{name} {turned[direction]}" for name, _, direction in ordered)
        return text + self.limits()

    def indexed(self, table):
        conditions = {}
        for name, kind, part, is_attached in self.random.sample(table.indexes, min(len(table.indexes), self.random.randint(1, 2))):
            value = self.key_value(table, name, kind) if name[0] in "pc" else self.value(kind)
            operator = self.random.choice(["=", "=", ">", "<="]) if is_attached and kind in ("int", "bigint", "double", "date") else "="
            conditions[name] = {
                None: f"{name} {operator} {value}", "values": f"{name} CONTAINS {value}",
                "keys": f"{name} CONTAINS KEY {value}", "entries": f"{name}[{self.value('text')}] = {value}",
            }[part]
            if name[0] == "c" and operator == "=" and self.chance(0.3):
                conditions[name] = self.random.choice([f"({name}) = ({value})", f"({name}) IN (({value}))"])
        where = " AND ".join(conditions.values())
        if self.chance(0.15) and not any(name[0] == "p" for name in conditions):
            where += f" AND {self.partition(table)}"
        return where + (f" LIMIT {self.random.randint(1, 5)}" if self.chance(0.2) else "") + " ALLOW FILTERING" * self.chance(0.5)

    def counter(self):
        """Nothing is deleted: what Cassandra makes of a later increment is undefined."""
        def increment():
            name = self.random.choice("sab")
            where = f"p = {self.value('int')}" + (f" AND c = {self.value('int')}" if name != "s" else "")
            return f"UPDATE counts SET {name} = {name} {self.random.choice('+-')} {self.value('bigint')} WHERE {where}"

        return self.random.choice([
            increment(), increment(), f"BEGIN COUNTER BATCH {increment()}; {increment()}; {increment()}; APPLY BATCH",
            f"SELECT * FROM counts WHERE p = {self.value('int')}", "SELECT p, sum(a), max(b), count(s) FROM counts GROUP BY p",
            f"SELECT JSON * FROM counts WHERE a > {self.value('bigint')} ALLOW FILTERING",
        ])

    def vector(self):
        """Vectors have length 1, so all similarity functions give one order. Notes the keys that are `nearest`."""
        point = [self.random.gauss(0, 1) for _ in range(3)]
        point = [round(part / math.hypot(*point), 4) for part in point]
        if len(self.vectors) < 12:
            self.vectors.append((int(self.value("int")), point))
            return f"INSERT INTO near (k, tag, v) VALUES ({len(self.vectors)}, {self.vectors[-1][0]}, {point})"
        sign, tag = (self.random.choice(["=", ">"]), int(self.value("int"))) if self.chance(0.4) else (None, 0)
        limit = self.random.randint(1, 6)
        matching = [(math.dist(point, v), k) for k, (t, v) in enumerate(self.vectors, 1) if {None: True, "=": t == tag, ">": t > tag}[sign]]
        self.nearest = [key for _, key in sorted(matching)[:limit]]
        return f"SELECT k, tag, v FROM near{f' WHERE tag {sign} {tag}' if sign else ''} ORDER BY v ANN OF {point} LIMIT {limit}"

    def filter(self, table):
        name, kind = self.random.choice([column for column in table.regulars + table.statics if column[1] != "point"])
        text, number = self.scalars["text"](), self.scalars["int"]()
        if kind == "set<text>":
            condition = f"{name} CONTAINS {text}"
        elif kind == "list<int>":
            condition = f"{name} CONTAINS {number}"
        elif kind == "map<text, int>":
            tests = [f"{name} CONTAINS KEY {text}", f"{name} CONTAINS {number}", f"{name}[{text}] = {number}"]
            condition = self.random.choice(tests)
        else:
            condition = f"{name} {self.random.choice(['=', '>', '>=', '<', '<='])} {self.scalars[kind]()}"
        if table.clustering and self.chance(0.4):
            other, kind, _ = self.random.choice(table.clustering)
            operator = self.random.choice(["=", ">", "<="])
            condition += f" AND {other} {operator} {self.key_value(table, other, kind)}"
        return condition

    def limits(self):
        text = f" PER PARTITION LIMIT {self.random.randint(1, 3)}" if self.chance(0.25) else ""
        return text + (f" LIMIT {self.random.randint(1, 5)}" if self.chance(0.3) else "")


def connect(address):
    profile = ExecutionProfile(row_factory=tuple_factory, request_timeout=30)
    cluster = Cluster([address], execution_profiles={EXEC_PROFILE_DEFAULT: profile}, schema_metadata_enabled=False)
    return cluster, cluster.connect()


def answer(session, text, page):
    try:
        statement = SimpleStatement(text, fetch_size=page)
        result = session.execute(statement)
        if not result.column_names:
            return "done"
        kinds = [kind.cql_parameterized_type() for kind in result.column_types]
        pages = [result]
        while pages[-1].paging_state:
            pages.append(session.execute(statement, paging_state=pages[-1].paging_state))
        found = [row for one in pages for row in one.current_rows]
        # A computed decimal may have other zeros at its end.
        rows = [tuple(value.normalize() if isinstance(value, Decimal) else value for value in row) for row in found]
        return str(list(zip(result.column_names, kinds))), [str(row) for row in rows], [len(one.current_rows) for one in pages]
    except Exception as failure:  # Whatever a driver makes of it is the answer.
        words = re.search(r'code=(\w+) \[[^\]]*\] message="(.*)"', str(failure), re.S)
        return f"{words.group(1)} {words.group(2)}" if words else repr(failure)


def without_index(text):
    """The same query with ranges, which plain indexes and those of text cannot answer; None if that changes nothing."""
    scan = re.sub(r"\((c\d)\) (?:=|IN) \(+([^\s()]+)\)+", r"\1 = \2", text)
    scan = re.sub(r"\b([pcsv]\d) = ([^\s{\[(]+)", r"\1 >= \2 AND \1 <= \2", scan)
    return scan.removesuffix(" ALLOW FILTERING") + " ALLOW FILTERING" if scan != text else None


def explanation(generator, text, ours, theirs):
    """Why a difference is none of Marquee's; None if nothing explains it."""
    if isinstance(theirs, str) and theirs.startswith(("0000 ", "1300 ")):
        return "Cassandra failed with an internal error"
    if isinstance(ours, str) and isinstance(theirs, str) and ours[:5] == theirs[:5] == "2200 ":
        return "invalid on both sides, in other words"
    if isinstance(ours, str) or isinstance(theirs, str):
        return None
    if ours == (theirs[0].replace("to_json", "tojson"), *theirs[1:]):
        return "Cassandra names toJson as it was first spelled for that type"
    if "by_long" in text and ours[1] != theirs[1] == [row for row in ours[1] if len(row) < 65_535 or row in theirs[1]]:
        return "Cassandra drops a partition key of over 65,535 bytes when it flushes"
    if " ANN OF " in text and [int(row[1:].split(",")[0]) for row in ours[1]] == generator.nearest:
        return "Cassandra's vector search is approximate"
    is_refused = all(rows and rows[0].startswith("(False,") for _, rows, _ in (ours, theirs))
    if is_refused and re.match(r"UPDATE \w+ SET s\d .* IF ", text):
        return "a failed condition on statics shows another row"
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ours", required=True, help="a Marquee node's address")
    parser.add_argument("--theirs", required=True, help="a Cassandra node's address")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--statements", type=int, default=500)
    options = parser.parse_args()
    generator = Generator(options.seed)
    clusters, sessions = zip(*(connect(address) for address in (options.ours, options.theirs)))
    tables = [generator.table(number) for number in range(3)]
    keyspace = f"compare_{options.seed}"
    replication = "{'class': 'SimpleStrategy', 'replication_factor': 1}"
    schema = [*TYPES, *(table.create() for table in tables), COUNTERS, *generator.vector_table(), *corners.SCHEMA]
    schema += [text for table in tables for text in generator.attachments(table)]
    for session in sessions:
        session.execute(f"DROP KEYSPACE IF EXISTS {keyspace}")
        session.execute(f"CREATE KEYSPACE {keyspace} WITH replication = {replication}")
        session.set_keyspace(keyspace)
        for text in schema:
            session.execute(text)
    # Cassandra builds even an empty index in the background.
    time.sleep(2)
    differences = 0
    explained = Counter()
    for number in range(options.statements):
        table = generator.random.choice(tables)
        write = generator.conditional if table is tables[-1] else generator.write
        text = write(table) if generator.chance(0.5) else generator.read(table)
        # A conditional write's time is its decision's.
        while table is tables[-1] and "writetime" in text:
            text = generator.read(table)
        page = generator.random.choice([1, 2, 3, 5000])
        if generator.chance(0.1):
            text, page = (generator.counter(), page) if generator.chance(0.6) else (generator.vector(), 5000)
        elif generator.chance(0.1):
            text = generator.random.choice([corners.key_statement, corners.mapper_statement])(generator.random)
        ours, theirs = (answer(session, text, page) for session in sessions)
        if ours != theirs:
            reason = explanation(generator, text, ours, theirs)
            have_other_rows = not isinstance(ours, str) and ours[:2] != theirs[:2] and text.startswith("SELECT")
            if not reason and have_other_rows and answer(sessions[1], text, 5000)[:2] == ours[:2]:
                reason = "Cassandra's answer depends on the page size"
            scan = have_other_rows and not isinstance(theirs, str) and table.indexes and without_index(text)
            if not reason and scan and answer(sessions[1], scan, 5000)[:2] == ours[:2]:
                reason = "Cassandra's index disagrees with its own scan"
            explained[reason] += bool(reason)
            differences += not reason
            shown = f"{number}: {text}   (pages of {page}; {reason or 'NOT EXPLAINED'})\n  ours:   {ours}\n  theirs: {theirs}"
            print(re.sub("x{100,}", lambda found: f"<{len(found[0])} letters>", shown))
    for session in sessions:
        session.execute(f"DROP KEYSPACE {keyspace}")
    for cluster in clusters:
        cluster.shutdown()
    print(f"seed {options.seed}: {options.statements} statements, {differences} answered differently",
          *(f"{count} {reason}" for reason, count in explained.items() if reason), sep="; ")
    sys.exit(1 if differences else 0)


if __name__ == "__main__":
    main()
