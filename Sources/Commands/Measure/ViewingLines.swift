// The files of `marquee recommend evaluate`: a profile and a title on each line, and maybe a weight and a time.

struct BadLine: Error, Equatable {
  /// From 1.
  var number: Int
}

struct ViewingLine: Equatable {
  /// No weight is as large as a time since 1973, in seconds.
  private static let earliestSeconds = 1e8
  private static let headers = ["user", "profile", "account", "item", "title", "movie", "video"]

  var profile: String
  var title: String
  var weight: Float = 1
  /// Since 1970; 0 for none.
  var seconds: UInt32 = 0

  /// Skips a header.
  /// - Throws: for the first line that is none of these.
  static func all(in bytes: [UInt8]) throws(BadLine) -> [ViewingLine] {
    var lines: [ViewingLine] = []
    var isFirst = true
    for (index, line) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
      let line = line.last == UInt8(ascii: "\r") ? line.dropLast() : line
      if line.isEmpty { continue }
      let cells = line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
      }
      defer { isFirst = false }
      if isFirst, cells.count >= 2, cells.prefix(2).allSatisfy(isHeader) { continue }
      guard let parsed = ViewingLine(cells) else { throw BadLine(number: index + 1) }
      lines.append(parsed)
    }
    return lines
  }

  private static func isHeader(_ cell: String) -> Bool {
    headers.contains(where: cell.lowercased().contains) && !cell.contains(where: \.isNumber)
  }
}

extension ViewingLine {
  private init?(_ cells: [String]) {
    let numbers = cells.dropFirst(2).compactMap(Double.init).filter(\.isFinite)
    let times = numbers.filter { $0 >= Self.earliestSeconds }
    guard cells.count == 2 + numbers.count, !cells.contains(""), times.count <= 1, numbers.count - times.count <= 1
    else { return nil }
    self.init(profile: Self.id(cells[0]), title: Self.id(cells[1]))
    weight = numbers.first { $0 < Self.earliestSeconds }.map(Float.init) ?? 1
    // A larger one is in milliseconds.
    if let time = times.first { seconds = UInt32(min(time > 1e11 ? time / 1000 : time, Double(UInt32.max))) }
  }

  /// A spreadsheet or a data frame may have written 1 as 1.0.
  private static func id(_ cell: String) -> String {
    cell.hasSuffix(".0") && Int(cell.dropLast(2)) != nil ? String(cell.dropLast(2)) : cell
  }
}
