// What Cassandra 5.0.6 answered statements about roles, in order, with PasswordAuthenticator and CassandraAuthorizer;
// and what each single permission let a role do. Rows are sorted; permissions on functions and masks are
// left out.

enum CassandraRoles {
  /// Who asks, what, and the answer.
  static let dialogue: [(who: String, statement: String, answer: String)] = [
    (
      "cassandra", #"CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"#,
      #"ok"#
    ),
    ("cassandra", #"CREATE TABLE ks.t (k int PRIMARY KEY, v int)"#, #"ok"#),
    ("cassandra", #"INSERT INTO ks.t (k, v) VALUES (1, 1)"#, #"ok"#),
    ("cassandra", #"CREATE ROLE a"#, #"ok"#),
    ("cassandra", #"CREATE ROLE a"#, #"invalid: a already exists"#),
    ("cassandra", #"CREATE ROLE IF NOT EXISTS a"#, #"ok"#),
    ("cassandra", #"CREATE ROLE Bee WITH PASSWORD = 'bee password' AND LOGIN = true"#, #"ok"#),
    ("cassandra", #"CREATE ROLE "Cee" WITH LOGIN = true AND PASSWORD = 'Cee password' AND SUPERUSER = false"#, #"ok"#),
    ("cassandra", #"CREATE ROLE 'dee' WITH PASSWORD = 'dee password' AND LOGIN = true"#, #"ok"#),
    ("cassandra", #"CREATE ROLE e WITH PASSWORD = 'e password' AND LOGIN = true"#, #"ok"#),
    (
      "cassandra", #"CREATE ROLE f WITH LOGIN = yes"#,
      #"syntax: line 1:27 mismatched input 'yes' expecting BOOLEAN (...ROLE f WITH LOGIN = [yes])"#
    ),
    (
      "cassandra", #"CREATE ROLE f WITH PASSWORD = 12"#,
      #"syntax: line 1:30 mismatched input '12' expecting STRING_LITERAL (...ROLE f WITH PASSWORD = [12])"#
    ),
    (
      "cassandra", #"CREATE ROLE f WITH COLOUR = 'red'"#,
      #"syntax: line 1:19 no viable alternative at input 'COLOUR' (CREATE ROLE f WITH [COLOUR]...)"#
    ),
    (
      "cassandra", #"CREATE ROLE f WITH LOGIN = true AND LOGIN = false"#,
      #"syntax: Multiple definition for property 'LOGIN'"#
    ),
    ("cassandra", #"CREATE ROLE ''"#, #"invalid: Role name can't be an empty string"#),
    ("cassandra", #"CREATE USER g WITH PASSWORD 'g password'"#, #"ok"#),
    ("cassandra", #"CREATE USER g"#, #"invalid: g already exists"#),
    ("cassandra", #"CREATE USER h WITH PASSWORD 'h password' SUPERUSER"#, #"ok"#),
    ("cassandra", #"CREATE USER IF NOT EXISTS h NOSUPERUSER"#, #"ok"#),
    (
      "cassandra", #"LIST ROLES"#,
      #"rows Cee|false|true|{}|ALL; a|false|false|{}|ALL; bee|false|true|{}|ALL; cassandra|true|true|{}|"#
        + #"ALL; dee|false|true|{}|ALL; e|false|true|{}|ALL; g|false|true|{}|ALL; h|true|true|{}|ALL"#
    ),
    ("cassandra", #"LIST ROLES OF a"#, #"rows a|false|false|{}|ALL"#),
    ("cassandra", #"LIST ROLES OF a NORECURSIVE"#, #"rows a|false|false|{}|ALL"#),
    ("cassandra", #"LIST ROLES OF nobody"#, #"invalid: <role nobody> doesn't exist"#),
    (
      "cassandra", #"LIST USERS"#,
      #"rows Cee|false|ALL; bee|false|ALL; cassandra|true|ALL; dee|false|ALL; e|false|ALL; g|false|ALL; h|true|ALL"#
    ),
    (
      "bee", #"SELECT * FROM ks.t"#,
      #"unauthorized: User bee has no SELECT permission on <table ks.t> or any of its parents"#
    ),
    (
      "bee", #"INSERT INTO ks.t (k, v) VALUES (1, 1)"#,
      #"unauthorized: User bee has no MODIFY permission on <table ks.t> or any of its parents"#
    ),
    (
      "bee", #"TRUNCATE ks.t"#,
      #"unauthorized: User bee has no MODIFY permission on <table ks.t> or any of its parents"#
    ),
    ("bee", #"SELECT * FROM nothing.t"#, #"invalid: keyspace nothing does not exist"#),
    ("bee", #"SELECT * FROM ks.missing"#, #"invalid: table missing does not exist"#),
    (
      "bee", #"CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"#,
      #"unauthorized: User bee has no CREATE permission on <all keyspaces> or any of its parents"#
    ),
    (
      "bee", #"CREATE TABLE ks.x (k int PRIMARY KEY)"#,
      #"unauthorized: User bee has no CREATE permission on <all tables in ks> or any of its parents"#
    ),
    (
      "bee", #"DROP TABLE ks.t"#,
      #"unauthorized: User bee has no DROP permission on <table ks.t> or any of its parents"#
    ),
    (
      "bee", #"DROP TABLE ks.missing"#,
      #"unauthorized: User bee has no DROP permission on <table ks.missing> or any of its parents"#
    ),
    (
      "bee", #"DROP TABLE IF EXISTS ks.missing"#,
      #"unauthorized: User bee has no DROP permission on <table ks.missing> or any of its parents"#
    ),
    (
      "bee", #"DROP KEYSPACE ks"#,
      #"unauthorized: User bee has no DROP permission on <keyspace ks> or any of its parents"#
    ),
    (
      "bee", #"ALTER KEYSPACE ks WITH durable_writes = true"#,
      #"unauthorized: User bee has no ALTER permission on <keyspace ks> or any of its parents"#
    ),
    (
      "bee", #"ALTER TABLE ks.t ADD w int"#,
      #"unauthorized: User bee has no ALTER permission on <table ks.t> or any of its parents"#
    ),
    ("bee", #"USE ks"#, #"ok"#),
    (
      "bee", #"CREATE ROLE x"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    ("bee", #"ALTER ROLE bee WITH PASSWORD = 'bee password'"#, #"ok"#),
    ("bee", #"ALTER ROLE bee WITH LOGIN = true"#, #"unauthorized: You aren't allowed to alter LOGIN"#),
    (
      "bee", #"ALTER ROLE bee WITH SUPERUSER = true"#,
      #"unauthorized: You aren't allowed to alter your own superuser status or that of a role granted to you"#
    ),
    (
      "bee", #"ALTER ROLE a WITH PASSWORD = 'x password'"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"ALTER ROLE nobody WITH LOGIN = true"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"ALTER ROLE IF EXISTS nobody WITH LOGIN = true"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"DROP ROLE a"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"DROP ROLE bee"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"DROP ROLE nobody"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"GRANT SELECT ON ks.t TO bee"#,
      #"unauthorized: User bee has no AUTHORIZE permission on <table ks.t> or any of its parents"#
    ),
    (
      "bee", #"GRANT a TO bee"#,
      #"unauthorized: User bee does not have sufficient privileges to perform the requested operation"#
    ),
    (
      "bee", #"REVOKE SELECT ON ks.t FROM a"#,
      #"unauthorized: User bee has no AUTHORIZE permission on <table ks.t> or any of its parents"#
    ),
    ("bee", #"LIST ROLES"#, #"rows bee|false|true|{}|ALL"#),
    ("bee", #"LIST ROLES OF a"#, #"unauthorized: You are not authorized to view roles granted to a "#),
    ("bee", #"LIST ROLES OF bee"#, #"rows bee|false|true|{}|ALL"#),
    ("bee", #"LIST USERS"#, #"rows bee|false|ALL"#),
    ("bee", #"LIST ALL PERMISSIONS"#, #"unauthorized: You are not authorized to view everyone's permissions"#),
    ("bee", #"LIST ALL PERMISSIONS OF a"#, #"unauthorized: You are not authorized to view a's permissions"#),
    ("bee", #"LIST ALL PERMISSIONS OF bee"#, #"ok"#),
    ("cassandra", #"GRANT SELECT ON KEYSPACE ks TO a"#, #"ok"#),
    ("cassandra", #"GRANT SELECT ON KEYSPACE ks TO a"#, #"ok ! Role 'a' was already granted SELECT on <keyspace ks>"#),
    (
      "cassandra", #"GRANT SELECT, MODIFY ON KEYSPACE ks TO a"#,
      #"ok ! Role 'a' was already granted SELECT on <keyspace ks>"#
    ),
    ("cassandra", #"GRANT SELECT PERMISSION ON TABLE ks.t TO e"#, #"ok"#),
    ("cassandra", #"GRANT ALL PERMISSIONS ON TABLE ks.t TO "Cee""#, #"ok"#),
    ("cassandra", #"GRANT ALL ON KEYSPACE ks TO dee"#, #"ok"#),
    ("cassandra", #"GRANT ALL ON ALL ROLES TO dee"#, #"ok"#),
    ("cassandra", #"GRANT ALL ON ROLE a TO dee"#, #"ok"#),
    (
      "cassandra", #"GRANT SELECT ON ALL ROLES TO e"#,
      noSuch("Role")
    ),
    (
      "cassandra", #"GRANT DESCRIBE ON KEYSPACE ks TO e"#,
      noSuch("Data")
    ),
    (
      "cassandra", #"GRANT CREATE ON ks.t TO e"#,
      noSuch("Data")
    ),
    ("cassandra", #"GRANT SELECT ON KEYSPACE nothing TO e"#, #"invalid: Resource <keyspace nothing> doesn't exist"#),
    ("cassandra", #"GRANT SELECT ON ks.missing TO e"#, #"invalid: Resource <table ks.missing> doesn't exist"#),
    (
      "cassandra", #"GRANT SELECT ON t TO e"#,
      #"invalid: No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename"#
    ),
    ("cassandra", #"GRANT SELECT ON ks.t TO nobody"#, #"invalid: Role nobody doesn't exist"#),
    (
      "cassandra", #"GRANT SELECT ON ROLE nobody TO e"#,
      noSuch("Role")
    ),
    (
      "cassandra", #"GRANT FLY ON ks.t TO e"#,
      #"syntax: line 1:10 mismatched input 'ON' expecting K_TO (GRANT FLY [ON]...)"#
    ),
    (
      "cassandra", #"LIST ALL PERMISSIONS"#,
      #"rows Cee|Cee|<table ks.t>|ALTER; Cee|Cee|<table ks.t>|AUTHORIZE; Cee|Cee|<table ks.t>|DROP; Cee|"#
        + #"Cee|<table ks.t>|MODIFY; Cee|Cee|<table ks.t>|SELECT; a|a|<keyspace ks>|MODIFY; a|a|<keyspace ks"#
        + #">|SELECT; cassandra|cassandra|<keyspace ks>|ALTER; cassandra|cassandra|<keyspace ks>|AUTHORIZE; "#
        + #"cassandra|cassandra|<keyspace ks>|CREATE; cassandra|cassandra|<keyspace ks>|DROP; cassandra|cass"#
        + #"andra|<keyspace ks>|MODIFY; cassandra|cassandra|<keyspace ks>|SELECT; cassandra|cassandra|<role "#
        + #"Cee>|ALTER; cassandra|cassandra|<role Cee>|AUTHORIZE; cassandra|cassandra|<role Cee>|DESCRIBE; c"#
        + #"assandra|cassandra|<role Cee>|DROP; cassandra|cassandra|<role a>|ALTER; cassandra|cassandra|<rol"#
        + #"e a>|AUTHORIZE; cassandra|cassandra|<role a>|DESCRIBE; cassandra|cassandra|<role a>|DROP; cassan"#
        + #"dra|cassandra|<role bee>|ALTER; cassandra|cassandra|<role bee>|AUTHORIZE; cassandra|cassandra|<r"#
        + #"ole bee>|DESCRIBE; cassandra|cassandra|<role bee>|DROP; cassandra|cassandra|<role dee>|ALTER; ca"#
        + #"ssandra|cassandra|<role dee>|AUTHORIZE; cassandra|cassandra|<role dee>|DESCRIBE; cassandra|cassa"#
        + #"ndra|<role dee>|DROP; cassandra|cassandra|<role e>|ALTER; cassandra|cassandra|<role e>|AUTHORIZE"#
        + #"; cassandra|cassandra|<role e>|DESCRIBE; cassandra|cassandra|<role e>|DROP; cassandra|cassandra|"#
        + #"<role g>|ALTER; cassandra|cassandra|<role g>|AUTHORIZE; cassandra|cassandra|<role g>|DESCRIBE; c"#
        + #"assandra|cassandra|<role g>|DROP; cassandra|cassandra|<role h>|ALTER; cassandra|cassandra|<role "#
        + #"h>|AUTHORIZE; cassandra|cassandra|<role h>|DESCRIBE; cassandra|cassandra|<role h>|DROP; cassandr"#
        + #"a|cassandra|<table ks.t>|ALTER; cassandra|cassandra|<table ks.t>|AUTHORIZE; cassandra|cassandra|"#
        + #"<table ks.t>|DROP; cassandra|cassandra|<table ks.t>|MODIFY; cassandra|cassandra|<table ks.t>|SEL"#
        + #"ECT; dee|dee|<all roles>|ALTER; dee|dee|<all roles>|AUTHORIZE; dee|dee|<all roles>|CREATE; dee|d"#
        + #"ee|<all roles>|DESCRIBE; dee|dee|<all roles>|DROP; dee|dee|<keyspace ks>|ALTER; dee|dee|<keyspac"#
        + #"e ks>|AUTHORIZE; dee|dee|<keyspace ks>|CREATE; dee|dee|<keyspace ks>|DROP; dee|dee|<keyspace ks>"#
        + #"|MODIFY; dee|dee|<keyspace ks>|SELECT; dee|dee|<role a>|ALTER; dee|dee|<role a>|AUTHORIZE; dee|d"#
        + #"ee|<role a>|DESCRIBE; dee|dee|<role a>|DROP; e|e|<table ks.t>|SELECT"#
    ),
    ("cassandra", #"LIST ALL PERMISSIONS OF a"#, #"rows a|a|<keyspace ks>|MODIFY; a|a|<keyspace ks>|SELECT"#),
    (
      "cassandra", #"LIST SELECT PERMISSION ON ks.t"#,
      #"rows Cee|Cee|<table ks.t>|SELECT; a|a|<keyspace ks>|SELECT; cassandra|cassandra|<keyspace ks>|SE"#
        + #"LECT; cassandra|cassandra|<table ks.t>|SELECT; dee|dee|<keyspace ks>|SELECT; e|e|<table ks.t>|SE"#
        + #"LECT"#
    ),
    ("cassandra", #"LIST SELECT ON KEYSPACE ks OF a"#, #"rows a|a|<keyspace ks>|SELECT"#),
    (
      "cassandra", #"LIST ALL PERMISSIONS ON ALL ROLES OF dee"#,
      #"rows dee|dee|<all roles>|ALTER; dee|dee|<all roles>|AUTHORIZE; dee|dee|<all roles>|CREATE; dee|d"#
        + #"ee|<all roles>|DESCRIBE; dee|dee|<all roles>|DROP"#
    ),
    ("cassandra", #"LIST ALL PERMISSIONS ON ks.t OF a NORECURSIVE"#, #"ok"#),
    ("cassandra", #"LIST ALL PERMISSIONS OF nobody"#, #"invalid: <role nobody> doesn't exist"#),
    ("cassandra", #"GRANT a TO bee"#, #"ok"#),
    ("cassandra", #"GRANT a TO bee"#, #"invalid: bee is a member of a"#),
    ("cassandra", #"GRANT bee TO a"#, #"invalid: bee is a member of a"#),
    ("cassandra", #"GRANT bee TO bee"#, #"invalid: bee is a member of bee"#),
    ("cassandra", #"GRANT nobody TO bee"#, #"invalid: nobody doesn't exist"#),
    ("cassandra", #"GRANT bee TO nobody"#, #"invalid: nobody doesn't exist"#),
    ("bee", #"SELECT * FROM ks.t"#, #"rows 1|1"#),
    ("bee", #"INSERT INTO ks.t (k, v) VALUES (1, 1)"#, #"ok"#),
    (
      "bee", #"CREATE TABLE ks.x (k int PRIMARY KEY)"#,
      #"unauthorized: User bee has no CREATE permission on <all tables in ks> or any of its parents"#
    ),
    ("bee", #"LIST ROLES"#, #"rows a|false|false|{}|ALL; bee|false|true|{}|ALL"#),
    ("bee", #"LIST ALL PERMISSIONS OF bee"#, #"rows a|a|<keyspace ks>|MODIFY; a|a|<keyspace ks>|SELECT"#),
    ("bee", #"LIST ALL PERMISSIONS OF bee NORECURSIVE"#, #"rows a|a|<keyspace ks>|MODIFY; a|a|<keyspace ks>|SELECT"#),
    ("bee", #"LIST ROLES OF bee NORECURSIVE"#, #"rows a|false|false|{}|ALL; bee|false|true|{}|ALL"#),
    ("cassandra", #"GRANT CREATE ON KEYSPACE ks TO bee"#, #"ok"#),
    ("bee", #"CREATE TABLE ks.own (k int PRIMARY KEY)"#, #"ok"#),
    (
      "bee", #"LIST ALL PERMISSIONS OF bee NORECURSIVE"#,
      #"rows a|a|<keyspace ks>|MODIFY; a|a|<keyspace ks>|SELECT; bee|bee|<keyspace ks>|CREATE; bee|bee|<"#
        + #"table ks.own>|ALTER; bee|bee|<table ks.own>|AUTHORIZE; bee|bee|<table ks.own>|DROP; bee|bee|<tab"#
        + #"le ks.own>|MODIFY; bee|bee|<table ks.own>|SELECT"#
    ),
    ("bee", #"GRANT SELECT ON ks.own TO e"#, #"ok"#),
    ("bee", #"GRANT ALL ON ks.own TO e"#, #"ok ! Role 'e' was already granted SELECT on <table ks.own>"#),
    ("bee", #"DROP TABLE ks.own"#, #"ok"#),
    ("cassandra", #"LIST ALL PERMISSIONS OF e"#, #"rows e|e|<table ks.t>|SELECT"#),
    ("cassandra", #"REVOKE SELECT ON KEYSPACE ks FROM a"#, #"ok"#),
    ("cassandra", #"REVOKE SELECT ON KEYSPACE ks FROM a"#, #"ok ! Role 'a' was not granted SELECT on <keyspace ks>"#),
    (
      "cassandra", #"REVOKE ALL ON KEYSPACE ks FROM a"#,
      #"ok ! Role 'a' was not granted CREATE, ALTER, DROP, SELECT, AUTHORIZE on <keyspace ks>"#
    ),
    (
      "bee", #"SELECT * FROM ks.t"#,
      #"unauthorized: User bee has no SELECT permission on <table ks.t> or any of its parents"#
    ),
    ("cassandra", #"REVOKE a FROM bee"#, #"ok"#),
    ("cassandra", #"REVOKE a FROM bee"#, #"invalid: bee is not a member of a"#),
    ("cassandra", #"REVOKE nobody FROM bee"#, #"invalid: nobody doesn't exist"#),
    ("cassandra", #"GRANT CREATE ON ALL ROLES TO e"#, #"ok"#),
    ("e", #"CREATE ROLE made"#, #"ok"#),
    (
      "e", #"CREATE ROLE made2 WITH SUPERUSER = true"#,
      #"unauthorized: Only superusers can create a role with superuser status"#
    ),
    (
      "e", #"LIST ALL PERMISSIONS OF e"#,
      #"rows e|e|<all roles>|CREATE; e|e|<role made>|ALTER; e|e|<role made>|AUTHORIZE; e|e|<role made>|D"#
        + #"ESCRIBE; e|e|<role made>|DROP; e|e|<table ks.t>|SELECT"#
    ),
    ("e", #"ALTER ROLE made WITH LOGIN = true"#, #"ok"#),
    ("e", #"GRANT made TO bee"#, #"ok"#),
    ("e", #"DROP ROLE made"#, #"ok"#),
    ("cassandra", #"GRANT DROP ON ALL ROLES TO e"#, #"ok"#),
    ("e", #"DROP ROLE h"#, #"unauthorized: Only superusers can drop a role with superuser status"#),
    ("e", #"DROP ROLE e"#, #"invalid: Cannot DROP primary role for current login"#),
    ("cassandra", #"ALTER ROLE e WITH LOGIN = false"#, #"ok"#),
    ("cassandra", #"ALTER ROLE e"#, #"invalid: ALTER [ROLE|USER] can't be empty"#),
    ("cassandra", #"ALTER ROLE e WITH PASSWORD = 'another password' AND LOGIN = true"#, #"ok"#),
    ("cassandra", #"ALTER USER e WITH PASSWORD 'third password'"#, #"ok"#),
    ("cassandra", #"ALTER USER e SUPERUSER"#, #"ok"#),
    (
      "cassandra", #"ALTER ROLE cassandra WITH SUPERUSER = false"#,
      #"unauthorized: You aren't allowed to alter your own superuser status or that of a role granted to you"#
    ),
    ("e", #"SELECT * FROM ks.t"#, #"rows 1|1"#),
    ("cassandra", #"DROP ROLE cassandra"#, #"invalid: Cannot DROP primary role for current login"#),
    ("cassandra", #"DROP ROLE a"#, #"ok"#),
    ("cassandra", #"DROP ROLE IF EXISTS a"#, #"ok"#),
    ("cassandra", #"DROP ROLE a"#, #"invalid: a doesn't exist"#),
    ("cassandra", #"DROP USER g"#, #"ok"#),
    ("cassandra", #"DROP USER g"#, #"invalid: g doesn't exist"#),
    (
      "cassandra", #"LIST ROLES"#,
      #"rows Cee|false|true|{}|ALL; bee|false|true|{}|ALL; cassandra|true|true|{}|ALL; dee|false|true|{}"#
        + #"|ALL; e|true|true|{}|ALL; h|true|true|{}|ALL"#
    ),
    (
      "cassandra", #"LIST ALL PERMISSIONS OF dee"#,
      #"rows dee|dee|<all roles>|ALTER; dee|dee|<all roles>|AUTHORIZE; dee|dee|<all roles>|CREATE; dee|d"#
        + #"ee|<all roles>|DESCRIBE; dee|dee|<all roles>|DROP; dee|dee|<keyspace ks>|ALTER; dee|dee|<keyspac"#
        + #"e ks>|AUTHORIZE; dee|dee|<keyspace ks>|CREATE; dee|dee|<keyspace ks>|DROP; dee|dee|<keyspace ks>"#
        + #"|MODIFY; dee|dee|<keyspace ks>|SELECT"#
    ),
    ("bee", #"SELECT key FROM system.local"#, #"rows local"#),
    ("bee", #"SELECT * FROM system_traces.events"#, #"rows "#),
  ]

  private static func noSuch(_ kind: String) -> String {
    "syntax: Resource type \(kind)Resource does not support any of the requested permissions"
  }

  /// By permission and what it is on: what it allows, of `statements`; or the refusal of the grant.
  static let allowed: [(permission: String, resource: String, statements: String)] = [
    ("CREATE", "ALL KEYSPACES", "create table, create keyspace"),
    ("ALTER", "ALL KEYSPACES", "alter table, alter keyspace"),
    ("DROP", "ALL KEYSPACES", "drop table, drop keyspace"),
    ("SELECT", "ALL KEYSPACES", "select"),
    ("MODIFY", "ALL KEYSPACES", "insert, update, delete, batch, truncate"),
    ("AUTHORIZE", "ALL KEYSPACES", ""),
    (
      "DESCRIBE", "ALL KEYSPACES", noSuch("Data")
    ),
    ("CREATE", "KEYSPACE ks", "create table"),
    ("ALTER", "KEYSPACE ks", "alter table, alter keyspace"),
    ("DROP", "KEYSPACE ks", "drop table"),
    ("SELECT", "KEYSPACE ks", "select"),
    ("MODIFY", "KEYSPACE ks", "insert, update, delete, batch, truncate"),
    ("AUTHORIZE", "KEYSPACE ks", ""),
    ("DESCRIBE", "KEYSPACE ks", noSuch("Data")),
    ("CREATE", "ks.t", noSuch("Data")),
    ("ALTER", "ks.t", "alter table"),
    ("DROP", "ks.t", ""),
    ("SELECT", "ks.t", "select"),
    ("MODIFY", "ks.t", "insert, update, delete, batch"),
    ("AUTHORIZE", "ks.t", ""),
    ("DESCRIBE", "ks.t", noSuch("Data")),
    ("CREATE", "ALL ROLES", "create role"),
    ("ALTER", "ALL ROLES", "alter role"),
    ("DROP", "ALL ROLES", "drop role"),
    ("SELECT", "ALL ROLES", noSuch("Role")),
    ("MODIFY", "ALL ROLES", noSuch("Role")),
    ("AUTHORIZE", "ALL ROLES", "grant role"),
    ("DESCRIBE", "ALL ROLES", "list permissions"),
    ("CREATE", "ROLE other", noSuch("Role")),
    ("ALTER", "ROLE other", "alter role"),
    ("DROP", "ROLE other", ""),
    ("SELECT", "ROLE other", noSuch("Role")),
    ("MODIFY", "ROLE other", noSuch("Role")),
    ("AUTHORIZE", "ROLE other", "grant role"),
    ("DESCRIBE", "ROLE other", ""),
    ("CREATE", "ALL TABLES IN KEYSPACE ks", "create table"),
    ("ALTER", "ALL TABLES IN KEYSPACE ks", "alter table"),
    ("DROP", "ALL TABLES IN KEYSPACE ks", "drop table"),
    ("SELECT", "ALL TABLES IN KEYSPACE ks", "select"),
    ("MODIFY", "ALL TABLES IN KEYSPACE ks", "insert, update, delete, batch, truncate"),
    ("AUTHORIZE", "ALL TABLES IN KEYSPACE ks", ""),
    (
      "DESCRIBE", "ALL TABLES IN KEYSPACE ks", noSuch("Data")
    ),
  ]

  /// What everybody may do, who can log in.
  static let everybodys = ["use", "describe", "list roles", "system tables", "schema tables"]

  static let statements: [(name: String, text: String)] = [
    ("select", "SELECT * FROM ks.t"),
    ("insert", "INSERT INTO ks.t (k, v) VALUES (1, 1)"),
    ("update", "UPDATE ks.t SET v = 1 WHERE k = 1"),
    ("delete", "DELETE FROM ks.t WHERE k = 2"),
    ("conditional", "UPDATE ks.t SET v = 1 WHERE k = 1 IF v = 1"),
    ("batch", "BEGIN BATCH INSERT INTO ks.t (k, v) VALUES (1, 1) APPLY BATCH"),
    ("truncate", "TRUNCATE ks.victim"),
    ("use", "USE ks"),
    ("describe", "DESCRIBE KEYSPACES"),
    ("create table", "CREATE TABLE ks.new (k int PRIMARY KEY)"),
    ("alter table", "ALTER TABLE ks.t WITH comment = 'x'"),
    ("drop table", "DROP TABLE ks.victim"),
    ("create keyspace", "CREATE KEYSPACE new WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"),
    ("alter keyspace", "ALTER KEYSPACE ks WITH durable_writes = true"),
    ("drop keyspace", "DROP KEYSPACE gone"),
    ("create role", "CREATE ROLE new"),
    ("alter role", "ALTER ROLE other WITH LOGIN = false"),
    ("drop role", "DROP ROLE victim"),
    ("grant select on table", "GRANT SELECT ON ks.t TO other"),
    ("grant role", "GRANT other TO victim"),
    ("list roles", "LIST ROLES"),
    ("list permissions", "LIST ALL PERMISSIONS"),
    ("system tables", "SELECT key FROM system.local"),
    ("schema tables", "SELECT keyspace_name FROM system_schema.keyspaces"),
  ]
}
