// Looks at files in the folders that the nodes share. It has threads of its own, so a mount that hangs holds up nothing
// else.

import Encoding
import Glibc
import Loop
import World

struct MountedFiles: SharedFiles {
  private let threads: Threads

  init(loop: Loop) { threads = Threads(loop: loop, threads: 2) }

  func inspect(_ path: String) async throws(SharedFileFailure) -> SharedFile {
    try await onThread { () throws(SharedFileFailure) in try LocalFiles().inspect(path) }
  }

  func read(_ path: String, maxBytes: Int) async throws(SharedFileFailure) -> [UInt8] {
    try await onThread { () throws(SharedFileFailure) in try LocalFiles().read(path, maxBytes: maxBytes) }
  }

  private func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws(SharedFileFailure) -> Value)
    async throws(SharedFileFailure) -> Value
  {
    guard let result = try? await threads.run({ Result(catching: work) }) else {
      throw SharedFileFailure("cannot be read: its file system does not respond")
    }
    return try result.get()
  }
}

/// The same on the caller's thread, for commands.
struct LocalFiles: SharedFiles {
  func inspect(_ path: String) throws(SharedFileFailure) -> SharedFile {
    guard let resolved = Files.resolved(path), unsafe access(resolved, R_OK) == 0 else {
      let remedy = errno == EACCES ? "Let the node's user read it" : "Check the path, and that its folder is mounted"
      throw SharedFileFailure("cannot be read: \(Files.reason(errno)). \(remedy)")
    }
    let version = try? Files.version(resolved)
    return SharedFile(path: resolved, sizeBytes: version?.sizeBytes ?? 0, version: version?.description)
  }

  func read(_ path: String, maxBytes: Int) throws(SharedFileFailure) -> [UInt8] {
    do { return try Files.read(path, maxBytes: maxBytes) } catch {
      throw SharedFileFailure("cannot be read: \(Files.reason(error.number))")
    }
  }
}
