// The keys that sign requests to S3 or to a key server. The file is read again while the node runs, so that another
// program can renew temporary credentials. No other source of credentials is consulted.

import Base
import LocalSystem
import World

/// Loop-bound.
final class AWSCredentialsFile {
  private static let maxBytes = 64 << 10
  private static let reloadInterval = Duration.seconds(1)

  private let path: String
  private let clock: any Clock
  private let log: Logger
  private var keys: AWSKeys
  private var readAt: Instant
  private var isBroken = false

  init(path: String, clock: any Clock, log: Logger) throws {
    self.path = path
    self.clock = clock
    self.log = log
    keys = try Self.read(path)
    readAt = clock.now
  }

  /// While the file is unusable, the last good keys stay in use.
  var current: AWSKeys {
    guard clock.now - readAt >= Self.reloadInterval else { return keys }
    readAt = clock.now
    do {
      keys = try Self.read(path)
      isBroken = false
    } catch {
      if !isBroken { log.warning("cannot reload credentials; keeping the previous ones", ["why": "\(error)"]) }
      isBroken = true
    }
    return keys
  }

  private static func read(_ path: String) throws -> AWSKeys {
    try Files.checkSecret(path)
    return try parse(String(decoding: try Files.read(path, maxBytes: maxBytes), as: UTF8.self), path: path)
  }

  /// Takes `ACCESS_KEY:SECRET_KEY`, the AWS CLI's credentials file, or its environment variables.
  static func parse(_ text: String, path: String) throws(CommandFailure) -> AWSKeys {
    let lines = text.split(whereSeparator: \.isNewline).map(trimmed).filter {
      !$0.isEmpty && !$0.hasPrefix("#") && !$0.hasPrefix(";")
    }
    let profiles = profiles(in: lines)
    if profiles.isEmpty, let line = lines.first {
      let parts = line.split(separator: ":", maxSplits: 1).map(trimmed)
      if parts.count == 2 { return AWSKeys(accessKey: parts[0], secretKey: parts[1]) }
    }
    guard profiles.count <= 1 || profiles["default"] != nil else {
      throw CommandFailure("\(path) has several profiles: name the one to use [default]")
    }
    let values = profiles["default"] ?? profiles.values.first ?? [:]
    guard let accessKey = values["aws_access_key_id"], let secretKey = values["aws_secret_access_key"] else {
      throw CommandFailure(
        "\(path) must contain ACCESS_KEY:SECRET_KEY, or the lines aws_access_key_id = ... and"
          + " aws_secret_access_key = ...")
    }
    return AWSKeys(accessKey: accessKey, secretKey: secretKey, sessionToken: values["aws_session_token"])
  }

  /// The `aws_` settings of each profile, with their names in lower case.
  private static func profiles(in lines: [String]) -> [String: [String: String]] {
    var profiles: [String: [String: String]] = [:]
    var profile = "default"
    for line in lines {
      if line.hasPrefix("["), line.hasSuffix("]") { profile = trimmed(line.dropFirst().dropLast()) }
      let parts = line.trimmingPrefix("export ").split(separator: "=", maxSplits: 1).map(trimmed)
      guard parts.count == 2, parts[0].lowercased().hasPrefix("aws_"), !parts[0].contains(":") else { continue }
      let value = parts[1].filter { $0 != "\"" && $0 != "'" }
      if !value.isEmpty { profiles[profile, default: [:]][parts[0].lowercased()] = value }
    }
    return profiles
  }

  private static func trimmed(_ text: Substring) -> String {
    let isBlank: (Character) -> Bool = { $0.isWhitespace || $0 == "\u{FEFF}" }
    return String(text.drop(while: isBlank).reversed().drop(while: isBlank).reversed())
  }
}
