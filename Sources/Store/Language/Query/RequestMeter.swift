// What requests take, for operators: from the turn of the loop that read one to the end of that in which it was
// answered, which is when its answer goes out. The loop's clock stands still within a turn, so what ended is gathered,
// and at the turn's end the clock is read once for all of it.

import Base
import CQL
import Coordinator
import Data
import Sessions
import World

/// What a statement does, and to which table: what its requests are counted by.
public final class RequestSubject: Sendable {
  public enum Operation: String, CaseIterable, Sendable {
    case read, write, batch
  }

  public let operation: Operation
  public let keyspace: String
  public let table: String
  let text: String
  fileprivate let series: Int
  /// Its place in `StatementTotals`.
  fileprivate let place: Int

  fileprivate init(_ operation: Operation, _ keyspace: String, _ table: String, text: String, series: Int, place: Int) {
    self.operation = operation
    self.keyspace = keyspace
    self.table = table
    self.text = text
    self.series = series
    self.place = place
  }
}

/// How a request ended.
public enum RequestOutcome: Int, CaseIterable, Sendable {
  case success, timeout, unavailable, failure, overloaded, refused

  init(_ failure: QueryFailure) {
    switch failure {
    case .request(.readTimeout), .request(.writeTimeout): self = .timeout
    case .request(.unavailable): self = .unavailable
    case .request(.readFailure), .request(.writeFailure): self = .failure
    case .request(.overloaded): self = .overloaded
    default: self = .refused
    }
  }
}

/// A request under way.
struct RequestTiming {
  var subject: RequestSubject
  var trace: RequestTrace?
  var began: Instant
  /// Its client's entry in `ClientTotals`; nil for the node's own requests.
  var client: Int?
}

extension RequestTiming {
  @inline(__always)
  init(_ subject: RequestSubject, _ options: borrowing QueryOptions, began: Instant) {
    self.init(subject: subject, trace: options.trace, began: began, client: options.origin.map { Int($0.totalsIndex) })
  }
}

/// Loop-bound.
public final class RequestMeter {
  /// Tables with series of their own; further ones share theirs.
  static let maxTables = 100
  /// Where no turn ends, as in a test.
  private static let maxGathered = 4096

  private struct Figures {
    var ended: [(timing: RequestTiming, outcome: RequestOutcome)] = []
    /// What was answered: the batches, then reads and writes of each table.
    var answered = HistogramSeries(count: 1)
    /// What was not, by operation and outcome.
    var failed = HistogramSeries(count: RequestSubject.Operation.allCases.count * RequestOutcome.allCases.count)
    var statements = StatementTotals()
    var clients = ClientTotals()
    var slowest = SlowRequests(minMicroseconds: 10_000)
    /// The slowest of those that were traced.
    var slowestTraced = SlowRequests(minMicroseconds: 0)

    /// - Returns: how many there are.
    mutating func add(_ timing: RequestTiming, _ outcome: RequestOutcome) -> Int {
      ended.append((timing, outcome))
      return ended.count
    }

    mutating func settle(now: Instant, wallMicroseconds: Int64) {
      for index in ended.indices {
        // Looked at in place: a copy of it would cost more than the rest.
        let microseconds = now.microseconds(since: ended[index].timing.began)
        let outcome = ended[index].outcome
        statements.record(ended[index].timing.subject.place, microseconds: microseconds, hasFailed: outcome != .success)
        if let client = ended[index].timing.client {
          clients.record(client, microseconds: microseconds, hasFailed: outcome != .success)
        }
        if outcome == .success {
          answered.record(ended[index].timing.subject.series, microseconds: microseconds)
        } else {
          let place = Self.failedSeries(ended[index].timing.subject.operation, outcome)
          failed.record(place, microseconds: microseconds)
        }
        if slowest.admits(microseconds: microseconds, wallMicroseconds: wallMicroseconds) {
          slowest.add(slowRequest(index, microseconds, wallMicroseconds))
        }
        if ended[index].timing.trace != nil,
          slowestTraced.admits(microseconds: microseconds, wallMicroseconds: wallMicroseconds)
        {
          slowestTraced.add(slowRequest(index, microseconds, wallMicroseconds))
        }
      }
      ended.removeAll(keepingCapacity: true)
    }

    private func slowRequest(_ index: Int, _ microseconds: Int64, _ wallMicroseconds: Int64) -> SlowRequest {
      var request = SlowRequest(ended[index].timing, ended[index].outcome, microseconds, wallMicroseconds)
      request.client = ended[index].timing.client.map { clients.all[$0].client }
      return request
    }

    static func failedSeries(_ operation: RequestSubject.Operation, _ outcome: RequestOutcome) -> Int {
      let place =
        switch operation {
        case .read: 0
        case .write: 1
        case .batch: 2
        }
      return place * RequestOutcome.allCases.count + outcome.rawValue
    }
  }

  /// What is told of one series.
  public struct TableFigures {
    public var keyspace: String
    public var table: String
    public var operation: RequestSubject.Operation
    public var answered: Distribution
  }

  /// For all statements that go to no one table.
  let batches = RequestSubject(.batch, "", "", text: "BATCH", series: 0, place: StatementTotals.batchPlace)
  private let clock: any Clock
  private var figures = Figures()
  private var tables: [(keyspace: String, name: String)] = []
  private var places: [String: Int] = [:]

  init(clock: any Clock) { self.clock = clock }

  // MARK: Counting

  /// What a statement's requests are counted by.
  func subject(of body: BoundStatement.Body, text: String) -> RequestSubject {
    switch body {
    case .select(let select): subject(.read, select.table, text)
    case .modification(let modification): subject(.write, modification.table, text)
    default: batches
    }
  }

  private func subject(_ operation: RequestSubject.Operation, _ table: Table, _ text: String) -> RequestSubject {
    let series = 1 + 2 * place(of: table) + (operation == .read ? 0 : 1)
    return RequestSubject(
      operation, table.keyspace, table.name, text: text, series: series, place: figures.statements.place(of: text))
  }

  private func place(of table: Table) -> Int {
    let name = "\(table.keyspace).\(table.name)"
    if let known = places[name] { return known }
    if tables.count < Self.maxTables {
      tables.append((table.keyspace, table.name))
    } else if tables.count == Self.maxTables {
      tables.append(("", "others"))
    } else {
      return Self.maxTables
    }
    _ = figures.answered.append()
    _ = figures.answered.append()
    if tables.count <= Self.maxTables { places[name] = tables.count - 1 }
    return tables.count - 1
  }

  func connect(_ client: ClientIdentity) -> Int { figures.clients.connect(client) }

  func disconnect(_ client: Int) { figures.clients.disconnect(client) }

  func ended(_ timing: RequestTiming, _ outcome: RequestOutcome) {
    if figures.add(timing, outcome) >= Self.maxGathered { endTurn() }
  }

  /// The loop's turn is over but for sending.
  public func endTurn() {
    guard !figures.ended.isEmpty else { return }
    figures.settle(now: clock.exactNow, wallMicroseconds: clock.wallMicroseconds)
  }

  // MARK: Telling

  /// Tables that were asked, what was answered.
  public var byTable: [TableFigures] {
    tables.enumerated().flatMap { place, table in
      [RequestSubject.Operation.read, .write].enumerated().map { offset, operation in
        TableFigures(
          keyspace: table.keyspace, table: table.name, operation: operation,
          answered: figures.answered[1 + 2 * place + offset])
      }
    }
  }

  public var clients: [ClientTotal] { figures.clients.all }

  /// Those that have run.
  public var statements: [StatementTotal] { figures.statements.all.filter { $0.count > 0 } }

  /// All requests of this kind that ended so.
  public func distribution(_ operation: RequestSubject.Operation, _ outcome: RequestOutcome) -> Distribution {
    guard outcome == .success else { return figures.failed[Figures.failedSeries(operation, outcome)] }
    if operation == .batch { return figures.answered[0] }
    var sum = Distribution()
    for table in byTable where table.operation == operation { sum += table.answered }
    return sum
  }

  /// The last hour's slowest as JSON, and the slowest of those that were traced (one of 256, and what clients have
  /// traced) with their traces.
  public var slowRequests: JSON {
    let now = clock.wallMicroseconds
    return .object([
      "slowest": .array(figures.slowest.shown(wallMicroseconds: now)),
      "slowest_traced": .array(figures.slowestTraced.shown(wallMicroseconds: now)),
    ])
  }
}
