// Frames out of what was received. A frame that lies whole in it is decoded where it lies.
//
// From v5 on, what follows STARTUP travels in segments: their payloads are cut out where they lie and cut into frames
// the same way. STARTUP itself stands bare, and a client need not wait for its answer, so the bytes behind it are
// handed from the one reader to the other.

import Base
import Frames

extension CQLCore {
  /// Begins to take what was received, or is held since a pause.
  /// - Returns: false if that is under way already, and will go on by itself.
  mutating func beginTaking() -> Bool { intake.begin() }

  /// What is to be done with the next frame; nil if none has come whole, or none may be taken now.
  /// - Parameters:
  ///   - received: the same bytes until `endTaking`.
  ///   - unsentBytes: of answers that the client has not fetched.
  mutating func next(in received: RawSpan, unsentBytes: Int) -> Step? {
    // A stranger of whom so much waits is not read again before its time is over.
    let isDeaf = isStranger && !stranger.mayHold(unsentBytes)
    guard intake.admits(unsentBytes: isDeaf ? .max : unsentBytes) else { return nil }
    return segments == nil ? nextFrame(in: received) : nextInSegments(received)
  }

  /// Keeps what was not taken.
  /// - Returns: whether the stream is to be paused, or resumed; nil: neither.
  mutating func endTaking(_ received: RawSpan) -> Bool? {
    if phase != .ending { hold(received) }
    if isStranger, !stranger.mayHold(heldBytes) { endHolding() }
    assertInvariants()
    return intake.end()
  }

  /// Bytes that came and were not taken.
  var heldBytes: Int { frames.heldBytes + (segments?.heldBytes ?? 0) }

  /// Ends without a word: only who floods or tries out the node comes here, since a frame that is too long is refused
  /// at its header.
  private mutating func endHolding() {
    end()
    frames = PieceReader()
    payload = nil
    if let isCompressed = segments?.isCompressed { segments = SegmentReader(isCompressed: isCompressed) }
  }

  private mutating func hold(_ received: RawSpan) {
    guard segments != nil else { return frames.hold(received) }
    if let payload {
      frames.hold(payload.frames.bytes(in: received))
      self.payload?.frames = PieceReader.Piece([])
    }
    segments?.hold(received)
  }

  /// What follows on this connection is in segments, both ways.
  mutating func beginSegments(isCompressed: Bool) {
    segments = SegmentReader(isCompressed: isCompressed, continuing: frames)
    frames = PieceReader()
  }

  // MARK: Segments

  private mutating func nextInSegments(_ received: RawSpan) -> Step? {
    do throws(SegmentReader.Problem) {
      while true {
        if let payload {
          let bytes = payload.frames.bytes(in: received)
          if let step = nextFrame(in: bytes) { return step }
          frames.hold(bytes)
          self.payload = nil
          if payload.isSelfContained, !frames.isBetweenPieces { throw .boundary }
        }
        payload = try segments?.next(in: received)
        guard let payload else { return nil }
        if payload.isSelfContained, !frames.isBetweenPieces { throw .boundary }
      }
    } catch {
      end()
      return Step(stream: 0, directive: .refuseDamaged(error))
    }
  }

  // MARK: Frames

  private mutating func nextFrame(in bytes: RawSpan) -> Step? {
    var refusal: Step?
    guard let header = nextHeader(in: bytes, &refusal) else { return refusal }
    guard header.bodyBytes <= maxBodyBytes else { return passOver(header) }
    guard let frame = frames.take(FrameHeader.bytes + header.bodyBytes, in: bytes) else { return nil }
    version = header.version
    if isStranger, !stranger.mayAsk() {
      let text = "More than \(stranger.limits.maxRequests) requests before the connection is ready"
      return Step(stream: header.stream, opcode: header.opcode, directive: refuse(text))
    }
    let body = frame.dropping(first: FrameHeader.bytes)
    let directive = accept(header, body.bytes(in: bytes))
    return Step(
      stream: header.stream, opcode: header.opcode, isTraced: header.flags.contains(.tracing), directive: directive)
  }

  /// Apart, so that the head is let go before the frame is asked for: it may share what is held, which would then be
  /// copied with each receive of a long frame.
  /// - Parameter refusal: set where the head is none.
  private mutating func nextHeader(in bytes: RawSpan, _ refusal: inout Step?) -> FrameHeader? {
    guard let head = frames.peek(FrameHeader.bytes, in: bytes) else { return nil }
    do throws(HeaderProblem) { return try header(head.bytes(in: bytes)) } catch {
      refusal = refuse(head.bytes(in: bytes), error)
      return nil
    }
  }

  private func header(_ head: RawSpan) throws(HeaderProblem) -> FrameHeader {
    let header = try FrameHeader(head, isRequest: true)
    if header.version != version, phase != .starting { throw .changedVersion(header.version, was: version) }
    return header
  }

  /// Where the next frame begins is not known any more.
  private mutating func refuse(_ head: RawSpan, _ problem: HeaderProblem) -> Step {
    if phase == .starting { version = FrameHeader.version(ofHead: head) }
    return Step(stream: FrameHeader.stream(ofHead: head), directive: refuse(problem.message))
  }

  private mutating func passOver(_ header: FrameHeader) -> Step {
    version = header.version
    frames.skip(FrameHeader.bytes + header.bodyBytes)
    return Step(stream: header.stream, opcode: header.opcode, directive: refuse(bodyBytes: header.bodyBytes))
  }

  private mutating func refuse(bodyBytes: Int) -> Directive {
    let text = "Request is too big: length \(bodyBytes) exceeds maximum allowed length \(maxBodyBytes)."
    return phase == .ready ? .refuse(ErrorMessage(.invalid, text)) : refuse(text)
  }

  private mutating func accept(_ header: FrameHeader, _ body: RawSpan) -> Directive {
    guard header.flags.contains(.compressed), segments == nil else { return accept(header, plain: body) }
    guard let compression else {
      return refuse("Received a compressed frame, but no compression has been agreed upon")
    }
    do throws(DecodeError) {
      let bytes = try compression.decompressed(body, maxBytes: maxBodyBytes)
      return unsafe accept(header, plain: bytes.span.bytes)
    } catch {
      // Neither algorithm packs more than 255 bytes into one: what says so lies.
      if case .badLength(let bytes) = error, bytes > maxBodyBytes, bytes / 255 <= body.byteCount {
        return refuse(bodyBytes: bytes)
      }
      return refuse("The body cannot be decompressed with \(compression.rawValue): \(error)")
    }
  }

  private mutating func accept(_ header: FrameHeader, plain body: RawSpan) -> Directive {
    do throws(DecodeError) {
      return accept(try Request(header, body: body, limits: configuration.limits))
    } catch {
      return refuse("Invalid \(header.opcode.name) message: \(error)")
    }
  }
}
