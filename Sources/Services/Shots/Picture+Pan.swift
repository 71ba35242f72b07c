// Finds how far the camera has panned between two pictures, even if most of the view has changed. Unlike
// `unlikeness`, it does not level the light: what enters the view changes a picture's mean and contrast.

/// The shift that best explains a picture by another.
struct Pan: Sendable {
  /// In pixels of the thumbnail, which are half a picture's points.
  var across = 0
  var down = 0
  /// What differs where the two overlap, on the scale of `Picture.unlikeness`.
  var error: Float = 0
}

extension Picture {
  func pan(to other: Picture) -> Pan {
    let area = litArea(with: other)
    let (width, height) = (area.columns.count, area.rows.count)
    var best = (across: 0, down: 0, cost: Float.infinity)
    for down in -(height * 3 / 4)...height * 3 / 4 {
      for across in -(width * 3 / 4)...width * 3 / 4 {
        let overlap = area.overlap(across: across, down: down)
        guard 4 * overlap.count >= area.count, overlap.count > 0 else { continue }
        // A small overlap may fit by chance.
        let cost =
          mismatch(to: other, in: overlap, by: down * Self.width + across)
          + 0.1 * Float(area.count) / Float(overlap.count)
        if cost < best.cost { best = (across, down, cost) }
      }
    }
    guard best.cost.isFinite else { return Pan() }
    var pan = Pan(error: .infinity)
    for down in 2 * best.down - 1...2 * best.down + 1 {
      for across in 2 * best.across - 1...2 * best.across + 1 {
        let error = error(to: other, in: area, across: across, down: down)
        if error < pan.error { pan = Pan(across: across, down: down, error: error) }
      }
    }
    return pan
  }

  /// The root of luma's squared difference over its variance, in every other row.
  private func mismatch(to other: Picture, in overlap: Area, by offset: Int) -> Float {
    var sum: Float = 0
    var squares: Float = 0
    var differences: Float = 0
    var count: Float = 0
    for row in stride(from: overlap.rows.lowerBound, to: overlap.rows.upperBound, by: 2) {
      for point in row * Self.width + overlap.columns.lowerBound..<row * Self.width + overlap.columns.upperBound {
        let (here, there) = (samples[point], other.samples[point + offset])
        sum += here + there
        squares += here * here + there * there
        differences += (here - there) * (here - there)
      }
      count += Float(overlap.columns.count)
    }
    let noise = 8 * count
    return ((differences + noise / 4) / (max(0, squares - sum * sum / (2 * count)) + noise)).squareRoot()
  }

  /// The absolute difference over the contrast, after a shift in half points. Each picture moves by half of an odd
  /// shift's remainder, so that interpolation blurs both alike.
  private func error(to other: Picture, in area: Area, across: Int, down: Int) -> Float {
    let overlap = area.overlap(across: across >> 1, down: down >> 1).shrunk(across: across & 1, down: down & 1)
    guard overlap.count > 0 else { return 1 }
    let offset = (down >> 1) * Self.width + (across >> 1)
    let (right, below) = (across & 1, (down & 1) * Self.width)
    var difference: Float = 0
    var contrast: Float = 0
    for plane in 0..<3 {
      var here: [Float] = []
      var there: [Float] = []
      for row in overlap.rows {
        for column in overlap.columns {
          let point = plane * Self.points + row * Self.width + column
          here.append(samples[point])
          let at = point + offset
          there.append(
            (other.samples[at] + other.samples[at + right] + other.samples[at + below]
              + other.samples[at + right + below]) / 4)
        }
      }
      let mean = (here.reduce(0, +) + there.reduce(0, +)) / Float(2 * here.count)
      for (one, two) in zip(here, there) {
        difference += abs(one - two)
        contrast += abs(one - mean) + abs(two - mean)
      }
    }
    return difference / (contrast + 2 * Float(overlap.count))
  }

  /// What lies between the black bars of either picture.
  func litArea(with other: Picture) -> Area {
    Area(rows: Self.hull(litRows, other.litRows), columns: Self.hull(litColumns, other.litColumns))
  }
}

/// A rectangle of a picture's points.
struct Area {
  var rows: Range<Int>
  var columns: Range<Int>

  var count: Int { rows.count * columns.count }

  /// The points that are still inside after a shift.
  func overlap(across: Int, down: Int) -> Area {
    Area(
      rows: (rows.lowerBound - down..<rows.upperBound - down).clamped(to: rows),
      columns: (columns.lowerBound - across..<columns.upperBound - across).clamped(to: columns))
  }

  func shrunk(across: Int, down: Int) -> Area { Area(rows: rows.dropLast(down), columns: columns.dropLast(across)) }
}
