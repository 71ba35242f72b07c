// The progress of an ffmpeg run.

/// How far a run is, from its `-progress` lines.
public struct EncodeProgress: Hashable, Sendable {
  public private(set) var frames = 0
  /// Whether ffmpeg said that it is done.
  public private(set) var isEnded = false

  public init() {}

  /// Takes one `key=value` line; says whether it changed anything.
  public mutating func take(line: String) -> Bool {
    let parts = line.split(separator: "=", maxSplits: 1)
    guard parts.count == 2 else { return false }
    let value = parts[1].drop { $0 == " " }
    if parts[0] == "frame", let count = Int(value), count > frames {
      frames = count
      return true
    }
    if parts[0] == "progress", value == "end", !isEnded {
      isEnded = true
      return true
    }
    return false
  }

  /// 0 to 100, of the frames planned; never 100 before the end.
  public func percent(of expectedFrames: Int) -> Int {
    if isEnded { return 100 }
    guard expectedFrames > 0 else { return 0 }
    return min(99, frames * 100 / expectedFrames)
  }
}
