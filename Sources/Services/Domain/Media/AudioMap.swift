// An editor's statement of which channels form which programme, such as `en=1-6 de=7,8 en.commentary=9`. The numbers
// count the channels of all audio streams from 1, as a delivery sheet does.

public struct AudioMap: Hashable, Sendable {
  public struct Invalid: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  struct Programme: Hashable, Sendable {
    let name: AudioTrackName
    /// In the order of `AudioChannel.usualOrders`.
    let channels: [Int]
  }

  public static let maxBytes = 1000
  private static let numbers = 1...9999

  public let text: String
  /// At least one. The first is the default.
  let programmes: [Programme]

  public init(_ text: String) throws(Invalid) {
    let entries = text.split { $0.isWhitespace || $0 == ";" }
    guard text.utf8.count <= Self.maxBytes, (1...SourceInfo.maxTracks).contains(entries.count) else {
      throw Invalid(description: "name 1 to \(SourceInfo.maxTracks) programmes, such as en=1-6 de=7,8")
    }
    self.text = entries.joined(separator: " ")
    programmes = try entries.enumerated().map { number, entry throws(Invalid) in
      let sides = entry.split(separator: "=", omittingEmptySubsequences: false)
      guard sides.count == 2, let name = AudioTrackName(name: String(sides[0])), let channels = Self.list(sides[1])
      else {
        throw Invalid(description: "programme \(number + 1) is not like en=1-6, de=7,8 or en.commentary=9")
      }
      guard AudioChannel.usualOrders[channels.count] != nil else {
        throw Invalid(description: "programme \(number + 1) has \(channels.count) channels; it must have 1, 2, 6 or 8")
      }
      return Programme(name: name, channels: channels)
    }
  }

  private static func list(_ text: Substring) -> [Int]? {
    var channels: [Int] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let ends = part.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map { Int($0) ?? 0 }
      guard ends.allSatisfy(numbers.contains), ends[0] <= ends[ends.count - 1] else { return nil }
      channels += ends[0]...ends[ends.count - 1]
    }
    return channels
  }
}
