// What the metadata log leads to: the cluster metadata, and the outcomes of the last changes, so that a change that
// is requested twice is applied once.

import Base
import Data
import Metadata
import Ring

/// A change as it stands in the log.
struct SchemaCommand: Equatable, ByteCodable {
  static let maxMembers = 10_000

  /// Given by the node that was asked; the same when it asks again.
  var id: UUID
  /// Who was a member when it was ordered, and which tokens each is to have; none once it is known who holds rows.
  var members: [Member] = []
  var change: SchemaChange

  init(id: UUID, _ change: SchemaChange) {
    self.id = id
    self.change = change
  }

  func encode(to writer: inout ByteWriter) {
    writer.uuid(id)
    writer.list(members)
    change.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    id = try reader.uuid()
    members = try reader.list(max: Self.maxMembers)
    change = try SchemaChange(from: &reader)
  }
}

struct SchemaState: ByteCodable {
  private struct Settled {
    var id: UUID
    var outcome: SchemaOutcome
  }

  /// Changes whose outcome is known: more than are under way at once.
  static let maxSettled = 2048

  private(set) var cluster: ClusterMetadata
  /// The oldest first.
  private var settled: [Settled] = []

  init(_ cluster: ClusterMetadata) { self.cluster = cluster }

  func outcome(of id: UUID) -> SchemaOutcome? { settled.last { $0.id == id }?.outcome }

  /// Makes a change, unless it was made.
  mutating func apply(_ command: SchemaCommand) -> SchemaOutcome {
    if let known = outcome(of: command.id) { return known }
    let outcome = make(command)
    settled.append(Settled(id: command.id, outcome: outcome))
    if settled.count > Self.maxSettled { settled.removeFirst(settled.count - Self.maxSettled) }
    return outcome
  }

  private mutating func make(_ command: SchemaCommand) -> SchemaOutcome {
    do throws(SchemaConflict) {
      let next = try cluster.applying(command.change, members: command.members)
      guard next !== cluster else { return .unchanged }
      cluster = next
      return .changed
    } catch { return .conflict(error) }
  }

  func encode(to writer: inout ByteWriter) {
    cluster.encode(to: &writer)
    writer.list(settled) { writer, change in
      writer.uuid(change.id)
      change.outcome.encode(to: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    cluster = try ClusterMetadata(from: &reader)
    for _ in 0..<(try reader.count(max: Self.maxSettled)) {
      settled.append(Settled(id: try reader.uuid(), outcome: try SchemaOutcome(from: &reader)))
    }
  }
}
