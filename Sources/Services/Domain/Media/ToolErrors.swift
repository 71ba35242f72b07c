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
  private static let cpuLimitSignal: Int32 = 24
  /// SIGILL, SIGABRT, SIGFPE, SIGSEGV and SIGXFSZ: what a tool brings upon itself.
  private static let ownSignals: Set<Int32> = [4, 6, 8, 11, 25]

  private let input: String
  /// For the person who sent the clip: without our path, and without the tool's own prefixes.
  public private(set) var cause: String?
  private var shortage: String?

  /// - Parameter input: the absolute path of what the tool reads.
  public init(input: String) { self.input = input }

  public mutating func take(line: String) {
    if cause == nil, !line.isEmpty { cause = plain(line) }
    if shortage == nil, Self.shortages.contains(where: line.hasSuffix) { shortage = plain(line) }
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
  public func failure(_ status: ProcessStatus, blaming code: MediaFailure.Code) -> MediaFailure? {
    if status.isSuccess { return nil }
    if let shortage { return MediaFailure(.encoderFailed, shortage) }
    switch status {
    case .exited(ProcessSandbox.failedStatus): return MediaFailure(.toolMissing, cause ?? "it cannot be confined")
    // ffmpeg ends so when it is told to: by an operator, or by the kernel as its CPU time runs out.
    case .exited(255), .timedOut: return MediaFailure(.encoderFailed, "\(status)")
    // The kernel tells ffmpeg each second that its CPU time is over; at the fourth it ends with 123.
    case .exited(123), .signalled(Self.cpuLimitSignal):
      return MediaFailure(code, "processing it exceeded the CPU time limit for a file of its size")
    case .exited: return MediaFailure(code, cause ?? "\(status)")
    case .signalled(let signal):
      return MediaFailure(Self.ownSignals.contains(signal) ? code : .encoderFailed, "\(status)")
    }
  }
}
