// Webhooks, as Stripe makes them (docs.stripe.com/webhooks): the test provider's and our own are signed the same way.
//
// What one says is not believed beyond whom it is about: the provider is asked how things stand. So it does not matter
// how often they come, or in which order.

import Base
import Crypto
import Web

/// `t=SECONDS,v1=HEX`: an HMAC-SHA256 of the time, a dot and the body.
public enum WebhookSignature {
  private static let toleranceSeconds: Int64 = 300

  public static func header(for body: [UInt8], secret: [UInt8], atSeconds time: Int64) -> String {
    "t=\(time),v1=\(Hex.encode(digest(body, secret, time)))"
  }

  /// - Throws: 400 where none of its signatures is right, or its time is not near.
  public static func check(_ header: String?, of body: [UInt8], secret: [UInt8], nowSeconds: Int64) throws(Problem) {
    func values(_ name: String) -> [Substring] {
      (header ?? "").split(separator: ",").filter { $0.hasPrefix(name) }.map { $0.dropFirst(name.count) }
    }
    guard let time = values("t=").first.flatMap({ Int64($0) }), case let right = digest(body, secret, time),
      values("v1=").contains(where: { equalInConstantTime(Hex.decode($0) ?? [], right) })
    else {
      throw Problem(
        400, "signature", "The signature is invalid",
        "Check that billing.webhook_secret_file contains this endpoint's signing secret.")
    }
    guard (nowSeconds - toleranceSeconds...nowSeconds + toleranceSeconds).contains(time) else {
      throw Problem(
        400, "signature-time", "The signature has expired",
        "Its timestamp must be within \(toleranceSeconds) seconds of the node's clock.")
    }
  }

  private static func digest(_ body: [UInt8], _ secret: [UInt8], _ time: Int64) -> [UInt8] {
    hmacSHA256(key: secret, Array("\(time).".utf8) + body)
  }
}
