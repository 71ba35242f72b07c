// The system's time zone rules.

import Glibc

extension Files {
  /// Nil if tzdata is not installed, or is visibly damaged. The file has no checksum, but it ends with its links, and
  /// a crash leaves it short or with blocks of zeros.
  public static func systemZoneRules(at path: String = "/usr/share/zoneinfo/tzdata.zi") -> [UInt8]? {
    let newline = UInt8(ascii: "\n")
    guard let rules = try? Files.read(path, maxBytes: 4 << 20), rules.last == newline,
      let lastBreak = rules.dropLast().lastIndex(of: newline), rules[lastBreak...].starts(with: "\nL ".utf8),
      unsafe strnlen(rules, rules.count) == rules.count
    else { return nil }
    return rules
  }

}
