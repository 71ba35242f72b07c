// What lets a node propose a partition's next change without reading it first.

import Data
import Paxos
import Ring

/// What a decision of this node has left of a partition: the next change may go by it (`Proposer.leavesAll`).
struct LastDecision {
  /// Larger ones are read again.
  private static let maxBytes = 2048

  let proposal: Proposal
  let electorate: Electorate
  let level: Consistency
  let command: ReadCommand
  let rows: ReadResponse

  /// Nil where it would not tell the next change all that it must know.
  init?(_ proposal: Proposal, _ electorate: Electorate, _ job: SerialJob, rows: ReadResponse) {
    // Which rows the limit lets through goes by what has expired.
    guard job.command.rowLimit == .max else { return nil }
    guard rows.partitions.reduce(0, { $0 + $1.byteCount }) <= Self.maxBytes else { return nil }
    self.proposal = proposal
    self.electorate = electorate
    self.rows = rows
    level = job.level
    command = job.command.atNoTime
  }

  /// Whether a job asks for the same rows, of the same replicas.
  func serves(_ job: SerialJob, _ electorate: Electorate) -> Bool {
    !job.isRead && level == job.level && command == job.command.atNoTime && self.electorate == electorate
  }
}

extension ReadCommand {
  fileprivate var atNoTime: ReadCommand {
    var command = self
    command.nowInSeconds = 0
    return command
  }
}
