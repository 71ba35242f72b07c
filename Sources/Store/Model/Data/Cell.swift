// What a row is made of. Times of a deletion or an expiry are seconds since 1970; timestamps that order writes are
// microseconds, as drivers send them.

/// A cell whose path and value are ranges of its row's bytes.
public typealias CellSpan = RowCell<Range<Int>>
/// A cell with bytes of its own, on its way into or out of a row.
public typealias Cell = RowCell<[UInt8]>

/// One column's (or one collection element's) value at a timestamp, or the mark that it was deleted.
public struct RowCell<Bytes: Equatable & Sendable>: Equatable, Sendable {
  /// The column's storage id (`Column.id`).
  public var column: UInt16
  /// Which element of a multi-cell collection: a set's element, a map's key, a list's timeuuid; nil otherwise.
  public var path: Bytes?
  public var timestampMicroseconds: Int64
  /// Seconds to live as asked for; 0 is for ever.
  public var ttlSeconds: Int32
  /// When an expiring cell expires, or when a tombstone was made; 0 for a live cell.
  public var localDeletionSeconds: Int64
  /// Nil is a tombstone.
  public var value: Bytes?

  @inlinable
  public init(
    column: UInt16, path: Bytes? = nil, timestampMicroseconds: Int64, ttlSeconds: Int32 = 0,
    localDeletionSeconds: Int64 = 0, value: Bytes?
  ) {
    self.column = column
    self.path = path
    self.timestampMicroseconds = timestampMicroseconds
    self.ttlSeconds = ttlSeconds
    self.localDeletionSeconds = localDeletionSeconds
    self.value = value
  }

  @inlinable public var isTombstone: Bool { value == nil }
  @inlinable public var isExpiring: Bool { ttlSeconds > 0 && value != nil }

  @inlinable
  public func isLive(nowInSeconds: Int64) -> Bool {
    countStep()
    return value != nil && (ttlSeconds == 0 || nowInSeconds < localDeletionSeconds)
  }

  func mapBytes<Other>(_ transform: (Bytes) -> Other) -> RowCell<Other> {
    RowCell<Other>(
      column: column, path: path.map(transform), timestampMicroseconds: timestampMicroseconds, ttlSeconds: ttlSeconds,
      localDeletionSeconds: localDeletionSeconds, value: value.map(transform))
  }
}

/// A deletion of a row, a partition, a range or a whole collection: hides what has no greater timestamp.
public struct Deletion: Equatable, Sendable {
  public var timestampMicroseconds: Int64
  public var localDeletionSeconds: Int64

  public init(timestampMicroseconds: Int64, localDeletionSeconds: Int64) {
    self.timestampMicroseconds = timestampMicroseconds
    self.localDeletionSeconds = localDeletionSeconds
  }

  public func hides(_ timestampMicroseconds: Int64) -> Bool { timestampMicroseconds <= self.timestampMicroseconds }

  func supersedes(_ other: Deletion) -> Bool {
    timestampMicroseconds != other.timestampMicroseconds
      ? timestampMicroseconds > other.timestampMicroseconds : localDeletionSeconds > other.localDeletionSeconds
  }
}

/// The mark an INSERT leaves, by which a row without any value is there.
public struct Liveness: Equatable, Sendable {
  public var timestampMicroseconds: Int64
  public var ttlSeconds: Int32
  /// When it expires; 0 for never.
  public var expirySeconds: Int64

  public init(timestampMicroseconds: Int64, ttlSeconds: Int32 = 0, expirySeconds: Int64 = 0) {
    self.timestampMicroseconds = timestampMicroseconds
    self.ttlSeconds = ttlSeconds
    self.expirySeconds = expirySeconds
  }

  public func isLive(nowInSeconds: Int64) -> Bool { ttlSeconds == 0 || nowInSeconds < expirySeconds }
}

/// What was deleted of one multi-cell collection as a whole.
public struct CollectionDeletion: Equatable, Sendable {
  public var column: UInt16
  public var deletion: Deletion

  public init(column: UInt16, deletion: Deletion) {
    self.column = column
    self.deletion = deletion
  }
}
