// Extends a stream's lease with a plain write at QUORUM, instead of a lightweight transaction.
//
// A node gives a stream's slot away only if it reads, after the lease has ended, that it was not extended. So an
// extension is safe if a quorum had it before the lease ended. The player brings a signed token that says when that is.
//
// The write is sparse: in other datacenters it reaches only as many replicas as the quorum needs.
//
// The same row tells media servers when the stream was last renewed, so it is written only after every other check.

import AccountRecords
import Base
import Crypto
import Sessions
import Web
import World

/// Loop-bound.
public final class StreamLeases {
  private static let table = "marquee_strong.stream_leases"
  private static let update = "UPDATE \(table) USING TTL ? AND TIMESTAMP ? SET held_until = ? WHERE stream_id = ?"
  private static let select = "SELECT held_until FROM \(table) WHERE stream_id = ?"
  private static let signatureBytes = 16

  private let session: StrongSession
  private let secrets: SecretRing
  private let clock: any Clock
  private let isReliable: () -> Bool
  /// Milliseconds since 1970.
  private var publishedAt = BoundedCache<UUID, Int64>(capacity: 32_768)

  /// - Parameter isReliable: whether this node's clock agrees with the others'.
  public init(session: StrongSession, secrets: SecretRing, clock: any Clock, isReliable: @escaping () -> Bool) {
    self.session = session
    self.secrets = secrets
    self.clock = clock
    self.isReliable = isReliable
  }

  func token(for stream: PlayingStream) -> String {
    "\(stream.heldUntilMilliseconds).\(signature(stream.id, stream.heldUntilMilliseconds, secrets.first))"
  }

  func isCurrent(_ token: String, for id: UUID) -> Bool { clock.wallMilliseconds < (end(of: id, token: token) ?? 0) }

  /// - Parameters:
  ///   - token: of the last renewal.
  ///   - keptSeconds: how long the row is of use.
  /// - Returns: false if the lease has to be renewed by a lightweight transaction instead.
  func extend(_ id: UUID, token: String, until: Int64, keptSeconds: Int64) async throws(QueryFailure) -> Bool {
    guard let end = end(of: id, token: token) else { return false }
    return try await extend(id, endingAt: end, until: until, keptSeconds: keptSeconds)
  }

  /// The same for a lease whose end this node knows.
  func extend(_ id: UUID, endingAt end: Int64, until: Int64, keptSeconds: Int64) async throws(QueryFailure) -> Bool {
    guard isReliable(), clock.wallMilliseconds < end else { return false }
    let statement = Self.statement(id, until: until, keptSeconds: keptSeconds)
    return try await session.skippingSync.writeAtQuorum(statement, isSparse: true) && clock.wallMilliseconds < end
  }

  /// Copies a lease that a lightweight transaction has renewed, for media servers to read.
  /// - Parameter intervalMilliseconds: nothing is written this soon after the stream's start or this node's last copy.
  func publish(_ stream: PlayingStream, intervalMilliseconds: Int64, keptSeconds: Int64) async throws(QueryFailure) {
    let now = clock.wallMilliseconds
    let last = publishedAt.get(stream.id) ?? TimeUUIDs.milliseconds(of: stream.id) ?? 0
    guard now - last >= intervalMilliseconds else { return }
    let until = stream.heldUntilMilliseconds
    let transaction = SimpleStatement(
      "UPDATE \(Self.table) USING TTL ? SET held_until = ? WHERE stream_id = ? IF held_until != ?",
      [.int(keptSeconds), .timestamp(until), .uuid(stream.id), .timestamp(until)])
    try await session.write(Self.statement(stream.id, until: until, keptSeconds: keptSeconds), or: transaction)
    publishedAt.set(stream.id, now)
  }

  /// Tells media servers of a renewal without a quorum. At worst it keeps a slot from being given away.
  func publishToOneReplica(_ id: UUID, until: Int64, keptSeconds: Int64) async throws(QueryFailure) {
    try session.remember("held_until", milliseconds: until, asResultOf: SimpleStatement(Self.select, [.uuid(id)]))
    _ = try await session.atOneReplica(Self.statement(id, until: until, keptSeconds: keptSeconds))
  }

  private static func statement(_ id: UUID, until: Int64, keptSeconds: Int64) -> SimpleStatement {
    SimpleStatement(update, [.int(keptSeconds), .int(until * 1000), .timestamp(until), .uuid(id)])
  }

  /// Since 1970; nil if the lease was never extended, or long ago.
  func heldUntilMilliseconds(of id: UUID) async throws(QueryFailure) -> Int64? {
    try await session.read(Self.select, [.uuid(id)]).first?.optional("held_until")
  }

  func lastKnownHeldUntilMilliseconds(of id: UUID) async throws(QueryFailure) -> Int64? {
    try await session.atOneReplica(SimpleStatement(Self.select, [.uuid(id)])).first?.optional("held_until")
  }

  private func end(of id: UUID, token: String) -> Int64? {
    let parts = token.utf8.split(separator: UInt8(ascii: "."))
    guard parts.count == 2, let end = Int64(Substring(parts[0])) else { return nil }
    let isSigned = secrets.all.contains { equalInConstantTime(Array(signature(id, end, $0).utf8), Array(parts[1])) }
    return isSigned ? end : nil
  }

  private func signature(_ id: UUID, _ endMilliseconds: Int64, _ secret: [UInt8]) -> String {
    var message = ByteWriter(reserving: 40)
    message.append(utf8: "stream lease")
    message.uuid(id)
    message.int64(endMilliseconds)
    return Hex.encode(Array(hmacSHA256(key: secret, message.bytes).prefix(Self.signatureBytes)))
  }
}

extension StreamLeases {
  public static let tables = [
    ServiceTable(
      "marquee_strong.stream_leases",
      """
      Until when heartbeats have extended each stream's lease. The later of this and the account's row counts.
      """,
      """
      (stream_id UUID, held_until TIMESTAMP, PRIMARY KEY (stream_id)) WITH gc_grace_seconds = 10800
      """)
  ]
}
