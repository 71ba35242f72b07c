// Checks whether a pan explains the change between two pictures, even if three quarters of the view are new. Unlike
// `unlikeness`, it does not level the light: what enters the view changes a picture's mean and contrast.

extension Picture {
  /// What still differs where the pictures overlap after the best shift, on the scale of `unlikeness`: about 0.1 in a
  /// pan, 0.4 to 1 for another shot. The search is slow, so it is only used to check a likely transition.
  func errorAfterPan(to other: Picture) -> Float {
    let area = litArea(with: other)
    let coarse = bestShift(to: other, in: area)
    var least = Float.infinity
    for down in 2 * coarse.down - 1...2 * coarse.down + 1 {
      for across in 2 * coarse.across - 1...2 * coarse.across + 1 {
        least = min(least, error(to: other, in: area, halfPoints: Shift(across: across, down: down)))
      }
    }
    return least
  }

  /// Whether a shift removes at least half of what differs.
  func isPanned(from other: Picture) -> Bool {
    errorAfterPan(to: other) < 0.5 * error(to: other, in: litArea(with: other), halfPoints: Shift())
  }

  /// In whole points. At least a quarter of the area overlaps.
  private func bestShift(to other: Picture, in area: Area) -> Shift {
    let reach = Shift(across: area.columns.count * 3 / 4, down: area.rows.count * 3 / 4)
    var best = Shift()
    var leastCost = Float.infinity
    for down in -reach.down...reach.down {
      for across in -reach.across...reach.across {
        let shift = Shift(across: across, down: down)
        let overlap = area.overlap(after: shift)
        guard 4 * overlap.count >= area.count, overlap.count > 0 else { continue }
        // A small overlap may fit by chance.
        let penalty = 0.1 * Float(area.count) / Float(overlap.count)
        let cost = mismatch(to: other, in: overlap, after: shift) + penalty
        guard cost < leastCost else { continue }
        best = shift
        leastCost = cost
      }
    }
    return best
  }

  /// The root of luma's squared difference over its variance, in every other row.
  private func mismatch(to other: Picture, in overlap: Area, after shift: Shift) -> Float {
    let offset = shift.offset
    var sum: Float = 0
    var squares: Float = 0
    var differences: Float = 0
    var count: Float = 0
    for row in stride(from: overlap.rows.lowerBound, to: overlap.rows.upperBound, by: 2) {
      for column in overlap.columns {
        let here = samples[row * Self.width + column]
        let there = other.samples[row * Self.width + column + offset]
        sum += here + there
        squares += here * here + there * there
        differences += (here - there) * (here - there)
      }
      count += Float(overlap.columns.count)
    }
    let noise = 8 * count
    return ((differences + noise / 4) / (max(0, squares - sum * sum / (2 * count)) + noise)).squareRoot()
  }

  /// The absolute difference over the contrast. `other` is interpolated where the shift is odd.
  private func error(to other: Picture, in area: Area, halfPoints: Shift) -> Float {
    let whole = Shift(across: halfPoints.across >> 1, down: halfPoints.down >> 1)
    let right = halfPoints.across & 1
    let below = (halfPoints.down & 1) * Self.width
    let overlap = area.overlap(after: whole)
    let points = overlap.rows.dropLast(halfPoints.down & 1).flatMap { row in
      overlap.columns.dropLast(right).map { row * Self.width + $0 }
    }
    guard !points.isEmpty else { return 1 }
    // Blank parts of any two shots match, so a blank overlap scores 0.5 instead of 0.
    var difference = Float(points.count)
    var contrast = 2 * Float(points.count)
    for plane in 0..<3 {
      let here = points.map { samples[plane * Self.points + $0] }
      let there: [Float] = points.map { point in
        let corner = plane * Self.points + point + whole.offset
        let upper = other.samples[corner] + other.samples[corner + right]
        let lower = other.samples[corner + below] + other.samples[corner + below + right]
        return (upper + lower) / 4
      }
      let mean = (here.reduce(0, +) + there.reduce(0, +)) / Float(2 * points.count)
      for (one, two) in zip(here, there) {
        difference += abs(one - two)
        contrast += abs(one - mean) + abs(two - mean)
      }
    }
    return difference / contrast
  }

  /// What lies between the black bars of either picture.
  private func litArea(with other: Picture) -> Area {
    Area(rows: Self.hull(litRows, other.litRows), columns: Self.hull(litColumns, other.litColumns))
  }
}

private struct Shift {
  var across = 0
  var down = 0

  /// The distance in `Picture.samples`.
  var offset: Int { down * Picture.width + across }
}

/// A rectangle of a picture's points.
private struct Area {
  var rows: Range<Int>
  var columns: Range<Int>

  var count: Int { rows.count * columns.count }

  /// The points that are still inside after a shift.
  func overlap(after shift: Shift) -> Area {
    Area(
      rows: (rows.lowerBound - shift.down..<rows.upperBound - shift.down).clamped(to: rows),
      columns: (columns.lowerBound - shift.across..<columns.upperBound - shift.across).clamped(to: columns))
  }
}
