// Where an edge fetches what it lacks: the edges of its site, those of its region, then the nodes. An edge answers
// another only from its cache, so requests never go round in a circle.

import Base
import Delivery
import EdgeAPI
import Media
import MediaStore
import World

struct Upstream: Equatable {
  let origin: String
  let tier: Tier
  /// If a block takes longer, the next upstream is asked.
  var maxBlockTime: Duration?
}

/// Loop-bound.
final class Upstreams {
  enum Outcome {
    case done
    case wrongBytes
    case tooSlow
    /// It did not bring all that was asked for.
    case incomplete(Result<FetchResponse, FetchFailure>)
  }

  /// One that did not answer is asked last for so long.
  private static let penalty = Duration.seconds(5)
  private static let slownessPenalty = Duration.seconds(30)
  /// About 1 Mbit/s.
  private static let maxPeerBlockTime = Duration.seconds(2)

  let fetch: any Fetch
  /// The files of published titles. Nil before the first list.
  var allowed: Set<UInt64>?
  private let control: ControlLink
  private let health: EdgeHealth
  private let clock: any Clock
  /// The one that last had each file.
  private var holders = BoundedCache<UInt64, Upstream>(capacity: 4096)
  private var penalties = BoundedCache<String, Instant>(capacity: 1024)

  init(fetch: any Fetch, control: ControlLink, health: EdgeHealth, clock: any Clock) {
    self.fetch = fetch
    self.control = control
    self.health = health
    self.clock = clock
  }

  func checksums(of file: PublishedFile) async throws -> BlockChecksums {
    var found: BlockChecksums?
    try await ask(for: file) { upstream, request in
      var request = request
      request.timeout = upstream.maxBlockTime ?? request.timeout
      request.url += "?\(MediaFiles.checksumsParameter)=1"
      request.maxBodyBytes = Int64(BlockChecksums.maxEncodedBytes)
      let result: Result<FetchResponse, FetchFailure> = await suspend {
        fetch.start(request, progress: nil, completion: $0)
      }
      if case .failure(.timedOut) = result, upstream.maxBlockTime != nil { return .tooSlow }
      guard case .success(let answer) = result, answer.isSuccess else { return .incomplete(result) }
      found = control.addresses?.verified(answer.body, about: file).flatMap(BlockChecksums.decoded)
      return found == nil ? .wrongBytes : .done
    }
    guard let found else { throw EdgeFailure("no upstream has \(file.name)") }
    return found
  }

  /// Runs `attempt` with one upstream after another, until it is done.
  /// - Parameter attempt: is given a request for the whole file.
  func ask(for file: PublishedFile, attempt: (Upstream, FetchRequest) async throws -> Outcome) async throws {
    var waiting = order(for: file)[...]
    var asked: [Upstream] = []
    var cause = "this edge has not checked in yet"
    var retryAfter: Duration?
    while let upstream = waiting.popFirst(), let addresses = control.addresses {
      guard !asked.contains(upstream) else { continue }
      asked.append(upstream)
      let patience = Duration.seconds(upstream.tier == .origin ? 5 : 2)
      let request = FetchRequest(
        .get, upstream.origin + addresses.fillPath(file, nowSeconds: control.nowSeconds).text,
        connectTimeout: patience / 2, timeout: .seconds(60), idleTimeout: patience)
      switch try await attempt(upstream, request) {
      case .done:
        if upstream.tier == .origin || upstream.maxBlockTime != nil { holders.set(file.cacheKey, upstream) }
        return
      case .tooSlow:
        health.slowUpstreams += 1
        penalties.set(upstream.origin, clock.now + Self.slownessPenalty)
        // A slow upstream is better than none.
        waiting.append(Upstream(origin: upstream.origin, tier: upstream.tier))
      case .wrongBytes, .incomplete(.failure(.tooLarge)):
        health.gotWrongBytes(from: upstream.origin, file: file.name)
        penalties.set(upstream.origin, clock.now + Self.penalty)
        cause = "\(upstream.origin) sent wrong bytes"
      case .incomplete(.failure(.busy)): throw FetchFailure.busy
      case .incomplete(.failure(let failure)):
        health.unreachableUpstreams += 1
        penalties.set(upstream.origin, clock.now + Self.penalty)
        cause = "\(upstream.origin): \(failure)"
      case .incomplete(.success(let answer)):
        cause = "\(upstream.origin): HTTP \(answer.status)"
        if let wait = answer.retryAfter {
          retryAfter = wait
          penalties.set(upstream.origin, clock.now + wait)
        }
        // Only the nodes of the configuration are believed, so there is no chain of redirects.
        guard control.nodes.contains(upstream.origin), let holder = Self.redirection(in: answer) else { continue }
        waiting.insert(Upstream(origin: holder, tier: .origin), at: waiting.startIndex)
      }
    }
    throw EdgeFailure("no upstream has \(file.name) (the last: \(cause))", retryAfter: retryAfter)
  }

  private func order(for file: PublishedFile) -> [Upstream] {
    // Two edges would otherwise give each other a purged file back, which the nodes may refuse.
    let isAllowed = allowed?.contains(file.cacheKey) ?? true
    let peers = (isAllowed ? control.instructions?.peers ?? [] : []).map {
      Upstream(origin: $0.url, tier: $0.isInSite ? .site : .region, maxBlockTime: Self.maxPeerBlockTime)
    }
    let known = holders.get(file.cacheKey).map { [$0] } ?? []
    let all =
      known.filter { $0.tier == .origin || peers.contains($0) } + peers
      + control.nodes.map { Upstream(origin: $0, tier: .origin) }
    let ordered = Tier.allCases.flatMap { tier in all.filter { $0.tier == tier } }
    let now = clock.now
    let failing = ordered.filter { penalties.get($0.origin).map { now < $0 } ?? false }
    return ordered.filter { !failing.contains($0) } + failing
  }

  private static func redirection(in answer: FetchResponse) -> String? {
    guard answer.status == 307, let location = answer.header("Location"),
      let path = location.firstRange(of: MediaPath.published("").text)
    else { return nil }
    return String(location[..<path.lowerBound])
  }
}
