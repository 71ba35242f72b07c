// Finds where a film's shots begin, from thumbnails of its frames. What needs pictures is asked as they pass through a
// window of two seconds: was that a flash, was that a dissolve. Cuts and fades are read from the frames' numbers at the
// end (`Timeline`). `Cluster/Benchmarks/shots.py` measures it; its seeds 1 to 12 set the thresholds.

public struct ShotDetector: Sendable {
  /// ffmpeg's `-vf` that makes the thumbnails, for `-f rawvideo`.
  public static let filters = "scale=64:36:flags=area,format=yuv420p"
  public static let frameBytes = 6 * Picture.points

  private var timeline: Timeline
  /// A ring: frame n stands at n modulo `windowFrames`.
  private var window: [Picture] = []
  private let windowFrames: Int
  private var lastThumbnail: [UInt8] = []
  /// Half the lengths at which dissolves are looked for.
  private let reaches: [Int]

  public init(framesPerSecond: Double) {
    let timeline = Timeline(framesPerSecond: framesPerSecond)
    self.timeline = timeline
    reaches = [0.125, 0.2, 0.3, 0.45, 0.65, 1].map { timeline.frames(seconds: $0) }.filter { $0 >= 2 }
    windowFrames = 2 * timeline.frames(seconds: 1) + 3
  }

  /// Takes the next thumbnails, `frameBytes` each. Bytes after the last whole one are dropped.
  public mutating func take(_ frames: [UInt8]) {
    for number in 0..<frames.count / Self.frameBytes {
      take(thumbnail: Array(frames[number * Self.frameBytes..<(number + 1) * Self.frameBytes]))
    }
  }

  public consuming func finish() -> ShotList {
    var builder = ShotListBuilder(framesPerSecond: timeline.framesPerSecond)
    builder.append(evidence, overlap: 0)
    return builder.finish()
  }

  /// What it has measured so far.
  public var evidence: ShotEvidence { ShotEvidence(measures: timeline.measures, dissolves: timeline.dissolves) }

  /// A detector that starts so many frames early measures the rest as one that has seen the whole film.
  public var warmUpFrames: Int { windowFrames }

  private func picture(_ frame: Int) -> Picture { window[frame % windowFrames] }

  private mutating func take(thumbnail: [UInt8]) {
    let (frame, new) = (timeline.measures.count, Picture(thumbnail))
    var measures = Measures(thumbnail, after: lastThumbnail)
    if frame > 0 {
      measures.difference = new.difference(from: picture(frame - 1))
      // Most frames hardly differ, and are spared the search.
      if measures.difference > 1.5 { measures.unlikeness = new.unlikeness(to: picture(frame - 1)) }
      measures.unexplained = measures.unlikeness
      if measures.difference > Timeline.cutDifference, measures.unlikeness > Timeline.cutUnlikeness {
        measures.unexplained = min(measures.unlikeness, new.errorAfterPan(to: picture(frame - 1)))
      }
    }
    if window.count < windowFrames { window.append(new) } else { window[frame % windowFrames] = new }
    timeline.measures.append(measures)
    lastThumbnail = thumbnail
    markFlash(endingAt: frame)
    for reach in reaches where frame >= 2 * reach {
      if let found = dissolve(around: frame - reach, reach: reach) { timeline.dissolves.append(found) }
    }
  }

  /// A flash: the brightness leaps, comes back within a moment, and the picture is the one from before.
  private mutating func markFlash(endingAt last: Int) {
    guard last >= 2 else { return }
    let after = timeline.measures[last]
    for first in (max(0, last - 1 - timeline.frames(seconds: 0.35))...last - 2).reversed() {
      let before = timeline.measures[first]
      let leap = abs(timeline.measures[first + 1].brightness - before.brightness)
      guard leap > 10, min(before.contrast, after.contrast) > Timeline.blankContrast else { continue }
      let peak = timeline.measures[first..<last].reduce(0) { max($0, abs($1.brightness - before.brightness)) }
      guard abs(after.brightness - before.brightness) < 0.35 * peak else { continue }
      // A shot that moved before the flash, or that is lit up all over, has the benefit of the doubt.
      let isBlinding = timeline.measures[first + 1].brightness > before.brightness + 60
      let limit = isBlinding ? 0.38 + min(before.unlikeness, 0.15) : 0.3
      guard picture(last).unlikeness(to: picture(first)) < limit else { continue }
      for frame in first + 1...last { timeline.measures[frame].isFlash = true }
      // From an earlier frame it would be an earlier flash, which is marked already.
      return
    }
  }

  /// A dissolve: the ends are unlike, and the frames between are blends of them that advance evenly. Movement spoils
  /// the blend, but not the second sign: half and half of two pictures has half their detail.
  private func dissolve(around middle: Int, reach: Int) -> Timeline.Dissolve? {
    let (first, last) = (middle - reach, middle + reach)
    let (before, after) = (timeline.measures[first], timeline.measures[last])
    guard min(before.contrast, after.contrast) > Timeline.blankContrast else { return nil }
    let detail = 2 * timeline.measures[middle].detail / (before.detail + after.detail + 1)
    guard (0.3...0.8).contains(detail) else { return nil }
    var error: Float = 0
    for frame in [middle, middle - reach / 2, middle + reach / 2] {
      let blend = picture(frame).blend(of: picture(first), and: picture(last))
      guard abs(blend.share - Float(frame - first) / Float(2 * reach)) < 0.2 else { return nil }
      error = max(error, blend.error)
    }
    let doubt = error + max(detail, 0.5)
    // Small print that scrolls is a blend too, of ends that differ little.
    guard doubt < 1, picture(last).difference(from: picture(first)) > 20 else { return nil }
    guard picture(last).unlikeness(to: picture(first)) > 0.28 else { return nil }
    // A pan over smooth scenery looks like a blend, and its motion blur lowers the detail.
    guard !picture(middle + reach / 2).isPanned(from: picture(middle - reach / 2)) else { return nil }
    return Timeline.Dissolve(frames: first...last, doubt: doubt)
  }
}
