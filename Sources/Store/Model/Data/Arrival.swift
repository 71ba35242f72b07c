// A new node's request to join together with the other nodes of its machine.

import Base
import Ring

public struct Arrival: Equatable, Sendable {
  /// Nodes of one machine.
  public static let maxNodes = 256
  public static let maxNameBytes = 256

  public var member: Member
  /// The addresses of all the machine's nodes, old and new.
  public var machine: [String]
  /// The dead nodes that the machine replaces: racks, addresses or host IDs.
  public var replaced: [String]

  public init(_ member: Member, machine: [String], replaced: [String] = []) {
    self.member = member
    self.machine = machine
    self.replaced = replaced
  }
}

extension Arrival {
  func encode(to writer: inout ByteWriter) {
    member.encode(to: &writer)
    writer.list(machine)
    writer.list(replaced)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    member = try Member(from: &reader)
    machine = try Self.names(from: &reader)
    replaced = try Self.names(from: &reader)
  }

  private static func names(from reader: inout ByteReader) throws(DecodeError) -> [String] {
    var names: [String] = []
    for _ in 0..<(try reader.count(max: maxNodes)) { names.append(try reader.lengthPrefixedString(max: maxNameBytes)) }
    return names
  }
}
