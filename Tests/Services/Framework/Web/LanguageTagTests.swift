import Testing
import Web

@Suite struct LanguageTagTests {
  @Test(arguments: [
    ("zh-TW", "zh-Hans zh-Hant", "zh-Hant"), ("zh-hk", "zh zh-Hant", "zh-Hant"), ("zh", "zh-Hant zh-SG", "zh-SG"),
    ("zh-Hant", "zh-CN zh-TW", "zh-TW"), ("zh-Hans-HK", "zh-HK zh-Hans", "zh-Hans"), ("zh-TW", "en zh-Hans", "zh-Hans"),
    ("sr-Latn-RS", "sr sr-Latn", "sr-Latn"), ("pt-PT", "pt pt-BR", "pt"), ("pt_br", "pt pt-BR", "pt-BR"),
    ("ca-ES-valencia", "ca ca-valencia", "ca-valencia"), ("no", "en nb-NO", "nb-NO"), ("iw", "he", "he"),
    ("is", "en", ""), ("da", "nb", ""), ("ca", "es", ""), ("fr", "en", ""), ("", "en", ""),
  ])
  func theClosestTagHasTheReadersScript(wish: String, offered: String, expected: String) {
    #expect((LanguageTag(wish).closest(among: offered.split(separator: " ").map(String.init)) ?? "") == expected)
  }

  @Test func aGeneralTagCoversOnlyItsScript() {
    #expect(LanguageTag("pt").covers(LanguageTag("pt-BR")) && !LanguageTag("pt-BR").covers(LanguageTag("pt")))
    #expect(LanguageTag("zh-Hant").covers(LanguageTag("zh-TW")) && !LanguageTag("zh").covers(LanguageTag("zh-Hant")))
  }
}
