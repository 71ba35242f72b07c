import Testing

@testable import Media

@Suite struct AudioLayoutTests {
  /// Each word is a stream: its channels and layout, then perhaps its language and codec.
  private func layout(_ streams: String, map: String? = nil) throws -> AudioLayout {
    let described = streams.split(separator: " ").map { word in
      let parts = word.split(separator: "/").map(String.init)
      let labels = parts[0].split(separator: "+")
      let channels = Int(parts[0]) ?? ["stereo": 2, "5.1": 6][parts[0]] ?? labels.count
      let listed = parts[0].first?.isUppercase == true ? "\(channels) channels (\(parts[0]))" : parts[0]
      return
        #""codec_type":"audio","codec_name":"\#(parts.count > 2 ? parts[2] : "pcm_s24le")","channels":\#(channels),"#
        + #""sample_rate":48000,"channel_layout":"\#(Int(parts[0]) == nil ? listed : "unknown")","#
        + #""tags":{"language":"\#(parts.count > 1 ? parts[1] : "und")"}"#
    }
    var recipe = Recipe()
    recipe.audioMap = try map.map(AudioMap.init)
    return try AudioLayout(source(described), recipe)
  }

  private func text(_ layout: AudioLayout) -> String {
    (layout.programmes.map(\.origin) + [Verdict(layout.remarks).rawValue]).joined(separator: "; ")
  }

  @Test(arguments: [
    ("5.1 stereo mono", "stream 1; stream 2; stream 3; pass"), ("2 2", "stream 1; stream 2; pass"),
    ("FL FR mono LFE BL BR", "channels 1-6; pass"), ("FL mono FR SL SR LFE DL DR", "channels 1-6; channels 7-8; pass"),
    ("DL+DR+FL+FR+FC+LFE+BL+BR", "channels 1-2; channels 3-8; pass"),
    ("FL/eng FR/eng FL/deu FR/deu", "channels 1-2; channels 3-4; pass"), ("FL FR mono LFE BL", "hold"),
    ("1 1", "channels 1-2; look"), ("mono mono mono mono mono mono", "channels 1-6; look"), ("6", "channels 1-6; look"),
    ("8", "channels 1-6; channels 7-8; hold"), ("1 1 1", "channels 1-2; channel 3; hold"),
    ("2 2 2", "channels 1-2; channels 3-4; channels 5-6; hold"), ("1/eng 1/deu", "stream 1; stream 2; pass"),
    ("mono/und/aac mono/und/aac", "stream 1; stream 2; pass"),
  ])
  func labelsDecideAndAnAssumptionHasAFinding(streams: String, expected: String) throws {
    #expect(text(try layout(streams)) == expected)
  }

  @Test func aChannelIsRoutedByItsLabelNotItsPlace() throws {
    #expect(try layout("FL mono FR").programmes[0].routing(of: 2) == "pan=FL+FR+FC|FC=c0")
  }

  @Test func aMapOverrulesTheLabels() throws {
    let mapped = try layout("stereo 8", map: "ger=4,3;en.commentary=5-10")
    #expect(text(mapped) == "channels 4,3; channels 5-10; pass" && mapped.remarks[0].text.hasSuffix("channels 1-2"))
    #expect(
      mapped.programmes.map { "\($0.language) \($0.kind) \($0.isDefault)" } == ["de main true", "en commentary false"])
    #expect(mapped.programmes[0].routing(of: 2) == "pan=FL+FR|FL=c1|FR=c0")
    #expect(throws: MediaFailure(.audioMap, "it names channel 3, but 2 channels can be decoded")) {
      try layout("stereo", map: "en=2,3")
    }
  }

  @Test(arguments: ["", "en", "=1", "en=", "en=0", "en=2-1", "en=1-3", "en=1-99999999", "en.loud=1", "en=1,", "e'n=1"])
  func aWrongMapIsRefused(text: String) { #expect(throws: AudioMap.Invalid.self) { try AudioMap(text) } }
}
