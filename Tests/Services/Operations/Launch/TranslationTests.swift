import Branding
import Testing
import Web

@testable import Launch

@Suite struct TranslationTests {
  private func read(_ text: String) throws -> Translation { try Translation(Array(text.utf8), language: nil) }

  private func file(_ target: String) -> String {
    XLIFF.text(of: [XLIFF.Unit(source: "{0} min", target: target)], language: "pt_br")
  }

  @Test func theTemplateHasEveryTextAndReadsBack() throws {
    let german = Brand().texts(of: "de")
    let units = BuiltInTexts.english.map { XLIFF.Unit(source: $0, target: german[$0] ?? "") }
    let translation = try read(XLIFF.text(of: units, language: "de"))
    #expect(german.filter { translation.texts[$0.key] != $0.value } == [:])
    #expect(german.count > 400 && translation.warnings.isEmpty)
  }

  @Test func version2WithSegmentsAndInlinePlaceholders() throws {
    let translation = try read(
      """
      <xliff version="2.0" srcLang="en" trgLang="zh-hant"><file id="f"><group id="g">
      <unit id="1"><originalData><data id="d">{0}</data></originalData>
        <segment><source><ph id="1" dataRef="d"/></source><target><ph id="1" equiv="{0}"/></target></segment>
        <ignorable><source> </source></ignorable>
        <segment><source>min</source><target><mrk id="m">分</mrk>鐘</target></segment></unit>
      <unit id="2"><segment state="initial"><source>Home</source><target>Home</target></segment></unit>
      <unit id="3"><segment><source>No such text</source><target>x</target></segment></unit>
      </group></file></xliff>
      """)
    #expect(translation.language == "zh-Hant" && translation.texts == ["{0} min": "{0} 分鐘"])
    #expect(translation.warnings.first?.contains("No such text") == true)
  }

  @Test func theBytesDecideTheEncodingAndNoBreakSpacesStay() throws {
    let text = file("\n  até {0}\u{A0}min\r\n")
    let utf16: [UInt8] = ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let latin: [UInt8] = text.replacing("UTF-8", with: "ISO-8859-1").unicodeScalars.map { UInt8($0.value) }
    for bytes in [Array(text.utf8), utf16, latin] {
      let translation = try Translation(bytes, language: nil)
      #expect(translation.language == "pt-BR" && translation.texts == ["{0} min": "até {0}\u{A0}min"])
    }
  }

  @Test func aFaultIsNamed() {
    let cases: [(String, String)] = [
      (file("min"), "lacks the placeholder {0}"), (file("{0} {1}"), "unknown placeholder"), (file(""), "no text"),
      ("# French\nmsgid \"Home\"", "PO file"), ("{}", "not XML"), ("<resources/>", "not XLIFF"),
      ("<xliff>\n&</xliff>", "line 2"), ("<xliff/>", "no target language"), ("<xliff trgLang='a\"b'/>", "language tag"),
    ]
    for (text, cause) in cases {
      let problem = #expect(throws: Problem.self) { try read(text) }
      #expect(problem?.detail.contains(cause) == true, "\(cause)")
    }
  }

  @Test(arguments: [("needs-l10n", false), ("needs-translation", true), ("needs-review-translation", true)])
  func anUnfinishedTextIsCounted(state: String, isPublished: Bool) throws {
    let units = [XLIFF.Unit(source: "Home", target: "Accueil"), XLIFF.Unit(source: "War", target: "Guerre")]
    let text = XLIFF.text(of: units, language: "fr").replacing(#""translated">Guerre"#, with: #""\#(state)">Guerre"#)
    let translation = try read(text)
    #expect(translation.texts["Home"] != nil && (translation.texts["War"] != nil) == isPublished)
    #expect(translation.warnings.first?.hasSuffix(#": 1, such as "War"."#) == true)
  }

  @Test func aTagMayHaveVariants() throws {
    for tag in ["ca-valencia", "de-CH-1996", "sr-Latn-RS-ijekavsk", "es-419", "de-x-formal"] {
      #expect(try LanguageTag.canonical(tag.uppercased()) == tag)
    }
    for tag in ["ca-", "de-1996-1996", "de-x", "catalan"] {
      #expect(throws: Problem.self) { try LanguageTag.canonical(tag) }
    }
  }
}
