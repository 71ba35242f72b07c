// One reading of a file or a pipe, from start to end in blocks.

import Glibc

final class InputFile {
  static let blockBytes = 1 << 20

  private let source: InputSource
  private var offset = 0

  init(_ source: InputSource) { self.source = source }

  /// Zero for a pipe.
  var size: Int { source.size ?? 0 }

  /// Shorter than `blockBytes` only at the end.
  func block() throws(RecordFailure) -> [UInt8] {
    let bytes = try source.block(at: offset)
    offset += bytes.count
    return bytes
  }
}

extension [UInt8] {
  /// Like `firstIndex(of:)`, but fast enough to skip hundreds of megabytes.
  func offset(of byte: UInt8, from start: Int = 0) -> Int? {
    unsafe withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress, let found = unsafe memchr(base + start, Int32(byte), count - start) else {
        return nil
      }
      return unsafe base.distance(to: UnsafeRawPointer(found))
    }
  }
}
