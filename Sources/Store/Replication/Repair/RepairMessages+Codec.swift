// The repair messages as bytes.

import Base
import Data

/// Small enough that sums of such counts do not overflow.
private let maxCount = 1 << 40

extension RepairTarget: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.uint64(round)
    writer.uuid(table)
    writer.uint32(incarnation)
    range.encode(to: &writer)
    writer.seconds(startSeconds)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    round = try reader.uint64()
    table = try reader.uuid()
    incarnation = try reader.uint32()
    range = try TokenRange(from: &reader)
    startSeconds = try reader.seconds()
  }
}

extension RepairBegin: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.seconds(writesFrom)
    writer.list(replicas)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    writesFrom = try reader.seconds()
    replicas = try reader.list()
  }
}

extension PlanRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.optional(after)
    writer.seconds(purgeBefore)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    after = try reader.optional()
    purgeBefore = try reader.seconds()
  }
}

extension RepairPlan: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(buckets) { writer, bucket in
      writer.optional(bucket.through)
      writer.uint64(bucket.digest)
    }
    writer.count(rows)
    writer.count(bytes)
    writer.flag(hasPurgeable)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    buckets = try reader.list { (reader: inout ByteReader) throws(DecodeError) in
      Bucket(through: try reader.optional(), digest: try reader.uint64())
    }
    rows = try reader.count(max: maxCount)
    bytes = try reader.count(max: maxCount)
    hasPurgeable = try reader.flag()
  }
}

extension DigestRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.optional(after)
    writer.list(ends) { $0.optional($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    after = try reader.optional()
    ends = try reader.list { (reader: inout ByteReader) throws(DecodeError) in try reader.optional() }
  }
}

extension Digests: ByteCodable {
  func encode(to writer: inout ByteWriter) { writer.list(values) }
  init(from reader: inout ByteReader) throws(DecodeError) { values = try reader.list() }
}

extension DifferenceRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.optional(span.after)
    writer.optional(span.through)
    writer.list(hashes)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    span = RowSpan(after: try reader.optional(), through: try reader.optional())
    hashes = try reader.list()
  }
}

extension Difference: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    extra.encode(to: &writer)
    writer.list(lacked) { $0.count($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    extra = try ReadResponse(from: &reader)
    lacked = try reader.list { (reader: inout ByteReader) throws(DecodeError) in try reader.count(max: maxCount) }
  }
}

extension RepairWrite: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.seconds(readSeconds)
    writer.list(partitions)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    readSeconds = try reader.seconds()
    partitions = try reader.list()
  }
}

extension RepairFinish: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.flag(hasPurgeable)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    hasPurgeable = try reader.flag()
  }
}

extension RepairCommit: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    mark.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    mark = try RepairMark(from: &reader)
  }
}

extension ReplicaMarks: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.dictionary(tables) { writer, table in
      table.marks.encode(to: &writer)
      writer.list(table.quarantined)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    tables = try reader.dictionary { (reader: inout ByteReader) throws(DecodeError) in
      TableMarks(marks: try RepairMarks(from: &reader), quarantined: try reader.list())
    }
  }
}
