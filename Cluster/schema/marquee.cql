-- The keyspace the services live in. A new cluster does not have it; until it is made the services answer 503 and say so:
--   marquee schema apply
-- makes it, and brings the tables of an older release to these. The file also loads with cqlsh -f, here and in an
-- unmodified Cassandra; loaded again it adds tables that are missing, and leaves the others as they are.

CREATE KEYSPACE IF NOT EXISTS marquee WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
USE marquee;

-- The core tables, whose layout is fixed (Cluster/docs/cql.md, "Core tables").
CREATE TABLE IF NOT EXISTS users (user_id UUID, email TEXT, subscription TEXT, country TEXT, created_at TIMESTAMP, PRIMARY KEY (user_id));
CREATE TABLE IF NOT EXISTS profiles (user_id UUID, profile_id UUID, name TEXT, avatar_url TEXT, maturity_level TEXT, language TEXT,
  PRIMARY KEY (user_id, profile_id));
CREATE TABLE IF NOT EXISTS viewing_history (profile_id UUID, watched_at TIMESTAMP, video_id TEXT, episode_id TEXT, progress_ms BIGINT,
  completed BOOLEAN, PRIMARY KEY ((profile_id), watched_at, video_id)) WITH CLUSTERING ORDER BY (watched_at DESC);
CREATE TABLE IF NOT EXISTS my_list (profile_id UUID, video_id TEXT, added_at TIMESTAMP,
  PRIMARY KEY ((profile_id), added_at, video_id)) WITH CLUSTERING ORDER BY (added_at DESC);
CREATE TABLE IF NOT EXISTS videos (video_id TEXT PRIMARY KEY, title TEXT, type TEXT, release_year INT, maturity_rating TEXT,
  genres SET<TEXT>, cast LIST<TEXT>, synopsis TEXT, duration_ms BIGINT, artwork MAP<TEXT, TEXT>);
CREATE TABLE IF NOT EXISTS episodes (series_id TEXT, season_number INT, episode_number INT, episode_id TEXT, title TEXT, synopsis TEXT,
  duration_ms BIGINT, PRIMARY KEY ((series_id), season_number, episode_number));

-- Accounts: letters that are to be written, in order, a partition for each hour since 1970; where they go stands with the account
-- alone. And how many an address had lately, by its keyed digest, so that nobody has it flooded.
CREATE TABLE IF NOT EXISTS letters (hour INT, id TIMEUUID, user_id UUID, kind TEXT, tries INT, PRIMARY KEY ((hour), id))
  WITH gc_grace_seconds = 10800;
CREATE TABLE IF NOT EXISTS letters_lately (digest BLOB, kind TEXT, sent INT, next_at TIMESTAMP, PRIMARY KEY ((digest), kind))
  WITH default_time_to_live = 86400;

-- Accounts: the PIN of a profile that has one, as a scrypt hash. lock_id is new with each PIN, so that whoever has opened
-- the profile by an older one is out.
CREATE TABLE IF NOT EXISTS profile_locks (user_id UUID, profile_id UUID, lock_id UUID, pin TEXT, PRIMARY KEY (user_id, profile_id));

-- Catalog: what editors know of a title besides the core, as JSON: its state, when it begins, other languages, markers. And which
-- titles have changed, by minutes since 1970, for search indexes and other systems, for a week: as they are then, where that is known.
CREATE TABLE IF NOT EXISTS publications (video_id TEXT PRIMARY KEY, details TEXT);
CREATE TABLE IF NOT EXISTS title_changes (minute INT, id TIMEUUID, video_id TEXT, what TEXT, members TEXT, title TEXT, PRIMARY KEY ((minute), id))
  WITH default_time_to_live = 604800;
-- Catalog: what a title has been, as JSON, by a digest of that, for 400 days.
CREATE TABLE IF NOT EXISTS title_versions (video_id TEXT, version TEXT, at TIMESTAMP, editor TEXT, title TEXT,
  PRIMARY KEY ((video_id), version)) WITH default_time_to_live = 34560000;

-- Artwork: a title's pictures, a partition for each kind, width and format (variant: poster-320.webp). origin is editor or frame,
-- so that the first row is the best; tag is the image's ETag.
CREATE TABLE IF NOT EXISTS artwork (video_id TEXT, variant TEXT, origin TEXT, tag TEXT, image BLOB,
  PRIMARY KEY ((video_id, variant), origin));

-- Canary: a row a node, written and read each second.
CREATE TABLE IF NOT EXISTS canary (node UUID PRIMARY KEY, beat BIGINT);

-- Web: what operators have done to clients' requests for a while, as JSON; and what they have changed, by day since 1970.
CREATE TABLE IF NOT EXISTS request_filters (scope TEXT, name TEXT, filter TEXT, PRIMARY KEY ((scope), name));
CREATE TABLE IF NOT EXISTS audit (day INT, id TIMEUUID, who TEXT, operation TEXT, about TEXT, what TEXT, status INT,
  PRIMARY KEY ((day), id)) WITH CLUSTERING ORDER BY (id DESC) AND default_time_to_live = 34560000;

-- Playback: where a profile left each title. One row a title, so that resuming is one row read and
-- "continue watching" is one partition read; viewing_history keeps what was watched when.
CREATE TABLE IF NOT EXISTS bookmarks (profile_id UUID, video_id TEXT, episode_id TEXT, position_ms BIGINT, completed BOOLEAN,
  updated_at TIMESTAMP, PRIMARY KEY ((profile_id), video_id));

-- Web: a number that changes after whatever a profile's home page is made of, a row for each writer.
CREATE TABLE IF NOT EXISTS profile_epochs (profile_id UUID, writer BIGINT, epoch BIGINT, PRIMARY KEY ((profile_id), writer))
  WITH default_time_to_live = 86400;

-- Lists: what a profile has said of a title. thumb is up or down. Rows of my_list that were added until unlisted_at are
-- removed, and a bookmark of until hidden_at is not offered to be continued.
CREATE TABLE IF NOT EXISTS title_marks (profile_id UUID, video_id TEXT, thumb TEXT, unlisted_at TIMESTAMP, hidden_at TIMESTAMP,
  PRIMARY KEY ((profile_id), video_id));

-- Events: what players have told, for a week; an event that comes again is the same row. All of one title, region and device
-- are in one of an hour's 64 shards. And their sums, for 400 days.
CREATE TABLE IF NOT EXISTS playback_events (hour TIMESTAMP, shard INT, playback_session_id UUID, sequence INT, video_id TEXT, region TEXT,
  device TEXT, kind TEXT, at TIMESTAMP, duration_ms BIGINT, bitrate INT, error TEXT,
  PRIMARY KEY ((hour, shard), playback_session_id, sequence)) WITH default_time_to_live = 604800;
CREATE TABLE IF NOT EXISTS playback_quality (hour TIMESTAMP, video_id TEXT, region TEXT, device TEXT, starts BIGINT, startup_ms BIGINT,
  played_ms BIGINT, kilobits BIGINT, rebuffers BIGINT, rebuffer_ms BIGINT, switches BIGINT, errors BIGINT, stops BIGINT,
  PRIMARY KEY ((hour), video_id, region, device)) WITH default_time_to_live = 34560000;

-- Events: a sample of an hour's plays, those with the smallest keyed digests; the counts that it gives; what all hours together
-- give; and what nodes poll: when each chart was made, and above which digest a play is not in an hour's sample.
CREATE TABLE IF NOT EXISTS plays (region TEXT, hour TIMESTAMP, digest BIGINT, video_id TEXT, PRIMARY KEY ((region, hour), digest))
  WITH default_time_to_live = 259200;
CREATE TABLE IF NOT EXISTS play_counts (region TEXT, hour TIMESTAMP, sampled DOUBLE, plays FROZEN<MAP<TEXT, DOUBLE>>,
  PRIMARY KEY ((region), hour)) WITH default_time_to_live = 691200;
CREATE TABLE IF NOT EXISTS charts (region TEXT PRIMARY KEY, version BIGINT, hour TIMESTAMP, sampled DOUBLE, top FROZEN<MAP<TEXT, DOUBLE>>,
  recent FROZEN<MAP<TEXT, DOUBLE>>) WITH default_time_to_live = 604800;
CREATE TABLE IF NOT EXISTS chart_versions (scope TEXT, region TEXT, version BIGINT, hour TIMESTAMP, threshold BIGINT,
  PRIMARY KEY ((scope), region)) WITH default_time_to_live = 604800;
-- Events: which partitions of plays or events have grown since they were counted, a row for each writer.
CREATE TABLE IF NOT EXISTS recounts (kind TEXT, hour TIMESTAMP, part TEXT, writer BIGINT, at BIGINT, PRIMARY KEY ((kind, hour), part, writer))
  WITH default_time_to_live = 172800;

-- Training: a recommender's bytes, in pieces; marquee_strong.recommenders says which version stands.
CREATE TABLE IF NOT EXISTS recommender_parts (version BIGINT, part INT, bytes BLOB, PRIMARY KEY ((version, part)))
  WITH default_time_to_live = 2592000;

-- Home: rows that only some profiles are shown; and, by a digest of each profile, whether it saw its page and played something.
CREATE TABLE IF NOT EXISTS experiments (scope TEXT, name TEXT, seed BIGINT, row_kind TEXT, percent INT, PRIMARY KEY ((scope), name));
CREATE TABLE IF NOT EXISTS experiment_profiles (seed BIGINT, digest BIGINT, shown_at TIMESTAMP, played_at TIMESTAMP,
  PRIMARY KEY ((seed), digest)) WITH default_time_to_live = 7776000;

-- Playback: who was let play what, and who was not, and why (refusal names the problem), for 90 days.
CREATE TABLE IF NOT EXISTS playback_decisions (user_id UUID, playback_session_id TIMEUUID, profile_id UUID, video_id TEXT, refusal TEXT,
  why TEXT, PRIMARY KEY ((user_id), playback_session_id))
  WITH CLUSTERING ORDER BY (playback_session_id DESC) AND default_time_to_live = 7776000;

-- Encoding: what of a title is published, one row a title, written when its files stand on their holders.
-- dash_path and hls_path are below /media/ on each holder (a node's host id); variants, audio_tracks and subtitle_tracks
-- are JSON arrays as the API shows them: [{"bitrate", "resolution", "codec", "hdr", "manifest_url",
-- "segment_duration_ms"}], [{"language", "format"}], [{"language", "format", "kind"}]. trick_play_path is the index of its thumbnails.
-- report is JSON: the names of its page and of its shots' figures, and a summary.
CREATE TABLE IF NOT EXISTS encodes (video_id TEXT PRIMARY KEY, job_id UUID, attempt_id UUID, encoding_profile TEXT, dash_path TEXT,
  hls_path TEXT, variants TEXT, audio_tracks TEXT, subtitle_tracks TEXT, segment_duration_ms INT, duration_ms BIGINT,
  holders SET<TEXT>, published_at TIMESTAMP, trick_play_path TEXT, chapters TEXT, quality TEXT, report TEXT);

-- Encoding: subtitles that were sent for a title (track: en, en.forced, en.sdh); each encode of it publishes them.
CREATE TABLE IF NOT EXISTS subtitles (video_id TEXT, track TEXT, webvtt TEXT, PRIMARY KEY ((video_id), track));

-- Encoding: a job is a partition: what it is about, and a row for each of its tasks with its last attempt. state and
-- failure hold codes; outcome (done, held, failed) stands apart from state, so that no late heartbeat undoes an end; failed is
-- written with timestamp 1 and held with 2, so that done wins. quality has the verdict and the remarks as JSON. result names the
-- piece that a task has made; the first task's chunks says which other tasks there are.
-- Open jobs, a worker's notes and the workers themselves are a partition each. Of
-- the open jobs a row read again after its deletion is harmless, so their tombstones may go as soon as no hint is older.
CREATE TABLE IF NOT EXISTS encode_jobs (job_id UUID, video_id TEXT STATIC, title TEXT STATIC, upload_id UUID STATIC,
  upload_node TEXT STATIC, created_at TIMESTAMP STATIC, task INT, state TEXT, outcome TEXT, progress_percent INT,
  attempt INT, attempt_id UUID, worker TEXT, heard_at TIMESTAMP, failure TEXT, failure_details TEXT, quality TEXT, source_key TEXT STATIC,
  recipe TEXT STATIC, priority INT STATIC, paused BOOLEAN STATIC, given_up TEXT STATIC, result TEXT, chunks INT, frames INT, began_at TIMESTAMP,
  PRIMARY KEY ((job_id), task));
CREATE TABLE IF NOT EXISTS open_encode_jobs (shard INT, job_id UUID, PRIMARY KEY ((shard), job_id)) WITH gc_grace_seconds = 10800;
-- What an overruling publishes, as JSON. Its files are kept as long as it is: 30 days.
CREATE TABLE IF NOT EXISTS held_encodes (job_id UUID PRIMARY KEY, publication TEXT) WITH default_time_to_live = 2592000;
-- All jobs, the newest first, to be looked through: a partition holds those of 365 days, numbered since 1970.
CREATE TABLE IF NOT EXISTS encode_jobs_by_period (period INT, job_id UUID, PRIMARY KEY ((period), job_id))
  WITH CLUSTERING ORDER BY (job_id DESC);
CREATE TABLE IF NOT EXISTS encode_assignments (worker TEXT, job_id UUID, task INT, attempt_id UUID,
  PRIMARY KEY ((worker), job_id, task));
CREATE TABLE IF NOT EXISTS encode_workers (pool TEXT, worker TEXT, slots INT, running INT, PRIMARY KEY ((pool), worker));
