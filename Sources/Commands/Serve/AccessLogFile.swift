// The access log's file. A thread of its own writes and rotates it, and the event loop never waits for that.

import Base
import Glibc
import LocalSystem
import Loop
import Node
import World

enum AccessLogFile {
  private static let warningInterval = Duration.seconds(60)

  /// Nil if the access log is off.
  static func output(for configuration: Configuration, clock: any Clock & Timers, log: Logger) throws -> LogOutput? {
    guard configuration.logging.hasAccessLog else { return nil }
    let folder = "\(configuration.dataDirectory)/access-log"
    try Files.makeFolders(folder)
    let path = "\(folder)/access.jsonl"
    // O_NONBLOCK, because opening a named pipe would wait for its reader.
    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw CommandFailure("cannot open \(path): \(Files.reason(errno)); fix that, or turn logging.access_log off")
    }
    let rotation = LogRotation(path: path, descriptors: [descriptor])
    let writer = BackgroundWriter(to: descriptor, maxBytes: LogOutput.maxWaitingBytes) { rotation?.prepare() }
    let output = LogOutput(to: writer, timers: clock, waitsForLines: false) { count in
      let time = CivilTime.timestampText(milliseconds: clock.wallMilliseconds, separator: "T")
      return JSON.object(["time": .string(time), "dropped_lines": .integer(Int64(count))]).text + "\n"
    }
    var nextWarning = clock.now
    output.onDrop = {
      guard clock.now >= nextWarning else { return }
      nextWarning = clock.now + warningInterval
      log.warning("the access log drops lines; check whether its disk is full or slow", ["path": path])
    }
    return output
  }
}
