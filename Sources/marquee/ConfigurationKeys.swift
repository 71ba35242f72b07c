// Every key of the configuration file: its place, its type and range, its default, and the words above it. The reader
// and the writer both go through this one table, so a file that `cluster up` writes, the topologies in
// `Cluster/topologies` and what `serve` takes cannot drift apart.

import Media
import Node
import World

/// A file's values before paths and secrets are resolved.
struct ConfigurationFile: Equatable {
  var address = ""
  /// Those that listeners have for themselves.
  var ownAddresses = (cql: "", http: "", internode: "", admin: "")
  var ports = (cql: 9042, http: 8080, https: 0, internode: 7000, admin: 10000)
  var seeds: [String] = []
  var hostAddresses: [String] = []
  var adminNames: [String] = []
  var httpProxies: [String] = []
  var mediaDirectory = ""
  var tokenSecretFile = ""
  var clusterSecretFile = ""
  var trustsWhoeverReachesInternode = false
  var authenticator = Configuration.Authentication.allowAll.rawValue
  var authorizer = Configuration.Authorization.allowAll.rawValue
  var credentialsFile = ""
  var clientEncryption = ClientEncryption()
  var serverEncryption = ServerEncryption()
  /// Its listen addresses, seeds and media folder are filled in when the whole file was read.
  var values = Configuration(
    clusterName: "", dataDirectory: "", mediaDirectory: "",
    listen: .init(address: "", cqlPort: 0, httpPort: 0, internodePort: 0, adminPort: 0), seeds: [])

  static func == (left: Self, right: Self) -> Bool {
    left.address == right.address && left.ownAddresses == right.ownAddresses && left.ports == right.ports
      && left.seeds == right.seeds
      && left.hostAddresses == right.hostAddresses && left.adminNames == right.adminNames
      && left.httpProxies == right.httpProxies
      && left.mediaDirectory == right.mediaDirectory
      && left.tokenSecretFile == right.tokenSecretFile && left.clusterSecretFile == right.clusterSecretFile
      && left.trustsWhoeverReachesInternode == right.trustsWhoeverReachesInternode
      && left.authenticator == right.authenticator && left.authorizer == right.authorizer
      && left.credentialsFile == right.credentialsFile
      && left.clientEncryption == right.clientEncryption && left.serverEncryption == right.serverEncryption
      && left.values == right.values
  }
}

/// One key.
struct ConfigurationKey {
  enum Kind {
    case flag(WritableKeyPath<ConfigurationFile, Bool>)
    /// One of some words.
    case choice(WritableKeyPath<ConfigurationFile, String>, [String])
    /// Text as it stands.
    case text(WritableKeyPath<ConfigurationFile, String>)
    /// A whole number in a range.
    case integer(WritableKeyPath<ConfigurationFile, Int>, ClosedRange<Int>)
    /// A number of MiB in the file, bytes in the node.
    case mebibytes(WritableKeyPath<ConfigurationFile, Int>, ClosedRange<Int>)
    /// An IP address; one that must be there is one that others can reach.
    case address(WritableKeyPath<ConfigurationFile, String>)
    /// Addresses that others can reach.
    case addresses(WritableKeyPath<ConfigurationFile, [String]>)
    /// Names of machines.
    case names(WritableKeyPath<ConfigurationFile, [String]>)
    case durability
  }

  /// The mapping it stands in; nil: the top.
  var section: String?
  var name: String
  var kind: Kind
  var isRequired = false
  /// What a person reads above the key.
  var comment: String

  var path: String { section.map { "\($0).\(name)" } ?? name }
}

/// A heading of the file.
struct ConfigurationSection {
  var name: String
  var comment: String
}

extension ConfigurationKey {
  static var sections: [ConfigurationSection] {
    [
      ConfigurationSection(
        name: "listen", comment: "Where the node listens. Each port must be free."),
      clientEncryptionSection, serverEncryptionSection,
      ConfigurationSection(name: "memory", comment: "Budgets of memory."),
      ConfigurationSection(
        name: "limits", comment: "Over a limit a client is told so (OVERLOADED, 429) or waits; nothing grows."),
      ConfigurationSection(name: "timeouts", comment: "How long a coordinator waits for replicas, in milliseconds."),
      recoverySection,
      ConfigurationSection(name: "encoding", comment: "How this node encodes."),
      ConfigurationSection(name: "media", comment: "How published files are kept."),
      ConfigurationSection(
        name: "drm", comment: "Widevine, PlayReady and FairPlay in ClearKey's place. The same on every node."),
      ConfigurationSection(
        name: "mail",
        comment: "Letters to customers: who forgets a password gets another by one. The same on every node."),
      ConfigurationSection(name: "billing", comment: "How plans are paid for. The same on every node."),
    ]
  }

  /// Keys of earlier releases that mean nothing any more: their files are taken still.
  static let retired: Set<String> = ["loops"]

  /// In the order of the file.
  static var all: [ConfigurationKey] {
    top + listen + clientEncryption + serverEncryption + memory + limits + timeouts + recovery + encoding + media
      + drm + mail + billing
  }

  private static var top: [ConfigurationKey] {
    [
      ConfigurationKey(
        name: "cluster_name", kind: .text(\.values.clusterName), isRequired: true,
        comment: "The cluster's name. A node of another cluster is refused."),
      ConfigurationKey(
        name: "data_directory", kind: .text(\.values.dataDirectory), isRequired: true,
        comment: "The store's folder, for this node alone. A relative path begins at this file's folder."),
      ConfigurationKey(
        name: "media_directory", kind: .text(\.mediaDirectory),
        comment: "Uploads and published media. Empty: media, inside the data directory."),
      ConfigurationKey(
        name: "seeds", kind: .addresses(\.seeds),
        comment:
          "Nodes that are asked first: the same list, in the same order, on every node, as ADDRESS or\n"
          + "ADDRESS:PORT. The first of them begins the cluster. Empty: this node is its own seed."),
      ConfigurationKey(name: "datacenter", kind: .text(\.values.datacenter), comment: "Where the node stands."),
      ConfigurationKey(
        name: "rack", kind: .text(\.values.rack),
        comment: "Copies stand in different racks where there are enough: a machine that runs several nodes is one."),
      ConfigurationKey(
        name: "num_tokens", kind: .integer(\.values.tokenCount, 1...256),
        comment: "Ranges of the ring this node takes. Fixed when its data directory is made."),
      ConfigurationKey(
        name: "durability", kind: .durability,
        comment:
          "When a write is acknowledged. periodic: when the log has it; it is synced at most 100 ms later, so a\n"
          + "killed process loses nothing, a machine without power its last moments. group: when it is synced."),
      ConfigurationKey(
        name: "host_addresses", kind: .addresses(\.hostAddresses),
        comment:
          "A node uses one core. The addresses of all nodes of this machine: `marquee host up` runs one at each,\n"
          + "its folder in data_directory. Empty: one node, at listen.address."),
      ConfigurationKey(
        name: "token_secret_file", kind: .text(\.tokenSecretFile),
        comment: "A file with the secret (at least 32 characters) that signs bearer tokens, the same on every node.\n"
          + "Further lines are secrets that are believed still; SIGHUP has it read again. Empty: the HTTP API\n"
          + "admits nobody. `marquee token` mints a token with it."),
      ConfigurationKey(
        name: "cluster_secret_file", kind: .text(\.clusterSecretFile),
        comment: "A file with another secret, the same on every node: who does not know it is no node. Empty: who\n"
          + "reaches the internode port is one; it must be on loopback, or have server_encryption_options."),
      ConfigurationKey(
        name: "trust_whoever_reaches_the_internode_port", kind: .flag(\.trustsWhoeverReachesInternode),
        comment: "true: that port may be open with neither of them. Then its network alone keeps strangers out."),
      ConfigurationKey(
        name: "country_database", kind: .text(\.values.countryDatabase),
        comment: "In which country an IP address is: a file in MaxMind's format (.mmdb). A title that is not licensed\n"
          + "everywhere needs it. Empty: that of Debian's geoip-database, where it is installed."),
      ConfigurationKey(
        name: "canary", kind: .flag(\.values.hasCanary),
        comment: "true: the node probes the store and the API once a second; `marquee canary` shows what it finds."),
      ConfigurationKey(
        name: "feature_level_delay_s", kind: .integer(\.values.featureLevelDelaySeconds, 0...366 * 86_400),
        comment:
          "After an upgrade, the previous release can be put back until every node has run this one for so long.\n"
          + "Then the cluster's feature level rises. See `marquee help upgrade`."),
    ] + authentication
  }

  private static var listen: [ConfigurationKey] {
    let ports = 1...65535
    return [
      ConfigurationKey(
        section: "listen", name: "address", kind: .address(\.address), isRequired: true,
        comment: "An IP address of this machine that drivers, players and the other nodes can reach: they are told it."
      ),
      ConfigurationKey(
        section: "listen", name: "cql_address", kind: .address(\.ownAddresses.cql),
        comment: "Where a port listens, if elsewhere. 0.0.0.0: every IPv4 address there is; \"::\": every IPv6 one."),
      ConfigurationKey(
        section: "listen", name: "http_address", kind: .address(\.ownAddresses.http), comment: ""),
      ConfigurationKey(
        section: "listen", name: "internode_address", kind: .address(\.ownAddresses.internode), comment: ""),
      ConfigurationKey(
        section: "listen", name: "admin_address", kind: .address(\.ownAddresses.admin), comment: ""),
      ConfigurationKey(
        section: "listen", name: "cql_port", kind: .integer(\.ports.cql, ports), comment: "Cassandra drivers and cqlsh."
      ),
      ConfigurationKey(
        section: "listen", name: "http_port", kind: .integer(\.ports.http, ports), comment: "The API and media."),
      ConfigurationKey(
        section: "listen", name: "https_port", kind: .integer(\.ports.https, 0...65535),
        comment: "The same under TLS, with the certificate of client_encryption_options; the same on every node.\n"
          + "Then http_port is for nodes and operators alone: keep it from the public. 0: none."),
      ConfigurationKey(
        section: "listen", name: "internode_port", kind: .integer(\.ports.internode, ports), comment: "The other nodes."
      ),
      ConfigurationKey(
        section: "listen", name: "admin_port", kind: .integer(\.ports.admin, ports),
        comment: "Metrics, health, status, ring: keep it from the public. Reading asks for nothing on\n"
          + "loopback, and elsewhere for a token with the scope operations, as changes do (`marquee token`)."),
      ConfigurationKey(
        section: "listen", name: "admin_names", kind: .names(\.adminNames),
        comment: "Names by which that port is asked, besides addresses and localhost: others are refused, so that no\n"
          + "web page can have a browser ask it."),
      ConfigurationKey(
        section: "listen", name: "http_proxies", kind: .names(\.httpProxies),
        comment:
          "IP addresses of the proxies before http_port: what they say in X-Forwarded-For is where a client is.\n"
          + "Without them all of a proxy's clients are one, with one client's limits."),
    ]
  }

  private static var memory: [ConfigurationKey] {
    let sizes = 1...1 << 20
    return [
      ConfigurationKey(
        section: "memory", name: "write_buffer_mib", kind: .mebibytes(\.values.memory.writeBufferBytes, sizes),
        comment: "What the store gathers before it writes a table; it holds two."),
      ConfigurationKey(
        section: "memory", name: "block_cache_mib", kind: .mebibytes(\.values.memory.blockCacheBytes, sizes),
        comment: "Blocks of tables, as read from disk."),
      ConfigurationKey(
        section: "memory", name: "row_cache_mib", kind: .mebibytes(\.values.memory.rowCacheBytes, 0...1 << 20),
        comment: "Merged rows. 0: none."),
      ConfigurationKey(
        section: "memory", name: "connection_output_mib",
        kind: .mebibytes(\.values.memory.connectionOutputBytes, sizes),
        comment: "Answers that may wait for one slow client before the node reads no more from it."),
      ConfigurationKey(
        section: "memory", name: "results_mib", kind: .mebibytes(\.values.memory.resultBytes, sizes),
        comment: "Results of more than 64 KiB, being built or waiting for their clients. Over it the next ones wait."),
      ConfigurationKey(
        section: "memory", name: "prepared_statements_mib",
        kind: .mebibytes(\.values.memory.preparedStatementBytes, sizes), comment: "Prepared statements."),
    ]
  }

  private static var limits: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "limits", name: "frame_mib", kind: .mebibytes(\.values.limits.frameBytes, 1...256),
        comment: "One CQL frame."),
      ConfigurationKey(
        section: "limits", name: "mutation_mib", kind: .mebibytes(\.values.limits.mutationBytes, 1...128),
        comment: "One statement's data."),
      ConfigurationKey(
        section: "limits", name: "cql_connections", kind: .integer(\.values.limits.cqlConnections, 1...100_000),
        comment: "Connections of drivers."),
      ConfigurationKey(
        section: "limits", name: "http_connections", kind: .integer(\.values.limits.httpConnections, 1...100_000),
        comment: "Connections of players and API clients."),
      ConfigurationKey(
        section: "limits", name: "http_requests_per_s",
        kind: .integer(\.values.limits.httpRequestsPerSecond, 1...1 << 20),
        comment: "Requests a second that one account, or one address without a token, may make of the HTTP API."),
      ConfigurationKey(
        section: "limits", name: "requests_per_connection",
        kind: .integer(\.values.limits.requestsPerConnection, 1...32_768),
        comment: "CQL requests under way on one connection."),
      ConfigurationKey(
        section: "limits", name: "requests_in_flight", kind: .integer(\.values.limits.requestsInFlight, 1...1_000_000),
        comment: "CQL requests under way on the node."),
      ConfigurationKey(
        section: "limits", name: "page_rows", kind: .integer(\.values.limits.pageRows, 1...1_000_000),
        comment: "Rows of one page, whatever the driver asks for."),
      ConfigurationKey(
        section: "limits", name: "hints_mib", kind: .mebibytes(\.values.limits.hintBytes, 1...1 << 20),
        comment: "Hints on disk for nodes that are down."),
      ConfigurationKey(
        section: "limits", name: "upload_mib", kind: .mebibytes(\.values.limits.uploadBytes, 1...1 << 24),
        comment: "One uploaded clip."),
      ConfigurationKey(
        section: "limits", name: "uploads_mib", kind: .mebibytes(\.values.limits.uploadsBytes, 1...1 << 24),
        comment: "Clips that wait on this node for one who uploads."),
    ]
  }

  private static var timeouts: [ConfigurationKey] {
    let range = 1...3_600_000
    return [
      ConfigurationKey(
        section: "limits", name: "media_pass_s", kind: .integer(\.values.limits.mediaPassSeconds, 5...86_400),
        comment: "Seconds for which players can fetch media after the last renewal of their stream."),
      ConfigurationKey(
        section: "timeouts", name: "read_ms", kind: .integer(\.values.timeouts.readMilliseconds, range), comment: ""),
      ConfigurationKey(
        section: "timeouts", name: "write_ms", kind: .integer(\.values.timeouts.writeMilliseconds, range), comment: ""),
    ]
  }

  private static var media: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "media", name: "scrub_s", kind: .integer(\.values.media.scrubSeconds, 1...31_536_000),
        comment: "How often all files are read, at 16 MiB a second, and the damaged ones fetched anew."),
      ConfigurationKey(
        section: "media", name: "s3_url", kind: .text(\.values.media.bucketURL),
        comment: "A bucket that has one more copy of every file, such as https://s3.example.org/BUCKET; the same on\n"
          + "every node, and this cluster's alone. Empty: none."),
      ConfigurationKey(section: "media", name: "s3_region", kind: .text(\.values.media.region), comment: ""),
      ConfigurationKey(
        section: "media", name: "s3_credentials_file", kind: .text(\.values.media.credentialsFile),
        comment: "One line: ACCESS_KEY:SECRET_KEY."),
    ]
  }

  private static var drm: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "drm", name: "key_server_url", kind: .text(\.values.drm.keyServerURL),
        comment: "Gives titles their keys, by CPIX (SPEKE 2.0). Empty: ClearKey."),
      ConfigurationKey(
        section: "drm", name: "credentials_file", kind: .text(\.values.drm.credentialsFile),
        comment: "One line: the Authorization header for all of these servers."),
      ConfigurationKey(
        section: "drm", name: "widevine_url", kind: .text(\.values.drm.widevineURL),
        comment: "Licence servers. Each has to give no other key than the request's X-Key-Id."),
      ConfigurationKey(section: "drm", name: "playready_url", kind: .text(\.values.drm.playReadyURL), comment: ""),
      ConfigurationKey(section: "drm", name: "fairplay_url", kind: .text(\.values.drm.fairPlayURL), comment: ""),
      ConfigurationKey(
        section: "drm", name: "fairplay_certificate_url", kind: .text(\.values.drm.certificateURL), comment: ""),
    ]
  }

  private static var billing: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "billing", name: "provider",
        kind: .choice(\.values.billing.providerName, Configuration.Billing.Provider.allCases.map(\.rawValue)),
        comment:
          "none: every account has a plan for nothing. test: plans are sold, and no money moves. stripe: it does."),
      ConfigurationKey(section: "billing", name: "url", kind: .text(\.values.billing.url), comment: ""),
      ConfigurationKey(
        section: "billing", name: "key_file", kind: .text(\.values.billing.keyFile), comment: "Stripe's secret key."),
      ConfigurationKey(
        section: "billing", name: "webhook_secret_file", kind: .text(\.values.billing.webhookSecretFile),
        comment: "The signing secret of Stripe's endpoint, which is to lead to /api/v1/billing/webhooks."),
      ConfigurationKey(
        section: "billing", name: "event_urls", kind: .text(\.values.billing.eventURLs),
        comment: "The company's other systems, with spaces between: each is sent every event of every account."),
      ConfigurationKey(
        section: "billing", name: "event_secret_file", kind: .text(\.values.billing.eventSecretFile),
        comment: "What these events are signed with."),
    ]
  }

  private static var mail: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "mail", name: "url", kind: .text(\.values.mail.url),
        comment: "smtp://HOST:PORT or smtps://HOST:PORT; file:FOLDER, an absolute path, to develop with. Empty: none\n"
          + "are written."),
      ConfigurationKey(
        section: "mail", name: "from", kind: .text(\.values.mail.sender), comment: "The sender's address."),
      ConfigurationKey(
        section: "mail", name: "user", kind: .text(\.values.mail.user),
        comment: "Who logs in to the mail server; only over TLS. Empty: nobody."),
      ConfigurationKey(
        section: "mail", name: "password_file", kind: .text(\.values.mail.passwordFile), comment: ""),
      ConfigurationKey(
        section: "mail", name: "site", kind: .text(\.values.mail.site),
        comment: "Where letters lead: SITE/password#CODE and SITE/address#CODE. Empty: they have codes alone."),
    ]
  }

  private static var encoding: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "encoding", name: "ffmpeg", kind: .text(\.values.encoding.ffmpegPath),
        comment: "Absolute path. Empty: the one beside the marquee binary, else the system's."),
      ConfigurationKey(
        section: "encoding", name: "ffprobe", kind: .text(\.values.encoding.ffprobePath),
        comment: "The same for ffprobe."),
      ConfigurationKey(
        section: "encoding", name: "packager", kind: .text(\.values.encoding.packagerPath),
        comment: "The same for Shaka Packager, which encrypts."),
      ConfigurationKey(
        section: "encoding", name: "workers", kind: .integer(\.values.encoding.workers, 0...256),
        comment: "Chunks that this node works on at a time. 0: it takes none."),
      ConfigurationKey(
        section: "encoding", name: "threads", kind: .integer(\.values.encoding.threads, 0...1024),
        comment: "Cores that all of them may keep busy together. 0: one for each worker."),
      ConfigurationKey(
        section: "encoding", name: "cpu_seconds", kind: .integer(\.values.encoding.cpuSeconds, 1...10_000_000),
        comment: "CPU time of one ffmpeg; after it the encode has failed."),
      ConfigurationKey(
        section: "encoding", name: "profile",
        kind: .choice(\.values.encoding.profile, Recipe.Profile.allCases.map(\.rawValue)),
        comment: "The profile of jobs made here that name none: per_shot_optimal, per_title or fixed_ladder."),
      ConfigurationKey(
        section: "encoding", name: "preset",
        kind: .choice(\.values.encoding.preset, Recipe.Preset.allCases.map(\.rawValue)),
        comment: "The same for how hard the encoder works: veryfast, faster, medium or slow."),
      ConfigurationKey(
        section: "encoding", name: "chunk_s", kind: .integer(\.values.encoding.chunkSeconds, Recipe.chunkRange),
        comment: "About so many seconds of a title are a chunk: what a worker takes, and what its death costs."),
      ConfigurationKey(
        section: "encoding", name: "loudness_lufs",
        kind: .integer(\.values.encoding.loudnessLUFS, Recipe.loudnessRange),
        comment: "Sound is brought to this loudness (EBU R 128), as far as its peaks allow."),
    ]
  }
}

extension Configuration.Billing {
  fileprivate var providerName: String {
    get { provider.rawValue }
    set { provider = Provider(rawValue: newValue) ?? provider }
  }
}
