// The session of what must never be wrong: accounts, payments, licences, streams (Cluster/docs/design/services.md,
// "Strong and available data"). It reads serially and changes only where a condition holds, so all of it has one order.
// Without a quorum it refuses.

import Access
import Base
import Data
import Ring

/// What has become of a change that has a condition.
public enum ChangeOutcome: Sendable {
  case applied
  /// The condition does not hold: a row with what it names, as it stands there; without more than `[applied]` where
  /// nothing does.
  case refused(ResultRow)
  /// Nobody could say in time: it may stand, or come to.
  case unknown
}

/// Loop-bound.
public final class StrongSession {
  private static let maxTries = 8

  private let session: Session

  public init(session: Session) { self.session = session }

  /// The same for somebody else.
  public func acting(for principal: Principal) -> StrongSession {
    StrongSession(session: session.acting(for: principal))
  }

  /// As `Session.sharing`. With an age above zero, a read is only as strong as one made that long ago.
  public func sharing(maxAge: Duration) -> StrongSession { StrongSession(session: session.sharing(maxAge: maxAge)) }

  /// Reads rows of one partition as the last decided change left them.
  /// - Throws: `request` where no quorum answers.
  public func read(_ text: String, _ values: [CQLValue] = []) async throws(QueryFailure) -> Rows {
    if RequestContext.current?.readsLastKnown == true { return try await atOneReplica(SimpleStatement(text, values)) }
    let rows = try await session.execute(text, values, consistency: .serial)
    RequestContext.current?.served(at: .strong)
    return rows
  }

  /// Sees every change that was acknowledged before it, for less than `read` costs. A change that is under way may be
  /// seen by one such read and not by the next.
  /// - Throws: `request` where no quorum answers.
  public func readCommitted(_ statement: SimpleStatement) async throws(QueryFailure) -> Rows {
    do throws(QueryFailure) {
      let rows = try await session.execute(statement.text, statement.values, consistency: .quorum)
      RequestContext.current?.served(at: .strong)
      return rows
    } catch {
      // With fewer nodes than the replication factor, most of them still decide.
      guard case .request(.unavailable) = error else { throw error }
      return try await read(statement.text, statement.values)
    }
  }

  /// What one replica has, however stale. Only for the grace period of an outage.
  public func atOneReplica(_ statement: SimpleStatement) async throws(QueryFailure) -> Rows {
    RequestContext.current?.served(at: .one(asOfSeconds: nil))
    return try await session.execute(statement.text, statement.values, consistency: .one)
  }

  /// Has `atOneReplica` find one timestamp while an external store is down.
  public func remember(_ column: String, milliseconds: Int64, asResultOf statement: SimpleStatement)
    throws(QueryFailure)
  {
    let column = ResultColumn(keyspace: "", table: "", name: column, type: .timestamp)
    session.runner.remember(try Rows(columns: [column], rows: [[.timestamp(milliseconds)]]), asResultOf: statement)
  }

  /// As `Session.skippingSync`.
  public var skippingSync: StrongSession { StrongSession(session: session.skippingSync) }

  /// Writes without a condition. Every later `read` sees it.
  /// - Parameter isSparse: as in `SessionOptions`.
  /// - Returns: false if too few replicas are up or can write.
  public func writeAtQuorum(_ statement: SimpleStatement, isSparse: Bool = false) async throws(QueryFailure) -> Bool {
    var options = SessionOptions(consistency: .quorum)
    options.isSparse = isSparse
    do throws(QueryFailure) {
      _ = try await session.execute(statement.text, statement.values, options: options)
      return true
    } catch {
      if case .request(.writeFailure) = error { return false }
      guard case .request(.unavailable) = error else { throw error }
      return false
    }
  }

  /// The same, and it succeeds wherever a lightweight transaction would: that needs only most of the nodes that exist.
  /// - Parameter transaction: has the same effect.
  public func write(_ statement: SimpleStatement, or transaction: SimpleStatement) async throws(QueryFailure) {
    if try await !writeAtQuorum(statement) { _ = try await settle(transaction.text, transaction.values) }
  }

  /// Runs an INSERT, UPDATE or DELETE with a condition.
  /// - Throws: `request` where no quorum answers, `invalid` for a statement without a condition; nothing was changed.
  public func change(_ text: String, _ values: [CQLValue] = []) async throws(QueryFailure) -> ChangeOutcome {
    let rows: Rows
    // What is read serially alone need not be known to a quorum when it is answered: it is decided by one.
    do throws(QueryFailure) {
      rows = try await session.execute(text, values, consistency: .any)
      RequestContext.current?.served(at: .strong)
    } catch {
      if case .request(.unknownOutcome) = error { return .unknown }
      throw error
    }
    guard let row = rows.first, rows.columns.index(of: "[applied]") != nil else {
      throw .invalid("a lightweight transaction needs a condition (IF ...): \(text)")
    }
    return try row.required("[applied]") ? .applied : .refused(row)
  }

  /// Runs a change that may be made twice until somebody can say what became of it.
  /// - Returns: false where its condition does not hold; that may be its own doing.
  /// - Throws: as `change`; `overloaded` where nobody can say for long.
  public func settle(_ text: String, _ values: [CQLValue] = []) async throws(QueryFailure) -> Bool {
    for _ in 0..<Self.maxTries {
      switch try await change(text, values) {
      case .applied: return true
      case .refused: return false
      case .unknown: continue
      }
    }
    throw .request(.overloaded("the outcome of a lightweight transaction is unknown"))
  }

  /// The same as `change` for several of one partition: all of them, or none.
  public func change(_ statements: [SimpleStatement]) async throws(QueryFailure) -> ChangeOutcome {
    let batch = SimpleStatement(batch: statements)
    return try await change(batch.text, batch.values)
  }
}
