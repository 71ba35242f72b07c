// The names that players show for audio and subtitle tracks.

import Testing

@testable import Media

@Suite struct TrackNamesTests {
  private func served(_ type: String, _ language: String, _ stored: [String]) -> [String] {
    let lines = stored.map { #"#EXT-X-MEDIA:TYPE=\#(type),GROUP-ID="g",NAME="\#($0)",LANGUAGE="\#(language)""# }
    var names = TrackNames()
    let playlist = names.applied(to: "#EXTM3U\n" + lines.joined(separator: "\n"))
    return ManifestLine.all(in: playlist).compactMap { $0["NAME"] }.map { String($0) }
  }

  @Test(arguments: [
    ("en.sdh", "English (SDH)"), ("fr", "Français"), ("pt-br.forced", "Português (Brasil, Forced)"), ("he", "עברית"),
    ("tlh", "Klingon"), ("und", "Original"),
  ])
  func subtitlesAreNamedInTheirLanguage(stored: String, shown: String) {
    #expect(served("SUBTITLES", String(stored.prefix { $0 != "." }), [stored]) == [shown])
  }

  @Test func audioKeepsTheSourcesNameAndNamesStayUnique() {
    let shown = served("AUDIO", "en", ["English", "en", "en #2", "en commentary", "en directo"])
    #expect(shown == ["English", "English #2", "English #3", "English (Commentary)", "en directo"])
  }

  @Test func audioOfEarlierReleasesIsNamed() {
    #expect(served("AUDIO", "de", ["de-0", "de (surround)"]) == ["Deutsch", "Deutsch (5.1)"])
  }

  @Test func anAdaptationSetGetsALabelUnlessItHasOne() {
    let label = "      <Label lang=\"en\">English (SDH)</Label>\n"
    let head = "<?xml?>\n<AdaptationSet lang=\"en\">\n"
    let tail = "<Role value=\"caption\"/>\n</AdaptationSet>\n"
    var names = TrackNames()
    let labelled = names.applied(to: head + tail)
    let again = names.applied(to: labelled)
    #expect(labelled == head + label + tail)
    #expect(again == labelled)
  }
}
