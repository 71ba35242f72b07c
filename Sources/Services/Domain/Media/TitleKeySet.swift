// Which keys a title is encrypted with, and their names.
//
// A key has a name like a published file's, so its URL gets a playback's pass and permit as theirs do. The last digit
// of a name lists tiers. So a signed URL says exactly which keys it opens, also to an edge that knows nothing of tiers.

import Base
import Crypto

/// The tracks that share a key. The raw values are part of keys' names.
public enum KeyTier: Int, CaseIterable, Sendable {
  case audio, upTo720, upTo1080, above1080

  /// By the rule with which plans limit the resolution.
  public init(video size: PixelSize) {
    switch Ladder.box(of: size) {
    case ...720: self = .upTo720
    case ...1080: self = .upTo1080
    default: self = .above1080
    }
  }

  /// Those of the renditions that `ManifestCut` leaves to a plan.
  public static func granted(videos: [PixelSize], hasAudio: Bool, maxLines: Int?) -> [KeyTier] {
    let tiers = videos.filter { Ladder.box(of: $0) <= (maxLines ?? .max) }.map(KeyTier.init(video:))
    return allCases.filter { $0 == .audio ? hasAudio : tiers.contains($0) }
  }

  fileprivate var bit: Int { 1 << rawValue }
}

public struct TitleKeySet: Equatable, Sendable {
  /// Before feature level 6, a title had one key for all tracks.
  public static let singleKeyGeneration = 0

  public let videoID: String
  public let scheme: Recipe.Protection
  /// None: ClearKey.
  public let systems: [DRMSystem]
  public var generation: Int

  public init(videoID: String, scheme: Recipe.Protection, systems: [DRMSystem], generation: Int) {
    self.videoID = videoID
    self.scheme = scheme
    self.systems = systems
    self.generation = generation
  }

  /// Nil for a clear title.
  /// - Parameter variants: a published encode's renditions, as its row has them.
  public init?(of videoID: String, variants: [JSON]) {
    guard let top = variants.first, let scheme = top["protection"]?.string.flatMap(Recipe.Protection.init) else {
      return nil
    }
    self.init(
      videoID: videoID, scheme: scheme,
      systems: top["drm_systems"]?.array?.compactMap { $0.string.flatMap(DRMSystem.init) } ?? [],
      generation: top["key_generation"]?.integer.map(Int.init) ?? Self.singleKeyGeneration)
  }

  /// ClearKey's, and a key server's.
  public static func names(of videoID: String, generation: Int) -> [KeyName] {
    [[], DRMSystem.allCases].map {
      TitleKeySet(videoID: videoID, scheme: .cenc, systems: $0, generation: generation).name()
    }
  }

  /// All that the title can have had before this generation.
  public static func keyIDs(of videoID: String, before generation: Int) -> [[UInt8]] {
    (0..<max(0, generation)).flatMap { names(of: videoID, generation: $0) }.flatMap(\.keys).map(\.id)
  }

  public var hasTiers: Bool { generation != Self.singleKeyGeneration }

  /// A key server's keys have other names than any that ClearKey has given away.
  public func name(of tiers: [KeyTier] = KeyTier.allCases) -> KeyName {
    let words = (hasTiers ? "\(generation) " : "") + (systems.isEmpty ? "" : "licensed ") + "key of \(videoID)"
    let name = KeyName(digits: Hex.encode(SHA256.digest(Array(words.utf8))))
    return hasTiers ? name.listing(tiers) : name
  }
}

/// Names some of a set's tiers, or the one key of a title without tiers.
public struct KeyName: Hashable, Sendable {
  /// Stands before the digit of the tiers. A single key's name is all digest.
  private static let tierMark = String(repeating: "0", count: 15)
  private static let setDigits = 48

  private let digits: String

  fileprivate init(digits: String) { self.digits = digits }

  public init?(fileName: String) {
    guard let file = PublishedFile(name: fileName), file.type == PublishedFile.keyType else { return nil }
    digits = file.sha256
  }

  public var fileName: String { PublishedFile(sha256: digits, type: PublishedFile.keyType).name }

  /// Nil for a title's single key.
  public var tiers: [KeyTier]? {
    guard digits.dropLast().hasSuffix(Self.tierMark), let bits = Int(digits.suffix(1), radix: 16) else { return nil }
    return KeyTier.allCases.filter { bits & $0.bit != 0 }
  }

  /// The name of each of its keys, in the order of the tiers.
  public var keys: [KeyName] { tiers?.map { listing([$0]) } ?? [self] }

  /// The name of all keys of its set.
  public var wholeSet: KeyName { tiers == nil ? self : listing(KeyTier.allCases) }

  /// The 16 bytes by which a track names its key.
  public var id: [UInt8] { Array(SHA256.digest(Array(fileName.utf8)).prefix(16)) }

  /// `id`, as manifests and key servers write it.
  public var uuid: String {
    let digits = Array(Hex.encode(id))
    return [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
  }

  /// Picks this one key from the bytes of `wholeSet`, which has its keys one after the other.
  public func key(in stored: [UInt8]) -> [UInt8] {
    Array(stored.dropFirst((tiers?.first?.rawValue ?? 0) * Encryption.keyBytes).prefix(Encryption.keyBytes))
  }

  fileprivate func listing(_ tiers: [KeyTier]) -> KeyName {
    let bits = tiers.reduce(0) { $0 | $1.bit }
    return KeyName(digits: digits.prefix(Self.setDigits) + Self.tierMark + String(bits, radix: 16))
  }
}
