// A playback's tracks as the defaults of its HLS and DASH manifests.

import Testing

@testable import Media

@Suite struct DefaultTracksTests {
  private func lines(_ manifest: [String], _ query: [String: String]) -> [ManifestLine] {
    ManifestLine.all(in: DefaultTracks { query[$0] }.applied(to: manifest.joined(separator: "\n")))
  }

  @Test func eachHLSGroupHasOneDefault() {
    let audio = ["audio", "surround"].flatMap { group in
      ["en,DEFAULT=YES,AUTOSELECT=YES", "de,DEFAULT=NO,AUTOSELECT=NO", "de,DEFAULT=NO,AUTOSELECT=YES"].map {
        "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\(group),LANGUAGE=\($0)"
      }
    }
    let text = ["FORCED=YES", "CHARACTERISTICS=x", "FORCED=NO"].map {
      "#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID=text,LANGUAGE=en,DEFAULT=NO,\($0)"
    }
    func defaults(_ query: [String: String]) -> [Int] {
      let all = lines(["#EXTM3U"] + audio + text, query)
      return all.indices.filter { all[$0]["DEFAULT"] == "YES" }
    }
    #expect(defaults(["audio": "de", "subtitles": "en"]) == [3, 6, 9])
    #expect(defaults(["audio": "de.commentary", "subtitles": "en.sdh"]) == [2, 5, 8])
    #expect(defaults(["audio": "fr", "subtitles": "\"\n"]) == [1, 4])
  }

  @Test func dashHasPrioritiesAndRoles() {
    func element(_ type: String, _ language: String, _ role: String, channels: Int = 2) -> String {
      """
      <AdaptationSet contentType="\(type)" lang="\(language)" selectionPriority="\(role == "main" ? 2 : 1)">
      <Role value="\(role)"/>
      <AudioChannelConfiguration value="\(channels)"/>
      </AdaptationSet>
      """
    }
    let mpd = [
      element("audio", "en", "main"), element("audio", "de", "alternate"),
      element("audio", "de", "alternate", channels: 6), element("text", "en", "caption"),
    ]
    let marked = lines(mpd, ["audio": "de", "surround": "1", "subtitles": "en.sdh"])
    #expect(marked.compactMap { $0.number("selectionPriority") } == [1, 1, 2, 1])
    let roles = marked.filter { $0.starts(with: "<Role ") }.compactMap { $0["value"] }
    #expect(roles == ["alternate", "main", "main", "caption", "main"])
    #expect(lines(mpd, ["audio": "fr", "subtitles": "en"]).text == lines(mpd, [:]).text)
  }
}
