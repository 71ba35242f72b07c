// The black bars of a title, from the lines that its analysis prints.

import Base

/// The part of the frame between black bars, over the whole title. It is told, and not cut out: a film may change its
/// shape for one scene, and black costs next to nothing.
public struct ActivePicture: Sendable {
  private var sides: [Substring: Int] = [:]

  public init() {}

  /// They look at a frame each second.
  static func filters(rate: Rational) -> String {
    "split[all][some];[some]framestep=\(max(1, Int(rate.double))),cropdetect=round=2:skip=0,"
      + "metadata=print:file=-:direct=1,nullsink;[all]null"
  }

  /// Takes a line such as `lavfi.cropdetect.w=1280`.
  public mutating func take(line: String) {
    let parts = line.trimmingPrefix("lavfi.cropdetect.").split(separator: "=")
    if parts.count == 2, ["w", "h"].contains(parts[0]) { sides[parts[0]] = Int(parts[1]) }
  }

  /// Grows to hold what another run has seen.
  public mutating func merge(_ other: ActivePicture) { sides.merge(other.sides, uniquingKeysWith: max) }

  /// Nil where all is black.
  public var size: PixelSize? {
    let sound = 1...SourceInfo.maxSidePixels
    guard let width = sides["w"], let height = sides["h"], sound ~= width, sound ~= height else { return nil }
    return PixelSize(width, height)
  }
}

extension ActivePicture: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.count(size?.width ?? 0)
    writer.count(size?.height ?? 0)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    sides = try ["w": reader.number(), "h": reader.number()]
  }
}
