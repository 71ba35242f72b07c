// Connects repair, the tracking of missed writes and the detection of rollbacks with the node's other parts.

import Base
import Repair
import Replica

/// The parts of the module Repair.
struct RepairParts {
  let context: RepairContext
  let repairs: Repairs
  let rollbacks: RollbackDetector
  private let marks: MarksExchange

  init(
    _ context: RepairContext, replica: LocalReplica, serial: SerialReplica, hints: HintStore, batchlog: Batchlog,
    onRollback: @escaping () -> Void
  ) {
    self.context = context
    let missedWrites = MissedWrites(context, hints: hints, batchlog: batchlog)
    repairs = Repairs(context, replica: replica, serial: serial, missedWrites: missedWrites)
    rollbacks = RollbackDetector(context, onRollback: onRollback)
    marks = MarksExchange(context, repairs: repairs)
  }

  func refill(_ filling: Filling) -> Refill { Refill(filling, exchange: marks, context: context) }
}

extension Node {
  public var repairs: Repairs { repairParts.repairs }
  public var rollbacks: RollbackDetector { repairParts.rollbacks }

  /// Hints for other nodes may be among the damaged records, and so may this node's repair marks.
  func assumeMissedWrites() {
    let local = metadata.snapshot.localHostID
    let areHintsDamaged = hints.areDamaged
    for member in metadata.snapshot.members where member.hostID == local ? store.areMarksDamaged : areHintsDamaged {
      repairs.missedWrites.noteLoss(for: member.hostID)
    }
    repairs.missedWrites.store()
  }
}
