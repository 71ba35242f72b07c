// Data cannot control the terminal; the program's own escape sequences can.

import Base
import Testing

@testable import CLI

@Suite struct ConsoleTests {
  private let hostile = "a\u{1B}[2J\u{9B}\u{202E}\u{2066}\u{200F}\u{7F}\rb"
  private let escaped = #"a\u001b[2J\u009b\u202e\u2066\u200f\u007f\u000db"#

  @Test func everyWayOfPrintingEscapes() async {
    let result = await #expect(
      processExitsWith: .success, observing: [\.standardOutputContent, \.standardErrorContent]
    ) {
      let data = "\u{1B}[2J\u{202E}"
      Console.line(data)
      Console.out(data + "\r\n")
      Console.error("\r\(data)\u{1B}[K")
    }
    let safe = #"\u001b[2J\u202e"#
    let output = String(decoding: result?.standardOutputContent ?? [], as: UTF8.self)
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(output.contains("\(safe)\n\(safe)\r\n"))
    #expect(errors.contains("\r\(safe)\u{1B}[K"))
  }

  @Test func onlyControlsAreEscaped() {
    #expect(TerminalText(hostile).safe == escaped)
    let ordinary = "Amélie\tשלום 👩‍👩‍👧 می‌خواهم\n"
    #expect(TerminalText(ordinary).safe == ordinary)
  }

  @Test func jsonKeepsItsMeaning() throws {
    #expect(try JSON(parsing: TerminalText(JSON.string(hostile).text).safe) == .string(hostile))
  }

  @Test func aCellCannotForgeARow() {
    #expect(TextTable.lines([["tv\nphone", "1"], ["tv", "2"]]) == [#"tv\u000aphone  1"#, "tv             2"])
  }
}
