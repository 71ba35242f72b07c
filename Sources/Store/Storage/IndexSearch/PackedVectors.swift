// Vectors with one byte for each element, and the length of each one's rounding error. That bounds the true score from
// both sides, so a search that checks the best candidates against the stored vectors is still exact.
//
// Embeddings often share a large common part. It is subtracted first, which leaves the eight bits for what differs.

import CVectors
import Data

/// A value, so that another thread can scan a copy while the loop appends.
struct PackedVectors: Sendable {
  struct Candidate: Sendable {
    /// The index entry's, without the index's prefix.
    var key: [UInt8]
    /// Its true rank is not lower.
    var bestRank: UInt32
    /// Counts the vectors in the order in which they were appended.
    var number: Int
  }

  private typealias Rounding = cvectors_rounding

  /// Appending during a scan copies only the last one.
  private struct Chunk {
    var columns: [VectorColumns]
    var roundings: [Rounding] = []
    var keys: [UInt8] = []
    var keyStarts: [UInt32] = [0]
    var rows: [RowFingerprint] = []
    /// For each vector, the second from which it is known to be dead. Empty until one is.
    var deadSince: [Int64] = []

    func key(at index: Int) -> [UInt8] { Array(keys[Int(keyStarts[index])..<Int(keyStarts[index + 1])]) }

    func appendWanted(by restriction: RowRestriction?, at seconds: Int64, to candidates: inout [cvectors_candidate]) {
      for index in rows.indices where deadSince.isEmpty || seconds < deadSince[index] {
        guard restriction?.allows(rows[index]) != false else { continue }
        candidates.append(cvectors_candidate(index: UInt32(index), sum: 0))
      }
    }
  }

  private struct Hit {
    var maxScore: Double
    var number: Int
  }

  /// Covers the rounding of doubles, here and in `VectorScorer`.
  private static let slack = 1e-6

  private let similarity: Similarity
  private let vectorsPerChunk: Int
  private let ranges: [Range<Int>]
  private var centre: [Double]
  private var chunks: [Chunk] = []
  private(set) var count = 0
  private(set) var bytes = 0

  /// - Parameter samples: serialized vectors, whose mean is taken as the common part.
  init(_ similarity: Similarity, dimensions: Int, samples: [[UInt8]]) {
    self.similarity = similarity
    vectorsPerChunk = min(max(1, (127 << 10) / max(1, dimensions)), 500)
    ranges = VectorColumns.ranges(dimensions: dimensions)
    centre = [Double](repeating: 0, count: dimensions)
    let points = samples.compactMap(point).filter { $0.allSatisfy(\.isFinite) }
    for point in points {
      for index in point.indices { centre[index] += point[index] / Double(points.count) }
    }
  }

  /// - Returns: false if there is no room for it.
  mutating func append(_ entry: IndexEntry, maxBytes: Int) -> Bool {
    // The array of keys may have twice the capacity that it needs.
    let keyBytes = MemoryLayout<UInt32>.stride + MemoryLayout<RowFingerprint>.stride + 2 * entry.key.count
    let size = centre.count + ranges.count * MemoryLayout<Float>.stride + MemoryLayout<Rounding>.stride + keyBytes
    guard bytes + size <= maxBytes else { return false }
    guard var point = point(entry.value), let position = try? IndexKey.position(in: entry.key[...]) else { return true }
    for index in point.indices { point[index] -= centre[index] }
    if count.isMultiple(of: vectorsPerChunk) {
      chunks.append(Chunk(columns: ranges.map { VectorColumns($0, capacity: vectorsPerChunk) }))
    }
    var chunk = chunks.removeLast()
    var integers: [Int8] = []
    let rounding = Self.round(point, limit: 127, into: &integers)
    for part in ranges.indices { chunk.columns[part].append(integers, scale: rounding.scale) }
    chunk.roundings.reserveCapacity(vectorsPerChunk)
    chunk.roundings.append(rounding)
    chunk.rows.reserveCapacity(vectorsPerChunk)
    chunk.rows.append(RowFingerprint(position: position))
    chunk.keys += entry.key
    chunk.keyStarts.append(UInt32(chunk.keys.count))
    chunks.append(chunk)
    bytes += size
    count += 1
    return true
  }

  /// Searches pass it over unless their clocks are earlier, since it may only have expired. Its memory is not freed.
  mutating func remove(number: Int, sinceSeconds: Int64) {
    let chunk = number / vectorsPerChunk
    if chunks[chunk].deadSince.isEmpty { chunks[chunk].deadSince = [Int64](repeating: .max, count: vectorsPerChunk) }
    chunks[chunk].deadSince[number % vectorsPerChunk] = sinceSeconds
  }

  /// The vectors that may be nearest, best first.
  /// - Parameter minRank: vectors that surely rank before it are left out.
  /// - Returns: nil if the scores for this query cannot be bounded.
  func candidates(
    nearestTo vector: [UInt8], among restriction: RowRestriction?, at seconds: Int64, minRank: UInt32, limit: Int
  ) -> [Candidate]? {
    guard var point = point(vector), point.allSatisfy(\.isFinite) else { return nil }
    let common = zip(point, centre).map { $0 * $1 }
    let offset = common.reduce(0, +)
    let offsetError = common.reduce(0) { $0 + abs($1) } * Self.slack * Self.slack
    if similarity != .dotProduct { for index in point.indices { point[index] -= centre[index] } }
    var integers: [Int16] = []
    let query = Self.round(point, limit: min(Int(Int16.max), Int(Int32.max) / 127 / point.count), into: &integers)
    let parts = ranges.map { VectorColumns.Query($0, of: integers, scale: query.scale) }
    let all = (0..<vectorsPerChunk).map { cvectors_candidate(index: UInt32($0), sum: 0) }
    var remaining: [cvectors_candidate] = []
    var hits: [Hit] = []
    var floor = -Double.infinity
    for (number, chunk) in chunks.enumerated() {
      let margin = margin(query, offset: offset + offsetError, over: floor)
      remaining.removeAll(keepingCapacity: true)
      if restriction == nil, chunk.deadSince.isEmpty {
        remaining += all[..<chunk.rows.count]
      } else {
        chunk.appendWanted(by: restriction, at: seconds, to: &remaining)
      }
      for (columns, part) in zip(chunk.columns, parts) {
        columns.narrow(&remaining, roundings: chunk.roundings, query: part, margin: margin)
      }
      for candidate in remaining {
        let index = Int(candidate.index)
        let own = chunk.roundings[index]
        let product = Double(candidate.sum) * query.scale * own.scale
        let maxScore = bound(query, own, product: product, offset: offset + offsetError, side: 1)
        if maxScore < floor { continue }
        let minScore = bound(query, own, product: product, offset: offset - offsetError, side: -1)
        if VectorScorer.rank(of: Float(minScore)) < minRank { continue }
        hits.append(Hit(maxScore: maxScore, number: number * vectorsPerChunk + index))
        // The sooner the floor rises, the fewer vectors are read to their ends.
        guard hits.count > limit + limit / 4 else { continue }
        hits.sort { $0.maxScore > $1.maxScore }
        hits.removeLast(hits.count - limit)
        floor = hits[limit - 1].maxScore
      }
    }
    return hits.sorted { $0.maxScore > $1.maxScore }.prefix(limit).map { hit in
      Candidate(
        key: chunks[hit.number / vectorsPerChunk].key(at: hit.number % vectorsPerChunk),
        bestRank: VectorScorer.rank(of: Float(hit.maxScore)), number: hit.number)
    }
  }

  /// By the triangle inequality for distances, and by the Cauchy-Schwarz inequality for dot products.
  /// - Parameters:
  ///   - product: of the two rounded vectors.
  ///   - offset: the query's dot product with the centre.
  ///   - side: 1 for the highest possible score, and -1 for the lowest.
  @inline(__always)
  private func bound(_ query: Rounding, _ own: Rounding, product: Double, offset: Double, side: Double) -> Double {
    guard own.error < .infinity else { return side * .infinity }
    if similarity == .dotProduct {
      return (1 + offset + product + side * ((query.length + query.error) * own.error + query.error * own.length)) / 2
    }
    let squared = query.length * query.length + own.length * own.length - 2 * product
    let distance = max(0, abs(squared).squareRoot() - side * (query.error + own.error))
    if similarity == .euclidean { return 1 / (1 + distance * distance) }
    return 1 - distance * distance / 4 + side * Self.slack * Self.slack
  }

  /// `bound(side: 1) - floor`, rearranged so that its sign can be found without a root or a division. It errs on the
  /// positive side.
  private func margin(_ query: Rounding, offset: Double, over floor: Double) -> cvectors_margin {
    if similarity == .dotProduct {
      let constant = 1 + offset - 2 * floor + Self.slack * Self.slack * (1 + abs(floor))
      return cvectors_margin(
        constant: constant, per_error: query.length + query.error, per_length: query.error, per_square: 0)
    }
    let squared = similarity == .euclidean ? 1 / floor - 1 : 4 * (1 - floor)
    let distance = squared >= 0 ? squared.squareRoot() * (1 + Self.slack) + 4 * Self.slack : .infinity
    let reach = distance + query.error
    return cvectors_margin(
      constant: (reach * reach - query.length * query.length) / 2, per_error: reach, per_length: 0, per_square: 0.5)
  }

  /// Its elements, scaled to length 1 under `cosine`. Nil for a vector that never has a score.
  private func point(_ vector: [UInt8]) -> [Double]? {
    guard vector.count == centre.count * 4, !vector.isEmpty else { return nil }
    var point = VectorScorer.elements(of: vector)
    let length = point.reduce(0) { $0 + $1 * $1 }.squareRoot()
    guard similarity == .cosine else { return length.isNaN ? nil : point }
    guard length > 0, length.isFinite else { return nil }
    for index in point.indices { point[index] /= length }
    return point
  }

  private static func round<Element: FixedWidthInteger>(
    _ point: [Double], limit: Int, into integers: inout [Element]
  ) -> Rounding {
    let start = integers.count
    integers.append(contentsOf: repeatElement(0, count: point.count))
    let scale = point.reduce(0) { max($0, abs($1)) } / Double(limit)
    guard scale.isNormal else { return Rounding(scale: 0, length: 0, error: scale == 0 ? 0 : .infinity) }
    var squaredLength = 0.0
    var squaredError = 0.0
    for (index, element) in point.enumerated() {
      let integer = Int(element / scale + Double(signOf: element, magnitudeOf: 0.5))
      let rounded = Double(integer) * scale
      integers[start + index] = Element(truncatingIfNeeded: integer)
      squaredLength += rounded * rounded
      squaredError += (element - rounded) * (element - rounded)
    }
    let length = squaredLength.squareRoot()
    return Rounding(scale: scale, length: length, error: squaredError.squareRoot() + length * slack)
  }
}
