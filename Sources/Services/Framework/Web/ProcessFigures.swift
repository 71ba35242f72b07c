/// What the system says of this process.
public struct ProcessFigures: Sendable {
  var cpuSeconds: Double
  var residentBytes: Int
  var virtualBytes: Int
  var openFiles: Int
  var maxOpenFiles: Int
  /// Since the Unix epoch.
  var startSeconds: Double
  /// When an earlier run last crashed, since the Unix epoch; 0 if none did.
  public var lastCrashSeconds: Int64

  public init(
    cpuSeconds: Double, residentBytes: Int, virtualBytes: Int, openFiles: Int, maxOpenFiles: Int, startSeconds: Double,
    lastCrashSeconds: Int64 = 0
  ) {
    self.cpuSeconds = cpuSeconds
    self.residentBytes = residentBytes
    self.virtualBytes = virtualBytes
    self.openFiles = openFiles
    self.maxOpenFiles = maxOpenFiles
    self.startSeconds = startSeconds
    self.lastCrashSeconds = lastCrashSeconds
  }
}
