// Marks one playback's tracks as a manifest's defaults, for players that see only HLS or DASH. Like
// `DeviceCapabilities`, it travels unsigned in the URL's query, and earlier releases ignore it.

public struct DefaultTracks: Equatable, Sendable {
  public var audio: AudioTrackName?
  /// For DASH. An HLS player chooses the channels itself.
  public var isSurround = false
  public var subtitles: SubtitleTrack?

  public init() {}

  /// Reads `queryItems`, and ignores malformed values.
  public init(query parameter: (String) -> String?) {
    audio = parameter("audio").flatMap { AudioTrackName(name: $0) }
    isSurround = parameter("surround") == "1"
    subtitles = parameter("subtitles").flatMap { SubtitleTrack(name: $0) }
  }

  public var queryItems: [String] {
    var items: [String] = []
    if let audio { items.append("audio=\(audio.name)") }
    if isSurround { items.append("surround=1") }
    if let subtitles { items.append("subtitles=\(subtitles.name)") }
    return items
  }

  /// A track that the manifest lacks changes nothing.
  public func applied(to manifest: String) -> String {
    guard self != DefaultTracks() else { return manifest }
    var lines = ManifestLine.all(in: manifest)
    if manifest.hasPrefix("#EXTM3U") {
      markRenditions(in: &lines)
    } else {
      markAudioSets(in: &lines)
      markTextSet(in: &lines)
    }
    return lines.text
  }

  // MARK: HLS

  private func markRenditions(in lines: inout [ManifestLine]) {
    let renditions = lines.indices.filter { lines[$0].starts(with: "#EXT-X-MEDIA:") }
    for group in Dictionary(grouping: renditions, by: { lines[$0]["GROUP-ID"] }).values {
      guard let chosen = group.first(where: { isChosen(rendition: lines[$0]) }) else { continue }
      for index in group { lines[index].set("DEFAULT", to: index == chosen ? "YES" : "NO") }
      lines[chosen].set("AUTOSELECT", to: "YES")
    }
  }

  private func isChosen(rendition line: ManifestLine) -> Bool {
    let language = String(line["LANGUAGE"] ?? "")
    let isAccessible = line["CHARACTERISTICS"] != nil
    if line["TYPE"] == "AUDIO" {
      return isChosenAudio(language, isDescription: isAccessible, isCommentary: line["AUTOSELECT"] == "NO")
    }
    return line["FORCED"] != "YES" && subtitles?.language == language && isAccessible == (subtitles?.kind == .sdh)
  }

  private func isChosenAudio(_ language: String, isDescription: Bool, isCommentary: Bool) -> Bool {
    guard let audio, audio.language == language else { return false }
    return isDescription == (audio.kind == .description) && isCommentary == (audio.kind == .commentary)
  }

  // MARK: DASH

  /// Some players go by `selectionPriority`, and others by the role `main`.
  private func markAudioSets(in lines: inout [ManifestLine]) {
    let sets = AdaptationSet.all("audio", in: lines)
    func isChosen(_ set: AdaptationSet) -> Bool {
      isChosenAudio(set.language, isDescription: set.role == "description", isCommentary: set.role == "commentary")
    }
    guard sets.contains(where: isChosen) else { return }
    for set in sets {
      lines[set.firstLine].set("selectionPriority", to: isChosen(set) && set.isSurround == isSurround ? 2 : 1)
      guard set.role == "main" || set.role == "alternate" else { continue }
      lines[set.roleLine].set("value", to: isChosen(set) ? "main" : "alternate")
    }
  }

  private func markTextSet(in lines: inout [ManifestLine]) {
    let sets = AdaptationSet.all("text", in: lines)
    guard let subtitles,
      let set = sets.first(where: { $0.language == subtitles.language && $0.role == subtitles.kind.dashRole })
    else { return }
    var main = lines[set.roleLine]
    main.set("value", to: "main")
    lines.insert(main, at: set.roleLine + 1)
  }

  private struct AdaptationSet {
    let firstLine: Int
    let roleLine: Int
    let language: String
    let role: String
    let isSurround: Bool

    static func all(_ contentType: Substring, in lines: [ManifestLine]) -> [AdaptationSet] {
      lines.elements("AdaptationSet").compactMap { range -> AdaptationSet? in
        let head = lines[range.lowerBound]
        guard head["contentType"] == contentType, let role = range.first(where: { lines[$0].starts(with: "<Role ") })
        else { return nil }
        let channels = Array(lines[range]).first("<AudioChannelConfiguration ")?.number("value") ?? 0
        return AdaptationSet(
          firstLine: range.lowerBound, roleLine: role, language: String(head["lang"] ?? ""),
          role: String(lines[role]["value"] ?? ""), isSurround: channels > 2)
      }
    }
  }
}
