// What a detector has measured in one part of a film. Parts are measured in parallel and then joined, because a
// transition is judged by its surroundings.

import Base

public struct ShotEvidence: Sendable {
  var measures: [Measures] = []
  var dissolves: [Timeline.Dissolve] = []

  /// Adds the next part.
  /// - Parameter overlap: how many of the known frames the part repeats at its start.
  mutating func append(_ next: ShotEvidence, overlap: Int) {
    let overlap = min(overlap, measures.count, next.measures.count)
    let offset = measures.count - overlap
    // A flash is recognised at its end, which may be in the next part.
    for frame in 0..<overlap where next.measures[frame].isFlash { measures[offset + frame].isFlash = true }
    measures += next.measures.dropFirst(overlap)
    dissolves += next.dissolves.filter { $0.frames.upperBound >= overlap }.map { $0.moved(by: offset) }
  }

  /// The remaining frames count from 0 again.
  mutating func removeFirst(_ frames: Int) {
    measures.removeFirst(frames)
    dissolves = dissolves.filter { $0.frames.lowerBound >= frames }.map { $0.moved(by: -frames) }
  }
}

extension ShotEvidence: ByteCodable {
  private static var fields: [WritableKeyPath<Measures, Float>] {
    [\.brightness, \.contrast, \.detail, \.spatial, \.temporal, \.difference, \.unlikeness, \.unexplained]
  }

  public func encode(to writer: inout ByteWriter) {
    let fields = Self.fields
    writer.list(measures) { writer, frame in
      for field in fields { writer.uint32(frame[keyPath: field].bitPattern) }
      writer.flag(frame.isFlash)
    }
    writer.list(dissolves) { writer, dissolve in
      writer.count(dissolve.frames.upperBound)
      writer.count(dissolve.frames.lowerBound)
      writer.uint32(dissolve.doubt.bitPattern)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let fields = Self.fields
    let measures = try reader.list { reader throws(DecodeError) in
      var frame = Measures()
      for field in fields { frame[keyPath: field] = Float(bitPattern: try reader.uint32()) }
      frame.isFlash = try reader.flag()
      return frame
    }
    let dissolves = try reader.list { reader throws(DecodeError) in
      let last = try reader.number()
      guard last < measures.count else { throw .badValue("a dissolve") }
      return try Timeline.Dissolve(frames: reader.count(max: last)...last, doubt: Float(bitPattern: reader.uint32()))
    }
    self.init(measures: measures, dissolves: dissolves)
  }
}
