// The admin routes that change how this node runs until it restarts: draining it, and switching the CQL listener,
// automatic compaction and the log level.

import Base
import CQLServer
import Data
import Metadata
import Storage
import Web
import World

/// A log whose level can change while the node runs.
public protocol AdjustableLogSink: LogSink {
  var level: LogLevel { get set }
  /// Grows while waiting lines are written; nil if none wait.
  var backlogProgress: UInt64? { get }
}

public enum LogLevelName: String, CaseIterable, APIValue, Sendable {
  case debug, info, warning, error

  fileprivate var level: LogLevel {
    switch self {
    case .debug: .debug
    case .info: .info
    case .warning: .warning
    case .error: .error
    }
  }
}

public struct SwitchRequest: APIObject, Sendable {
  public static let blank = Self()
  public var isEnabled = false

  public mutating func list(_ field: inout APIFields) { field("enabled", &isEnabled) }
}

public struct AutoCompactionRequest: APIObject, Sendable {
  public static let blank = Self()
  public var selection = TableSelection.blank
  public var isEnabled = false

  public mutating func list(_ field: inout APIFields) {
    selection.list(&field)
    field("enabled", &isEnabled)
  }
}

public struct LogLevelRequest: APIObject, Sendable {
  public static let blank = Self()
  public var level: LogLevelName?

  public mutating func list(_ field: inout APIFields) { field("level", &level, "The default is the configured level.") }
}

/// Loop-bound.
public final class NodeControls {
  public static let drain = Operation<NoContent, NoContent>(
    .post, "/node/drain", access: .operations, listener: .admin, name: "drainNode",
    summary: "Stops serving clients and other nodes until the next restart, and flushes the memtable.",
    answers: [(202, "The drain has started; the mode in /node shows its end."), (409, "The node is leaving.")])
  public static let switchCQL = Operation<SwitchRequest, NoContent>(
    .put, "/node/cql", access: .operations, listener: .admin, name: "switchCQL",
    summary: "Opens or closes the CQL listener. Closing it also ends its connections.",
    answers: [(204, "Done."), (409, "The node is drained or leaving, or the port is in use.")])
  public static let switchAutoCompaction = Operation<AutoCompactionRequest, NoContent>(
    .put, "/node/auto-compaction", access: .operations, listener: .admin, name: "switchAutoCompaction",
    summary: "Enables or disables automatic compaction of existing tables on this node, until it restarts.",
    answers: [(204, "Done."), (404, "The keyspace or table does not exist.")])
  public static let setLogLevel = Operation<LogLevelRequest, NoContent>(
    .put, "/node/log-level", access: .operations, listener: .admin, name: "setLogLevel",
    summary: "Sets the lowest level that this node logs, until it restarts.", answers: [(204, "Done.")])

  private static let flushPollInterval = Duration.milliseconds(20)

  private unowned let node: Node
  private(set) var isDraining = false
  private(set) var isDrained = false

  init(node: Node) { self.node = node }

  var routes: [Route] {
    [
      Self.drain.perform { _, _ in try self.drain() }, Self.switchCQL.perform { try self.switchCQL($1) },
      Self.switchAutoCompaction.perform { try self.switchAutoCompaction($1) },
      Self.setLogLevel.perform { try self.setLogLevel($1) },
    ]
  }

  var logLevel: LogLevelName {
    let level = sink?.level ?? node.log.minimum
    return LogLevelName.allCases.first { $0.level == level } ?? .info
  }

  private var sink: (any AdjustableLogSink)? { node.log.sink as? any AdjustableLogSink }

  private func drain() throws(Problem) {
    try refuseIfRetiring()
    guard !isDraining else { return }
    isDraining = true
    node.log.info("draining")
    node.services?.retire { [self] in
      node.shutDown { [self] in
        node.store.afterSync { [self] _ in finishDrain(after: node.store.rewriter.flush()) }
      }
    }
  }

  /// A flush that fails loses nothing: the next start replays the log.
  private func finishDrain(after flush: CompactionJob) {
    guard flush.isDone else {
      node.world.timers.schedule(after: Self.flushPollInterval) { [weak self] in self?.finishDrain(after: flush) }
      return
    }
    if let failure = flush.failure { node.log.warning("cannot flush the memtable", ["why": "\(failure)"]) }
    isDrained = true
    node.log.info("drained")
  }

  private func refuseIfRetiring() throws(Problem) {
    guard node.isRetiring else { return }
    throw Problem(409, "leaving", "The node is leaving the cluster", "It stops by itself when it has left.")
  }

  private func switchCQL(_ request: SwitchRequest) throws(Problem) {
    guard request.isEnabled != node.cql.isListening else { return }
    guard request.isEnabled else {
      node.cql.stopListening()
      node.log.warning("an operator has disabled the CQL listener")
      return
    }
    try refuseIfRetiring()
    if isDraining || node.isShuttingDown { throw .drained }
    do throws(WireFailure) { try node.cql.listen(node.configuration.listen.cql) } catch {
      throw Problem(409, "cannot-listen", "Cannot open the CQL listener", "\(error). Fix that, and try again.")
    }
    node.log.info("an operator has enabled the CQL listener")
  }

  private func switchAutoCompaction(_ request: AutoCompactionRequest) throws(Problem) {
    let schema = node.metadata.snapshot.schema
    let tables = try request.selection.tables(in: schema) ?? (schema.tables + Schema.traces.tables.values)
    let named = Set(tables.map(\.id))
    let before = node.store.compactor.pausedTables.filter { schema.table(id: $0) != nil }
    node.store.compactor.pausedTables = request.isEnabled ? before.subtracting(named) : before.union(named)
    node.log.info(
      "an operator has switched automatic compaction", ["enabled": "\(request.isEnabled)", "tables": "\(named.count)"])
  }

  private func setLogLevel(_ request: LogLevelRequest) throws(Problem) {
    guard let sink else { throw .inside("This node's log has a fixed level.") }
    sink.level = request.level?.level ?? node.configuration.logging.level
  }
}

extension Problem {
  static var drained: Problem { Problem(409, "drained", "The node is not serving", Node.drainedAdvice) }
}
