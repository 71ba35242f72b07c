// How alike two vectors of floats are, as Lucene scores it: 1 for equal ones, and below 0 only for dot products.

import Base

public enum Similarity: String, CaseIterable, Sendable {
  case euclidean
  case dotProduct = "dot_product"
  case cosine
}

/// A vector that others are compared with.
public struct VectorScorer: Sendable {
  public let similarity: Similarity
  /// Serialized.
  public let vector: [UInt8]
  private let elements: [Double]
  private let squaredLength: Double

  public init(_ vector: [UInt8], _ similarity: Similarity) {
    self.similarity = similarity
    self.vector = vector
    elements = Self.elements(of: vector)
    squaredLength = elements.reduce(0) { $0 + $1 * $1 }
  }

  public static func elements(of vector: [UInt8]) -> [Double] {
    var elements = [Double](repeating: 0, count: vector.count / 4)
    vector.withReader { (reader: inout ByteReader) in
      for index in elements.indices { elements[index] = Double(Float(bitPattern: (try? reader.uint32()) ?? 0)) }
    }
    return elements
  }

  /// The index of the first NaN or infinity, which have all bits of the exponent set.
  public static func firstNonFiniteElement(of vector: [UInt8]) -> Int? {
    (0..<vector.count / 4).first { vector[4 * $0] & 0x7F == 0x7F && vector[4 * $0 + 1] >= 0x80 }
  }

  /// Nil for a vector of another size, and for the cosine of a zero vector.
  public func score(_ other: [UInt8]) -> Float? {
    guard other.count == vector.count else { return nil }
    var product = 0.0
    var otherSquaredLength = 0.0
    var squaredDistance = 0.0
    other.withReader { (reader: inout ByteReader) in
      for own in elements {
        let element = Double(Float(bitPattern: (try? reader.uint32()) ?? 0))
        product += own * element
        otherSquaredLength += element * element
        squaredDistance += (own - element) * (own - element)
      }
    }
    switch similarity {
    case .dotProduct: return Float((1 + product) / 2)
    case .euclidean: return Float(1 / (1 + squaredDistance))
    case .cosine:
      let lengths = (squaredLength * otherSquaredLength).squareRoot()
      return lengths == 0 ? nil : Float((1 + product / lengths) / 2)
    }
  }

  /// The score as a number that is lowest for the nearest vector; nil if there is no score.
  public func rank(_ other: [UInt8]) -> UInt32? {
    guard let score = score(other), !score.isNaN else { return nil }
    return Self.rank(of: score)
  }

  public static func rank(of score: Float) -> UInt32 {
    score.sign == .minus ? score.bitPattern : ~score.bitPattern & 0x7FFF_FFFF
  }
}
