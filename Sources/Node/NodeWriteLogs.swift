// Gives the services this node's write log.

import Base
import Data
import Query
import Replica
import World

/// Loop-bound.
final class NodeWriteLogs: WriteLogs {
  private let log: WriteLog

  init(_ log: WriteLog) { self.log = log }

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

  func drain(capture id: UUID, at hostID: UUID, after segment: LogSegment?, isLast: Bool) async throws -> LogSegment {
    let request = CaptureRequest(id: id, after: segment, isLast: isLast)
    return try await suspend { log.drain(request, at: hostID, completion: $0) }.get()
  }
}
