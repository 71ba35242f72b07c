import Base
import Ring
import TestWorld
import Testing

@testable import Coordinator

@Suite struct CoordinatorInvariantTests {
  private let hosts = (1...3).map { UUID(high: 0, low: $0) }
  private let start = Instant(nanoseconds: 0)

  @Test func ofWrites() {
    var core = WriteCore(timeout: .seconds(2))
    var directives: [WriteCore.Directive] = []
    core.start(
      1, parts: [hosts.map { ReplicaState(hostID: $0, isAlive: true) }], requirement: Requirement(total: 2),
      consistency: .quorum, kind: .simple, now: start, into: &directives)
    func found(_ words: String, _ corrupt: (inout WriteCore) -> Void) -> Bool {
      corrupted(core, corrupt)?.contains(words) ?? false
    }
    #expect(corrupted(core) { _ in } == nil)
    #expect(found("waits for 3") { $0.requests[SerialKey(1)]?.outstanding = 2 })
    #expect(found("settled and not answered") { $0.requests[SerialKey(1)]?.parts[0].now.received = 2 })
    #expect(found("settled and not answered") { $0.requests[SerialKey(1)]?.parts[0].now.awaited = 1 })
    #expect(found("3 of those awaited count") { $0.requests[SerialKey(1)]?.parts[0].now.awaited = 4 })
    #expect(found("awaited twice") { $0.requests[SerialKey(1)]?.parts[0].waiting[0].hostID = hosts[1] })
    #expect(found("hints count") { $0.requests[SerialKey(1)]?.parts[0].hints = 1 })
    #expect(found("no deadline") { $0.deadlines = DeadlineQueue() })
    #expect(
      found("not forgotten") {
        $0.requests[SerialKey(1)]?.isAnswered = true
        $0.requests[SerialKey(1)]?.outstanding = 0
        $0.requests[SerialKey(1)]?.parts[0].waiting = []
      })
  }

  @Test func ofReads() {
    var bed = ReadBed()
    _ = bed.begin()
    func found(_ words: String, _ corrupt: (inout ReadCore) -> Void) -> Bool {
      corrupted(bed.core, corrupt)?.contains(words) ?? false
    }
    #expect(corrupted(bed.core) { _ in } == nil)
    #expect(found("too few replicas") { $0.requests[SerialKey(1)]?.slots[0].state = .spare })
    #expect(found("no answer 0") { $0.requests[SerialKey(1)]?.slots[0].state = .data(0) })
    #expect(found("while comparing") { $0.requests[SerialKey(1)]?.slots[2].state = .late })
    #expect(found("comparing in round 1") { $0.requests[SerialKey(1)]?.round = 1 })
    #expect(found("no deadline") { $0.deadlines = DeadlineQueue() })
    #expect(found("is next") { $0.speculations.next = nil })
    _ = bed.differ()
    #expect(found("nobody is awaited") { $0.requests[SerialKey(1)]?.slots[0].state = .data(0) })
    #expect(found("hold the merge") { $0.requests[SerialKey(1)]?.slots[2].state = .holds(1) })
    #expect(found("two gave answer 1") { $0.requests[SerialKey(1)]?.slots[2].state = .data(1) })
    #expect(found("repairing in round 2") { $0.requests[SerialKey(1)]?.merged = nil })
  }

  @Test func ofBatches() {
    var core = BatchCore(timeout: .seconds(2))
    var directives: [BatchCore.Directive] = []
    core.start(1, holders: [hosts[0], hosts[1]], now: start, into: &directives)
    func found(_ words: String, _ corrupt: (inout BatchCore) -> Void) -> Bool {
      corrupted(core, corrupt)?.contains(words) ?? false
    }
    #expect(corrupted(core) { _ in } == nil)
    #expect(found("lost count") { $0.batches[1]?.received = 1 })
    #expect(found("waits for others") { $0.batches[1]?.waiting[0] = hosts[2] })
    #expect(found("too soon") { $0.batches[1]?.isWriting = true })
    #expect(found("no deadline") { $0.deadlines = DeadlineQueue() })
  }

  @Test func ofDeadlines() {
    var queue = DeadlineQueue()
    queue.add(1, at: start + .seconds(2))
    queue.add(2, at: start + .seconds(1))
    #expect(throws: BrokenInvariant.self) { try queue.checkInvariants(of: []) }
    _ = queue.popDue(start + .seconds(2))
    queue.entries.removeLast()
    #expect(throws: BrokenInvariant.self) { try queue.checkInvariants(of: []) }
  }
}
