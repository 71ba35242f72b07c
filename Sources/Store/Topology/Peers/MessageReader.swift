// Messages out of what was received on a connection, from either side of it. One that lies whole in it is read where it
// lies.

import Base

struct MessageReader {
  private(set) var pieces = PieceReader()

  /// The next message; nil if it has not come whole.
  /// - Parameter received: the same bytes until `hold`.
  mutating func next(
    in received: RawSpan, maxPayloadBytes: Int
  ) throws(MessageProblem) -> (header: MessageHeader, payload: PieceReader.Piece)? {
    guard let header = try header(in: received) else { return nil }
    guard header.payloadBytes <= maxPayloadBytes else { throw .tooLong(header.payloadBytes) }
    guard let message = pieces.take(MessageHeader.bytes + header.payloadBytes, in: received) else { return nil }
    let payload = message.dropping(first: MessageHeader.bytes)
    guard header.matches(payload.bytes(in: received)) else { throw .checksum }
    return (header, payload)
  }

  /// Apart, so that the head is let go before the message is asked for: it may share what is held, which would then be
  /// copied with each receive of a long message.
  private mutating func header(in received: RawSpan) throws(MessageProblem) -> MessageHeader? {
    guard let head = pieces.peek(MessageHeader.bytes, in: received) else { return nil }
    do throws(DecodeError) { return try MessageHeader(head.bytes(in: received)) } catch { throw .checksum }
  }

  /// Keeps what was not taken; see `PieceReader.hold`.
  mutating func hold(_ received: RawSpan) { pieces.hold(received) }
}
