// Common Encryption (ISO/IEC 23001-7) of a title, and how manifests tell of it. Shaka Packager encrypts: what stays
// clear of a frame takes a parser of each codec to know. Index and manifests are ours, as for a clear title.

import Base
import Crypto
import World

/// All of a title's keys.
public struct TitleEncryption: Sendable {
  public let keySet: TitleKeySet
  private let keys: [ContentKey]

  /// - Parameter keys: one for each of the set's names, in their order.
  public init(_ keySet: TitleKeySet, keys: [ContentKey]) {
    precondition(keys.count == keySet.name().keys.count, "a key for each name")
    self.keySet = keySet
    self.keys = keys
  }

  public subscript(tier: KeyTier) -> Encryption {
    Encryption(scheme: keySet.scheme, name: keySet.name(of: [tier]), key: keys[keySet.hasTiers ? tier.rawValue : 0])
  }

  public var signals: [KeyTier: KeySignals] {
    Dictionary(uniqueKeysWithValues: KeyTier.allCases.map { ($0, self[$0].signals) })
  }
}

/// The encryption of one tier's tracks.
public struct Encryption: Sendable {
  public static let keyBytes = 16
  /// The query with which playlists are served without `identity` keys. hls.js takes those of cbcs for its own to
  /// decrypt, and cannot; Shaka Player and Safari take no other.
  public static let browserKeysQuery = "keys=eme"
  private static let identityFormat = #"KEYFORMAT="identity""#

  let scheme: Recipe.Protection
  let name: KeyName
  public let key: ContentKey

  /// cbcs has one constant IV for a key's tracks, so that a playlist can state it. Without that, a player of identity
  /// keys may use the media sequence number (RFC 8216, 5.2).
  private var sharedVector: [UInt8]? {
    if let vector = key.vector { return vector }
    return scheme == .cbcs ? Array(hmacSHA256(key: key.bytes, [UInt8]("constant IV".utf8)).prefix(16)) : nil
  }

  /// The run that encrypts a track within a directory.
  /// - Parameter digest: the clear track's. Its counter begins by that, so no two tracks share one, and each attempt
  ///   writes the same bytes.
  public func command(
    _ tools: MediaTools, directory: String, _ track: PackedTrack, from input: String, digest: String, to output: String
  ) -> ProcessCommand {
    let vector = sharedVector ?? Array(hmacSHA256(key: key.bytes, [UInt8](digest.utf8)).prefix(8))
    let boxes = key.signals.flatMap(\.box)
    let arguments = [
      tools.packagerPath, "in=\(input),stream=0,output=\(output)", "--enable_raw_key_encryption", "--iv",
      Hex.encode(vector),
      "--protection_scheme", scheme.rawValue, "--clear_lead", "0", "--segment_duration", Self.segmentSeconds(track),
      "--nogenerate_sidx_in_media_segments", "--use_fake_clock_for_muxer", "--single_threaded", "--quiet", "--temp_dir",
      ".",
    ]
    return packagerRun(arguments + (boxes.isEmpty ? [] : ["--pssh", Hex.encode(boxes)]), tools, directory, track)
  }

  /// The run that decrypts a track within a directory, and keeps its segments.
  public func decryptionCommand(
    _ tools: MediaTools, directory: String, _ track: PackedTrack, from input: String, to output: String
  ) -> ProcessCommand {
    let arguments = [
      tools.packagerPath, "in=\(input),stream=0,output=\(output)", "--enable_raw_key_decryption", "--segment_duration",
      Self.segmentSeconds(track),
      "--nogenerate_sidx_in_media_segments", "--use_fake_clock_for_muxer", "--single_threaded", "--quiet", "--temp_dir",
      ".",
    ]
    return packagerRun(arguments, tools, directory, track)
  }

  /// Each key frame begins a segment; of sound every frame is one.
  private static func segmentSeconds(_ track: PackedTrack) -> String {
    if case .video = track.header.kind { "0.001" } else { "2" }
  }

  /// The key goes through standard input, because every user of a host can read a process's arguments.
  private func packagerRun(_ arguments: [String], _ tools: MediaTools, _ directory: String, _ track: PackedTrack)
    -> ProcessCommand
  {
    var command = tools.command(
      arguments + ["--flagfile=/dev/stdin"], clip: directory, directory: directory,
      cpuSeconds: Probe.budgetSeconds(bytes: track.sizeBytes))
    command.standardInput = "--keys=key_id=\(Hex.encode(name.id)):key=\(Hex.encode(key.bytes))\n"
    return command
  }

  public var signals: KeySignals { KeySignals(dashDescriptors: dashDescriptors, hlsTags: hlsTags) }

  /// dash.js asks a licence server only where DASH-IF's descriptor of ClearKey stands alone.
  private var dashDescriptors: [String] {
    let common =
      #"      <ContentProtection schemeIdUri="urn:mpeg:dash:mp4protection:2011" value="\#(scheme.rawValue)" "#
      + #"cenc:default_KID="\#(name.uuid)"/>"#
    let clear =
      #"      <ContentProtection schemeIdUri="urn:uuid:e2719d58-a985-b3c9-781a-b030af78d30e" value="ClearKey1.0"/>"#
    let licensed = key.signals.filter { !$0.box.isEmpty }.map {
      #"      <ContentProtection schemeIdUri="urn:uuid:\#($0.system.id)">"#
        + "<cenc:pssh>\(Base64URL.padded($0.box))</cenc:pssh></ContentProtection>"
    }
    return [common] + (key.signals.isEmpty ? [clear] : licensed)
  }

  private var hlsTags: [String] {
    guard key.signals.isEmpty else { return key.signals.compactMap(\.hlsTag) }
    let tag = "#EXT-X-KEY:METHOD=\(scheme == .cenc ? "SAMPLE-AES-CTR" : "SAMPLE-AES")"
    let id = Base64URL.padded(name.id)
    let vector = sharedVector.map { ",IV=0x" + Hex.encode($0).uppercased() } ?? ""
    return [
      #"\#(tag),URI="data:text/plain;base64,\#(id)",KEYFORMAT="org.w3.clearkey",KEYFORMATVERSIONS="1""#,
      #"\#(tag),URI="\#(name.fileName)",\#(Self.identityFormat),KEYFORMATVERSIONS="1"\#(vector)"#,
    ]
  }

  /// A playlist's URL with `browserKeysQuery`.
  public static func forBrowserKeys(url: String) -> String { url + (url.contains("?") ? "&" : "?") + browserKeysQuery }

  /// A playlist as it is served for `browserKeysQuery`.
  public static func forBrowserKeys(_ playlist: String) -> String {
    playlist.split(separator: "\n", omittingEmptySubsequences: false).filter { !$0.contains(identityFormat) }
      .joined(separator: "\n").replacing(".m3u8", with: ".m3u8?\(browserKeysQuery)")
  }
}
