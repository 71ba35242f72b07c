import Testing
import Web

@testable import Launch

@Suite struct MarkdownTests {
  @Test func markupStaysTextAndLinksRunNoScript() throws {
    let page = try Markdown(Array("# Terms\n\n<script>x()</script>\n\nBy <Company><b> [a](javascript:x())".utf8))
    #expect(
      page.html == """
        <h1>Terms</h1>
        <p>&lt;script&gt;x()&lt;/script&gt;
        </p>
        <p>By &lt;Company&gt;&lt;b&gt; <a href="">a</a></p>

        """)
    #expect(page.warnings.count == 1)
  }

  @Test func aFileFromNotepadReadsTheSame() throws {
    let saved = "\u{FEFF}# Grüße\r\n\r\nA\r\nB\r\n"
    let utf16: [UInt8] = saved.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    for bytes in [Array(saved.utf8), utf16] {
      #expect(try Markdown(bytes, keepsLineBreaks: true).html == "<h1>Grüße</h1>\n<p>A<br />\nB</p>\n")
    }
  }

  @Test(arguments: [("%PDF-1.7", "PDF"), ("PK\u{3}\u{4}", "office"), (" \n", "empty"), ("<!DOCTYPE html>", "HTML")])
  func anotherFormatIsNamed(text: String, cause: String) {
    let problem = #expect(throws: Problem.self) { try Markdown(Array(text.utf8)) }
    #expect(problem?.detail.contains(cause) == true)
  }

  @Test func referenceLinksCannotMultiplyTheText() {
    let text = "[a]: /" + String(repeating: "x", count: 9000) + "\n\n" + String(repeating: "[a] ", count: 2000)
    let problem = #expect(throws: Problem.self) { try Markdown(Array(text.utf8)) }
    #expect(problem?.detail.contains("reference links") == true)
  }
}
