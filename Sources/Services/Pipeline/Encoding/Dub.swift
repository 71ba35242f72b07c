// An audio programme that was encoded for a published title, as the table `dubs` stores it.

import Base
import Media

struct Dub: Sendable {
  private static let version = 1
  /// Two encodes of one cut may differ by a frame. In microseconds.
  private static let lengthSlack: Int64 = 50_000

  /// Stereo first.
  let tracks: [StoredAudio]
  let remarks: [Remark]
  /// Those of the title that it was made for.
  let durationMicroseconds: Int64
  let encryptionName: String

  var files: [PublishedFile] { tracks.compactMap { PublishedFile(name: $0.file) } }

  func hasLength(microseconds: Int64) -> Bool { abs(microseconds - durationMicroseconds) <= Self.lengthSlack }

  /// Why it cannot be a track of such an encode; nil if it can.
  func misfit(microseconds: Int64, encryptionName: String) -> String? {
    guard hasLength(microseconds: microseconds) else { return "it was made for an encode of another length" }
    return encryptionName == self.encryptionName ? nil : "it was made for an encode with other encryption"
  }
}

extension Dub: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.count(Self.version)
    writer.list(tracks) { $1.encode(to: &$0) }
    QCFindings(remarks: remarks).encode(to: &writer)
    writer.count(Int(durationMicroseconds))
    writer.lengthPrefixed(encryptionName)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    guard try reader.number() == Self.version else { throw .badValue("a dub's version") }
    tracks = try reader.list { reader throws(DecodeError) in try StoredAudio(from: &reader) }
    remarks = try QCFindings(from: &reader).remarks
    durationMicroseconds = Int64(try reader.number())
    encryptionName = try reader.lengthPrefixedString()
  }
}
