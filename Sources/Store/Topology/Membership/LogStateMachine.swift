// The state that the metadata log has led to at this node, and the requests that wait for entries to be decided.

import Base
import Metadata

/// Loop-bound.
final class LogStateMachine {
  private let log: Logger
  /// Nil while this node has no log.
  private(set) var state: SchemaState?
  /// By the id of the change.
  private var waiting: [UUID: [(SchemaOutcome) -> Void]] = [:]

  init(log: Logger) {
    self.log = log
  }

  var waitingCount: Int { waiting.count }

  func isAwaited(_ id: UUID) -> Bool { waiting[id] != nil }

  func wait(for id: UUID, _ completion: @escaping (SchemaOutcome) -> Void) {
    waiting[id, default: []].append(completion)
  }

  func answer(_ id: UUID, _ outcome: SchemaOutcome) {
    for completion in waiting.removeValue(forKey: id) ?? [] { completion(outcome) }
  }

  /// Tells the requesters to ask the current leader again, with the same ids.
  func releaseWaiting() { for id in waiting.keys.sorted() { answer(id, .undecided) } }

  /// This node no longer has the log.
  func reset() {
    state = nil
    releaseWaiting()
  }

  /// Replaces the state with a snapshot's.
  /// - Returns: nil if the snapshot cannot be read.
  func restore(_ bytes: [UInt8]) -> SchemaState? {
    do throws(DecodeError) {
      state = try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try SchemaState(from: &reader) }
      return state
    } catch {
      log.error("a snapshot of the metadata log cannot be read", ["failure": "\(error)"])
      return nil
    }
  }

  /// Applies a decided entry.
  /// - Returns: nil if the entry cannot be read or there is no state.
  func apply(_ bytes: [UInt8]) -> (id: UUID, outcome: SchemaOutcome)? {
    do throws(DecodeError) {
      let command = try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
        try SchemaCommand(from: &reader)
      }
      guard let outcome = state?.apply(command) else { return nil }
      return (command.id, outcome)
    } catch {
      log.error("an entry of the metadata log cannot be read", ["failure": "\(error)"])
      return nil
    }
  }
}
