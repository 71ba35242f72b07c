// Vectors (Cassandra 5.0, db/marshal/VectorType.java): as many elements as the type says, none of them null. Elements
// of a fixed length stand one behind the other; others have their length before them as an unsigned vint.

import Base

extension CQLType {
  /// As Cassandra's integers have it; what bounds a vector is how long a value may be.
  public static let maxVectorDimension = Int(Int32.max)

  /// The class's own notion of a fixed length, narrower than `fixedLengthBytes`: a smallint, tinyint, date or time has
  /// none in Cassandra, and a vector of a fixed type is fixed itself.
  var vectorElementBytes: Int? {
    switch self {
    case .boolean: 1
    case .float, .int: 4
    case .bigint, .counter, .double, .timestamp: 8
    case .timeuuid, .uuid: 16
    case .vector(let element, let dimension): element.vectorElementBytes.map { Self.product($0, dimension) }
    case .frozen(let inner): inner.vectorElementBytes
    default: nil
    }
  }

  /// Vectors of vectors may be longer than an integer; no value is.
  private static func product(_ length: Int, _ dimension: Int) -> Int {
    let (bytes, overflow) = length.multipliedReportingOverflow(by: dimension)
    return overflow ? .max : bytes
  }

  /// The elements of a serialized vector.
  public func vectorElements(of bytes: [UInt8]) throws(ValueError) -> [[UInt8]] {
    guard case .vector(let element, let dimension) = unfrozen else { preconditionFailure("\(self) is no vector") }
    if let length = element.vectorElementBytes {
      let wanted = Self.product(length, dimension)
      guard bytes.count >= wanted else {
        throw ValueError("Not enough bytes to read a \(self): \(bytes.count) of \(wanted)")
      }
      guard bytes.count == wanted else {
        throw ValueError("Unexpected extraneous bytes after vector value")
      }
      return (0..<dimension).map { Array(bytes[($0 * length)..<(($0 + 1) * length)]) }
    }
    var elements: [[UInt8]] = []
    var rest = bytes[...]
    for _ in 0..<dimension {
      guard let length = Values.takeVInt(&rest), length <= rest.count else {
        throw ValueError("Not enough bytes to read a \(self)")
      }
      elements.append(Array(rest.prefix(Int(length))))
      rest.removeFirst(Int(length))
    }
    guard rest.isEmpty else { throw ValueError("Unexpected extraneous bytes after vector value") }
    return elements
  }

  /// A vector of these elements, which are as many as the type has.
  public func vector(_ elements: [[UInt8]]) -> [UInt8] {
    guard case .vector(let element, let dimension) = unfrozen else { preconditionFailure("\(self) is no vector") }
    precondition(elements.count == dimension, "\(elements.count) elements for \(self)")
    var bytes: [UInt8] = []
    for part in elements {
      if element.vectorElementBytes == nil { bytes += Values.vInt(UInt64(part.count)) }
      bytes += part
    }
    return bytes
  }

  func validateVector(_ bytes: [UInt8]) throws(ValueError) {
    guard case .vector(let element, _) = self else { preconditionFailure("\(self) is no vector") }
    if bytes.isEmpty { return }
    if case .float = element, bytes.count == vectorElementBytes { return }
    for part in try vectorElements(of: bytes) { try element.validate(part) }
  }
}
