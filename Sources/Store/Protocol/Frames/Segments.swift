// Segments: what carries frames in v5 once STARTUP is answered (v5.spec section 2.2, where they are called frames and
// frames envelopes).
//
//   header (3 bytes, with LZ4 5, little-endian):  payload length 17 bits, [uncompressed length 17 bits], self-contained
//                                                 1 bit, padding; then CRC-24 of these bytes, 3 bytes
//   payload:                                      at most 131,071 bytes
//   trailer:                                      CRC-32 of the payload as sent, begun with FA 2D 55 CA, 4 bytes
//
// A self-contained segment holds whole frames; a frame that is too long for one travels alone in several that are not.
// With LZ4 an uncompressed length of 0 marks a payload that is stored as it is.
//
// Deviation: a frame that came in several segments may be followed by others within its last one, which Cassandra does
// not send and does not accept. Nothing depends on it.

import Base
import Codec

/// The numbers of a segment's header.
struct SegmentHeader: Equatable {
  static let maxPayloadBytes = (1 << 17) - 1
  static let trailerBytes = 4

  /// As sent.
  var payloadBytes: Int
  /// 0 where the payload is stored as it is.
  var uncompressedBytes: Int
  var isSelfContained: Bool

  /// With its checksum.
  static func bytes(isCompressed: Bool) -> Int { isCompressed ? 8 : 6 }

  func encode(isCompressed: Bool, to writer: inout ByteWriter) {
    var bits = UInt64(payloadBytes)
    let selfContained: UInt64 = isSelfContained ? 1 : 0
    if isCompressed {
      bits |= UInt64(uncompressedBytes) << 17 | selfContained << 34
    } else {
      bits |= selfContained << 17
    }
    let length = Self.bytes(isCompressed: isCompressed) - 3
    let checksum = CRC24.checksum(bits, byteCount: length)
    writer.littleEndian(bits, byteCount: length)
    writer.littleEndian(UInt64(checksum), byteCount: 3)
  }

  /// Reads it out of exactly as many bytes as it takes.
  init(_ head: RawSpan, isCompressed: Bool) throws(SegmentReader.Problem) {
    var reader = ByteReader(head)
    let length = Self.bytes(isCompressed: isCompressed) - 3
    let bits: UInt64
    let read: UInt64
    do throws(DecodeError) {
      bits = try reader.littleEndian(byteCount: length)
      read = try reader.littleEndian(byteCount: 3)
    } catch { throw .header }
    guard UInt64(CRC24.checksum(bits, byteCount: length)) == read else { throw .header }
    payloadBytes = Int(truncatingIfNeeded: bits & UInt64(Self.maxPayloadBytes))
    if isCompressed {
      uncompressedBytes = Int(truncatingIfNeeded: bits >> 17 & UInt64(Self.maxPayloadBytes))
      isSelfContained = bits >> 34 & 1 == 1
    } else {
      uncompressedBytes = 0
      isSelfContained = bits >> 17 & 1 == 1
    }
  }

  init(payloadBytes: Int, uncompressedBytes: Int = 0, isSelfContained: Bool) {
    self.payloadBytes = payloadBytes
    self.uncompressedBytes = uncompressedBytes
    self.isSelfContained = isSelfContained
  }

  /// What the trailer must say of a payload.
  static func checksum(_ payload: RawSpan) -> UInt32 { CRC32.checksum(payload, continuing: begun) }
  private static let begun = CRC32.checksum([0xFA, 0x2D, 0x55, 0xCA])
}

extension ByteWriter {
  fileprivate mutating func littleEndian(_ value: UInt64, byteCount: Int) {
    for index in 0..<byteCount { uint8(UInt8(truncatingIfNeeded: value >> UInt64(8 * index))) }
  }
}

extension ByteReader {
  @_lifetime(self: copy self)
  fileprivate mutating func littleEndian(byteCount: Int) throws(DecodeError) -> UInt64 {
    var value: UInt64 = 0
    for index in 0..<byteCount { value |= UInt64(try uint8()) << UInt64(8 * index) }
    return value
  }
}

// MARK: - Reading

/// Cuts received bytes into segments and hands on their payloads, each checked and decompressed.
public struct SegmentReader: Sendable {
  /// What ends a connection: nothing behind it can be trusted.
  public enum Problem: Error, Equatable, Sendable {
    /// The header's checksum does not fit.
    case header
    /// The payload's checksum does not fit.
    case payload
    case compression
    /// A self-contained one begins or ends within a frame.
    case boundary

    public var message: String {
      switch self {
      case .header: "Corrupt segment: header CRC mismatch"
      case .payload: "Corrupt segment: payload CRC mismatch"
      case .compression: "Corrupt segment: the payload cannot be decompressed"
      case .boundary: "Corrupt segment: a self-contained segment must contain only complete frames"
      }
    }
  }

  /// What a segment holds: whole frames, or a part of one.
  public struct Payload: Sendable {
    public var frames: PieceReader.Piece
    public var isSelfContained: Bool
  }

  public let isCompressed: Bool
  private var pieces: PieceReader

  /// - Parameter pieces: what has come already, where something else was read before.
  public init(isCompressed: Bool, continuing pieces: PieceReader = PieceReader()) {
    self.isCompressed = isCompressed
    self.pieces = pieces
  }

  /// Bytes held back: less than a segment, or what was not asked for.
  public var heldBytes: Int { pieces.heldBytes }

  /// The next segment's payload; nil if it has not all come.
  /// - Parameter received: the same bytes until `hold`.
  public mutating func next(in received: RawSpan) throws(Problem) -> Payload? {
    guard let header = try header(in: received) else { return nil }
    let headBytes = SegmentHeader.bytes(isCompressed: isCompressed)
    let bytes = headBytes + header.payloadBytes + SegmentHeader.trailerBytes
    guard let segment = pieces.take(bytes, in: received) else { return nil }
    let payload = segment.dropping(first: headBytes, last: SegmentHeader.trailerBytes)
    let end = segment.dropping(first: headBytes + header.payloadBytes)
    var trailer = ByteReader(end.bytes(in: received))
    let read: UInt64
    do throws(DecodeError) { read = try trailer.littleEndian(byteCount: SegmentHeader.trailerBytes) } catch {
      throw .payload
    }
    guard UInt64(SegmentHeader.checksum(payload.bytes(in: received))) == read else { throw .payload }
    guard isCompressed, header.uncompressedBytes > 0 else {
      return Payload(frames: payload, isSelfContained: header.isSelfContained)
    }
    do throws(DecodeError) {
      let frames = try LZ4.decompressed(payload.bytes(in: received), byteCount: header.uncompressedBytes)
      return Payload(frames: PieceReader.Piece(frames), isSelfContained: header.isSelfContained)
    } catch { throw .compression }
  }

  private mutating func header(in received: RawSpan) throws(Problem) -> SegmentHeader? {
    guard let head = pieces.peek(SegmentHeader.bytes(isCompressed: isCompressed), in: received) else { return nil }
    return try SegmentHeader(head.bytes(in: received), isCompressed: isCompressed)
  }

  /// Keeps what was not taken; see `PieceReader.hold`.
  public mutating func hold(_ received: RawSpan) { pieces.hold(received) }
}

// MARK: - Writing

public enum SegmentWriter {
  /// A shorter payload is stored as it is, and fits one packet. A longer one is always an LZ4 block,
  /// because cassandra-driver 3.30 takes a stored segment for complete two bytes before its end.
  static let minCompressedBytes = 512
  /// Its LZ4 block fits a segment, whatever its bytes.
  private static let maxCompressedBytes = 130_500

  /// Wraps whole frames, as many in a segment as go in, and appends the segments.
  /// - Parameter frames: one after another, each with its true length in its header.
  public static func seal(_ frames: RawSpan, isCompressed: Bool, to writer: inout ByteWriter) {
    cut(frames, isCompressed: isCompressed) { range, isSelfContained in
      append(frames.extracting(range), isSelfContained: isSelfContained, isCompressed: isCompressed, to: &writer)
    }
  }

  /// Visits the payload of each segment that `seal` would make.
  public static func cut(
    _ frames: RawSpan, isCompressed: Bool, _ visit: (_ payload: Range<Int>, _ isSelfContained: Bool) -> Void
  ) {
    let maxBytes = isCompressed ? maxCompressedBytes : SegmentHeader.maxPayloadBytes
    var start = 0
    var end = 0
    while end < frames.byteCount {
      let next = end + frameBytes(frames, at: end)
      if next - start <= maxBytes {
        end = next
        continue
      }
      if end > start {
        visit(start..<end, true)
      } else {
        for piece in stride(from: end, to: next, by: maxBytes) { visit(piece..<min(piece + maxBytes, next), false) }
        end = next
      }
      start = end
    }
    if end > start { visit(start..<end, true) }
  }

  private static func frameBytes(_ frames: RawSpan, at start: Int) -> Int {
    var reader = ByteReader(frames.extracting(start..<frames.byteCount))
    do throws(DecodeError) {
      try reader.skip(5)
      return min(FrameHeader.bytes + Int(max(0, try reader.int32())), frames.byteCount - start)
    } catch {
      return frames.byteCount - start
    }
  }

  /// Appends one segment.
  /// - Parameter payload: at most 131,071 bytes.
  public static func append(
    _ payload: RawSpan, isSelfContained: Bool, isCompressed: Bool, to writer: inout ByteWriter
  ) {
    let length = payload.byteCount
    if isCompressed, length >= minCompressedBytes {
      let block = LZ4.compressed(payload)
      if block.count <= SegmentHeader.maxPayloadBytes {
        SegmentHeader(payloadBytes: block.count, uncompressedBytes: length, isSelfContained: isSelfContained)
          .encode(isCompressed: true, to: &writer)
        writer.append(block)
        trailer(unsafe block.span.bytes, to: &writer)
        return
      }
    }
    SegmentHeader(payloadBytes: length, isSelfContained: isSelfContained)
      .encode(isCompressed: isCompressed, to: &writer)
    writer.append(payload)
    trailer(payload, to: &writer)
  }

  private static func trailer(_ payload: RawSpan, to writer: inout ByteWriter) {
    writer.littleEndian(UInt64(SegmentHeader.checksum(payload)), byteCount: SegmentHeader.trailerBytes)
  }
}
