// The three encoders, each told so that shots which are encoded apart can be joined: one closed GOP, and parameter sets
// that do not depend on the rate factor. Each has one thread: with more, a capped encode differs from run to run.

/// The raw values are the API's.
public enum VideoCodec: String, CaseIterable, Sendable {
  case h264, hevc, av1

  /// The rate factors that it has, on x264's scale.
  public var factors: ClosedRange<Double> { self == .av1 ? 13...35 : 14...42 }

  /// The encoder's own number for one of them: about the same picture, and a step about as large.
  /// The scale is that of the preset `medium`. At `veryfast`, x264 needs a lower number for the same picture.
  public func ownFactor(_ factor: Double, preset: Recipe.Preset) -> Double {
    switch self {
    case .h264: preset == .veryfast ? factor - 4 : factor
    case .hevc: factor
    case .av1: (40 + 2.5 * (factor - 26)).rounded()
    }
  }
}

/// What the rungs of a ladder have in common; a player stays within one.
public struct Coding: Hashable, Sendable {
  /// The raw values are the API's.
  public enum HighRange: String, Sendable { case hdr10, hlg }

  public var codec = VideoCodec.h264
  /// Nil: BT.709, from frames of 8 bits. Else 10 bits of BT.2020.
  public var hdr: HighRange?

  var pixelFormat: String { hdr == nil ? "yuv420p" : "yuv420p10le" }

  var tags: String {
    guard let hdr else { return "setparams=" + Colour.target }
    let transfer = hdr == .hdr10 ? Colour.pq : Colour.hlg
    return "setparams=colorspace=bt2020nc:color_primaries=bt2020:color_trc=\(transfer):range=tv"
  }
}

extension EncodePlan {
  public func hasDolbyVision(_ coding: Coding) -> Bool { keepsDolbyVision && coding.hdr != nil }

  public func hdrFormat(of coding: Coding) -> DeviceCapabilities.HDRFormat? {
    DeviceCapabilities.HDRFormat(coding.hdr, hasDolbyVision: keepsDolbyVision)
  }

  /// - Parameters:
  ///   - factor: nil: the fixed ladder's bitrate.
  ///   - grain: `GrainMeter.level`.
  func encoderOptions(_ rendition: Rendition, factor: Double?, grain: Int = 0) -> [String] {
    let (codec, cap) = (rendition.coding.codec, rendition.rung.maxBitrateKbps)
    // SVT-AV1 cannot aim at a bitrate with a picture of less than a superblock.
    let size = rendition.rung.size
    let factor = factor ?? (codec == .av1 && min(size.width, size.height) < 64 ? 22 : nil)
    let crf = factor.map { codec.ownFactor($0, preset: recipe.preset) }
    let rate = crf.map { ["-crf", "\($0)"] } ?? ["-b:v", "\(rendition.rung.fixedKbps)k"]
    // Within one short pass only a constant bitrate comes near to what is asked.
    let most = factor == nil ? rendition.rung.fixedKbps : cap
    // It holds four frames at least: x265 starves where it does not.
    let buffer = Int(Double(most) * max(factor == nil ? 1 : 2, 4 / timeline.rate.double))
    let capped = ["-preset", recipe.preset.rawValue, "-maxrate", "\(most)k", "-bufsize", "\(buffer)k"] + rate
    let reordering = reorderedFrames == 0 ? ":bframes=0" : ""
    // Reordering delays a rendition by two of its own frames. All must have the delay that the audio has.
    let delay = rendition.rung.rateFactor > 1 && reorderedFrames > 0 ? ["setts=pts=PTS:dts=DTS-2*DURATION"] : []
    switch codec {
    case .h264:
      let parameters: String =
        "keyint=infinite:scenecut=0:stitchable=1:threads=1:cpu-independent=1" + reordering
        // These save 5 to 6% by VMAF, VMAF NEG and PSNR alike. Weaker adaptive quantisation would risk banding.
        + ":aq-strength=0.8:psy-rd=0.7,0:deblock=-1,-1"
        // `slow` has five reference frames, which need a higher level than the size and the rate do.
        + (recipe.preset == .slow ? ":ref=4" : "")
      // Its SEI says how it was called, in 700 bytes a shot.
      return ["-c:v", "libx264", "-profile:v", "high", "-tag:v", "avc1", "-x264-params", parameters]
        + ["-bsf:v", (["filter_units=remove_types=6"] + delay).joined(separator: ",")] + capped
    case .hevc:
      let parameters =
        "keyint=-1:scenecut=0:open-gop=0:info=0:pools=none:frame-threads=1:log-level=error" + reordering
        + (rendition.coding.hdr == .hdr10 ? source.video.colour.masteringOptions : "")
        // Televisions decode only the Main tier.
        + ":high-tier=0"
      // The muxer writes Dolby's configuration box only with `unofficial`.
      let dolby = hasDolbyVision(rendition.coding) ? ["-dolbyvision", "1", "-strict", "unofficial"] : []
      return ["-c:v", "libx265", "-tag:v", "hvc1", "-x265-params", parameters] + capped + dolby
        + delay.flatMap { ["-bsf:v", $0] }
    case .av1:
      return ["-c:v", "libsvtav1", "-g", "2000"] + av1Settings(rendition.rung, grain: grain) + rate
        + (factor == nil ? [] : ["-maxrate", "\(cap)k"])
    }
  }

  private func av1Settings(_ rung: Rung, grain: Int) -> [String] {
    // SVT-AV1 warns of visible artefacts from preset 10 on.
    let presets: [Recipe.Preset: Int] = [.veryfast: 9, .faster: 8, .medium: 5, .slow: 3]
    // Groups of 16 frames fit a shot of a few seconds better than those of 32.
    var parameters = "lp=1:scd=0:hierarchical-levels=4:enable-qm=1:qm-min=4:tf-strength=1"
    // Scaling down removes most of the grain. Denoising would remove detail too, so that is left to the quantiser.
    if grain > 0, 2 * rung.size.height > rungs[0].size.height {
      parameters += ":film-grain=\(grain):film-grain-denoise=0"
    }
    return ["-preset", "\(presets[recipe.preset] ?? 5)", "-pix_fmt", "yuv420p10le", "-svtav1-params", parameters]
  }
}
