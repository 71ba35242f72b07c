"""The tables and statements of `Tools/bench --peers --shapes`."""

from dataclasses import dataclass

SCHEMA = [
    "CREATE KEYSPACE shapes WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
    "CREATE TABLE shapes.points (k bigint PRIMARY KEY, v blob)",
    "CREATE TABLE shapes.writes (k bigint PRIMARY KEY, v blob)",
    "CREATE TABLE shapes.large (k bigint PRIMARY KEY, v blob)",
    "CREATE TABLE shapes.readings (k bigint, c bigint, n bigint, x double, d decimal, v text, PRIMARY KEY (k, c))",
    "CREATE TABLE shapes.events (k bigint, c bigint, s text STATIC, v text, PRIMARY KEY (k, c))",
    f"CREATE TABLE shapes.wide (k bigint PRIMARY KEY, {', '.join(f'c{n} bigint' for n in range(50))})",
    "CREATE TABLE shapes.bags (k bigint PRIMARY KEY, m map<text, text>, s set<text>, l list<text>)",
    "CREATE TABLE shapes.maps (k bigint PRIMARY KEY, m map<text, text>)",
    "CREATE TYPE shapes.place (name text, tags set<text>)",
    "CREATE TABLE shapes.nested (k bigint PRIMARY KEY, places frozen<list<place>>)",
    "CREATE TABLE shapes.documents (k bigint PRIMARY KEY, n bigint, x double, v text, l list<text>)",
    "CREATE TABLE shapes.counts (k bigint PRIMARY KEY, total counter)",
    "CREATE TABLE shapes.orders (k bigint PRIMARY KEY, shop bigint, customer bigint, v text)",
    "CREATE INDEX ON shapes.orders (shop) USING 'sai'",
    "CREATE INDEX ON shapes.orders (customer) USING 'sai'",
    "CREATE TABLE shapes.sales (shop bigint, id bigint, customer bigint, v blob, PRIMARY KEY (shop, id))",
    "CREATE INDEX ON shapes.sales (customer) USING 'sai'",
    "CREATE TABLE shapes.users (k bigint PRIMARY KEY, team bigint, v text)",
    "CREATE MATERIALIZED VIEW shapes.members AS SELECT * FROM shapes.users WHERE team IS NOT NULL AND k IS NOT NULL"
    " PRIMARY KEY (team, k)",
]


@dataclass(frozen=True)
class Shape:
    name: str
    statement: str
    # Its bound values in Rune, where `i` counts the operations and `r` is a random number.
    values: str = ""
    operations: int = 20_000
    # Of our CPU over Cassandra's.
    limit: float = 0.5
    # Each operation runs it after the statement, with the same values.
    then: str = ""


def texts(count: int) -> str:
    return "[" + ", ".join(f'"item {n:03}"' for n in range(count)) + "]"


def entries(count: int) -> str:
    return "#{" + ", ".join(f'key{n:03}: "some text"' for n in range(count)) + "}"


def insert(table: str, columns: str, suffix: str = "") -> str:
    return f"INSERT INTO shapes.{table} ({columns}) VALUES ({', '.join('?' for _ in columns.split(','))}){suffix}"


TEXT = '"a few words of text"'
BLOB = "latte::blob(i, 100)"
WIDE = insert("wide", ", ".join(["k", *(f"c{n}" for n in range(50))]))
BAGS = f"{entries(30)}, {texts(30)}, {texts(30)}"
PLACES = "[" + ", ".join([f"#{{name: {TEXT}, tags: {texts(4)}}}"] * 4) + "]"
DOCUMENT = r"""`{"k": ${r % 10000}, "n": 7, "x": 0.142857, "v": "a few words of text", "l": ["a", "b", "c"]}`"""
READING = "INSERT INTO shapes.readings (k, c, n, x, d, v) VALUES (?, ?, ?, ?, 19.99, ?)"
EVENT = "INSERT INTO shapes.events (k, c, v) VALUES (?, {}, 'a few words of text')"
TEN_KEYS = ", ".join(f"(r / 2 + {7919 * n}) % 100000" for n in range(10))
READINGS = "FROM shapes.readings WHERE k = ?"

FILLS = [
    Shape("points", insert("points", "k, v"), f"i, {BLOB}", 100_000),
    Shape("large", insert("large", "k, v"), "i, latte::blob(i, 100000)", 200),
    Shape("readings", READING, f"i / 5000, i % 5000, i % 997, i as f64 / 7.0, {TEXT}", 60_000),
    Shape("events", insert("events", "k, c, s, v"), f"i / 20, i % 20, {TEXT}, {TEXT}"),
    Shape("wide", WIDE, "i" + ", i" * 50, 5000),
    Shape("bags", insert("bags", "k, m, s, l"), f"i, {BAGS}", 2000),
    Shape("maps", insert("maps", "k, m"), f"i, {entries(200)}", 200),
    Shape("nested", insert("nested", "k, places"), f"i, {PLACES}", 5000),
    Shape("orders", insert("orders", "k, shop, customer, v"), f"i, i % 2, i, {TEXT}", 60_000),
    Shape("sales", insert("sales", "shop, id, customer, v"), "0, i, i, latte::blob(i, 200)", 50_000),
    Shape("users", insert("users", "k, team, v"), f"i, i / 100, {TEXT}"),
]

READS = [
    Shape("a row by its key", "SELECT * FROM shapes.points WHERE k = ?", "r % 100000"),
    Shape("a missing row", "SELECT * FROM shapes.points WHERE k = ?", "100000 + r % 100000"),
    Shape("ten rows by IN", f"SELECT * FROM shapes.points WHERE k IN ({'?, ' * 9}?)", TEN_KEYS, 5000),
    Shape("a row's TTL and write time", "SELECT TTL(v), WRITETIME(v) FROM shapes.points WHERE k = ?", "r % 100000"),
    Shape("reading 100 kB", "SELECT * FROM shapes.large WHERE k = ?", "r % 200", 3000),
    Shape("50 columns", "SELECT * FROM shapes.wide WHERE k = ?", "r % 5000"),
    Shape("one of 50 columns", "SELECT c25 FROM shapes.wide WHERE k = ?", "r % 5000"),
    Shape("a clustered row", f"SELECT * {READINGS} AND c = ?", "r % 12, r % 5000"),
    Shape("a slice of 50 rows", f"SELECT * {READINGS} AND c >= ? LIMIT 50", "r % 12, r % 4900", 5000),
    Shape(
        "50 rows backwards", f"SELECT * {READINGS} AND c < ? ORDER BY c DESC LIMIT 50", "r % 12, 50 + r % 4900", 5000
    ),
    Shape("a partition of 5,000 rows", f"SELECT * {READINGS}", "r % 12", 200),
    Shape("20 rows with a static column", "SELECT * FROM shapes.events WHERE k = ?", "r % 1000", 10_000),
    Shape("counting 5,000 rows", f"SELECT count(*) {READINGS}", "r % 12", 300),
    Shape("filtering 5,000 rows", f"SELECT c {READINGS} AND n = 500 ALLOW FILTERING", "r % 12", 300),
    Shape("a sum and a mean of 5,000 rows", f"SELECT sum(n), avg(x) {READINGS}", "r % 12", 300),
    Shape("a sum of 5,000 decimals", f"SELECT sum(d) {READINGS}", "r % 12", 300),
    Shape("GROUP BY over 60,000 rows", "SELECT k, max(n) FROM shapes.readings GROUP BY k", "", 24),
    Shape("functions of 100 rows", f"SELECT CAST(n AS text), n + c, token(k) {READINGS} LIMIT 100", "r % 12", 3000),
    Shape("a token range of 100 rows", "SELECT * FROM shapes.points WHERE token(k) > ? LIMIT 100", "r / 2", 2000),
    Shape("DISTINCT, 100 keys", "SELECT DISTINCT k FROM shapes.events LIMIT 100", "", 1000),
    Shape("PER PARTITION LIMIT", "SELECT * FROM shapes.events PER PARTITION LIMIT 2 LIMIT 100", "", 1000),
    Shape("SELECT JSON, one row", f"SELECT JSON * {READINGS} AND c = ?", "r % 12, r % 5000"),
    Shape("SELECT JSON, 100 rows", f"SELECT JSON * {READINGS} LIMIT 100", "r % 12", 2000),
    Shape("reading a map, a set and a list", "SELECT * FROM shapes.bags WHERE k = ?", "r % 2000", 10_000),
    Shape("one entry of a map of 200", "SELECT m['key100'] FROM shapes.maps WHERE k = ?", "r % 200", 5000),
    Shape("reading a nested type", "SELECT * FROM shapes.nested WHERE k = ?", "r % 5000"),
    Shape("a row by an index", "SELECT * FROM shapes.orders WHERE customer = ?", "r % 60000", 10_000),
    Shape("two indexes", "SELECT k FROM shapes.orders WHERE shop = 0 AND customer = ?", "r % 30000 * 2", 5000),
    Shape(
        "a narrow index range", "SELECT k FROM shapes.orders WHERE customer >= ? AND customer < ?", "i, i + 10", 3000
    ),
    Shape(
        "a wide index range's first rows", "SELECT k FROM shapes.orders WHERE customer >= 30000 LIMIT 10", "", 500, 1
    ),
    Shape(
        "a wide index range that begins late in a partition",
        "SELECT id FROM shapes.sales WHERE shop = 0 AND customer >= 30000 LIMIT 10",
        operations=500,
        limit=1,
    ),
    Shape("one row of a view", "SELECT * FROM shapes.members WHERE team = ? LIMIT 1", "r % 200", limit=1),
    Shape("100 rows of a view", "SELECT * FROM shapes.members WHERE team = ?", "r % 200", 2000, 1),
]

WRITES = [
    Shape("an insert", insert("writes", "k, v"), f"r % 100000, {BLOB}"),
    Shape("an insert with a TTL", insert("writes", "k, v", " USING TTL 3600"), f"r % 100000, {BLOB}"),
    Shape("an update", "UPDATE shapes.writes SET v = ? WHERE k = ?", f"{BLOB}, r % 100000"),
    Shape("a deletion", "DELETE FROM shapes.writes WHERE k = ?", "r % 100000"),
    Shape("a range's deletion", "DELETE FROM shapes.events WHERE k = ? AND c < 10", "1000 + r % 100000"),
    Shape("a conditional insert", insert("writes", "k, v", " IF NOT EXISTS"), f"r, {BLOB}", 3000),
    Shape("a counter's increment", "UPDATE shapes.counts SET total = total + 1 WHERE k = ?", "r % 100000", 10_000),
    Shape("writing 50 columns", WIDE, "r % 5000" + ", i" * 50, 10_000),
    Shape("writing 100 kB", insert("large", "k, v"), "r % 200, latte::blob(i, 100000)", 1500),
    Shape("writing a map, a set and a list", insert("bags", "k, m, s, l"), f"r % 2000, {BAGS}", 5000),
    Shape("appending to a list", "UPDATE shapes.bags SET l = l + ? WHERE k = ?", f"[{TEXT}], 2000 + r % 100000"),
    Shape(
        "setting a map's entry and reading it",
        "UPDATE shapes.maps SET m['key100'] = 'other text' WHERE k = ?",
        "r % 200",
        3000,
        then="SELECT m['key100'] FROM shapes.maps WHERE k = ?",
    ),
    Shape("writing a nested type", insert("nested", "k, places"), f"r % 5000, {PLACES}"),
    Shape("INSERT JSON", "INSERT INTO shapes.documents JSON ?", DOCUMENT, 10_000),
    Shape(
        "a batch of 30 rows of one partition",
        f"BEGIN UNLOGGED BATCH {' '.join(map(EVENT.format, range(30)))} APPLY BATCH",
        "1000 + r % 100000, " * 30,
        5000,
    ),
    Shape(
        "a logged batch of three partitions",
        f"BEGIN BATCH {' '.join(map(EVENT.format, range(3)))} APPLY BATCH",
        "1000 + r % 99991, 1000 + r % 99989, 1000 + r % 99971",
        5000,
    ),
    Shape("an insert with two indexes", insert("orders", "k, shop, customer, v"), f"r, 2, -i, {TEXT}", 10_000),
    Shape("an insert with a view", insert("users", "k, team, v"), f"r, 1000 + i % 1000, {TEXT}", 10_000),
]
SHAPES = READS + WRITES
