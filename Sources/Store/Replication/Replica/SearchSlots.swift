// Limits how many index searches of several steps run at once. The others wait in order, within a limit in bytes. Each
// workload has slots and a queue of its own, so that one service level's searches do not hold up another's.

import Base
import World

/// Loop-bound.
final class SearchSlots {
  static let slotsPerWorkload = 8
  static let maxWaitingBytes = 16 << 20
  /// What any waiting search is taken to hold.
  private static let searchBytes = 2_048

  private struct Waiter {
    var bytes: Int
    var deadline: Instant
    var completion: (Bool) -> Void
  }

  private struct Queue {
    var running = 0
    var waiters: ArraySlice<Waiter> = []
    var waitingBytes = 0
  }

  private let clock: any Clock
  private var queues: [Workload: Queue] = [:]

  init(clock: any Clock) { self.clock = clock }

  /// - Parameter completion: gets true with a slot, which must be released; false if the queue is full, or if the
  ///   deadline passes first. It may be called within this call.
  func acquire(for workload: Workload, bytes: Int, until deadline: Instant, completion: @escaping (Bool) -> Void) {
    guard queues[workload]?.running == Self.slotsPerWorkload else {
      queues[workload, default: Queue()].running += 1
      return completion(true)
    }
    let waiter = Waiter(bytes: Self.searchBytes + bytes, deadline: deadline, completion: completion)
    guard (queues[workload]?.waitingBytes ?? 0) + waiter.bytes <= Self.maxWaitingBytes else { return completion(false) }
    queues[workload]?.waiters.append(waiter)
    queues[workload]?.waitingBytes += waiter.bytes
  }

  func hasWaiters(for workload: Workload) -> Bool { queues[workload]?.waiters.isEmpty == false }

  func release(for workload: Workload) {
    while let waiter = queues[workload]?.waiters.popFirst() {
      queues[workload]?.waitingBytes -= waiter.bytes
      if clock.now < waiter.deadline { return waiter.completion(true) }
      waiter.completion(false)
    }
    queues[workload]?.running -= 1
    if queues[workload]?.running == 0 { queues[workload] = nil }
  }
}
