// Looks at files in the folders that the nodes share. It has threads of its own, so a mount that hangs holds up nothing
// else.

import LocalSystem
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
