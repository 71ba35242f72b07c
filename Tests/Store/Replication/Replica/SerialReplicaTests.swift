// What a replica has said about one partition, on a store over a simulated disk.

import Base
import Data
import Peers
import Storage
import TestWorld
import Testing
import World

@testable import Paxos
@testable import Replica

private final class SerialBed {
  let bench: ReplicaBench
  lazy var replica = makeReplica(maxKnown: 10)
  var canDecide = true
  var hasComparedClocks = true
  var half: [PaxosPlace] = []
  var place: PaxosPlace { PaxosPlace(table: bench.table.id, incarnation: 5, key: PartitionKey(1)) }

  init(maxKnown: Int = 10, isPersonal: Bool = false) throws {
    bench = try ReplicaBench()
    if isPersonal { bench.replica = LocalReplica(store: bench.store, of: bench.table, isPersonal: true) }
    replica = makeReplica(maxKnown: maxKnown)
  }

  private func makeReplica(maxKnown: Int) -> SerialReplica {
    SerialReplica(
      store: bench.store, replica: bench.replica, clock: bench.clock, timers: bench.timers, maxKnown: maxKnown,
      finish: { [unowned self] in half.append($0) }, canDecide: { [unowned self] _ in canDecide },
      isStranded: { _ in false },
      agreedMicroseconds: { [unowned self] in hasComparedClocks ? bench.clock.wallMicroseconds : nil })
  }

  func reopen() throws {
    try bench.reopen()
    replica = makeReplica(maxKnown: 16_384)
    try replica.load()
  }

  func proposal(_ number: Int64, change: Partition? = nil, isFast: Bool = false) -> Proposal {
    let ballot = Self.ballot(number)
    return Proposal(
      ballot: ballot, origin: ballot, behind: nil, change: change ?? bench.mutation(1).partition,
      fastQuorum: isFast ? [UUID(high: 1, low: 1)] : [])
  }

  /// For another partition.
  func request(_ key: UInt8, _ number: Int64) -> AcceptRequest {
    let place = PaxosPlace(table: bench.table.id, incarnation: 5, key: PartitionKey(key))
    return AcceptRequest(place: place, proposal: proposal(number, change: bench.mutation(key).partition), last: nil)
  }

  static func ballot(_ number: Int64) -> Ballot { Ballot(microseconds: 1000 * number, node: UUID(high: 1, low: 1)) }

  func prepare(_ number: Int64?) -> Promise? {
    let command = ReadCommand(
      table: place.table, incarnation: place.incarnation, scope: .partition(place.key), nowInSeconds: 0)
    return answer { replica.prepare(PrepareRequest(ballot: number.map(Self.ballot), command: command), completion: $0) }
  }

  func accept(_ proposal: Proposal, behind last: Proposal? = nil) -> Acceptance? {
    answer { replica.accept(AcceptRequest(place: place, proposal: proposal, last: last), completion: $0) }
  }

  /// Whether it says that this decision has not come to it.
  func misses(_ key: UInt8, _ number: Int64) -> Bool? {
    let place = PaxosPlace(table: bench.table.id, incarnation: 5, key: PartitionKey(key))
    let question = DecidedBallots([(place, Self.ballot(number))])
    return answer { replica.findMissed(among: question, completion: $0) }.map { !$0.ballots.isEmpty }
  }

  func pass(_ duration: Duration) {
    bench.clock.advance(duration)
    while bench.timers.runDue() {}
  }

  /// Returns as soon as it is said: the disk must have it then.
  private func answer<Answer>(_ ask: (@escaping (Result<Answer, PeerFailure>) -> Void) -> Void) -> Answer? {
    var answer: Result<Answer, PeerFailure>?
    ask { answer = $0 }
    if answer == nil { bench.store.endTick() }
    for _ in 0..<100 where answer == nil {
      bench.clock.advance(.milliseconds(1))
      while bench.timers.runDue() {}
    }
    return try? answer?.get()
  }
}

@Suite struct SerialReplicaTests {
  @Test func nothingIsPromisedByAClockThatWasNotCompared() throws {
    let bench = try SerialBed()
    bench.hasComparedClocks = false
    #expect(bench.prepare(9) == nil)
    bench.hasComparedClocks = true
    #expect(bench.prepare(1)?.isPromised == true)
  }

  @Test(arguments: [true, false]) func anErasureLeavesNoValueInTheLastProposal(isDecided: Bool) throws {
    let bed = try SerialBed(isPersonal: true)
    #expect(bed.accept(bed.proposal(1))?.isAccepted == true)
    if isDecided { bed.replica.learn(bed.place, SerialBed.ballot(1)) }
    var erasure = bed.bench.mutation(1)
    erasure.partition.entries = [.partitionDeletion(Deletion(timestampMicroseconds: 2, localDeletionSeconds: 1000))]
    try bed.bench.replica.apply(erasure) { _ in }
    bed.bench.store.endTick()
    let stored = try bed.replica.records.read(AcceptorRecords.key(bed.place))
    let proposal = isDecided ? stored?.decided : stored?.accepted
    #expect(proposal == bed.proposal(1, change: erasure.partition))
  }

  @Test func aPromiseOutlivesThePower() throws {
    let bed = try SerialBed()
    #expect(bed.prepare(5)?.isPromised == true)
    bed.bench.disk.losePower()
    try bed.reopen()
    #expect(bed.accept(bed.proposal(4)) == Acceptance(isAccepted: false, promised: SerialBed.ballot(5)))
    #expect(bed.prepare(4)?.isPromised == false)
    #expect(bed.half.isEmpty)
  }

  @Test func whatIsHalfDoneIsFoundAgainAndEndsWithItsDecision() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.bench.disk.losePower()
    try bed.reopen()
    #expect(bed.prepare(nil)?.state.accepted == bed.proposal(5))
    bed.replica.lookAfter()
    #expect(bed.half.isEmpty, "whoever proposed it has time")
    bed.bench.clock.advance(.seconds(2))
    bed.replica.lookAfter()
    #expect(bed.half == [bed.place])
    bed.replica.learn(Decision(place: bed.place, proposal: bed.proposal(5))) { _ in }
    bed.bench.store.endTick()
    #expect(bed.replica.openCount == 0)
    #expect(try bed.bench.read(1) == 1)
    try bed.reopen()
    #expect(bed.replica.openCount == 0)
  }

  /// Its client may have been told already.
  @Test func aReadWaitsForWhatIsBeingDecided() throws {
    let bed = try SerialBed()
    let commands = [ReadCommand.Scope.partition(bed.place.key), .range(.all, after: nil)].map {
      ReadCommand(table: bed.place.table, incarnation: bed.place.incarnation, scope: $0, nowInSeconds: 0)
    }
    var (reads, failed) = (0, 0)
    let isHeld = { commands.map { bed.replica.hold($0) { if $0 { reads += 1 } else { failed += 1 } } } }
    #expect(isHeld() == [false, false])
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    #expect(isHeld() == [true, true] && reads == 0)
    bed.replica.learn(bed.place, SerialBed.ballot(4))
    #expect(reads == 0)
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    #expect(reads == 0, "its rows are not written")
    bed.bench.store.endTick()
    #expect(reads == 2)
    #expect(isHeld() == [false, false])
    // Where nobody decides, others are asked to; and where nobody can, reads go on without.
    #expect(bed.accept(bed.proposal(6))?.isAccepted == true)
    #expect(isHeld() == [true, true])
    bed.pass(.milliseconds(100))
    #expect(bed.half == [bed.place] && reads == 2)
    bed.pass(.seconds(10))
    #expect(reads == 2 && failed == 2)
    #expect(isHeld() == [true, true])
    bed.canDecide = false
    bed.pass(.milliseconds(100))
    #expect(reads == 4)
    #expect(isHeld() == [false, false])
  }

  @Test(arguments: [false, true])
  func aMajorityReadWaitsAlthoughThisReplicaSeesNoQuorum(seesOneAtFirst: Bool) throws {
    let bed = try SerialBed()
    var command = ReadCommand(
      table: bed.place.table, incarnation: bed.place.incarnation, scope: .partition(bed.place.key), nowInSeconds: 0)
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.canDecide = seesOneAtFirst
    var finished: [String] = []
    if !bed.replica.hold(command, { finished.append("one \($0)") }) { finished.append("one true") }
    command.isMajorityRead = true
    #expect(bed.replica.hold(command) { finished.append("quorum \($0)") })
    bed.canDecide = false
    bed.pass(.seconds(1))
    #expect(finished == ["one true"])
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    bed.bench.store.endTick()
    #expect(finished == ["one true", "quorum true"])
  }

  /// Its client was told, and the rows are in the tick's batch.
  @Test func aReadWaitsForRowsThatAreBeingWritten() throws {
    let bed = try SerialBed()
    let command = ReadCommand(
      table: bed.place.table, incarnation: bed.place.incarnation, scope: .partition(bed.place.key), nowInSeconds: 0)
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    bed.canDecide = false
    var found: [Int] = []
    #expect(bed.replica.holdsReads)
    #expect(bed.replica.hold(command) { _ in found.append((try? bed.bench.read(1)) ?? -1) })
    #expect(found.isEmpty)
    bed.bench.store.endTick()
    #expect(found == [1] && !bed.replica.holdsReads)
  }

  @Test(arguments: [(Int64(4_999), 0), (5_000, 1)])
  func aDecisionBelowThePurgeLimitWritesNoRows(milliseconds: Int64, rows: Int) throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(milliseconds))?.isAccepted == true)
    try bed.bench.store.changeMarks(of: 5) { $0.update(.all) { $0.purgeBefore = 5 } }
    bed.replica.learn(Decision(place: bed.place, proposal: bed.proposal(milliseconds))) { _ in }
    bed.bench.store.endTick()
    #expect(try bed.bench.read(1) == rows)
    #expect(bed.replica.openCount == 0)
  }

  @Test func aBallotBelowTheWriteLimitIsNotAccepted() throws {
    let bed = try SerialBed()
    try bed.bench.store.changeMarks(of: 5) { $0.update(.all) { $0.writesFrom = 5 } }
    var answers: [Result<Acceptance, PeerFailure>] = []
    bed.replica.accept(bed.request(1, 4_999)) { answers.append($0) }
    bed.bench.store.endTick()
    #expect(answers == [.failure(.expired)] && bed.replica.openCount == 0)
    #expect(bed.accept(bed.proposal(5_000))?.isAccepted == true)
  }

  @Test func aDecisionMayOvertakeItsProposal() throws {
    let bed = try SerialBed()
    bed.replica.learn(Decision(place: bed.place, proposal: bed.proposal(5))) { _ in }
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    #expect(bed.prepare(nil)?.state.accepted == nil)
    #expect(bed.replica.openCount == 0)
  }

  /// It would keep all others from being promised, for as long.
  @Test func aBallotOfTheFarFutureIsRefused() throws {
    let bed = try SerialBed()
    let far = (bed.bench.clock.wallMicroseconds + Ballot.maxAheadMicroseconds) / 1000 + 1
    #expect(bed.prepare(far) == nil)
    #expect(bed.accept(bed.proposal(far)) == nil)
    var isLearnt: Bool?
    bed.replica.learn(Decision(place: bed.place, proposal: bed.proposal(far))) { isLearnt = (try? $0.get()) != nil }
    #expect(isLearnt == false)
    #expect(bed.prepare(5)?.state.promised == SerialBed.ballot(5))
  }

  @Test func whatBelongsToAnotherPartitionIsNotRead() throws {
    let bed = try SerialBed()
    let other = PaxosPlace(table: bed.place.table, incarnation: 5, key: PartitionKey(2))
    for isDecision in [false, true] {
      let bytes =
        isDecision
        ? Decision(place: other, proposal: bed.proposal(5)).encoded
        : AcceptRequest(place: other, proposal: bed.proposal(5), last: nil).encoded
      #expect(throws: DecodeError.self) {
        try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
          if isDecision { _ = try Decision(from: &reader) } else { _ = try AcceptRequest(from: &reader) }
        }
      }
    }
  }

  /// What was said of a table's partitions goes with it.
  @Test func nothingIsLeftOfATableThatIsGone() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    #expect(try !bed.bench.store.scanLocal(prefix: Array("paxos/".utf8), limit: 10).isEmpty)
    bed.replica.drop(incarnation: bed.place.incarnation)
    bed.replica.lookAfter()
    bed.bench.store.endTick()
    bed.replica.lookAfter()
    bed.bench.store.endTick()
    #expect(try bed.bench.store.scanLocal(prefix: Array("paxos/".utf8), limit: 10).isEmpty)
    // Nor where the node ended before it was done.
    #expect(bed.accept(bed.proposal(6))?.isAccepted == true)
    bed.bench.disk.losePower()
    try bed.reopen()
    try bed.replica.dropUnknown(except: [bed.place.incarnation + 1])
    bed.replica.lookAfter()
    bed.bench.store.endTick()
    #expect(try bed.bench.store.scanLocal(prefix: Array("paxos/".utf8), limit: 10).isEmpty)
  }

  /// Others would bring it to its end, and store it.
  @Test func whatCannotBeReadBackIsNotAccepted() throws {
    let bed = try SerialBed()
    var damaged = bed.bench.mutation(1).partition
    damaged.entries[0].value.removeLast()
    #expect(bed.accept(bed.proposal(5, change: damaged)) == nil)
    #expect(bed.prepare(nil)?.state == Acceptor())
    #expect(bed.replica.openCount == 0)
  }

  /// Some that were accepted together may be half done: the others are decided in the next life, too.
  @Test func aDecisionOutlivesThePowerWithoutARecordOfItsOwn() throws {
    let bed = try SerialBed()
    let others = (2...4).map { bed.request(UInt8($0), 5) }
    for request in others { bed.replica.accept(request) { _ in } }
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    for request in others.dropLast() { bed.replica.learn(request.place, request.proposal.ballot) }
    bed.pass(.seconds(1))
    bed.bench.store.endTick()
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    bed.replica.learn(others[2].place, SerialBed.ballot(5))
    bed.bench.store.endTick()
    // The log is synced a while after it was asked for.
    for _ in 0..<2 { bed.pass(.seconds(1)) }
    bed.bench.disk.losePower()
    try bed.reopen()
    #expect(bed.replica.openCount == 0)
    let state = try #require(bed.prepare(nil)?.state)
    #expect(state.accepted == nil && state.decided == bed.proposal(5))
    #expect(try (1...4).allSatisfy { try bed.bench.read(UInt8($0)) == 1 })
  }

  /// There is no room for all in memory, and the disk does not have them yet.
  @Test func whatIsAcceptedIsNotForgottenBeforeItIsStored() throws {
    let bed = try SerialBed(maxKnown: 1)
    var answers: [Bool] = []
    for (key, ballot) in [(2, 9), (3, 9), (2, 8), (3, 8)] {
      bed.replica.accept(bed.request(UInt8(key), Int64(ballot))) { answer in
        if let isAccepted = try? answer.get().isAccepted { answers.append(isAccepted) }
      }
    }
    #expect(answers == [false, false], "the others wait for the disk")
    #expect(bed.replica.openCount == 2)
  }

  /// Its proposer goes by the rows as they were.
  @Test func aPlainWriteIsNoticedWhereverThePartitionIsRemembered() throws {
    for maxKnown in [10, 1] {
      let bed = try SerialBed(maxKnown: maxKnown)
      #expect(bed.prepare(5)?.isPromised == true)
      #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
      #expect(bed.accept(bed.proposal(6, isFast: true), behind: bed.proposal(5))?.isAccepted == true)
      bed.replica.accept(bed.request(2, 5)) { _ in }
      bed.bench.apply(bed.bench.mutation(1)) { _ in }
      #expect(bed.accept(bed.proposal(7, isFast: true), behind: bed.proposal(6))?.isAccepted == false)
    }
  }

  /// What was said before stands.
  @Test func whatCouldNotBeStoredWasNeverSaid() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.bench.disk.failAppends(1)
    #expect(bed.accept(bed.proposal(6)) == nil)
    bed.pass(.seconds(5))
    #expect(bed.prepare(nil)?.state.accepted == bed.proposal(5))
    #expect(bed.replica.openCount == 1)
  }

  /// Others would take its rows for those that the decision has left.
  @Test func aDecisionWhoseRowsCouldNotBeStoredIsHalfDoneAgain() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.bench.disk.failAppends(1)
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    bed.bench.store.endTick()
    bed.pass(.seconds(5))
    #expect(try bed.bench.read(1) == 0)
    #expect(bed.prepare(nil)?.state.accepted == bed.proposal(5))
    #expect(bed.replica.openCount == 1)
  }

  /// One promise stands for all that are forgotten.
  @Test func whatIsForgottenStaysPromised() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    bed.replica.forget(bed.place, promised: SerialBed.ballot(5))
    #expect(bed.prepare(nil)?.state.accepted == bed.proposal(5), "it is half done")
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    bed.bench.store.endTick()
    bed.replica.forget(bed.place, promised: SerialBed.ballot(4))
    #expect(bed.prepare(nil)?.state.decided == bed.proposal(5), "it has promised more since")
    bed.replica.forget(bed.place, promised: SerialBed.ballot(5))
    bed.bench.store.endTick()
    #expect(bed.prepare(nil)?.state == Acceptor())
    #expect(try bed.replica.records(after: nil, limit: 10).isEmpty)
    for _ in 0..<2 { bed.pass(.seconds(1)) }
    bed.bench.disk.losePower()
    try bed.reopen()
    for key in [1, 2] as [UInt8] {
      var isAccepted: Bool?
      bed.replica.accept(bed.request(key, 4)) { isAccepted = try? $0.get().isAccepted }
      #expect(isAccepted == false)
    }
    #expect(bed.accept(bed.proposal(6))?.isAccepted == true)
  }

  /// An older proposal may lie with whoever has: others must not forget what would refute it.
  @Test func whoHasMissedADecisionSaysSo() throws {
    let bed = try SerialBed()
    #expect(bed.accept(bed.proposal(5))?.isAccepted == true)
    #expect(bed.misses(1, 5) == true)
    #expect(bed.misses(1, 9) == true)
    bed.replica.learn(bed.place, SerialBed.ballot(5))
    #expect(bed.misses(1, 5) == false)
    #expect(bed.misses(1, 6) == true)
    #expect(bed.misses(2, 8) == false, "it has heard of nothing")
    #expect(bed.accept(bed.proposal(7))?.isAccepted == false, "and will take nothing that old")
    #expect(bed.accept(bed.proposal(9))?.isAccepted == true)
  }
}
