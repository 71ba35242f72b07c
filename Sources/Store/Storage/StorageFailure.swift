// What storage can answer instead of data. Few cases, each one something a caller does differently.

/// Why a storage operation failed.
public enum StorageFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// A checksum, a structure or a stored value is wrong: not served; to be rebuilt from replicas.
  case corrupt(String)
  /// A file is so damaged that the store is not opened before an operator has had it salvaged.
  case needsSalvage(String)
  /// Rows may be missing there, until other replicas have brought them.
  case quarantined
  case io(String)
  /// No space left: writes fail, reads go on, and writing resumes by itself once there is space again.
  case diskFull(String)
  /// Another node has the data directory open.
  case locked(String)
  /// A newer release has written the data directory.
  case newerFormat(String)
  /// A sync of the log failed. What is on disk is unknown: the node has to stop.
  case syncFailed(String)
  /// Compaction falls behind, or too much waits for the next commit.
  case overloaded
  case closed
  /// One row alone is larger than an answer may be.
  case tooLarge(String)
  /// An index or a view answers no query until it is built.
  case indexNotBuilt(percent: Int)

  /// Whether no later opening in this life can help.
  var isFatal: Bool {
    switch self {
    case .syncFailed, .needsSalvage: true
    default: false
    }
  }

  /// For who asked from afar: without the names of files, which stand in the log.
  public var reason: String {
    switch self {
    case .corrupt, .needsSalvage: "damaged data"
    case .io: "disk failure"
    case .diskFull: "the disk is full"
    case .quarantined, .locked, .newerFormat, .syncFailed, .overloaded, .closed, .tooLarge, .indexNotBuilt: description
    }
  }

  public var description: String {
    switch self {
    case .corrupt(let text): "corrupt data: \(text)"
    case .needsSalvage(let text), .newerFormat(let text): text
    case .quarantined: "rows quarantined while this node rebuilds them (see marquee status)"
    case .io(let text): "disk failure: \(text)"
    case .diskFull(let text): "the disk is full: \(text)"
    case .locked(let text): "the data directory is in use: \(text)"
    case .syncFailed(let text): "a sync failed: \(text)"
    case .overloaded: "storage is overloaded"
    case .closed: "storage is closed"
    case .tooLarge(let text): "read too large: \(text)"
    case .indexNotBuilt(let percent):
      "INDEX_NOT_AVAILABLE (the index or view is \(percent)% built; see marquee index list)"
    }
  }
}
