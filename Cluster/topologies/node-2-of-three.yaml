# Node 2 of a cluster of 3, as `marquee cluster up` writes it. Yours to change.

# The cluster's name. A node of another cluster is refused.
cluster_name: marquee

# The store's folder, for this node alone. A relative path begins at this file's folder.
data_directory: data

# Uploads and published media. Empty: media, inside the data directory.
media_directory: ""

# Nodes that are asked first: the same list, in the same order, on every node, as ADDRESS or
# ADDRESS:PORT. The first of them begins the cluster. Empty: this node is its own seed.
seeds: [127.0.0.1, 127.0.0.2, 127.0.0.3]

# Where the node stands.
datacenter: datacenter1

# Copies stand in different racks where there are enough: a machine that runs several nodes is one.
rack: rack1

# Ranges of the ring this node takes. Fixed when its data directory is made.
num_tokens: 16

# When a write is acknowledged. periodic: when the log has it; it is synced at most 100 ms later, so a
# killed process loses nothing, a machine without power its last moments. group: when it is synced.
durability: periodic

# A node uses one core. The addresses of all nodes of this machine: `marquee host up` runs one at each,
# its folder in data_directory. Empty: one node, at listen.address.
host_addresses: []

# A file with the secret (at least 32 characters) that signs bearer tokens, the same on every node.
# Further lines are secrets that are believed still; SIGHUP has it read again. Empty: the HTTP API
# admits nobody. `marquee token` mints a token with it.
token_secret_file: ../token-secret

# A file with another secret, the same on every node: who does not know it is no node. Empty: who
# reaches the internode port is one; it must be on loopback, or have server_encryption_options.
cluster_secret_file: ../cluster-secret

# true: that port may be open with neither of them. Then its network alone keeps strangers out.
trust_whoever_reaches_the_internode_port: false

# In which country an IP address is: a file in MaxMind's format (.mmdb). A title that is not licensed
# everywhere needs it. Empty: that of Debian's geoip-database, where it is installed.
country_database: ""

# true: the node probes the store and the API once a second; `marquee canary` shows what it finds.
canary: true

# After an upgrade, the previous release can be put back until every node has run this one for so long.
# Then the cluster's feature level rises. See `marquee help upgrade`.
feature_level_delay_s: 3600

# Who may speak CQL. AllowAllAuthenticator: everybody. PasswordAuthenticator: who stands in
# credentials_file. Without TLS passwords travel in the open.
authenticator: AllowAllAuthenticator

# Names and passwords, the same on every node; read again when it changes. `marquee credentials set NAME`
# writes it. Roles that CREATE ROLE makes come in besides; `cassandra` makes the first.
credentials_file: ""

# What they may do. AllowAllAuthorizer: everything. CassandraAuthorizer: what GRANT says; the same on
# every node.
authorizer: AllowAllAuthorizer

# Where the node listens. Each port must be free.
listen:
  # An IP address of this machine that drivers, players and the other nodes can reach: they are told it.
  address: 127.0.0.2
  # Where a port listens, if elsewhere. 0.0.0.0: every IPv4 address there is; "::": every IPv6 one.
  cql_address: ""
  http_address: ""
  internode_address: ""
  admin_address: ""
  # Cassandra drivers and cqlsh.
  cql_port: 9042
  # The API and media.
  http_port: 8080
  # The same under TLS, with the certificate of client_encryption_options; the same on every node.
  # Then http_port is for nodes and operators alone: keep it from the public. 0: none.
  https_port: 0
  # The other nodes.
  internode_port: 7000
  # Metrics, health, status, ring: keep it from the public. Reading asks for nothing on
  # loopback, and elsewhere for a token with the scope operations, as changes do (`marquee token`).
  admin_port: 10000
  # Names by which that port is asked, besides addresses and localhost: others are refused, so that no
  # web page can have a browser ask it.
  admin_names: []
  # IP addresses of the proxies before http_port: what they say in X-Forwarded-For is where a client is.
  # Without them all of a proxy's clients are one, with one client's limits.
  http_proxies: []

# TLS for drivers and for https_port. Files are PEM and are read again when they change, and at SIGHUP;
# relative paths begin at this file's folder.
client_encryption_options:
  # Whether the CQL port speaks TLS, and nothing else.
  enabled: false
  optional: false
  # The node's certificate, then those that lead to its authority.
  certificate: ""
  # Its key, without a pass phrase.
  private_key: ""
  # The authorities whose clients are let in; for require_client_auth.
  ca: ""
  # Whether a client must show a certificate.
  require_client_auth: false

# TLS between nodes. Both sides show a certificate of the same authority, which should be another than
# the drivers' one: whoever has such a certificate is believed to be a node.
server_encryption_options:
  # none or all; the same on every node.
  internode_encryption: none
  # The node's certificate, then those that lead to its authority.
  certificate: ""
  # Its key, without a pass phrase.
  private_key: ""
  # The authority of the nodes' certificates.
  ca: ""
  # Whether a node's certificate must name the address that it is reached at. One that also names host ids
  # (URI:urn:uuid:HOST-ID, as marquee status shows them) is good for these alone.
  require_endpoint_verification: false

# Budgets of memory.
memory:
  # What the store gathers before it writes a table; it holds two.
  write_buffer_mib: 4
  # Blocks of tables, as read from disk.
  block_cache_mib: 32
  # Merged rows. 0: none.
  row_cache_mib: 64
  # Answers that may wait for one slow client before the node reads no more from it.
  connection_output_mib: 8
  # Results of more than 64 KiB, being built or waiting for their clients. Over it the next ones wait.
  results_mib: 96
  # Prepared statements.
  prepared_statements_mib: 4

# Over a limit a client is told so (OVERLOADED, 429) or waits; nothing grows.
limits:
  # One CQL frame.
  frame_mib: 16
  # One statement's data.
  mutation_mib: 16
  # Connections of drivers.
  cql_connections: 4096
  # Connections of players and API clients.
  http_connections: 1024
  # Requests a second that one account, or one address without a token, may make of the HTTP API.
  http_requests_per_s: 100
  # CQL requests under way on one connection.
  requests_per_connection: 1024
  # CQL requests under way on the node.
  requests_in_flight: 16384
  # Rows of one page, whatever the driver asks for.
  page_rows: 10000
  # Hints on disk for nodes that are down.
  hints_mib: 256
  # One uploaded clip.
  upload_mib: 16384
  # Clips that wait on this node for one who uploads.
  uploads_mib: 131072
  # Seconds for which players can fetch media after the last renewal of their stream.
  media_pass_s: 600

# How long a coordinator waits for replicas, in milliseconds.
timeouts:
  read_ms: 5000
  write_ms: 2000

# What is kept for nodes that are away, and how fast they get it, in cassandra.yaml's words.
recovery:
  # Whether writes that a node misses are kept for it.
  hinted_handoff_enabled: true
  # Nothing is kept for a node that is dead for longer.
  max_hint_window_ms: 10800000
  # Hints on disk for one node; limits.hints_mib bounds those for all.
  max_hints_size_per_host_mib: 128
  # KiB a second that a node which comes back gets, from all others together. 0: no bound.
  hinted_handoff_throttle_kib: 1024
  # Batches that are not done yet. Over it coordinators are told OVERLOADED.
  batchlog_mib: 64
  # KiB a second of batches whose coordinator died, from all nodes together. 0: no bound.
  batchlog_replay_throttle_kib: 1024
  # What conditional writes agreed on is forgotten for partitions that nobody has changed for so long.
  paxos_purge_grace_period_s: 86400
  # A node whose clock is further from most others' refuses writes that bring no timestamp. 0: never.
  max_clock_skew_ms: 2000

# How this node encodes.
encoding:
  # Absolute path. Empty: the one beside the marquee binary, else the system's.
  ffmpeg: ""
  # The same for ffprobe.
  ffprobe: ""
  # The same for Shaka Packager, which encrypts.
  packager: ""
  # Chunks that this node works on at a time. 0: it takes none.
  workers: 1
  # Cores that all of them may keep busy together. 0: one for each worker.
  threads: 0
  # CPU time of one ffmpeg; after it the encode has failed.
  cpu_seconds: 14400
  # The profile of jobs made here that name none: per_shot_optimal, per_title or fixed_ladder.
  profile: per_shot_optimal
  # The same for how hard the encoder works: veryfast, faster, medium or slow.
  preset: medium
  # About so many seconds of a title are a chunk: what a worker takes, and what its death costs.
  chunk_s: 20
  # Sound is brought to this loudness (EBU R 128), as far as its peaks allow.
  loudness_lufs: -23

# How published files are kept.
media:
  # How often all files are read, at 16 MiB a second, and the damaged ones fetched anew.
  scrub_s: 86400
  # A bucket that has one more copy of every file, such as https://s3.example.org/BUCKET; the same on
  # every node, and this cluster's alone. Empty: none.
  s3_url: ""
  s3_region: us-east-1
  # One line: ACCESS_KEY:SECRET_KEY.
  s3_credentials_file: ""

# Widevine, PlayReady and FairPlay in ClearKey's place. The same on every node.
drm:
  # Gives titles their keys, by CPIX (SPEKE 2.0). Empty: ClearKey.
  key_server_url: ""
  # One line: the Authorization header for all of these servers.
  credentials_file: ""
  # Licence servers. Each has to give no other key than the request's X-Key-Id.
  widevine_url: ""
  playready_url: ""
  fairplay_url: ""
  fairplay_certificate_url: ""

# Letters to customers: who forgets a password gets another by one. The same on every node.
mail:
  # smtp://HOST:PORT or smtps://HOST:PORT; file:FOLDER, an absolute path, to develop with. Empty: none
  # are written.
  url: ""
  # The sender's address.
  from: ""
  # Who logs in to the mail server; only over TLS. Empty: nobody.
  user: ""
  password_file: ""
  # Where letters lead: SITE/password#CODE and SITE/address#CODE. Empty: they have codes alone.
  site: ""

# How plans are paid for. The same on every node.
billing:
  # none: every account has a plan for nothing. test: plans are sold, and no money moves. stripe: it does.
  provider: none
  url: "https://api.stripe.com"
  # Stripe's secret key.
  key_file: ""
  # The signing secret of Stripe's endpoint, which is to lead to /api/v1/billing/webhooks.
  webhook_secret_file: ""
  # The company's other systems, with spaces between: each is sent every event of every account.
  event_urls: ""
  # What these events are signed with.
  event_secret_file: ""
