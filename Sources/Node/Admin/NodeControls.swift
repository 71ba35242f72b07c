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
final class NodeControls {
  private static let flushPollInterval = Duration.milliseconds(20)

  private unowned let node: Node
  private(set) var isDraining = false
  private(set) var isDrained = false

  init(node: Node) { self.node = node }

  var routes: [Route] {
    let malformed = (400, "The request is malformed.")
    return [
      Route(
        .post, "/node/drain", access: .operations, listener: .admin, operation: "drainNode",
        summary: "Stops serving clients and other nodes until the next restart, and flushes the memtable.",
        answers: [(202, "The drain has started; the mode in /node shows its end."), (409, "The node is leaving.")]
      ) { _ in try self.drain() },
      Route(
        .put, "/node/cql", access: .operations, listener: .admin, operation: "switchCQL",
        summary: "Opens or closes the CQL listener. Closing it also ends its connections.",
        body: .request(SwitchRequest.self),
        answers: [(204, "Done."), malformed, (409, "The node is drained or leaving, or the port is in use.")]
      ) { try self.switchCQL(SwitchRequest(request: $0.json)) },
      Route(
        .put, "/node/auto-compaction", access: .operations, listener: .admin, operation: "switchAutoCompaction",
        summary: "Enables or disables automatic compaction of existing tables on this node, until it restarts.",
        body: .request(AutoCompactionRequest.self),
        answers: [(204, "Done."), malformed, (404, "The keyspace or table does not exist.")]
      ) { try self.switchAutoCompaction(AutoCompactionRequest(request: $0.json)) },
      Route(
        .put, "/node/log-level", access: .operations, listener: .admin, operation: "setLogLevel",
        summary: "Sets the lowest level that this node logs, until it restarts.", body: .request(LogLevelRequest.self),
        answers: [(204, "Done."), malformed]
      ) { try self.setLogLevel(LogLevelRequest(request: $0.json)) },
    ]
  }

  var logLevel: LogLevelName {
    let level = sink?.level ?? node.log.minimum
    return LogLevelName.allCases.first { $0.level == level } ?? .info
  }

  private var sink: (any AdjustableLogSink)? { node.log.sink as? any AdjustableLogSink }

  private func drain() throws(Problem) -> WebResponse {
    try refuseIfRetiring()
    guard !isDraining else { return WebResponse(202) }
    isDraining = true
    node.log.info("draining")
    node.services?.retire { [self] in
      node.shutDown { [self] in
        node.store.afterSync { [self] _ in finishDrain(after: node.store.rewriter.flush()) }
      }
    }
    return WebResponse(202)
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

  private func switchCQL(_ request: SwitchRequest) throws(Problem) -> WebResponse {
    guard request.isEnabled != node.cql.isListening else { return WebResponse(204) }
    guard request.isEnabled else {
      node.cql.stopListening()
      node.log.warning("an operator has disabled the CQL listener")
      return WebResponse(204)
    }
    try refuseIfRetiring()
    if isDraining || node.isShuttingDown { throw .drained }
    do throws(WireFailure) { try node.cql.listen(node.configuration.listen.cql) } catch {
      throw Problem(409, "cannot-listen", "Cannot open the CQL listener", "\(error). Fix that, and try again.")
    }
    node.log.info("an operator has enabled the CQL listener")
    return WebResponse(204)
  }

  private func switchAutoCompaction(_ request: AutoCompactionRequest) throws(Problem) -> WebResponse {
    let schema = node.metadata.snapshot.schema
    let tables = try request.selection.tables(in: schema) ?? (schema.tables + Schema.traces.tables.values)
    let named = Set(tables.map(\.id))
    let before = node.store.compactor.pausedTables.filter { schema.table(id: $0) != nil }
    node.store.compactor.pausedTables = request.isEnabled ? before.subtracting(named) : before.union(named)
    node.log.info(
      "an operator has switched automatic compaction", ["enabled": "\(request.isEnabled)", "tables": "\(named.count)"])
    return WebResponse(204)
  }

  private func setLogLevel(_ request: LogLevelRequest) throws(Problem) -> WebResponse {
    guard let sink else { throw .inside("This node's log has a fixed level.") }
    sink.level = request.level?.level ?? node.configuration.logging.level
    return WebResponse(204)
  }
}

extension Problem {
  static var drained: Problem { Problem(409, "drained", "The node is not serving", Node.drainedAdvice) }
}
