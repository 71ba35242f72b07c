import CUchardet
import Testing
import Text

@Suite struct DecodedTextTests {
  private let sample = "title,année\r\nAmélie,2001\r\n"

  @Test func unicodeIsReadWithOrWithoutAMark() throws {
    let little = sample.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let big = sample.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    let utf8 = Array(sample.utf8)
    for bytes in [utf8, [0xEF, 0xBB, 0xBF] + utf8, little, big, [0xFF, 0xFE] + little, [0xFE, 0xFF] + big] {
      let decoded = try DecodedText(bytes)
      #expect(decoded.text == sample && !decoded.isGuessed)
    }
  }

  @Test func aNamedEncodingIsUsed() throws {
    #expect(try DecodedText([0xC4, 0xE0], encoding: "windows-1251").text == "Да")
  }

  @Test func aLabelStandsForItsSuperset() throws {
    #expect(try DecodedText([0x4C, 0x92, 0xE9], encoding: "iso-8859-1").text == "L’é")
  }

  @Test(arguments: [
    "Amélie", "Première", "Niño", "Smørrebrød", "Alien³", "8½", "WALL·E", "Æon Flux", "à", "Ocean’s", "São Paulo",
    "¿Qué?", "Þór", "„Gruß“", "Città", "£5", "Mañana;København;Crème brûlée;Så som i himmelen;Ação",
  ])
  func aFewWesternLettersAreWindows1252(title: String) throws {
    let text = "id,title\r\n1,\(title)\r\n"
    let decoded = try DecodedText(encoded(text, as: "WINDOWS-1252"))
    #expect(decoded.text == text && decoded.isGuessed)
  }

  @Test(arguments: [
    ("Иван Васильевич меняет профессию", "WINDOWS-1251"), ("Иван Васильевич меняет профессию", "KOI8-R"),
    ("Człowiek z żelaza, Pożegnania", "WINDOWS-1250"), ("Ostře sledované vlaky, Příliš hlučná samota", "WINDOWS-1250"),
    ("Kış Uykusu, Eşkıya, Ağır Roman", "WINDOWS-1254"), ("Ο Θίασος, Τοπίο στην ομίχλη", "WINDOWS-1253"),
    ("千と千尋の神隠し", "CP932"), ("我们天亮之前一定会回到家里。", "GBK"), ("Amélie, Léon", "MACINTOSH"),
  ])
  func otherEncodingsAreRecognised(text: String, encoding: String) throws {
    #expect(try DecodedText(encoded(text, as: encoding)).text == text)
  }

  @Test(arguments: [
    ("Да", "WINDOWS-1251", "ru"), ("čas", "WINDOWS-1250", "cs"), ("był", "WINDOWS-1250", "pl"),
    ("Proszę wziąć", "ISO-8859-2", "pl"), ("Хвала", "WINDOWS-1251", "sr"), ("kuća", "WINDOWS-1250", "sr-Latn"),
    ("你好", "GBK", "zh"), ("你好", "BIG5", "zh-TW"), ("네", "EUC-KR", "ko"), ("כן", "WINDOWS-1255", "he"),
    ("Мы вернёмся домой до рассвета", "WINDOWS-1251", "fr"),
  ])
  func theLanguageIsAHint(text: String, encoding: String, language: String) throws {
    #expect(try DecodedText(encoded(text, as: encoding), language: language).text == text)
  }

  @Test func aStrayByteDoesNotGarbleUTF8() throws {
    let decoded = try DecodedText(Array("Déjà vu, Жизнь\n".utf8) + [0xA9, 0x20, 0x5A, 0x6F, 0xEB])
    #expect(decoded.text == "Déjà vu, Жизнь\n© Zoë" && decoded.isGuessed)
  }

  @Test func aLongFileIsConvertedWhole() throws {
    let text = String(repeating: "plain\n", count: 20_000) + String(repeating: "très\n", count: 20_000)
    #expect(try DecodedText(encoded(text, as: "WINDOWS-1252")).text == text)
  }

  private func encoded(_ text: String, as encoding: String) throws -> [UInt8] {
    let converter = iconv_open(encoding, "UTF-8")
    defer { iconv_close(converter) }
    var input = text.utf8.map { CChar(truncatingIfNeeded: $0) }
    var output = input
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
