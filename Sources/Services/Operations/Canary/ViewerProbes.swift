// Probes of the API, through the dispatcher that clients' requests pass. The viewer is a profile named after the node,
// without an account that anybody could sign in to, and it asks for a real title: the catalogue holds nothing of it.

import Base
import Crypto
import HTTP
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class ViewerProbes {
  private static let place = Endpoint("127.0.0.1", 0)
  /// All its manifests name one playback. New ones would leave a stream and a decision behind each second.
  private static let playback = TimeUUIDs.first(atMilliseconds: 0)

  private let session: AvailableSession
  private let viewer: UUID
  private let dispatcher: () -> Dispatcher
  private let bearerTokens: BearerTokens?
  private let clock: any Clock
  private var hasProfile = false
  private var title: String?
  private var isTitleGranted = false

  /// - Parameter bearerTokens: nil: the API admits nobody, and is not probed.
  public init(
    session: AvailableSession, hostID: UUID, dispatcher: @escaping () -> Dispatcher, bearerTokens: BearerTokens?,
    clock: any Clock
  ) {
    self.session = session
    self.dispatcher = dispatcher
    self.bearerTokens = bearerTokens
    self.clock = clock
    viewer = hostID
  }

  func home() async throws {
    try await ask(.get, "/api/v1/home?profile_id=\(viewer)").require("rows")
  }

  func manifest() async throws {
    if !isTitleGranted { title = try await nextTitle() }
    guard let title else { throw NothingToProbe(reason: "no title is published") }
    let body = JSON.object([
      "video_id": .string(title), "profile_id": .string("\(viewer)"), "device": .object(["type": "canary"]),
    ])
    let answer = try await ask(.post, "/api/v1/playback/manifest", body: body.utf8)
    // A title that is not for this viewer is rightly refused; the next one may be.
    let isRefused = answer.status == 403 && answer.problem != "blocked" || answer.problem == "no-title"
    isTitleGranted = answer.status == 200
    if !isRefused { try answer.require("manifests") }
  }

  /// Around the ring.
  private func nextTitle() async throws -> String? {
    if let title, let next = try await session.read(EncodeTable.page(.length, after: title, limit: 1)).first {
      return try next.videoID
    }
    return try await session.read(EncodeTable.page(.length, limit: 1)).first?.videoID
  }

  private func ask(_ method: HTTPMethod, _ path: String, body: [UInt8] = []) async throws -> Answer {
    let head = try head(method, path, bodyBytes: body.count)
    if !hasProfile {
      try await session.write(
        ProfileTable.insert(viewer, userID: viewer, .init(name: "canary", maturityLevel: "adult")))
    }
    let answer = Answer(await serve(head, body))
    hasProfile = answer.problem != "no-profile"
    return answer
  }

  private func head(_ method: HTTPMethod, _ path: String, bodyBytes: Int) throws -> RequestHead {
    guard let bearerTokens else { throw NothingToProbe(reason: "the node has no token secret") }
    let now = clock.wallSeconds
    let token = bearerTokens.mint(
      BearerClaims(subject: "\(viewer)", audience: BearerTokens.apiAudience, issuedAt: now, expiresAt: now + 60))
    guard let head = RequestHead(method, path, fields: [("Authorization", "Bearer \(token)")], bodyBytes: bodyBytes)
    else {
      throw ProbeFailure(description: "the probe's own request could not be parsed")
    }
    return head
  }

  private func serve(_ head: RequestHead, _ body: [UInt8]) async -> WebResponse {
    switch dispatcher().decide(head) {
    case .answer(let response): return response
    case .serve(var admitted):
      admitted.time = Self.playback
      return await suspend { resume in
        dispatcher().serve(admitted, head, body: RequestBody(body), local: Self.place, peer: Self.place, answer: resume)
      }
    }
  }
}

private struct Answer {
  let status: Int
  private let json: JSON?

  init(_ response: WebResponse) {
    var body: [UInt8] = []
    for case .bytes(let bytes) in response.parts { body += bytes }
    status = response.head.status
    json = try? JSON(parsing: body)
  }

  /// The last part of a problem's type.
  var problem: Substring? { json?["type"]?.string?.split(separator: ":").last }

  func require(_ member: String) throws {
    guard status == 200, json?[member] != nil else {
      throw ProbeFailure(description: "\(status) \(json?["title"]?.string ?? "without \(member)")")
    }
  }
}
