// Decides which files outside the node's own disk may be encoded: those that are below a configured folder, also after
// symbolic links have been resolved.

import World

struct SourceFolders {
  struct Found {
    let file: SharedFile
    /// What a tool may read for it, resolved: the configured folder that has it, or the package's.
    let folder: String
    var package: IMFPackage?
  }

  private let folders: [String]
  private let files: (any SharedFiles)?
  private let diskRoot: String

  /// - Parameter diskRoot: the node's own directory, which no folder may expose.
  init(_ folders: [String], on files: (any SharedFiles)?, diskRoot: String) {
    self.folders = folders.map(Self.trimmed)
    self.files = files
    self.diskRoot = diskRoot
  }

  static func trimmed(_ folder: String) -> String { folder.hasSuffix("/") ? String(folder.dropLast()) : folder }

  /// Whether a path is absolute, and has no `.` or `..` in it.
  static func isPlain(_ path: String) -> Bool {
    path.utf8.first == UInt8(ascii: "/")
      && (try? DiskPath.checked(String(decoding: path.utf8.dropFirst(), as: UTF8.self))) != nil
  }

  /// Compares bytes, as the kernel does; Swift would take two spellings of an accent as equal.
  private static func contains(_ folder: String, _ path: String) -> Bool {
    (path + "/").utf8.starts(with: (trimmed(folder) + "/").utf8)
  }

  /// It looks outside the folders only where a link within them leads.
  func find(_ path: String) async throws(SharedFileFailure) -> Found {
    guard let files, !folders.isEmpty else {
      throw SharedFileFailure("is not in a shared folder: encoding.source_folders is not set")
    }
    let outside = SharedFileFailure("is not below encoding.source_folders (\(folders.joined(separator: ", ")))")
    guard Self.isPlain(path), folders.contains(where: { Self.contains($0, path) }) else { throw outside }
    let file = try await files.inspect(path)
    for configured in folders {
      guard let folder = try? await files.inspect(configured).path, Self.contains(folder, file.path) else { continue }
      let root = (try? await files.inspect(diskRoot).path) ?? diskRoot
      if Self.contains(folder, root) || Self.contains(root, folder) {
        throw SharedFileFailure("is in \(configured), which overlaps the node's own directory: use a separate folder")
      }
      guard IMFPackage.isPackage(file) else { return Found(file: file, folder: folder) }
      let package = try await IMFPackage(at: file, on: files)
      return Found(file: package.file, folder: package.folder, package: package)
    }
    throw SharedFileFailure("is a symbolic link whose target \(outside.reason)")
  }
}
