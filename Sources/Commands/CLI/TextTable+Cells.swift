// Times and numbers as the commands print them.

import Data

extension TextTable {
  /// Rows under their heads, or a sentence where there are none.
  public static func text(_ heads: [String], _ rows: [[String]], orElse nothing: String) -> String {
    rows.isEmpty ? nothing : lines([heads] + rows).joined(separator: "\n")
  }

  /// - Parameter milliseconds: since 1970.
  public static func time(_ milliseconds: Int64?) -> String {
    CQLType.timestamp.text(of: Values.timestamp(milliseconds: milliseconds ?? 0))
  }

  public static func duration(seconds: Int64) -> String {
    if seconds < 120 { return "\(seconds) s" }
    let minutes = (seconds + 30) / 60
    return minutes < 120 ? "\(minutes) min" : "\(minutes / 60) h \(minutes % 60) min"
  }

  /// `1 row`, `2 rows`.
  public static func counted(_ count: some BinaryInteger, _ noun: String) -> String {
    "\(count) \(noun)\(count == 1 ? "" : "s")"
  }

  /// With so many digits behind the point; a dash for what is no number, as a mean over nothing.
  public static func number(_ value: Double?, digits: Int = 0) -> String {
    let scale = (0..<digits).reduce(1) { scale, _ in scale * 10 }
    guard let value, let whole = Int(exactly: (abs(value) * Double(scale)).rounded()) else { return "-" }
    let fraction = digits == 0 ? "" : "." + String(scale + whole % scale).dropFirst()
    return (value < 0 && whole > 0 ? "-" : "") + String(whole / scale) + fraction
  }
}
