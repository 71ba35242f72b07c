// Somebody else's servers, for Widevine, PlayReady and FairPlay: one gives the encoder a title's key, the others give
// devices their licences. A device reaches these only through a node, which has seen that it may play the title.

import Media
import World

/// Loop-bound.
public struct KeyServer {
  public enum Failure: Error, Equatable, CustomStringConvertible {
    /// This node has no address for it.
    case unknown
    /// With a status of 400 to 499.
    case refused(Int)
    case away(String)

    public var description: String {
      switch self {
      case .unknown: "no server is set under drm in this node's configuration"
      case .refused(let status): "HTTP status \(status)"
      case .away(let why): why
      }
    }
  }

  private static let maxAnswerBytes: Int64 = 64 << 10

  private let keysURL: String
  private let authorization: String
  private let licenceURLs: [DRMSystem: String]
  private let certificateURL: String
  private let fetch: any Fetch

  /// - Parameters:
  ///   - authorization: the header's value, sent to all of them; may be empty.
  ///   - licenceURLs: titles are made for the systems that have one.
  ///   - certificateURL: FairPlay's; may be empty.
  ///   - fetch: its own, so that no device waits behind a file that is copied.
  public init(
    keysURL: String, authorization: String, licenceURLs: [DRMSystem: String], certificateURL: String, fetch: any Fetch
  ) {
    (self.keysURL, self.authorization, self.fetch) = (keysURL, authorization, fetch)
    (self.licenceURLs, self.certificateURL) = (licenceURLs, certificateURL)
  }

  public var systems: [DRMSystem] { DRMSystem.allCases.filter { licenceURLs[$0] != nil } }

  /// The same each time that it is asked for.
  /// - Throws: `keyServerFailed`.
  public func key(of videoID: String, _ scheme: Recipe.Protection, for systems: [DRMSystem]) async throws(MediaFailure)
    -> ContentKey
  {
    let document = CPIX(videoID: videoID, scheme: scheme, systems: systems)
    let headers = [FetchHeader("Content-Type", "application/xml"), FetchHeader("X-Speke-Version", "2.0")]
    let answer: [UInt8]
    do { answer = try await ask(.post, keysURL, headers, body: .bytes(Array(document.request.utf8))) } catch {
      throw MediaFailure(.keyServerFailed, "\(error)")
    }
    return try document.key(in: answer)
  }

  /// A challenge is sealed, and may ask for any key: the server is told the one that it may give.
  public func licence(
    _ system: DRMSystem, for challenge: [UInt8], videoID: String, playback: String
  ) async throws(Failure) -> [UInt8] {
    let headers = [
      FetchHeader("Content-Type", system == .playready ? "text/xml" : "application/octet-stream"),
      FetchHeader("X-Content-Id", videoID), FetchHeader("X-Playback-Session-Id", playback),
      FetchHeader("X-Key-Id", Encryption.keyUUID(Encryption.keyName(of: videoID, isLicensed: true))),
    ]
    return try await ask(.post, licenceURLs[system], headers, body: .bytes(challenge))
  }

  /// What a FairPlay device needs before it can ask.
  public func certificate() async throws(Failure) -> [UInt8] { try await ask(.get, certificateURL, []) }

  private func ask(
    _ method: FetchMethod, _ url: String?, _ headers: [FetchHeader], body: FetchBody = .none
  ) async throws(Failure) -> [UInt8] {
    guard let url, !url.isEmpty else { throw .unknown }
    let credentials = authorization.isEmpty ? [] : [FetchHeader("Authorization", authorization)]
    let request = FetchRequest(
      method, url, headers: headers + credentials, body: body, maxBodyBytes: Self.maxAnswerBytes, timeout: .seconds(5))
    let answer: FetchResponse
    do { answer = try await fetch.send(request) } catch { throw .away("\(error)") }
    if (400..<500).contains(answer.status) { throw .refused(answer.status) }
    guard answer.isSuccess else { throw .away("HTTP status \(answer.status)") }
    return answer.body
  }
}
