import CUchardet
import Testing
import Text

@Suite struct DecodedTextTests {
  private let sample = "title,année\r\nAmélie,2001\r\n"

  @Test func unicodeIsReadByItsMarkOrItsName() throws {
    let little = sample.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let big = sample.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    let utf8 = Array(sample.utf8)
    for bytes in [utf8, [0xEF, 0xBB, 0xBF] + utf8, [0xFF, 0xFE] + little, [0xFE, 0xFF] + big] {
      let decoded = try DecodedText(bytes)
      #expect(decoded.text == sample && !decoded.isGuessed)
    }
    for (bytes, name) in [(little, "utf-16le"), (big, "utf-16be")] {
      let failure = #expect(throws: TextFailure.self) { try DecodedText(bytes, encoding: nil) }
      #expect(failure?.description.contains("--encoding") == true)
      #expect(try DecodedText(bytes, encoding: name).text == sample)
    }
  }

  @Test func theRemedyNamesAnOverrideOnlyWhereThereIsOne() {
    let unnamed = #expect(throws: TextFailure.self) { try DecodedText([0x41, 0]) }
    let marked = #expect(throws: TextFailure.self) { try DecodedText([0xEF, 0xBB, 0xBF, 0xFF], encoding: nil) }
    #expect([unnamed, marked].allSatisfy { $0?.description.hasSuffix("; save the file as UTF-8") == true })
  }

  @Test(arguments: ["UTF-8", "UTF-16", "CP932", "ISO-2022-JP"])
  func aCharacterMaySpanBlocks(encoding: String) throws {
    let bytes = try encoded("千と千尋, a", as: encoding)
    for cut in 4..<bytes.count {
      var decoder = TextDecoder(encoding: encoding)
      let start = try decoder.decode(Array(bytes[..<cut]), isLast: false)
      #expect(try start + decoder.decode(Array(bytes[cut...]), isLast: true) == "千と千尋, a")
    }
  }

  @Test func aNamedEncodingIsUsed() throws {
    #expect(try DecodedText([0xC4, 0xE0], encoding: "windows-1251").text == "Да")
  }

  @Test func aLabelStandsForItsSuperset() throws {
    #expect(try DecodedText([0x4C, 0x92, 0xE9], encoding: "iso-8859-1").text == "L’é")
  }

  /// A few letters are too little for uchardet, but then the user is told, and can name the encoding.
  @Test(arguments: [
    "Amélie", "Première", "Niño", "Smørrebrød", "Alien³", "8½", "WALL·E", "Æon Flux", "à", "Ocean’s", "São Paulo",
    "¿Qué?", "Þór", "„Gruß“", "Città", "£5",
  ])
  func aFewLettersAreNeverMisreadSilently(title: String) throws {
    let text = "id,title\r\n1,\(title)\r\n"
    let bytes = try encoded(text, as: "WINDOWS-1252")
    #expect((try? DecodedText(bytes))?.isGuessed != false)
    #expect(try DecodedText(bytes, encoding: "WINDOWS-1252").text == text)
  }

  @Test(arguments: [
    ("Иван Васильевич меняет профессию", "WINDOWS-1251"), ("Иван Васильевич меняет профессию", "KOI8-R"),
    ("Człowiek z żelaza, Pożegnania", "WINDOWS-1250"), ("Ostře sledované vlaky, Příliš hlučná samota", "WINDOWS-1250"),
    ("Kış Uykusu, Eşkıya, Ağır Roman", "WINDOWS-1254"), ("Ο Θίασος, Τοπίο στην ομίχλη", "WINDOWS-1253"),
    ("千と千尋の神隠し、となりのトトロ", "CP932"), ("我们天亮之前一定会回到家里。", "GBK"),
    ("Mañana;København;Crème brûlée;Så som i himmelen;Ação", "WINDOWS-1252"),
  ])
  func otherEncodingsAreRecognised(text: String, encoding: String) throws {
    let decoded = try DecodedText(encoded(text, as: encoding))
    #expect(decoded.text == text && decoded.isGuessed)
  }

  @Test func aStrayByteInUTF8IsRefused() {
    let bytes = Array("Déjà vu, Жизнь\n".utf8) + [0xA9, 0x20, 0x5A, 0x6F, 0xEB]
    let failure = #expect(throws: TextFailure.self) { try DecodedText(bytes) }
    #expect(failure?.description == "line 2 is not valid UTF-8; save the file as UTF-8")
  }

  @Test func aLongFileIsConvertedWhole() throws {
    let text = String(repeating: "plain\n", count: 20_000) + String(repeating: "très\n", count: 20_000)
    #expect(try DecodedText(encoded(text, as: "WINDOWS-1252")).text == text)
  }

  private func encoded(_ text: String, as encoding: String) throws -> [UInt8] {
    let converter = iconv_open(encoding, "UTF-8")
    defer { iconv_close(converter) }
    var input = text.utf8.map { CChar(truncatingIfNeeded: $0) }
    var output = input + input + input
    var inputLeft = input.count
    var outputLeft = output.count
    input.withUnsafeMutableBufferPointer { input in
      output.withUnsafeMutableBufferPointer { output in
        var source = input.baseAddress
        var target = output.baseAddress
        iconv(converter, &source, &inputLeft, &target, &outputLeft)
      }
    }
    try #require(inputLeft == 0)
    return output.dropLast(outputLeft).map { UInt8(truncatingIfNeeded: $0) }
  }

  @Test func whatIsNotTextIsRefused() {
    #expect(throws: TextFailure.self) { try DecodedText([0x50, 0x4B, 3, 4, 0, 0, 0, 0]) }
    #expect(throws: TextFailure.self) { try DecodedText([0x41], encoding: "no such encoding") }
    #expect(throws: TextFailure.self) { try DecodedText([0xEF, 0xBB, 0xBF, 0x41, 0x0A, 0xFF]) }
  }
}
