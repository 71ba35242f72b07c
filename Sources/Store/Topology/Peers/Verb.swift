// The table of numbers: every kind of message that nodes send, and its lane. What a message holds and what a node does
// with it stands in the room that declares it (`Call`, `Notice`); this table is the one place besides.

/// What a message asks or says. A number is never given to another meaning; 6, 9, 11, 13, 15, 17 and 19 were answers
/// before they shared one number; 12 had the first seed change the schema. The sender of a new verb waits for its
/// `FeatureGate`.
public enum Verb: UInt8, Sendable, CaseIterable {
  // Peers
  case hello = 1
  /// A question was not answered, and why (`PeerFailure`).
  case failure = 2
  /// To the question whose id it bears.
  case answer = 4
  case ping = 14
  /// A number that the other side is to seal (`PeerProof`).
  case challenge = 27
  /// The hello of a node that shows that it knows the cluster's secret.
  case sealedHello = 28

  // Replica
  case write = 3
  case read = 5
  case readDigest = 16
  /// What `read` and `readDigest` ask, for a node that fetches ranges.
  case fetch = 25
  case fetchDigest = 26
  /// A write for a datacenter, to be passed on there.
  case forward = 18
  /// A write that its replica missed.
  case handOver = 22
  /// What a node that leaves has kept for one that is away.
  case bequeath = 29
  case storeBatch = 20
  case removeBatch = 21

  /// Asks for rows, and for a promise to accept nothing older than a ballot.
  case prepare = 30
  case accept = 31
  /// A proposal is decided.
  case learn = 32
  /// What was accepted under some ballots is decided.
  case decided = 36
  /// Asks which of some decisions have not been heard of.
  case findMissed = 37
  /// Asks to bring to an end what is half done.
  case settle = 33
  /// Asks for a read where the changes of a partition meet.
  case readSerially = 34

  // Query
  /// A conditional statement for the node where the changes of its partition meet.
  case decide = 35
  /// A read that many nodes make alike (`SharedReads`).
  case shareRead = 60
  /// A page of a scan that starting nodes share (`SharedScans`).
  case sharePage = 62
  /// Asks for the last result of a read, while an external store is down (`LastKnownRows`).
  case recallRows = 63

  // Membership
  case gossip = 7
  case pullSchema = 8
  case pushSchema = 10
  case relaySchema = 61
  /// Asked of whoever leads the metadata log.
  case orderSchema = 24
  /// Among those who keep the metadata log.
  case log = 23
  /// Asks for a node's clock, and how it is.
  case vitals = 38

  // Repair
  /// The steps of a round (`RepairRound`).
  case repairBegin = 39
  case repairPlan = 40
  case repairDigests = 41
  case repairDifference = 42
  case repairWrite = 43
  case repairFinish = 44
  case repairCommit = 45
  /// Asks for a replica's repair marks.
  case repairMarks = 46
  /// Tells how far a node's disk has come (`RollbackDetector`).
  case progress = 47

  // Backup
  /// Asks for what a node has stored while a backup runs.
  case drainCapture = 48
  /// Between the nodes' backup services (`Backup/BackupPeers.swift`).
  case backupRequest = 55

  // Snapshots
  /// Takes, lists or clears a node's snapshots.
  case manageSnapshots = 49
  /// Asks which ranges of a table a snapshot has.
  case findSnapshot = 50
  case readSnapshot = 51

  // Counters and indexes
  /// A counter update for the node where the changes of its partition meet.
  case updateCounters = 52
  case lookUpIndex = 53

  // Node
  /// Asks for a node's figures, for the console.
  case figures = 54
  /// Asks for a node's recent failed requests.
  case failures = 58
  /// Asks for those of a node's settings that all nodes should share.
  case sharedSettings = 64
  /// An HTTP request for the node that remembers its stream (`RequestForwarder`).
  case forwardRequest = 65

  /// The connection that it goes over.
  public var lane: Lane {
    switch self {
    case .handOver, .bequeath, .fetch, .fetchDigest, .repairBegin, .repairPlan, .repairDigests, .repairDifference,
      .repairWrite, .repairFinish, .repairCommit, .repairMarks, .drainCapture, .backupRequest, .readSnapshot,
      .sharePage:
      .bulk
    default: .requests
    }
  }
}

/// Each peer is reached over two connections, so that what is much never stands in front of what is urgent.
public enum Lane: UInt8, Sendable, CaseIterable {
  /// What somebody waits for.
  case requests = 0
  /// What may take its time: hints, ranges that a node gains, repair.
  case bulk = 1
}
