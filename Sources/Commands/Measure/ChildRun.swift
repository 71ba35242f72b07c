// Runs one seed in a copy of this process, so that its nodes are freed when it ends. Releasing them is not enough: a
// killed node leaves suspended tasks, which Swift cannot destroy, and these hold the node.

import Glibc
import LocalSystem

enum ChildRun {
  /// The process must have one thread, as the simulator has.
  /// - Returns: what `body` returned in the child.
  static func text(of body: () -> String) throws -> String {
    var ends: [Int32] = [0, 0]
    let child = unsafe pipe(&ends) == 0 ? fork() : -1
    guard child >= 0 else { throw CommandFailure("cannot start a process: \(Files.reason(errno))") }
    if child == 0 { _exit(Files.writeAll(body(), to: ends[1]) == nil ? 0 : 1) }
    close(ends[1])
    defer { close(ends[0]) }
    let text = try Files.text("/proc/self/fd/\(ends[0])")
    var status: Int32 = 0
    guard unsafe waitpid(child, &status, 0) == child, status == 0 else {
      throw CommandFailure("the last seed ended with signal \(status & 0x7F)")
    }
    return text
  }
}
