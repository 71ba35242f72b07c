// The video's packets as the container has them, read without decoding. They tell which bytes a span needs, and they
// replace the decoded frames' times in a quick encode.

import Base
import World

public struct PacketList: Sendable {
  /// Packets are stored in decoding order, but never this far from their place.
  private static let maxReorderMicroseconds: Int64 = 2_000_000

  private let source: SourceInfo
  private var shown: [(time: Int64, duration: Int64)] = []
  private var keyFrames: [SourceIndex.Entry] = []
  private var isRegular = true

  public init(_ source: SourceInfo) { self.source = source }

  /// The run whose lines `take` reads.
  public func command(_ tools: MediaTools, input: String) -> ProcessCommand {
    let words = [
      "-select_streams", "\(source.video.index)", "-show_entries", "packet=pts_time,duration_time,pos,flags",
    ]
    return tools.command(
      [tools.ffprobePath, "-v", "error"] + words + ["-of", "csv=p=0"] + tools.input(input), clip: input,
      directory: nil, cpuSeconds: Probe.budgetSeconds(bytes: source.sizeBytes))
  }

  /// Takes a line such as `1.001000,0.041708,52133,K__`.
  public mutating func take(line: String) {
    let words = line.split(separator: ",").map(String.init)
    guard words.count >= 4, shown.count < Survey.maxFrames else { return }
    guard let stamp = SourceInfo.microseconds(.string(words[0])), abs(stamp - source.startMicroseconds) < 1 << 48,
      let offset = Int64(words[2]), (0..<source.sizeBytes).contains(offset)
    else {
      isRegular = false
      return
    }
    let time = stamp - source.startMicroseconds
    if let last = shown.last, time < last.time - Self.maxReorderMicroseconds { isRegular = false }
    if words[3].hasPrefix("K"), keyFrames.last.map({ time - $0.time >= SourceIndex.stepMicroseconds }) ?? true {
      if let last = keyFrames.last, offset <= last.offset { isRegular = false }
      keyFrames.append(SourceIndex.Entry(time: time, offset: offset))
    }
    // An edit list hides those marked D.
    guard !words[3].contains("D") else { return }
    shown.append((time, min(max(0, SourceInfo.microseconds(.string(words[1])) ?? 0), 1 << 32)))
  }

  /// Nil unless each packet has a time of its own.
  public var frames: FrameList? {
    var frames = FrameList()
    for packet in shown.sorted(by: <) { frames.add(at: packet.time, lasting: packet.duration) }
    return isRegular && frames.count > 0 && frames.isOrdered ? frames : nil
  }

  /// Nil unless a span can be decoded from a part of the file.
  public var index: SourceIndex? {
    guard isRegular, source.isIndexed, !keyFrames.isEmpty else { return nil }
    return SourceIndex(keyFrames, of: source)
  }
}
