// Rewrites an MPD or a media playlist so that it names each segment by its own URL at a CDN, instead of by a byte
// range. The input is as `ManifestTemplate.Draft.addressed` leaves it.

import Base

public struct SegmentedManifest {
  /// Where a CDN serves the parts of one track.
  public struct Track: Sendable {
    let folderURL: String
    let query: String
    let index: SegmentIndex

    /// - Parameters:
    ///   - folderURL: ends in a slash.
    ///   - query: admits a player to everything in that folder.
    public init(folderURL: String, query: String, index: SegmentIndex) {
      self.folderURL = folderURL
      self.query = query
      self.index = index
    }

    fileprivate func url(of part: TrackPart) -> String { "\(folderURL)\(part.name)?\(query)" }
  }

  private static let mapTag = "#EXT-X-MAP:"
  private static let rangeTag = "#EXT-X-BYTERANGE:"

  private let lines: [ManifestLine]

  public init(_ manifest: String) { lines = ManifestLine.all(in: manifest) }

  /// The video and audio tracks that it names directly.
  public var files: [PublishedFile] {
    if let map = lines.first(Self.mapTag) { return Self.file(in: map).map { [$0] } ?? [] }
    return zip(lines, lines.dropFirst()).compactMap { $1.starts(with: "<SegmentBase ") ? Self.file(in: $0) : nil }
  }

  private static func file(in line: ManifestLine) -> PublishedFile? {
    PublishedFile.range(in: line.text).flatMap { PublishedFile(name: line.text[$0]) }
  }

  /// - Parameters:
  ///   - tracks: one for each of `files`.
  ///   - nodeBase: `ORIGIN/media/PASS/`. An MPD names the nodes as each track's second location.
  public func text(tracks: [PublishedFile: Track], nodeBase: String) -> String {
    guard let map = lines.first(Self.mapTag) else { return mpd(tracks, nodeBase: nodeBase) }
    return Self.file(in: map).flatMap { tracks[$0] }.flatMap(playlist) ?? lines.text
  }

  /// Nil if the playlist and the index disagree.
  private func playlist(_ track: Track) -> String? {
    var output: [Substring] = []
    var number = 0
    for line in lines {
      if line.starts(with: Self.mapTag) {
        output.append(#"\#(Self.mapTag)URI="\#(track.url(of: .initialization))""#)
      } else if line.starts(with: Self.rangeTag) {
        number += 1
        let numbers = line.text.dropFirst(Self.rangeTag.count).split(separator: "@").compactMap { Int64($0) }
        guard numbers.count == 2, let segment = track.index.range(of: .segment(number)), segment.contains(numbers[1])
        else { return nil }
        // An I-frame playlist names only the start of each segment.
        if numbers[0] < segment.upperBound - numbers[1] {
          output.append("\(Self.rangeTag)\(numbers[0])@\(numbers[1] - segment.lowerBound)")
        }
      } else {
        output.append(line.starts(with: "../") ? track.url(of: .segment(number))[...] : line.text)
      }
    }
    return output.joined(separator: "\n")
  }

  private func mpd(_ tracks: [PublishedFile: Track], nodeBase: String) -> String {
    var output = lines
    for element in lines.elements("SegmentBase").reversed() where element.lowerBound > 0 {
      let location = lines[element.lowerBound - 1]
      guard let track = Self.file(in: location).flatMap({ tracks[$0] }) else { continue }
      let fallback = nodeBase + location.content.trimmingPrefix("../") + "/"
      output.replaceSubrange(
        element.lowerBound - 1..<element.upperBound, with: Self.template(track, fallback: fallback))
    }
    // The live profile requires a template for every representation, and subtitles are single files.
    let profile = lines.contains { $0["contentType"] == "text" } ? "full" : "isoff-live"
    for index in output.indices {
      if output[index].starts(with: "<MPD ") {
        output[index].set("profiles", to: "urn:mpeg:dash:profile:\(profile):2011")
      } else if output[index].starts(with: "<AdaptationSet ") {
        output[index].remove("subsegmentStartsWithSAP")
        output[index].text.replace(" subsegmentAlignment=", with: " segmentAlignment=")
      }
    }
    return output.text
  }

  /// Both locations share the template, so the nodes get the CDN's query too. They ignore it.
  private static func template(_ track: Track, fallback: String) -> [ManifestLine] {
    let query = track.query.escapedForMarkup
    return [
      #"<BaseURL serviceLocation="\#(Pathway.cdnID)">\#(track.folderURL.escapedForMarkup)</BaseURL>"#,
      #"<BaseURL serviceLocation="\#(Pathway.originID)">\#(fallback.escapedForMarkup)</BaseURL>"#,
      #"<SegmentTemplate timescale="\#(track.index.timescale)" startNumber="1" "#
        + #"initialization="\#(TrackPart.initialization.name)?\#(query)" "#
        + #"media="\#(TrackPart.template)?\#(query)">"#,
      "  <SegmentTimeline>\(track.index.timeline)</SegmentTimeline>", "</SegmentTemplate>",
    ].map { ManifestLine(text: "        \($0)") }
  }
}
