// Finds out whether TLS is why a connection fails, by making a handshake of its own. libcurl and the CQL client say
// little more than that the connection ended; this gives both the same message with a cause and a remedy.

import Base
import LocalSystem
import World

struct TLSDiagnosis {
  /// Under TLS 1.3 a server rejects a client certificate only after the client has finished its handshake.
  private static let alertWait = Duration.milliseconds(500)

  private let connection: Connection
  private let world: World

  init(_ connection: Connection, _ world: World) {
    self.connection = connection
    self.world = world.connecting(tls: [:])
  }

  private var subject: String { "the \(connection.listener.name) at \(connection.endpoint)" }

  /// Before a client that would retry for seconds: throws if the server's certificate is not acceptable.
  func checkHandshake() async throws(CommandFailure) {
    guard let tls = connection.tls else { return }
    try report(await handshake(tls, timeout: .seconds(10), linger: .zero), tls)
  }

  /// After a failure: throws if TLS, or the lack of it, is the cause.
  func explainFailure() async throws(CommandFailure) {
    if let tls = connection.tls {
      return try report(await handshake(tls, timeout: .seconds(10), linger: Self.alertWait), tls)
    }
    // Nothing is sent over this unverified connection.
    guard await handshake(TLSSettings(), timeout: .seconds(2), linger: .zero).isComplete else { return }
    throw CommandFailure(
      "\(subject) requires TLS; name the CA of its certificate with \(connection.origins.authorityFlag)",
      status: APIClient.finalStatus)
  }

  private func report(_ outcome: Handshake.Outcome, _ tls: TLSSettings) throws(CommandFailure) {
    guard case .security(let reason) = outcome.failure else { return }
    throw CommandFailure(message(reason, tls), status: APIClient.finalStatus)
  }

  /// - Parameter reason: OpenSSL's words.
  private func message(_ reason: String, _ tls: TLSSettings) -> String {
    let origins = connection.origins
    if reason.contains("address mismatch") || reason.contains("hostname mismatch") {
      let host = connection.endpoint.host
      let entry = CertificateAuthority.alternativeName(host)
      return
        "the certificate of \(subject) was issued for another host; connect by a name or address that it lists, or"
        + " reissue it with \(entry) in subjectAltName"
    }
    if reason.contains("certificate has expired") || reason.contains("not yet valid") {
      return "cannot trust \(subject) (\(reason)); renew the certificate, or correct this machine's clock"
    }
    if reason.hasPrefix("the peer's certificate") {
      return
        "cannot verify \(subject) against \(tls.authorityFile) (\(reason)); name the CA that issued its certificate"
        + " with \(origins.authorityFlag)"
    }
    if reason.hasPrefix("cannot ") { return "\(reason); check that the file is in PEM format" }
    if reason.contains("alert"), reason.contains("certificate") || reason.contains("unknown ca") {
      return
        "\(subject) requires a client certificate from its CA (\(reason)); pass one with \(origins.certificateFlags)"
    }
    let origin = origins.authority ?? origins.node ?? origins.nodeFlag
    let remedy =
      connection.portAdvice
      ?? "\(origin) turns TLS on: set \(connection.listener.tlsKey) on the node, or connect without TLS"
    return "the TLS handshake with \(subject) failed (\(reason)); \(remedy)"
  }

  private func handshake(_ tls: TLSSettings, timeout: Duration, linger: Duration) async -> Handshake.Outcome {
    await suspend { completion in
      let handler = Handshake(timers: world.timers, linger: linger, completion)
      let stream = world.wire.connect(to: connection.endpoint, security: .tls(tls), handler: handler, timeout: timeout)
      world.timers.schedule(after: timeout) { stream.close() }
    }
  }
}

/// A connection that sends nothing after its handshake.
private final class Handshake: StreamHandler {
  struct Outcome {
    var isComplete: Bool
    var failure: WireFailure?
  }

  private let timers: any Timers
  private let linger: Duration
  private let completion: (Outcome) -> Void
  private var isComplete = false

  init(timers: any Timers, linger: Duration, _ completion: @escaping (Outcome) -> Void) {
    self.timers = timers
    self.linger = linger
    self.completion = completion
  }

  func opened(_ stream: any ByteStream) {
    isComplete = true
    timers.schedule(after: linger) { stream.close() }
  }

  func received(_ bytes: RawSpan) {}

  func closed(_ failure: WireFailure?) { completion(Outcome(isComplete: isComplete, failure: failure)) }
}
