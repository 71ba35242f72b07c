// Many short texts in one run of bytes: an array of Strings would take several times the memory.

/// Texts by number, each as UTF-8. Searching needs them sorted.
struct TextTable: Equatable, Sendable {
  private(set) var bytes: [UInt8] = []
  /// Where each begins, and the end of the last.
  private(set) var starts: [UInt32] = [0]

  init() {}

  /// `starts` are one more than texts, and ascend to the count of the bytes.
  init(bytes: [UInt8], starts: [UInt32]) {
    self.bytes = bytes
    self.starts = starts
  }

  var count: Int { starts.count - 1 }
  var byteCount: Int { bytes.count + starts.count * 4 }

  @inline(__always)
  func range(_ index: Int) -> Range<Int> { Int(starts[index])..<Int(starts[index + 1]) }
  subscript(index: Int) -> ArraySlice<UInt8> { bytes[range(index)] }
  func length(_ index: Int) -> Int { range(index).count }
  func string(_ index: Int) -> String { String(decoding: self[index], as: UTF8.self) }

  mutating func append(_ text: some Collection<UInt8>) {
    bytes.append(contentsOf: text)
    starts.append(UInt32(bytes.count))
  }

  /// Gives back what growing has reserved.
  mutating func trim() {
    bytes = bytes.trimmed
    starts = starts.trimmed
  }

  /// The first text that is not less than `text`.
  func lowerBound(_ text: [UInt8]) -> Int {
    (0..<count).first(inOrderWhere: { compare($0, text) >= 0 })
  }

  /// The texts that begin with `prefix`.
  func range(prefix: [UInt8]) -> Range<Int> {
    let start = lowerBound(prefix)
    // Few begin alike, so the end is looked for from the start, in growing steps.
    var step = 1
    while start + step < count, compare(start + step, prefix, isPrefix: true) == 0 { step *= 8 }
    return start..<(start..<min(count, start + step)).first(inOrderWhere: { compare($0, prefix, isPrefix: true) > 0 })
  }

  func index(of text: [UInt8]) -> Int? {
    let index = lowerBound(text)
    return index < count && length(index) == text.count && compare(index, text) == 0 ? index : nil
  }

  /// Negative, 0 or positive, as the text is less, equal or greater; one that begins with a prefix is equal to it.
  private func compare(_ index: Int, _ text: [UInt8], isPrefix: Bool = false) -> Int {
    let range = range(index)
    let common = min(range.count, text.count)
    for offset in 0..<common where bytes[range.lowerBound + offset] != text[offset] {
      return Int(bytes[range.lowerBound + offset]) - Int(text[offset])
    }
    return isPrefix && range.count >= text.count ? 0 : range.count - text.count
  }
}

extension Range<Int> {
  /// A binary search. It returns the upper bound if none is beyond.
  @inline(__always)
  func first(inOrderWhere isBeyond: (Int) -> Bool) -> Int {
    var low = lowerBound
    var high = upperBound
    while low < high {
      let middle = (low + high) / 2
      if isBeyond(middle) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}

extension Array {
  /// The same in memory of just its size.
  var trimmed: [Element] {
    var copy: [Element] = []
    copy.reserveCapacity(count)
    copy.append(contentsOf: self)
    return copy
  }
}
