// A file or a pipe, read once from start to end in blocks.

import Glibc

final class InputFile {
  static let blockBytes = 1 << 20

  private let descriptor: Int32
  private var total = 0

  init(_ path: String) throws(RecordFailure) {
    descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw Self.failure("open") }
    guard size <= Limits.fileBytes else { throw Self.tooLarge }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  /// Zero for a pipe.
  var size: Int {
    var status = stat()
    return unsafe fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? status.st_size : 0
  }

  /// Shorter than `blockBytes` only at the end.
  func block() throws(RecordFailure) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: Self.blockBytes)
    var filled = 0
    while filled < bytes.count {
      let count = unsafe bytes.withUnsafeMutableBytes { buffer in
        unsafe read(descriptor, buffer.baseAddress?.advanced(by: filled), buffer.count - filled)
      }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw Self.failure("read") }
      if count == 0 { break }
      filled += count
    }
    total += filled
    guard total <= Limits.fileBytes else { throw Self.tooLarge }
    return filled == bytes.count ? bytes : Array(bytes[..<filled])
  }

  private static let tooLarge = RecordFailure(
    "The file is larger than the limit of \(Limits.text(Limits.fileBytes)). Split it.")

  private static func failure(_ verb: String) -> RecordFailure {
    RecordFailure("Cannot \(verb) the file: \(unsafe String(cString: strerror(errno))).")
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
