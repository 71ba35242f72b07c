// An audio programme that was encoded for a published title, as the table `dubs` stores it.

import Base
import Media

struct Dub: Sendable {
  private static let version = 1
  /// Has `keySignals`, and is written only for titles with tiers.
  private static let versionWithSignals = 2
  /// Two encodes of one cut may differ by a frame. In microseconds.
  private static let lengthSlack: Int64 = 50_000

  /// Stereo first.
  let tracks: [StoredAudio]
  let remarks: [Remark]
  /// Those of the title that it was made for.
  let durationMicroseconds: Int64
  let encryptionName: String
  /// If audio has a key of its own. The manifests of a title without audio do not name it.
  var keySignals: KeySignals?

  var files: [PublishedFile] { tracks.compactMap { PublishedFile(name: $0.file) } }

  func hasLength(microseconds: Int64) -> Bool { abs(microseconds - durationMicroseconds) <= Self.lengthSlack }

  /// Nil unless the title has it with other keys.
  func rekeyed(as name: AudioTrackName, in current: CurrentTitle) -> Dub? {
    let audios = current.title.audios.filter { $0.plan.source.trackName == name }
    guard current.keySet?.hasTiers == true, current.encryptionName != encryptionName, audios.count == tracks.count,
      hasLength(microseconds: current.title.durationMicroseconds)
    else { return nil }
    return Dub(
      tracks: zip(tracks, audios).map { $0.replacing(file: $1.name, track: $1.track) }, remarks: remarks,
      durationMicroseconds: durationMicroseconds, encryptionName: current.encryptionName,
      keySignals: current.title.keySignals[.audio])
  }

  /// Why it cannot be a track of such an encode; nil if it can.
  func misfit(microseconds: Int64, encryptionName: String) -> String? {
    guard hasLength(microseconds: microseconds) else { return "it was made for an encode of another length" }
    return encryptionName == self.encryptionName ? nil : "it was made for an encode with other encryption"
  }
}

extension Dub: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.count(keySignals == nil ? Self.version : Self.versionWithSignals)
    writer.list(tracks) { $1.encode(to: &$0) }
    QCFindings(remarks: remarks).encode(to: &writer)
    writer.count(Int(durationMicroseconds))
    writer.lengthPrefixed(encryptionName)
    keySignals?.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let version = try reader.number()
    guard version == Self.version || version == Self.versionWithSignals else { throw .badValue("a dub's version") }
    tracks = try reader.list { reader throws(DecodeError) in try StoredAudio(from: &reader) }
    remarks = try QCFindings(from: &reader).remarks
    durationMicroseconds = Int64(try reader.number())
    encryptionName = try reader.lengthPrefixedString()
    if version == Self.versionWithSignals { keySignals = try KeySignals(from: &reader) }
  }
}
