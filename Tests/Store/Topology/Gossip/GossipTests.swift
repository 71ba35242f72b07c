import Base
import Ring
import TestWorld
import Testing

@testable import Gossip

@Suite struct GossipCoreTests {
  func state(_ number: UInt64) -> NodeState {
    let id = UUID(high: 0, low: number)
    return NodeState(
      member: Member(hostID: id, address: "127.0.0.\(number)", datacenter: "dc1", rack: "r1", tokens: [Int64(number)]),
      generation: 1)
  }

  func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

  @Test func aStrangerOfWhomOthersTellIsAMemberWhenItSpeaks() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    let id = state(2).member.hostID
    core.received([state(2)], from: state(3).member.hostID, now: at(0), into: &directives)
    #expect(directives == [.heardOf(state(2).member), .schemaEpoch(0, hostID: id)])
    #expect(!core.hasSpoken(id))
    var next = state(2)
    next.version = 1
    directives = []
    core.received([next], from: id, now: at(1), into: &directives)
    #expect(core.hasSpoken(id))
    #expect(directives.prefix(2) == [.memberChanged(state(2).member), .becameAlive(hostID: id)])
  }

  @Test func itFindsWhatCannotBe() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    let id = state(2).member.hostID
    core.received([state(2)], from: id, now: at(0), into: &directives)
    func found(_ words: String, _ corrupt: (inout GossipCore) -> Void) -> Bool {
      corrupted(core, corrupt)?.contains(words) ?? false
    }
    #expect(corrupted(core) { _ in } == nil)
    #expect(found("its own peer") { $0.peers[state(1).member.hostID] = $0.peers[id] })
    #expect(found("under the name") { $0.peers[id]?.state = state(3) })
    #expect(found("alive, and not") { $0.peers[id]?.state.isLeaving = true })
    #expect(found("heartbeats faster") { $0.peers[id]?.meanMilliseconds = 0 })
    #expect(found("members, over") { $0.configuration.maxMembers = 0 })
  }

  @Test func membersAreBounded() {
    var configuration = GossipCore.Configuration()
    configuration.maxMembers = 3
    var core = GossipCore(local: state(1), seeds: [], configuration: configuration)
    var directives: [GossipCore.Directive] = []
    for number in 2...9 as ClosedRange<UInt64> {
      core.received([state(number)], from: state(number).member.hostID, now: at(0), into: &directives)
    }
    #expect(core.states.count == 4)
    #expect(core.refusedStates == 5)
    // Who is only spoken of keeps nobody out.
    core.forget(state(2).member.hostID)
    core.received([state(10), state(11)], from: state(3).member.hostID, now: at(0), into: &directives)
    #expect(core.states.map(\.member) == [1, 3, 4, 10].map { state($0).member })
    core.received([state(12)], from: state(12).member.hostID, now: at(0), into: &directives)
    #expect(core.states.map(\.member) == [1, 3, 4, 12].map { state($0).member })
  }

  @Test func aSeedIsGossipedToBeforeItIsKnown() {
    var core = GossipCore(local: state(2), seeds: [("127.0.0.1", 7000), ("127.0.0.2", 7000)])
    var directives: [GossipCore.Directive] = []
    core.tick(now: at(0), random: 1, into: &directives)
    var ping = core.greeting
    ping.probe?.wantsReply = true
    #expect(directives == [.send(address: "127.0.0.1", port: 7000, ping)])
  }

  @Test func aNewNodeIsAMemberAndAlive() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    core.received([state(2)], from: state(2).member.hostID, now: at(0), into: &directives)
    let id = state(2).member.hostID
    #expect(
      directives == [
        .memberChanged(state(2).member), .becameAlive(hostID: id), .schemaEpoch(0, hostID: id),
      ])
  }

  @Test func silenceIsSuspectedAndAHeartbeatForgives() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    let other = state(2)
    core.received([other], from: other.member.hostID, now: at(0), into: &directives)
    core.tick(now: at(0), random: 1, into: &directives)
    for round in 1...8 as ClosedRange<Int64> { core.tick(now: at(round * 500), random: 1, into: &directives) }
    #expect(core.isAlive(other.member.hostID))
    for round in 9...10 as ClosedRange<Int64> { core.tick(now: at(round * 500), random: 1, into: &directives) }
    #expect(!core.isAlive(other.member.hostID))
    directives = []
    core.received([other], from: other.member.hostID, now: at(20_001), into: &directives)
    #expect(directives.contains(.becameAlive(hostID: other.member.hostID)))
  }

  /// It was frozen, or had too much to do: the others spoke, and it did not listen.
  @Test func whoWasHeldUpItselfBlamesNobody() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    let other = state(2)
    core.received([other], from: other.member.hostID, now: at(0), into: &directives)
    core.tick(now: at(500), random: 1, into: &directives)
    core.tick(now: at(30_000), random: 1, into: &directives)
    #expect(core.isAlive(other.member.hostID))
    for round in 1...10 as ClosedRange<Int64> { core.tick(now: at(30_000 + round * 500), random: 1, into: &directives) }
    #expect(!core.isAlive(other.member.hostID))
  }

  /// Else those that all nodes name would hear from all of them.
  @Test func aSeedThatIsThereIsLikeOthers() {
    let seeds = (2...4 as ClosedRange<UInt64>).map { (address: "127.0.0.\($0)", port: UInt16(7000)) }
    var core = GossipCore(local: state(1), seeds: seeds)
    var directives: [GossipCore.Directive] = []
    func targets() -> [String] {
      directives = []
      core.tick(now: at(0), random: 7, into: &directives)
      return directives.compactMap {
        if case .send(let address, _, _) = $0 { address } else { nil }
      }
    }
    #expect(targets() == seeds.map(\.address))
    for number in 2...40 as ClosedRange<UInt64> {
      core.received([state(number)], from: state(number).member.hostID, now: at(0), into: &directives)
    }
    #expect(targets().count == 2, "its two neighbours")
    // Those that are down are looked for: each as a member, and one at a time as a seed.
    for number in 2...3 as ClosedRange<UInt64> { core.connectionLost(state(number).member.hostID, into: &directives) }
    #expect(targets().count <= 5 && !Set(targets()).isDisjoint(with: ["127.0.0.2", "127.0.0.3"]))
  }

  /// Both have moved while neither ran: each hears of the other's new place from a third node.
  @Test func whoHasMovedIsSpokenToWhereItIsSaidToBe() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    core.restore(state(2).member, now: at(0))
    var moved = state(2)
    moved.member.address = "127.0.0.22"
    moved.version = 1
    core.received([moved], from: state(3).member.hostID, now: at(1), into: &directives)
    #expect(directives == [.send(address: "127.0.0.22", port: 7000, NodeStates([core.local]))])
    #expect(core.state(of: moved.member.hostID)?.member.address == "127.0.0.2")
    directives = []
    core.received([moved], from: moved.member.hostID, now: at(2), into: &directives)
    #expect(directives.prefix(2) == [.memberChanged(moved.member), .becameAlive(hostID: moved.member.hostID)])
    // It does not stop by what others say.
    moved.version = 2
    moved.isLeaving = true
    core.received([moved], from: state(3).member.hostID, now: at(3), into: &directives)
    #expect(core.isAlive(moved.member.hostID))
    moved.version = 3
    core.received([moved], from: moved.member.hostID, now: at(4), into: &directives)
    moved.version = 4
    core.received([moved], from: state(3).member.hostID, now: at(5), into: &directives)
    #expect(!core.isAlive(moved.member.hostID))
  }

  @Test func aBrokenConnectionIsBelievedAtOnce() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    core.received([state(2)], from: state(2).member.hostID, now: at(0), into: &directives)
    directives = []
    core.connectionLost(state(2).member.hostID, into: &directives)
    #expect(directives == [.becameDead(hostID: state(2).member.hostID)])
  }

  @Test func aLaterLifeOfOursIsOutlivedWhateverItsNumber() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    var own = state(1)
    own.generation = 7
    core.received([own], from: state(2).member.hostID, now: at(0), into: &directives)
    #expect(core.local.generation == 8)
    own.generation = .max
    core.received([own], from: state(2).member.hostID, now: at(1), into: &directives)
    #expect(core.local.generation == .max)
    #expect(directives.isEmpty)
  }

  @Test func aHigherEpochIsTold() {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    var other = state(2)
    core.received([other], from: other.member.hostID, now: at(0), into: &directives)
    other.version = 1
    other.schemaEpoch = 7
    directives = []
    core.received([other], from: other.member.hostID, now: at(1), into: &directives)
    #expect(directives == [.schemaEpoch(7, hostID: other.member.hostID)])
  }

  /// Node 1, which has heard nodes 2 to 9.
  func probingCore() -> GossipCore {
    var core = GossipCore(local: state(1), seeds: [])
    var directives: [GossipCore.Directive] = []
    for other in (2...9).map(state) { core.received([other], from: other.member.hostID, now: at(0), into: &directives) }
    core.tick(now: at(0), random: 1, into: &directives)
    return core
  }

  @Test(arguments: [true, false])
  func aSuspectIsDownOnlyIfItDoesNotAnswer(answers: Bool) {
    var core = probingCore()
    var directives: [GossipCore.Directive] = []
    let suspect = state(2).member.hostID
    let news = NodeStates([], probe: Probe(suspects: [suspect]))
    core.received(news, from: state(3).member.hostID, now: at(0), into: &directives)
    #expect(
      directives.contains {
        if case .send("127.0.0.2", _, let sent) = $0 { sent.probe?.wantsReply == true } else { false }
      })
    directives = []
    core.received(news, from: state(4).member.hostID, now: at(1), into: &directives)
    #expect(directives.isEmpty, "the news is passed on once")
    if answers { core.received(NodeStates([state(2)], probe: Probe()), from: suspect, now: at(2), into: &directives) }
    for round in 1...6 as ClosedRange<Int64> { core.tick(now: at(round * 500), random: 1, into: &directives) }
    #expect(core.isAlive(suspect) == answers)
  }

  @Test func onlyANodeItselfShowsThatItIsUp() {
    var core = probingCore()
    var directives: [GossipCore.Directive] = []
    var other = state(2)
    core.connectionLost(other.member.hostID, into: &directives)
    for version in [1, 2, Int64.max] {
      other.version = version
      core.received(NodeStates([other], probe: Probe()), from: state(3).member.hostID, now: at(1), into: &directives)
    }
    #expect(!core.isAlive(other.member.hostID))
    core.received(NodeStates([state(2)], probe: Probe()), from: other.member.hostID, now: at(2), into: &directives)
    #expect(core.isAlive(other.member.hostID))
  }

  @Test func aNodeWhoseClockWasSetBackIsToldOfItsLaterGeneration() throws {
    var core = probingCore()
    var earlier = state(2)
    earlier.generation = 0
    var restarted = GossipCore(local: earlier, seeds: [])
    var directives: [GossipCore.Directive] = []
    core.received(restarted.greeting, from: earlier.member.hostID, now: at(1), into: &directives)
    for case .send(_, _, let message) in directives {
      restarted.received(message, from: state(1).member.hostID, now: at(2), into: &directives)
    }
    #expect(restarted.local.generation == 2)
  }

  @Test func statesSurviveTheWire() throws {
    let id = state(2).member.hostID
    let probe = Probe(wantsReply: true, digest: 7, buckets: ViewDigest().buckets, down: [id], suspects: [id])
    #expect(codingProblem(of: probe) == nil)
    let message = NodeStates([state(1)], probe: probe)
    #expect(try message.encoded.withReader { reader throws(DecodeError) in try NodeStates(from: &reader) } == message)
    #expect(codingProblem(of: NodeStates([state(1), state(2)])) == nil)
  }
}
