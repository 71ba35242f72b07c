// Where players fetch published files: /media/PASS/PERMIT/FILE, which nodes believe without a read, since only who has
// the cluster's secret can make one.
//
// A pass is for one playback and ends soon; its player gets the next one as it renews its stream, and puts it in the
// place of the last. A permit is good for one file in that playback, as long as there are passes for it; a manifest
// names the files beside it with theirs, and what is cut from it has none.
//
// A URL outlives its pass while the stream is renewed (Delivery/MediaGate.swift). A metered stream's pass has no time
// at all: it names the stream's account, encrypted. Older releases cannot read it, and so serve nothing unmetered.

import Base
import Crypto
import World

public struct MediaAddresses: Sendable {
  /// What an address is good for.
  public struct Grant: Equatable, Sendable {
    /// A published file's name.
    public var file: String
    /// Lines of the largest picture that a manifest is to name; nil: all.
    public var maxLines: Int?
    public var playback: UUID
    /// The account, if the stream is metered.
    public internal(set) var meteredUserID: UUID?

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
    var meteredUserID: UUID?

    init(playback: UUID, endsAt: Int64, meteredUserID: UUID? = nil) {
      self.meteredUserID = meteredUserID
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

  private enum Source {
    case secrets(SecretRing)
    case keys([[UInt8]])
  }

  /// The playback of an edge that fetches a file for its cache.
  public static let fillPlayback = UUID(high: 0, low: 0)
  private static let sealBytes = 16
  /// Clocks may be a minute apart.
  private static let fillSeconds: Int64 = 300

  private let source: Source
  public let lifetimeSeconds: Int64

  /// - Parameters:
  ///   - secrets: the cluster's; passes of another one mean nothing.
  ///   - lifetimeSeconds: of a pass.
  public init(secrets: SecretRing, lifetimeSeconds: Int64) {
    source = .secrets(secrets)
    self.lifetimeSeconds = lifetimeSeconds
  }

  /// For an edge, which has only the `keys` of a node's addresses.
  public init(keys: [[UInt8]]) {
    source = .keys(keys)
    lifetimeSeconds = Self.fillSeconds
  }

  /// Derived from the secrets, and good for nothing else. The first one signs.
  public var keys: [[UInt8]] {
    switch source {
    case .keys(let keys): keys
    case .secrets(let secrets): secrets.keys(for: "media addresses")
    }
  }

  // MARK: Making

  /// What stands behind /media/ for a while.
  /// - Parameter lifetimeSeconds: nil: as long as usual.
  public func pass(for playback: UUID, nowSeconds: Int64, lifetimeSeconds: Int64? = nil) -> String {
    sealed(Pass(playback: playback, endsAt: nowSeconds + (lifetimeSeconds ?? self.lifetimeSeconds)))
  }

  /// For a stream that its media requests keep alive.
  public func meteredPass(for playback: UUID, of userID: UUID, entropy: any Entropy) -> String {
    let nonce = entropy.bytes(SealingKey.nonceBytes)
    return Base64URL.encode(Self.meteredKey(keys.first ?? []).seal(playback.encoded + userID.encoded, nonce: nonce))
  }

  /// - Parameter pass: of the same playback.
  public func path(_ grant: Grant, pass: String) -> MediaPath {
    MediaPath.published("\(pass)/\(permit(grant))/\(grant.file)")
  }

  /// Where an edge fetches a file as it is stored, from a node or from another edge.
  public func fillPath(_ file: PublishedFile, nowSeconds: Int64) -> MediaPath {
    let pass = pass(for: Self.fillPlayback, nowSeconds: nowSeconds, lifetimeSeconds: Self.fillSeconds)
    return path(Grant(file: file.name, playback: Self.fillPlayback), pass: pass)
  }

  public func permit(_ grant: Grant) -> String {
    sealed(UInt32(clamping: grant.maxLines ?? 0), for: grant.playback.encoded + grant.file.utf8)
  }

  // MARK: Reading

  /// Checks the signatures, but not the time.
  /// - Parameter path: what follows /media/.
  public func verified(_ path: String) throws(Refusal) -> (grant: Grant, endsAt: Int64) {
    let parts = path.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count == 3, let pass: Pass = opened(parts[0]) ?? openedMetered(parts[0]),
      let maxLines: UInt32 = opened(parts[1], for: pass.playback.encoded + parts[2].utf8)
    else { throw .invalid }
    var grant = Grant(file: String(parts[2]), maxLines: maxLines == 0 ? nil : Int(maxLines), playback: pass.playback)
    grant.meteredUserID = pass.meteredUserID
    return (grant, pass.endsAt)
  }

  // MARK: Statements about a file

  /// The bytes, followed by a signature that binds them to the file.
  public func signed(_ bytes: [UInt8], about file: PublishedFile) -> [UInt8] {
    bytes + seal([], file.name.utf8 + bytes, keys.first ?? [])
  }

  /// The bytes that `signed` was given; nil if the signature is wrong.
  public func verified(_ signed: [UInt8], about file: PublishedFile) -> [UInt8]? {
    let bytes = Array(signed.dropLast(Self.sealBytes))
    return isSeal(Array(signed.suffix(Self.sealBytes)), of: [], file.name.utf8 + bytes) ? bytes : nil
  }

  // MARK: Sealing

  /// - Parameter subject: what else it is true of.
  private func sealed(_ value: some ByteCodable, for subject: [UInt8] = []) -> String {
    let bytes = value.encoded
    return Base64URL.encode(bytes + seal(bytes, subject, keys.first ?? []))
  }

  private func opened<Value: ByteCodable>(_ text: Substring, for subject: [UInt8] = []) -> Value? {
    guard let sealed = Base64URL.decode(text.utf8), sealed.count > Self.sealBytes else { return nil }
    let bytes = Array(sealed.dropLast(Self.sealBytes))
    let shown = Array(sealed.suffix(Self.sealBytes))
    guard bytes.count <= UInt8.max, isSeal(shown, of: bytes, subject) else { return nil }
    return try? bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      let value = try Value(from: &reader)
      try reader.expectEnd()
      return value
    }
  }

  private func openedMetered(_ text: Substring) -> Pass? {
    guard let sealed = Base64URL.decode(text.utf8),
      let bytes = keys.compactMap({ Self.meteredKey($0).open(sealed) }).first
    else { return nil }
    return try? bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      Pass(playback: try reader.uuid(), endsAt: 0, meteredUserID: try reader.uuid())
    }
  }

  private static func meteredKey(_ key: [UInt8]) -> SealingKey { SealingKey(secret: key, for: "metered pass") }

  private func isSeal(_ shown: [UInt8], of bytes: [UInt8], _ subject: [UInt8]) -> Bool {
    keys.contains { equalInConstantTime(shown, seal(bytes, subject, $0)) }
  }

  private func seal(_ bytes: [UInt8], _ subject: [UInt8], _ key: [UInt8]) -> [UInt8] {
    // Its length first: what is sealed as one kind is not read as another.
    Array(hmacSHA256(key: key, [UInt8(bytes.count)] + bytes + subject).prefix(Self.sealBytes))
  }
}
