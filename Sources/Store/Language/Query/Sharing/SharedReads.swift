// Lets one read of the store serve all nodes that want the same rows, so that neither a polled partition nor a popular
// title gets more reads as the cluster grows.
//
// A caller says how long before its call the read may have begun. A node without such a result asks its parent in a
// `ReadTree`, and only the root reads the store. Ages are measured on each node's monotonic clock and rounded up, so
// the bound holds at any depth. With an age of zero, callers share only a read that begins after all of them have
// asked. That is as strong as a read of their own.
//
// Sharing only saves work. A caller whose shared read fails or is late reads the store itself.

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
  /// Polls can afford a deep tree, which spreads them best. A request that a viewer waits for cannot.
  private static let pollFanOut = 2
  private static let requestFanOut = 16
  private static let maxCachedBytes = 16 << 20

  private struct Reading {
    var rows: SharedRows
    /// The store was read at this time or later.
    var beganAt: Instant
  }

  private struct Waiter {
    var notBefore: Instant
    /// Nil if the fetch has failed.
    var done: (Reading?) -> Void
  }

  private final class Entry {
    let statement: SharedStatement
    let key: [UInt8]
    /// It is never replaced by an older one, so a node does not go back behind what it has read after its own write.
    var newest: Reading?
    var queue: [Waiter] = []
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
    var isWaiting = true
    let readAlone = { [self] in
      isWaiting = false
      sometimes("shared read given up")
      let began = max(clock.now, notBefore)
      store.run(cql, values, options, for: principal) { [self] result in
        completion(result.map { keep(Reading(rows: SharedRows($0), beganAt: began), in: entry).rows.rows })
      }
    }
    let patience = entry.statement.patience
    let halfOfTimeLeft = options.deadline.map { ($0 - clock.now) / 2 } ?? patience
    let timer = timers.schedule(after: max(.zero, min(patience, halfOfTimeLeft)), readAlone)
    wait(for: entry, isPoll: maxAge > .zero, notBefore: notBefore) { [timers] reading in
      guard isWaiting else { return }
      timers.cancel(timer)
      guard let reading else { return readAlone() }
      completion(.success(reading.rows.rows))
    }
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
    let reply = { (reading: Reading?) in
      guard let reading, reading.rows.bytes.count <= SharedReadResponse.maxRowBytes else {
        return answer(.failure(.failed("the shared read has failed")))
      }
      let age = max(0, Int(arrived.microseconds(since: reading.beganAt)) + 1)
      let rows = reading.rows.digest == request.knownDigest ? [] : reading.rows.bytes
      answer(.success(SharedReadResponse(ageMicroseconds: age, rows: rows)))
    }
    if let reading = entry.reading(after: notBefore) { return reply(reading) }
    wait(for: entry, isPoll: request.isPoll, notBefore: notBefore, done: reply)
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

  private func wait(for entry: Entry, isPoll: Bool, notBefore: Instant, done: @escaping (Reading?) -> Void) {
    entry.queue.append(Waiter(notBefore: notBefore, done: done))
    guard entry.queue.count == 1 else { return }
    guard clock.now < entry.nextFetch else { return fetch(entry, isPoll: isPoll) }
    _ = timers.schedule(after: entry.nextFetch - clock.now) { [self] in fetch(entry, isPoll: isPoll) }
  }

  private func fetch(_ entry: Entry, isPoll: Bool) {
    let waiters = entry.queue
    entry.queue = []
    guard let notBefore = waiters.map(\.notBefore).max() else { return }
    let finish = { [self] (reading: Reading?) in
      let newest = reading.map { keep($0, in: entry) }
      for waiter in waiters { waiter.done(newest) }
    }
    if let reading = entry.reading(after: notBefore) { return finish(reading) }
    // The tree saves nothing for a title that few are watching, and would add hops as the cluster grows.
    let isRare = !isPoll && entry.nextFetch < clock.now - .seconds(10)
    entry.nextFetch = clock.now + Self.pause
    let position =
      isRare ? tree.position(key: entry.statement.valuesHash, fanOut: .max) : position(of: entry, isPoll: isPoll)
    avoided = avoided.filter { $0.value > clock.now }
    guard let parent = position.parent, avoided[parent] == nil else {
      return readStore(entry.statement, notBefore: notBefore, finish)
    }
    let sent = max(clock.now, notBefore)
    let known = entry.newest?.rows
    let request = SharedReadRequest(
      key: entry.key, isPoll: isPoll, rank: position.rank, maxAgeMicroseconds: Int(sent.microseconds(since: notBefore)),
      knownDigest: known?.digest ?? 0)
    call.ask(request, of: parent, within: entry.statement.patience) { [self] result in
      if case .failure(.unreachable) = result { avoided[parent] = clock.now + .seconds(2) }
      guard let response = try? result.get(),
        let rows = response.rows.isEmpty ? known : try? SharedRows(bytes: response.rows)
      else { return finish(nil) }
      finish(Reading(rows: rows, beganAt: max(notBefore, sent - .microseconds(response.ageMicroseconds))))
    }
  }

  private func readStore(_ statement: SharedStatement, notBefore: Instant, _ done: @escaping (Reading?) -> Void) {
    let began = max(clock.now, notBefore)
    let options = SessionOptions(consistency: statement.consistency, pageSize: statement.pageSize, context: nil)
    store.run(statement.text, statement.values, options, for: .service("node")) { result in
      done((try? result.get()).map { Reading(rows: SharedRows($0), beganAt: began) })
    }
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
