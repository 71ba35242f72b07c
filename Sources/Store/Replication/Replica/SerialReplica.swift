// This node's word in the decisions about single partitions: `Paxos/Acceptor.swift` on the disk. A promise and an
// acceptance are synced before they are told, many in one sync; a decision's rows are written like any others.
//
// Whoever proposes something tells its client as soon as it stands, and the replicas then. A read that comes here in
// between waits for them: it may be that client's.

import Base
import Data
import Paxos
import Peers
import Storage
import World

/// Bound to the loop that owns the store.
public final class SerialReplica {
  /// Who proposed something has so long to bring it to its end.
  private static let patience = Duration.seconds(1)
  /// So long where a read waits for it.
  private static let readPatience = Duration.milliseconds(100)
  /// Whoever has asked has given up by then.
  private static let maxHold = Duration.seconds(10)
  private static let maxFinishedAtOnce = 32
  /// Longer keys and changes are read from the disk again.
  private static let maxKnownBytes = 2048

  struct Reader {
    /// It goes on waiting while this node sees no quorum.
    let needsOutcome: Bool
    /// Given whether it may read.
    let resume: (Bool) -> Void
  }

  /// One partition's.
  final class Entry {
    let place: PaxosPlace
    let key: [UInt8]
    var state: Acceptor
    /// Decisions alone have changed the rows since this was promised or accepted: its proposer knows them.
    var steady: Ballot?
    /// Since when something is accepted here that is not known to be decided, and which list names it.
    var openSince: Instant?
    var list: UInt64 = 0
    /// Nobody can bring it to its end before the ring has changed.
    var isKept = false
    /// The store's batch that has it.
    var ticket: UInt64 = 0
    /// Decisions whose rows are being written.
    var writing = 0
    /// Proposers' reads that wait for those.
    var proposers: [() -> Void] = []
    /// Clients' reads that wait for the decision.
    var readers: [Reader] = []
    /// Times that those were let go.
    var releases = 0

    init(_ place: PaxosPlace, _ state: Acceptor) {
      self.place = place
      self.state = state
      key = AcceptorRecords.key(place)
    }
  }

  let store: Store
  private let replica: LocalReplica
  let clock: any Clock
  private let timers: any Timers
  var known: BoundedCache<PaxosPlace, Entry>
  /// The tables that have had an entry. A plain write to any other needs no look-up.
  private var knownIncarnations: Set<UInt32> = []
  /// What had to go from there and cannot be read again yet.
  private var uncommitted: [PaxosPlace: Entry] = [:]
  var open: [PaxosPlace: Entry] = [:]
  /// What is decided, and its rows cannot be read yet.
  var unwritten: [PaxosPlace: Entry] = [:]
  let records: AcceptorRecords
  private let lists: HalfDoneLists
  var isLoaded = false
  /// The last batch whose end is awaited.
  private var ticket: UInt64 = 0
  /// Incarnations of tables that are gone.
  var dropped: Set<UInt32> = []
  /// Brings to its end what whoever proposed it has left half done.
  let finish: (PaxosPlace) -> Void
  /// Whether this node sees a quorum. Other nodes may see one when it does not.
  let canDecide: (PaxosPlace) -> Bool
  /// Whether too few could decide even if all lived, as long as others have not fetched its rows.
  let isStranded: (PaxosPlace) -> Bool
  /// The cluster's time, since 1970. Nil while a starting node has not compared its clock.
  private let agreedMicroseconds: () -> Int64?

  /// - Parameter maxKnown: partitions whose state is kept in memory.
  public init(
    store: Store, replica: LocalReplica, clock: any Clock, timers: any Timers, maxKnown: Int = 16_384,
    finish: @escaping (PaxosPlace) -> Void, canDecide: @escaping (PaxosPlace) -> Bool,
    isStranded: @escaping (PaxosPlace) -> Bool, agreedMicroseconds: @escaping () -> Int64?
  ) {
    self.agreedMicroseconds = agreedMicroseconds
    self.finish = finish
    self.canDecide = canDecide
    self.isStranded = isStranded
    known = BoundedCache(capacity: maxKnown)
    self.store = store
    self.replica = replica
    self.clock = clock
    self.timers = timers
    records = AcceptorRecords(store: store)
    lists = HalfDoneLists(store: store)
    replica.willWrite = { [unowned self] in
      if knownIncarnations.contains($0.incarnation) { remembered(PaxosPlace($0))?.steady = nil }
    }
    replica.willErase = { [unowned self] mutation throws(PeerFailure) in try erase(by: mutation) }
  }

  /// How many proposals are half done.
  public var openCount: Int { open.count }

  /// Whether `hold` may have a read wait.
  var holdsReads: Bool { !open.isEmpty || !unwritten.isEmpty || !isLoaded }

  /// Finds what was half done when this node ended.
  /// - Throws: `corrupt`, `io`.
  public func load() throws(StorageFailure) {
    open = [:]
    try lists.load { (place, list) throws(StorageFailure) in
      guard open[place] == nil else { return false }
      let entry = try read(place)
      guard entry.state.accepted != nil else { return false }
      entry.openSince = clock.now
      entry.list = list
      open[place] = entry
      return true
    }
    isLoaded = true
  }

  // MARK: Answering

  func prepare(
    _ request: PrepareRequest, attempt: ReadAttempt = .first,
    completion: @escaping (Result<Promise, PeerFailure>) -> Void
  ) {
    do throws(PeerFailure) {
      if !isLoaded { try storing(load) }
      let postpone = { [self] () throws(PeerFailure) in
        try replica.retry(after: attempt) { [self] in prepare(request, attempt: $0, completion: completion) }
      }
      let found = try store.inMemory(attempt) { () throws(PeerFailure) in
        try self.entry(request.place, for: request.ballot)
      }
      guard let entry = found else { return try postpone() }
      // A read sees what is committed: rows that are on their way there would be missing beside the decision.
      if entry.writing > 0 {
        entry.proposers.append { [self] in prepare(request, completion: completion) }
        return
      }
      if let ballot = request.ballot { try check(ballot, for: request.place) }
      let read = try store.inMemory(attempt) { () throws(PeerFailure) in try replica.read(request.command) }
      guard let rows = read else { return try postpone() }
      let before = entry.state
      let isPromised = request.ballot.map { entry.state.promise($0) } ?? false
      let promise = Promise(isPromised: isPromised, state: entry.state, rows: rows)
      guard isPromised else {
        forgetLong(entry)
        return completion(.success(promise))
      }
      entry.steady = request.ballot
      do throws(PeerFailure) { try keep(entry) } catch {
        entry.state = before
        throw error
      }
      answerSynced(promise) { [self] in
        forgetLong(entry)
        completion($0)
      }
    } catch { completion(.failure(error)) }
  }

  /// - Parameter isOwn: this node proposes it, and need not look at it again.
  func accept(
    _ request: AcceptRequest, isOwn: Bool = false, completion: @escaping (Result<Acceptance, PeerFailure>) -> Void
  ) {
    do throws(PeerFailure) {
      try check(request.proposal.ballot, for: request.place)
      // It may have promised more than it knows.
      if store.quarantine.lacks(incarnation: request.place.incarnation, request.place.key.token) {
        throw PeerFailure(.quarantined)
      }
      let date = WriteDate(seconds: request.proposal.ballot.seconds)
      if store.refuses(date, incarnation: request.place.incarnation, request.place.key.token) {
        throw PeerFailure.expired
      }
      if isOwn {
        try replica.check(request.place.table, request.place.incarnation)
      } else {
        try replica.check(Self.mutation(request.proposal, request.place))
      }
      let entry = try entry(request.place, for: request.proposal.ballot)
      let isFast = !request.proposal.fastQuorum.isEmpty
      let isInOrder = isFast ? try follows(entry, request.behind) : true
      if let last = request.last, last.ballot > entry.state.decided?.ballot ?? .none { try learn(last, entry) }
      let before = entry.state
      guard isInOrder, entry.state.accept(request.proposal, behind: request.behind) else {
        return completion(.success(Acceptance(isAccepted: false, promised: entry.state.promised)))
      }
      if isFast { entry.steady = request.proposal.ballot }
      do throws(PeerFailure) { try keep(entry) } catch {
        entry.state = before
        throw error
      }
      if entry.state.accepted != nil { list(entry) }
      answerSynced(Acceptance(isAccepted: true, promised: entry.state.promised), completion)
    } catch { completion(.failure(error)) }
  }

  /// Whether the last decision is this one, and nothing else has changed the rows since: also where the word of it has
  /// not come yet.
  private func follows(_ entry: Entry, _ last: Ballot?) throws(PeerFailure) -> Bool {
    guard let last, entry.steady == last else { return false }
    if entry.state.decided?.ballot == last { return true }
    guard let accepted = entry.state.accepted, accepted.ballot == last else { return false }
    try learn(accepted, entry)
    return true
  }

  /// Answers when the rows are stored.
  func learn(_ decision: Decision, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void) {
    do throws(PeerFailure) {
      try check(decision.proposal.ballot, for: decision.place, at: agreedMicroseconds() ?? clock.wallMicroseconds)
      try replica.check(decision.place.table, decision.place.incarnation)
      try learn(decision.proposal, try entry(decision.place), completion: completion)
    } catch { completion(.failure(error)) }
  }

  /// What was accepted under this ballot is decided.
  func learn(_ place: PaxosPlace, _ ballot: Ballot) {
    guard let entry = open[place], let accepted = entry.state.accepted, accepted.ballot == ballot else { return }
    // Where it cannot be stored it is still open, and looked after.
    try? learn(accepted, entry)
  }

  private func learn(
    _ proposal: Proposal, _ entry: Entry,
    completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void = { _ in }
  ) throws(PeerFailure) {
    // An older one may have been missed: its rows belong here all the same.
    try write(proposal, entry, completion: completion)
    let before = entry.state
    guard entry.state.learn(proposal) else { return }
    // What the disk has as accepted is decided as soon as no list names it.
    if entry.state.decided?.ballot != before.accepted?.ballot {
      // Where that is not stored, it is learnt again.
      do throws(PeerFailure) { try keep(entry) } catch {
        entry.state = before
        return
      }
    }
    if entry.state.accepted == nil { close(entry) }
  }

  /// A promise far ahead would keep this replica from voting until that time, and later for all partitions.
  private func check(_ ballot: Ballot, for place: PaxosPlace) throws(PeerFailure) {
    guard let now = agreedMicroseconds() else { throw .failed("this node has not compared its clock yet") }
    try check(ballot, for: place, at: now)
  }

  /// A partition that changed while most clocks were ahead stays ahead, and must go on from there.
  private func check(_ ballot: Ballot, for place: PaxosPlace, at now: Int64) throws(PeerFailure) {
    guard ballot.microseconds > now + Ballot.maxAheadMicroseconds else { return }
    guard ballot.microseconds <= (try entry(place).state.promised.microseconds) + Ballot.maxAheadMicroseconds else {
      throw .failed("ballot \(ballot.microseconds) is more than a day ahead of this node's clock")
    }
  }

  // MARK: Reads

  /// Has a read wait until what is accepted here of its rows now is decided and written. While this node sees no
  /// quorum, a read of a minority of replicas goes ahead, so that it stays available.
  /// - Parameters:
  ///   - isFetch: who asks will take part in decisions by what it reads, so it is not let go while nodes are away.
  ///   - read: given false where it took too long, and nobody knows what there is to read.
  /// - Returns: whether `read` is called later.
  func hold(_ command: ReadCommand, isFetch: Bool = false, _ read: @escaping (Bool) -> Void) -> Bool {
    if !isLoaded { _ = try? load() }
    guard holdsReads else { return false }
    var awaited: [Entry] = []
    switch command.scope {
    case .partition(let key):
      let place = PaxosPlace(table: command.table, incarnation: command.incarnation, key: key)
      if let entry = open[place] ?? unwritten[place] { awaited = [entry] }
    case .range(let range, _):
      let all = open.merging(unwritten) { entry, _ in entry }
      awaited = all.values.filter { $0.place.table == command.table && range.contains($0.place.key.token) }
      awaited.sort { PartitionKey.precedes($0.place.key, $1.place.key) }
    }
    let needsOutcome = command.isMajorityRead && !isFetch
    awaited.removeAll { $0.writing == 0 && !needsOutcome && (isFetch ? isStranded($0.place) : !canDecide($0.place)) }
    guard !awaited.isEmpty else { return false }
    var left = awaited.count
    var isKnown = true
    for entry in awaited {
      let reader = Reader(needsOutcome: needsOutcome) { [self] in
        isKnown = isKnown && $0 && (!isFetch || canDecide(entry.place))
        left -= 1
        if left == 0 { read(isKnown) }
      }
      entry.readers.append(reader)
      if entry.readers.count == 1 { askAgain(for: entry, since: clock.now, entry.releases) }
    }
    return true
  }

  /// Waits until what is accepted here within a command's range has been decided and written.
  /// - Parameter done: called once, within the call or later: whether no proposal from before `seconds` is left open.
  public func settle(_ command: ReadCommand, before seconds: Int64, done: @escaping (Bool) -> Void) {
    guard case .range(let range, _) = command.scope else { return done(false) }
    let check = { [self] (isKnown: Bool) in
      let isOpen = open.values.contains { entry in
        entry.place.table == command.table && range.contains(entry.place.key.token)
          && entry.state.accepted?.origin.seconds ?? .max < seconds
      }
      done(isKnown && isLoaded && !isOpen)
    }
    if !hold(command, isFetch: true, check) { check(true) }
  }

  /// As long as somebody waits.
  private func askAgain(for entry: Entry, since start: Instant, _ releases: Int) {
    timers.schedule(after: Self.readPatience) { [self] in
      guard entry.releases == releases else { return }
      sometimes("read waits for who died")
      guard clock.now < start + Self.maxHold else { return release(entry, isKnown: false) }
      if entry.writing == 0, canDecide(entry.place) {
        bringToEnd(entry)
      } else if entry.writing == 0 {
        let others = entry.readers.filter { !$0.needsOutcome }
        guard others.count < entry.readers.count else { return release(entry) }
        entry.readers.removeAll { !$0.needsOutcome }
        for reader in others { reader.resume(true) }
      }
      askAgain(for: entry, since: start, releases)
    }
  }

  private func release(_ entry: Entry, isKnown: Bool = true) {
    entry.releases += 1
    let readers = entry.readers
    entry.readers = []
    for reader in readers { reader.resume(isKnown) }
  }

  // MARK: Looking after

  /// Calls `done` once nothing is half done any more that is now, or could be lost.
  func settle(_ done: @escaping () -> Void) {
    let places = open.keys.sorted { PartitionKey.precedes($0.key, $1.key) }
    let finish = { [self] in for place in places { open[place].map(bringToEnd) } }
    for place in places { open[place]?.isKept = false }
    finish()
    var poll: RepeatingTimer?
    let isOver = { [self] in places.allSatisfy { open[$0]?.isKept ?? true } }
    if isOver() { return done() }
    poll = timers.every(.milliseconds(200)) {
      finish()
      guard isOver() else { return }
      poll?.stop()
      poll = nil
      done()
    }
  }

  /// Once a second: whoever died has left its proposals to others.
  public func lookAfter() {
    forgetDropped()
    let due = open.values.filter { entry in entry.openSince.map { clock.now >= $0 + Self.patience } ?? false }
    let first = due.sorted { PartitionKey.precedes($0.place.key, $1.place.key) }.prefix(Self.maxFinishedAtOnce)
    for entry in first {
      entry.openSince = clock.now
      bringToEnd(entry)
    }
  }

  private func bringToEnd(_ entry: Entry) {
    if isGone(entry.place) { forget(entry.place) } else { finish(entry.place) }
  }

  /// The table may be, and what was half done with it.
  private func isGone(_ place: PaxosPlace) -> Bool {
    dropped.contains(place.incarnation) || (try? replica.check(place.table, place.incarnation)) == nil
  }

  /// Whoever decides behind the change of the ring asks this node, and finds it.
  public func leaveOpen(_ place: PaxosPlace) { open[place]?.isKept = true }

  /// Others have brought it to its end, or will: this node is no replica any more.
  public func forget(_ place: PaxosPlace) {
    guard let entry = open[place] else { return }
    let before = entry.state
    entry.state.forgetAccepted()
    // Where that is not stored, it is looked after again.
    guard isGone(place) || (try? keep(entry)) != nil else {
      entry.state = before
      return
    }
    close(entry)
    release(entry)
  }

  /// The last proposal has a copy of what it wrote, which must not outlive an erasure.
  private func erase(by mutation: Mutation) throws(PeerFailure) {
    let entry = try entry(PaxosPlace(mutation))
    guard entry.state.partition != nil else { return }
    let deletion = Partition(key: mutation.partition.key, entries: Array(mutation.partition.entries.prefix(1)))
    do throws(DecodeError) { try entry.state.erase(by: deletion) } catch { throw .failed("Paxos state: \(error)") }
    try keep(entry)
  }

  // MARK: Storing

  func remembered(_ place: PaxosPlace) -> Entry? { known.get(place) ?? open[place] ?? uncommitted[place] }

  private func entry(_ place: PaxosPlace) throws(PeerFailure) -> Entry {
    if let entry = remembered(place) { return entry }
    return try storing { () throws(StorageFailure) in
      if !isLoaded { try load() }
      if let entry = open[place] { return entry }
      let entry = try read(place)
      entry.state.learnAccepted()
      return entry
    }
  }

  /// For who wants something promised or accepted.
  private func entry(_ place: PaxosPlace, for ballot: Ballot?) throws(PeerFailure) -> Entry {
    let entry = try entry(place)
    let promised = try storing(records.promised)
    if let ballot, ballot <= promised { entry.state.promise(atLeast: promised) }
    return entry
  }

  /// As the disk has it.
  private func read(_ place: PaxosPlace) throws(StorageFailure) -> Entry {
    let entry = Entry(place, Acceptor())
    knownIncarnations.insert(place.incarnation)
    entry.state = try records.read(entry.key) ?? Acceptor()
    if let (_, old) = known.set(place, entry), store.isPending(old.ticket) { uncommitted[old.place] = old }
    return entry
  }

  private func keep(_ entry: Entry) throws(PeerFailure) {
    entry.ticket = try storing { () throws(StorageFailure) in try records.write(entry.state, entry.key) }
    guard entry.ticket != ticket else { return }
    ticket = entry.ticket
    store.afterStored { [self] failure in
      uncommitted = uncommitted.filter { store.isPending($0.value.ticket) }
      if failure != nil { startAnew() }
    }
  }

  private func list(_ entry: Entry) {
    if entry.openSince == nil {
      open[entry.place] = entry
      entry.list = lists.add(entry.place)
    }
    entry.openSince = clock.now
  }

  private func close(_ entry: Entry) {
    guard entry.openSince != nil else { return }
    lists.remove(from: entry.list)
    entry.openSince = nil
    open[entry.place] = nil
  }

  /// What could not be stored was never said: the disk has what was.
  func startAnew() {
    let all = open.merging(unwritten) { entry, _ in entry }.values
    let former = all.sorted { PartitionKey.precedes($0.place.key, $1.place.key) }
    known.removeAll()
    records.startAnew()
    (open, unwritten, uncommitted, isLoaded) = ([:], [:], [:], false)
    for entry in former { release(entry, isKnown: false) }
    _ = try? load()
  }

  /// Keeps in memory what is short, where the disk has all of it.
  private func forgetLong(_ entry: Entry) {
    let bytes = entry.place.key.bytes.count + (entry.state.decided?.change.byteCount ?? 0)
    guard bytes > Self.maxKnownBytes, !store.isPending(entry.ticket), entry.writing == 0, entry.openSince == nil else {
      return
    }
    known.remove(entry.place)
  }

  /// Writes what a proposal changes, and lets go of those who wait for it.
  private func write(
    _ proposal: Proposal, _ entry: Entry,
    completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void = { _ in }
  ) throws(PeerFailure) {
    // A repair has brought the rows of so old a decision, unless they were deleted since.
    let isRepaired = store.isBelowPurgeLimit(
      proposal.origin.seconds, incarnation: entry.place.incarnation, entry.place.key.token)
    if isRepaired { sometimes("decision below the purge limit not written") }
    guard !proposal.change.entries.isEmpty, !isRepaired else {
      release(entry)
      return completion(.success(Acknowledgement()))
    }
    let mutation = Self.mutation(proposal, entry.place)
    // A quorum has synced the proposal. If a power failure takes these rows, it is accepted but not committed again.
    try replica.apply(mutation, decidedSeconds: proposal.origin.seconds, skipsSync: true) { [self] outcome in
      if case .success = outcome { written(entry) } else { written(entry, isStored: false) }
      completion(outcome)
    }
    entry.writing += 1
    unwritten[entry.place] = entry
  }

  private static func mutation(_ proposal: Proposal, _ place: PaxosPlace) -> Mutation {
    Mutation(table: place.table, incarnation: place.incarnation, partition: proposal.change)
  }

  private func written(_ entry: Entry, isStored: Bool = true) {
    entry.writing -= 1
    // The disk still has it as half done.
    if !isStored, unwritten[entry.place] === entry { startAnew() }
    guard entry.writing == 0 else { return }
    if unwritten[entry.place] === entry { unwritten[entry.place] = nil }
    forgetLong(entry)
    release(entry, isKnown: isStored)
    let proposers = entry.proposers
    entry.proposers = []
    for read in proposers { read() }
  }

  func answerSynced<Answer>(_ answer: Answer, _ completion: @escaping (Result<Answer, PeerFailure>) -> Void) {
    store.afterSync { failure in completion(failure.map { .failure(PeerFailure($0)) } ?? .success(answer)) }
  }

  @discardableResult
  func storing<Value>(_ body: () throws(StorageFailure) -> Value) throws(PeerFailure) -> Value {
    do throws(StorageFailure) { return try body() } catch { throw PeerFailure(error) }
  }
}
