// `floor(time, duration[, start])`: the latest multiple of a duration, counted from a start, that is not after a time.

import Base
import Data

extension ScalarFunction {
  private static let nanosecondsPerDay = CivilTime.millisecondsPerDay * 1_000_000

  static func floor(_ arguments: [[UInt8]], _ type: CQLType) throws(CQLFailure) -> [UInt8]? {
    guard !arguments.contains(where: \.isEmpty), let step = try? CQLDuration(serialized: arguments[1]) else {
      return nil
    }
    guard step.months >= 0, step.days >= 0, step.nanoseconds >= 0 else {
      throw .invalid("Negative durations are not supported by the floor function")
    }
    if type == .time {
      guard step.months == 0, step.days == 0, step.nanoseconds <= nanosecondsPerDay else {
        throw .invalid("For time values, the floor can only be computed for durations smaller that a day")
      }
      return Values.bigint(arguments[0]).map { Values.bigint(step.nanoseconds == 0 ? $0 : $0 - $0 % step.nanoseconds) }
    }
    let shown = CQLType.duration.text(of: arguments[1])
    if type == .date, step.nanoseconds != 0 {
      throw .invalid(
        "The floor on date values cannot be computed for the \(shown) duration as precision is below 1 day")
    }
    guard step.nanoseconds.isMultiple(of: 1_000_000) else {
      throw .invalid("The floor cannot be computed for the \(shown) duration as precision is below 1 millisecond")
    }
    let result: CQLType = type == .date ? .date : .timestamp
    let time = convert(arguments[0], from: type, to: .timestamp).flatMap(Values.bigint) ?? 0
    let start = arguments.dropFirst(2).first.flatMap { convert($0, from: result, to: .timestamp) }.flatMap(
      Values.bigint)
    guard start ?? 0 <= time else {
      throw .invalid("The floor function starting time is greater than the provided time")
    }
    return convert(Values.bigint(floor(time, by: step, from: start ?? 0)), from: .timestamp, to: result)
  }

  /// All in milliseconds since 1970.
  private static func floor(_ time: Int64, by step: CQLDuration, from start: Int64) -> Int64 {
    let span = Int128(time) - Int128(start)
    let fixed = Int128(step.days) * Int128(CivilTime.millisecondsPerDay) + Int128(step.nanoseconds / 1_000_000)
    guard step.months > 0 else { return fixed == 0 ? time : Int64(Int128(time) - span % fixed) }
    func moment(_ count: Int128) -> Int128? {
      guard let months = Int32(exactly: count * Int128(step.months)) else { return nil }
      return CQLDuration(months: months, days: 0, nanoseconds: 0).added(toMilliseconds: start).map {
        Int128($0) + count * fixed
      }
    }
    // Months differ in length, so the count is searched for. None is shorter than 28 days.
    var low: Int128 = 0
    var high = span / Int128(28 * CivilTime.millisecondsPerDay) + 1
    while high - low > 1 {
      let middle = (low + high) / 2
      if let found = moment(middle), found <= Int128(time) { low = middle } else { high = middle }
    }
    return moment(low).map { Int64($0) } ?? start
  }
}
