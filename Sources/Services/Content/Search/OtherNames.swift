// The names that a segment's documents have besides their titles.

struct OtherNames: Equatable, Sendable {
  /// Where each document's begin in `texts`, and the end of the last.
  private(set) var starts: [UInt32] = [0]
  private(set) var texts = TextTable()
  /// Whether each is a Latin form, which nobody is shown.
  private var isDerived: [Bool] = []

  var byteCount: Int { starts.count * 4 + texts.byteCount + isDerived.count }

  func range(of document: Int) -> Range<Int> { Int(starts[document])..<Int(starts[document + 1]) }

  /// As editors wrote them.
  func given(of document: Int) -> [String] { range(of: document).filter { !isDerived[$0] }.map(texts.string) }

  /// - Returns: all of them, with the Latin forms.
  mutating func append(_ document: SearchDocument) -> [String] {
    var given: [String] = []
    for name in document.otherNames.prefix(SearchLimits.maxOtherNames) where name != document.title {
      if !given.contains(name) { given.append(String(name.unicodeScalars.prefix(SearchLimits.maxTitleScalars))) }
    }
    let all = given + ([document.title] + given).flatMap(LatinForms.forms)
    for (index, name) in all.enumerated() {
      texts.append(name.utf8)
      isDerived.append(index >= given.count)
    }
    starts.append(UInt32(texts.count))
    return all
  }

  /// Copies those of another segment's document.
  mutating func append(_ document: Int, of other: OtherNames) {
    for index in other.range(of: document) {
      texts.append(other.texts[index])
      isDerived.append(other.isDerived[index])
    }
    starts.append(UInt32(texts.count))
  }
}
