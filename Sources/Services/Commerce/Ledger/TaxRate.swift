// A tax rate, exact to four decimals of a percent. JSON has it in basis points: 1900 for 19%, 887.5 for 8.875%.

import Base
import Web

public struct TaxRate: Equatable, Sendable, CustomStringConvertible {
  /// 100%, in millionths.
  static let whole: Int64 = 1_000_000

  private(set) var millionths: Int64 = 0

  init() {}

  /// Nil for a rate outside 0 to 100%, or with more than two decimals of a basis point.
  public init?(_ json: JSON) {
    guard let points = json.number, (0...10_000).contains(points) else { return nil }
    millionths = Int64((points * 100).rounded())
    guard Double(millionths) / 100 == points else { return nil }
  }

  public var isZero: Bool { millionths == 0 }
  var isWholeBasisPoints: Bool { millionths % 100 == 0 }

  /// A whole number of basis points is a JSON integer, which every release reads.
  public var json: JSON { isWholeBasisPoints ? .integer(millionths / 100) : .number(Double(millionths) / 100) }

  /// `8.875%`.
  public var description: String {
    var decimals = "\(10_000 + millionths % 10_000)".dropFirst()
    while decimals.last == "0" { decimals.removeLast() }
    return "\(millionths / 10_000)\(decimals.isEmpty ? "" : ".")\(decimals)%"
  }
}

extension TaxRate: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .number }
  public var apiJSON: JSON { json }
  public static func apiValue(_ json: JSON) -> TaxRate? { TaxRate(json) }
  public init(request: RequestValue) throws(Problem) { self = try request.taxRate() }
}
