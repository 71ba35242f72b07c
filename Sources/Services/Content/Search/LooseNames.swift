// Whole names as people type them: "ironman", "twelve angry men", "knife out". Two texts are loosely the same name if
// they have the same letters without their spaces, or the same words in any form.

struct LooseNames: Sendable {
  /// A name's hash above its document's 16 bits, sorted.
  private let entries: [UInt64]

  init(_ order: TitleOrder) {
    let stemmer = Stemmer.english()
    var entries: [UInt64] = []
    for (rank, document) in order.documents.enumerated() {
      entries += Self.hashes(of: order.keys[rank], stemmer).map { $0 | UInt64(document) }
    }
    self.entries = entries.sorted()
  }

  var byteCount: Int { entries.count * 8 }

  /// - Parameter key: as `Tokenizer.key`.
  static func hashes(of key: ArraySlice<UInt8>, _ stemmer: Stemmer) -> [UInt64] {
    let words = key.split(separator: UInt8(ascii: " ")).map { Array($0) }
    guard !words.isEmpty else { return [] }
    let hasArticle = words.count > 1 && TitleStarts.articles.contains(words[0] + [UInt8(ascii: " ")])
    let letters = hash(words.dropFirst(hasArticle ? 1 : 0).joined())
    let meant = Vocabulary.usualSpelling(of: words.filter { !Vocabulary.nameFillers.contains($0) })
    let forms = meant.isEmpty ? letters : hash(meant.flatMap { stemmer($0[...]) })
    return forms == letters ? [letters] : [letters, forms]
  }

  /// FNV-1a, without its lowest 16 bits.
  private static func hash(_ bytes: some Sequence<UInt8>) -> UInt64 {
    bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } << 16
  }

  /// Ascending, each once.
  func documents(withAnyOf hashes: [UInt64]) -> [UInt16] {
    var found: [UInt16] = []
    for hash in hashes {
      let start = entries.indices.first(inOrderWhere: { entries[$0] >= hash })
      found += entries[start...].prefix { $0 >> 16 == hash >> 16 }.map { UInt16(truncatingIfNeeded: $0) }
    }
    return found.count > 1 ? Set(found).sorted() : found
  }
}
