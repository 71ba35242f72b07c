// Files outside a node's own disk, such as an encode's source in a shared folder.

/// What is at a path, after symbolic links have been resolved.
public struct SharedFile: Sendable {
  public let path: String
  public let sizeBytes: Int64
  /// Nil unless it is a regular file. It changes when the file is written to or replaced.
  public let version: String?

  public init(path: String, sizeBytes: Int64, version: String?) {
    self.path = path
    self.sizeBytes = sizeBytes
    self.version = version
  }
}

/// Why a path cannot be encoded, as words that follow it.
public struct SharedFileFailure: Error, Sendable {
  public let reason: String

  public init(_ reason: String) { self.reason = reason }
}

/// The machine's file system, which may be slow or hang.
public protocol SharedFiles {
  /// - Throws: if there is nothing at this absolute path, or the node may not read it.
  func inspect(_ path: String) async throws(SharedFileFailure) -> SharedFile
  func read(_ path: String, maxBytes: Int) async throws(SharedFileFailure) -> [UInt8]
}
