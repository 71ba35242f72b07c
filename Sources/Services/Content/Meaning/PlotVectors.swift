// The vectors of all titles' plot sentences, in blocks by the titles' numbers on the shelf. A worker thread searches a
// copy, and an edit meanwhile copies only its block. A search compares the signs of all vectors' components, which are
// an eighth of the bytes, and then only the nearest vectors in full.

import CVectors

struct PlotVectors: Sendable {
  /// A vector's length. Few of a unit vector's components exceed 0.3, so they fill a byte.
  static let scale: Float = 400
  static let maxSentences = 16
  private static let titlesOfBlock = 128
  /// At least so many sentences are compared in full.
  private static let candidates = 3000

  private struct Block {
    /// For each sentence, its title's number.
    var numbers: [Int32] = []
    var values: [Int8] = []
    /// For each sentence, `signWords` with a bit for each positive component.
    var signs: [UInt64] = []
  }

  let dimensions: Int
  private var blocks: [Block] = []

  init(dimensions: Int) { self.dimensions = dimensions }

  private var signWords: Int { (dimensions + 63) / 64 }

  var byteCount: Int { blocks.reduce(0) { $0 + $1.values.capacity + 4 * $1.numbers.capacity + 8 * $1.signs.capacity } }

  /// - Parameter values: one sentence after another; empty for none.
  mutating func set(_ values: [Int8], of number: Int) {
    let place = number / Self.titlesOfBlock
    if place >= blocks.count { blocks += repeatElement(Block(), count: place + 1 - blocks.count) }
    if let first = blocks[place].numbers.firstIndex(of: Int32(number)) {
      let old = blocks[place].numbers[first...].prefix { $0 == number }.indices
      blocks[place].numbers.removeSubrange(old)
      blocks[place].values.removeSubrange(old.lowerBound * dimensions..<old.upperBound * dimensions)
      blocks[place].signs.removeSubrange(old.lowerBound * signWords..<old.upperBound * signWords)
    }
    let count = min(values.count / dimensions, Self.maxSentences)
    blocks[place].numbers += repeatElement(Int32(number), count: count)
    blocks[place].values += values.prefix(count * dimensions)
    for sentence in 0..<count { blocks[place].signs += signs(of: values[(sentence * dimensions)...]) }
  }

  /// By title's number, the cosine of its nearest sentence. It is 0 if none of its sentences is among the nearest.
  func likenesses(to query: [Int8]) -> [Float] {
    guard query.count == dimensions else { return [] }
    let distances = distances(to: signs(of: query[...]))
    let limit = greatestDistanceOfCandidates(distances)
    let wide = query.map(Int16.init)
    var best = [Float](repeating: 0, count: blocks.count * Self.titlesOfBlock)
    var near = [UInt32](repeating: 0, count: Self.titlesOfBlock * Self.maxSentences)
    var products = [Int32](repeating: 0, count: near.count)
    for (block, distances) in zip(blocks, distances) {
      let count = Self.select(within: limit, distances.span, into: &near)
      unsafe cvectors_products(block.values, near, count, wide, dimensions, &products)
      for (sentence, product) in zip(near.prefix(count), products) {
        let number = Int(block.numbers[Int(sentence)])
        best[number] = max(best[number], Float(product) / (Self.scale * Self.scale))
      }
    }
    return best
  }

  /// - Returns: how many sentences it has put at the start of `near`.
  private static func select(within limit: Int, _ distances: Span<UInt16>, into near: inout [UInt32]) -> Int {
    var count = 0
    for sentence in distances.indices where distances[sentence] <= limit {
      near[count] = UInt32(sentence)
      count += 1
    }
    return count
  }

  /// - Parameter values: a vector, and whatever follows it.
  private func signs(of values: ArraySlice<Int8>) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: signWords)
    for (dimension, value) in values.prefix(dimensions).enumerated() {
      words[dimension / 64] |= (value > 0 ? 1 : 0) << UInt64(dimension % 64)
    }
    return words
  }

  /// For each block and sentence, the Hamming distance of its signs.
  private func distances(to signs: [UInt64]) -> [[UInt16]] {
    blocks.map { block in
      var distances = [UInt16](repeating: 0, count: block.numbers.count)
      unsafe cvectors_distances(block.signs, distances.count, signs, signWords, &distances)
      return distances
    }
  }

  private func greatestDistanceOfCandidates(_ distances: [[UInt16]]) -> Int {
    var counts = [Int](repeating: 0, count: dimensions + 1)
    var tally = counts.mutableSpan
    for block in distances {
      for distance in block { tally[Int(distance)] &+= 1 }
    }
    var total = 0
    for (distance, count) in counts.enumerated() {
      total += count
      if total >= Self.candidates { return distance }
    }
    return dimensions
  }
}
