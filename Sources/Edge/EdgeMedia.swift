// The route at which an edge serves players and other edges. It checks signed URLs by itself.
//
// It never answers with a 5xx status: hls.js would retry for half a minute, while a 4xx sends it to the next pathway.

import Base
import Delivery
import HTTP
import Media
import Web
import World

/// Loop-bound.
final class EdgeMedia {
  private struct Checker {
    let addresses: MediaAddresses
    let forPlayers: MediaFiles
    let forEdges: MediaFiles
  }

  /// A URL whose signature has been checked.
  private final class KnownURL {
    let grant: MediaAddresses.Grant
    let endsAt: Int64
    /// These two are set once a player has been served the file as it is stored.
    weak var file: CachedFile?
    var representation: Representation?

    init(grant: MediaAddresses.Grant, endsAt: Int64) {
      self.grant = grant
      self.endsAt = endsAt
    }
  }

  /// A player uses one URL for many ranges, and checking it takes two HMACs.
  private static let maxKnownURLs = 16_384

  let counter = ServedCounter()
  private let cache: any ChunkSource
  private let forPlayers: CacheSource
  private let terms: CurrentTerms
  private let fetchKey: (_ path: String) async throws -> FetchResponse
  private let gate: MediaGate
  private var checker: Checker?
  private var known = BoundedCache<String, KnownURL>(capacity: maxKnownURLs)

  init(
    cache: any ChunkSource, gate: MediaGate, terms: CurrentTerms,
    fetchKey: @escaping (_ path: String) async throws -> FetchResponse
  ) {
    self.cache = cache
    forPlayers = CacheSource(cache, counter: counter, isForPlayers: true)
    self.terms = terms
    self.fetchKey = fetchKey
    self.gate = gate
  }

  var route: Route {
    let route = Route(
      .get, MediaPath.published("{path...}").text, access: .open, priority: .streaming, operation: "media",
      summary: "Returns a published file, as a node does.",
      answers: [
        (200, "The file."), (206, "The requested ranges."), (304, "Not modified."),
        (403, "The URL is invalid or has expired."), (404, "This edge cannot serve it now."),
        (412, "If-Match does not match the file."), (416, "The range is outside the file."),
        (429, "This edge is busy."),
      ], result: .mediaFile
    ) { try await self.serve($0) }
    route.shortcut = { self.serveAtOnce($0, path: $1["path"] ?? "") }
    return route
  }

  func follow(_ newTerms: MediaTerms) {
    terms.value = newTerms
    guard newTerms.keys != checker?.addresses.keys else { return }
    let addresses = newTerms.keys.map(MediaAddresses.init(keys:))
    known.removeAll()
    checker = addresses.map {
      Checker(
        addresses: $0, forPlayers: MediaFiles(source: forPlayers, addresses: $0),
        forEdges: MediaFiles(source: CacheSource(cache, counter: counter, isForPlayers: false), addresses: $0))
    }
  }

  /// Nearly every request: one more range at a URL that has not expired, whose start is cached and checked.
  private func serveAtOnce(_ head: RequestHead, path: String) -> WebResponse? {
    guard let url = known.get(path), terms.nowSeconds < gate.knownEnd(of: url.grant, passEndsAt: url.endsAt),
      let file = url.file, let representation = url.representation,
      case .ranges(let ranges)? = representation.body(for: head),
      ranges.count == 1, let start = cache.readyPiece(ranges[0], of: file)
    else { return nil }
    countClientData(head)
    return representation.answer(range: ranges[0], parts: forPlayers.parts(ranges[0], of: file, from: start))
  }

  private func serve(_ request: WebRequest) async throws -> WebResponse {
    guard let checker else { throw refusal(of: EdgeFailure("it is not registered with the nodes")) }
    let url = try await validURL(request.parameters["path"] ?? "", checker.addresses)
    let grant = url.grant
    let isPlayer = grant.playback != MediaAddresses.fillPlayback
    if isPlayer { countClientData(request.head) }
    do {
      guard isPlayer else { return try await checker.forEdges.serve(grant, request.head) }
      if grant.file.hasSuffix(".\(PublishedFile.keyType)") { return try await key(request.head) }
      let response = try await checker.forPlayers.serve(grant, request.head)
      if url.file == nil { remember(url) }
      return try await gate.charge(response, to: grant, for: request.head)
    } catch let problem as Problem where problem.status < 500 {
      throw problem
    } catch {
      throw isPlayer ? refusal(of: error) : Problem.notFound()
    }
  }

  /// Manifests and subtitles are left out, because their bytes depend on the query.
  private func remember(_ url: KnownURL) {
    guard !PublishedFile.namesOthers(url.grant.file), let published = PublishedFile(name: url.grant.file),
      published.type != PublishedFile.subtitlesType,
      let file = cache.fileInUse(published.cacheKey), file.published.sha256 == published.sha256
    else { return }
    url.file = file
    url.representation = Representation(published, sizeBytes: file.sizeBytes)
  }

  private func validURL(_ path: String, _ addresses: MediaAddresses) async throws(Problem) -> KnownURL {
    guard let url = known.get(path) ?? verify(path, addresses) else {
      counter.counts.refusals[.invalid, default: 0] += 1
      throw MediaAddresses.Refusal.invalid.problem
    }
    do {
      let endsAt = try await gate.admit(url.grant, passEndsAt: url.endsAt)
      if endsAt <= terms.nowSeconds { counter.counts.graceRequests += 1 }
    } catch {
      let isRefused = error.status == 403
      guard isRefused || url.grant.meteredUserID == nil else { throw refusal(of: error) }
      counter.counts.refusals[.expired, default: 0] += 1
      // Even if no node answers, a newer pass would be served.
      throw isRefused ? error : MediaAddresses.Refusal.expired.problem
    }
    return url
  }

  private func verify(_ path: String, _ addresses: MediaAddresses) -> KnownURL? {
    guard let (grant, endsAt) = try? addresses.verified(path) else { return nil }
    let url = KnownURL(grant: grant, endsAt: endsAt)
    known.set(path, url)
    return url
  }

  /// The cause is not shown, because it names hosts of the operator's network.
  private func refusal(of error: any Error) -> Problem {
    if error as? FetchFailure == .busy || error as? DiskFailure == .busy {
      counter.counts.refusals[.busy, default: 0] += 1
      return Problem(429, "busy", "The edge is busy", "Use the next pathway.", retryAfterSeconds: 1)
    }
    counter.counts.refusals[.unavailable, default: 0] += 1
    return .notFound("This edge cannot serve the file now. Use the next pathway.")
  }

  /// An HLS playlist names its key beside its segments. Only a node may give a key out, so it is never cached.
  private func key(_ head: RequestHead) async throws -> WebResponse {
    let answer = try await fetchKey(head.target.path)
    guard [200, 403, 429].contains(answer.status) else { throw EdgeFailure("HTTP \(answer.status)") }
    let type = answer.isSuccess ? "application/octet-stream" : Problem.contentType
    var response = WebResponse(answer.status, contentType: type, bytes: answer.body)
    response.head.add("Cache-Control", "no-store")
    return response
  }

  /// Common Media Client Data (CTA-5004) comes in the query or in headers. It is no part of a signature or a cache key.
  private func countClientData(_ head: RequestHead) {
    let data = head.target.parameter("CMCD") ?? head.value(of: "cmcd-status") ?? head.value(of: "cmcd-session")
    guard let data else { return }
    counter.counts.clientDataRequests += 1
    if data.split(separator: ",").contains("bs") { counter.counts.starvedRequests += 1 }
  }
}
