// What stands at the address of a title's keys. ClearKey's are handed out; a key server's never are, and a device's
// challenge goes on to the server of its system. The URL's signed name says which keys the plan gets.

import Base
import Crypto
import HTTP
import KeyServer
import Media
import Web
import World

/// Loop-bound.
public final class Licences {
  /// Returns the stored bytes of a whole set, or throws if they may not be had now. A key server's are empty.
  public typealias FindKeys = (KeyName) async throws -> (videoID: String, keys: [UInt8])?

  static let maxChallengeBytes = 32 << 10

  /// When the download ends that a playback belongs to, in seconds since 1970; nil for a stream.
  public var downloadEndSeconds: (_ playback: UUID) async throws -> Int64? = { _ in nil }
  private let server: KeyServer?
  private let findKeys: FindKeys
  private let clock: any Clock
  /// By playback, so that no one of them takes the server from all others.
  private var rates = RequestRates(perSecond: 1, burstSeconds: 10)

  public init(server: KeyServer?, clock: any Clock, findKeys: @escaping FindKeys) {
    self.server = server
    self.clock = clock
    self.findKeys = findKeys
  }

  /// The key itself, as HLS has it, and of several the highest tier's; or FairPlay's certificate.
  func fetch(_ grant: MediaAddresses.Grant) async throws -> WebResponse {
    let (name, _, stored) = try await find(grant)
    if stored.isEmpty { return try await ask(for: grant) { try await $0.certificate() } }
    guard let highest = name.keys.last else { throw Problem.notFound() }
    return Self.bytes(highest.key(in: stored))
  }

  /// ClearKey's answer is that of Encrypted Media Extensions, section 9.1. It has all of the URL's keys, whichever are
  /// asked for, so a player needs no further licence to switch renditions.
  func answer(_ challenge: [UInt8], of system: DRMSystem?, _ grant: MediaAddresses.Grant) async throws -> WebResponse {
    let (name, videoID, stored) = try await find(grant)
    guard stored.isEmpty == (system != nil) else { throw Self.otherSystem }
    if let system {
      let end = try await downloadEndSeconds(grant.playback)
      let terms = LicenceTerms(videoID: videoID, keys: name, grant: grant, downloadEndSeconds: end)
      return try await ask(for: grant) { try await $0.licence(system, for: challenge, terms) }
    }
    let entries = name.keys.map { key in
      JSON.object([
        "kty": "oct", "kid": .string(Base64URL.encode(key.id)), "k": .string(Base64URL.encode(key.key(in: stored))),
      ])
    }
    return WebResponse(json: .object(["keys": .array(entries), "type": "temporary"]))
  }

  private func find(_ grant: MediaAddresses.Grant) async throws -> (name: KeyName, videoID: String, stored: [UInt8]) {
    guard let name = KeyName(fileName: grant.file), let (videoID, stored) = try await findKeys(name.wholeSet) else {
      throw Problem.notFound()
    }
    return (name, videoID, stored)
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
