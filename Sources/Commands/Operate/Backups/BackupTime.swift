// Reads the times and durations of `marquee backup`.

import CLI
import Data

enum BackupTime {
  private static let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3600, "d": 86_400]

  /// Seconds.
  static func duration(_ text: String, option: String) throws(UsageFailure) -> Int64 {
    guard let unit = text.last.flatMap({ units[$0] }), let count = UInt32(text.dropLast()),
      Int64(count) * unit <= 1 << 32
    else {
      throw UsageFailure(message: "\(option) needs a number with s, m, h or d, such as 30d, not \"\(text)\"")
    }
    return Int64(count) * unit
  }

  /// Since 1970. A time without a zone is refused, because a wrong guess would restore the wrong hour.
  static func milliseconds(_ text: String, now nowMilliseconds: Int64) throws(UsageFailure) -> Int64 {
    if text.hasSuffix(" ago") {
      let age = try duration(String(text.dropLast(" ago".count)), option: "--at")
      return max(0, nowMilliseconds / 1000 - age) * 1000
    }
    guard let time = ISOTime(text), time.hasZone, time.milliseconds >= 0 else {
      throw UsageFailure(
        message: "--at needs a real time with its zone, such as 2027-01-31T14:05:00Z or \"2027-01-31 15:05:00+01:00\","
          + " or an age such as \"10m ago\", not \"\(text)\"")
    }
    return time.milliseconds
  }
}
