// One object of a restore, and the rows in it.

import Base
import Data

public struct RestoreStep: Sendable {
  public let key: String
  /// The table's, for a chunk of its rows. 0 for logged writes.
  let incarnation: UInt32
  /// Logged writes of other seconds are skipped.
  let seconds: Range<Int64>

  public var isLog: Bool { incarnation == 0 }
}

extension RestoreStep: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(key)
    writer.uint32(incarnation)
    writer.seconds(seconds.lowerBound)
    writer.seconds(seconds.upperBound)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    key = try reader.lengthPrefixedString()
    incarnation = try reader.uint32()
    let floor = try reader.seconds()
    seconds = floor..<max(floor, try reader.seconds())
  }
}

extension BackupTarget {
  /// - Parameters:
  ///   - tables: by their incarnations.
  ///   - take: is given what each step has of those tables.
  public func read(
    _ steps: [RestoreStep], of tables: [UInt32: Table], _ take: ([Mutation]) async throws -> Void
  ) async throws {
    try await getEach(steps.map(\.key)) { try await take(mutations(of: tables, in: $1.get(), steps[$0])) }
  }

  func mutations(of tables: [UInt32: Table], in bytes: [UInt8], _ step: RestoreStep) throws -> [Mutation] {
    guard step.isLog else {
      guard let table = tables[step.incarnation] else { return [] }
      return try decoding(bytes, of: step.key, RowChunk.partitions).map {
        Mutation(table: table.id, incarnation: table.incarnation, partition: $0)
      }
    }
    return try loggedMutations(in: bytes, step).filter { tables[$0.incarnation]?.id == $0.table }
  }

  /// Those of all tables.
  func loggedMutations(in bytes: [UInt8], _ step: RestoreStep) throws -> [Mutation] {
    var found: [Mutation] = []
    for write in try decoding(bytes, of: step.key, LoggedWrite.all) {
      guard step.seconds.contains(write.seconds), case .mutations(let mutations) = write.content else { continue }
      found += mutations
    }
    return found
  }
}
