// Reads whole tables over CQL, several token ranges at a time.

import Base

/// Its closures all run on one thread.
public struct TokenScan {
  /// Passes each page of a `SELECT JSON` to `take`. It reads at SERIAL or at QUORUM.
  public typealias Read = (_ statement: String, _ isSerial: Bool, _ take: ([JSON]) async throws -> Void) async throws
    -> Void
  /// Runs the bodies concurrently, and waits for all of them.
  public typealias Concurrently = ([() async -> Void]) async -> Void

  /// One of several equal shares of the token ring.
  public struct Part: Equatable, Sendable {
    public static let whole = Part(1, of: 1)

    /// Counted from 1.
    public let number: Int
    public let count: Int

    public init(_ number: Int, of count: Int) {
      precondition((1...count).contains(number))
      self.number = number
      self.count = count
    }
  }

  public let read: Read
  let part: Part
  private let parallelism: Int
  private let concurrently: Concurrently

  /// - Parameter parallelism: how many statements run at once.
  public init(parallelism: Int, part: Part = .whole, concurrently: @escaping Concurrently, read: @escaping Read) {
    self.parallelism = parallelism
    self.part = part
    self.concurrently = concurrently
    self.read = read
  }

  /// They cover the part exactly, and parts fit together whatever their parallelism.
  var ranges: [ClosedRange<Int64>] {
    let pieces = Int128(part.count * parallelism)
    func start(_ piece: Int) -> Int128 { Int128(Int64.min) + (Int128(piece) << 64) / pieces }
    return ((part.number - 1) * parallelism..<part.number * parallelism).map {
      Int64(start($0))...Int64(start($0 + 1) - 1)
    }
  }

  /// A CQL condition for each range.
  /// - Parameter key: the table's partition key.
  public func conditions(on key: String) -> [String] {
    ranges.map { "token(\(key)) >= \($0.lowerBound) AND token(\(key)) <= \($0.upperBound)" }
  }

  /// Works on `parallelism` items at a time. After a failure no further item is started.
  /// - Throws: the first failure.
  public func each<Item>(_ items: [Item], _ work: @escaping (Item) async throws -> Void) async throws {
    var rest = items[...]
    var failure: (any Error)?
    let worker: () async -> Void = {
      while failure == nil, let item = rest.popFirst() {
        do { try await work(item) } catch { failure = failure ?? error }
      }
    }
    await concurrently(Array(repeating: worker, count: min(parallelism, items.count)))
    if let failure { throw failure }
  }

  /// All rows of a statement that has few.
  func rows(_ statement: String, isSerial: Bool) async throws -> [JSON] {
    var rows: [JSON] = []
    try await read(statement, isSerial) { rows += $0 }
    return rows
  }
}
