// The part of a node's write log that one running base backup has not fetched yet. It is kept in memory only: if it is
// lost, the backup sees a gap, which the other replicas' captures may fill.

import Base
import Data

public struct CaptureRequest: ByteCodable {
  /// The backup's.
  let id: UUID
  /// The number of the last segment that arrived, so that one that was lost is sent again.
  let received: UInt64
  /// Ends the capture.
  let isLast: Bool

  public init(id: UUID, after segment: LogSegment?, isLast: Bool = false) {
    self.id = id
    received = segment?.number ?? 0
    self.isLast = isLast
  }

  public func encode(to writer: inout ByteWriter) {
    writer.uuid(id)
    writer.uint64(received)
    writer.flag(isLast)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    id = try reader.uuid()
    received = try reader.uint64()
    isLast = try reader.flag()
  }
}

/// Loop-bound.
final class LogCapture {
  static let maxCount = 4
  private static let maxBytes = 128 << 20
  /// A capture that nobody drains for so long is dropped.
  private static let lifetime = Duration.seconds(30)

  private(set) var deadline: Instant
  /// Nil after an overflow.
  private var fromSeconds: Int64?
  private var waiting: [WriteRecords] = []
  private var waitingBytes = 0
  private var sent: LogSegment?

  init(fromSeconds: Int64, now: Instant) {
    self.fromSeconds = fromSeconds
    deadline = now + Self.lifetime
  }

  func append(_ records: WriteRecords) {
    guard waitingBytes + records.byteCount <= Self.maxBytes else {
      fromSeconds = nil
      return
    }
    if waiting.last?.byteCount ?? .max >= LogSegment.fullBytes { waiting.append(WriteRecords()) }
    waiting[waiting.count - 1].append(records)
    waitingBytes += records.byteCount
  }

  func drain(received: UInt64, now: Instant, nowSeconds: Int64) -> LogSegment {
    deadline = now + Self.lifetime
    if let sent, sent.number != received { return sent }
    let records = waiting.isEmpty ? WriteRecords() : waiting.removeFirst()
    waitingBytes -= records.byteCount
    let from = fromSeconds ?? nowSeconds + 1
    let until = waiting.isEmpty ? max(from, nowSeconds) : from
    fromSeconds = until
    let segment = LogSegment(
      number: received &+ 1, from: from, until: until, records: records, hasMore: !waiting.isEmpty)
    sent = segment
    return segment
  }
}
