// A text with its characters folded (`Folding`), and the way back to the original's offsets for highlights.

import ICU

/// A text without case and accents, for finding parts of it outside the index.
public func foldedForSearch(_ text: String) -> [UInt8] {
  FoldedText(text.utf8).bytes.map { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) ? $0 | 0x20 : $0 }
}

/// ASCII is left as it is. Every other scalar that remains is part of a word.
struct FoldedText {
  /// What some bytes of the original became.
  private struct Change {
    var folded: Range<Int>
    var original: Range<Int>
  }

  private(set) var bytes: [UInt8]
  /// One for each scalar beyond ASCII, in order.
  private var changes: [Change] = []

  /// Bytes that are not UTF-8 separate words.
  init(_ text: some Sequence<UInt8>) {
    let original = Array(text)
    bytes = original
    guard original.reduce(0, |) >= 0x80 else { return }
    bytes = []
    bytes.reserveCapacity(original.count)
    var at = 0
    while at < original.count {
      let start = at
      while at < original.count, original[at] < 0x80 { at += 1 }
      bytes.append(contentsOf: original[start..<at])
      guard at < original.count else { break }
      let (scalar, length) = original.scalar(at: at)
      let end = bytes.count
      append(Folding.shared.withLock { $0.fold(scalar) })
      changes.append(Change(folded: end..<bytes.count, original: at..<at + length))
      at += length
    }
  }

  /// Composes as NFC does: Hangul jamo into a syllable, a kana with its voicing mark. A composite is never shorter
  /// than its first part, so earlier offsets stay valid.
  private mutating func append(_ folded: String) {
    for scalar in folded.unicodeScalars {
      var next = scalar
      if !scalar.isASCII, let start = bytes.lastIndex(where: { !UTF8.isContinuation($0) }),
        let composite = bytes.scalar(at: start).scalar.composed(with: scalar)
      {
        bytes.removeLast(bytes.count - start)
        next = composite
      }
      UTF8.encode(next) { bytes.append($0) }
    }
  }

  /// Where a range of `bytes` came from: whole characters, with the marks that follow the last one.
  func original(_ range: Range<Int>) -> Range<Int> {
    var lower = range.lowerBound
    var upper = range.upperBound
    for change in changes {
      let shift = change.original.upperBound - change.folded.upperBound
      if change.folded.upperBound <= range.lowerBound {
        lower = range.lowerBound + shift
      } else if change.folded.lowerBound <= range.lowerBound {
        lower = change.original.lowerBound
      }
      if change.folded.upperBound <= range.upperBound {
        upper = range.upperBound + shift
      } else if change.folded.lowerBound < range.upperBound {
        upper = change.original.upperBound
      }
    }
    return lower..<upper
  }
}

extension [UInt8] {
  /// The scalar that begins at `index`, and its length in bytes; U+FFFD for what is not UTF-8.
  func scalar(at index: Int) -> (scalar: Unicode.Scalar, length: Int) {
    var parser = UTF8.ForwardParser()
    var rest = self[index...].makeIterator()
    guard case .valid(let units) = parser.parseScalar(from: &rest) else { return ("\u{FFFD}", 1) }
    return (UTF8.decode(units), units.count)
  }
}
