// A further loop of an edge. It serves its own connections, and asks the first loop for whatever an edge has only once:
// the cache, the streams' state, and the contact with the nodes.

import Base
import Delivery
import HTTPServer
import Media
import Web
import World

/// How an edge's loops reach each other.
public struct EdgeLoops: Sendable {
  /// Called on the loop that has a file open. The result makes another loop's handle, given that loop's disk.
  public typealias FileSharing = @Sendable (any DiskFile) -> SharedFile
  public typealias SharedFile = @Sendable (any Disk) -> (any DiskFile)?

  public let workers: [Inbox<EdgeWorker>]
  let server = Inbox<EdgeServer>()
  let share: FileSharing

  /// - Parameter count: with the first loop.
  public init(count: Int, share: @escaping FileSharing) {
    workers = (1..<count).map { _ in Inbox() }
    self.share = share
  }
}

/// Loop-bound.
public final class EdgeWorker {
  public var listener: HTTPListener { serving.listener }
  let serving: MediaServing
  let cache: RemoteCache
  let world: World
  let end: () -> Void

  /// - Parameters:
  ///   - inbox: one of `loops.workers`.
  ///   - wake: makes this loop run a tick, from any thread.
  ///   - end: stops this loop.
  public init(
    settings: EdgeSettings, loops: EdgeLoops, inbox: Inbox<EdgeWorker>, world: World, log: Logger,
    wake: @escaping @Sendable () -> Void, end: @escaping () -> Void
  ) {
    self.world = world
    self.end = end
    let caller = Caller(world: world, wake: wake)
    let terms = CurrentTerms(clock: world.clock)
    cache = RemoteCache(loops: loops, caller: caller, world: world)
    serving = MediaServing(
      cache: cache, streams: RemoteStreams(server: loops.server, caller: caller, terms: terms), terms: terms,
      maxConnections: settings.connectionsPerLoop, world: world, log: log,
      key: { path in try await caller.ask(loops.server) { try await $0.fetchKey(at: path) } },
      health: { _ = try await caller.ask(loops.server) { try $0.checkAvailable() } },
      probe: { nonce in try await caller.ask(loops.server) { try await $0.answerProbe(nonce) } }, name: settings.name)
    inbox.serve(self, world: world, wake: wake)
  }
}

/// Decides on a fresh pass by itself, and leaves the rest to the first loop. Loop-bound.
private final class RemoteStreams: StreamAdmission {
  private let server: Inbox<EdgeServer>
  private let caller: Caller
  private let terms: CurrentTerms

  init(server: Inbox<EdgeServer>, caller: Caller, terms: CurrentTerms) {
    self.server = server
    self.caller = caller
    self.terms = terms
  }

  func knownEnd(of stream: UUID, passEndsAt: Int64) -> Int64 { isFresh(passEndsAt) ? passEndsAt : 0 }

  func admit(_ stream: UUID, passEndsAt: Int64) async throws(Problem) -> Int64 {
    if isFresh(passEndsAt) { return passEndsAt }
    return try await ask { try await $0.streams.admit(stream, passEndsAt: passEndsAt) }
  }

  func spend(_ cost: StreamCheck) async throws(Problem) -> Int64 {
    try await ask { try await $0.streams.spend(cost) }
  }

  private func isFresh(_ passEndsAt: Int64) -> Bool {
    KnownStreams.isFresh(passEndsAt: passEndsAt, nowSeconds: terms.nowSeconds, passSeconds: terms.value.passSeconds)
  }

  private func ask(_ body: @escaping @Sendable (EdgeServer) async throws -> Int64) async throws(Problem) -> Int64 {
    do { return try await caller.ask(server, body) } catch { throw Problem(error) }
  }
}
