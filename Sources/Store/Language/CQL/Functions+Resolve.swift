// Which function a call means: by its name, then by the first overload that the arguments fit. Cassandra 5 knows
// the old names in one word and the new ones with underscores.

import Base
import Data

extension ScalarFunction {
  struct Overload {
    var arguments: [CQLType]
    var function: ScalarFunction
  }

  private static let legacyNames: [String: String] = [
    "current_timestamp": "currenttimestamp", "current_date": "currentdate", "current_time": "currenttime",
    "current_timeuuid": "currenttimeuuid", "min_timeuuid": "mintimeuuid", "max_timeuuid": "maxtimeuuid",
    "to_date": "todate", "to_timestamp": "totimestamp", "to_unix_timestamp": "tounixtimestamp",
    "to_json": "tojson",
  ]

  /// The overloads of a native function; nil for a name that is none.
  static func overloads(of name: String, partitionKey: [CQLType]) -> [Overload]? {
    func one(_ arguments: [CQLType], _ body: Body, _ result: CQLType) -> [Overload] {
      [Overload(arguments: arguments, function: ScalarFunction(name: name, body: body, result: result))]
    }
    func times(_ sources: [CQLType], to result: CQLType) -> [Overload] {
      sources.flatMap { one([$0], .convertTime(from: $0, to: result), result) }
    }
    switch legacyNames[name] ?? name {
    case "now", "currenttimeuuid": return one([], .now, .timeuuid)
    case "uuid": return one([], .uuid, .uuid)
    case "currenttimestamp": return one([], .currentTimestamp, .timestamp)
    case "currentdate": return one([], .currentDate, .date)
    case "currenttime": return one([], .currentTime, .time)
    case "mintimeuuid": return one([.timestamp], .minTimeUUID, .timeuuid)
    case "maxtimeuuid": return one([.timestamp], .maxTimeUUID, .timeuuid)
    case "todate": return times([.timeuuid, .timestamp], to: .date)
    case "totimestamp": return times([.timeuuid, .date], to: .timestamp)
    case "tounixtimestamp": return times([.timeuuid, .timestamp, .date], to: .bigint)
    case "abs":
      return numbers.flatMap { one([$0], .absolute($0), $0) }
    case let name where NumberFunction(rawValue: name) != nil:
      return NumberFunction(rawValue: name).map { function in
        numbers.flatMap { one([$0], .mathematical(function, $0), $0) }
      }
    case "floor":
      let withStart: [(CQLType, CQLType)] = [(.timestamp, .timestamp), (.timeuuid, .timestamp), (.date, .date)]
      return one([.time, .duration], .floor(.time), .time)
        + withStart.flatMap { type, result in
          one([type, .duration], .floor(type), result) + one([type, .duration, result], .floor(type), result)
        }
    case "token": return one(partitionKey, .token(columns: partitionKey), .bigint)
    default: return blobOverloads(of: name)
    }
  }

  /// How well an argument fits a type.
  enum Fit { case none, weak, exact }

  /// The overload that a call means (FunctionResolver.java): the first that fits exactly, else the only one that fits.
  /// - Parameters:
  ///   - arguments: by their number and a type that one of them is to have.
  ///   - expected: what the result is for; nil where any will do.
  static func choose(
    _ overloads: [Overload], _ name: QualifiedName, count: Int, expected: CQLType?, _ fit: (Int, CQLType) -> Fit
  ) throws(CQLFailure) -> Overload {
    if overloads.count == 1 {
      let required = overloads[0].arguments.count
      guard required == count else {
        throw .invalid(
          "Invalid number of arguments in call to function system.\(name.name): \(required) required but \(count)"
            + " provided")
      }
      return overloads[0]
    }
    var fitting: [Overload] = []
    for overload in overloads where overload.arguments.count == count {
      if let expected, !overload.function.result.isAssignable(to: expected) { continue }
      let fits = overload.arguments.enumerated().map { fit($0, $1) }
      if fits.allSatisfy({ $0 == .exact }) { return overload }
      if !fits.contains(.none) { fitting.append(overload) }
    }
    let exact = fitting.filter { $0.function.result == expected }
    if exact.count == 1 { return exact[0] }
    guard fitting.count < 2 else {
      throw .invalid(
        "Ambiguous call to function \(name) (can be matched by following signatures:"
          + " \(signatures(name.name, fitting))): use type casts to disambiguate")
    }
    guard let only = fitting.first else {
      throw .invalid(
        "Invalid call to function \(name), none of its type signatures match (known type signatures:"
          + " \(signatures(name.name, overloads)))")
    }
    return only
  }

  /// As messages list them; Cassandra in no order.
  static func signatures(_ name: String, _ overloads: [Overload]) -> String {
    overloads.map { overload in
      let arguments = overload.arguments.map(\.description).joined(separator: ", ")
      return "system.\(name) : (\(arguments)) -> \(overload.function.result)"
    }.joined(separator: ", ")
  }

  private static let numbers: [CQLType] = [
    .int, .bigint, .smallint, .tinyint, .varint, .float, .double, .decimal, .counter,
  ]

  private static func blobOverloads(of name: String) -> [Overload]? {
    func conversion(_ argument: CQLType, _ result: CQLType) -> [Overload] {
      [
        Overload(arguments: [argument], function: ScalarFunction(name: name, body: .reinterpret, result: result))
      ]
    }
    for suffix in ["_as_blob", "asblob"] where name.hasSuffix(suffix) {
      if let type = CQLType.scalars[String(name.dropLast(suffix.count))] { return conversion(type, .blob) }
    }
    for prefix in ["blob_as_", "blobas"] where name.hasPrefix(prefix) {
      if let type = CQLType.scalars[String(name.dropFirst(prefix.count))] { return conversion(.blob, type) }
    }
    return nil
  }

  /// What `a + b` and the like are of two types; nil where Cassandra has no such operation.
  static func operation(_ sign: ArithmeticOperator, _ a: CQLType, _ b: CQLType) -> ScalarFunction? {
    let strings: [CQLType] = [.text, .ascii]
    if sign == .add, strings.contains(a), strings.contains(b) {
      return ScalarFunction(
        name: sign.rawValue, body: .concatenate, result: a == .ascii && b == .ascii ? .ascii : .text)
    }
    if a == .timestamp || a == .date, b == .duration, sign == .add || sign == .subtract {
      return ScalarFunction(name: sign.rawValue, body: .move(a, isBackwards: sign == .subtract), result: a)
    }
    return arithmeticResult(a, b).map {
      ScalarFunction(name: sign.rawValue, body: .arithmetic(sign, a, b), result: $0)
    }
  }

  /// The type of `a + b` of numbers; nil where there is none (OperationFcts.returnType): the longer of the two, and
  /// floating where one of them is.
  static func arithmeticResult(_ a: CQLType, _ b: CQLType) -> CQLType? {
    guard let left = numberBytes(a), let right = numberBytes(b) else { return nil }
    let floating: [CQLType] = [.float, .double, .decimal]
    let isFloating = floating.contains(a) || floating.contains(b)
    switch max(left, right) {
    case 1: return .tinyint
    case 2: return .smallint
    case 4: return isFloating ? .float : .int
    case 8: return isFloating ? .double : .bigint
    default: return isFloating ? .decimal : .varint
    }
  }

  /// Nil for what is no number; a varint and a decimal have no bound.
  private static func numberBytes(_ type: CQLType) -> Int? {
    if AggregateFunction.isLong(type) { return .max }
    return isNumber(type) ? type.fixedLengthBytes : nil
  }

  /// Any type that can be computed with.
  static func isAnyNumber(_ type: CQLType) -> Bool { numberBytes(type) != nil }
}

extension AggregateFunction {
  /// nil for a name that is no aggregate, or an argument it does not take.
  static func resolve(_ name: String, _ argument: CQLType) -> AggregateFunction? {
    switch name {
    case "count": return AggregateFunction(body: .count, argument: argument, result: .bigint)
    case "min": return AggregateFunction(body: .minimum, argument: argument, result: argument)
    case "max": return AggregateFunction(body: .maximum, argument: argument, result: argument)
    case "sum" where ScalarFunction.isNumber(argument) || isLong(argument):
      return AggregateFunction(body: .sum, argument: argument, result: argument)
    case "avg" where ScalarFunction.isNumber(argument) || isLong(argument):
      return AggregateFunction(body: .average, argument: argument, result: argument)
    default: return nil
    }
  }

  /// Numbers of any length.
  static func isLong(_ type: CQLType) -> Bool { type == .varint || type == .decimal }

  static let names: Set<String> = ["count", "min", "max", "sum", "avg"]
}
