// What is left of a row when old tombstones and expired values are taken out. Reads and compaction use the same rule,
// so replicas answer alike whether or not they have compacted.

/// Both are seconds since 1970; 0 removes nothing.
public struct PurgeLimits: Equatable, Sendable {
  /// Tombstones made before it, and cells that expired before it, are dropped.
  public var purgeBefore: Int64
  /// A cell that expired before it loses its value, and stays as a tombstone.
  public var expiredBefore: Int64

  public init(purgeBefore: Int64, expiredBefore: Int64) {
    self.purgeBefore = purgeBefore
    self.expiredBefore = expiredBefore
  }

  public func purges(_ deletion: Deletion) -> Bool { deletion.localDeletionSeconds < purgeBefore }

  /// Whether `Row.purge` would change the row.
  public func changes(_ times: DeletionTimes) -> Bool {
    times.earliest < purgeBefore || times.earliestValueExpiry < expiredBefore
  }
}

/// When parts of a row were deleted or expire, in seconds since 1970; `Int64.max` for never.
public struct DeletionTimes: Equatable, Sendable {
  /// The time of the first tombstone or expiry.
  public var earliest = Int64.max
  /// The first expiry of a cell that still has its value.
  public var earliestValueExpiry = Int64.max
  /// The expiry of a row that was inserted with a TTL.
  public var livenessExpiry = Int64.min
  /// The elements of collections that were removed or will expire, and those that were gone before a given time.
  public var mortalElements = 0
  public var overdueElements = 0
}

extension Row {
  /// - Returns: how many tombstones and expired cells were dropped.
  @discardableResult
  public mutating func purge(_ limits: PurgeLimits) -> Int {
    // What a tombstone shadows must not outlive it.
    dropHidden()
    var dropped = spans.count + collectionDeletions.count
    spans.removeAll { ($0.isTombstone || $0.isExpiring) && $0.localDeletionSeconds < limits.purgeBefore }
    collectionDeletions.removeAll { limits.purges($0.deletion) }
    dropped -= spans.count + collectionDeletions.count
    if let own = deletion, limits.purges(own) {
      deletion = nil
      dropped += 1
    }
    if let own = liveness, own.ttlSeconds > 0, own.expirySeconds < limits.purgeBefore {
      liveness = nil
      dropped += 1
    }
    for index in spans.indices where spans[index].isExpiring {
      guard spans[index].localDeletionSeconds < limits.expiredBefore else { continue }
      spans[index].value = nil
      spans[index].ttlSeconds = 0
    }
    return dropped
  }
}

extension Entry {
  /// The time of its oldest tombstone or expiry; `Int64.max` if it has none or cannot be decoded.
  public var earliestDeletionSeconds: Int64 {
    switch kind {
    case .row, .staticRow: EntryCodec.deletionTimes(value).earliest
    case .partitionDeletion: (try? deletion())?.localDeletionSeconds ?? .max
    case .rangeDeletion: (try? rangeDeletion())?.deletion.localDeletionSeconds ?? .max
    }
  }
}
