// Why a tool has failed, and whose fault that is. Its first line names the cause, and the others what followed from it.

import World

/// What a tool prints as errors.
public struct ToolErrors: Sendable {
  private static let maxCharacters = 300
  /// The C library's words for what another machine, or a later hour, may not meet.
  private static let shortages = [
    "No space left on device", "Disk quota exceeded", "Cannot allocate memory", "Too many open files",
    "Resource temporarily unavailable", "Read-only file system",
  ]
  /// An input that cannot be opened says nothing about the source: another attempt may just have removed that copy.
  /// ffmpeg prints the prefix, and ffprobe does not.
  private static let openFailures = ["No such file or directory", "Permission denied"].flatMap {
    [$0, "Error opening input: \($0)"]
  }
  private static let cpuLimitSignal: Int32 = 24
  private static let killSignal: Int32 = 9
  /// SIGILL, SIGABRT, SIGFPE, SIGSEGV and SIGXFSZ: what a tool brings upon itself.
  private static let ownSignals: Set<Int32> = [4, 6, 8, 11, 25]

  private let input: String
  /// For the person who sent the clip: without our path, and without the tool's own prefixes.
  public private(set) var cause: String?
  private var shortage: String?
  private let memoryLimitBytes: Int?
  private var isOutOfMemory = false

  /// - Parameters:
  ///   - input: the absolute path of what the tool reads.
  ///   - memoryLimitBytes: the run's, from `ToolMemory`.
  public init(input: String, memoryLimitBytes: Int? = nil) {
    self.input = input
    self.memoryLimitBytes = memoryLimitBytes
  }

  public mutating func take(line: String) {
    if cause == nil, !line.isEmpty { cause = plain(line) }
    if shortage == nil, Self.shortages.contains(where: line.hasSuffix) { shortage = plain(line) }
    if memoryLimitBytes != nil, !isOutOfMemory { isOutOfMemory = ToolMemory.isExhausted(by: line) }
  }

  private func plain(_ line: String) -> String {
    if line.contains("Format not on whitelist"), let name = line.dropFirst().split(separator: " ").first {
      return "its format (\(name)) is not accepted"
    }
    var rest = line.replacing("file:\(input): ", with: "").replacing(input, with: "source")[...]
    while rest.hasPrefix("["), let end = rest.firstIndex(of: "]") { rest = rest[end...].dropFirst().drop { $0 == " " } }
    return String(rest.prefix(Self.maxCharacters))
  }

  /// Nil where it has ended well.
  /// - Parameter code: what it means where the tool's input is at fault.
  public func failure(_ status: ProcessStatus, blaming code: MediaFailure.Code, cpu: CPUUse? = nil) -> MediaFailure? {
    // A decoder that lacks memory may drop frames and still end well.
    if let memoryLimitBytes, isOutOfMemory {
      return MediaFailure(.encoderFailed, "it ran out of memory: \(ToolMemory.advice(limitBytes: memoryLimitBytes))")
    }
    if status.isSuccess { return nil }
    if Self.isOutOfCPU(status, cpu) {
      guard let cpu, cpu.limitSeconds >= cpu.capSeconds else {
        return MediaFailure(code, "processing it exceeded the CPU time limit for a file of its size")
      }
      return MediaFailure(
        .cpuLimit,
        "one run needs more than encoding.cpu_seconds (\(cpu.capSeconds)). Raise it on every node, and try again")
    }
    if let shortage { return MediaFailure(.encoderFailed, shortage) }
    if let cause, Self.openFailures.contains(cause) { return MediaFailure(.encoderFailed, cause) }
    switch status {
    case .exited(ProcessSandbox.failedStatus): return MediaFailure(.toolMissing, cause ?? "it cannot be confined")
    // ffmpeg ends so when an operator stops it.
    case .exited(255), .timedOut: return MediaFailure(.encoderFailed, "\(status)")
    case .exited: return MediaFailure(code, cause ?? "\(status)")
    case .signalled(let signal):
      // Not every library checks its allocations, so a crash does not rule the source out.
      if let memoryLimitBytes {
        let advice = ToolMemory.advice(limitBytes: memoryLimitBytes)
        return MediaFailure(.encoderFailed, "\(status), perhaps out of memory: \(advice)")
      }
      return MediaFailure(Self.ownSignals.contains(signal) ? code : .encoderFailed, "\(status)")
    }
  }

  /// The kernel sends SIGXCPU each second once the time is over. ffmpeg takes that as a request to stop, and ends with
  /// 255, or with 123 at the fourth. So only the time that it has used tells the limit from an operator's signal.
  private static func isOutOfCPU(_ status: ProcessStatus, _ cpu: CPUUse?) -> Bool {
    switch status {
    case .exited(123), .signalled(cpuLimitSignal): return true
    case .exited(255), .signalled(killSignal):
      // The kernel compares a sampled time with the limit.
      return cpu.map { $0.usedSeconds >= 0.9 * Double($0.limitSeconds) } ?? false
    default: return false
    }
  }
}

/// A run's CPU time and its limits.
public struct CPUUse: Sendable {
  let usedSeconds: Double
  /// The run's own, which depends on its input.
  let limitSeconds: Int
  /// `encoding.cpu_seconds`.
  let capSeconds: Int

  public init(seconds: Double, of command: ProcessCommand, _ tools: MediaTools) {
    usedSeconds = seconds
    capSeconds = tools.maxEncodeCPUSeconds
    limitSeconds = command.limits.cpuSeconds ?? capSeconds
  }
}
