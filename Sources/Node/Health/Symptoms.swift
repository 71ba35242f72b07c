// Tells from a sample each second whether a part of this process is stuck. They count samples rather than time, so
// that one pause of the whole process is no symptom.

import Base

struct StallDetector {
  private static let maxSamples = 5

  private var last: UInt64?
  private var unchangedSamples = 0

  var isStalled: Bool { unchangedSamples >= Self.maxSamples }

  /// - Parameter progress: changes as work is done; nil if none waits.
  mutating func sample(_ progress: UInt64?) {
    unchangedSamples = progress != nil && progress == last ? unchangedSamples + 1 : 0
    last = progress
  }
}

struct LoopLag {
  private static let maxGap = Duration.seconds(2)
  private static let maxLateSamples = 3

  private var last: Instant?
  /// A bit for each of the last eight.
  private var lateSamples: UInt8 = 0

  var isSlow: Bool { lateSamples.nonzeroBitCount >= Self.maxLateSamples }

  mutating func sample(_ now: Instant) {
    lateSamples <<= 1
    if let last, now - last > Self.maxGap { lateSamples |= 1 }
    last = now
  }
}
