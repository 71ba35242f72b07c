// How a node has the schema changed, and what comes of it; the outcome also goes from the node that orders changes to
// the one that asked.

import Base
import Data

/// Has the schema changed.
public protocol SchemaChanger: AnyObject {
  /// Has a change applied (`ClusterMetadata.applying`) after all that were ordered before it; completes when
  /// this node has the new metadata.
  func change(_ change: SchemaChange, completion: @escaping (SchemaOutcome) -> Void)
}

public enum SchemaOutcome: Equatable, Sendable {
  case changed
  /// The change's condition left nothing to do.
  case unchanged
  /// The schema of that moment does not allow it.
  case conflict(SchemaConflict)
  /// The node that was asked does not lead the metadata log; who does, if it knows. In the end: nobody was found.
  case noLeader(UUID?)
  /// Who ordered it leads no more before it was decided: it may be made yet. Asking again does not make it twice.
  case undecided
  /// So many changes are waiting already.
  case overloaded(waiting: Int)
  /// Something broke; the change may have been made.
  case failed(String)
}

extension SchemaOutcome: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    switch self {
    case .changed: writer.uint8(0)
    case .unchanged: writer.uint8(1)
    case .conflict(let conflict):
      writer.uint8(2)
      conflict.encode(to: &writer)
    case .noLeader(let leader):
      writer.uint8(leader == nil ? 3 : 4)
      if let leader { writer.uuid(leader) }
    case .overloaded(let waiting):
      writer.uint8(5)
      writer.count(waiting)
    case .failed(let why):
      writer.uint8(6)
      writer.lengthPrefixed(why)
    case .undecided: writer.uint8(7)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .changed
    case 1: self = .unchanged
    case 2: self = .conflict(try SchemaConflict(from: &reader))
    case 3: self = .noLeader(nil)
    case 4: self = .noLeader(try reader.uuid())
    case 5: self = .overloaded(waiting: try reader.count(max: .max))
    case 6: self = .failed(try reader.lengthPrefixedString())
    case 7: self = .undecided
    default: throw .badValue("schema outcome")
    }
  }
}
