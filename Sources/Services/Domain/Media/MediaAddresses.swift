// Where players fetch published files: /media/PASS/PERMIT/FILE, which nodes believe without a read, since only who has
// the cluster's secret can make one.
//
// A pass is for one playback and ends soon; its player gets the next one as it renews its stream, and puts it in the
// place of the last. A permit is good for one file in that playback, as long as there are passes for it; a manifest
// names the files beside it with theirs, and what is cut from it has none.

import Base
import Crypto

public struct MediaAddresses: Sendable {
  /// What an address is good for.
  public struct Grant: Equatable, Sendable {
    /// A published file's name.
    public var file: String
    /// Lines of the largest picture that a manifest is to name; nil: all.
    public var maxLines: Int?
    public var playback: UUID

    public init(file: String, maxLines: Int? = nil, playback: UUID) {
      self.file = file
      self.maxLines = maxLines
      self.playback = playback
    }
  }

  public enum Refusal: Error, Equatable {
    case invalid
    case expired
  }

  private struct Pass: ByteCodable {
    var playback: UUID
    /// Seconds since 1970.
    var endsAt: Int64

    init(playback: UUID, endsAt: Int64) {
      self.playback = playback
      self.endsAt = endsAt
    }

    func encode(to writer: inout ByteWriter) {
      writer.uuid(playback)
      writer.int64(endsAt)
    }

    init(from reader: inout ByteReader) throws(DecodeError) {
      playback = try reader.uuid()
      endsAt = try reader.int64()
    }
  }

  private static let sealBytes = 16

  private let secrets: SecretRing
  public let lifetimeSeconds: Int64

  /// - Parameters:
  ///   - secrets: the cluster's; passes of another one mean nothing.
  ///   - lifetimeSeconds: of a pass.
  public init(secrets: SecretRing, lifetimeSeconds: Int64) {
    self.secrets = secrets
    self.lifetimeSeconds = lifetimeSeconds
  }

  // MARK: Making

  /// What stands behind /media/ for a while.
  /// - Parameter lifetimeSeconds: nil: as long as usual.
  public func pass(for playback: UUID, nowSeconds: Int64, lifetimeSeconds: Int64? = nil) -> String {
    sealed(Pass(playback: playback, endsAt: nowSeconds + (lifetimeSeconds ?? self.lifetimeSeconds)))
  }

  /// - Parameter pass: of the same playback.
  public func path(_ grant: Grant, pass: String) -> MediaPath {
    MediaPath.published("\(pass)/\(permit(grant))/\(grant.file)")
  }

  /// A manifest's text with the addresses of the files that it names, as seen from its own.
  public func addressed(_ manifest: String, for playback: UUID) -> String {
    var text = ""
    text.reserveCapacity(manifest.utf8.count * 3 / 2)
    // A playlist names one file again and again.
    var last = (name: Substring(), permit: "")
    for line in manifest.split(separator: "\n", omittingEmptySubsequences: false) {
      if line.startIndex != manifest.startIndex { text += "\n" }
      guard let name = PublishedFile.range(in: line) else {
        text += line
        continue
      }
      if line[name] != last.name {
        last = (line[name], permit(Grant(file: String(line[name]), playback: playback)))
      }
      text += "\(line[..<name.lowerBound])../\(last.permit)/\(line[name.lowerBound...])"
    }
    return text
  }

  private func permit(_ grant: Grant) -> String {
    sealed(UInt32(clamping: grant.maxLines ?? 0), for: grant.playback.encoded + grant.file.utf8)
  }

  // MARK: Reading

  /// - Parameter path: what stands behind /media/.
  public func grant(_ path: String, nowSeconds: Int64) throws(Refusal) -> Grant {
    let parts = path.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count == 3, let pass: Pass = opened(parts[0]),
      let maxLines: UInt32 = opened(parts[1], for: pass.playback.encoded + parts[2].utf8)
    else { throw .invalid }
    guard nowSeconds < pass.endsAt else { throw .expired }
    return Grant(file: String(parts[2]), maxLines: maxLines == 0 ? nil : Int(maxLines), playback: pass.playback)
  }

  // MARK: Sealing

  /// - Parameter subject: what else it is true of.
  private func sealed(_ value: some ByteCodable, for subject: [UInt8] = []) -> String {
    let bytes = value.encoded
    return Base64URL.encode(bytes + seal(bytes, subject, secrets.first))
  }

  private func opened<Value: ByteCodable>(_ text: Substring, for subject: [UInt8] = []) -> Value? {
    guard let sealed = Base64URL.decode(text.utf8), sealed.count > Self.sealBytes else { return nil }
    let bytes = Array(sealed.dropLast(Self.sealBytes))
    let shown = Array(sealed.suffix(Self.sealBytes))
    guard secrets.all.contains(where: { equalInConstantTime(shown, seal(bytes, subject, $0)) }) else { return nil }
    return try? bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      let value = try Value(from: &reader)
      try reader.expectEnd()
      return value
    }
  }

  private func seal(_ bytes: [UInt8], _ subject: [UInt8], _ secret: [UInt8]) -> [UInt8] {
    let key = hmacSHA256(key: secret, [UInt8]("media addresses".utf8))
    // Its length first: what is sealed as one kind is not read as another.
    return Array(hmacSHA256(key: key, [UInt8(bytes.count)] + bytes + subject).prefix(Self.sealBytes))
  }
}
