// File operations that only the installation commands need.

import Base
import Crypto
import Glibc

extension Files {
  /// Whether this user may create files in a folder, after creating the folder if necessary.
  static func canCreate(in path: String) -> Bool {
    if exists(path) || path == "/" { return unsafe access(path, W_OK | X_OK) == 0 }
    return canCreate(in: folder(of: path))
  }

  public static func move(_ path: String, to target: String) throws(FileFailure) {
    guard unsafe rename(path, target) == 0 else { throw FileFailure(target, "rename") }
  }

  /// Creates one folder, which must not exist.
  public static func makeNewFolder(_ path: String, mode: mode_t) throws(FileFailure) {
    guard unsafe mkdir(path, mode) == 0 else { throw FileFailure(path, "mkdir") }
  }

  /// A regular file's SHA-256 in hex.
  public static func sha256(_ path: String, maxBytes: Int) throws(FileFailure) -> String {
    var hash = SHA256()
    try forEachPiece(of: path, maxBytes: maxBytes) { hash.update($0) }
    return Hex.encode(hash.finish())
  }

  /// Copies a regular file to a new executable file, and syncs it.
  public static func copyProgram(_ path: String, to target: String, maxBytes: Int) throws(FileFailure) {
    let descriptor = unsafe open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o755)
    guard descriptor >= 0 else { throw FileFailure(target, "open") }
    defer { close(descriptor) }
    try forEachPiece(of: path, maxBytes: maxBytes) { piece throws(FileFailure) in
      var rest = piece
      while !rest.isEmpty {
        let count = unsafe Glibc.write(descriptor, rest, rest.count)
        if count < 0, errno == EINTR { continue }
        guard count > 0 else { throw FileFailure(target, "write") }
        rest = Array(rest[count...])
      }
    }
    guard fsync(descriptor) == 0 else { throw FileFailure(target, "fsync") }
  }

  private static func forEachPiece(
    of path: String, maxBytes: Int, _ body: ([UInt8]) throws(FileFailure) -> Void
  ) throws(FileFailure) {
    let size = Int(try size(path))
    guard size <= maxBytes else { throw FileFailure(path, "read", EFBIG) }
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    defer { close(descriptor) }
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    var left = size
    while left > 0 {
      let count = unsafe Glibc.read(descriptor, &buffer, min(left, buffer.count))
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw FileFailure(path, "read") }
      if count == 0 { return }
      try body(count == buffer.count ? buffer : Array(buffer[..<count]))
      left -= count
    }
  }
}
