// A private CA and the certificates that it issues, made with the openssl command. Keys are ECDSA P-256.

import Base
import World

public struct CertificateAuthority {
  public static let certificateDays = 825
  private static let authorityDays = 3650

  let runner: ProgramRunner
  /// The path of its certificate and its key, without `.pem` and `.key`.
  public let stem: String

  public init(runner: ProgramRunner, stem: String) {
    self.runner = runner
    self.stem = stem
  }

  public static func alternativeName(_ host: String) -> String {
    (InternetAddress.bytes(host) == nil ? "DNS:" : "IP:") + host
  }

  public func create(name: String) async throws {
    let extensions = ["basicConstraints=critical,CA:TRUE,pathlen:0", "keyUsage=critical,keyCertSign,cRLSign"]
    try await request(stem, name: name, extensions: extensions, options: ["-days", "\(Self.authorityDays)"])
  }

  /// Writes `target`.pem and `target`.key.
  /// - Parameter usage: the extended key usage, in OpenSSL's words.
  public func issue(_ target: String, addresses: [String], names: [String] = [], usage: String) async throws {
    let alternatives = (addresses + names).map(Self.alternativeName)
    let extensions = [
      "basicConstraints=critical,CA:FALSE", "keyUsage=critical,digitalSignature", "extendedKeyUsage=\(usage)",
      "authorityKeyIdentifier=keyid", "subjectAltName=\(alternatives.joined(separator: ","))",
    ]
    let options = ["-days", "\(Self.certificateDays)", "-CA", "\(stem).pem", "-CAkey", "\(stem).key"]
    try await request(target, name: String(addresses[0].prefix(64)), extensions: extensions, options: options)
  }

  private func request(_ target: String, name: String, extensions: [String], options: [String]) async throws {
    // No configuration file: the system's would make every certificate a CA.
    var arguments = ["openssl", "req", "-x509", "-config", "/dev/null", "-subj", "/O=Marquee/CN=\(name)"]
    arguments += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-passin", "pass:"]
    arguments += ["-keyout", "\(target).key", "-out", "\(target).pem"] + options
    arguments += (["subjectKeyIdentifier=hash"] + extensions).flatMap { ["-addext", $0] }
    let outcome = try await runner.run(
      ProcessCommand(arguments: arguments, limits: ProcessLimits(wallTime: .seconds(120))),
      ifMissing: "openssl was not found. Install OpenSSL 3 (apt-get install openssl).")
    // openssl does not report every failed write.
    let isWritten = ["key", "pem"].allSatisfy { ((try? Files.size("\(target).\($0)")) ?? 0) > 0 }
    guard outcome.status.isSuccess, isWritten else {
      throw CommandFailure(
        "openssl cannot make the certificate of \(name) (\(outcome.lastLine)). "
          + "It needs OpenSSL 3, free disk space, and each CA's certificate with its unencrypted key.")
    }
  }
}
