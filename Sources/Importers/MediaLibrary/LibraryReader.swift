// What the folders of one library share while it is read: the disk, and what there is to tell the user.

/// Something to tell the user about a file.
public struct LibraryMessage: Error {
  public let path: String
  public let why: String
}

final class LibraryReader {
  static let maxDepth = 16

  let disk: any LibraryDisk
  let kind: Library.Kind?
  let encoding: String?
  private(set) var problems: [LibraryMessage] = []
  private(set) var notes: [LibraryMessage] = []

  init(_ disk: any LibraryDisk, kind: Library.Kind?, encoding: String? = nil) {
    self.disk = disk
    self.kind = kind
    self.encoding = encoding
  }

  /// For a file that should have been imported.
  func refuse(_ path: String, _ why: String) { problems.append(LibraryMessage(path: path, why: why)) }

  /// For a file that is left out on purpose, or that was read by an assumption.
  func note(_ path: String, _ why: String) { notes.append(LibraryMessage(path: path, why: why)) }

  func files(in folder: String) -> [LibraryFile] {
    do { return try disk.files(in: folder) } catch {
      refuse(folder, "the folder cannot be read: \(error)")
      return []
    }
  }

  /// Names the file if it is a video, or every video below a folder.
  func skip(_ file: LibraryFile, because why: String, depth: Int = 0) {
    if file.mayBeVideo { note(file.path, "skipped: \(why)") }
    guard file.kind == .folder, depth < Self.maxDepth else { return }
    for inner in (try? disk.files(in: file.path)) ?? [] { skip(inner, because: why, depth: depth + 1) }
  }

  /// A hidden folder is named only once, because it may hold snapshots of the whole library.
  func skipHidden(_ file: LibraryFile) {
    if holdsVideo(file, depth: 0) { note(file.path, "skipped: hidden files and system folders are not imported") }
  }

  private func holdsVideo(_ file: LibraryFile, depth: Int) -> Bool {
    guard file.kind == .folder, depth < Self.maxDepth else { return file.mayBeVideo }
    return ((try? disk.files(in: file.path)) ?? []).contains { holdsVideo($0, depth: depth + 1) }
  }
}
