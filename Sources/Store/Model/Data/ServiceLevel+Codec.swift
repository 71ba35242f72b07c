// Service levels and their changes as bytes.

import Base

extension ServiceLevels: TaggedSection {
  static var tag: UInt8 { 9 }

  func encode(to writer: inout ByteWriter) {
    writer.dictionary(byName) { $1.options.encode(to: &$0) }
    writer.dictionary(byRole)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init()
    for _ in 0..<(try reader.count(max: Self.maxCount)) {
      let name = try reader.lengthPrefixedString()
      byName[name] = ServiceLevel(name: name, try [ServiceLevel.Option](from: &reader))
    }
    byRole = try reader.dictionary(max: Roles.maxCount)
  }
}

extension ServiceLevelChange {
  func encode(to writer: inout ByteWriter) {
    switch self {
    case .create(let name, let options):
      writer.uint8(1)
      writer.lengthPrefixed(name)
      options.encode(to: &writer)
    case .alter(let name, let options):
      writer.uint8(2)
      writer.lengthPrefixed(name)
      options.encode(to: &writer)
    case .drop(let name):
      writer.uint8(3)
      writer.lengthPrefixed(name)
    case .attach(let name, let role):
      writer.uint8(4)
      writer.lengthPrefixed(name)
      writer.lengthPrefixed(role)
    case .detach(let role):
      writer.uint8(5)
      writer.lengthPrefixed(role)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 1: self = .create(try reader.lengthPrefixedString(), try [ServiceLevel.Option](from: &reader))
    case 2: self = .alter(try reader.lengthPrefixedString(), try [ServiceLevel.Option](from: &reader))
    case 3: self = .drop(try reader.lengthPrefixedString())
    case 4: self = .attach(try reader.lengthPrefixedString(), role: try reader.lengthPrefixedString())
    case 5: self = .detach(role: try reader.lengthPrefixedString())
    default: throw .badValue("service level change")
    }
  }
}

extension [ServiceLevel.Option] {
  fileprivate func encode(to writer: inout ByteWriter) {
    writer.list(self) { writer, option in
      switch option {
      case .shares(let shares):
        writer.uint8(1)
        writer.uint32(UInt32(shares))
      case .timeout(let milliseconds):
        writer.uint8(2)
        writer.uint32(UInt32(milliseconds ?? 0))
      case .workloadType(let type):
        writer.uint8(3)
        writer.lengthPrefixed(type?.rawValue ?? "")
      }
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self = []
    for _ in 0..<(try reader.count(max: Schema.maxOptions)) {
      switch try reader.uint8() {
      case 1:
        let shares = Int(try reader.uint32())
        guard ServiceLevel.allowedShares.contains(shares) else { throw .badValue("service level shares") }
        append(.shares(shares))
      case 2:
        let milliseconds = Int(try reader.uint32())
        append(.timeout(milliseconds: milliseconds == 0 ? nil : milliseconds))
      case 3: append(.workloadType(ServiceLevel.WorkloadType(rawValue: try reader.lengthPrefixedString())))
      default: throw .badValue("service level option")
      }
    }
  }
}
