// What the node that runs a backup job asks of the others.

import Archive
import Base
import Data
import Metadata

/// Lets another node make sure that it opens the same target, and knows the same tables.
struct TargetReference: ByteCodable {
  let address: String
  let cluster: String
  /// Empty if the job holds no lock.
  let lockID: String
  let epoch: UInt32

  init(_ target: BackupTarget, _ progress: BackupProgress, _ context: BackupContext) {
    address = "\(target.address)"
    cluster = target.cluster
    lockID = progress.lock?.id ?? ""
    epoch = context.snapshot.epoch
  }

  func encode(to writer: inout ByteWriter) {
    for text in [address, cluster, lockID] { writer.lengthPrefixed(text) }
    writer.uint32(epoch)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    address = try reader.lengthPrefixedString()
    cluster = try reader.lengthPrefixedString()
    lockID = try reader.lengthPrefixedString()
    epoch = try reader.uint32()
  }
}

/// Starts a task, or asks how far it is.
struct TaskOrder {
  let id: UUID
  var start: (target: TargetReference, task: BackupTask)?
  /// Nil for no limit.
  var bytesPerSecond: Int?
}

extension TaskOrder: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.uuid(id)
    writer.count(bytesPerSecond ?? 0)
    writer.flag(start != nil)
    start?.target.encode(to: &writer)
    start?.task.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    id = try reader.uuid()
    let rate = try reader.number()
    bytesPerSecond = rate == 0 ? nil : rate
    start = try reader.flag() ? (try TargetReference(from: &reader), try BackupTask(from: &reader)) : nil
  }
}

struct TaskState {
  let bytes: Int
  let result: TaskResult?
}

extension TaskState: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.count(bytes)
    writer.flag(result != nil)
    result?.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    bytes = try reader.number()
    result = try reader.flag() ? try TaskResult(from: &reader) : nil
  }
}

/// Asks for the next segment of a capture.
struct DrainOrder {
  let target: TargetReference
  let capture: UUID
  /// Without its records.
  let previous: LogSegment
}

extension DrainOrder: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.uuid(capture)
    previous.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try TargetReference(from: &reader)
    capture = try reader.uuid()
    previous = try LogSegment(from: &reader)
  }
}

struct DrainedSegment {
  let segment: LogSegment
  /// The chunk that has the segment's records instead; empty if the node has not uploaded them.
  var chunk = ""
  var uploadedBytes = 0
}

extension DrainedSegment: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    segment.encode(to: &writer)
    writer.lengthPrefixed(chunk)
    writer.count(uploadedBytes)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    segment = try LogSegment(from: &reader)
    chunk = try reader.lengthPrefixedString()
    uploadedBytes = try reader.number()
  }
}

extension LogSegment {
  var withoutRecords: LogSegment {
    LogSegment(number: number, from: from, until: until, records: WriteRecords(), hasMore: hasMore)
  }
}
