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

  @Test func whatIsNotTextIsRefused() {
    #expect(throws: TextFailure.self) { try DecodedText([0x50, 0x4B, 3, 4, 0, 0, 0, 0]) }
    #expect(throws: TextFailure.self) { try DecodedText([0x41], encoding: "no such encoding") }
    #expect(throws: TextFailure.self) { try DecodedText([0xEF, 0xBB, 0xBF, 0x41, 0x0A, 0xFF]) }
  }
}
