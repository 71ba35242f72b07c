// What a worker does about the tasks it was given: which attempts to start, which to stop. Events come from
// the store's rows and from attempts that ended; the directives are carried out by the service.

import Base

/// A worker's note of a task, as the store has it.
struct Assignment: Hashable, Sendable {
  var task: TaskID
  var attemptID: UUID
}

enum WorkerDirective: Hashable, Sendable {
  /// Run this attempt.
  case start(Assignment)
  /// Stop it: another worker has the task, or the job is over.
  case cancel(Assignment)
  /// Remove the note: the attempt is not the task's any more.
  case forget(Assignment)
}

struct WorkerCore: Core {
  let slots: Int
  /// Attempts under way, by task.
  private var running: [TaskID: UUID] = [:]
  /// Attempts that ended here; their notes may still be there for a moment.
  private var ended: Set<UUID> = []
  /// Tasks given and not begun.
  private var waiting = 0

  /// - Parameter slots: attempts at a time.
  init(slots: Int) { self.slots = slots }

  /// Tasks given and not ended.
  var given: Int { running.count + waiting }

  /// The notes were read, oldest first.
  mutating func assignments(_ notes: [Assignment]) -> [WorkerDirective] {
    var directives: [WorkerDirective] = []
    ended.formIntersection(notes.map(\.attemptID))
    waiting = 0
    for note in notes {
      if ended.contains(note.attemptID) {
        directives.append(.forget(note))
      } else if let current = running[note.task] {
        // The task was taken from this worker and given back: the old attempt ends first.
        if current != note.attemptID { directives.append(.cancel(Assignment(task: note.task, attemptID: current))) }
      } else if running.count < slots {
        running[note.task] = note.attemptID
        directives.append(.start(note))
      } else {
        waiting += 1
      }
    }
    assertInvariants()
    return directives
  }

  /// The job was read for an attempt that ran here when that was asked for; nil if it is gone.
  mutating func job(_ job: JobRecord?, of assignment: Assignment) -> [WorkerDirective] {
    guard running[assignment.task] == assignment.attemptID, job?.wants(assignment) != true else { return [] }
    return [.cancel(assignment)]
  }

  /// An attempt that was started came to its end, good or bad.
  mutating func ended(_ assignment: Assignment) -> [WorkerDirective] {
    guard running[assignment.task] == assignment.attemptID else {
      fatalError("\(assignment) ended and does not run: \(self)")
    }
    running[assignment.task] = nil
    ended.insert(assignment.attemptID)
    assertInvariants()
    return [.forget(assignment)]
  }

  func checkInvariants() throws(BrokenInvariant) {
    try mustHold(running.count <= slots, "\(running.count) attempts in \(slots) slots")
    try mustHold(ended.isDisjoint(with: running.values), "an attempt runs that has ended: \(self)")
  }
}

extension JobRecord {
  /// Whether an attempt is still its task's, and the task still to be done.
  func wants(_ assignment: Assignment) -> Bool {
    !isOver && tasks.contains { $0.attempt?.id == assignment.attemptID && !$0.state.isFinal }
  }
}
