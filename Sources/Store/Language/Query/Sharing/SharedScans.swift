// Lets one scan serve all nodes of a datacenter that start at about the same time. A scan reads every token range, so
// one scan for each node would cost every replica as many reads as the cluster has tokens.
//
// A node gets each page from its parent in a tree, and keeps it for its children for a while. Unlike a `ReadTree`, this
// tree keeps its shape while nodes come up. A parent always has a lower host ID, so nodes never wait for each other,
// however their views differ. A node that gets nothing from its parent reads the store, for its children too.

import Access
import Base
import Metadata
import Peers
import Sessions
import World

/// Loop-bound.
public final class SharedScans: StatementRunner {
  /// The rest of `Sharing.maxPageAge` is for the way down the tree.
  private static let cacheTime = Duration.seconds(60)
  private static let fanOut = 8
  private static let maxCachedBytes = 32 << 20
  /// An unreachable parent is asked again, or the next one once it is found down.
  private static let maxAttempts = 3
  private static let retryPause = Duration.seconds(1)

  private struct Page {
    /// `SharedRows.bytes`.
    var bytes: [UInt8]
    /// The store was read at this time or later.
    var beganAt: Instant
  }

  private typealias Outcome = Result<Page, QueryFailure>

  private let store: any StatementRunner
  public let isStoreExternal: Bool
  private let metadata: Metadata
  private let call: Call<SharedPageRequest, SharedPage>
  private let clock: any Clock
  private let timers: any Timers
  private var pages = BoundedCache<SharedPageRequest, Page>(capacity: 4_096)
  private var cachedBytes = 0
  private var waiting: [SharedPageRequest: [(Outcome) -> Void]] = [:]

  public init(store: any StatementRunner, isStoreExternal: Bool, metadata: Metadata, peers: Peers, world: World) {
    self.store = store
    self.isStoreExternal = isStoreExternal
    self.metadata = metadata
    call = Call(.sharePage, peers)
    clock = world.clock
    timers = world.timers
    call.serve { [weak self] request, from, answer in self?.serve(request, from: from, answer) }
  }

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    guard options.sharing == .scans else {
      return store.run(cql, values, options, for: principal, completion: completion)
    }
    let readAlone = { [store] in store.run(cql, values, options, for: principal, completion: completion) }
    let statement = SharedStatement(
      text: cql, values: values, consistency: options.consistency, pageSize: options.pageSize,
      isStoreExternal: isStoreExternal)
    let state = options.pagingState ?? []
    guard let key = statement.key, state.count <= SharedReadRequest.maxKeyBytes else { return readAlone() }
    let notBefore = clock.now - Sharing.maxPageAge
    get(SharedPageRequest(statement: key, pagingState: state), statement) { outcome in
      switch outcome {
      case .success(let page):
        guard page.beganAt >= notBefore, let shared = try? SharedRows(bytes: page.bytes) else { return readAlone() }
        completion(.success(shared.rows))
      case .failure(let failure): completion(.failure(failure))
      }
    }
  }

  private func serve(
    _ request: SharedPageRequest, from hostID: UUID, _ answer: @escaping (Result<SharedPage, PeerFailure>) -> Void
  ) {
    let refusal = PeerFailure.failed("this node cannot share that page")
    guard metadata.snapshot.member(hostID) != nil, let statement = SharedStatement(key: request.statement),
      statement.isStoreExternal == isStoreExternal
    else { return answer(.failure(refusal)) }
    let arrived = clock.exactNow
    get(request, statement) { outcome in
      switch outcome {
      case .success(let page) where page.bytes.count <= SharedPage.maxBytes:
        answer(.success(.rows(page.bytes, ageMicroseconds: max(0, Int(arrived.microseconds(since: page.beganAt)) + 1))))
      case .failure(let failure) where failure.lacksReplicas: answer(.success(.lacksReplicas))
      case .success, .failure: answer(.failure(refusal))
      }
    }
  }

  private func get(_ request: SharedPageRequest, _ statement: SharedStatement, done: @escaping (Outcome) -> Void) {
    if let page = pages.get(request) { return done(.success(page)) }
    waiting[request, default: []].append(done)
    guard waiting[request]?.count == 1 else { return }
    fetch(request, statement, attempt: 1) { [self] outcome in
      if case .success(let page) = outcome { keep(page, for: request) }
      for waiter in waiting.removeValue(forKey: request) ?? [] { waiter(outcome) }
    }
  }

  private func fetch(
    _ request: SharedPageRequest, _ statement: SharedStatement, attempt: Int, done: @escaping (Outcome) -> Void
  ) {
    guard let parent else { return readStore(request, statement, done: done) }
    let sent = clock.now
    call.ask(request, of: parent) { [self] answer in
      switch answer {
      case .success(.rows(let bytes, let age)): done(.success(Page(bytes: bytes, beganAt: sent - .microseconds(age))))
      case .success(.lacksReplicas):
        done(.failure(.request(.unavailable(statement.consistency, required: 1, alive: 0))))
      case .failure(.unreachable) where attempt < Self.maxAttempts:
        _ = timers.schedule(after: Self.retryPause) { self.fetch(request, statement, attempt: attempt + 1, done: done) }
      case .failure: readStore(request, statement, done: done)
      }
    }
  }

  /// The nearest ancestor that is up, or else the first node that is. Nil for that node itself.
  private var parent: UUID? {
    let local = metadata.snapshot.local
    let lower = metadata.snapshot.members.filter { $0.datacenter == local.datacenter && $0.hostID < local.hostID }
      .map(\.hostID)
    var rank = lower.count
    while rank > 0 {
      rank = (rank - 1) / Self.fanOut
      if metadata.isAlive(lower[rank]) { return lower[rank] }
    }
    return lower.first(where: metadata.isAlive)
  }

  private func readStore(
    _ request: SharedPageRequest, _ statement: SharedStatement, done: @escaping (Outcome) -> Void
  ) {
    let began = clock.now
    let options = SessionOptions(
      consistency: statement.consistency, pageSize: statement.pageSize,
      pagingState: request.pagingState.isEmpty ? nil : request.pagingState, context: nil)
    store.run(statement.text, statement.values, options, for: .service("node")) { result in
      done(result.map { Page(bytes: SharedRows($0).bytes, beganAt: began) })
    }
  }

  private func keep(_ page: Page, for request: SharedPageRequest) {
    let evicted = pages.set(request, page)
    cachedBytes += page.bytes.count - (evicted?.1.bytes.count ?? 0)
    while cachedBytes > Self.maxCachedBytes, let (_, old) = pages.removeOldest() { cachedBytes -= old.bytes.count }
    _ = timers.schedule(after: max(.zero, page.beganAt + Self.cacheTime - clock.now)) { [weak self] in
      guard let self, let expired = pages.remove(request) else { return }
      cachedBytes -= expired.bytes.count
    }
  }
}
