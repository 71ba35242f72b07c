// Titles sorted by their folded words. Who types a title's beginning names a stretch of this order.

struct TitleOrder: Sendable {
  /// The folded titles and other names, sorted.
  let keys: TextTable
  /// The document of each key.
  let documents: [UInt16]
  /// What each key is spelt with (`Spelling.letters`).
  let letters: [UInt32]

  init(_ titles: TextTable, _ otherNames: OtherNames) {
    var folded = TextTable()
    var owners: [UInt16] = []
    for document in 0..<titles.count {
      folded.append(Tokenizer.key(titles.string(document)))
      for index in otherNames.range(of: document) { folded.append(Tokenizer.key(otherNames.texts.string(index))) }
      owners += repeatElement(UInt16(document), count: folded.count - owners.count)
    }
    var keys = TextTable()
    var documents: [UInt16] = []
    documents.reserveCapacity(folded.count)
    for index in folded.sortedOrder() {
      documents.append(owners[index])
      keys.append(folded[index])
    }
    keys.trim()
    self.keys = keys
    self.documents = documents
    letters = (0..<keys.count).map { Spelling.letters(keys[$0]) }
  }

  var byteCount: Int { keys.byteCount + documents.count * 6 }
}

extension TextTable {
  /// The numbers of the texts, sorted by text, then by number. The first eight bytes decide most comparisons.
  func sortedOrder() -> [Int] {
    var order: [(head: UInt64, index: Int)] = []
    order.reserveCapacity(count)
    for index in 0..<count { order.append((head(index), index)) }
    order.sort { a, b in
      if a.head != b.head { return a.head < b.head }
      let (first, second) = (self[a.index], self[b.index])
      if first.elementsEqual(second) { return a.index < b.index }
      return first.lexicographicallyPrecedes(second)
    }
    return order.map(\.index)
  }

  private func head(_ index: Int) -> UInt64 {
    let range = range(index)
    var head: UInt64 = 0
    for offset in 0..<8 {
      head = head << 8 | (offset < range.count ? UInt64(bytes[range.lowerBound + offset]) : 0)
    }
    return head
  }
}
