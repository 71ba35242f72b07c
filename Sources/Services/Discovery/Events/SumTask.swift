// The messages in the events' work queues.

import Base
import Codec
import Sessions

enum SumTask {
  /// A mark: the partition is about to get events, or has got some, that no sweep will see.
  /// - Parameter needsAllReplicas: they may be on one replica only.
  case count(EventPartition, needsAllReplicas: Bool)
  /// One of the node's sources has been saved with this many events.
  case merge(SumNode, source: Int, events: Int64)

  var hour: Hour {
    switch self {
    case .count(let partition, _): partition.hour
    case .merge(let node, _, _): node.hour
    }
  }

  /// All tasks for one partition or node go to one queue, whose owner handles them together.
  var route: UInt64 {
    switch self {
    case .count(let partition, _): XXH3.hash(Array("shard \(hour.number) \(partition.shard)".utf8))
    case .merge(let node, _, _): XXH3.hash(Array("node \(hour.number) \(node.number)".utf8))
    }
  }
}

extension SumTask: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.int32(Int32(truncatingIfNeeded: hour.number))
    switch self {
    case .count(let partition, let needsAllReplicas):
      writer.uint8(0)
      writer.count(partition.shard)
      writer.flag(needsAllReplicas)
    case .merge(let node, let source, let events):
      writer.uint8(1)
      writer.count(node.number)
      writer.int32(Int32(truncatingIfNeeded: source))
      writer.int64(events)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let hour = Hour(number: Int64(try reader.int32()))
    let kind = try reader.uint8()
    let number = try reader.count(max: Int(Int32.max))
    switch kind {
    case 0: self = .count(EventPartition(hour: hour, shard: number), needsAllReplicas: try reader.flag())
    case 1:
      self = .merge(SumNode(hour: hour, number: number), source: Int(try reader.int32()), events: try reader.int64())
    default: throw .badValue("kind of task")
    }
  }
}

extension WorkQueues where Message == SumTask {
  func post(_ tasks: [SumTask]) async throws(QueryFailure) { try await post(tasks.map { ($0, $0.route) }) }
}
