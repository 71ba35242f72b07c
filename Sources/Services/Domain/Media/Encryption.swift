// Common Encryption (ISO/IEC 23001-7) of a title, and how manifests tell of it. Shaka Packager encrypts: what stays
// clear of a frame takes a parser of each codec to know. Index and manifests are ours, as for a clear title.
//
// In a playlist the key has a name like a published file's, so it gets a playback's pass and permit as they do.

import Base
import Crypto
import World

public struct Encryption: Sendable {
  public static let keyBytes = 16
  /// The query with which playlists are served without `identity` keys. hls.js takes those of cbcs for its own to
  /// decrypt, and cannot; Shaka Player and Safari take no other.
  public static let browserKeysQuery = "keys=eme"
  private static let identityFormat = #"KEYFORMAT="identity""#

  let scheme: Recipe.Protection
  private let name: PublishedFile
  let key: ContentKey

  public init(_ scheme: Recipe.Protection, videoID: String, key: ContentKey) {
    (self.scheme, name, self.key) = (scheme, Self.keyName(of: videoID, isLicensed: !key.signals.isEmpty), key)
  }

  /// - Parameter isLicensed: it is a key server's, and so another than any that ClearKey has given away.
  public static func keyName(of videoID: String, isLicensed: Bool) -> PublishedFile {
    let words = (isLicensed ? "licensed " : "") + "key of \(videoID)"
    return PublishedFile(sha256: Hex.encode(SHA256.digest([UInt8](words.utf8))), type: PublishedFile.keyType)
  }

  /// The 16 bytes by which a track names its key.
  public static func keyID(_ name: PublishedFile) -> [UInt8] {
    Array(SHA256.digest([UInt8](name.name.utf8)).prefix(16))
  }

  /// The same as manifests and key servers write it.
  public static func keyUUID(_ name: PublishedFile) -> String {
    let digits = Array(Hex.encode(keyID(name)))
    return [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
  }

  /// cbcs has one constant IV for all tracks, so that a playlist can state it. Without that, a player of identity keys
  /// may use the media sequence number (RFC 8216, 5.2).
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
    // Each key frame begins a segment; of sound every frame is one.
    let seconds = if case .video = track.header.kind { "0.001" } else { "2" }
    let arguments = [
      tools.packagerPath, "in=\(input),stream=0,output=\(output)", "--enable_raw_key_encryption", "--iv",
      Hex.encode(vector),
      "--protection_scheme", scheme.rawValue, "--clear_lead", "0", "--segment_duration", seconds,
      "--nogenerate_sidx_in_media_segments", "--use_fake_clock_for_muxer", "--single_threaded", "--quiet", "--temp_dir",
      ".",
    ]
    return packagerRun(arguments + (boxes.isEmpty ? [] : ["--pssh", Hex.encode(boxes)]), tools, directory, track)
  }

  /// The run that decrypts a video track within a directory, and keeps its segments.
  public func decryptionCommand(
    _ tools: MediaTools, directory: String, _ track: PackedTrack, from input: String, to output: String
  ) -> ProcessCommand {
    let arguments = [
      tools.packagerPath, "in=\(input),stream=0,output=\(output)", "--enable_raw_key_decryption", "--segment_duration",
      "0.001",
      "--nogenerate_sidx_in_media_segments", "--use_fake_clock_for_muxer", "--single_threaded", "--quiet", "--temp_dir",
      ".",
    ]
    return packagerRun(arguments, tools, directory, track)
  }

  /// The key goes through standard input, because every user of a host can read a process's arguments.
  private func packagerRun(_ arguments: [String], _ tools: MediaTools, _ directory: String, _ track: PackedTrack)
    -> ProcessCommand
  {
    var command = tools.command(
      arguments + ["--flagfile=/dev/stdin"], clip: directory, directory: directory,
      cpuSeconds: Probe.budgetSeconds(bytes: track.sizeBytes))
    command.standardInput = "--keys=key_id=\(Hex.encode(Self.keyID(name))):key=\(Hex.encode(key.bytes))\n"
    return command
  }

  public var signals: KeySignals { KeySignals(dashDescriptors: dashDescriptors, hlsTags: hlsTags) }

  /// dash.js asks a licence server only where DASH-IF's descriptor of ClearKey stands alone.
  private var dashDescriptors: [String] {
    let common =
      #"      <ContentProtection schemeIdUri="urn:mpeg:dash:mp4protection:2011" value="\#(scheme.rawValue)" "#
      + #"cenc:default_KID="\#(Self.keyUUID(name))"/>"#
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
    let id = Base64URL.padded(Self.keyID(name))
    let vector = sharedVector.map { ",IV=0x" + Hex.encode($0).uppercased() } ?? ""
    return [
      #"\#(tag),URI="data:text/plain;base64,\#(id)",KEYFORMAT="org.w3.clearkey",KEYFORMATVERSIONS="1""#,
      #"\#(tag),URI="\#(name.name)",\#(Self.identityFormat),KEYFORMATVERSIONS="1"\#(vector)"#,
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
