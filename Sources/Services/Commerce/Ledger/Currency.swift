// Amounts are whole numbers of a currency's minor unit, everywhere. All division of them stands here.

/// One that prices may be in.
public struct Currency: Equatable, Sendable {
  /// No price, gift or credit has more minor units; it is Stripe's limit for cards, too.
  public static let maxAmount: Int64 = 999_999_999_999
  /// ISO 4217's three letters.
  public let code: String
  /// Decimals of its minor unit.
  let digits: Int
  /// What is paid is a multiple of it.
  var step: Int64
  /// A smaller amount is not charged, but carried over. The provider may refuse more: see `FailureCode.tooSmall`.
  var least: Int64
  /// A lower price is taken for a mistake.
  public internal(set) var minPrice: Int64

  /// Nil for a code that is not a currency of ISO 4217.
  public init?(_ code: String) {
    guard let known = Self.byCode[code] else { return nil }
    self = known
  }

  init(code: String, digits: Int) {
    self.code = code
    self.digits = digits
    step = digits == 3 ? 10 : 1
    least = digits == 3 ? 200 : 50
    minPrice = least
  }

  /// `amount · part / whole`, rounded down: what a customer pays for a part is never more than its share.
  func share(of amount: Int64, _ part: Int64, in whole: Int64) -> Int64 {
    Int64(clamping: Int128(amount) * Int128(part) / Int128(max(1, whole))) / step * step
  }

  /// The same, rounded half up, as taxes are.
  func nearestShare(of amount: Int64, _ part: Int64, in whole: Int64) -> Int64 {
    let divisor = Int128(max(1, whole)) * Int128(step)
    return Int64(clamping: (2 * Int128(amount) * Int128(part) + divisor) / (2 * divisor) * Int128(step))
  }

  /// `EUR 1,234.50`.
  public static func text(_ amount: Int64, in code: String) -> String {
    let digits = Currency(code)?.digits ?? 0
    let all =
      Array(repeatElement("0", count: max(0, digits + 1 - "\(amount.magnitude)".count)))
      + "\(amount.magnitude)".map(String.init)
    let whole = all.dropLast(digits)
    let grouped = whole.indices.map { ($0 > 0 && (whole.count - $0) % 3 == 0 ? "," : "") + whole[$0] }.joined()
    return "\(code) \(amount < 0 ? "-" : "")\(grouped)\(digits == 0 ? "" : ".")\(all.suffix(digits).joined())"
  }

  /// `1234.50`.
  public static func decimal(_ amount: Int64, in code: String) -> String {
    text(amount, in: code).dropFirst(code.count + 1).filter { $0 != "," }
  }

  /// The minor units of what a person writes, such as `7.99`; nil for more decimals than it has.
  public func amount(_ text: String) -> Int64? {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    let decimals = parts.count == 2 ? parts[1] : ""
    guard parts.count <= 2, !parts[0].isEmpty, decimals.count <= digits else { return nil }
    return Int64(parts[0] + decimals + String(repeating: "0", count: digits - decimals.count))
  }

  /// The minor units in one of the currency: 100 for the euro.
  public var unit: Int64 { (0..<digits).reduce(1) { unit, _ in unit * 10 } }
}
