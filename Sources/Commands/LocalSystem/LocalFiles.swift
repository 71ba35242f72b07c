// Looks at an encode's source files on the caller's thread.

import Glibc
import World

public struct LocalFiles: SharedFiles {
  public init() {}

  public func inspect(_ path: String) throws(SharedFileFailure) -> SharedFile {
    guard let resolved = Files.resolved(path), unsafe access(resolved, R_OK) == 0 else {
      let remedy = errno == EACCES ? "Let the node's user read it" : "Check the path, and that its folder is mounted"
      throw SharedFileFailure("cannot be read: \(Files.reason(errno)). \(remedy)")
    }
    let version = try? Files.version(resolved)
    return SharedFile(path: resolved, sizeBytes: version?.sizeBytes ?? 0, version: version?.description)
  }

  public func read(_ path: String, maxBytes: Int) throws(SharedFileFailure) -> [UInt8] {
    do { return try Files.read(path, maxBytes: maxBytes) } catch {
      throw SharedFileFailure("cannot be read: \(Files.reason(error.number))")
    }
  }
}
