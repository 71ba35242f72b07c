// Bounds a log file. The process rotates it itself, between two lines, so no line is lost or split.

import Glibc
import LocalSystem

struct LogRotation {
  /// Names the file that standard output and standard error go to.
  static let variable = "MARQUEE_LOG_FILE"
  private static let maxBytes = 32 << 20
  private static let olderFiles = 4

  private let path: String
  /// Those that write to the file.
  private let descriptors: [Int32]

  /// For a process that `Detached` has started. Nil if something else keeps the log, such as the journal.
  init?() {
    guard let path = ProcessEnvironment.nonEmpty(Self.variable) else { return nil }
    self.init(path: path, descriptors: [STDERR_FILENO, STDOUT_FILENO])
  }

  /// Nil unless the path is a regular file's.
  init?(path: String, descriptors: [Int32]) {
    guard Files.type(of: path) == S_IFREG else { return nil }
    self.path = path
    self.descriptors = descriptors
  }

  /// Rotates a full file, and replaces one that somebody has moved or deleted.
  func prepare() {
    var written = stat()
    var named = stat()
    guard unsafe fstat(descriptors[0], &written) == 0 else { return }
    if unsafe stat(path, &named) != 0 || named.st_ino != written.st_ino {
      switchFile(to: path, flags: 0) {}
    } else if written.st_size >= Self.maxBytes {
      let fresh = "\(path).new"
      switchFile(to: fresh, flags: O_TRUNC) {
        let names = [fresh, path] + (1...Self.olderFiles).map { "\(path).\($0)" }
        for (from, to) in zip(names, names.dropFirst()).reversed() { unsafe rename(from, to) }
      }
    }
  }

  /// - Parameter opened: runs only if there is a new file to write to.
  private func switchFile(to name: String, flags: Int32, opened: () -> Void) {
    let descriptor = unsafe open(name, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC | flags, 0o644)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    opened()
    for target in descriptors {
      // dup2 clears close-on-exec.
      let flags = fcntl(target, F_GETFD)
      dup2(descriptor, target)
      _ = fcntl(target, F_SETFD, flags)
    }
  }
}
