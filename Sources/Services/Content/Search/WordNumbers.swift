// Numbers for words while an index is built: a hash table over one run of bytes, since two million Strings would cost
// more than all the rest.

struct WordNumbers {
  private(set) var words = TextTable()
  private var hashes: [UInt32] = []
  /// Open addressing: a word's number plus 1, or 0 where nothing stands.
  private var slots = [UInt32](repeating: 0, count: 1 << 12)

  mutating func number(of word: [UInt8]) -> Int {
    var hash: UInt32 = 2_166_136_261  // FNV-1a, 32 bits
    for byte in word { hash = (hash ^ UInt32(byte)) &* 16_777_619 }
    hash ^= hash >> 15
    var slot = Int(hash) & (slots.count - 1)
    while slots[slot] != 0 {
      let known = Int(slots[slot]) - 1
      if hashes[known] == hash, isEqual(known, word) { return known }
      slot = (slot + 1) & (slots.count - 1)
    }
    words.append(word)
    hashes.append(hash)
    slots[slot] = UInt32(words.count)
    if words.count * 2 > slots.count { grow() }
    return words.count - 1
  }

  private func isEqual(_ index: Int, _ word: [UInt8]) -> Bool {
    let range = words.range(index)
    guard range.count == word.count else { return false }
    for offset in 0..<word.count where words.bytes[range.lowerBound + offset] != word[offset] { return false }
    return true
  }

  private mutating func grow() {
    slots = [UInt32](repeating: 0, count: slots.count * 2)
    for (index, hash) in hashes.enumerated() {
      var slot = Int(hash) & (slots.count - 1)
      while slots[slot] != 0 { slot = (slot + 1) & (slots.count - 1) }
      slots[slot] = UInt32(index + 1)
    }
  }
}
