// What a device states in a manifest request, and the tracks that the response lists for it.

import Base
import Media
import Web

extension DeviceCapabilities {
  private static let hdrNames = HDRFormat.allCases.map(\.rawValue)

  static let fields = [
    RouteField(
      "codecs", .array(of: .string), isRequired: false,
      "From h264, hevc, av1, aac and eac3; others are ignored. AAC is always given. Default: all."),
    RouteField(
      "max_levels", .object(VideoCodec.allCases.map { RouteField($0.rawValue, .number, isRequired: false) }),
      isRequired: false, "By video codec, the highest level, such as 4.1. Default: any."),
    RouteField(
      "hdr_formats", .array(of: .string), isRequired: false,
      "From hdr10, hlg and dolby_vision; others are ignored. Default: all, but dolby_vision is reported as hdr10."),
    RouteField("max_channels", .integer, isRequired: false, "Below 6, only stereo is given. Default: any."),
  ]

  init(_ device: RequestValue) throws(Problem) {
    self.init()
    func words(_ field: String, among known: [String]) throws(Problem) -> [String]? {
      guard let stated = try device.optional(field)?.texts() else { return nil }
      return known.filter(stated.contains)
    }
    codecs = try words("codecs", among: Self.codecNames)
    hdrFormats = try words("hdr_formats", among: Self.hdrNames)?.compactMap(HDRFormat.init)
    maxChannels = try device.optional("max_channels")?.int(in: 1...64)
    let levels = try device.optional("max_levels")?.object(of: VideoCodec.allCases.map(\.rawValue))
    for codec in VideoCodec.allCases {
      guard let value = levels?.optional(codec.rawValue) else { continue }
      guard let level = value.json.number, (1...8).contains(level) else {
        throw value.refused("Expected a level from 1 to 8, such as 4.1.")
      }
      maxLevels[codec] = Int(level * 10 + 0.001)
    }
  }

  /// - Parameter variant: a `VideoRendition`.
  func plays(variant: JSON) -> Bool {
    let codec = variant["codec_string"] ?? variant["codec"]
    return playsVideo(codec: codec?.string ?? "", hdr: variant["hdr"]?.string.flatMap(HDRFormat.init))
  }

  /// A rendition's HDR format as this device will show it.
  func shown(hdr: String?) -> String? {
    let playsBaseLayer = hdr == HDRFormat.dolbyVision.rawValue && hdrFormats?.contains(.dolbyVision) != true
    return playsBaseLayer ? HDRFormat.hdr10.rawValue : hdr
  }

  func plays(audioTrack track: JSON) -> Bool {
    playsAudio(codec: track["codec"]?.string ?? "", isSurround: track["format"] != "stereo")
  }
}
