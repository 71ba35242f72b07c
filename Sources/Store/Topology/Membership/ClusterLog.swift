// The metadata log at one node: the shell around Raft's core, which writes what the core wants kept, carries its
// messages and hands on what is decided. A node gets the log when it is made a voter, and keeps it from then on.
//
// A node whose records of it were damaged has forgotten what it voted for and what it said it had. It is taught the log
// as a new voter is, and neither votes nor stands until it has all that its leader has.

import Base
import Metadata
import Peers
import Raft
import Ring
import Storage
import World

/// Loop-bound.
final class ClusterLog {
  private struct Message: ByteCodable {
    var log: UUID
    var body: RaftMessage

    init(log: UUID, _ body: RaftMessage) {
      self.log = log
      self.body = body
    }

    func encode(to writer: inout ByteWriter) {
      writer.uuid(log)
      body.encode(to: &writer)
    }

    init(from reader: inout ByteReader) throws(DecodeError) {
      log = try reader.uuid()
      body = try RaftMessage(from: &reader)
    }
  }

  /// The core's sense of time.
  private static let tickInterval = Duration.milliseconds(100)

  /// By then a leader that this node has helped to depose knows it, and one that it has voted for leads or does not.
  private static let silence = Duration.seconds(3)

  private let store: Store
  private let metadata: Metadata
  private let world: World
  private let log: Logger
  private let messages: Notice<Message>
  private var records: LogRecords?
  private(set) var core: RaftCore?
  /// What the core wants done, behind what is being written.
  private var queue: [RaftCore.Directive] = []
  /// Index of the last entry that was handed on.
  private var applied: UInt64 = 0
  private var isWriting = false
  private var isPerforming = false
  private var timer: RepeatingTimer?
  /// Since when, in this life, it has no vote.
  private var lostSince: Instant?
  /// Set by `start`.
  private weak var orderer: ChangeOrderer?

  init(store: Store, metadata: Metadata, peers: Peers, world: World, log: Logger) {
    self.store = store
    self.metadata = metadata
    self.world = world
    self.log = log
    messages = Notice(.log, peers)
    messages.receive { [unowned self] in received($0, from: $1) }
  }

  /// Whether this node has the log.
  var isHere: Bool { core != nil }

  /// Empty until this node has the log.
  var voters: Set<UUID> { core?.voters ?? [] }

  var isLeader: Bool { core?.isLeader ?? false }

  /// Whether all that the log has was handed on.
  var isSettled: Bool { core.map { applied == $0.log.lastIndex } ?? false }

  /// Whether what it had was damaged, and it has not been taught all again.
  var isLost: Bool { lostSince != nil }

  /// - Parameter orderer: gets each snapshot, and each committed command once and in order.
  func start(applyingTo orderer: ChangeOrderer) {
    self.orderer = orderer
    // What cannot be read is damaged.
    if (try? LogRecords.areLost(in: store)) ?? store.quarantine.hasGaps { lostSince = world.clock.now }
    open()
    timer = world.timers.every(Self.tickInterval) { [unowned self] in
      if core == nil, records != nil { open() }
      if isLost { return }
      step { $0.tick(now: world.clock.now, random: world.entropy.next(), into: &$1) }
    }
  }

  func stop() {
    timer?.stop()
    timer = nil
    // Whoever votes and is up to date may lead at once, rather than when this node is missed.
    let others = core?.voters.subtracting([metadata.snapshot.localHostID]).sorted() ?? []
    guard let heir = others.first(where: metadata.isAlive) else { return }
    step { $0.handOver(to: heir, now: world.clock.now, into: &$1) }
  }

  /// Begins with what is on disk.
  private func open() {
    do throws(StorageFailure) {
      guard let (records, log) = try LogRecords.load(store), goesOn(records.head.log) else {
        // What this node was given of a log never came to the disk: it can be given it again.
        records = nil
        return
      }
      begin(records, log)
    } catch {
      log.error("the metadata log cannot be read", ["failure": "\(error)"])
    }
  }

  private func begin(_ records: LogRecords, _ log: RaftLog) {
    self.records = records
    let head = records.head
    core = RaftCore(
      id: metadata.snapshot.localHostID, term: head.term, vote: head.vote, log: log, decided: head.decided,
      now: world.clock.now)
    step { $0.start(into: &$1) }
  }

  /// Makes a log, which begins when most of these voters want it: those who have another do not.
  func found(_ id: UUID, voters: Set<UUID>, state: [UInt8]) {
    regain()
    create(id, .begun(voters: voters, state: state))
  }

  /// - Returns: whether its records were damaged.
  func forgetIfDamaged() throws(StorageFailure) -> Bool {
    guard LogRecords.areDamaged(in: store) else { return false }
    (records, core, queue, lostSince) = (nil, nil, [], world.clock.now)
    try LogRecords.lose(in: store)
    sometimes("metadata log damaged")
    return true
  }

  /// It has the log again, or had none.
  func regain() { if isLost, (try? LogRecords.regain(in: store)) != nil { lostSince = nil } }

  /// False for a log that was lost with most of who kept it, as far as this node knows.
  private func goesOn(_ log: UUID) -> Bool { log == metadata.snapshot.topology.log ?? log }

  /// Leaves a log that does not go on.
  /// - Returns: whether it had one.
  func leaveLost() -> Bool {
    guard let records, !goesOn(records.head.log) else { return false }
    self.records = nil
    core = nil
    queue = []
    return true
  }

  private func create(_ id: UUID, _ begun: RaftLog) {
    do throws(StorageFailure) {
      begin(try LogRecords(id, begun.snapshot, store: store), begun)
    } catch {
      log.error("the metadata log cannot be stored", ["failure": "\(error)"])
    }
  }

  // MARK: Events

  /// - Returns: false where this node does not lead.
  func propose(_ command: [UInt8]) -> Bool {
    step { $0.propose(command, now: world.clock.now, into: &$1) != nil } ?? false
  }

  func change(voters: Set<UUID>) {
    if step({ $0.change(voters: voters, now: world.clock.now, into: &$1) }) ?? false {
      log.info(
        "changing the voters of the metadata log", ["hosts": voters.sorted().map(\.description).joined(separator: " ")])
    }
  }

  /// Forgets the command that is being applied and all before it; what is decided behind them is not in the state yet.
  func compact(state: [UInt8]) { step { $0.compact(through: applied, state: state, into: &$1) } }

  private func received(_ message: Message, from host: UUID) {
    if let lostSince {
      guard world.clock.now >= lostSince + Self.silence, !LogRecords.areDamaged(in: store) else { return }
      switch message.body.body {
      case .append(let index, let term, let entries, _):
        let hasAll = entries.isEmpty && (index, term) == (core?.log.lastIndex, core?.log.lastTerm)
        if hasAll, message.log == records?.head.log, message.body.term == core?.term, !isWriting { regain() }
      case .install: break
      default: return
      }
    }
    if message.log != records?.head.log {
      guard takes(message) else { return }
      create(message.log, .unknown)
    }
    step { $0.received(message.body, from: host, now: world.clock.now, into: &$1) }
  }

  /// Whether this node leaves what it has of a log for another one, which it is to vote in or taught.
  private func takes(_ message: Message) -> Bool {
    guard goesOn(message.log) else { return false }
    if core == nil, records != nil { return false }
    let lastIndex = core?.log.lastIndex ?? 0
    return switch message.body.body {
    case .askVote: lastIndex == 0
    // It has a leader, and what this node has begun never had one.
    case .append, .install: lastIndex <= 1
    default: false
    }
  }

  @discardableResult
  private func step<Result>(_ event: (inout RaftCore, inout [RaftCore.Directive]) -> Result) -> Result? {
    // Taken out, since a copy would copy the log when it changes.
    guard var core = core.take() else { return nil }
    var directives: [RaftCore.Directive] = []
    let result = event(&core, &directives)
    self.core = core
    queue += directives
    perform()
    return result
  }

  // MARK: Directives

  private func perform() {
    guard !isPerforming else { return }
    isPerforming = true
    defer { isPerforming = false }
    while !isWriting, !queue.isEmpty {
      switch queue.removeFirst() {
      case .keep(let record): keep(record)
      case .send(let message, let host): send(message, to: host)
      case .restore(let snapshot):
        applied = snapshot.index
        orderer?.restore(snapshot.state)
      case .apply(let first, let entries): apply(entries, from: first)
      }
    }
  }

  private func send(_ message: RaftMessage, to host: UUID) {
    if host == metadata.snapshot.localHostID {
      step { $0.received(message, from: host, now: world.clock.now, into: &$1) }
    } else if let member = metadata.snapshot.member(host), let log = records?.head.log {
      messages.send(Message(log: log, message), to: Endpoint(member.address, member.internodePort))
    }
  }

  private func apply(_ entries: [RaftEntry], from first: UInt64) {
    for (offset, entry) in entries.enumerated() {
      applied = first + UInt64(offset)
      if case .command(let command) = entry.content { orderer?.decided(command) }
    }
    // A node that cannot note it hears it from the others.
    try? records?.note(decided: first + UInt64(entries.count) - 1)
  }

  /// Writes a record and all that wait behind it, so that many changes cost one sync; goes on when they are on disk.
  private func keep(_ first: RaftCore.Record) {
    do throws(StorageFailure) {
      try records?.write(first)
      // Sooner than it has to be is never too soon.
      var rest: [RaftCore.Directive] = []
      for directive in queue {
        if case .keep(let next) = directive { try records?.write(next) } else { rest.append(directive) }
      }
      queue = rest
    } catch { return lose(error) }
    isWriting = true
    store.afterSync { [weak self] failure in
      guard let self else { return }
      isWriting = false
      if let failure { lose(failure) } else { perform() }
    }
  }

  /// What the core takes for kept is not: it begins anew with what the disk has, as after a loss of power.
  private func lose(_ failure: StorageFailure) {
    log.error("the metadata log cannot be written", ["failure": "\(failure)"])
    queue = []
    core = nil
  }
}
