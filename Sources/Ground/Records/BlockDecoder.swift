// Converts a file to UTF-8 block by block. Without a byte order mark or a named encoding, the first block that is not
// ASCII decides. UTF-8 passes through unchecked, so that a bad byte costs one record and not the file.

import Text

struct BlockDecoder {
  private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
  /// No ASCII-compatible encoding uses a lower byte inside a character.
  private static let lowestTrailByte: UInt8 = 0x30

  /// Nil while all has been ASCII.
  private(set) var encoding: String?
  private(set) var isGuessed = false
  private var isFirst = true
  /// The end of the previous block, which may be part of a character.
  private var carried: [UInt8] = []

  init(encoding: String?) { self.encoding = encoding?.uppercased() }

  /// - Parameter line: the line on which the block starts.
  mutating func decode(_ block: [UInt8], isLast: Bool, line: Int) throws(RecordFailure) -> [UInt8] {
    var bytes = carried + block
    if isFirst { try start(&bytes) }
    let end = isLast ? bytes.count : boundary(in: bytes)
    carried = Array(bytes[end...])
    bytes.removeLast(carried.count)
    if encoding == nil { decide(bytes) }
    guard let encoding, encoding != "UTF-8" else { return bytes }
    if let text = try? DecodedText(bytes, encoding: encoding).text { return Array(text.utf8) }
    let lines = isWide ? [] : bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
    let bad = lines.firstIndex { (try? DecodedText(Array($0), encoding: encoding)) == nil }
    throw RecordFailure(
      "The text is not valid \(encoding). Save the file as UTF-8, or name its encoding with --encoding.",
      line: bad.map { line + $0 })
  }

  private var isWide: Bool { ["UTF-16", "UTF-32"].contains { encoding?.hasPrefix($0) == true } }

  private mutating func start(_ bytes: inout [UInt8]) throws(RecordFailure) {
    isFirst = false
    if let encoding {
      do { _ = try DecodedText([], encoding: encoding) } catch { throw RecordFailure("--encoding: \(error).") }
    }
    if bytes.starts(with: Self.utf8Mark) {
      bytes.removeFirst(Self.utf8Mark.count)
      encoding = "UTF-8"
      return
    }
    // One of the two lengths does not split a surrogate pair.
    let found = [4096, 4094].compactMap { try? DecodedText(Array(bytes.prefix($0))).encoding }
    encoding = found.first { $0.hasPrefix("UTF-16") || $0.hasPrefix("UTF-32") } ?? encoding
  }

  /// The end of the last character that is certainly complete. Blocks are multiples of four bytes.
  private func boundary(in bytes: [UInt8]) -> Int {
    if encoding?.hasPrefix("UTF-16") == true {
      let high = bytes[bytes.count - (encoding == "UTF-16BE" ? 2 : 1)]
      return (0xD8...0xDB).contains(high) ? bytes.count - 2 : bytes.count
    }
    guard !isWide, encoding != "UTF-8" else { return bytes.count }
    return bytes.suffix(4096).lastIndex { $0 < Self.lowestTrailByte }.map { $0 + 1 } ?? bytes.count
  }

  private mutating func decide(_ bytes: [UInt8]) {
    if let text = String(validating: bytes, as: UTF8.self) {
      if text.utf16.count != bytes.count { encoding = "UTF-8" }
      return
    }
    let words = bytes.split { $0 < Self.lowestTrailByte }.filter { $0.contains { $0 >= 0x80 } }
    let validCount = words.count { String(validating: $0, as: UTF8.self) != nil }
    guard 2 * validCount < words.count else {
      encoding = "UTF-8"
      return
    }
    encoding = (try? DecodedText(bytes.filter { $0 != 0 }).encoding) ?? "WINDOWS-1252"
    isGuessed = true
  }
}
