// Lines over two axes, as SVG that the page's styles colour.

import Base
import Glibc

struct Chart {
  struct Axis {
    var title: String
    var range: ClosedRange<Double>
    var ticks: [(value: Double, label: String)]
    var isLogarithmic = false

    /// 0 to 1.
    func share(_ value: Double) -> Double {
      let scale: (Double) -> Double = isLogarithmic ? log : { $0 }
      let (low, high) = (scale(range.lowerBound), scale(range.upperBound))
      return (scale(min(max(value, range.lowerBound), range.upperBound)) - low) / (high - low)
    }

    /// From a round number to one, around some values.
    static func linear(_ title: String, over values: [Double], label: (Double) -> String = whole) -> Axis {
      let (low, high) = (values.min() ?? 0, values.max() ?? 1)
      let step = roundNumbers.first { $0 * 6 >= high - low } ?? 1
      let first = (low / step).rounded(.down) * step
      let last = max(first + step, (high / step).rounded(.up) * step)
      return Axis(
        title: title, range: first...last, ticks: stride(from: first, through: last, by: step).map { ($0, label($0)) })
    }

    static func logarithmic(_ title: String, over values: [Double]) -> Axis {
      let low = roundNumbers.last { $0 <= values.min() ?? 1 } ?? 1
      let high = roundNumbers.first { $0 > max(low, values.max() ?? 1) } ?? 2 * low
      let ticks = roundNumbers.filter((low...high).contains).map { ($0, whole($0)) }
      return Axis(title: title, range: low...high, ticks: ticks, isLogarithmic: true)
    }

    static func time(_ seconds: Double) -> Axis {
      let step = [1.0, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600].first { $0 * 10 >= seconds } ?? 7200
      return Axis(
        title: "", range: 0...seconds, ticks: stride(from: 0, through: seconds, by: step).map { ($0, clock($0)) })
    }

    private static let roundNumbers = (0...8).flatMap { power in [1.0, 2, 5].map { $0 * pow(10, Double(power)) } }
  }

  typealias Spot = (x: Double, y: Double)

  private static let (width, left, right, top, bottom) = (960.0, 56.0, 20.0, 28.0, 40.0)

  private let x: Axis
  private let y: Axis
  private let height: Double
  private var marks = ""

  init(x: Axis, y: Axis, height: Double) { (self.x, self.y, self.height) = (x, y, height) }

  private func across(_ value: Double) -> String {
    decimal(Self.left + x.share(value) * (Self.width - Self.left - Self.right))
  }

  private func down(_ value: Double) -> String {
    decimal(height - Self.bottom - y.share(value) * (height - Self.top - Self.bottom))
  }

  /// - Parameter style: classes of the page's.
  mutating func line(_ spots: [Spot], _ style: String) {
    let points = spots.map { "\(across($0.x)),\(down($0.y))" }.joined(separator: " ")
    marks += #"<polyline class="\#(style)" points="\#(points)"/>"#
  }

  mutating func dot(_ spot: Spot, _ style: String, label: String, isLabelBelow: Bool) {
    let (x, y) = (across(spot.x), down(spot.y))
    let place = isLabelBelow ? #"dx="8" dy="17""# : #"dx="-8" dy="-9" text-anchor="end""#
    marks += #"<circle class="\#(style)" cx="\#(x)" cy="\#(y)" r="5"/>"#
    marks +=
      #"<text class="name" x="\#(x)" y="\#(y)" \#(place)>\#(label.escapedForMarkup)</text>"#
  }

  /// - Parameter description: for who cannot see it.
  func svg(_ description: String) -> String {
    let (start, end, base) = (across(x.range.lowerBound), across(x.range.upperBound), down(y.range.lowerBound))
    let rows = y.ticks.map { value, label in
      #"<path class="grid" d="M\#(start) \#(down(value))H\#(end)"/>"#
        + #"<text x="\#(start)" y="\#(down(value))" dx="-8" dy="4" text-anchor="end">\#(label)</text>"#
    }
    let columns = x.ticks.map { #"<text x="\#(across($0))" y="\#(base)" dy="18" text-anchor="middle">\#($1)</text>"# }
    return
      #"<div class=wide><svg viewBox="0 0 \#(Int(Self.width)) \#(Int(height))" "#
      + #"role="img" aria-label="\#(description)">"#
      + #"<text x="\#(start)" y="14" dx="-8" text-anchor="end">\#(y.title)</text>"#
      + #"<text x="\#(end)" y="\#(base)" dy="36" text-anchor="end">\#(x.title)</text>"#
      + (rows + columns).joined() + marks + "</svg></div>"
  }
}
