// Failures of what is decided at another node, as they travel back. What a partition's line does not end in comes as an
// outcome that is not known.

import Base
import Ring

extension RequestFailure: ByteCodable {
  private static let maxTextBytes = 1024

  public func encode(to writer: inout ByteWriter) {
    func write(_ code: UInt8, _ level: Consistency, _ received: Int, _ required: Int) {
      writer.uint8(code)
      writer.uint16(level.rawValue)
      writer.count(received)
      writer.count(required)
    }
    switch self {
    case .unavailable(let level, let required, let alive, _): write(1, level, alive, required)
    case .writeTimeout(let level, let received, let required, .cas): write(2, level, received, required)
    case .writeTimeout(let level, let received, let required, _): write(3, level, received, required)
    case .unknownOutcome(let level, let accepted, let required): write(4, level, accepted, required)
    case .readFailure(let level, let received, let required, _, _): write(5, level, received, required)
    case .overloaded(let text), .externalStore(let text):
      writer.uint8(6)
      writer.lengthPrefixed(String(text.prefix(Self.maxTextBytes / 4)))
    case .tableGone: writer.uint8(7)
    case .timestampAhead(let timestamp):
      writer.uint8(8)
      writer.int64(timestamp)
    case .unknownKeyspace(let name):
      writer.uint8(9)
      writer.lengthPrefixed(name)
    case .writeFailure(let level, let received, let required, _, _),
      .readTimeout(let level, let received, let required, _):
      write(4, level, received, required)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let code = try reader.uint8()
    switch code {
    case 1...5:
      guard let level = Consistency(rawValue: try reader.uint16()) else { throw .badValue("consistency") }
      let received = try reader.count(max: .max)
      let required = try reader.count(max: .max)
      self =
        switch code {
        case 1: .unavailable(level, required: required, alive: received)
        case 2: .writeTimeout(level, received: received, required: required, .cas)
        case 3: .writeTimeout(level, received: received, required: required, .simple)
        case 4: .unknownOutcome(level, accepted: received, required: required)
        default: .readFailure(level, received: received, required: required, failures: [], hasData: false)
        }
    case 6: self = .overloaded(try reader.lengthPrefixedString(max: Self.maxTextBytes))
    case 7: self = .tableGone
    case 8: self = .timestampAhead(try reader.int64())
    case 9: self = .unknownKeyspace(try reader.lengthPrefixedString(max: Self.maxTextBytes))
    default: throw .badValue("failure")
    }
  }
}
