// count, min, max, sum and avg over the rows of a group.

import Data

/// Folds rows into one. Selectors without an aggregate have their first row's value.
public struct Aggregation {
  private struct State {
    var count: Int64 = 0
    var extreme: [UInt8]?
    var wholeSum: Int64 = 0
    var sum = 0.0
    var longSum: NumberSum?
  }
  private let select: BoundSelect
  /// In the order in which `finish` meets them.
  private let aggregates: [(function: AggregateFunction, argument: BoundSelector?)]
  private var states: [State]
  private var firstRow = RowValues()
  private var isEmpty = true

  public init(_ select: BoundSelect) {
    self.select = select
    var found: [(AggregateFunction, BoundSelector?)] = []
    for selector in select.selectors { Self.forEachAggregate(in: selector) { found.append(($0, $1)) } }
    aggregates = found
    states = [State](repeating: State(), count: found.count)
  }

  private static func forEachAggregate(
    in selector: BoundSelector, _ body: (AggregateFunction, BoundSelector?) -> Void
  ) {
    switch selector {
    case .aggregate(let function, let argument): body(function, argument)
    case .call(_, let arguments): for argument in arguments { forEachAggregate(in: argument, body) }
    case .element(let inner, let key, _):
      forEachAggregate(in: inner, body)
      forEachAggregate(in: key, body)
    case .slice(let inner, _, _, _): forEachAggregate(in: inner, body)
    default: return
    }
  }

  public mutating func add(_ row: RowValues, _ context: borrowing EvaluationContext) throws(CQLFailure) {
    if isEmpty { firstRow = row }
    isEmpty = false
    for index in aggregates.indices {
      guard let argument = aggregates[index].argument else {
        states[index].count += 1
        continue
      }
      guard let value = try argument.span(row, context) else { continue }
      do throws(ValueError) { try add(value, to: index) } catch { throw .invalid(error.message) }
    }
  }

  private mutating func add(_ value: ArraySlice<UInt8>, to index: Int) throws(ValueError) {
    states[index].count += 1
    let type = aggregates[index].function.argument ?? .blob
    switch aggregates[index].function.body {
    case .countRows, .count: return
    case .minimum:
      guard let extreme = states[index].extreme, type.compare(extreme[...], value) <= 0 else {
        states[index].extreme = Array(value)
        return
      }
    case .maximum:
      guard let extreme = states[index].extreme, type.compare(extreme[...], value) >= 0 else {
        states[index].extreme = Array(value)
        return
      }
    case .sum, .average:
      if AggregateFunction.isLong(type) {
        if states[index].count == 1 { states[index].longSum = NumberSum(type) }
        try states[index].longSum?.add(value)
      } else if ScalarFunction.isInteger(type) {
        states[index].wholeSum &+= Values.integer(value) ?? 0
      } else {
        states[index].sum += type.double(of: value) ?? 0
      }
    }
  }

  /// The row of the group that was added; without any row, counts are 0.
  /// - Throws: `function`.
  public func finish(_ context: borrowing EvaluationContext) throws(CQLFailure) -> [[UInt8]?] {
    var next = 0
    var results: [[UInt8]?] = []
    for selector in select.selectors { results.append(try value(of: selector, &next, context)) }
    return results
  }

  private func value(
    of selector: BoundSelector, _ next: inout Int, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> [UInt8]? {
    switch selector {
    case .aggregate(let function, _):
      defer { next += 1 }
      return result(function, states[next])
    case .call(let function, let arguments):
      var values: [[UInt8]?] = []
      for argument in arguments { values.append(try value(of: argument, &next, context)) }
      return try function.call(values, context)
    default:
      guard !isEmpty else {
        if case .constant(let bytes, _) = selector { return bytes }
        return nil
      }
      return try selector.evaluate(firstRow, context)
    }
  }

  private func result(_ function: AggregateFunction, _ state: State) -> [UInt8]? {
    switch function.body {
    case .countRows, .count: return Values.bigint(state.count)
    case .minimum, .maximum: return state.extreme
    case .sum, .average:
      if AggregateFunction.isLong(function.result) {
        let sum = state.longSum ?? NumberSum(function.result)
        return function.body == .average ? sum.average(of: state.count) : sum.sum
      }
      let divisor = function.body == .average ? max(1, state.count) : 1
      if ScalarFunction.isInteger(function.result) {
        return ScalarFunction.bytes(state.wholeSum / divisor, as: function.result)
      }
      return ScalarFunction.bytes(state.sum / Double(divisor), as: function.result)
    }
  }
}
