// That changes of one partition have one order, whatever is lost and whoever gives up.

import Base
import Data
import Testing

@testable import Paxos

@Suite struct PaxosTests {
  private func read(_ bed: PaxosBed) -> Int? {
    let reader = PaxosClient(bed, 1_000, isRead: true)
    reader.start()
    while reader.outcome == nil, bed.deliver() {}
    return reader.rows.map { PaxosBed.value($0) }
  }

  @Test func aChangeTakesTwoRoundTripsAndAReadOne() {
    let bed = PaxosBed(replicas: 3, seed: 1)
    for number in 1...5 {
      let client = PaxosClient(bed, 1)
      client.start()
      while bed.deliver() {}
      #expect(client.roundTrips == 2)
      let reader = PaxosClient(bed, 2, isRead: true)
      reader.start()
      while bed.deliver() {}
      #expect(reader.roundTrips == 1 && reader.rows.map { PaxosBed.value($0) } == number)
    }
  }

  /// The others have purged the row and its tombstone. The new replica got the row with the last decision.
  @Test func aReadIgnoresTheRowsOfAReplicaThatIsStillFilling() {
    let bed = PaxosBed(replicas: 3, seed: 1)
    bed.isOrderly = true
    PaxosClient(bed, 1).start()
    while bed.deliver() {}
    #expect(read(bed) == 1)
    bed.filling = bed.hosts[0]
    for host in bed.hosts.dropFirst() { bed.replicas[host]?.rows = [] }
    #expect(read(bed) == 0)
  }

  /// Where a node has made the last decision, it needs no promise.
  @Test func aRepeatedChangeTakesOneRoundTrip() {
    let bed = PaxosBed(replicas: 3, seed: 1)
    bed.isOrderly = true
    var last: PaxosClient?
    for number in 1...5 {
      let client = PaxosClient(bed, 1, behind: last)
      client.start()
      while bed.deliver() {}
      #expect(client.roundTrips == (number == 1 ? 2 : 1))
      last = client
    }
    #expect(read(bed) == 5)
    // Another node's change, and one that nobody decides, are found.
    let other = PaxosClient(bed, 2)
    other.start()
    while bed.deliver() {}
    for isWritten in [false, true] {
      if isWritten { bed.write(100) {} }
      while bed.deliver() {}
      let client = PaxosClient(bed, 1, behind: last)
      client.start()
      while bed.deliver() {}
      #expect(client.roundTrips > 2)
      last = client
    }
    #expect(read(bed) == 8)
  }

  /// A change goes by all that was acknowledged before it began, also by what was written without being decided.
  @Test(arguments: 0..<60) func aChangeSeesWhatWasWrittenBefore(seed: UInt64) {
    let bed = PaxosBed(replicas: seed % 2 == 0 ? 3 : 5, seed: seed)
    bed.loses = [0, 30, 10][Int(seed / 2 % 3)]
    var (last, written) = (0, 0)
    var clients = (0..<2).map { PaxosClient(bed, $0) }
    var known = clients.map { _ in 0 }
    for client in clients { client.start() }
    var left = 60
    while left > 0, bed.deliver() {
      if bed.random.next() % 60 == 0 {
        last += 1
        bed.write(last) { [last] in written = max(written, last) }
      }
      for (number, client) in clients.enumerated() where client.outcome != nil {
        left -= 1
        if case .decided = client.outcome {
          #expect(client.seen >= known[number], "seed \(seed): it did not see what was there")
        }
        known[number] = written
        clients[number] = PaxosClient(bed, UInt64(number), behind: client)
        clients[number].start()
      }
    }
    #expect(left == 0)
  }

  /// Each adds one to what it finds: none may find what another has changed meanwhile.
  @Test(arguments: 0..<120) func noChangeIsLostOrMadeTwice(seed: UInt64) {
    let bed = PaxosBed(replicas: seed % 2 == 0 ? 3 : 5, seed: seed)
    bed.loses = [0, 30, 10, 4][Int(seed / 2 % 4)]
    var clients: [PaxosClient] = []
    var left = 40
    while left > 0 || clients.contains(where: { $0.outcome == nil }) {
      let active = clients.filter { $0.outcome == nil }
      if left > 0, active.count < 4, bed.random.next() % 8 == 0 {
        left -= 1
        // A node makes one change after the other.
        let busy = Set(active.map(\.node))
        let ended = clients.last { $0.outcome != nil && !busy.contains($0.node) }
        let before = bed.random.next() % 2 == 0 ? ended : nil
        clients.append(PaxosClient(bed, UInt64(clients.count), behind: before))
        clients[clients.count - 1].start()
      } else if let tired = active.first, bed.random.next() % 300 == 0 {
        tired.step { $0.expire(into: &$1) }
      } else if !bed.deliver(), left == 0 {
        break
      }
    }
    bed.loses = 0
    while bed.deliver() {}
    var made: [Int] = []
    var unknown = 0
    for client in clients {
      switch client.outcome {
      case .decided(let proposal, _):
        #expect(client.made[proposal.origin] != nil, "seed \(seed): a stranger's proposal")
        made.append(client.made[proposal.origin] ?? 0)
      case .unknown: unknown += 1
      case .late, .unavailable: break
      default: Issue.record("seed \(seed): \(String(describing: client.outcome))")
      }
    }
    let value = read(bed) ?? -1
    #expect(Set(made).count == made.count, "seed \(seed): two made the same of it")
    #expect((made.count...(made.count + unknown)).contains(value), "seed \(seed): \(made.count) of \(value)")
    #expect(read(bed) == value, "seed \(seed)")
  }

  /// However many were decided meanwhile, who was overtaken finds out what became of its own.
  @Test(arguments: 0..<20) func whoIsOvertakenKnowsThatItWas(seed: UInt64) {
    let bed = PaxosBed(replicas: 3, seed: seed)
    var clients = (0..<3).map { PaxosClient(bed, $0) }
    for client in clients { client.start() }
    var decided = 0
    while decided < 200, bed.deliver() {
      for (number, client) in clients.enumerated() {
        guard let outcome = client.outcome else { continue }
        guard case .decided = outcome else {
          Issue.record("seed \(seed): \(outcome)")
          return
        }
        decided += 1
        clients[number] = PaxosClient(bed, UInt64(number))
        clients[number].start()
      }
    }
    #expect(decided == 200)
  }

  /// What it would replace may stand.
  @Test func aProposalWithoutPromiseIsAcceptedBehindTheLastDecisionAlone() {
    let ballots = (1...3).map { Ballot(microseconds: $0 * 1000, node: UUID(high: 1, low: 2)) }
    let proposals = ballots.map {
      Proposal(
        ballot: $0, origin: $0, behind: nil, change: PaxosBed.partition(1, at: $0.microseconds),
        fastQuorum: $0 == ballots[2] ? [UUID(high: 1, low: 1)] : [])
    }
    var acceptor = Acceptor()
    var accepted = [acceptor.accept(proposals[0], behind: nil)]
    var other = acceptor
    accepted += [other.accept(proposals[1], behind: ballots[0]), other.accept(proposals[2], behind: ballots[0])]
    #expect(accepted == [true, true, false] && other.accepted == proposals[1])
    let isAccepted = acceptor.accept(proposals[2], behind: ballots[0])
    #expect(isAccepted)
  }

  @Test func whatIsKeptSurvives() throws {
    var acceptor = Acceptor()
    let node = UUID(high: 1, low: 2)
    let first = Proposal(
      ballot: Ballot(microseconds: 100, node: node), origin: Ballot(microseconds: 100, node: node), behind: nil,
      change: PaxosBed.partition(1, at: 5))
    let second = Proposal(
      ballot: Ballot(microseconds: 900, node: node), origin: Ballot(microseconds: 300, node: node), behind: first,
      change: PaxosBed.partition(2, at: 6))
    let done = [acceptor.promise(first.ballot), acceptor.accept(first, behind: nil), acceptor.learn(first)]
    // Too close for the writes of both.
    let isPromised = acceptor.promise(Ballot(microseconds: 120, node: node))
    let isAccepted = acceptor.accept(second, behind: nil)
    #expect(done == [true, true, true] && !isPromised && isAccepted)
    let again = try acceptor.encoded.withReader { (reader: inout ByteReader) throws(DecodeError) in
      try Acceptor(from: &reader)
    }
    #expect(again == acceptor && second.past == [first.origin])
  }
}
