// Some of the dimensions of a run of packed vectors. They are stored apart from the other dimensions, so that a scan
// which rules a vector out early never loads the rest of it.

import CVectors

struct VectorColumns: Sendable {
  /// The same dimensions of a rounded query.
  struct Query {
    fileprivate let integers: [Int16]
    fileprivate let scale: Double
    fileprivate let restLength: Double

    init(_ range: Range<Int>, of integers: [Int16], scale: Double) {
      self.integers = Array(integers[range])
      self.scale = scale
      restLength = VectorColumns.length(of: integers, scale: scale, from: range.upperBound)
    }
  }

  private static let maxDimensions = 128

  /// Divides a vector's dimensions.
  static func ranges(dimensions: Int) -> [Range<Int>] {
    stride(from: 0, to: dimensions, by: maxDimensions).map { $0..<min($0 + maxDimensions, dimensions) }
  }

  /// The length of a rounded vector in the dimensions from `start` on.
  private static func length(of integers: [some FixedWidthInteger], scale: Double, from start: Int) -> Double {
    Double(integers[start...].reduce(0) { $0 + Int($1) * Int($1) }).squareRoot() * scale
  }

  private let range: Range<Int>
  private var elements: [Int8] = []
  /// For each vector, at least its length in the later dimensions.
  private var restLengths: [Float] = []

  init(_ range: Range<Int>, capacity: Int) {
    self.range = range
    elements.reserveCapacity(capacity * range.count)
    restLengths.reserveCapacity(capacity)
  }

  /// - Parameter integers: in all dimensions.
  mutating func append(_ integers: [Int8], scale: Double) {
    elements += integers[range]
    let rest = Self.length(of: integers, scale: scale, from: range.upperBound)
    restLengths.append(rest == 0 ? 0 : Float(rest).nextUp)
  }

  /// Drops the candidates that would fall short even if their later dimensions were parallel to the query's.
  func narrow(
    _ candidates: inout [cvectors_candidate], roundings: [cvectors_rounding], query: Query, margin: cvectors_margin
  ) {
    precondition(query.integers.count == range.count && roundings.count == restLengths.count, "columns do not match")
    let count = candidates.count
    let kept = unsafe cvectors_narrow(
      &candidates, count, elements, restLengths, roundings, query.integers, range.count, query.scale,
      query.restLength, margin)
    candidates.removeLast(count - kept)
  }
}
