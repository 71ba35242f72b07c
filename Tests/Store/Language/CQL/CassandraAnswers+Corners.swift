// What Cassandra 5.0.6 answered to these statements over the tables of `standardSchema`, asked on 2026-12-17, as in
// CassandraAnswers+Values.swift: vectors, comparisons of several columns, durations, and what a call means whose
// arguments have no type.

extension CassandraAnswers {
  static let corners = #"""
    SELECT similarity_cosine([1.0, 0.0], [0.0, 1.0]) FROM odd
      ok
    SELECT similarity_cosine([1, 2], v) FROM odd
      ok
    SELECT similarity_cosine(v, null) FROM odd
      ok
    SELECT similarity_cosine(null, [1, 2]) FROM odd
      ok
    SELECT similarity_cosine(null, null) FROM odd
      2200 Cannot infer type of argument NULL in call to function system.similarity_cosine(vector<float, n>, \#
    vector<float, n>): use type casts to disambiguate
    SELECT similarity_cosine(?, ?) FROM odd
      2200 Cannot infer type of argument ? in call to function system.similarity_cosine(vector<float, n>, \#
    vector<float, n>): use type casts to disambiguate
    SELECT similarity_cosine(?, v) FROM odd
      ok [selection] vector<float, 2>
    SELECT similarity_cosine([1, 2], ?) FROM odd
      ok [selection] vector<float, 2>
    SELECT similarity_cosine(v, [?, 1]) FROM odd
      ok [selection] float
    SELECT similarity_cosine(?, null) FROM odd
      2200 Cannot infer type of argument ? in call to function system.similarity_cosine(vector<float, n>, \#
    vector<float, n>): use type casts to disambiguate
    SELECT similarity_cosine([1, 2], [1, 2, 3]) FROM odd
      2200 All arguments must have the same vector dimensions
    SELECT similarity_cosine(v, w) FROM odd
      2200 All arguments must have the same vector dimensions
    SELECT similarity_cosine([], []) FROM odd
      2200 vectors may only have positive dimensions; given 0
    SELECT similarity_cosine(v, i) FROM odd
      2200 Function system.similarity_cosine requires a float vector argument, but found argument i of type \#
    vector<int, 2>
    SELECT similarity_cosine(k, [1, 2]) FROM odd
      2200 Function system.similarity_cosine requires a float vector argument, but found argument k of type int
    SELECT similarity_cosine(v) FROM odd
      2200 Invalid number of arguments for function system.similarity_cosine(vector<float, n>, vector<float, n>)
    SELECT similarity_cosine(v, v, v) FROM odd
      2200 Invalid number of arguments for function system.similarity_cosine(vector<float, n>, vector<float, n>)
    SELECT similarity_euclidean([1, 2], [3, 4]) FROM odd
      ok
    SELECT similarity_dot_product(?, [3, 4]) FROM odd
      ok [selection] vector<float, 2>
    SELECT * FROM t WHERE a = 1 AND (c) = (2) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (c, d) = (2, 1) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (c) = ? ALLOW FILTERING
      ok (c) tuple<int>
    SELECT * FROM t WHERE a = 1 AND (c, d) = ? ALLOW FILTERING
      ok (c,d) tuple<int, int>
    SELECT * FROM t WHERE a = 1 AND (d) IN ((1), (2)) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (c, d) IN ((1, 1), (2, 2)) ALLOW FILTERING
      2200 Multicolumn IN filters are not supported
    SELECT * FROM t WHERE a = 1 AND (c) > (1) ALLOW FILTERING
      2200 Multi-column slice restrictions cannot be used for filtering.
    SELECT * FROM t WHERE a = 1 AND (c, d) > (1, 1) AND (c, d) < (2, 2) ALLOW FILTERING
      2200 Multi-column slice restrictions cannot be used for filtering.
    SELECT * FROM t WHERE a = 1 AND (c) = (1) AND (c) = (2) ALLOW FILTERING
      2200 c cannot be restricted by more than one relation if it includes an Equal
    SELECT * FROM t WHERE a = 1 AND b > 1 AND (c) = (2) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (b, c) > (1, 1) AND (d) = (2) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (c) = (null) ALLOW FILTERING
      2200 Unsupported null value for column c
    SELECT * FROM t WHERE a = 1 AND (c) = (2)
      2200 PRIMARY KEY column "c" cannot be restricted as preceding column "b" is not restricted
    SELECT * FROM t WHERE (c) = (2) ALLOW FILTERING
      ok
    SELECT * FROM t WHERE a = 1 AND (b) = (2) ORDER BY c
      ok
    SELECT * FROM t WHERE a = 1 AND (b, c) = (2, 2) ORDER BY d DESC
      ok
    SELECT * FROM t WHERE a = 1 AND (b) IN ((2)) ORDER BY c
      ok
    SELECT * FROM t WHERE a = 1 AND b IN (2) ORDER BY c DESC
      ok
    SELECT * FROM t WHERE a = 1 AND b IN (1, 2) ORDER BY c
      2200 Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
    SELECT * FROM t WHERE a = 1 AND (b) > (1) ORDER BY c
      2200 Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
    SELECT * FROM t WHERE a = 1 AND (b, c) = (2, 2) ORDER BY b
      ok
    SELECT count(*) FROM t WHERE a = 1 AND (b) = (2) GROUP BY a, c
      ok
    SELECT count(*) FROM t WHERE a = 1 AND (b, c) = (2, 2) GROUP BY d
      ok
    SELECT count(*) FROM t WHERE a = 1 AND b IN (2) GROUP BY a, c
      ok
    SELECT count(*) FROM t WHERE a = 1 AND b IN (1, 2) GROUP BY a, c
      2200 Group by currently only support groups of columns following their declared order in the PRIMARY KEY
    SELECT writetime(fm['a']) FROM odd
      ok
    SELECT ttl(fm['a'..'b']) FROM odd
      ok
    SELECT maxwritetime(fs[1]) FROM odd
      ok
    SELECT writetime(fm[?]) FROM odd
      ok key(fm) text
    SELECT writetime(fd[0]) FROM odd
      2200 Element selection is only allowed on sets and maps, but fd is a list
    SELECT writetime(v.x) FROM odd
      2200 Invalid field selection: v of type vector<float, 2> is not a user type
    SELECT writetime(i[0]) FROM odd
      2200 Invalid element selection: i is of type vector<int, 2> is not a collection
    SELECT fm[?] FROM odd
      ok key(fm) text
    SELECT fs[?] FROM odd
      ok value(fs) int
    SELECT mf[?] FROM odd
      ok key(mf) float
    SELECT fm[?..?] FROM odd
      ok key(fm) text, key(fm) text
    SELECT mf[1...2.] FROM odd
      ok
    SELECT mf[1...] FROM odd
      ok
    SELECT mf[1..2] FROM odd
      ok
    SELECT mf[..2.] FROM odd
      ok
    INSERT INTO all_types (k, duration_c) VALUES (1, P0001-00-00T25:00:00)
      ok 1800fca3b5840f4000
    INSERT INTO all_types (k, duration_c) VALUES (1, P9999-99-99T99:99:99)
      ok c3aa2e80c6fe029345cfb20c00
    INSERT INTO all_types (k, duration_c) VALUES (1, -P0001-02-03T04:05:06)
      ok 1b05fc1ac003cfe7ff
    INSERT INTO all_types (k, duration_c) VALUES (1, P1Y2M3DT4H5M6S)
      ok 1c06fc1ac003cfe800
    INSERT INTO all_types (k, duration_c) VALUES (1, PT48H)
      ok 0000fd3a52453c0000
    INSERT INTO all_types (k, duration_c) VALUES (1, P3W)
      ok 002a00
    INSERT INTO coll (k, t) VALUES (1, '1:x')
      ok
    INSERT INTO coll (k, t) VALUES (1, '1')
      ok
    INSERT INTO coll (k, t) VALUES (1, '')
      ok
    INSERT INTO coll (k, t) VALUES (1, 1)
      ok
    INSERT INTO coll (k, t) VALUES (1, 0x01)
      ok
    INSERT INTO coll (k, t) VALUES (1, '1:x:y')
      2200 Invalid tuple literal: too many elements. Type frozen<tuple<int, text>> expects 2 but got 3
    INSERT INTO coll (k, t) VALUES (1, 'a:x')
      2200 Unable to make int from 'a'
    INSERT INTO coll (k, t) VALUES (1, ('1', 'x'))
      2200 Invalid tuple literal for t: component 0 is not of type int
    SELECT k FROM odd WHERE fd > [1h] ALLOW FILTERING
      2200 Slice restrictions are not supported on collections containing durations
    SELECT k FROM odd WHERE md > {1: 1h} ALLOW FILTERING
      2200 Slice restrictions are not supported on collections containing durations
    SELECT k FROM odd WHERE td <= (1, 1h) ALLOW FILTERING
      2200 Slice restrictions are not supported on tuples containing durations
    SELECT k FROM odd WHERE ld > [1h] ALLOW FILTERING
      2200 Slice restrictions are not supported on collections containing durations
    SELECT k FROM odd WHERE fd = [1h] ALLOW FILTERING
      ok
    SELECT k FROM odd WHERE td IN ((1, 1h)) ALLOW FILTERING
      ok
    SELECT k FROM odd WHERE md[1] = 1h ALLOW FILTERING
      2200 Map-entry equality predicates on frozen map column md are not supported
    SELECT k FROM odd WHERE fm['a'] = 1 ALLOW FILTERING
      2200 Map-entry equality predicates on frozen map column fm are not supported
    SELECT k FROM odd WHERE ld CONTAINS 1h ALLOW FILTERING
      ok
    SELECT duration_c FROM all_types WHERE duration_c != 1h ALLOW FILTERING
      2200 Unsupported "!=" relation: duration_c != 1h
    SELECT dateOf(timeuuid_c) FROM all_types
      2200 Unknown function 'dateof'
    SELECT unixTimestampOf(timeuuid_c) FROM all_types
      2200 Unknown function 'unixtimestampof'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, dateOf(now()))
      2200 Unknown function dateof called
    SELECT to_date(?) FROM all_types
      2200 Ambiguous call to function to_date (can be matched by following signatures: system.to_date : (timeuuid) \#
    -> date, system.to_date : (timestamp) -> date): use type casts to disambiguate
    SELECT to_date(null) FROM all_types
      2200 Ambiguous call to function to_date (can be matched by following signatures: system.to_date : (timeuuid) \#
    -> date, system.to_date : (timestamp) -> date): use type casts to disambiguate
    SELECT to_date((timestamp)?) FROM all_types
      ok [selection] timestamp
    INSERT INTO all_types (k, date_c) VALUES (1, to_date(?))
      2200 Ambiguous call to function to_date (can be matched by following signatures: system.to_date : (timeuuid) \#
    -> date, system.to_date : (timestamp) -> date): use type casts to disambiguate
    INSERT INTO all_types (k, date_c) VALUES (1, to_date('2020-01-01'))
      ok 80004756
    INSERT INTO all_types (k, timestamp_c) VALUES (1, to_timestamp(?))
      2200 Ambiguous call to function to_timestamp (can be matched by following signatures: system.to_timestamp : \#
    (timeuuid) -> timestamp, system.to_timestamp : (date) -> timestamp): use type casts to disambiguate
    SELECT k FROM all_types WHERE k = abs(?)
      ok arg0(system.abs) int
    INSERT INTO all_types (k, double_c) VALUES (1, abs(-5))
      ok 4014000000000000
    INSERT INTO all_types (k, double_c) VALUES (1, abs(-5.5))
      ok 4016000000000000
    INSERT INTO all_types (k, timeuuid_c) VALUES (1, min_timeuuid(?))
      ok arg0(system.min_timeuuid) timestamp
    INSERT INTO all_types (k, timeuuid_c) VALUES (1, min_timeuuid(now()))
      2200 Type error: now() cannot be passed as argument 0 of function system.min_timeuuid of type timestamp
    INSERT INTO all_types (k, timestamp_c) VALUES (1, ? - ?)
      2200 Ambiguous '-' operation with args ? and ?: use type hint to disambiguate, example '(int) ?'
    INSERT INTO all_types (k, text_c) VALUES (1, ? + 'a')
      2200 Ambiguous '+' operation with args ? and 'a': use type hint to disambiguate, example '(int) ?'
    INSERT INTO all_types (k, text_c) VALUES (1, ? + ?)
      2200 Ambiguous '+' operation with args ? and ?: use type hint to disambiguate, example '(int) ?'
    SELECT CAST(k AS blob) FROM all_types
      2200 k cannot be cast to blob
    SELECT CAST(text_c AS boolean) FROM all_types
      2200 text_c cannot be cast to boolean
    """#
}
