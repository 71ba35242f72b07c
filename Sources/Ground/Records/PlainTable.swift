// A table of numbers, as loggers write it. Unlike a `RecordFile`, it needs no header, spaces may separate its cells,
// and a comment may end any line. Its first line with two numbers decides the separator.

public struct PlainTable {
  /// One that is not blank.
  public struct Line {
    public let number: Int
    /// Without `#`, and without a comment at its end.
    public let text: String
    public let isComment: Bool
    /// Without quotes and padding, and without empty cells at the end.
    public var cells: [String] = []
  }

  /// In `0,5 1,5` the commas are decimal marks, so they come last.
  private static let separators = Array(";\t| ,".utf8)
  private static let space = UInt8(ascii: " ")

  /// The titles, headers and comments above the first row.
  public private(set) var head: [Line] = []
  public private(set) var rows: [Line] = []
  /// Empty without a header. A header may be a comment, and have a second line for units.
  public private(set) var columnNames: [String] = []
  public private(set) var isSpaced = false

  /// - Parameter isSuffix: whether a word belongs to the number before it, as a unit does.
  public init(_ text: String, isSuffix: (String) -> Bool, isNumber: (String) -> Bool) {
    let lines = Self.lines(of: text)
    head = Array(lines.prefix(Limits.headRows))
    for (index, line) in head.enumerated() where !line.isComment {
      for separator in Self.separators {
        let cells = Self.cells(of: line.text, separator, isSuffix)
        // A title such as `Trip 3 of 12` is not a row.
        guard cells.count(where: isNumber) >= max(2, separator == Self.space ? cells.count : 0) else { continue }
        var parsed = lines
        for at in parsed.indices {
          parsed[at].cells = Self.cells(of: parsed[at].text, separator) { at >= index && isSuffix($0) }
        }
        head = Array(parsed[..<index])
        rows = parsed[index...].filter { !$0.isComment }
        isSpaced = separator == Self.space
        let headers = head.suffix(3).map(\.cells).filter { $0.count >= cells.count && !$0.contains(where: isNumber) }
        let used = headers.reversed().filter { $0.count == headers.last?.count }
        columnNames = (used.first ?? []).indices.map { column in used.map { $0[column] }.joined(separator: " ") }
        return
      }
    }
  }

  /// Their cells are separated by spaces.
  public static func lines(of text: String) -> [Line] {
    text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated().compactMap { index, line in
      // A spreadsheet's error value, such as #N/A, is not a comment.
      let word = line.drop { $0 != "#" }.prefix { !isBlank($0) }
      let hasError = !word.isEmpty && SpreadsheetText.cell(String(word)).text == nil
      let isComment = !hasError && line.first { !$0.isWhitespace } == "#"
      let text = String(isComment ? line.drop { $0 == "#" || $0.isWhitespace } : line.prefix { $0 != "#" || hasError })
      guard !text.allSatisfy(isBlank), !line.hasPrefix("```") else { return nil }
      return Line(number: index + 1, text: text, isComment: isComment, cells: cells(of: text, space) { _ in false })
    }
  }

  private static func isBlank(_ character: Character) -> Bool {
    character.isWhitespace || character == "\"" || character.asciiValue.map(separators.contains) == true
  }

  private static func cells(of text: String, _ separator: UInt8, _ isSuffix: (String) -> Bool) -> [String] {
    let spaced = separator == space ? String(text.map { $0.isWhitespace ? " " : $0 }) : text
    let row = try? CSVParser(separator: separator).take(TextStream.Line(number: 0, bytes: Array(spaced.utf8)))
    guard let row, row.problem == nil else { return [text] }
    let texts = row.cells.prefix(row.usedWidth).map { $0.shown?.withoutPadding ?? "" }
    guard separator == space else { return texts }
    var cells: [String] = []
    for text in texts where !text.isEmpty {
      // In `time (ms)` and in `850 kbps`, the unit belongs to the word before it.
      let continues = text.first == "(" || text.first == "[" || (cells.last?.last?.isNumber == true && isSuffix(text))
      cells.append(continues ? (cells.popLast() ?? "") + " " + text : text)
    }
    return cells
  }
}
