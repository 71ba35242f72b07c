// The real Fetch: libcurl's easy interface, a request a thread of a small pool.
//
// Node-to-node media and the CLI make few and large requests; a thread each costs nothing beside them, and
// files are read and written where blocking is allowed. Redirects, proxies, cookies, netrc and every
// scheme but http and https are off: a URL that came out of the store leads nowhere else.

import CCurl
import Synchronization
import World

/// An HTTP client on threads of its own.
public final class CurlFetch: Fetch {
  /// Requests that wait for a thread.
  static let maxWaiting = 256

  private static let isStarted: Bool = ccurl_start() == 0

  private let loop: Loop
  private let pool: ThreadPool
  /// Nil: https servers are verified against the system's authorities.
  private let tls: TLSSettings?
  /// Nil: each request has a connection of its own.
  private let idle: IdleHandles?
  private var names: (any Wire)?

  /// - Parameters:
  ///   - threads: as many requests run at once.
  ///   - keepsConnections: for a client that asks the same few servers all the time.
  ///   - names: gives the addresses of URLs with a port, so that they outlast a failure of DNS.
  public init(
    loop: Loop, threads: Int = 4, tls: TLSSettings? = nil, keepsConnections: Bool = false, names: (any Wire)? = nil
  ) {
    self.names = names
    self.loop = loop
    pool = ThreadPool(threads: threads, maxQueued: Self.maxWaiting)
    self.tls = tls
    idle = keepsConnections ? IdleHandles() : nil
    transfers = Transfers()
    loop.whenShutDown { [pool, transfers] in
      for transfer in transfers.all.values { transfer.cancel() }
      pool.stop()
    }
  }

  /// A client on the threads of another, with its own TLS files.
  init(sharing other: CurlFetch, tls: TLSSettings) {
    loop = other.loop
    pool = other.pool
    transfers = other.transfers
    idle = nil
    self.tls = tls
  }

  /// Those under way, so that the loop's end can cancel them.
  private final class Transfers {
    var all: [ObjectIdentifier: Transfer] = [:]
  }

  private let transfers: Transfers

  @discardableResult
  public func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let transfer = Transfer()
    guard let progress else { return submit(request, transfer, completion: completion) }
    let number = loop.register(once: false) { if let now = transfer.shared.progress.take() { progress(now) } }
    transfer.shared.reportProgress.put { [mailbox = loop.mailbox] in mailbox.post(number) }
    return submit(request, transfer) { [loop] result in
      loop.forget(number)
      completion(result)
    }
  }

  @discardableResult
  public func stream(
    _ request: FetchRequest, received: @escaping ([UInt8]) -> Void,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let transfer = Transfer()
    let passOn = {
      let bytes = transfer.shared.takeArrived()
      if !bytes.isEmpty { received(bytes) }
    }
    let number = loop.register(once: false, passOn)
    transfer.shared.reportArrival.put { [mailbox = loop.mailbox] in mailbox.post(number) }
    return submit(request, transfer) { [loop] result in
      loop.forget(number)
      passOn()
      completion(result)
    }
  }

  /// An entry for CURLOPT_RESOLVE.
  private static func resolution(of server: Endpoint, to addresses: [String]) -> String? {
    guard !addresses.isEmpty, addresses != [server.host] else { return nil }
    return "\(server):" + addresses.map { $0.contains(":") ? "[\($0)]" : $0 }.joined(separator: ",")
  }

  private func submit(
    _ request: FetchRequest, _ transfer: Transfer, completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    precondition(Self.isStarted, "libcurl does not start")
    let mailbox = loop.mailbox
    transfers.all[ObjectIdentifier(transfer)] = transfer
    let number = loop.register { [transfers] in
      transfers.all[ObjectIdentifier(transfer)] = nil
      completion(transfer.shared.result.take() ?? .failure(.cancelled))
    }
    let shared = transfer.shared
    let server = request.url.split(separator: "/").dropFirst().first.flatMap { Endpoint(String($0)) }
    let addresses = server.flatMap { names?.addresses(of: $0.host) } ?? []
    let known = server.flatMap { Self.resolution(of: $0, to: addresses) }
    let isQueued = pool.submit { [tls, idle] in
      shared.result.put(CurlRequest(request, shared, tls: tls, idle: idle, resolution: known).run())
      mailbox.post(number)
    }
    if !isQueued {
      shared.result.put(.failure(.busy))
      mailbox.post(number)
    }
    return transfer
  }
}

/// What the loop and a transfer's thread share.
final class SharedTransfer: Sendable {
  let isCancelled = Atomic<Bool>(false)
  let progress = Drop<FetchProgress>()
  let reportProgress = Drop<@Sendable () -> Void>()
  let reportArrival = Drop<@Sendable () -> Void>()
  let result = Drop<Result<FetchResponse, FetchFailure>>()
  /// What has arrived of a streamed body, and the loop has not taken. `maxBodyBytes` bounds it.
  private let arrived = Mutex<[UInt8]>([])

  /// - Returns: whether the loop must be told.
  func addArrived(_ bytes: [UInt8]) -> Bool {
    arrived.withLock { waiting in
      defer { waiting += bytes }
      return waiting.isEmpty
    }
  }

  func takeArrived() -> [UInt8] {
    arrived.withLock { waiting in
      defer { waiting = [] }
      return waiting
    }
  }
}

private final class Transfer: FetchTransfer {
  let shared = SharedTransfer()

  func cancel() { shared.isCancelled.store(true, ordering: .relaxed) }
}

/// libcurl handles between requests. Each keeps its connections open for the next request to the same server.
final class IdleHandles: Sendable {
  private let addresses = Mutex<[UInt]>([])

  deinit {
    while let handle = unsafe take() { unsafe curl_easy_cleanup(handle) }
  }

  func take() -> UnsafeMutableRawPointer? {
    unsafe addresses.withLock { $0.popLast() }.flatMap { unsafe UnsafeMutableRawPointer(bitPattern: $0) }
  }

  func keep(_ handle: UnsafeMutableRawPointer) {
    unsafe curl_easy_reset(handle)
    let address = UInt(bitPattern: handle)
    addresses.withLock { $0.append(address) }
  }
}
