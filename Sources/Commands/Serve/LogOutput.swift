// Writes log lines without depending on their reader or their disk. While that is blocked, lines wait in memory,
// and beyond a limit they are dropped.

import Base
import Glibc
import Loop
import World

/// Loop-bound.
final class LogOutput {
  static let maxWaitingBytes = 1 << 20
  /// While the log keeps up, a line is waited for so long, so that a crash loses none.
  private static let patienceMilliseconds: Int32 = 10
  private static let retryInterval = Duration.milliseconds(100)

  private static let standardError: BackgroundWriter = {
    atexit { LogOutput.standardError.wait(milliseconds: 1000) }
    let rotation = LogRotation()
    return BackgroundWriter(to: STDERR_FILENO, maxBytes: maxWaitingBytes) { rotation?.prepare() }
  }()

  let writer: BackgroundWriter
  private let timers: any Timers
  private let waitsForLines: Bool
  private let noteOfDropped: (_ lines: Int) -> String
  private var droppedLines = 0
  /// Called when it begins to drop lines.
  var onDrop: () -> Void = {}

  /// - Parameter noteOfDropped: makes the line that takes the place of those that were dropped.
  init(
    to writer: BackgroundWriter? = nil, timers: any Timers, waitsForLines: Bool = true,
    noteOfDropped: @escaping (Int) -> String
  ) {
    self.waitsForLines = waitsForLines
    self.writer = writer ?? Self.standardError
    self.timers = timers
    self.noteOfDropped = noteOfDropped
  }

  func write(_ line: String) {
    let keepsUp = writer.progress == nil
    guard droppedLines == 0, writer.append(line) else {
      droppedLines += 1
      if droppedLines == 1 {
        onDrop()
        reportDroppedLater()
      }
      return
    }
    if keepsUp, waitsForLines { writer.wait(milliseconds: Self.patienceMilliseconds) }
  }

  /// For the end of the process.
  func flush() { writer.wait(milliseconds: 1000) }

  private func reportDroppedLater() {
    timers.schedule(after: Self.retryInterval) { [weak self] in
      guard let self else { return }
      guard writer.progress == nil, writer.append(noteOfDropped(droppedLines)) else { return reportDroppedLater() }
      droppedLines = 0
    }
  }
}
