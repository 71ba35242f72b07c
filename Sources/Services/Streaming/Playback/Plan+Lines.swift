// Which tracks an account's plan admits.

import Viewers

extension Plan {
  /// Lines of a resolution as tracks name it: `1080p`, `4k`; nil where it is not understood.
  static func lines(_ resolution: String) -> Int? {
    let lowered = resolution.lowercased()
    if lowered == "4k" || lowered == "uhd" { return 2160 }
    if lowered.hasSuffix("p") { return Int(lowered.dropLast()) }
    // `1280x720`.
    let parts = lowered.split(separator: "x")
    return parts.count == 2 ? Int(parts[1]) : nil
  }
}
