// A serial read on its way to the node where the changes of its partition meet.

import Base
import Data

/// A read at SERIAL or LOCAL_SERIAL, as it goes to the node where the partition's changes meet.
public struct SerialRead: Equatable, Sendable, ByteCodable {
  private static let maxNameBytes = 256

  public var keyspace: String
  public var isLocal: Bool
  public var command: ReadCommand

  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(keyspace)
    writer.flag(isLocal)
    command.encode(to: &writer)
  }

  public init(keyspace: String, isLocal: Bool, command: ReadCommand) {
    self.keyspace = keyspace
    self.isLocal = isLocal
    self.command = command
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    keyspace = try reader.lengthPrefixedString(max: Self.maxNameBytes)
    isLocal = try reader.flag()
    command = try ReadCommand(from: &reader)
    guard case .partition = command.scope else { throw .badValue("scope") }
  }
}
