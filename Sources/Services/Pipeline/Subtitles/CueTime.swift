// Times of cues, in milliseconds.

enum CueTime {
  /// Reads `[hours:]minutes:seconds[,fraction]` from the start of `rest`. Either the hours or the fraction is required,
  /// so that a time of day in a dialogue is not taken for one. A negative time counts as zero.
  static func take(from rest: inout Bytes) -> Int? {
    rest.take(while: \.isSpace)
    let isNegative = rest.skip("-")
    var fields = [digits(from: &rest)]
    while fields.count < 4, rest.skip(anyOf: [":", "："]) { fields.append(digits(from: &rest)) }
    var fraction: Bytes?
    if fields.count == 4 {
      // Two digits after a colon could be frames, at an unknown rate.
      guard fields[3].count == 3 else { return nil }
      fraction = fields.removeLast()
    } else if rest.skip(anyOf: [",", ".", "，", "،"]) {
      fraction = digits(from: &rest)
    }
    guard fields.count == 3 || (fields.count == 2 && fraction != nil), fraction?.isEmpty != true,
      (1...4).contains(fields[0].count), fields.dropFirst().allSatisfy({ (1...2).contains($0.count) })
    else { return nil }
    let seconds = fields.reduce(0) { $0 * 60 + number($1) }
    return isNegative ? 0 : seconds * 1000 + milliseconds(fraction ?? [])
  }

  /// As WebVTT writes it.
  static func text(_ milliseconds: Int) -> String {
    func padded(_ value: Int, to digits: Int) -> String {
      let text = String(value)
      return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
    }
    let seconds = milliseconds / 1000
    let hours = seconds < 3600 ? "" : padded(seconds / 3600, to: 2) + ":"
    return "\(hours)\(padded(seconds / 60 % 60, to: 2)):\(padded(seconds % 60, to: 2))."
      + padded(milliseconds % 1000, to: 3)
  }

  /// Machine translation puts spaces into times.
  private static func digits(from rest: inout Bytes) -> Bytes {
    rest.take(while: \.isSpace)
    return rest.take(while: \.isDigit)
  }

  private static func number(_ digits: Bytes) -> Int { digits.reduce(0) { $0 * 10 + Int($1 - 0x30) } }

  /// The digits are a decimal fraction, except for the `,1000` of a program that rounded 999.5 up.
  private static func milliseconds(_ fraction: Bytes) -> Int {
    fraction.elementsEqual("1000".utf8) ? 1000 : number((fraction.prefix(3) + Array("000".utf8)).prefix(3))
  }
}
