// How unlike two pictures are once light and movement are taken out: both are brought to the same brightness and
// contrast, the camera's shift is searched for, and each block may then move a little by itself.

extension Picture {
  /// 0 for the same picture, about 0.2 for a lively shot some frames later, 0.3 to 0.7 for another shot.
  func unlikeness(to other: Picture) -> Float {
    let (rows, columns) = (Self.hull(litRows, other.litRows), Self.hull(litColumns, other.litColumns))
    guard !rows.isEmpty else { return 0 }
    let (one, two) = (Levelled(self, rows, columns), Levelled(other, rows, columns))
    let camera = one.shift(to: two)
    var sum: Float = 0
    for top in stride(from: 0, to: one.height, by: 6) {
      for left in stride(from: 0, to: one.width, by: 8) {
        let block = (rows: top..<min(top + 6, one.height), columns: left..<min(left + 8, one.width))
        var least = one.distance(to: two, block.rows, block.columns, by: (0, 0))
        for down in camera.down - 1...camera.down + 1 {
          for across in camera.across - 1...camera.across + 1 {
            least = min(least, one.distance(to: two, block.rows, block.columns, by: (across, down)))
          }
        }
        sum += least
      }
    }
    // The second term keeps the noise of two blank pictures from counting.
    return sum / (one.weight + two.weight + 0.2 * Float(one.width * one.height))
  }

  static func hull(_ one: Range<Int>, _ other: Range<Int>) -> Range<Int> {
    if one.isEmpty || other.isEmpty { return one.isEmpty ? other : one }
    return min(one.lowerBound, other.lowerBound)..<max(one.upperBound, other.upperBound)
  }
}

/// A part of a picture, its luma around zero, and all samples in units of its contrast.
private struct Levelled {
  typealias Shift = (across: Int, down: Int)

  let width: Int
  let height: Int
  /// Luma and both chromas, point by point.
  private var samples: [Float] = []
  /// The sum of the samples' magnitudes.
  private(set) var weight: Float = 0

  init(_ picture: Picture, _ rows: Range<Int>, _ columns: Range<Int>) {
    (width, height) = (columns.count, rows.count)
    let points = rows.flatMap { row in columns.map { row * Picture.width + $0 } }
    let mean = points.reduce(0) { $0 + picture.samples[$1] } / Float(points.count)
    let unit = points.reduce(0) { $0 + abs(picture.samples[$1] - mean) } / Float(points.count) + 2
    samples.reserveCapacity(3 * points.count)
    for point in points {
      samples.append((picture.samples[point] - mean) / unit)
      samples.append(picture.samples[Picture.points + point] / unit)
      samples.append(picture.samples[2 * Picture.points + point] / unit)
    }
    weight = samples.reduce(0) { $0 + abs($1) }
  }

  /// Up to a quarter of the picture each way, by the luma of every fourth point.
  func shift(to other: Levelled) -> Shift {
    var best: (shift: Shift, cost: Float) = ((0, 0), .infinity)
    for down in -(height / 4)...height / 4 {
      for across in -(width / 4)...width / 4 {
        var (sum, count): (Float, Float) = (0, 0)
        for row in stride(from: max(0, -down), to: min(height, height - down), by: 2) {
          for column in stride(from: max(0, -across), to: min(width, width - across), by: 2) {
            let point = row * width + column
            sum += abs(samples[3 * point] - other.samples[3 * (point + down * width + across)])
            count += 1
          }
        }
        // Of shifts that fit alike, the shortest.
        let cost = sum / count + 0.005 * Float(abs(across) + abs(down))
        if cost < best.cost { best = ((across, down), cost) }
      }
    }
    return best.shift
  }

  /// What is shifted out of `other` meets its edge.
  func distance(to other: Levelled, _ rows: Range<Int>, _ columns: Range<Int>, by shift: Shift) -> Float {
    var sum: Float = 0
    for row in rows {
      let otherRow = min(max(row + shift.down, 0), height - 1)
      for column in columns {
        let here = 3 * (row * width + column)
        let there = 3 * (otherRow * width + min(max(column + shift.across, 0), width - 1))
        sum += abs(samples[here] - other.samples[there]) + abs(samples[here + 1] - other.samples[there + 1])
        sum += abs(samples[here + 2] - other.samples[there + 2])
      }
    }
    return sum
  }
}
