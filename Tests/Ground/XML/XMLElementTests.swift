import Testing
import XML

@Suite struct XMLElementTests {
  private func root(_ text: String) throws -> XMLElement { try XMLElement.root(of: Array(text.utf8)) }

  @Test func pathsLeadToElementsWhateverTheirPrefixes() throws {
    let found = try root(#"<a xmlns:p="urn:p"><p:b id="1"><c>x &amp; é</c></p:b><b><c>y</c></b></a> a link"#)
    #expect(found.all("b/c").map(\.text) == ["x & é", "y"] && found.all("b").map(\.attributes) == [["id": "1"], [:]])
  }

  @Test func whatIsDeepIsPassedOver() throws {
    let deep = String(repeating: "<b>x", count: 100_000) + String(repeating: "</b>", count: 100_000)
    #expect(try root("<a>\(deep)<c>y</c></a>").all("c").map(\.text) == ["y"])
  }

  @Test(arguments: ["", "<a>", "<a></b>", #"<!DOCTYPE a [<!ENTITY e SYSTEM "file:///etc/passwd">]><a>&e;</a>"#])
  func whatIsBrokenOrHasEntitiesIsRefused(text: String) {
    #expect(throws: XMLElement.Unreadable.self) { try root(text) }
  }
}
