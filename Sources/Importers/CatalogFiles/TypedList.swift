// Genres and names in one cell: "Drama; War", "Drama|War", "Drama, War", "Drama / War", or an array of JSON, Python or
// PostgreSQL.

import Base
import Records

enum TypedList {
  /// The first that the text has is its separator, so "Keaton, Buster; Mack, Marion" has two names.
  private static let separators: [Character] = ["\n", "|", ";", "；", "、", "，", ","]
  private static let nameSuffixes: Set = ["Jr", "Jr.", "Sr", "Sr.", "II", "III", "IV"]

  static func items(_ text: String) -> [JSON] {
    if text.hasPrefix("["), let items = json(text)?.array { return items }
    if text.hasPrefix("{"), text.hasSuffix("}") { return postgresItems(text.dropFirst().dropLast()) }
    let text = text.replacing("\r\n", with: "\n")
    guard let separator = separators.first(where: text.contains) else {
      return text.split(separator: " / ").map { .string(String($0)) }
    }
    var items: [String] = []
    for item in text.split(separator: separator).map(\.withoutPadding) where !item.isEmpty {
      if separator == ",", nameSuffixes.contains(item), !items.isEmpty {
        items[items.count - 1] += ", " + item
      } else {
        items.append(item)
      }
    }
    return items.map(JSON.string)
  }

  private static func postgresItems(_ text: Substring) -> [JSON] {
    var items = [""]
    var isQuoted = false
    var rest = text
    while let character = rest.popFirst() {
      switch character {
      case "\"": isQuoted.toggle()
      case "," where !isQuoted: items.append("")
      case "\\": items[items.count - 1].append(rest.popFirst() ?? character)
      default: items[items.count - 1].append(character)
      }
    }
    return items.filter { $0 != "NULL" }.map(JSON.string)
  }

  /// The plainest text that `items` reads back unchanged.
  static func text(_ list: [JSON]) -> String {
    let joined = list.compactMap(\.string).joined(separator: "; ")
    let isExact = !CellReader.isMissing(joined) && items(joined.withoutPadding) == list
    return isExact ? joined : JSON.array(list).text
  }

  /// JSON, or the Python literal that pandas writes for a list or a dictionary.
  static func json(_ text: String) -> JSON? {
    if let json = try? JSON(parsing: text) { return json }
    var result = ""
    var quote: Unicode.Scalar?
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      if quote == nil, scalar == "'" || scalar == "\"" {
        quote = scalar
        result += "\""
      } else if scalar == quote {
        quote = nil
        result += "\""
      } else if scalar == "\\", let next = rest.popFirst() {
        result += ["'": "'", "x": "\\u00"][next] ?? "\\\(next)"
      } else if quote == nil, scalar == "N", rest.starts(with: "one".unicodeScalars) {
        rest = rest.dropFirst(3)
        result += "null"
      } else {
        result += scalar == "\"" ? "\\\"" : String(scalar)
      }
    }
    return try? JSON(parsing: result)
  }
}
