// The one door to data for the services in this node: they speak CQL here as outside services speak it over the wire,
// and see the same errors.

import Access
import Base
import Data
import Ring
import World

/// How one statement is run.
public struct SessionOptions {
  public var consistency: Consistency
  /// Rows a page; nil for all in one (bounded by what a page may hold).
  public var pageSize: Int?
  /// From the last page's `Rows.pagingState`.
  public var pagingState: [UInt8]?
  public var timestampMicroseconds: Int64?
  /// The client's request that it is a part of; nil where the node acts of itself.
  public var context: RequestContext?
  /// When nobody waits for it any more.
  public var deadline: Instant?
  /// Nil for a statement that is not shared with other nodes.
  public var sharing: Sharing?
  /// For a write at `QUORUM` or `LOCAL_QUORUM` that is soon overwritten: remote replicas that the level does not need
  /// may never get it. An external store ignores this.
  public var isSparse = false
  /// Set by `Session.skippingSync`.
  public internal(set) var skipsSync = false

  public init(
    consistency: Consistency = .localQuorum, pageSize: Int? = nil, pagingState: [UInt8]? = nil,
    timestampMicroseconds: Int64? = nil, context: RequestContext? = .current
  ) {
    self.context = context
    deadline = context?.deadline
    self.consistency = consistency
    self.pageSize = pageSize
    self.pagingState = pagingState
    self.timestampMicroseconds = timestampMicroseconds
  }
}

public enum Sharing: Equatable, Sendable {
  case reads(maxAge: Duration)
  case scans

  /// How old a page of a shared scan may be.
  public static let maxPageAge = Duration.seconds(90)
}

/// What a session runs its statements on: the query engine, an external cluster, or a stand-in of a test.
/// The completion runs on the calling loop, once.
public protocol StatementRunner: AnyObject {
  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void)
  var isStoreExternal: Bool { get }
  /// Says what a read would find, if a write had not lacked all replicas. Only `LastKnownRows` keeps it.
  func remember(_ rows: Rows, asResultOf statement: SimpleStatement)
}

extension StatementRunner {
  public var isStoreExternal: Bool { false }
  public func remember(_ rows: Rows, asResultOf statement: SimpleStatement) {}
}

/// Loop-bound. Names in statements are qualified, or resolved against `keyspace`.
///
/// Statements are prepared on first use and kept, so write them with markers and constant text.
public final class Session {
  let runner: any StatementRunner
  private let principal: Principal
  private let sharing: Sharing?
  private let skipsSync: Bool

  /// - Parameter principal: for whom its statements run.
  public convenience init(runner: any StatementRunner, principal: Principal) {
    self.init(runner: runner, principal: principal, sharing: nil, skipsSync: false)
  }

  private init(runner: any StatementRunner, principal: Principal, sharing: Sharing?, skipsSync: Bool) {
    self.runner = runner
    self.principal = principal
    self.sharing = sharing
    self.skipsSync = skipsSync
  }

  public var isStoreExternal: Bool { runner.isStoreExternal }

  /// A session for somebody else: a service acts for a viewer.
  public func acting(for principal: Principal) -> Session {
    Session(runner: runner, principal: principal, sharing: sharing, skipsSync: skipsSync)
  }

  /// A session for rows that many nodes read alike (`SharedReads`). Its reads skip the principal's permissions.
  /// - Parameter maxAge: how long before the call a read may have begun. Zero sees every acknowledged write.
  public func sharing(maxAge: Duration) -> Session {
    Session(runner: runner, principal: principal, sharing: .reads(maxAge: maxAge), skipsSync: skipsSync)
  }

  /// The same for scans that all nodes may begin at once. A page may be as old as `Sharing.maxPageAge`.
  var sharingScans: Session { Session(runner: runner, principal: principal, sharing: .scans, skipsSync: skipsSync) }

  /// A session whose plain writes do not wait for a sync, so a power failure may lose the last of them. It is only for
  /// playing positions, leases and player events. An external store ignores this.
  var skippingSync: Session { Session(runner: runner, principal: principal, sharing: sharing, skipsSync: true) }

  /// Runs one statement; `completion` is called once, on this loop.
  public func execute(
    _ cql: String, _ values: [CQLValue] = [], options: SessionOptions,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    var options = options
    options.sharing = sharing
    options.skipsSync = skipsSync
    options.context?.willRun(cql)
    runner.run(cql, values, options, for: principal, completion: completion)
  }

  /// Runs one statement; `completion` is called once, on this loop.
  /// - Throws: `request` where too few replicas answer; `invalid` and `syntax` are the caller's mistakes.
  public func execute(
    _ cql: String, _ values: [CQLValue] = [], consistency: Consistency = .localQuorum,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    execute(cql, values, options: SessionOptions(consistency: consistency), completion: completion)
  }

  /// The same for `async` code on this loop. A statement that answers no rows gives `Rows.none`.
  public func execute(
    _ cql: String, _ values: [CQLValue] = [], consistency: Consistency = .localQuorum
  ) async throws(QueryFailure) -> Rows {
    try await execute(cql, values, options: SessionOptions(consistency: consistency))
  }

  public func execute(
    _ cql: String, _ values: [CQLValue] = [], options: SessionOptions
  ) async throws(QueryFailure) -> Rows {
    let result: Result<Rows, QueryFailure> = await suspend { resume in
      execute(cql, values, options: options, completion: resume)
    }
    if case .failure(let failure) = result { options.context?.storeFailure = failure }
    return try result.get()
  }

  /// Reads all that a statement finds, page by page and without a pause.
  public func scan(
    _ cql: String, _ values: [CQLValue], options: SessionOptions, pageRows: Int, take: (Rows) async throws -> Void
  ) async throws {
    var options = options
    options.pageSize = pageRows
    repeat {
      try Task.checkCancellation()
      let rows = try await execute(cql, values, options: options)
      try await take(rows)
      options.pagingState = rows.pagingState
    } while options.pagingState != nil
  }
}
