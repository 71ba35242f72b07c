// Published manifests name every track of a title. A playback gets the same text without what its plan does not include
// or its device cannot play, and without a rendition whose alternate it gets. The rest stays as HLSPlaylists.swift and
// DASHManifest.swift wrote it.

public struct ManifestCut {
  /// A comment that marks an alternate rendition.
  static let twinMark = "in place of the next"

  private let maxLines: Int
  private let device: DeviceCapabilities

  /// - Parameters:
  ///   - text: an MPD or a multivariant playlist; a media playlist has nothing to leave out.
  ///   - maxLines: of the largest picture that it is to name, as rungs are called (720 for `720p`).
  public static func cut(_ text: String, maxLines: Int?, for device: DeviceCapabilities = DeviceCapabilities())
    -> String
  {
    let text = withoutRepeatedFrameRate(text)
    guard maxLines != nil || device != DeviceCapabilities() else { return text }
    let cut = ManifestCut(maxLines: maxLines ?? .max, device: device)
    var lines = ManifestLine.all(in: text)
    lines = text.hasPrefix("#EXTM3U") ? cut.playlist(lines) : cut.mpd(lines)
    guard device.hdrFormats?.contains(.dolbyVision) == false else { return lines.text }
    for index in lines.indices {
      for name in ["SUPPLEMENTAL-CODECS", "scte214:supplementalCodecs", "scte214:supplementalProfiles"] {
        lines[index].remove(name)
      }
    }
    return lines.text
  }

  /// An adaptation set must not repeat an attribute of its representations, but did in titles from before 0.6.0.
  private static func withoutRepeatedFrameRate(_ text: String) -> String {
    guard text.hasPrefix("<?xml") else { return text }
    var lines = ManifestLine.all(in: text)
    for index in lines.indices where lines[index].starts(with: "<AdaptationSet ") {
      lines[index].text.replace(" frameRate=", with: " maxFrameRate=")
    }
    return lines.text
  }

  private func allows(_ size: PixelSize) -> Bool { Ladder.box(of: size) <= maxLines }

  // MARK: HLS

  /// A variant is a line that says what it is, its playlist, and an alternate's mark.
  private func playlist(_ lines: [ManifestLine]) -> [ManifestLine] {
    func isAudio(_ line: ManifestLine) -> Bool { line.starts(with: "#EXT-X-MEDIA:TYPE=AUDIO") }
    let tooWide = lines.filter { isAudio($0) && !device.playsAudio(codec: "", isSurround: $0["CHANNELS"] != "2") }
    // In titles before format 4, the first group has 5.1 beside stereo.
    let closedGroups = Set(tooWide.compactMap { $0["GROUP-ID"] }).subtracting([PublishedTitle.stereoGroup[...]])
    var isLeftOut = false
    var isReplaced = false
    let kept = lines.filter { line in
      if line.text == "# \(Self.twinMark)" {
        isReplaced = !isLeftOut
        return false
      }
      if line.starts(with: "#EXT-X-I-FRAME-STREAM-INF:") { return allows(variant: line) && plays(variant: line) }
      guard line.starts(with: "#EXT-X-STREAM-INF:") else {
        return !isLeftOut || line.text.isEmpty || line.starts(with: "#")
      }
      let isOffered = allows(variant: line) && plays(variant: line)
      isLeftOut = isReplaced || !isOffered || closedGroups.contains(line["AUDIO"] ?? "")
      isReplaced = false
      return !isLeftOut
    }
    let groups = Set(kept.compactMap { $0["AUDIO"] })
    return kept.filter { line in
      !isAudio(line) || groups.contains(line["GROUP-ID"] ?? "") && !tooWide.contains { $0.text == line.text }
    }
  }

  private func allows(variant line: ManifestLine) -> Bool {
    let sides = line["RESOLUTION"]?.split(separator: "x").compactMap { UInt16($0).map(Int.init) } ?? []
    return sides.count != 2 || allows(PixelSize(sides[0], sides[1]))
  }

  private func plays(variant line: ManifestLine) -> Bool {
    let codecs = line["CODECS"]?.split(separator: ",") ?? []
    let range: Coding.HighRange? = ["PQ": .hdr10, "HLG": .hlg][line["VIDEO-RANGE"] ?? ""]
    let hdr = DeviceCapabilities.HDRFormat(range, hasDolbyVision: line["SUPPLEMENTAL-CODECS"] != nil)
    return device.playsVideo(codec: codecs.first ?? "", hdr: hdr)
      && codecs.dropFirst().allSatisfy { device.playsAudio(codec: $0, isSurround: false) }
  }

  // MARK: DASH

  private func mpd(_ lines: [ManifestLine]) -> [ManifestLine] {
    var kept: [ManifestLine] = []
    var next = 0
    // An alternate rendition may replace the first one of the next set.
    var isReplaced = false
    for set in lines.elements("AdaptationSet") where set.lowerBound >= next {
      kept += lines[next..<set.lowerBound]
      kept += adaptationSet(Array(lines[set]), isReplaced: &isReplaced)
      next = set.upperBound
    }
    return Self.switchingOnlyToPresentSets(kept + lines[next...])
  }

  private static func switchingOnlyToPresentSets(_ lines: [ManifestLine]) -> [ManifestLine] {
    let present = lines.filter { $0.starts(with: "<AdaptationSet ") }.compactMap { $0["id"] }
    return lines.compactMap { line in
      guard line.starts(with: "<SupplementalProperty "), line["schemeIdUri"] == PublishedTitle.switchingScheme[...]
      else { return line }
      let ids = (line["value"] ?? "").split(separator: ",").filter(present.contains)
      var line = line
      line.set("value", to: ids.joined(separator: ","))
      return ids.isEmpty ? nil : line
    }
  }

  /// Empty if none of its representations is left.
  private func adaptationSet(_ lines: [ManifestLine], isReplaced: inout Bool) -> [ManifestLine] {
    var leftOut: [Range<Int>] = []
    var largest: PixelSize?
    let range = lines.highRange
    for place in lines.elements("Representation") {
      let own = Array(lines[place])
      let codec = own[0]["codecs"] ?? ""
      if let width = own[0].number("width"), let height = own[0].number("height") {
        let hdr = DeviceCapabilities.HDRFormat(range, hasDolbyVision: own[0]["scte214:supplementalCodecs"] != nil)
        let isKept = !isReplaced && allows(PixelSize(width, height)) && device.playsVideo(codec: codec, hdr: hdr)
        isReplaced = isKept && own.contains(where: \.isTwinMark)
        if isKept { largest = largest ?? PixelSize(width, height) } else { leftOut.append(place) }
      } else if let channels = own.first("<AudioChannelConfiguration ")?.number("value"),
        !device.playsAudio(codec: codec, isSurround: channels > 2)
      {
        leftOut.append(place)
      }
    }
    var kept = lines
    for place in leftOut.reversed() { kept.removeSubrange(place) }
    kept.removeAll(where: \.isTwinMark)
    guard kept.first("<Representation ") != nil else { return [] }
    if let largest {
      kept[0].set("maxWidth", to: largest.width)
      kept[0].set("maxHeight", to: largest.height)
    }
    return kept
  }
}

extension ManifestLine {
  /// In an MPD.
  var isTwinMark: Bool { starts(with: "<!-- \(ManifestCut.twinMark) -->") }
}
