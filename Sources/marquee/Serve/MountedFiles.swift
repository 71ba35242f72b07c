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
    guard let result = try? await threads.run({ Self.look(at: path) }) else {
      throw SharedFileFailure("cannot be read: its file system does not respond")
    }
    return try result.get()
  }

  private static func look(at path: String) -> Result<SharedFile, SharedFileFailure> {
    guard let resolved = Files.resolved(path), unsafe access(resolved, R_OK) == 0 else {
      let remedy = errno == EACCES ? "Let the node's user read it" : "Check the path, and that its folder is mounted"
      return .failure(SharedFileFailure("cannot be read: \(Files.reason(errno)). \(remedy)"))
    }
    let version = try? Files.version(resolved)
    return .success(SharedFile(path: resolved, sizeBytes: version?.sizeBytes ?? 0, version: version?.description))
  }
}
