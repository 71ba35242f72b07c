// The real file system, for reading a library.

import Glibc
import LocalSystem
import MediaLibrary

struct LocalDisk: LibraryDisk {
  /// The reason alone, because a library's messages start with the path.
  private struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  func files(in folder: String) throws -> [LibraryFile] {
    guard Files.isFolder(folder) else { throw Failure(description: Files.reason(errno)) }
    return Files.names(in: folder).map { name in
      let path = "\(folder)/\(name)"
      switch Files.type(of: path) {
      case S_IFREG: return LibraryFile(name, in: folder, bytes: (try? Files.size(path)) ?? 0)
      case S_IFDIR: return LibraryFile(name, in: folder, kind: .folder)
      case S_IFLNK: return LibraryFile(name, in: folder, kind: .link)
      case nil: return LibraryFile(name, in: folder, kind: .unreadable)
      default: return LibraryFile(name, in: folder, kind: .other)
      }
    }
  }

  func read(_ path: String, maxBytes: Int) throws -> [UInt8] {
    do { return try Files.read(path, maxBytes: maxBytes) } catch {
      let limit = "it is larger than the limit of \(maxBytes >> 10) KiB"
      throw Failure(description: error.number == EFBIG ? limit : Files.reason(error.number))
    }
  }
}
