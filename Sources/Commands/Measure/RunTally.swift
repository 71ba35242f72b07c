// What some runs of the simulator came to, and the lines in which a child process reports that.

struct RunTally {
  var ran = 0
  var failed = 0
  /// How often each rare path was taken.
  var taken: [String: UInt64] = [:]

  var text: String { taken.map { "sometimes \($0.value) \($0.key)\n" }.joined() + "ran \(ran) \(failed)\n" }

  /// - Returns: false unless it is a line of another tally's `text`.
  @discardableResult
  mutating func add(line: Substring) -> Bool {
    let parts = line.split(separator: " ", maxSplits: 2)
    if parts.count == 3, parts[0] == "sometimes", let count = UInt64(parts[1]) {
      taken[String(parts[2]), default: 0] += count
    } else if parts.count == 3, parts[0] == "ran", let runs = Int(parts[1]), let failures = Int(parts[2]) {
      ran += runs
      failed += failures
    } else {
      return false
    }
    return true
  }
}
