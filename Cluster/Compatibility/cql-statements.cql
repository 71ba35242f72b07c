-- One statement a line. cql_statements.py compares the answers with those of Cassandra 5.0.6.

-- User-defined types
CREATE TYPE address (street text, zip int)
CREATE TYPE address (a int)
CREATE TYPE IF NOT EXISTS address (a int)
CREATE TYPE nope.t (a int)
CREATE TYPE twice (a int, a text)
CREATE TYPE counting (a counter)
CREATE TYPE loose (a address)
CREATE TYPE loose (a list<address>)
CREATE TYPE selfish (a frozen<selfish>)
CREATE TYPE text (a int)
CREATE TYPE person (name text, home frozen<address>, tags set<text>, "Odd" tuple<int, address>)
CREATE TYPE "Point" (x int, y int,)
CREATE TYPE span (d duration)
CREATE TABLE u (k int PRIMARY KEY, a address, f frozen<address>, p frozen<person>, s set<frozen<address>>, m map<frozen<address>, int>, l frozen<list<address>>, d span)
CREATE TABLE bad (k address PRIMARY KEY)
CREATE TABLE bad (k int PRIMARY KEY, p person)
CREATE TABLE bad (k int PRIMARY KEY, p list<address>)
CREATE TABLE bad (k int PRIMARY KEY, p frozen<system.address>)
CREATE TABLE bad (k int PRIMARY KEY, p frozen<nope>)
CREATE TABLE bad (k frozen<span> PRIMARY KEY)
ALTER TABLE u ADD q person
CREATE TABLE uk (k frozen<"Point">, c frozen<address>, v int, PRIMARY KEY (k, c))
INSERT INTO u (k, a, f, p) VALUES (1, {street: 'a', zip: 1}, {zip: 2}, {name: 'n', home: {street: 'h'}, tags: {'y', 'x'}, "Odd": (1, {zip: 3})}) USING TIMESTAMP 10
INSERT INTO u (k, s, m, l) VALUES (2, {{street: 'b'}, {street: 'a', zip: 2}}, {{zip: 1}: 1}, [{zip: 5}]) USING TIMESTAMP 10
INSERT INTO u (k, a) VALUES (3, {nope: 1})
INSERT INTO u (k, a) VALUES (3, {zip: 'x'})
INSERT INTO u (k, a) VALUES (3, 1)
INSERT INTO u (k, a) VALUES (3, {1: 2})
INSERT INTO u (k, a, f) VALUES (4, {zip: null}, {zip: null}) USING TIMESTAMP 10
SELECT * FROM u WHERE k IN (1, 2, 4)
SELECT JSON * FROM u WHERE k IN (1, 2, 4)
SELECT a.street, f.zip, p.home.street, p.tags, p."Odd" FROM u WHERE k = 1
SELECT a.nope FROM u
SELECT k.nope FROM u
UPDATE u USING TIMESTAMP 20 SET a.zip = 9 WHERE k = 1
SELECT a, writetime(a), maxwritetime(a), writetime(a.zip), ttl(a.zip), writetime(f), writetime(f.zip), writetime(f.street) FROM u WHERE k = 1
DELETE a.street FROM u USING TIMESTAMP 21 WHERE k = 1
SELECT a, maxwritetime(a), writetime(a.street) FROM u WHERE k = 1
UPDATE u SET f.zip = 9 WHERE k = 1
UPDATE u SET a.nope = 9 WHERE k = 1
UPDATE u SET a = a + {zip: 1} WHERE k = 1
UPDATE u SET f = f + {zip: 1} WHERE k = 1
UPDATE u SET a = a - {zip: 1} WHERE k = 1
UPDATE u SET a['zip'] = 1 WHERE k = 1
UPDATE u SET a = {zip: 1}, a.zip = 2 WHERE k = 1
DELETE f.zip FROM u WHERE k = 1
DELETE a.nope FROM u WHERE k = 1
SELECT k FROM u WHERE f = {zip: 2} ALLOW FILTERING
SELECT k FROM u WHERE a = {zip: 9} ALLOW FILTERING
SELECT k FROM u WHERE s CONTAINS {street: 'b'} ALLOW FILTERING
UPDATE u SET a.street = 'c' WHERE k = 1 IF a.zip = 8
UPDATE u SET a.street = 'c' WHERE k = 1 IF a.zip = 9 AND f.zip > 1 AND f.street = null
UPDATE u SET a.street = 'd' WHERE k = 1 IF a = {street: 'c', zip: 9}
UPDATE u SET a.street = 'e' WHERE k = 1 IF a.zip IN (1, 2)
UPDATE u SET a.street = 'e' WHERE k = 1 IF a.nope = 1
UPDATE u SET a.street = 'e' WHERE k = 1 IF d > {d: 1h}
UPDATE u SET a.street = 'e' WHERE k = 2 IF a = null
INSERT INTO u JSON '{"k": 5, "a": {"zip": 1}, "p": {"name": "j", "\"Odd\"": [1, {"street": "o"}]}, "m": {"{\"zip\": 3}": 3}}'
INSERT INTO u JSON '{"k": 6, "a": {"nope": 1}}'
SELECT * FROM u WHERE k = 5
INSERT INTO uk (k, c, v) VALUES ({x: 1}, {street: 'b'}, 1)
INSERT INTO uk (k, c, v) VALUES ({x: 1}, {street: 'a', zip: 2}, 2)
INSERT INTO uk (k, c, v) VALUES ({x: 1}, {zip: 2}, 3)
ALTER TYPE address ADD city text
ALTER TYPE address ADD city text
ALTER TYPE address ADD IF NOT EXISTS city text
ALTER TYPE address ADD c counter
ALTER TYPE address ADD owner frozen<person>
ALTER TYPE address ADD p "Point"
ALTER TYPE address ADD more list<int>
ALTER TYPE "Point" ADD z int
ALTER TYPE nope ADD z int
ALTER TYPE IF EXISTS nope ADD z int
ALTER TYPE address ALTER zip TYPE varint
ALTER TYPE address RENAME nope TO x
ALTER TYPE address RENAME IF EXISTS nope TO x
ALTER TYPE address RENAME zip TO city
ALTER TYPE address RENAME zip TO code AND street TO road
INSERT INTO uk (k, c, v) VALUES ({x: 1}, {road: 'b'}, 4)
INSERT INTO uk (k, c, v) VALUES ({x: 1}, {road: 'b', city: 'c'}, 5)
SELECT token(k), k, c, v FROM uk
SELECT v FROM uk WHERE k = {x: 1} AND c > {road: 'a', code: 2}
UPDATE u SET s = s + {{road: 'a', code: 2}}, m[{code: 1}] = 7 WHERE k = 2
UPDATE u SET s = s - {{road: 'b'}} WHERE k = 2
SELECT s, m, m[{code: 1}], l FROM u WHERE k = 2
SELECT k FROM u WHERE l CONTAINS {code: 5} ALLOW FILTERING
SELECT p FROM u WHERE k = 1
ALTER TABLE u DROP a
ALTER TABLE u DROP f
DROP TYPE address
DROP TYPE "Point"
DROP TYPE nope
DROP TYPE IF EXISTS nope
SELECT * FROM system_schema.types WHERE keyspace_name = 'features'
SELECT column_name, type FROM system_schema.columns WHERE keyspace_name = 'features' AND table_name = 'u'
SELECT column_name, type FROM system_schema.dropped_columns WHERE keyspace_name = 'features' AND table_name = 'u'
DESCRIBE TYPES
DESCRIBE TYPE person
DESCRIBE TYPE nope
DROP TABLE uk
DROP TYPE "Point"

-- Counters
CREATE TABLE n (p int, c int, a counter, b counter, s counter static, PRIMARY KEY (p, c))
CREATE TABLE plain (k int PRIMARY KEY, v int)
UPDATE n SET a = a + 2, b = b - 3, s = s + 1 WHERE p = 1 AND c = 1
UPDATE n SET a += 5, a = a + 1 WHERE p IN (1, 2) AND c IN (1, 2)
UPDATE n SET s -= 10 WHERE p = 3
UPDATE n SET a = a -1 WHERE p = 1 AND c = 2
UPDATE n SET b = b + 9223372036854775807 WHERE p = 2 AND c = 2
UPDATE n SET b = b + 1 WHERE p = 2 AND c = 2
SELECT * FROM n
SELECT sum(a), max(a), cast(sum(a) AS text), ttl(a) FROM n WHERE p = 1
SELECT p, c FROM n WHERE a > 6 ALLOW FILTERING
INSERT INTO n (p, c, a) VALUES (1, 1, 1)
UPDATE n SET a = 1 WHERE p = 1 AND c = 1
UPDATE n SET a = 1 + a WHERE p = 1 AND c = 1
UPDATE n SET a = a + null WHERE p = 1 AND c = 1
UPDATE n SET a = a + 'x' WHERE p = 1 AND c = 1
UPDATE n SET a = a - -9223372036854775808 WHERE p = 1 AND c = 1
UPDATE n USING TTL 5 SET a = a + 1 WHERE p = 1 AND c = 1
UPDATE n USING TIMESTAMP 5 SET a = a + 1 WHERE p = 1 AND c = 1
DELETE FROM n USING TIMESTAMP 5 WHERE p = 1
UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1 IF a = 1
DELETE FROM n WHERE p = 1 AND c = 1 IF EXISTS
BEGIN COUNTER BATCH UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; UPDATE n SET b = b + 1 WHERE p = 4 AND c = 1; APPLY BATCH
BEGIN UNLOGGED BATCH UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; APPLY BATCH
BEGIN BATCH UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; APPLY BATCH
BEGIN COUNTER BATCH UPDATE plain SET v = 1 WHERE k = 1; APPLY BATCH
BEGIN UNLOGGED BATCH UPDATE plain SET v = 1 WHERE k = 1; UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; APPLY BATCH
BEGIN COUNTER BATCH USING TIMESTAMP 5 UPDATE n SET a = a + 1 WHERE p = 1 AND c = 1; APPLY BATCH
BEGIN COUNTER BATCH APPLY BATCH
DELETE b FROM n WHERE p = 1 AND c = 1
DELETE FROM n WHERE p = 2 AND c > 1
DELETE FROM n WHERE p = 4
SELECT * FROM n
ALTER TABLE n ADD d counter
ALTER TABLE n ADD e int
ALTER TABLE plain ADD d counter
SELECT flags FROM system_schema.tables WHERE keyspace_name = 'features' AND table_name = 'n'

-- Indexes
CREATE TYPE point (x int)
CREATE TABLE i (p int, q int, c int, d int, st int static, v int, w text, l list<int>, s set<text>, m map<text, int>, f frozen<list<int>>, du duration, a point, PRIMARY KEY ((p, q), c, d))
INSERT INTO i (p, q, c, d, st, v, w, l, s, m, f) VALUES (1, 1, 1, 1, 5, 1, 'Abc', [1, 2], {'a'}, {'a': 1, 'b': 2}, [1])
INSERT INTO i (p, q, c, d, v, w, l, s, m, f) VALUES (1, 1, 1, 2, 2, 'abc', [2], {'a', 'b'}, {'a': 2}, [1, 2])
INSERT INTO i (p, q, c, d, st, v, w) VALUES (2, 1, 2, 1, 6, 1, 'Émile')
INSERT INTO i (p, q, st) VALUES (3, 2, 5)
CREATE INDEX ON i (v)
CREATE INDEX ON i (v)
CREATE INDEX IF NOT EXISTS ON i (v)
CREATE INDEX other ON i (v)
CREATE INDEX i_v_idx ON i (w)
CREATE INDEX IF NOT EXISTS i_v_idx ON i (w)
CREATE INDEX ON i (nope)
CREATE INDEX ON nope (v)
CREATE INDEX ON nope.i (v)
CREATE INDEX ON i (v, w)
CREATE INDEX ON i ()
CREATE INDEX ON i (du)
CREATE INDEX ON i (a)
CREATE INDEX ON i (f)
CREATE INDEX ON i (FULL(w))
CREATE INDEX ON i (KEYS(w))
CREATE INDEX ON i (KEYS(l))
CREATE INDEX ON i (ENTRIES(s))
CREATE INDEX ON i (KEYS(f))
CREATE INDEX ON plain (k)
CREATE INDEX ON n (a)
CREATE INDEX "bad name" ON i (w)
CREATE INDEX ON i (w) WITH OPTIONS = {'a': 'b'}
CREATE CUSTOM INDEX ON i (w)
CREATE CUSTOM INDEX ON i (w) USING 'com.example.Nope'
CREATE INDEX ON i (w) USING 'sai' WITH OPTIONS = {'a': 'b'}
CREATE INDEX ON i (w) USING 'sai' WITH OPTIONS = {'case_sensitive': 'maybe'}
CREATE INDEX ON i (c) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}
CREATE INDEX ON i (c) USING 'sai' WITH OPTIONS = {'similarity_function': 'cosine'}
CREATE INDEX ON i (v, w) USING 'sai'
CREATE INDEX ON i (w) USING 'sai' WITH nope = {'a': 'b'}
CREATE INDEX ON i (st)
CREATE INDEX ON i (q)
CREATE INDEX ON i (d)
CREATE INDEX ON i (l)
CREATE INDEX ON i (VALUES(s))
CREATE INDEX m_keys ON i (KEYS(m))
CREATE INDEX ON i (m)
CREATE INDEX ON i (ENTRIES(m))
CREATE INDEX ON i (FULL(f)) USING 'legacy_local_table'
SELECT p, c, d FROM i WHERE v = 1
SELECT p, c, d FROM i WHERE v > 1
SELECT p, c, d FROM i WHERE v > 1 ALLOW FILTERING
SELECT p, c, d FROM i WHERE v IN (1, 2)
SELECT p, c, d FROM i WHERE v = null
SELECT p, c, d FROM i WHERE v = 1 AND w = 'Abc'
SELECT p, c, d FROM i WHERE v = 1 AND d = 1
SELECT p, c, d FROM i WHERE v = 1 AND c = 1
SELECT p, c, d FROM i WHERE v = 1 AND c = 1 ALLOW FILTERING
SELECT p, c, d FROM i WHERE v = 1 AND p = 1
SELECT p, c, d FROM i WHERE v = 1 AND p = 1 AND q = 1
SELECT p, c, d FROM i WHERE v = 1 AND p = 1 AND q = 1 AND c = 1
SELECT p, c, d FROM i WHERE v = 1 AND p IN (1, 2) AND q = 1
SELECT p, c, d FROM i WHERE v = 1 AND p = 1 AND q = 1 ORDER BY c DESC
SELECT p, c, d FROM i WHERE v = 1 AND token(p, q) > 0
SELECT p, c, d FROM i WHERE st = 5
SELECT DISTINCT p, q FROM i WHERE st = 5
SELECT DISTINCT p, q FROM i WHERE v = 1
SELECT p, c, d FROM i WHERE q = 1
SELECT p, c, d FROM i WHERE q = 2
SELECT p, c, d FROM i WHERE d = 1
SELECT p, c, d FROM i WHERE d = 1 AND p = 1 AND q = 1
SELECT p, c, d FROM i WHERE d > 1
SELECT p, c, d FROM i WHERE l CONTAINS 2
SELECT p, c, d FROM i WHERE l CONTAINS 2 AND l CONTAINS 1
SELECT p, c, d FROM i WHERE s CONTAINS 'b'
SELECT p, c, d FROM i WHERE m CONTAINS KEY 'b'
SELECT p, c, d FROM i WHERE m CONTAINS 2
SELECT p, c, d FROM i WHERE m['a'] = 2
SELECT p, c, d FROM i WHERE f = [1, 2]
SELECT p, c, d FROM i WHERE f CONTAINS 1
SELECT count(*) FROM i WHERE v = 1
SELECT * FROM system_schema.indexes WHERE keyspace_name = 'features' AND table_name = 'i'
DESCRIBE INDEX m_keys
DESCRIBE i_f_idx
DESCRIBE INDEX nope
ALTER TABLE i DROP v
ALTER TABLE i RENAME d TO e
DROP INDEX nope
DROP INDEX IF EXISTS nope
DROP INDEX i_v_idx
DROP INDEX i_d_idx
DROP INDEX i_l_idx
SELECT p, c, d FROM i WHERE v = 1
CREATE INDEX ON i (v) USING 'sai'
CREATE CUSTOM INDEX ON i (v) USING 'StorageAttachedIndex'
CREATE CUSTOM INDEX ON i (c) USING 'StorageAttachedIndex'
CREATE CUSTOM INDEX ON i (l) USING 'org.apache.cassandra.index.sai.StorageAttachedIndex'
CREATE INDEX ON i (w) USING 'SAI' WITH OPTIONS = {'case_sensitive': 'false', 'normalize': 'true', 'ascii': 'true'}
SELECT p, c, d FROM i WHERE v >= 1 AND v < 2
SELECT p, c, d FROM i WHERE v = 1 AND c = 2
SELECT p, c, d FROM i WHERE c > 1
SELECT p, c, d FROM i WHERE v = 1 AND st = 5
SELECT p, c, d FROM i WHERE v IN (1, 2)
SELECT p, c, d FROM i WHERE v IN (1, 2) ALLOW FILTERING
SELECT p, c, d FROM i WHERE l CONTAINS 2 AND l CONTAINS 1
SELECT p, c, d FROM i WHERE w = 'ABC'
SELECT p, c, d FROM i WHERE w = 'emile'
SELECT p, c, d FROM i WHERE w = 'ABC' AND p = 1 AND q = 1
SELECT p, c, d FROM i WHERE w > 'a'
SELECT p, c, d FROM i WHERE w LIKE 'a%'
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'features' AND table_name = 'i' AND index_name IN ('i_v_idx', 'i_c_idx', 'i_w_idx', 'i_l_idx')
DESCRIBE INDEX i_w_idx
DESCRIBE INDEX i_l_idx
CREATE TABLE sasi (k int PRIMARY KEY, a text, b text, n int)
CREATE CUSTOM INDEX ON sasi (a) USING 'org.apache.cassandra.index.sasi.SASIIndex'
CREATE CUSTOM INDEX ON sasi (b) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'CONTAINS', 'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.NonTokenizingAnalyzer', 'case_sensitive': 'false'}
CREATE CUSTOM INDEX ON sasi (n) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'SPARSE'}
INSERT INTO sasi (k, a, b, n) VALUES (1, 'apple', 'Pineapple', 1)
INSERT INTO sasi (k, a, b, n) VALUES (2, 'apricot', 'Plum', 2)
SELECT k FROM sasi WHERE a LIKE 'app%'
SELECT k FROM sasi WHERE a LIKE 'apple'
SELECT k FROM sasi WHERE a = 'apple'
SELECT k FROM sasi WHERE a LIKE '%ple'
SELECT k FROM sasi WHERE a LIKE '%'
SELECT k FROM sasi WHERE b LIKE '%APP%'
SELECT k FROM sasi WHERE b LIKE '%um'
SELECT k FROM sasi WHERE b LIKE 'p%'
SELECT k FROM sasi WHERE n > 1
SELECT k FROM sasi WHERE n > 1 AND a LIKE 'a%'

-- Vector search
CREATE TABLE vv (k int PRIMARY KEY, tag int, other int, c vector<float, 2>, e vector<float, 2>, d vector<float, 2>, i vector<int, 2>)
SELECT k FROM vv ORDER BY c ANN OF [1.0, 2.0] LIMIT 1
CREATE INDEX ON vv (c) USING 'sai'
CREATE INDEX ON vv (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
CREATE INDEX ON vv (d) USING 'sai' WITH OPTIONS = {'similarity_function': 'nope'}
CREATE INDEX ON vv (d) USING 'sai' WITH OPTIONS = {'similarity_function': 'DOT_PRODUCT'}
CREATE INDEX ON vv (i) USING 'sai'
CREATE INDEX ON vv (tag) USING 'sai'
INSERT INTO vv (k, tag, other, c, e, d) VALUES (1, 1, 1, [1, 0], [1, 0], [1, 0])
INSERT INTO vv (k, tag, other, c, e, d) VALUES (2, 1, 2, [5, 5], [5, 5], [0.6, 0.8])
INSERT INTO vv (k, tag, other, c, e, d) VALUES (3, 2, 1, [0, 1], [0, 1.5], [0, 1])
INSERT INTO vv (k, tag) VALUES (4, 1)
INSERT INTO vv (k, c) VALUES (5, [0, 0])
INSERT INTO vv (k, c) VALUES (5, [1, 2, 3])
SELECT k FROM vv ORDER BY c ANN OF [1, 1.2] LIMIT 2
SELECT k FROM vv ORDER BY e ANN OF [1, 1.2] LIMIT 10
SELECT k FROM vv ORDER BY d ANN OF [0, 1] LIMIT 2
SELECT k FROM vv WHERE tag = 1 ORDER BY c ANN OF [1, 0.1] LIMIT 5
SELECT k FROM vv WHERE k = 3 ORDER BY c ANN OF [1, 0.1] LIMIT 5
SELECT k FROM vv WHERE other = 1 ORDER BY c ANN OF [1, 0.1] LIMIT 5
SELECT k FROM vv ORDER BY c ANN OF [1, 1]
SELECT k FROM vv ORDER BY c ANN OF [1, 1] LIMIT 1001
SELECT k FROM vv ORDER BY c ANN OF [1, 1, 1] LIMIT 1
SELECT k FROM vv ORDER BY c ANN OF [0, 0] LIMIT 1
SELECT k FROM vv ORDER BY c ANN OF null LIMIT 1
SELECT k FROM vv ORDER BY c ANN OF [1, 1] DESC LIMIT 1
SELECT k FROM vv ORDER BY c ANN OF [1, 1], e ANN OF [1, 1] LIMIT 1
SELECT k FROM vv ORDER BY tag ANN OF [1, 1] LIMIT 1
SELECT count(*) FROM vv ORDER BY c ANN OF [1, 1] LIMIT 1
SELECT k FROM vv ORDER BY c ANN OF [1, 1] PER PARTITION LIMIT 1 LIMIT 1
SELECT k FROM vv WHERE c = [1, 0]

-- Materialized views
CREATE TABLE b (p int, c int, v int, w text, s set<int>, PRIMARY KEY (p, c))
INSERT INTO b (p, c, v, w) VALUES (1, 1, 10, 'a')
CREATE MATERIALIZED VIEW by_v AS SELECT * FROM b WHERE v IS NOT NULL AND p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, c, p) WITH CLUSTERING ORDER BY (c DESC, p ASC)
CREATE MATERIALIZED VIEW by_c AS SELECT c, p, w FROM b WHERE c > 1 AND p IS NOT NULL PRIMARY KEY (c, p) WITH comment = 'x'
CREATE MATERIALIZED VIEW by_v AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW IF NOT EXISTS by_v AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW b AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM nope WHERE p IS NOT NULL PRIMARY KEY (p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM n WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM i WHERE p IS NOT NULL AND q IS NOT NULL AND c IS NOT NULL AND d IS NOT NULL PRIMARY KEY (c, p, q, d)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL PRIMARY KEY (p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND w IS NOT NULL PRIMARY KEY (v, w, c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL AND s IS NOT NULL PRIMARY KEY (s, c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL AND v = 1 PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT v FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT p, c, nope FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p, c)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p = ? AND c IS NOT NULL PRIMARY KEY (c, p)
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p) WITH default_time_to_live = 5
CREATE MATERIALIZED VIEW x AS SELECT * FROM b WHERE p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, p) WITH CLUSTERING ORDER BY (c DESC)
INSERT INTO b (p, c, v, w, s) VALUES (1, 2, 10, 'b', {1})
INSERT INTO b (p, c, v) VALUES (2, 2, 10)
INSERT INTO b (p, c, w) VALUES (2, 3, 'no v')
UPDATE b SET v = 20 WHERE p = 3 AND c = 5
SELECT * FROM by_v
SELECT * FROM by_c
SELECT p, c FROM by_v WHERE v = 10 AND c < 2
SELECT p, c FROM by_v WHERE v = 10 ORDER BY c ASC LIMIT 2
SELECT DISTINCT v FROM by_v
SELECT v, count(*) FROM by_v GROUP BY v
SELECT p FROM by_v WHERE w = 'a'
SELECT p FROM by_v WHERE w = 'a' ALLOW FILTERING
UPDATE b SET v = 20 WHERE p = 1 AND c = 1
DELETE v FROM b WHERE p = 1 AND c = 2
DELETE FROM b WHERE p = 2
ALTER TABLE b ADD z int
ALTER TABLE b RENAME c TO e
SELECT * FROM by_v
SELECT * FROM by_c
INSERT INTO by_v (v, e, p) VALUES (1, 1, 1)
DELETE FROM by_v WHERE v = 1
TRUNCATE by_v
ALTER TABLE by_v ADD y int
DROP TABLE by_v
DROP TABLE b
CREATE INDEX ON by_v (w)
ALTER TABLE b DROP w
ALTER MATERIALIZED VIEW by_v WITH comment = 'changed'
ALTER MATERIALIZED VIEW b WITH comment = 'changed'
SELECT view_name, base_table_name, include_all_columns, where_clause, comment FROM system_schema.views WHERE keyspace_name = 'features'
SELECT column_name, kind, position, clustering_order FROM system_schema.columns WHERE keyspace_name = 'features' AND table_name = 'by_v'
TRUNCATE b
SELECT * FROM by_v
DROP MATERIALIZED VIEW b
DROP MATERIALIZED VIEW IF EXISTS nope
DROP MATERIALIZED VIEW by_c
SELECT * FROM by_c

-- Masks
CREATE TABLE ma (k int PRIMARY KEY, t text MASKED WITH mask_inner(1, 1), n int MASKED WITH DEFAULT, r text MASKED WITH mask_replace('x'), b blob, l list<int>, d date, u uuid, a frozen<address>, i inet, de decimal, du duration, ti timeuuid, tu tuple<int, text>, ve vector<float, 2>)
INSERT INTO ma (k, t, n, r, b, l) VALUES (1, 'Émilie', 5, 'r', 0x01, [1])
SELECT mask_inner(t, 1, 2), mask_inner(t, null, 2, '#'), mask_inner(t, 9, 9), mask_inner(t, -1, 1), mask_outer(t, 1, 2), mask_outer(t, 9, null, '#') FROM ma
SELECT mask_null(n), mask_default(n), mask_default(t), mask_replace(n, 7), mask_replace(d, '2020-01-01'), mask_hash(t), mask_hash(n, 'MD5'), mask_hash(t, 'SHA-512'), mask_hash(d) FROM ma
SELECT mask_default(b), mask_default(l), mask_default(d), mask_default(u), mask_default(a), mask_default(i), mask_default(de), mask_default(du), mask_default(tu), mask_default(ve) FROM ma
SELECT mask_inner(n, 1, 1) FROM ma
SELECT mask_inner(t, 1) FROM ma
SELECT mask_inner(t, 1, 1, 'ab') FROM ma
SELECT mask_hash(t, 'nope') FROM ma
SELECT mask_replace(n, 'x') FROM ma
ALTER TABLE ma ALTER b MASKED WITH mask_hash()
ALTER TABLE ma ALTER t MASKED WITH mask_hash()
ALTER TABLE ma ALTER t MASKED WITH nope()
ALTER TABLE ma ALTER t MASKED WITH to_json()
ALTER TABLE ma ALTER nope MASKED WITH DEFAULT
ALTER TABLE ma ALTER IF EXISTS nope MASKED WITH DEFAULT
ALTER TABLE ma ALTER r DROP MASKED
ALTER TABLE ma ADD z text MASKED WITH mask_outer(null, 1, '#')
SELECT * FROM system_schema.column_masks WHERE keyspace_name = 'features'
ALTER TABLE ma DROP z

-- floor
CREATE TABLE fl (p int, c timestamp, d date, t time, u timeuuid, v int, PRIMARY KEY (p, c))
INSERT INTO fl (p, c, d, t, u, v) VALUES (1, '2024-03-31 10:20:30.123+0000', '2024-03-31', '10:20:30', 50554d6e-29bb-11e5-b345-feff819cdc9f, 1)
INSERT INTO fl (p, c, v) VALUES (1, '2024-03-31 10:50:00+0000', 2)
INSERT INTO fl (p, c, v) VALUES (1, '2024-03-31 11:00:00+0000', 4)
SELECT floor(c, 1h), floor(c, 7m), floor(c, 1mo), floor(c, 1mo2d, '2024-01-31 01:00:00+0000'), floor(d, 1w), floor(d, 1y), floor(d, 3d, '2024-03-01'), floor(t, 15m), floor(u, 1d) FROM fl
SELECT floor(c, 1h, '2025-01-01 00:00:00+0000') FROM fl
SELECT floor(c, -1h) FROM fl
SELECT floor(c, 0h) FROM fl
SELECT floor(c, 1us) FROM fl
SELECT floor(d, 1h) FROM fl
SELECT floor(t, 1d) FROM fl
SELECT floor(c, 1h), sum(v) FROM fl WHERE p = 1 GROUP BY floor(c, 1h)
SELECT p, sum(v) FROM fl GROUP BY p, floor(c, 30m)
SELECT p FROM fl GROUP BY floor(c, 30m), p
SELECT p FROM fl GROUP BY p, to_date(c)
SELECT p FROM fl GROUP BY p, mask_null(c)
SELECT p FROM fl GROUP BY p, floor(d, 1d)

-- Conditions, functions and messages
CREATE TABLE s (p int, c int, st int static, v int, PRIMARY KEY (p, c))
CREATE TABLE l (k int PRIMARY KEY, i list<int>, e set<text>, m map<text, text>, t timestamp, d decimal, f frozen<set<int>>)
INSERT INTO s (p, c, st, v) VALUES (1, 1, 5, 7)
INSERT INTO l (k, i, e, m, t, f) VALUES (1, [1], {'z'}, {'x': 'y'}, 1000, {1}) USING TIMESTAMP 1700000000000000
UPDATE l SET d = 2 WHERE k = 1 IF e CONTAINS 'z' AND i CONTAINS 1 AND m CONTAINS 'y' AND m CONTAINS KEY 'x' AND f CONTAINS 1
UPDATE l SET d = 2 WHERE k = 1 IF m CONTAINS KEY 'y'
UPDATE l SET d = 2 WHERE k = 2 IF e CONTAINS 'z'
UPDATE l SET d = 2 WHERE k = 1 IF e CONTAINS null
UPDATE l SET d = 2 WHERE k = 1 IF e CONTAINS KEY 'z'
UPDATE l SET d = 2 WHERE k = 1 IF d CONTAINS 1
UPDATE l SET d = 2 WHERE k = 1 IF i[0] CONTAINS 1
DELETE st FROM s WHERE p = 1 IF EXISTS
DELETE st FROM s WHERE p = 1 IF EXISTS
SELECT (c - v) * p, -(c + 1) FROM s
SELECT t - 10us FROM l
SELECT min_timeuuid(writetime(t)) FROM l
UPDATE l SET t = '2020-01-01' + 3h-5m WHERE k = 1
SELECT t + P1Y2W FROM l
SELECT t + P0001-02-03 FROM l
CREATE TABLE bad (k int PRIMARY KEY, v vector<float, 3000000000>)
CREATE TABLE bad (k int PRIMARY KEY, v vector<float, -3>)
CREATE TABLE bad (k int PRIMARY KEY, v int PRIMARY KEY)
CREATE TABLE vk (k vector<int, 2> PRIMARY KEY)
INSERT INTO vk (k) VALUES ([4, 5])
SELECT * FROM vk WHERE token(k) = token([4, 5])
CREATE TABLE ck (p int, c frozen<set<int>>, v int, PRIMARY KEY (p, c))
DELETE FROM ck WHERE p = 1 AND c CONTAINS 1
UPDATE ck SET v = 1 WHERE p = 1 AND c CONTAINS 1
DELETE FROM s WHERE p = 2 AND c IN (1, 2) IF v = 1
SELECT * FROM s WHERE p = sum(1)
SELECT * FROM s WHERE p = 1 AND c = 2 + (tinyint) 1
SELECT keyspace_name, view_name, status FROM system_distributed.view_build_status WHERE keyspace_name = 'features' AND view_name = 'by_v'
SELECT * FROM system."IndexInfo" WHERE table_name = 'features' AND index_name = 'm_keys'

-- Empty and very long keys in views
CREATE TABLE named (k int PRIMARY KEY, name text)
CREATE MATERIALIZED VIEW name_first AS SELECT * FROM named WHERE name IS NOT NULL AND k IS NOT NULL PRIMARY KEY (name, k)
CREATE MATERIALIZED VIEW name_last AS SELECT * FROM named WHERE name IS NOT NULL AND k IS NOT NULL PRIMARY KEY (k, name)
CREATE MATERIALIZED VIEW computed AS SELECT * FROM named WHERE name IS NOT NULL AND k < 1 + 2 AND k > CAST(1.5 AS int) PRIMARY KEY (name, k) WITH ID = '11111111-1111-4111-8111-111111111111'
INSERT INTO named (k, name) VALUES (1, '')
INSERT INTO named (k, name) VALUES (2, 'a')
INSERT INTO named (k, name) VALUES (3, '<70000 letters>')
SELECT k, name, token(name) FROM name_first
SELECT count(*) FROM name_first
SELECT k FROM name_first WHERE token(name) > -9223372036854775808
SELECT k FROM name_first WHERE name = ''
SELECT k FROM name_first WHERE name = '<70000 letters>'
SELECT k, name FROM name_last
SELECT k FROM computed
SELECT id FROM system_schema.views WHERE keyspace_name = 'features' AND view_name = 'computed'

-- The last page
CREATE TABLE paged (p int, c int, st list<int> static, v int, PRIMARY KEY (p, c))
CREATE INDEX ON paged (c)
UPDATE paged SET v = 1 WHERE p IN (1, 2) AND c IN (1, 2)
SELECT c FROM paged /* pages */
SELECT c FROM paged LIMIT 4 /* pages */
SELECT c FROM paged LIMIT 5 /* pages */
SELECT c FROM paged WHERE p = 1 /* pages */
SELECT c FROM paged WHERE p = 1 ORDER BY c DESC /* pages */
SELECT c FROM paged WHERE p IN (1, 2) /* pages */
SELECT c FROM paged WHERE c = 1 /* pages */
SELECT c FROM paged WHERE v = 1 ALLOW FILTERING /* pages */
SELECT c FROM paged PER PARTITION LIMIT 1 /* pages */
SELECT c FROM paged WHERE p = 1 PER PARTITION LIMIT 2 /* pages */
SELECT DISTINCT p FROM paged /* pages */
SELECT p, count(*) FROM paged GROUP BY p /* pages */
SELECT p, count(*) FROM paged GROUP BY p LIMIT 2 /* pages */
SELECT k FROM named WHERE k IN (1, 2) /* pages */

-- Selectors, orderings and tuples
SELECT DISTINCT count(p), max(p) FROM paged
SELECT DISTINCT token(p), toJson(p), CAST(p AS text) FROM paged
SELECT DISTINCT (int)p FROM paged
SELECT DISTINCT count(*) FROM paged
SELECT DISTINCT p FROM paged WHERE c = 1
SELECT c FROM paged WHERE p = 1 ORDER BY c ASC, c DESC
SELECT c FROM paged WHERE p = 1 ORDER BY c DESC, c DESC
SELECT (int)c, (int)(c + 1), (int)abs(c), (varint)c, (blob)c, (int)(1 + 2) FROM paged WHERE p = 1
SELECT (bigint)c FROM paged
SELECT p FROM paged WHERE (c) = (1)
SELECT p FROM paged WHERE (c) IN ((1))
SELECT p FROM paged WHERE (c) IN ((1), (2))
CREATE TABLE floats (k int PRIMARY KEY, f float, g double, u duration, e vector<float, 2>)
INSERT INTO floats (k, f, g) VALUES (1, 0.1, 0.1)
INSERT INTO floats (k, f, g) VALUES (2, 1e10, 1e22)
SELECT CAST(f AS decimal), CAST(g AS decimal), CAST(f AS double) FROM floats

-- SASI's analyzers
CREATE TABLE tagged (k int PRIMARY KEY, tags text, low text, up text, other text, n int)
CREATE CUSTOM INDEX ON tagged (tags) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.DelimiterAnalyzer', 'delimiter': '░', 'mode': 'PREFIX', 'analyzed': 'true'}
CREATE CUSTOM INDEX ON tagged (low) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.NonTokenizingAnalyzer', 'normalize_lowercase': 'true'}
CREATE CUSTOM INDEX ON tagged (up) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.NonTokenizingAnalyzer', 'normalize_uppercase': 'true', 'max_compaction_flush_memory_in_mb': '10'}
CREATE CUSTOM INDEX ON tagged (other) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.NonTokenizingAnalyzer', 'normalize_uppercase': 'true', 'case_sensitive': 'false'}
CREATE CUSTOM INDEX ON tagged (n) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.DelimiterAnalyzer'}
CREATE CUSTOM INDEX ON tagged (other) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.DelimiterAnalyzer', 'mode': 'CONTAINS'}
INSERT INTO tagged (k, tags, low, up, other) VALUES (1, '░error░path=/a░', 'Ab', 'Ab', 'abc,Def')
INSERT INTO tagged (k, tags, low, up, other) VALUES (2, 'errors░░b░b', 'aB', 'aB', 'xyz')
INSERT INTO tagged (k, tags, low, up) VALUES (3, 'b', 'c', 'c')
SELECT k FROM tagged WHERE tags LIKE 'error'
SELECT k FROM tagged WHERE tags LIKE 'err'
SELECT k FROM tagged WHERE tags LIKE 'err%'
SELECT k FROM tagged WHERE tags LIKE 'b'
SELECT k FROM tagged WHERE tags LIKE 'error░b'
SELECT k FROM tagged WHERE tags LIKE 'err░b%'
SELECT k FROM tagged WHERE tags LIKE '░'
SELECT k FROM tagged WHERE tags = 'b'
SELECT k FROM tagged WHERE tags = 'b' ALLOW FILTERING
SELECT k FROM tagged WHERE low = 'AB' AND tags LIKE 'b' ALLOW FILTERING
SELECT k FROM tagged WHERE up LIKE 'a%'
SELECT k FROM tagged WHERE other LIKE '%bc'

-- Class names, system tables, and dropping what cannot exist
CREATE TABLE classes (k 'org.apache.cassandra.db.marshal.UTF8Type' PRIMARY KEY, a 'Int32Type', b 'ListType(LongType)', c 'FrozenType(MapType(UTF8Type, Int32Type))', d list<'UUIDType'>, e 'TupleType(Int32Type,UTF8Type)', f 'VectorType(FloatType , 3)')
SELECT column_name, type FROM system_schema.columns WHERE keyspace_name = 'features' AND table_name = 'classes'
SELECT * FROM system.table_estimates WHERE keyspace_name = 'nope'
SELECT * FROM system_views.disk_usage WHERE keyspace_name = 'features' AND table_name = 'classes'
DROP FUNCTION IF EXISTS x
DROP FUNCTION IF EXISTS features.x(int, text)
DROP FUNCTION IF EXISTS system.now
DROP FUNCTION x(int)
DROP AGGREGATE IF EXISTS x()
DROP AGGREGATE x
DROP TRIGGER IF EXISTS x ON paged
DROP TRIGGER x ON paged

-- Error codes and messages
UPDATE floats SET u = 3h-5m WHERE k = 1
CREATE TYPE "" (a int)
CREATE TYPE x ("" int)
DELETE st, v FROM paged WHERE p = 1 IF st = [1]
UPDATE paged SET v = 1 WHERE p = 1 AND c = 1 IF v IN ?
SELECT similarity_cosine(e, {1.0, 2.0}) FROM floats
