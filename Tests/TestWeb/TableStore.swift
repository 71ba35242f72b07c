// A store that a test writes down: what a service asks, at which level, and what it makes of the answers. That its
// statements are good CQL is checked where a real engine is at hand.

import Access
import Base
import Data
import Ring
import Sessions

/// Answers by table; each table may have a failure for a level.
public final class TableStore: StatementRunner {
  public struct Run: Equatable {
    public var table: String
    public var verb: String
    public var values: [CQLValue]
    public var consistency: Consistency
    public var timestamp: Int64?
  }

  public var rows: [String: Rows] = [:]
  /// By table, `*` for all.
  public var failures: [String: [Consistency: QueryFailure]] = [:]
  public var runs: [Run] = []
  /// With which options.
  public var options: [SessionOptions] = []
  /// For whom each of them ran.
  public var principals: [Principal] = []
  /// Held back until `release`, to see what runs side by side.
  public var isHeld = false
  private var held: [() -> Void] = []

  public init() {}

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let words = cql.split(separator: " ")
    let table = words.first { $0.hasPrefix("marquee") }.map { String($0.drop { $0 != "." }.dropFirst()) } ?? "?"
    precondition(cql.count { $0 == "?" } == values.count, "\(values.count) values for \(cql)")
    principals.append(principal)
    self.options.append(options)
    runs.append(
      Run(
        table: table, verb: String(words[0]), values: values, consistency: options.consistency,
        timestamp: options.timestampMicroseconds))
    let failure = failures[table]?[options.consistency] ?? failures["*"]?[options.consistency]
    let result = words[0] == "SELECT" ? rows[table] ?? .none : .none
    let answer = { completion(failure.map { .failure($0) } ?? .success(result)) }
    if isHeld { held.append(answer) } else { answer() }
  }

  public func release() {
    let ready = held
    held = []
    for answer in ready { answer() }
  }

  /// Makes one row all that a table has.
  public func set(_ table: String, _ columns: [(String, CQLType, CQLValue)]) throws {
    rows[table] = try Rows(
      columns: columns.map { ResultColumn(keyspace: "marquee", table: table, name: $0.0, type: $0.1) },
      rows: [columns.map(\.2)])
  }
}
