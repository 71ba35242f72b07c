// A recipe in the API: what an editor may choose, and what a job shows of its recipe.

import Media
import Web

extension Recipe.Profile: APIValue {}
extension Recipe.Preset: APIValue {}
extension VideoCodec: APIValue {}
extension DRMSystem: APIValue {}

/// In a request, nil leaves a setting at its default.
public struct RecipeSettings: APIObject, Sendable {
  public static let blank = Self()
  public var profile: Recipe.Profile?
  public var preset: Recipe.Preset?
  public var codecs: [VideoCodec]?
  public var targetVMAF: Int?
  public var floorVMAF: Int?
  public var protection: String?
  var drmSystems: [DRMSystem]?
  var chunkSeconds = 0
  var loudnessLUFS = 0
  public var isQuickFirst: Bool?
  public var isQuick: Bool?
  public var audioMap: String?
  public var burntInStream: Int?
  public var dub: String?
  public var isConversion: Bool?
  public var isRekey: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("profile", &profile)
    field("preset", &preset)
    field("codecs", &codecs, "One bitrate ladder is encoded for each codec.") { list in
      let codecs = VideoCodec.allCases.filter(try [VideoCodec](request: list).contains)
      if codecs.isEmpty { throw list.refused("Specify at least one codec.") }
      return codecs
    }
    field("target_vmaf", &targetVMAF, "Target mean VMAF of the top rendition, 30 to 97.") {
      try $0.int(in: Recipe.vmafRange)
    }
    let target = targetVMAF ?? Recipe.vmafRange.upperBound
    field(
      "floor_vmaf", &floorVMAF,
      "Minimum VMAF of any shot in the top rendition, from 30 to target_vmaf. Default: 5 below the target."
    ) { try $0.int(in: Recipe.vmafRange.lowerBound...target) }
    field(
      "protection", &protection,
      "Encryption scheme. Default: the scheme of the title's published encode, otherwise none.",
      kind: .oneOf(Recipe.protections)
    ) { try $0.oneOf(Recipe.protections) }
    field(
      "audio_map", &audioMap,
      "Which of the source's audio channels form which programme, such as en=1-6 de=7,8. Default: by their labels."
    ) { value in
      let text = try value.text(maxBytes: AudioMap.maxBytes)
      do throws(AudioMap.Invalid) { return try AudioMap(text).text } catch {
        throw value.refused("In the audio map, \(error).")
      }
    }
    field("burn_subtitles", &burntInStream, "The number of a stream of bitmap subtitles to burn into the video.") {
      try $0.int(in: Recipe.streamRange)
    }
    field(
      "dub", &dub,
      "Makes the source an audio track of the published title, such as de. Of the rest, only audio_map applies."
    ) { value in
      guard let track = AudioTrackName(name: try value.text()) else {
        throw value.refused("Use \(AudioTrackName.rule).")
      }
      return track.name
    }
    field("conversion", &isConversion, "This job gives a published title an avc1 ladder.", presence: .responseOnly)
    field("rekey", &isRekey, "This job gives a published title new keys.", presence: .responseOnly)
    field("drm_systems", &drmSystems, presence: .responseOnly)
    field("chunk_seconds", &chunkSeconds, presence: .responseOnly)
    field("loudness_lufs", &loudnessLUFS, presence: .responseOnly)
    field("quick_first", &isQuickFirst, "Publishes one fast rendition first, then replaces it.")
    field("quick", &isQuick, "This job makes the one fast rendition of quick_first.", presence: .responseOnly)
  }

  public func applied(to defaults: Recipe) throws(Problem) -> Recipe {
    var recipe = defaults
    recipe.profile = profile ?? defaults.profile
    recipe.preset = preset ?? defaults.preset
    recipe.codecs = codecs ?? defaults.codecs
    recipe.targetVMAF = targetVMAF ?? defaults.targetVMAF
    recipe.floorVMAF = floorVMAF ?? max(Recipe.vmafRange.lowerBound, recipe.targetVMAF - 5)
    recipe.dub = dub.flatMap(AudioTrackName.init(name:))
    recipe.isQuickFirst = dub == nil && isQuickFirst == true
    recipe.burntInStream = dub == nil ? burntInStream : nil
    recipe.audioMap = audioMap.flatMap { try? AudioMap($0) }
    if let protection { recipe.protection = Recipe.Protection(rawValue: protection) }
    if recipe.protection != nil, !recipe.drmSystems.isEmpty, recipe.licensers.isEmpty {
      throw .badRequest("FairPlay is the only DRM system configured, and it requires cbcs.", pointer: "/protection")
    }
    return recipe
  }
}
