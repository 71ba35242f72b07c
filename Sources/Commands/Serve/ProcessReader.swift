// What Linux says of this process (proc(5)), for the metrics that Prometheus' own libraries give of every process.

import Glibc
import LocalSystem
import Web
import World

public struct ProcessReader {
  /// Since the Unix epoch.
  private let startMicroseconds: Int64
  private let lastCrashSeconds: Int64

  /// - Parameter folder: has the reports of earlier crashes.
  public init(clock: any Clock, folder: String) {
    startMicroseconds = clock.wallMicroseconds
    lastCrashSeconds = CrashReports(in: folder).lastSeconds(upTo: clock.wallSeconds)
  }

  /// Nil where there is no /proc.
  public var figures: ProcessFigures? {
    guard let text = try? Files.text("/proc/self/stat"), let names = text.lastIndex(of: ")") else { return nil }
    // From the third field on: the second is the program's name, which may hold spaces.
    let fields = text[names...].dropFirst(2).split(separator: " ")
    guard fields.count > 21, let user = Double(fields[11]), let system = Double(fields[12]),
      let virtualBytes = Int(fields[20]), let residentPages = Int(fields[21])
    else { return nil }
    var limit = rlimit()
    _ = unsafe getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    return ProcessFigures(
      cpuSeconds: (user + system) / Double(sysconf(Int32(_SC_CLK_TCK))), residentBytes: residentPages * 4096,
      virtualBytes: virtualBytes, openFiles: Files.names(in: "/proc/self/fd").count,
      maxOpenFiles: Int(clamping: limit.rlim_cur),
      startSeconds: Double(startMicroseconds) / 1_000_000, lastCrashSeconds: lastCrashSeconds)
  }
}
