// The words that code here may not say, each with its reason and the few files that may. This is the whole list:
// an exception is added here, in sight, with its reason beside it.

/// A pattern of code that is refused outside the named places.
struct Ban {
  enum Pattern {
    /// The text, where no identifier character stands before it (and none behind it, if it ends in one).
    case text(String)
    /// `x!`: a force unwrap or an implicitly unwrapped type.
    case forceUnwrap
    /// `any P`, not a name that is spelled so.
    case existential
  }
  var name: String
  var patterns: [Pattern]
  /// What to do instead.
  var advice: String
  /// Folders the ban holds in; a path is in a folder when it begins with it.
  var folders: [String]
  /// Files or folders inside those that may use it, each with its reason in a comment.
  var allowed: [String] = []
}

/// Where the nodes' own code stands.
let nodeFolders = ["Sources/", "Cluster/Simulation/Simulator/", "Cluster/Simulation/TestWorld/"]
let commandFolders = ["Sources/Commands/", "Sources/marquee/"]
let serviceFolders = ["Sources/Services/", "Sources/Importers/", "Sources/Platform/", "Sources/UI/"]
let migrationFolder = "Sources/Platform/Migrations/"
let allFolders = ["Sources/", "Cluster/", "Tests/", "Tools/"]

/// Rooms on the path of a CQL request: bytes, core, directives; nothing suspends there.
let dataPathFolders = [
  "Sources/Ground/Base/", "Sources/Ground/Codec/", "Sources/Store/Model/Data/", "Sources/Store/Model/Ring/",
  "Sources/Store/Storage/", "Sources/Store/Topology/Gossip/",
  "Sources/Store/Language/CQL/", "Sources/Store/Protocol/Frames/", "Sources/Services/Framework/HTTP/",
  "Sources/Store/Topology/Peers/",
  "Sources/Store/Replication/Replica/", "Sources/Store/Replication/Coordinator/",
  "Sources/Store/Topology/Metadata/", "Sources/Ground/Crypto/",
]

let houseBans: [Ban] = [
  Ban(
    name: "try!", patterns: [.text("try!")], advice: "handle the error, or state the invariant with precondition",
    folders: allFolders),
  Ban(
    name: "force unwrap", patterns: [.forceUnwrap],
    advice: "use guard let, #require in a test, or a precondition that says what must hold", folders: allFolders),
  Ban(name: "as!", patterns: [.text("as!")], advice: "use as? and say what happens otherwise", folders: allFolders),
  Ban(
    name: "print", patterns: [.text("print("), .text("debugPrint("), .text("dump(")],
    advice: "log through Base's Logger", folders: nodeFolders,
    // The command line has the next rule. A simulated run's log is for a person to read.
    allowed: commandFolders + ["Cluster/Simulation/Simulator/SimulatedLog.swift"]),
  Ban(
    name: "unescaped output",
    patterns: [
      "print(", "debugPrint(", "dump(", "puts(", "fputs(", "putchar(", "fwrite(", "vprintf(", "perror(", "stdout",
      "stderr", "write(STDOUT_FILENO", "write(STDERR_FILENO",
    ].map(Ban.Pattern.text),
    advice: "write through Console, which escapes control characters", folders: commandFolders),
  Ban(
    name: "a task of Dispatch's pool",
    patterns: [.text("Task {"), .text("Task{"), .text("Task("), .text("Task.detached")],
    advice: "start it through World's Spawner, which keeps it on the loop's thread", folders: nodeFolders + ["Tests/"],
    allowed: [
      // Nothing yet: Spawner's one leaf uses Task.immediate.
    ]),
  Ban(
    name: "async let", patterns: [.text("async let")], advice: "children start through World's Spawner",
    folders: nodeFolders + ["Tests/"]),
  Ban(
    name: "@concurrent", patterns: [.text("@concurrent")], advice: "work that blocks goes to World's Workers",
    folders: nodeFolders + ["Tests/"]),
  Ban(
    name: "a sleep", patterns: [.text("Task.sleep"), .text("Thread.sleep"), .text("usleep("), .text("nanosleep(")],
    advice: "wait for a condition with a deadline on World's Timers", folders: allFolders),
  Ban(
    name: "system randomness",
    patterns: [
      .text(".random(in"), .text("Bool.random("), .text(".shuffled()"), .text(".shuffle()"), .text(".randomElement()"),
      .text("SystemRandomNumberGenerator"), .text("arc4random"), .text("getrandom("), .text("getentropy("),
      .text("RAND_bytes"),
    ],
    advice: "draw from World's Entropy, or a SeededGenerator whose seed is printed", folders: nodeFolders + ["Tests/"],
    allowed: ["Sources/Ground/Loop/"]),  // the real side of the seam
  Ban(
    name: "the wall clock",
    patterns: [
      .text("ContinuousClock"), .text("SuspendingClock"), .text("clock_gettime("), .text("gettimeofday("),
      .text("Date()"), .text("time(nil)"), .text("DispatchTime"), .text("DispatchQueue"), .text("uv_hrtime("),
    ],
    advice: "read World's Clock", folders: nodeFolders + ["Tests/"],
    allowed: ["Sources/Ground/Loop/", "Tests/Ground/Loop/"]),  // the real side of the seam, and its test
  Ban(
    name: "a test's time limit", patterns: [.text("timeLimit(")],
    advice: "it counts the wait for other tests too; the test runner stops a test that makes no progress",
    folders: ["Tests/"]),
  Ban(
    name: "an unchecked promise to the compiler",
    patterns: [.text("@unchecked Sendable"), .text("nonisolated(unsafe)")],
    advice: "keep it on one loop, or make it Sendable by its parts", folders: allFolders,
    allowed: uncheckedFiles),
  Ban(
    name: "async on the data path", patterns: [.text("async")],
    advice: "the data path is bytes, core, directives: use a completion", folders: dataPathFolders),
  Ban(
    name: "a trap in a decoder",
    patterns: [.text("precondition("), .text("preconditionFailure("), .text("fatalError("), .text("assert(")],
    advice: "bytes from outside throw a typed error (exactly:), they never trap", folders: decoderFiles),
  Ban(
    name: "an existential on a hot path", patterns: [.existential],
    advice: "an existential allocates and hides the callee: use a generic or the type itself", folders: hotFiles),
  Ban(
    name: "tolerating a missing table", patterns: [.text("saysSchemaIsMissing"), .text("hasTable(")],
    advice: "the node adds a service's tables before it starts the service", folders: serviceFolders,
    // The 503 for a cluster without the schema, and the steps that look for an old release's tables.
    allowed: ["Sources/Services/Framework/Web/Problem+Failures.swift", migrationFolder]),
  Ban(
    name: "the quorum flag", patterns: [.text("servedLevel"), .text("hasLackedQuorum")],
    advice: "let the statement throw, or declare what goes on with one replica (OutagePolicy)", folders: serviceFolders,
    allowed: ["Sources/Services/Framework/Web/Dispatcher.swift"]),  // the Consistency header
]

/// What every request runs through.
let hotFiles = [
  "Sources/Ground/Base/ByteReader", "Sources/Ground/Base/ByteWriter", "Sources/Store/Model/Data/Merge",
  "Sources/Store/Model/Data/Partition",
  "Sources/Store/Model/Data/Entry", "Sources/Store/Model/Data/ClusteringCodec", "Sources/Store/Storage/StorageKey",
  "Sources/Store/Storage/ReadRun",
  "Sources/Store/Storage/ReadCache", "Sources/Store/Model/Ring/", "Sources/Store/Protocol/Frames/",
  "Sources/Store/Topology/Peers/Message",
  "Sources/Store/Replication/Coordinator/ReadCore", "Sources/Store/Replication/Coordinator/WriteCore",
]

/// Files in which bytes from outside are read.
let decoderFiles = [
  "Sources/Store/Protocol/Frames/", "Sources/Store/Topology/Peers/Message", "Sources/Store/Topology/Peers/Hello",
  "Sources/Store/Topology/Peers/PeerFailure", "Sources/Store/Replication/Replica/ForwardedWrite",
  "Sources/Store/Replication/Replica/KeptBatch",
  "Sources/Store/Topology/Gossip/NodeState", "Sources/Store/Topology/Metadata/SchemaChanger",
  "Sources/Store/Topology/Membership/NodeRecord",
  "Sources/Ground/Base/PieceReader", "Sources/Services/Framework/HTTP/RequestParser",
  "Sources/Services/Content/Search/SearchSnapshot", "Sources/Services/Content/Search/SearchSegment+Codec",
  "Sources/Services/Discovery/Recommend/Recommender+Codec",
  "Sources/Services/Framework/HTTP/ByteRanges",
  "Sources/Services/Framework/HTTP/Target", "Sources/Services/Framework/HTTP/Dates",
  "Sources/Store/Language/CQL/Parser",
  "Sources/Store/Model/Data/CellReader",
  "Sources/Store/Model/Data/EntryCodec", "Sources/Store/Model/Data/SchemaChange+Codec",
  "Sources/Store/Model/Data/SchemaParts+Codec",
  "Sources/Store/Model/Data/Schema+Codec", "Sources/Store/Model/Data/ClusterMetadata+Codec",
  "Sources/Store/Model/Data/TaggedSection", "Sources/Store/Model/Data/FeatureLevel+Codec",
  "Sources/Store/Model/Data/ClusteringCodec", "Sources/Services/Domain/Media/Fragment.swift",
  "Sources/Services/Domain/Media/Probe",
]

/// Where a type crosses threads by a protocol that the compiler cannot see.
let uncheckedFiles: [String] = [
  "Sources/Ground/World/Executor.swift",  // the loop's job queue: other threads only append, under its lock
  "Sources/Ground/World/Spawner.swift",  // the two leaves between completions and async code, both on the loop's thread
  "Sources/Ground/Loop/",  // hands work and completions between the loop and its workers, under its own lock
]

/// Words that no file of the tree may hold: paths of one person's machine.
let privateFolders = ["home", "root", "Users", "work", "workspace"]
