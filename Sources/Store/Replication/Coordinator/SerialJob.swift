// One serial read or conditional change, from its arrival at this node until its answer.

import Base
import Data
import Ring
import World

/// Loop-bound.
final class SerialJob {
  /// Nil if something was changed.
  typealias Outcome = Result<ReadResponse?, RequestFailure>

  /// About what a statement holds while it waits, apart from its keys and values.
  private static let overheadBytes = 2048

  let keyspace: String
  let command: ReadCommand
  /// SERIAL or LOCAL_SERIAL.
  let level: Consistency
  let consistency: Consistency
  /// Nil for a read.
  let change: ((ReadResponse, Int64) -> Partition?)?
  /// The node that is asked to run a read first. Nil to run it here.
  let home: UUID?
  let deadline: Instant
  let byteCount: Int
  /// Set while it is queued: since when, and how many rounds its line had completed by then.
  var queued: (since: Instant, rounds: Int)?
  var timer: TimerToken?
  /// Nil once it is answered.
  fileprivate var completion: ((Outcome) -> Void)?

  init(_ request: SerialRequest, deadline: Instant, completion: @escaping (Outcome) -> Void) {
    keyspace = request.keyspace
    command = request.command
    level = request.isLocal ? .localSerial : .serial
    consistency = request.consistency
    change = request.change
    home = nil
    byteCount = Self.overheadBytes + command.byteCount + request.valueBytes
    self.deadline = deadline
    self.completion = completion
  }

  init(_ request: ReadRequest, home: UUID?, deadline: Instant, completion: @escaping (Outcome) -> Void) {
    keyspace = request.keyspace
    command = request.command.forWholeRows
    level = request.consistency
    consistency = request.consistency
    change = nil
    byteCount = Self.overheadBytes + command.byteCount
    self.home = home
    self.deadline = deadline
    self.completion = completion
  }

  var isRead: Bool { change == nil }
  var isAnswered: Bool { completion == nil }

  /// Whether two changes can be decided together.
  func goes(with other: SerialJob) -> Bool {
    command == other.command && level == other.level && consistency == other.consistency
  }

  /// The failure of a job that has run out of time and has changed nothing.
  func timeout(required: Int) -> RequestFailure {
    isRead
      ? .readTimeout(level, received: 0, required: required, hasData: false)
      : .writeTimeout(level, received: 0, required: required, .cas)
  }
}

extension RequestCoordinator {
  /// Only the first answer counts.
  func answer(_ job: SerialJob, _ outcome: SerialJob.Outcome) {
    guard let completion = job.completion.take() else { return }
    if let timer = job.timer.take() { timers.cancel(timer) }
    serialJobCount -= 1
    if case .failure = outcome { sums.failures += 1 }
    completion(outcome)
  }
}
