// Writes log lines to standard error without waiting for their reader. While a pipe or a socket is full, lines wait
// here, and beyond a limit they are dropped. Otherwise a line is written at once, so a crash loses none.

import Base
import Glibc
import World

/// Loop-bound.
final class LogOutput {
  private static let maxWaitingBytes = 1 << 20
  /// A pipe that polls as writable takes so many bytes without blocking.
  private static let pieceBytes = 4096
  private static let retryInterval = Duration.milliseconds(100)

  private let descriptor: Int32
  private let timers: any Timers
  private let noteOfDropped: (_ lines: Int) -> String
  private var waiting: ArraySlice<UInt8> = []
  private var droppedLines = 0
  private var isRetryDue = false

  /// - Parameter noteOfDropped: makes the line that takes the place of those that were dropped.
  init(to descriptor: Int32 = STDERR_FILENO, timers: any Timers, noteOfDropped: @escaping (Int) -> String) {
    self.descriptor = descriptor
    self.timers = timers
    self.noteOfDropped = noteOfDropped
  }

  func write(_ line: String) {
    if droppedLines == 0, waiting.count + line.utf8.count <= Self.maxWaitingBytes {
      waiting += line.utf8
    } else {
      droppedLines += 1
    }
    flush()
  }

  private func flush() {
    while !waiting.isEmpty || droppedLines > 0 {
      if waiting.isEmpty {
        waiting = ArraySlice(noteOfDropped(droppedLines).utf8)
        droppedLines = 0
      }
      guard writePiece() else { return retryLater() }
    }
    waiting = []
  }

  private func writePiece() -> Bool {
    var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
    guard unsafe poll(&request, 1, 0) == 1 else { return false }
    let piece = Array(waiting.prefix(Self.pieceBytes))
    let count = unsafe Glibc.write(descriptor, piece, piece.count)
    waiting.removeFirst(max(0, count))
    return count > 0
  }

  private func retryLater() {
    guard !isRetryDue else { return }
    isRetryDue = true
    timers.schedule(after: Self.retryInterval) { [weak self] in
      self?.isRetryDue = false
      self?.flush()
    }
  }
}
