// The vectors of all titles' plot sentences, in blocks by the titles' numbers on the shelf. A worker thread searches a
// copy, and an edit meanwhile copies only its block.

import CVectors

struct PlotVectors: Sendable {
  /// A vector's length. Few of a unit vector's components exceed 0.3, so they fill a byte.
  static let scale: Float = 400
  static let maxSentences = 16
  private static let titlesOfBlock = 128

  private struct Block {
    /// For each sentence, its title's number.
    var numbers: [Int32] = []
    var values: [Int8] = []
  }

  let dimensions: Int
  private var blocks: [Block] = []

  init(dimensions: Int) { self.dimensions = dimensions }

  var byteCount: Int { blocks.reduce(0) { $0 + $1.values.capacity + 4 * $1.numbers.capacity } }

  /// - Parameter values: one sentence after another; empty for none.
  mutating func set(_ values: [Int8], of number: Int) {
    let place = number / Self.titlesOfBlock
    if place >= blocks.count { blocks += repeatElement(Block(), count: place + 1 - blocks.count) }
    if let first = blocks[place].numbers.firstIndex(of: Int32(number)) {
      let old = blocks[place].numbers[first...].prefix { $0 == number }.indices
      blocks[place].numbers.removeSubrange(old)
      blocks[place].values.removeSubrange(old.lowerBound * dimensions..<old.upperBound * dimensions)
    }
    let count = min(values.count / dimensions, Self.maxSentences)
    blocks[place].numbers += repeatElement(Int32(number), count: count)
    blocks[place].values += values.prefix(count * dimensions)
  }

  /// By title's number, the cosine of its nearest sentence, or 0.
  func likenesses(to query: [Int8]) -> [Float] {
    let wide = query.map(Int16.init)
    var best = [Float](repeating: 0, count: blocks.count * Self.titlesOfBlock)
    var products = [Int32](repeating: 0, count: Self.titlesOfBlock * Self.maxSentences)
    for block in blocks where wide.count == dimensions {
      unsafe cvectors_products(block.values, block.numbers.count, wide, dimensions, &products)
      for (number, product) in zip(block.numbers, products) {
        best[Int(number)] = max(best[Int(number)], Float(product) / (Self.scale * Self.scale))
      }
    }
    return best
  }
}
