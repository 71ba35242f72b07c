// A cluster's secrets while a new one takes the place of an old one, without a restart and without signing anybody out:
// the new one is first believed by every node, then used, and the old one believed until what it has signed is over.

import Synchronization

public final class SecretRing: Sendable {
  private let held: Mutex<[[UInt8]]>
  private let derived = Mutex<(secrets: [[UInt8]], purpose: String, keys: [[UInt8]])>(([], "", []))

  /// - Parameter text: a secret a line: the first signs, all are believed.
  public init(_ text: [UInt8]) { held = Mutex(Self.lines(text)) }

  /// All that are believed; the first signs. Empty where there is none.
  public var all: [[UInt8]] { held.withLock { $0 } }

  public var first: [UInt8] { held.withLock { $0.first ?? [] } }

  /// A key derived from each of `all`. The last result is remembered.
  public func keys(for purpose: String) -> [[UInt8]] {
    let secrets = all
    return derived.withLock { last in
      if last.secrets != secrets || last.purpose != purpose {
        last = (secrets, purpose, secrets.map { hmacSHA256(key: $0, Array(purpose.utf8)) })
      }
      return last.keys
    }
  }

  /// Takes others; not ones that nothing could be signed by.
  /// - Returns: whether they were taken.
  public func replace(with text: [UInt8]) -> Bool {
    let secrets = Self.lines(text)
    guard !secrets.isEmpty, secrets.allSatisfy({ $0.count >= BearerTokens.minSecretBytes }) else { return false }
    held.withLock { $0 = secrets }
    return true
  }

  private static func lines(_ text: [UInt8]) -> [[UInt8]] {
    text.split { $0 == 0x0A || $0 == 0x0D }.map { Array($0) }
  }
}
