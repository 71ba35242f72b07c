// Somebody else's servers, for Widevine, PlayReady and FairPlay: one gives the encoder a title's keys, the others give
// devices their licences. A device reaches these only through a node, which has seen that it may play the title.

import Base
import Crypto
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

  private static let maxAnswerBytes: Int64 = 256 << 10
  /// A PlayReady server is a SOAP service. A device cannot choose another of its operations.
  private static let playReadyHeaders = [
    FetchHeader("Content-Type", "text/xml; charset=utf-8"),
    FetchHeader("SOAPAction", #""http://schemas.microsoft.com/DRM/2007/03/protocols/AcquireLicense""#),
  ]

  private let keysURL: String
  private let authorization: String
  private let licenceURLs: [DRMSystem: String]
  private let certificateURL: String
  private let fetch: any Fetch
  /// If set, key requests carry an AWS signature instead of `authorization`.
  public var keySigning: (() -> FetchSigning)?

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
  public func keys(of keySet: TitleKeySet) async throws(MediaFailure) -> [ContentKey] {
    var document = CPIX(keySet: keySet)
    let keys = try await exchange(document)
    guard keySet.scheme == .cbcs, keySet.systems.contains(.fairplay) else { return keys }
    // FairPlay's licence holds the IV, so the server must know it. One that the server chose is never replaced.
    document.proposingVectors = zip(document.names, keys).filter { $1.vector == nil }.map(\.0)
    return document.proposingVectors.isEmpty ? keys : try await exchange(document)
  }

  private func exchange(_ document: CPIX) async throws(MediaFailure) -> [ContentKey] {
    let body = Array(document.request.utf8)
    let signing = keySigning?()
    var headers = [FetchHeader("Content-Type", "application/xml"), FetchHeader("X-Speke-Version", "2.0")]
    if signing != nil { headers.append(FetchHeader("x-amz-content-sha256", Hex.encode(SHA256.digest(body)))) }
    let answer: [UInt8]
    do { answer = try await ask(.post, keysURL, headers, body: .bytes(body), signing: signing) } catch {
      let isDenied = error == .refused(401) || error == .refused(403)
      let remedy = isDenied ? ". Check drm.credentials_file, or drm.aws_credentials_file and drm.aws_region" : ""
      throw MediaFailure(.keyServerFailed, "\(error)\(remedy)")
    }
    return try document.keys(in: answer)
  }

  /// A challenge is sealed, and may ask for any key: the server is told what it may give.
  public func licence(_ system: DRMSystem, for challenge: [UInt8], _ terms: LicenceTerms) async throws(Failure)
    -> [UInt8]
  {
    let format =
      system == .playready ? Self.playReadyHeaders : [FetchHeader("Content-Type", "application/octet-stream")]
    return try await ask(.post, licenceURLs[system], format + terms.headers, body: .bytes(challenge))
  }

  /// What a FairPlay device needs before it can ask.
  public func certificate() async throws(Failure) -> [UInt8] { try await ask(.get, certificateURL, []) }

  private func ask(
    _ method: FetchMethod, _ url: String?, _ headers: [FetchHeader], body: FetchBody = .none,
    signing: FetchSigning? = nil
  ) async throws(Failure) -> [UInt8] {
    guard let url, !url.isEmpty else { throw .unknown }
    let credentials = authorization.isEmpty || signing != nil ? [] : [FetchHeader("Authorization", authorization)]
    var request = FetchRequest(
      method, url, headers: headers + credentials, body: body, maxBodyBytes: Self.maxAnswerBytes, timeout: .seconds(5))
    request.signing = signing
    let answer: FetchResponse
    do { answer = try await fetch.send(request) } catch { throw .away("\(error)") }
    if (400..<500).contains(answer.status) { throw .refused(answer.status) }
    guard answer.isSuccess else { throw .away("HTTP status \(answer.status)") }
    return answer.body
  }
}
