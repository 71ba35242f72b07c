// Options whose value is a date or a time.

import Data
import LocalSystem

extension Command {
  /// An option's time, milliseconds since 1970.
  public static func time(_ option: String, _ arguments: Arguments) throws(CommandFailure) -> Int64? {
    guard let text = arguments.text(option) else { return nil }
    guard let time = Int64(text) ?? ISOTime(text)?.milliseconds else {
      throw CommandFailure("\(option) must be a time such as 2026-12-24 or 2026-12-24T18:00Z, not \(text)")
    }
    return time
  }
}
