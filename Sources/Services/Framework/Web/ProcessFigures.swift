/// What the system says of the node's process.
public struct ProcessFigures: Sendable {
  public var cpuSeconds: Double
  public var residentBytes: Int
  public var virtualBytes: Int
  public var openFiles: Int
  public var maxOpenFiles: Int
  /// Since the Unix epoch.
  public var startSeconds: Double

  public init(
    cpuSeconds: Double, residentBytes: Int, virtualBytes: Int, openFiles: Int, maxOpenFiles: Int, startSeconds: Double
  ) {
    self.cpuSeconds = cpuSeconds
    self.residentBytes = residentBytes
    self.virtualBytes = virtualBytes
    self.openFiles = openFiles
    self.maxOpenFiles = maxOpenFiles
    self.startSeconds = startSeconds
  }
}
