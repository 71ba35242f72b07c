// An sRGB colour, with contrast as WCAG 2 defines it.

import Base
import Glibc
import Web

public struct Color: Equatable, Sendable {
  static let white = Color(0xFFFFFF)
  static let black = Color(0)

  /// 0xRRGGBB.
  public let rgb: UInt32

  init(_ rgb: UInt32) { self.rgb = rgb }

  /// Three or six hexadecimal digits. The # is optional, because a shell takes it for a comment.
  public init?(hex: String) {
    let digits = hex.filter { !$0.isWhitespace }.trimmingPrefix("#")
    let full = digits.count == 3 ? String(digits.flatMap { [$0, $0] }) : String(digits)
    guard full.count == 6, full.allSatisfy(\.isHexDigit), let rgb = UInt32(full, radix: 16) else { return nil }
    self.rgb = rgb
  }

  public var hex: String { "#" + String(rgb | 1 << 24, radix: 16).dropFirst() }

  /// From 1 to 21.
  func contrast(with other: Color) -> Double {
    (max(luminance, other.luminance) + 0.05) / (min(luminance, other.luminance) + 0.05)
  }

  /// - Parameter share: the other's, from 0 to 1.
  func mixed(with other: Color, _ share: Double) -> Color {
    var rgb: UInt32 = 0
    for (own, others) in zip(channels, other.channels) {
      let channel: Double = own + (others - own) * share
      rgb = rgb << 8 | UInt32(channel.rounded())
    }
    return Color(rgb)
  }

  /// The first colour on the way to `end` that is good enough.
  func moved(toward end: Color, until isGood: (Color) -> Bool) -> Color {
    (0..<100).lazy.map { mixed(with: end, Double($0) / 100) }.first(where: isGood) ?? end
  }

  private var channels: [Double] { [rgb >> 16, rgb >> 8, rgb].map { (bits: UInt32) in Double(bits & 0xFF) } }

  private var luminance: Double {
    var sum = 0.0
    for (channel, weight) in zip(channels, [0.2126, 0.7152, 0.0722]) {
      let value: Double = channel / 255
      let linear: Double = value <= 0.04045 ? value / 12.92 : pow((value + 0.055) / 1.055, 2.4)
      sum += weight * linear
    }
    return sum
  }
}

extension Color: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  public var apiJSON: JSON { .string(hex) }
  public static func apiValue(_ json: JSON) -> Color? { json.string.flatMap { Color(hex: $0) } }

  public init(request: RequestValue) throws(Problem) {
    guard let color = Self.apiValue(request.json) else { throw request.refused("Expected a colour such as #2ec4b6.") }
    self = color
  }
}
