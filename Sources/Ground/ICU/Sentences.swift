// Sentence boundaries (UAX #29).

import CICU

extension String {
  /// The first of them, each with the space that follows it.
  public func sentences(limit: Int) -> [String] {
    let units = Array(utf16)
    var ends = [Int32](repeating: 0, count: limit)
    let count = unsafe icu_sentence_ends(units, Int32(units.count), &ends, Int32(limit))
    return zip([0] + ends, ends.prefix(Int(count))).map { String(decoding: units[Int($0)..<Int($1)], as: UTF16.self) }
  }
}
