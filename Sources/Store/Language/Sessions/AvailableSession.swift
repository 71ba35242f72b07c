// The session of services that must always answer: viewing history, bookmarks, profiles, the catalog, encode jobs (see
// Cluster/docs/design/services.md, "Strong and available data").
//
// A statement is tried at LOCAL_QUORUM, so that what one node wrote the next one sees at once. Where a quorum is not to
// be had it is tried at ONE: an older answer is better than none, and what one replica keeps reaches the others
// by hints and repair. That is so where replicas are down, late or broken; a wrong statement stays wrong, and an
// overloaded node is not asked again. A statement carries its timestamp with it, so that writing twice is writing once.
// The client is told how sure the answer is (`RequestContext`). `OutagePolicy` says where it throws instead.
//
// What must never be wrong (payments, licences) goes through `strong`.

import Access
import Base
import World

/// A statement's text and the values of its markers, as drivers call it.
public struct SimpleStatement: Equatable, Sendable {
  public var text: String
  public var values: [CQLValue]

  public init(_ text: String, _ values: [CQLValue] = []) {
    self.text = text
    self.values = values
  }

  init(batch statements: [SimpleStatement]) {
    self.init(
      "BEGIN BATCH \(statements.map(\.text).joined(separator: "; ")); APPLY BATCH", statements.flatMap(\.values))
  }
}

/// Rather answers from one replica than not at all. Loop-bound.
public final class AvailableSession {
  let session: Session
  public let clock: any Clock
  private let wholeUntil: () -> Int64?
  private let shared: Shared
  private let rule: QuorumRule

  private enum QuorumRule {
    /// As the task's `OutagePolicy` says.
    case policy
    case oneReplica, localQuorum, quorum
  }

  /// One for all who act through one session, so that what is written in one tick has an order.
  private final class Shared {
    /// The engine refuses these while the clock is wrong.
    var timestamps = Timestamps(judge: { nil })
  }

  /// - Parameter wholeUntil: when all nodes last answered, seconds since 1970; nil: nobody can say.
  public convenience init(session: Session, clock: any Clock, wholeUntil: @escaping () -> Int64? = { nil }) {
    self.init(session, clock, wholeUntil, Shared(), .policy)
  }

  private init(
    _ session: Session, _ clock: any Clock, _ wholeUntil: @escaping () -> Int64?, _ shared: Shared, _ rule: QuorumRule
  ) {
    self.session = session
    self.clock = clock
    self.wholeUntil = wholeUntil
    self.shared = shared
    self.rule = rule
  }

  private func with(_ session: Session, rule: QuorumRule? = nil) -> AvailableSession {
    AvailableSession(session, clock, wholeUntil, shared, rule ?? self.rule)
  }

  /// The same for somebody else, such as the viewer whose request is served.
  public func acting(for principal: Principal) -> AvailableSession { with(session.acting(for: principal)) }

  /// As `Session.sharing`.
  public func sharing(maxAge: Duration) -> AvailableSession { with(session.sharing(maxAge: maxAge)) }

  /// As `Session.sharingScans`.
  public var sharingScans: AvailableSession { with(session.sharingScans) }

  /// As `Session.skippingSync`.
  public var skippingSync: AvailableSession { with(session.skippingSync) }

  /// For work under a lease: it runs at QUORUM, across datacenters, and never falls back to one replica.
  public var atQuorum: AvailableSession { with(session, rule: .quorum) }

  /// Throws without a local quorum, in a request too.
  public var needingQuorum: AvailableSession { with(session, rule: .localQuorum) }

  /// Goes on with one replica, in a background job too.
  public var acceptingOneReplica: AvailableSession { with(session, rule: .oneReplica) }

  /// For what must never be wrong.
  public var strong: StrongSession { StrongSession(session: session) }

  /// Runs one statement; one that answers no rows gives `Rows.none`.
  /// - Parameters:
  ///   - pageSize: rows a page; nil for all in one (bounded by what a page may hold).
  ///   - pagingState: of the page before.
  /// - Throws: `request` where no replica answers either.
  public func execute(
    _ text: String, _ values: [CQLValue] = [], pageSize: Int? = nil, pagingState: [UInt8]? = nil
  ) async throws(QueryFailure) -> Rows {
    let options = SessionOptions(pageSize: pageSize, pagingState: pagingState, timestampMicroseconds: nextTimestamp())
    return try await suspend { run(SimpleStatement(text, values), options, completion: $0) }.get()
  }

  /// Writes as of a time, in microseconds since the Unix epoch.
  public func execute(_ statement: SimpleStatement, timestampMicroseconds: Int64) async throws(QueryFailure) -> Rows {
    let options = SessionOptions(timestampMicroseconds: timestampMicroseconds)
    return try await suspend { run(statement, options, completion: $0) }.get()
  }

  /// Runs statements side by side, with one timestamp for all; the results come in the order of the statements.
  /// - Parameter timestampMicroseconds: of what is written, since the Unix epoch; nil: now.
  /// - Throws: the first of their failures, when all have ended.
  public func execute(
    _ statements: [SimpleStatement], timestampMicroseconds: Int64? = nil
  ) async throws(QueryFailure) -> [Rows] {
    let options = SessionOptions(timestampMicroseconds: timestampMicroseconds ?? nextTimestamp())
    return try await outcomes(of: statements, options).map { result throws(QueryFailure) in try result.get() }
  }

  /// Writes all of the statements or none, in a logged batch of at most 50 KiB. If no other node can hold the batch
  /// log, they are written side by side.
  public func writeTogether(_ statements: [SimpleStatement], timestampMicroseconds: Int64) async throws(QueryFailure) {
    guard !statements.isEmpty else { return }
    do throws(QueryFailure) {
      _ = try await execute(SimpleStatement(batch: statements), timestampMicroseconds: timestampMicroseconds)
    } catch {
      guard error.lacksReplicas else { throw error }
      _ = try await execute(statements, timestampMicroseconds: timestampMicroseconds)
    }
  }

  /// Reads side by side, for who goes on without what fails or is late.
  /// - Returns: in the order of the statements; nil for each that has no answer within `patience`.
  public func attempt(_ statements: [SimpleStatement], within patience: Duration) async -> [Rows?] {
    var options = SessionOptions()
    options.deadline = min(options.deadline ?? .never, clock.now + patience)
    return await outcomes(of: statements, options).map { try? $0.get() }
  }

  /// Reads all that a statement finds, page by page, and leaves most of the loop's time to others.
  /// - Parameter take: says whether to go on.
  public func scan(
    _ text: String, _ values: [CQLValue] = [], pageRows: Int, spawner: Spawner, take: (Rows) async throws -> Bool
  ) async throws {
    var state: [UInt8]?
    repeat {
      let began = clock.exactNow
      let rows = try await execute(text, values, pageSize: pageRows, pagingState: state)
      let took = clock.exactNow - began
      state = try await take(rows) ? rows.pagingState : nil
      if state != nil { try await spawner.sleep(min(took, .milliseconds(50))) }
    } while state != nil
  }

  private func outcomes(
    of statements: [SimpleStatement], _ options: SessionOptions
  ) async -> [Result<Rows, QueryFailure>] {
    guard !statements.isEmpty else { return [] }
    return await suspend { resume in
      let gathered = Gathered(count: statements.count, completion: resume)
      for (index, statement) in statements.enumerated() {
        run(statement, options) { gathered.take($0, at: index) }
      }
    }
  }

  /// Microseconds since 1970, later than all that this session has written at.
  public func nextTimestamp() -> Int64 { shared.timestamps.next(at: clock.wallMicroseconds) }

  private func run(
    _ statement: SimpleStatement, _ options: SessionOptions,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    var first = options
    if rule == .quorum {
      first.consistency = .quorum
      return session.execute(statement.text, statement.values, options: first, completion: completion)
    }
    let policy = OutagePolicy.current
    let mayFallBack = rule == .oneReplica || (rule == .policy && policy?.needsQuorum != true)
    // The second try needs time, too.
    if mayFallBack, let deadline = options.deadline { first.deadline = clock.now + (deadline - clock.now) / 2 }
    session.execute(statement.text, statement.values, options: first) { [session, wholeUntil] result in
      guard mayFallBack, case .failure(let failure) = result, failure.lacksReplicas else {
        options.context?.served(at: .quorum)
        return completion(result)
      }
      sometimes("a service asked one replica alone")
      policy?.noteOneReplica()
      options.context?.served(at: .one(asOfSeconds: wholeUntil()))
      var options = options
      options.consistency = .one
      session.execute(statement.text, statement.values, options: options, completion: completion)
    }
  }
}

/// Waits for as many results as there are statements.
private final class Gathered {
  private var results: [Result<Rows, QueryFailure>?]
  private var missing: Int
  private let completion: ([Result<Rows, QueryFailure>]) -> Void

  init(count: Int, completion: @escaping ([Result<Rows, QueryFailure>]) -> Void) {
    precondition(count > 0, "no statements to wait for")
    results = Array(repeating: nil, count: count)
    missing = count
    self.completion = completion
  }

  func take(_ result: Result<Rows, QueryFailure>, at index: Int) {
    precondition(results[index] == nil, "the result of statement \(index) came twice")
    results[index] = result
    missing -= 1
    if missing == 0 { completion(results.compactMap { $0 }) }
  }
}
