-- What must never be wrong: who is let in, who is signed in, what plays. These tables are changed by conditional writes and
-- read at SERIAL alone, so a keyspace of their own may lie in other datacenters than the rest: over three of them it
-- bears the loss of one. `marquee schema apply` makes it; the file also loads with cqlsh -f, here and in an unmodified
-- Cassandra.

CREATE KEYSPACE IF NOT EXISTS marquee_strong WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
USE marquee_strong;

-- Whose an e-mail address is. Its digest is keyed, so that no file holds an address as a key, which outlives its row.
CREATE TABLE IF NOT EXISTS addresses (digest BLOB PRIMARY KEY, user_id UUID);
-- What digests are keyed by: made once for a cluster.
CREATE TABLE IF NOT EXISTS secrets (name TEXT PRIMARY KEY, secret TEXT);

-- All that is decided about one account, in one order: version is new with each change, which names the one before.
-- Rows of kind session are who is signed in: by turn the newest refresh token, by esn the device's serial number, by lock_id the
-- profile that it has opened (marquee.profile_locks). Those of kind stream are what plays, on a lease and the plan that it began with, those of kind download what
-- devices keep, both until held_until, those of kind returned what was given back and can be fetched until then; those of kind profile say which profiles there are. leaving is the address's digest, once
-- the account is being erased.
CREATE TABLE IF NOT EXISTS accounts (user_id UUID, version UUID STATIC, password TEXT STATIC, is_confirmed BOOLEAN STATIC, leaving TEXT STATIC,
  kind TEXT, id UUID, session_id UUID, device TEXT, turn BIGINT, created_at TIMESTAMP, used_at TIMESTAMP, video_id TEXT, held_until TIMESTAMP,
  esn TEXT, lock_id UUID, profile_id UUID, plan TEXT, PRIMARY KEY ((user_id), kind, id));

-- Sessions that are being ended, by minutes since 1970. Every node follows this list at QUORUM to close their access tokens.
CREATE TABLE IF NOT EXISTS sign_outs (minute INT, at TIMESTAMP, session_id UUID, PRIMARY KEY ((minute), at, session_id))
  WITH default_time_to_live = 600 AND gc_grace_seconds = 10800;

-- Who works here, in one partition (team is 'all'): a scrypt hash, and roles of content, support and operator.
CREATE TABLE IF NOT EXISTS staff (team TEXT, name TEXT, version UUID, password TEXT, roles SET<TEXT>, PRIMARY KEY ((team), name));

-- What was answered to whom gave his request an Idempotency-Key, by a digest of it, for a day; sealed by that key.
CREATE TABLE IF NOT EXISTS requests (digest BLOB PRIMARY KEY, asked BLOB, time TIMEUUID, answer BLOB)
  WITH default_time_to_live = 86400;

-- The recommender that stands, in so many of marquee.recommender_parts, and the lease of the node that trains the next one, not
-- before rests_until. report is JSON: what it has learnt from, and how good it is.
CREATE TABLE IF NOT EXISTS recommenders (name TEXT PRIMARY KEY, fence BIGINT, holder TEXT, held_until TIMESTAMP, version BIGINT, parts INT,
  rests_until TIMESTAMP, report TEXT);

-- Where, when and on which plans a title may be shown: a row is a window, or a blackout. Without territories (ISO 3166), plans or
-- times it is for all of them; a title without rows may be shown everywhere, one that is taken down nowhere.
CREATE TABLE IF NOT EXISTS licences (video_id TEXT, taken_down_at TIMESTAMP STATIC, taken_down_why TEXT STATIC, id UUID, is_blackout BOOLEAN,
  territories SET<TEXT>, plans SET<TEXT>, starts_at TIMESTAMP, ends_at TIMESTAMP, PRIMARY KEY ((video_id), id));

-- What a title is encrypted with, by the name under which players ask for it.
CREATE TABLE IF NOT EXISTS title_keys (name TEXT PRIMARY KEY, video_id TEXT, content_key BLOB);

-- A row a node, which its canary changes each second.
CREATE TABLE IF NOT EXISTS canary (node UUID PRIMARY KEY, beat BIGINT);

-- All of an account's billing, in one order: version grows with each change, which names the one before. Bodies are JSON. The row of
-- kind account says where it stands, that of kind tasks what others have been told; rows of the kinds adjustment, document
-- (invoices and credit notes), payment, entry (the ledger) and event are counted from 1. No row names a person.
CREATE TABLE IF NOT EXISTS billing (user_id UUID, version BIGINT STATIC, kind TEXT, n BIGINT, body TEXT, PRIMARY KEY ((user_id), kind, n));

-- When an account is to be looked at, and the version that said so; written before that version. A row that is read
-- again after its deletion is harmless. billing_shards has the lease of each shard.
CREATE TABLE IF NOT EXISTS billing_due (shard INT, due_at TIMESTAMP, user_id UUID, version BIGINT, PRIMARY KEY ((shard), due_at, user_id, version))
  WITH gc_grace_seconds = 10800;
CREATE TABLE IF NOT EXISTS billing_shards (shard INT PRIMARY KEY, fence BIGINT, holder TEXT, held_until TIMESTAMP);

-- Which document has which number in a seller's year (series, such as EU-2026); last is the highest.
CREATE TABLE IF NOT EXISTS invoice_numbers (series TEXT, last BIGINT STATIC, user_id UUID, document BIGINT, serial BIGINT,
  PRIMARY KEY ((series), user_id, document));

-- The price book's versions, in one partition (book is 'all'); and promotions and gifts, by their codes' digests.
CREATE TABLE IF NOT EXISTS price_books (book TEXT, from_day TEXT, body TEXT, PRIMARY KEY ((book), from_day));
CREATE TABLE IF NOT EXISTS billing_codes (digest TEXT PRIMARY KEY, promotion TEXT, amount BIGINT, currency TEXT, redeemed_by UUID);

-- What the test provider knows, as a real one would at its own end.
CREATE TABLE IF NOT EXISTS test_payments (user_id UUID, id TEXT, body TEXT, PRIMARY KEY ((user_id), id));
