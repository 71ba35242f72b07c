// The names of format 1's tables once they are renamed.

enum Format1Tables {
  static func retiredName(_ table: String) -> String { "\(table)_format1" }
}
