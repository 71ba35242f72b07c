// A video rendition of a published encode. Encoding stores it as JSON, and Playback shows it to editors.

import Web

public struct VideoRendition: APIObject {
  public struct VMAF: APIObject, Sendable {
    public static let blank = Self()
    public var mean = 0.0
    var harmonic = 0.0
    public var worstShot = 0.0

    public mutating func list(_ field: inout APIFields) {
      field("mean", &mean)
      field("harmonic", &harmonic)
      field("worst_shot", &worstShot)
    }
  }

  public static var blank: Self { Self() }
  public var bitrate: Int64 = 0
  public var resolution = ""
  public var codec = ""
  public var codecString: String?
  public var hdr: String?
  public var manifestURL = ""
  public var segmentMilliseconds: Int64 = 0
  public var width = 0
  public var height = 0
  public var inPlaceOf: String?
  public var peakBitrate: Int64 = 0
  public var vmaf: APIVerbatim<VMAF>?
  public var protection: String?
  public var drmSystems: [String]?
  public var keyGeneration: Int?

  public mutating func list(_ field: inout APIFields) {
    field("bitrate", &bitrate, "In kbit/s.")
    field("resolution", &resolution)
    field("codec", &codec)
    field("codec_string", &codecString, "As RFC 6381 has it, with the level. Absent for older encodes.")
    field("hdr", &hdr, "hdr10, hlg, or dolby_vision, which other devices play as hdr10.")
    field("manifest_url", &manifestURL, "The rendition's HLS playlist.", format: "uri")
    field("segment_duration_ms", &segmentMilliseconds)
    field("width", &width)
    field("height", &height)
    field(
      "in_place_of", &inPlaceOf,
      "Marks an alternate rendition. It replaces the next variant for viewers whose plan includes it.")
    field("peak_bitrate", &peakBitrate, "In kbit/s.")
    field("vmaf", &vmaf, "Against the master. Absent for the fixed ladder, and if a conversion has encoded it again.")
    field("protection", &protection)
    field("drm_systems", &drmSystems)
    field("key_generation", &keyGeneration, "Counts the title's sets of keys. Absent if all tracks have one key.")
  }
}
