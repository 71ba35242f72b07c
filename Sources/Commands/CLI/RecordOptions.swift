// What the commands that import a file of records share.

import Records
import Text

extension OptionRule {
  public static let encoding = OptionRule(
    name: "--encoding", value: "NAME", help: "The encoding of the text files, such as WINDOWS-1252 (default: detected)."
  )
  public static let dateOrder = OptionRule(
    name: "--date-order", value: "dmy|mdy", help: "How FILE writes dates such as 03/04/2027.")
}

extension Arguments {
  public func dateOrder() throws -> TypedDate.Order? {
    guard let name = text("--date-order") else { return nil }
    guard let order = TypedDate.Order(rawValue: name.lowercased()) else {
      throw UsageFailure(message: "--date-order must be dmy (day first) or mdy (month first), not \(name)")
    }
    return order
  }
}

extension Findings {
  public func report(as label: String, in path: String) {
    for group in groups {
      var text = "\(path)\(group.lines.first.map { ":\($0)" } ?? ""): \(label): \(group.message)"
      if let example = group.example { text += " Found: \(example)" }
      if group.count > 1 {
        let lines = group.lines.map(String.init) + (group.count > group.lines.count ? ["..."] : [])
        text += " (\(group.count) times" + (group.lines.isEmpty ? ")" : ": lines \(lines.joined(separator: ", ")))")
      }
      Console.error("\(text)\n")
    }
  }
}
