// Options whose value is a date or a time.

import Data
import LocalSystem

extension Command {
  /// An option's time, milliseconds since 1970.
  public static func time(_ option: String, _ arguments: Arguments) throws(CommandFailure) -> Int64? {
    guard let text = arguments.text(option) else { return nil }
    // 30 February would be taken for the 28th.
    let day = String(text.prefix(10))
    let midnight = try? CQLType.timestamp.value(fromText: day)
    guard let bytes = try? CQLType.timestamp.value(fromText: text), let time = Values.integer(bytes),
      Int(text) != nil || midnight.map({ CQLType.timestamp.text(of: $0).hasPrefix(day) }) != false
    else { throw CommandFailure("\(option) must be a time such as 2026-12-24 or 2026-12-24T18:00Z, not \(text)") }
    return time
  }
}
