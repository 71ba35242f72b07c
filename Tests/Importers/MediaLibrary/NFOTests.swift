// NFO files as library managers and editors write them.

import Base
import Testing
import XML

@testable import MediaLibrary

@Suite struct NFOTests {
  private func nfo(_ text: String) throws -> NFO { try #require(try NFO(Array(text.utf8))) }

  @Test func anNFOIsRead() throws {
    let text = """
      \u{FEFF}<movie><set><title>No</title></set><title> Tom &amp;\n Jerry</title><year>0</year><plot/>
      <premiered>1940-02-10</premiered><outline><![CDATA[a <b> &amp;]]></outline>
      <genre>A / B</genre><actor><name>Tom</name><role>Cat</role></actor></movie>
      https://example.org/1
      """
    #expect(
      JSON.object(try nfo(text).members(or: TitleName("x"))).text
        == #"{"title":"Tom & Jerry","release_year":1940,"synopsis":"a <b> &amp;","genres":["A","B"],"cast":["Tom"]}"#)
  }

  @Test func listsMayBeWrappedAndActorsPlain() throws {
    let text = "<movie><title>A</title><genres><genre>War</genre></genres><actor>Ann</actor></movie>"
    #expect(
      JSON.object(try nfo(text).members(or: TitleName("x"))).text == #"{"title":"A","genres":["War"],"cast":["Ann"]}"#)
  }

  @Test(arguments: [
    ("Salt & Smoke", "Salt & Smoke"), ("R&D; Q&A", "R&D; Q&A"), ("Caf&eacute;&nbsp;&#233;&#xE9;", "Café éé"),
    ("I <3 you", "I <3 you"), ("A <i>long</i> day<br>out", "A long day out"), ("a\u{1B}b&#27;c&#xD800;", "a b c"),
  ])
  func illFormedTextIsRepaired(text: String, title: String) throws {
    #expect(try nfo("<movie><title>\(text)</title></movie>").title == title)
  }

  @Test(arguments: ["\n<?xml version='1.0'?>", "<!-- a -- b --><?xml version='1.0'?>", "https://example.org/?a&b\n"])
  func textMayPrecedeTheRoot(head: String) throws {
    #expect(try nfo(head + "<Movie><Title>Salt</Title></Movie>").title == "Salt")
  }

  @Test func aNamedEncodingIsOnlyForFilesThatAreNotUTF8() throws {
    let legacy = Array("<movie><title>".utf8) + [0xC4, 0xE0] + "</title></movie>".utf8
    for bytes in [legacy, Array("<movie><title>Да</title></movie>".utf8)] {
      let nfo = try #require(try NFO(bytes, encoding: "cp1251"))
      #expect(nfo.title == "Да" && nfo.notes.isEmpty)
    }
  }

  @Test(arguments: ["windows-1252", "ISO-8859-1", "UTF-8", "UTF-16"])
  func theBytesOutweighTheDeclaration(declared: String) throws {
    let text = "<?xml version=\"1.0\" encoding=\"\(declared)\"?><movie><title>Un été à Noël</title></movie>"
    let latin1 = text.unicodeScalars.map { UInt8($0.value) }
    let utf16: [UInt8] = [0xFF, 0xFE] + latin1.flatMap { [$0, UInt8(0)] }
    for bytes in [Array(text.utf8), latin1, utf16] {
      let nfo = try #require(try NFO(bytes))
      #expect(nfo.title == "Un été à Noël")
      #expect(nfo.notes.count == (bytes == latin1 && declared.hasPrefix("UTF") ? 1 : 0))
    }
  }

  @Test func releaseNotesAreNotXML() throws {
    #expect(try NFO([0xDB, 0xB2] + Array("<<< GROUP presents >>>".utf8)) == nil)
  }

  @Test func hostileXMLIsRefused() {
    for text in [
      #"<!DOCTYPE m [<!ENTITY a SYSTEM "file:///etc/passwd">]><movie><title>&a;</title></movie>"#,
      #"<!DOCTYPE m [<!ENTITY a "a"><!ENTITY b "&a;&a;">]><movie>&b;</movie>"#, "<movie><title>a</movie>",
      "<movie>" + String(repeating: "<a>", count: 10_000),
    ] { #expect(throws: XMLElement.Unreadable.self) { try NFO(Array(text.utf8)) } }
  }

  @Test(arguments: [
    ("<mpaa>US:Rated R for noise</mpaa>", "R"), ("<mpaa>GB-U</mpaa>", "U"), ("<mpaa>CA-C</mpaa>", "CA:C"),
    ("<certification>Germany:FSK 18</certification>", "FSK 18"), ("<mpaa>PT-M/12</mpaa>", "M/12"),
    ("<mpaa>PG</mpaa><customrating>TV-MA</customrating>", "TV-MA"), ("<mpaa>SE:Elva / SE:11</mpaa>", "11"),
    ("<mpaa>PG / R</mpaa>", "R"), ("<mpaa>India:A</mpaa>", "IN:A"), ("<mpaa>Rated </mpaa>", nil),
    ("<mpaa>PG-13</mpaa><customrating/>", "PG-13"),
  ])
  func ratingsAreRead(xml: String, rating: String?) throws {
    let nfo = try nfo("<movie>\(xml)</movie>")
    #expect(nfo.ratings.main == rating && nfo.notes.isEmpty)
  }

  @Test func boardsThatDisagreeAreKeptByCountry() throws {
    let ratings = try nfo("<movie><mpaa>PG</mpaa><certification>US:PG / DE:16 / GB:U</certification></movie>").ratings
    #expect(JSON.object(ratings.members).text == #"{"maturity_rating":"PG","ratings":{"DE":"16"}}"#)
  }

  @Test func aRatingThatIsNotUnderstoodIsNamedAndKept() throws {
    let nfo = try nfo("<movie><mpaa>G</mpaa><customrating>Parents only</customrating></movie>")
    #expect(nfo.ratings.main == "Parents only" && nfo.notes.first?.contains("\"Parents only\"") == true)
  }
}
