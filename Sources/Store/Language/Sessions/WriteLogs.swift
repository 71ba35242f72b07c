// The nodes' write logs (`Data/LoggedWrite.swift`), as backups read them.

import Base
import Data

/// Loop-bound.
public protocol WriteLogs: AnyObject {
  /// Keeps this node's log on disk until it is shipped. Must be called before the node takes writes.
  /// - Parameter target: nil if continuous backup is off.
  func spool(for target: String?, maxBytes: Int) throws
  /// Whether the spool may be in memory only. A crash then leaves a gap in this node's log.
  func setBuffering(_ isWanted: Bool)
  var spooledBytes: Int { get }
  /// Whether writes are being left out of the spool.
  var hasOverflowed: Bool { get }
  /// Passes the spool's oldest records on, and deletes them unless that throws.
  /// - Returns: whether more are waiting.
  func ship(_ send: (LogSegment) async throws -> Void) async throws -> Bool
  /// A record of the shipper's own. It is deleted with the spool when the target changes.
  func shipperState() -> [UInt8]?
  /// Returns when the record, and every write before it, has been synced.
  func save(shipperState: [UInt8]) async throws

  /// What a node has stored since the segment before. The first call for an ID starts the capture there.
  /// - Parameter isLast: ends it.
  func drain(capture id: UUID, at hostID: UUID, after segment: LogSegment?, isLast: Bool) async throws -> LogSegment
}
