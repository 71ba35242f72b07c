// What a journal holds. It is cut into periods of five minutes, each of which is one partition.

import Base
import Sessions

public struct JournalEntry {
  public enum Kind: String, RowValue, Sendable {
    case lease, position, events
  }

  /// A later entry with the same key replaces an earlier one.
  public struct Key: Hashable {
    let kind: Kind
    public let profileID: UUID
    public let name: [UInt8]

    /// - Parameter profileID: whose erasure removes the entry.
    public init(_ kind: Kind, profileID: UUID = UUID(high: 0, low: 0), name: [UInt8]) {
      self.kind = kind
      self.profileID = profileID
      self.name = name
    }
  }

  public let key: Key
  /// Since 1970.
  public let timestampMicroseconds: Int64
  public let value: [UInt8]

  public init(_ key: Key, timestampMicroseconds: Int64, value: [UInt8] = []) {
    self.key = key
    self.timestampMicroseconds = timestampMicroseconds
    self.value = value
  }
}

/// Periods are numbered since 1970.
public enum JournalPeriod {
  static let milliseconds: Int64 = 300_000
  /// Their times fit into a timestamp.
  static let numbers = 0...Int64(Int32.max)
  /// After its end, in this order: a write no longer counts, its node deletes it, and any node may. The gaps allow for
  /// leases that are still running, for slow reads and for clocks that differ.
  static let lateMilliseconds: Int64 = 60_000
  static let closingMilliseconds: Int64 = 120_000
  static let overdueMilliseconds: Int64 = 180_000

  public static func number(atMilliseconds time: Int64) -> Int64 { time / milliseconds }

  static func endMilliseconds(of period: Int64) -> Int64 { (period + 1) * milliseconds }
}
