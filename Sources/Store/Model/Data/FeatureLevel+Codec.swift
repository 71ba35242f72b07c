// The feature level as a section of the cluster metadata.

import Base

extension FeatureLevel: TaggedSection {
  static var tag: UInt8 { 7 }

  var isEmpty: Bool { self <= .initial }

  func encode(to writer: inout ByteWriter) { writer.uint8(number) }

  /// Only a level above the initial one is ever written, and only one that this release supports can be followed.
  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(try reader.uint8())
    guard self > .initial, self <= .newest else { throw .badValue("feature level") }
  }
}
