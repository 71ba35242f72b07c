// An open file or pipe. To be read more than once, a pipe is copied to a nameless temporary file as it is read.

import Glibc

final class InputSource {
  private static let tooLarge = RecordFailure(
    "The file is larger than the limit of \(Limits.text(Limits.fileBytes)). Split it.")
  private static let copying = "copy the input to a temporary file (set TMPDIR, or pass a file)"

  private let descriptor: Int32
  private var copy: Int32?
  private var copiedBytes = 0
  /// After a failure, a pipe must not seem to go on.
  private var lastFailure: RecordFailure?

  init(_ path: String) throws(RecordFailure) {
    descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw Self.failure("open the file") }
    guard (size ?? 0) <= Limits.fileBytes else { throw Self.tooLarge }
    if size == nil { copy = try Self.temporaryFile() }
  }

  deinit {
    if descriptor >= 0 { close(descriptor) }
    if let copy { close(copy) }
  }

  /// Nil for a pipe.
  var size: Int? {
    var status = stat()
    return unsafe fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? status.st_size : nil
  }

  /// - Parameter offset: zero, or the end of an earlier block.
  func block(at offset: Int) throws(RecordFailure) -> [UInt8] {
    if let copy, offset < copiedBytes { return try Self.block(of: copy, at: offset) }
    if let lastFailure { throw lastFailure }
    do throws(RecordFailure) {
      let bytes = try Self.block(of: descriptor, at: size == nil ? nil : offset)
      guard offset + bytes.count <= Limits.fileBytes else { throw Self.tooLarge }
      if let copy { try append(bytes, to: copy) }
      return bytes
    } catch {
      lastFailure = error
      throw error
    }
  }

  private func append(_ bytes: [UInt8], to copy: Int32) throws(RecordFailure) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = unsafe rest.withUnsafeBytes { unsafe write(copy, $0.baseAddress, $0.count) }
      guard count >= 0 || errno == EINTR else { throw Self.failure(Self.copying) }
      rest = rest.dropFirst(max(0, count))
    }
    copiedBytes += bytes.count
  }

  /// - Parameter offset: nil for a pipe.
  private static func block(of descriptor: Int32, at offset: Int?) throws(RecordFailure) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: InputFile.blockBytes)
    var filled = 0
    while filled < bytes.count {
      let count = unsafe bytes.withUnsafeMutableBytes { buffer in
        let start = unsafe buffer.baseAddress?.advanced(by: filled)
        guard let offset else { return unsafe read(descriptor, start, buffer.count - filled) }
        return unsafe pread(descriptor, start, buffer.count - filled, offset + filled)
      }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw failure("read the file") }
      if count == 0 { break }
      filled += count
    }
    return filled == bytes.count ? bytes : Array(bytes[..<filled])
  }

  private static func temporaryFile() throws(RecordFailure) -> Int32 {
    let directory = unsafe getenv("TMPDIR").map { unsafe String(cString: $0) } ?? "/tmp"
    var path = Array("\(directory)/marquee-input-XXXXXX".utf8CString)
    let descriptor = unsafe mkstemp(&path)
    guard descriptor >= 0 else { throw failure(copying) }
    unsafe unlink(path)
    return descriptor
  }

  private static func failure(_ action: String) -> RecordFailure {
    RecordFailure("Cannot \(action): \(unsafe String(cString: strerror(errno))).")
  }
}
