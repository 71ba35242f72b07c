// A write for another datacenter: it crosses once, to one replica there, which passes it on to the others and says for
// each what came of it. Cassandra's forwarded replicas answer the coordinator themselves; here the one that passes on
// collects, so that all answers come on the connection that the coordinator asked on, and the end of that connection is
// the end of all of them. The price is one more hop within the datacenter before an answer crosses.

import Base
import Data
import Peers

struct ForwardedWrite: ByteCodable {
  /// Replicas of one datacenter besides the one that passes on.
  static let maxHosts = 1024

  /// Whom to pass it on to.
  var others: [UUID]
  var write: DatedMutation
  /// As `DatedMutation.encode` writes it: it is passed on as it came.
  var encoded: [UInt8]

  init(to others: [UUID], write: DatedMutation, encoded: [UInt8]) {
    self.others = others
    self.write = write
    self.encoded = encoded
  }

  func encode(to writer: inout ByteWriter) {
    writer.list(others)
    writer.append(encoded)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    others = try reader.list(max: Self.maxHosts)
    encoded = reader.rest().copied()
    write = try DatedMutation(from: &reader)
  }
}

/// What came of a forwarded write at one replica.
struct ForwardAnswer: ByteCodable, Equatable {
  var hostID: UUID
  /// Nil where it is stored.
  var failure: PeerFailure?

  init(_ hostID: UUID, _ outcome: Result<Acknowledgement, PeerFailure>) {
    self.hostID = hostID
    if case .failure(let failure) = outcome { self.failure = failure }
  }

  func encode(to writer: inout ByteWriter) {
    writer.uuid(hostID)
    writer.optional(failure)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    hostID = try reader.uuid()
    failure = try reader.optional()
  }
}

/// Who waits for the answers to a forwarded write: each replica's comes once, whatever the one that passes on says.
final class ForwardWait {
  private var left: [UUID]
  private var answersLeft: Int
  private let forwarder: UUID
  private let askDirectly: (UUID) -> Void
  private let completion: (UUID, Result<Acknowledgement, PeerFailure>) -> Void

  /// - Parameters:
  ///   - hostIDs: the first passes the write on.
  ///   - askDirectly: called for each of the others that has not answered when the first is gone; it completes that.
  init(
    _ hostIDs: [UUID], askDirectly: @escaping (UUID) -> Void,
    _ completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    left = hostIDs
    answersLeft = hostIDs.count
    forwarder = hostIDs[0]
    self.askDirectly = askDirectly
    self.completion = completion
  }

  func take(_ outcome: Result<ForwardAnswer, PeerFailure>) {
    answersLeft -= 1
    switch outcome {
    case .success(let answer):
      if let place = left.firstIndex(of: answer.hostID) {
        left.remove(at: place)
        completion(answer.hostID, answer.failure.map { .failure($0) } ?? .success(Acknowledgement()))
      }
      // An answer that came twice, or for a stranger, took another's place.
      if answersLeft == 0 { fail(.unreachable) }
    case .failure(.unreachable):
      let others = left.filter { $0 != forwarder }
      left.removeAll { $0 != forwarder }
      fail(.unreachable)
      others.forEach(askDirectly)
    case .failure(let failure): fail(failure)
    }
  }

  private func fail(_ failure: PeerFailure) {
    let failed = left
    left = []
    for hostID in failed { completion(hostID, .failure(failure)) }
  }
}
