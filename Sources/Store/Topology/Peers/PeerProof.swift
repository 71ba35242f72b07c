// How two nodes show one another that they know the cluster's secret, without saying it. Each names a number of its
// own, new for this connection; then each seals both numbers and its hello. What somebody has seen on another
// connection, or gets from the other side of this one, is worth nothing here. Until the node that connects has shown
// that it knows the secret, it is told nothing but a number.
//
//     connects:  challenge (number)      sealedHello (seal, hello)
//     accepts:            challenge (number)        sealedHello (seal, hello)
//
// It keeps out who can reach the port. Who can change what is on its way needs to be kept out by TLS.

import Base
import Crypto

struct PeerProof {
  enum Side: UInt8 {
    case connects = 1
    case accepts = 2

    var other: Side { self == .connects ? .accepts : .connects }
  }

  static let numberBytes = 32
  private static let sealBytes = 32

  private let secret: [UInt8]
  private let side: Side
  /// This side's number.
  let number: [UInt8]
  private var theirs: [UInt8]?

  /// - Parameter number: random bytes.
  init(secret: [UInt8], side: Side, number: [UInt8]) {
    self.secret = secret
    self.side = side
    self.number = number
  }

  /// Takes the other side's number; once.
  mutating func challenged(_ payload: RawSpan) throws(DecodeError) {
    guard theirs == nil, payload.byteCount == Self.numberBytes else { throw .badValue("challenge") }
    theirs = payload.copied()
  }

  /// The seal and the hello behind it; nil before the other side has named its number.
  func sealed(_ hello: some ByteCodable) -> [UInt8]? {
    let hello = hello.encoded
    return seal(hello, by: side).map { $0 + hello }
  }

  /// The other side's hello.
  /// - Throws: where it was not sealed with the same secret, for this connection.
  func opened<Greeting: ByteCodable>(_ payload: RawSpan) throws(DecodeError) -> Greeting {
    var reader = ByteReader(payload)
    let given = try reader.bytes(Self.sealBytes)
    guard let wanted = seal(reader.rest().copied(), by: side.other), equalInConstantTime(given, wanted) else {
      throw .badValue("proof of the cluster's secret")
    }
    return try Greeting(from: &reader)
  }

  private func seal(_ hello: [UInt8], by sealer: Side) -> [UInt8]? {
    guard let theirs else { return nil }
    let numbers = side == .connects ? number + theirs : theirs + number
    return hmacSHA256(key: secret, [sealer.rawValue] + numbers + hello)
  }
}
