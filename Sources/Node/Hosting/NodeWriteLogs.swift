// Gives the services this node's write log.

import Base
import Data
import Replica
import Sessions
import Storage
import World

/// Loop-bound.
final class NodeWriteLogs: WriteLogs {
  /// Below the spool's prefix.
  private static let stateKey = Array("backup/shipper".utf8)

  private let log: WriteLog
  private let store: Store

  init(_ log: WriteLog, store: Store) {
    self.log = log
    self.store = store
  }

  var spooledBytes: Int { log.spool.bytes }
  var hasOverflowed: Bool { log.spool.hasOverflowed }

  func spool(for target: String?, maxBytes: Int) throws { try log.spool.open(target: target, maxBytes: maxBytes) }

  func setBuffering(_ isWanted: Bool) { log.spool.setBuffering(isWanted) }

  func ship(_ send: (LogSegment) async throws -> Void) async throws -> Bool {
    let segment = try await suspend { log.spool.nextSegment(completion: $0) }.get()
    try await send(segment)
    try log.spool.shipped(segment)
    return segment.hasMore
  }

  func shipperState() -> [UInt8]? { try? store.getLocal(Self.stateKey) }

  func save(shipperState: [UInt8]) async throws {
    try store.putLocal(Self.stateKey, shipperState)
    let failure: StorageFailure? = await suspend { store.afterSync($0) }
    if let failure { throw failure }
  }

  func drain(capture id: UUID, at hostID: UUID, after segment: LogSegment?, isLast: Bool) async throws -> LogSegment {
    let request = CaptureRequest(id: id, after: segment, isLast: isLast)
    return try await suspend { log.drain(request, at: hostID, completion: $0) }.get()
  }
}
