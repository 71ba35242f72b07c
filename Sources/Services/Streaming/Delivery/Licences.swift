// What stands at the address of a title's key. ClearKey's is handed out; a key server's never is, and a device's
// challenge goes on to the server of its system.

import Base
import Crypto
import HTTP
import KeyServer
import Media
import Web
import World

/// Loop-bound.
public final class Licences {
  /// Answers whose key has a name, or throws where it may not be had now. A key server's is empty.
  public typealias FindKey = (PublishedFile) async throws -> (videoID: String, key: [UInt8])?

  static let maxChallengeBytes = 32 << 10

  private let server: KeyServer?
  private let findKey: FindKey
  private let clock: any Clock
  /// By playback, so that no one of them takes the server from all others.
  private var rates = RequestRates(perSecond: 1, burstSeconds: 10)

  public init(server: KeyServer?, clock: any Clock, findKey: @escaping FindKey) {
    (self.server, self.clock, self.findKey) = (server, clock, findKey)
  }

  /// The key itself, as HLS has it; or FairPlay's certificate.
  func fetch(_ grant: MediaAddresses.Grant) async throws -> WebResponse {
    let key = try await find(grant).key
    return key.isEmpty ? try await ask(for: grant) { try await $0.certificate() } : Self.bytes(key)
  }

  /// ClearKey's answer is that of Encrypted Media Extensions, section 9.1: the title's one key, whichever are asked
  /// for.
  func answer(_ challenge: [UInt8], of system: DRMSystem?, _ grant: MediaAddresses.Grant) async throws -> WebResponse {
    let (name, videoID, key) = try await find(grant)
    guard key.isEmpty == (system != nil) else { throw Self.otherSystem }
    if let system {
      return try await ask(for: grant) {
        try await $0.licence(system, for: challenge, videoID: videoID, playback: grant.playback.description)
      }
    }
    let id = Base64URL.encode(Encryption.keyID(name))
    let entry = JSON.object(["kty": "oct", "kid": .string(id), "k": .string(Base64URL.encode(key))])
    return WebResponse(json: .object(["keys": .array([entry]), "type": "temporary"]))
  }

  private func find(_ grant: MediaAddresses.Grant) async throws -> (name: PublishedFile, videoID: String, key: [UInt8])
  {
    guard let name = PublishedFile(name: grant.file), name.type == PublishedFile.keyType,
      let (videoID, key) = try await findKey(name)
    else { throw Problem.notFound() }
    return (name, videoID, key)
  }

  private func ask(for grant: MediaAddresses.Grant, _ question: (KeyServer) async throws -> [UInt8]) async throws
    -> WebResponse
  {
    guard let server else { throw Self.otherSystem }
    guard rates.take(grant.playback.description, now: clock.now) else {
      throw Problem(
        429, "rate", "Too many requests", "A playback session may request one licence per second.", retryAfterSeconds: 1
      )
    }
    do { return Self.bytes(try await question(server)) } catch KeyServer.Failure.unknown {
      throw Self.otherSystem
    } catch KeyServer.Failure.refused(let status) {
      throw Problem(403, "drm", "The licence request was refused", "The licence server returned HTTP status \(status).")
    } catch {
      throw Problem(503, "drm-server", "The licence server is unavailable", "Try again.", retryAfterSeconds: 2)
    }
  }

  private static let otherSystem = Problem.badRequest(
    "This DRM system is not available for the title. Use the manifest's drm.license_url unchanged.")

  private static func bytes(_ bytes: [UInt8]) -> WebResponse {
    var response = WebResponse(200, contentType: "application/octet-stream", bytes: bytes)
    response.head.add("Cache-Control", "no-store")
    return response
  }
}
