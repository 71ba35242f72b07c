// The repair messages as bytes.

import Base
import Data

extension ByteWriter {
  fileprivate mutating func cursor(_ cursor: ReadCursor?) {
    flag(cursor != nil)
    cursor?.encode(to: &self)
  }
}

extension ByteReader {
  @_lifetime(self: copy self)
  fileprivate mutating func cursor() throws(DecodeError) -> ReadCursor? {
    try flag() ? try ReadCursor(from: &self) : nil
  }

  @_lifetime(self: copy self)
  fileprivate mutating func values<Value: ByteCodable>() throws(DecodeError) -> [Value] {
    try list { (reader: inout ByteReader) throws(DecodeError) in try Value(from: &reader) }
  }
}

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
    writer.list(replicas) { $0.uuid($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    writesFrom = try reader.seconds()
    replicas = try reader.values()
  }
}

extension PlanRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.cursor(after)
    writer.seconds(purgeBefore)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    after = try reader.cursor()
    purgeBefore = try reader.seconds()
  }
}

extension RepairPlan: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(buckets) { writer, bucket in
      writer.cursor(bucket.through)
      writer.uint64(bucket.digest)
    }
    writer.count(rows)
    writer.count(bytes)
    writer.flag(hasPurgeable)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    buckets = try reader.list { (reader: inout ByteReader) throws(DecodeError) in
      Bucket(through: try reader.cursor(), digest: try reader.uint64())
    }
    rows = try reader.count(max: maxCount)
    bytes = try reader.count(max: maxCount)
    hasPurgeable = try reader.flag()
  }
}

extension DigestRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.cursor(after)
    writer.list(ends) { $0.cursor($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    after = try reader.cursor()
    ends = try reader.list { (reader: inout ByteReader) throws(DecodeError) in try reader.cursor() }
  }
}

extension Digests: ByteCodable {
  func encode(to writer: inout ByteWriter) { writer.list(values) { $0.uint64($1) } }
  init(from reader: inout ByteReader) throws(DecodeError) { values = try reader.values() }
}

extension DifferenceRequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    target.encode(to: &writer)
    writer.cursor(span.after)
    writer.cursor(span.through)
    writer.list(hashes) { $0.uint64($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    span = RowSpan(after: try reader.cursor(), through: try reader.cursor())
    hashes = try reader.values()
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
    writer.list(partitions) { $1.encode(to: &$0) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try RepairTarget(from: &reader)
    readSeconds = try reader.seconds()
    partitions = try reader.list { (reader: inout ByteReader) throws(DecodeError) in try Partition(from: &reader) }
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
    writer.list(tables.sorted { $0.key < $1.key }) { writer, table in
      writer.uint32(table.key)
      table.value.marks.encode(to: &writer)
      writer.list(table.value.quarantined) { $1.encode(to: &$0) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let incarnation = try reader.uint32()
      tables[incarnation] = TableMarks(marks: try RepairMarks(from: &reader), quarantined: try reader.values())
    }
  }
}
