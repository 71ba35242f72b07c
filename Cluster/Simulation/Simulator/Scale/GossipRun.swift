// Gossip alone among thousands of members: one `GossipCore` each, and their messages in virtual time.

import Base
import Gossip
import Peers
import Ring

public final class GossipRun {
  private static let tickNanoseconds = GossipCore.Configuration().intervalMilliseconds * 1_000_000

  private let simulation: Simulation
  private let members: [Member]
  private let indices: [String: Int]
  private var cores: [GossipCore]
  /// Sent and received, by member.
  private var bytes: [Int]
  /// Members that neither send nor receive. Their connections do not break, which is the slow case.
  private var silent: Set<Int> = []
  private var cuts: Set<[Int]> = []
  /// How often a member has declared another down, and how often up again.
  public private(set) var deaths = 0
  public private(set) var revivals = 0

  /// All members start out knowing each other.
  public init(members count: Int, seed: UInt64) {
    simulation = Simulation(seed: seed)
    members = SyntheticRing.members(count: count, seed: seed)
    indices = Dictionary(uniqueKeysWithValues: members.enumerated().map { ($1.address, $0) })
    bytes = members.map { _ in 0 }
    let states = members.map { NodeState(member: $0, generation: 1) }
    cores = states.map { local in
      var core = GossipCore(local: local, seeds: [])
      var ignored: [GossipCore.Directive] = []
      for state in states {
        core.received([state], from: state.member.hostID, now: Instant(nanoseconds: 0), into: &ignored)
        ignored.removeAll(keepingCapacity: true)
      }
      return core
    }
    for index in members.indices { tick(index, after: Int64(simulation.random.below(Int(Self.tickNanoseconds)))) }
  }

  /// Runs for a while.
  /// - Returns: the busiest member's bytes a second, sent and received.
  @discardableResult
  public func run(seconds: Int) -> Int {
    bytes = members.map { _ in 0 }
    simulation.run(until: simulation.now + Int64(seconds) * 1_000_000_000)
    return (bytes.max() ?? 0) / seconds
  }

  /// Makes more members silent.
  /// - Returns: the seconds until all others have declared them down; nil after two minutes.
  public func silence(_ count: Int) -> Double? {
    silent.formUnion(members.indices.filter { !silent.contains($0) }.prefix(count))
    return secondsUntilAllAgree()
  }

  /// Ends all silence and cuts.
  /// - Returns: the seconds until every member believes all others up; nil after two minutes.
  public func heal() -> Double? {
    silent = []
    cuts = []
    return secondsUntilAllAgree()
  }

  /// Drops all messages between two members.
  public func cut(_ first: Int, _ second: Int) { cuts.formUnion([[first, second], [second, first]]) }

  public func isAlive(_ member: Int, for observer: Int) -> Bool { cores[observer].isAlive(members[member].hostID) }

  private func secondsUntilAllAgree() -> Double? {
    let began = simulation.now
    var observers = members.indices.filter { !silent.contains($0) }
    let subjects = silent.sorted() + observers
    for _ in 0..<1_200 {
      simulation.run(until: simulation.now + 100_000_000)
      observers.removeAll { observer in subjects.allSatisfy { isAlive($0, for: observer) != silent.contains($0) } }
      if observers.isEmpty { return Double(simulation.now - began) / 1e9 }
    }
    return nil
  }

  private func tick(_ index: Int, after delay: Int64) {
    simulation.schedule(after: delay) { [unowned self] in
      let random = simulation.random.next()
      step(index) { $0.tick(now: $1, random: random, into: &$2) }
      tick(index, after: Self.tickNanoseconds)
    }
  }

  private func step(_ index: Int, _ event: (inout GossipCore, Instant, inout [GossipCore.Directive]) -> Void) {
    guard !silent.contains(index) else { return }
    var directives: [GossipCore.Directive] = []
    event(&cores[index], Instant(nanoseconds: simulation.now), &directives)
    for directive in directives {
      switch directive {
      case .send(let address, _, let message): send(message, from: index, to: address)
      case .becameDead: deaths += 1
      case .becameAlive: revivals += 1
      case .memberChanged, .heardOf, .schemaEpoch: break
      }
    }
  }

  private func send(_ message: NodeStates, from sender: Int, to address: String) {
    guard let receiver = indices[address] else { return }
    let size = MessageHeader.bytes + message.encoded.count
    bytes[sender] += size
    guard cuts.isEmpty || !cuts.contains([sender, receiver]) else { return }
    let isNear = members[sender].datacenter == members[receiver].datacenter
    simulation.schedule(after: isNear ? 500_000 : 70_000_000) { [unowned self] in
      bytes[receiver] += size
      step(receiver) { [hostID = members[sender].hostID] in $0.received(message, from: hostID, now: $1, into: &$2) }
    }
  }
}
