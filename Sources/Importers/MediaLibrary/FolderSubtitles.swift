// Matches subtitle files to the videos of a folder: those beside them, and those in a `Subs` folder.

import Media

public struct LibrarySubtitles {
  public let track: SubtitleTrack
  public let path: String
}

struct FolderSubtitles {
  private static let folderNames = wordSet("subs sub subtitles")

  private let reader: LibraryReader
  /// The stems of the videos and extras, in lower case.
  private let stems: Set<String>
  /// The video that subtitles without a video's name belong to.
  private let onlyStem: String?
  private let folderName: String
  /// By the stem of their video in lower case.
  private var files: [String: [(name: SubtitleName, path: String)]] = [:]
  /// The subfolders that were searched. They are read once, so that their problems are reported once.
  private(set) var folders: [String: LibraryFolder] = [:]

  init(_ folder: LibraryFolder) {
    reader = folder.reader
    stems = Set((folder.videos.map(\.file) + folder.extras).map { $0.stem.lowercased() })
    onlyStem = folder.videos.count == 1 ? folder.videos[0].file.stem.lowercased() : nil
    folderName = folder.name.lowercased()
    for file in folder.subtitles { add(file, owner: onlyStem) }
    for file in folder.folders where Self.folderNames.contains(file.name.lowercased()) {
      let subs = LibraryFolder(file.path, parent: folder, reader: reader)
      folders[file.path] = subs
      guard subs.videos.isEmpty else { continue }
      for file in subs.takeSubtitles() { add(file, owner: onlyStem) }
      for file in subs.folders where stems.contains(file.name.lowercased()) {
        let inner = LibraryFolder(file.path, parent: subs, reader: reader)
        folders[file.path] = inner
        for subtitles in inner.takeSubtitles() { add(subtitles, owner: file.name.lowercased()) }
      }
    }
  }

  private mutating func add(_ file: LibraryFile, owner: String?) {
    // The longest name wins: Rocky.II.en.srt is not Rocky's.
    let stem = file.stem
    let ends = [stem.endIndex] + stem.indices.reversed().filter { "._- ".contains(stem[$0]) }
    for end in ends {
      let prefix = stem[..<end].lowercased()
      guard let video = stems.contains(prefix) ? prefix : (prefix == folderName ? owner : nil) else { continue }
      let name = SubtitleName(stem[end...])
      // After anything but a dot, the rest may be another title's: Rocky 2.srt.
      guard end == stem.endIndex || stem[end] == "." || (name.isOnlyTags && name.language != nil) else { continue }
      return files[video, default: []].append((name, file.path))
    }
    let name = SubtitleName(stem)
    if let owner, name.isOnlyTags, name.language != nil { return files[owner, default: []].append((name, file.path)) }
    reader.refuse(file.path, "no video in this folder has a matching name: rename it to VIDEO.LANGUAGE.\(file.ending)")
  }

  /// One file for each language and kind.
  func tracks(ofVideo stem: String) -> [LibrarySubtitles] {
    var tracks: [LibrarySubtitles] = []
    for (name, path) in files[stem.lowercased()] ?? [] {
      guard let track = name.track, !tracks.contains(where: { $0.track == track }) else {
        reader.refuse(path, "skipped: another subtitle file has the same language and kind")
        continue
      }
      if name.language == nil, !name.isOnlyTags {
        reader.note(path, "its name has no known language: add a code or an English name, such as .pt-BR or .Danish")
      }
      tracks.append(LibrarySubtitles(track: track, path: path))
    }
    return tracks
  }
}
