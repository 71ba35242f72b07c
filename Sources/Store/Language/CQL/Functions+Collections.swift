// Functions of whole collections and vectors in a SELECT (Cassandra 5.0, cql3/functions/CollectionFcts.java,
// VectorFcts.java). A null collection makes null.

import Base
import Data

extension ScalarFunction {
  enum CollectionOperation: String, Sendable {
    case mapKeys = "map_keys"
    case mapValues = "map_values"
    case count = "collection_count"
    case minimum = "collection_min"
    case maximum = "collection_max"
    case sum = "collection_sum"
    case average = "collection_avg"
  }

  /// The function for an argument of that type; nil for a name that is none of these.
  static func collectionFunction(
    _ name: String, of argument: CQLType, shown: String
  ) throws(CQLFailure) -> ScalarFunction? {
    guard let operation = CollectionOperation(rawValue: name) else { return nil }
    let result: CQLType?
    let wanted: String
    switch (operation, argument.unfrozen) {
    case (.mapKeys, .map(let key, _)): (wanted, result) = ("", .set(key))
    case (.mapValues, .map(_, let value)): (wanted, result) = ("", .list(value))
    case (.mapKeys, _), (.mapValues, _): (wanted, result) = ("map", nil)
    case (.count, .list), (.count, .set), (.count, .map): (wanted, result) = ("", .int)
    case (.count, _): (wanted, result) = ("collection", nil)
    case (.minimum, .list(let element)), (.maximum, .list(let element)), (.minimum, .set(let element)),
      (.maximum, .set(let element)):
      (wanted, result) = ("", element)
    case (.minimum, _), (.maximum, _): (wanted, result) = ("set/list", nil)
    case (.sum, .list(let element)), (.average, .list(let element)), (.sum, .set(let element)),
      (.average, .set(let element)):
      (wanted, result) = ("numeric set/list", isNumber(element) || AggregateFunction.isLong(element) ? element : nil)
    case (.sum, _), (.average, _): (wanted, result) = ("numeric set/list", nil)
    }
    guard let result else {
      throw .invalid(
        "Function system.\(name) requires a \(wanted) argument, but found argument \(shown) of type \(argument)")
    }
    return ScalarFunction(name: name, body: .collection(operation, argument), result: result)
  }

  func collected(
    _ operation: CollectionOperation, _ bytes: [UInt8], _ type: CQLType
  ) throws(CQLFailure) -> [UInt8]? {
    let parts: [[UInt8]]
    do throws(ValueError) { parts = try type.collectionElements(of: bytes) } catch { throw .invalid(error.message) }
    switch operation {
    case .mapKeys: return Values.collection(stride(from: 0, to: parts.count, by: 2).map { parts[$0] })
    case .mapValues: return Values.collection(stride(from: 1, to: parts.count, by: 2).map { parts[$0] })
    case .count:
      let isMap = if case .map = type.unfrozen { true } else { false }
      return Values.int(Int32(clamping: isMap ? parts.count / 2 : parts.count))
    case .minimum: return parts.min { result.compare($0, $1) < 0 }
    case .maximum: return parts.max { result.compare($0, $1) < 0 }
    case .sum, .average: return try total(parts, average: operation == .average)
    }
  }

  private func total(_ parts: [[UInt8]], average: Bool) throws(CQLFailure) -> [UInt8]? {
    let count = Int64(parts.count)
    if AggregateFunction.isLong(result) {
      var sum = NumberSum(result)
      do throws(ValueError) { for part in parts { try sum.add(part[...]) } } catch { throw .invalid(error.message) }
      return average ? sum.average(of: count) : sum.sum
    }
    if Self.isInteger(result) {
      let sum = parts.reduce(Int64(0)) { $0 &+ (Values.integer($1) ?? 0) }
      return Self.bytes(average && count > 0 ? sum / count : sum, as: result)
    }
    let sum = parts.reduce(0.0) { $0 + (result.double(of: $1[...]) ?? 0) }
    return Self.bytes(average && count > 0 ? sum / Double(count) : sum, as: result)
  }

  // MARK: - Vectors

  /// Its type where it has one, and its text.
  typealias VectorArgument = (type: CQLType?, shown: String)

  /// The function for two arguments, and the type of both.
  static func similarity(
    _ kind: Similarity, _ arguments: [VectorArgument]
  ) throws(CQLFailure) -> (ScalarFunction, CQLType) {
    let name = "system.\(kind.functionName)"
    guard arguments.count == 2 else {
      throw .invalid("Invalid number of arguments for function \(name)(vector<float, n>, vector<float, n>)")
    }
    for (type, shown) in arguments {
      guard let type else { continue }
      guard case .vector(.float, let dimension) = type.unfrozen else {
        throw .invalid("Function \(name) requires a float vector argument, but found argument \(shown) of type \(type)")
      }
      guard dimension > 0 else { throw .invalid("vectors may only have positive dimensions; given 0") }
    }
    guard let type = arguments[0].type ?? arguments[1].type else {
      throw .invalid(
        "Cannot infer type of argument \(arguments[0].shown) in call to function \(name)(vector<float, n>,"
          + " vector<float, n>): use type casts to disambiguate")
    }
    guard arguments.allSatisfy({ $0.type?.unfrozen ?? type.unfrozen == type.unfrozen }) else {
      throw .invalid("All arguments must have the same vector dimensions")
    }
    return (ScalarFunction(name: kind.functionName, body: .similarity(kind, type), result: .float), type)
  }

  static func similarity(
    _ kind: Similarity, _ a: [UInt8], _ b: [UInt8], _ type: CQLType
  ) throws(CQLFailure) -> [UInt8]? {
    for vector in [a, b] where vector.isEmpty {
      do throws(ValueError) { _ = try type.vectorElements(of: vector) } catch { throw .invalid(error.message) }
    }
    guard let score = VectorScorer(a, kind).score(b) else {
      throw .invalid("Function system.similarity_cosine doesn't support all-zero vectors.")
    }
    return Values.float(score)
  }
}

extension Similarity {
  var functionName: String { "similarity_\(rawValue)" }
}

extension Term {
  /// How many elements a vector has that a list's literal is; .some(nil) for a marker and a null, nil for other terms.
  var vectorSize: Int?? {
    switch self {
    case .list(let terms): .some(terms.count)
    case .null, .marker: .some(nil)
    default: nil
    }
  }
}
