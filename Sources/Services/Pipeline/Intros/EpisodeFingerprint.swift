// What is kept of an episode in order to compare it with others: about 300 KB an hour. Times in this module are
// milliseconds.

import Glibc

public struct EpisodeFingerprint: Equatable, Sendable {
  public static let levelsPerSecond = 50
  static let levelMilliseconds = 1000 / levelsPerSecond
  /// The audio that one hash describes.
  static let hashSpan = 2700

  /// Chromaprint's. They find shared audio, but blur its ends, and overlook speech over loud music.
  public let hashes: [UInt32]
  /// In steps of 0.5 dB above -100 dBFS. They show both.
  public let levels: [UInt8]
  /// The shots' boundaries in order, including the start and the end. Empty if they are unknown.
  public let cuts: [Int]

  public init(hashes: [UInt32], levels: [UInt8], cuts: [Int]) {
    self.hashes = hashes
    self.levels = levels
    self.cuts = cuts
  }

  /// From ffmpeg's files of little-endian integers and floats.
  public init(rawHashes: [UInt8], rawPowers: [UInt8], cuts: [Int]) {
    let levels = Self.words(rawPowers).map { word -> UInt8 in
      let power = Double(Float(bitPattern: word))
      return power > 1e-10 ? UInt8(min(255, 200.5 + 20 * log10(power))) : 0
    }
    self.init(hashes: Self.words(rawHashes), levels: levels, cuts: cuts)
  }

  var duration: Int { levels.count * Self.levelMilliseconds }

  /// Chromaprint advances by 1,365 samples at 11,025 Hz.
  static func time(ofHash index: Int) -> Int { index * 1_365_000 / 11_025 }

  private static func words(_ bytes: [UInt8]) -> [UInt32] {
    stride(from: 0, to: bytes.count - 3, by: 4).map { start in
      bytes[start..<start + 4].reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
    }
  }
}
