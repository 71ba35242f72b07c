// The `lease` that a player brings back: when its stream's lease ends, signed, and which node batches its heartbeats.

import Base
import Crypto

public struct LeaseToken {
  private static let signatureBytes = 16

  /// Since 1970.
  let endMilliseconds: Int64
  /// Only a hint for forwarding, so it is not signed.
  public let hostID: UUID?
  private let signature: [UInt8]

  init(for id: UUID, endMilliseconds: Int64, hostID: UUID?, secrets: SecretRing) {
    self.endMilliseconds = endMilliseconds
    self.hostID = hostID
    signature = Self.signature(id, endMilliseconds, secrets.first)
  }

  public init?(_ text: String) {
    let parts = Array(text.utf8).split(separator: UInt8(ascii: "."))
    guard (2...3).contains(parts.count), let end = Int64(String(decoding: parts[0], as: UTF8.self)),
      let signature = Hex.decode(String(decoding: parts[1], as: UTF8.self))
    else { return nil }
    endMilliseconds = end
    hostID = parts.count == 3 ? UUID(String(decoding: parts[2], as: UTF8.self)) : nil
    self.signature = signature
    if parts.count == 3, hostID == nil { return nil }
  }

  var text: String {
    "\(endMilliseconds).\(Hex.encode(signature))" + (hostID.map { "." + $0.description } ?? "")
  }

  func isSigned(for id: UUID, secrets: SecretRing) -> Bool {
    secrets.all.contains { equalInConstantTime(Self.signature(id, endMilliseconds, $0), signature) }
  }

  private static func signature(_ id: UUID, _ endMilliseconds: Int64, _ secret: [UInt8]) -> [UInt8] {
    var message = ByteWriter(reserving: 40)
    message.append(utf8: "stream lease")
    message.uuid(id)
    message.int64(endMilliseconds)
    return Array(hmacSHA256(key: secret, message.bytes).prefix(signatureBytes))
  }
}
