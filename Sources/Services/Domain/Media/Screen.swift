// The screen on which a rendition's quality is judged. VMAF enlarges an encode to that size, and has a model for the
// distance from which such a screen is watched.

public struct Screen: Hashable, Sendable {
  public var size: PixelSize
  /// The name of libvmaf's model.
  public var model: String

  public init(size: PixelSize, isUltraHD: Bool = false) {
    self.size = size
    model = isUltraHD ? "vmaf_4k_v0.6.1" : "vmaf_v0.6.1"
  }
}

extension EncodePlan {
  /// Whether the top rung is larger than 1080p and is scored at its own size, while the others are scored at 1080p.
  /// Enlarged to 2160p, the smallest rungs would score 0 at any bitrate.
  public var topHasOwnScreen: Bool {
    rungs.count > 1 && Ladder.box(of: rungs[1].size) == 1080
  }

  /// Scores from different screens cannot be compared.
  public func screen(for rung: Rung) -> Screen {
    guard topHasOwnScreen else { return Screen(size: rungs[0].size) }
    guard rung == rungs[0] else { return Screen(size: rungs[1].size) }
    return Screen(size: rung.size, isUltraHD: Ladder.box(of: rung.size) >= 2160)
  }
}
