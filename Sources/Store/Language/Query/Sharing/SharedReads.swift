// Lets one read of the store serve all nodes that want the same rows, so that neither a polled partition nor a popular
// title gets more reads as the cluster grows.
//
// A caller says how long before its call the read may have begun. A node without such a result asks its parent in a
// `ReadTree`, and only the root reads the store. Ages are measured on each node's monotonic clock and rounded up, so
// the bound holds at any depth. With an age of zero, callers share only a read that begins after all of them have
// asked. That is as strong as a read of their own.
//
// No caller reads for itself, and a node has only a few fetches of a statement under way, so a slow store gets no more
// reads than a fast one. If the parent fails or is late, one read of the store serves all that have waited for it.

import Access
import Base
import Codec
import Metadata
import Peers
import Sessions
import World

/// Loop-bound.
public final class SharedReads: StatementRunner {
  /// Between two fetches of one statement by one node. Callers that come meanwhile share the next.
  private static let pause = Duration.milliseconds(10)
  /// Fetches of one statement overlap, so that a caller does not wait for two round trips to another region.
  private static let maxFetches = 8
  /// Polls can afford a deep tree, which spreads them best. A request that a viewer waits for cannot.
  private static let pollFanOut = 2
  private static let requestFanOut = 16
  private static let maxCachedBytes = 16 << 20
  private static let maxWaitingBytes = 32 << 20
  /// Waiters share their statement, so each holds only its closures and a timer.
  private static let waiterBytes = 512

  private struct Reading {
    var rows: SharedRows
    /// The store was read at this time or later.
    var beganAt: Instant
  }

  private struct Waiter {
    var notBefore: Instant
    var isPoll: Bool
    var priority = Workload.unspecified.priority
    var done: (Result<Reading, QueryFailure>) -> Void
  }

  private final class Fetch {
    var waiters: [Waiter]
    /// Its result is from a read that began at this time or later.
    let notBefore: Instant
    let isFromParent: Bool

    init(for waiters: [Waiter], notBefore: Instant, isFromParent: Bool) {
      self.waiters = waiters
      self.notBefore = notBefore
      self.isFromParent = isFromParent
    }
  }

  private final class Entry {
    let statement: SharedStatement
    let key: [UInt8]
    /// It is never replaced by an older one, so a node does not go back behind what it has read after its own write.
    var newest: Reading?
    /// They wait for the next fetch.
    var queue: [Waiter] = []
    var fetches: [Fetch] = []
    var isPausing = false
    var nextFetch = Instant(nanoseconds: .min)
    /// As counted in `cachedBytes`; 0 once the entry has been evicted.
    var bytes = 0

    init(_ statement: SharedStatement, key: [UInt8]) {
      self.statement = statement
      self.key = key
    }

    func reading(after instant: Instant) -> Reading? { newest.flatMap { $0.beganAt > instant ? $0 : nil } }
  }

  private let store: any StatementRunner
  public let isStoreExternal: Bool
  private let metadata: Metadata
  private let tree: ReadTree
  private let call: Call<SharedReadRequest, SharedReadResponse>
  private let clock: any Clock
  private let timers: any Timers
  private var entries = BoundedCache<[UInt8], Entry>(capacity: 8_192)
  private var cachedBytes = 0
  private var waitingBytes = 0
  /// A parent that did not answer, and until when this node reads the store instead.
  private var avoided: [UUID: Instant] = [:]

  public init(store: any StatementRunner, isStoreExternal: Bool, metadata: Metadata, peers: Peers, world: World) {
    self.store = store
    self.isStoreExternal = isStoreExternal
    self.metadata = metadata
    tree = ReadTree(metadata: metadata)
    call = Call(.shareRead, peers)
    clock = world.clock
    timers = world.timers
    call.serve { [weak self] request, from, answer in self?.serve(request, from: from, answer) }
  }

  // MARK: This node's callers

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    guard case .reads(let maxAge) = options.sharing, let entry = entry(cql, values, options) else {
      return store.run(cql, values, options, for: principal, completion: completion)
    }
    let notBefore = clock.exactNow - maxAge
    if let reading = entry.reading(after: notBefore) { return completion(.success(reading.rows.rows)) }
    let timeLeft = options.deadline.map { $0 - clock.now }
    if let timeLeft, timeLeft <= .zero {
      return completion(.failure(.request(.overloaded("the request's deadline has passed"))))
    }
    var isWaiting = true
    var timer: TimerToken?
    let finish = { [timers] (result: Result<Reading, QueryFailure>) in
      guard isWaiting else { return }
      isWaiting = false
      if let timer { timers.cancel(timer) }
      completion(result.map(\.rows.rows))
    }
    if let timeLeft {
      // A caller with little time cannot wait until a silent parent is given up.
      timer = timers.schedule(after: timeLeft / 2) { [self] in
        timer = timers.schedule(after: timeLeft / 2) {
          timer = nil
          finish(.failure(entry.statement.timeout))
        }
        if timeLeft / 2 < entry.statement.patience { bypassParent(of: entry) }
      }
    }
    let priority = options.context?.priority ?? Workload.unspecified.priority
    wait(for: entry, Waiter(notBefore: notBefore, isPoll: maxAge > .zero, priority: priority, done: finish))
  }

  /// Nil if the statement cannot be shared.
  private func entry(_ cql: String, _ values: [CQLValue], _ options: SessionOptions) -> Entry? {
    guard options.pagingState == nil, options.consistency != .one,
      options.context?.isTraced != true
    else { return nil }
    let statement = SharedStatement(
      text: cql, values: values, consistency: options.consistency, pageSize: options.pageSize,
      isStoreExternal: isStoreExternal)
    return statement.key.map { entries.get($0) ?? add(Entry(statement, key: $0)) }
  }

  // MARK: Other nodes

  private func serve(
    _ request: SharedReadRequest, from hostID: UUID,
    _ answer: @escaping Call<SharedReadRequest, SharedReadResponse>.Completion
  ) {
    guard metadata.snapshot.member(hostID) != nil, let entry = entry(key: request.key) else {
      return answer(.failure(.failed("this node does not share that read")))
    }
    // Nodes that disagree about who is up could otherwise wait for each other.
    guard position(of: entry, isPoll: request.isPoll).rank < request.rank else { return answer(.failure(.outdated)) }
    let arrived = clock.exactNow
    let notBefore = arrived - .microseconds(request.maxAgeMicroseconds)
    let reply = { (result: Result<Reading, QueryFailure>) in
      guard case .success(let reading) = result, reading.rows.bytes.count <= SharedReadResponse.maxRowBytes else {
        return answer(.failure(.failed("the shared read has failed")))
      }
      let age = max(0, Int(arrived.microseconds(since: reading.beganAt)) + 1)
      let rows = reading.rows.digest == request.knownDigest ? [] : reading.rows.bytes
      answer(.success(SharedReadResponse(ageMicroseconds: age, rows: rows)))
    }
    if let reading = entry.reading(after: notBefore) { return reply(.success(reading)) }
    wait(for: entry, Waiter(notBefore: notBefore, isPoll: request.isPoll, done: reply))
  }

  private func entry(key: [UInt8]) -> Entry? {
    if let known = entries.get(key) { return known }
    guard let statement = SharedStatement(key: key), statement.isStoreExternal == isStoreExternal else { return nil }
    return add(Entry(statement, key: key))
  }

  // MARK: Fetching

  /// A poll's values change with time, and a tree that changed with them would keep opening connections.
  private func position(of entry: Entry, isPoll: Bool) -> ReadTree.Position {
    guard isPoll else { return tree.position(key: entry.statement.valuesHash, fanOut: Self.requestFanOut) }
    return tree.position(key: XXH3.hash(Array(entry.statement.text.utf8)), fanOut: Self.pollFanOut)
  }

  private func wait(for entry: Entry, _ waiter: Waiter) {
    guard waitingBytes < Self.maxWaitingBytes else {
      return waiter.done(.failure(.request(.overloaded("too many shared reads are waiting on this node"))))
    }
    waitingBytes += Self.waiterBytes
    if let fetch = entry.fetches.first(where: { $0.notBefore > waiter.notBefore }) {
      return fetch.waiters.append(waiter)
    }
    entry.queue.append(waiter)
    fetchWhenDue(entry)
  }

  private func fetchWhenDue(_ entry: Entry) {
    guard !entry.queue.isEmpty, !entry.isPausing, entry.fetches.count < Self.maxFetches else { return }
    guard clock.now < entry.nextFetch else { return fetch(entry) }
    entry.isPausing = true
    _ = timers.schedule(after: entry.nextFetch - clock.now) { [self] in
      entry.isPausing = false
      fetchWhenDue(entry)
    }
  }

  private func fetch(_ entry: Entry) {
    let waiters = entry.queue
    entry.queue = []
    guard let notBefore = waiters.map(\.notBefore).max() else { return }
    if let reading = entry.reading(after: notBefore) { return answer(waiters, .success(reading)) }
    let isPoll = waiters.allSatisfy(\.isPoll)
    // The tree saves nothing for a title that few are watching, and would add hops as the cluster grows.
    let isRare = !isPoll && entry.nextFetch < clock.now - .seconds(10)
    entry.nextFetch = clock.now + Self.pause
    let position =
      isRare ? tree.position(key: entry.statement.valuesHash, fanOut: .max) : position(of: entry, isPoll: isPoll)
    avoided = avoided.filter { $0.value > clock.now }
    guard let parent = position.parent, avoided[parent] == nil else { return readStore(entry, for: waiters) }
    let fetch = Fetch(for: waiters, notBefore: notBefore, isFromParent: true)
    entry.fetches.append(fetch)
    let sent = max(clock.now, notBefore)
    let known = entry.newest?.rows
    let request = SharedReadRequest(
      key: entry.key, isPoll: isPoll, rank: position.rank, maxAgeMicroseconds: Int(sent.microseconds(since: notBefore)),
      knownDigest: known?.digest ?? 0)
    call.ask(request, of: parent, within: entry.statement.patience) { [self] result in
      if case .failure(.unreachable) = result { avoided[parent] = clock.now + .seconds(2) }
      guard entry.fetches.contains(where: { $0 === fetch }) else { return }
      guard let response = try? result.get(),
        let rows = response.rows.isEmpty ? known : try? SharedRows(bytes: response.rows)
      else { return bypassParent(of: entry) }
      let began = max(notBefore, sent - .microseconds(response.ageMicroseconds))
      end(fetch, of: entry, .success(Reading(rows: rows, beganAt: began)))
    }
  }

  /// Replaces all fetches from the parent with one read of the store.
  private func bypassParent(of entry: Entry) {
    let replaced = entry.fetches.filter(\.isFromParent)
    guard !replaced.isEmpty else { return }
    sometimes("shared read given up")
    let waiters = replaced.flatMap(\.waiters) + entry.queue
    entry.fetches.removeAll(where: \.isFromParent)
    entry.queue = []
    readStore(entry, for: waiters)
  }

  private func readStore(_ entry: Entry, for waiters: [Waiter]) {
    let began = waiters.reduce(clock.now) { max($0, $1.notBefore) }
    let fetch = Fetch(for: waiters, notBefore: began, isFromParent: false)
    entry.fetches.append(fetch)
    let statement = entry.statement
    // The read is as urgent as its most urgent waiter, but has nobody's deadline.
    let context = waiters.map(\.priority).min().map { RequestContext(id: "shared-read", priority: $0) }
    let options = SessionOptions(consistency: statement.consistency, pageSize: statement.pageSize, context: context)
    store.run(statement.text, statement.values, options, for: .service("node")) { [self] result in
      end(fetch, of: entry, result.map { Reading(rows: SharedRows($0), beganAt: began) })
    }
  }

  private func end(_ fetch: Fetch, of entry: Entry, _ result: Result<Reading, QueryFailure>) {
    entry.fetches.removeAll { $0 === fetch }
    answer(fetch.waiters, result.map { keep($0, in: entry) })
    fetchWhenDue(entry)
  }

  private func answer(_ waiters: [Waiter], _ result: Result<Reading, QueryFailure>) {
    waitingBytes -= waiters.count * Self.waiterBytes
    for waiter in waiters { waiter.done(result) }
  }

  // MARK: The cache

  private func add(_ entry: Entry) -> Entry {
    if let (_, evicted) = entries.set(entry.key, entry) { count(0, for: evicted) }
    count(2 * entry.key.count, for: entry)
    return entry
  }

  /// - Returns: the entry's newest reading.
  private func keep(_ reading: Reading, in entry: Entry) -> Reading {
    if let newest = entry.reading(after: reading.beganAt) { return newest }
    entry.newest = reading
    // Decoded values take about twice their wire form.
    if entry.bytes > 0 { count(2 * entry.key.count + 3 * reading.rows.bytes.count, for: entry) }
    while cachedBytes > Self.maxCachedBytes, let (_, evicted) = entries.removeOldest() { count(0, for: evicted) }
    return reading
  }

  private func count(_ bytes: Int, for entry: Entry) {
    cachedBytes += bytes - entry.bytes
    entry.bytes = bytes
  }
}
