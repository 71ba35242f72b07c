// A thumbnail as the detector keeps it, and the few numbers that stay of it when it has left the window.

/// Half a thumbnail's width and height, so that luma and chroma have the same points.
struct Picture: Sendable {
  static let width = 32
  static let height = 18
  static let points = width * height

  /// Luma, then both chromas around zero, each row by row.
  private(set) var samples = [Float](repeating: 0, count: 3 * points)
  /// What lies between black bars; empty in a black picture.
  private(set) var litRows = 0..<0
  private(set) var litColumns = 0..<0

  init(_ thumbnail: [UInt8]) {
    let stride = 2 * Self.width
    var (top, bottom, left, right) = (Self.height, 0, Self.width, 0)
    for row in 0..<Self.height {
      for column in 0..<Self.width {
        let (point, corner) = (row * Self.width + column, 2 * (row * stride + column))
        let upper = Float(thumbnail[corner]) + Float(thumbnail[corner + 1])
        let lower = Float(thumbnail[corner + stride]) + Float(thumbnail[corner + stride + 1])
        samples[point] = (upper + lower) / 4
        samples[Self.points + point] = Float(thumbnail[4 * Self.points + point]) - 128
        samples[2 * Self.points + point] = Float(thumbnail[5 * Self.points + point]) - 128
        guard samples[point] > 20 else { continue }
        (top, bottom, left, right) = (min(top, row), row + 1, min(left, column), max(right, column + 1))
      }
    }
    if top < bottom { (litRows, litColumns) = (top..<bottom, left..<right) }
  }

  /// The mean absolute difference of a point, its three samples added.
  func difference(from other: Picture) -> Float {
    var sum: Float = 0
    for index in samples.indices { sum += abs(samples[index] - other.samples[index]) }
    return sum / Float(Self.points)
  }

  /// The blend of two pictures that comes closest to this one, by least squares: the share of `last` in it, and what it
  /// leaves unexplained, as a part of the distance between the two.
  func blend(of first: Picture, and last: Picture) -> (share: Float, error: Float) {
    var (along, whole, moved): (Float, Float, Float) = (0, 1, 0)
    for index in samples.indices {
      let (way, gone) = (last.samples[index] - first.samples[index], samples[index] - first.samples[index])
      along += way * gone
      whole += way * way
      moved += gone * gone
    }
    return (along / whole, (max(0, moved - along * along / whole) / whole).squareRoot())
  }
}

/// A frame's numbers. Those of luma are of 255.
struct Measures: Sendable {
  /// Luma's mean and its mean deviation, in the middle of the picture: black bars and logos stay outside.
  var brightness: Float = 0
  var contrast: Float = 0
  /// The mean square of luma's gradient, in the middle too.
  var detail: Float = 0
  /// As in `Shot`.
  var spatial: Float = 0
  var temporal: Float = 0
  /// `Picture.difference` and `Picture.unlikeness` from the frame before.
  var difference: Float = 0
  var unlikeness: Float = 0
  /// `unlikeness`, or `Picture.errorAfterPan` if the frame could be a cut and that is less.
  var unexplained: Float = 0
  /// In a flash, or the first frame after one.
  var isFlash = false

  init() {}

  init(_ thumbnail: [UInt8], after previous: [UInt8]) {
    let (width, height) = (2 * Picture.width, 2 * Picture.height)
    let (rows, columns) = (6..<height - 6, 9..<width - 9)
    var (gradients, squares, lumas, changes) = (0, 0, 0, 0)
    for row in 0..<height - 1 {
      for column in 0..<width - 1 {
        let point = row * width + column
        let luma = Int(thumbnail[point])
        let (across, down) = (Int(thumbnail[point + 1]) - luma, Int(thumbnail[point + width]) - luma)
        gradients += abs(across) + abs(down)
        guard rows.contains(row), columns.contains(column) else { continue }
        squares += across * across + down * down
        lumas += luma
      }
    }
    let middle = Float(rows.count * columns.count)
    brightness = Float(lumas) / middle
    detail = Float(squares) / middle
    spatial = Float(gradients) / Float(2 * (width - 1) * (height - 1))
    for row in rows {
      for column in columns { contrast += abs(Float(thumbnail[row * width + column]) - brightness) }
    }
    contrast /= middle
    for point in 0..<min(width * height, previous.count) {
      changes += abs(Int(thumbnail[point]) - Int(previous[point]))
    }
    temporal = Float(changes) / Float(width * height)
  }
}
