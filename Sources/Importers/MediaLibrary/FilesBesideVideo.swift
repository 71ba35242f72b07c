// The subtitles and the audio that belong to one video, for commands that are given a file instead of a library.

import Media

public struct FilesBesideVideo {
  public let subtitles: [LibrarySubtitles]
  public let dubs: [LibraryDub]
  /// What there is to say about the files that are named after the video.
  public let messages: [LibraryMessage]

  public init(_ stem: String, in folder: String, on disk: any LibraryDisk) {
    let reader = LibraryReader(disk, kind: nil)
    let all = FolderSubtitles(LibraryFolder(folder, parent: nil, reader: reader))
    let problemCount = reader.problems.count
    let noteCount = reader.notes.count
    subtitles = all.tracks(ofVideo: stem)
    let namesakes = ((try? disk.files(in: folder)) ?? []).filter { $0.isNamed(after: stem) }
    dubs = FolderDubs.dubs(among: namesakes.filter(\.isAudio), ofVideo: stem, reader: reader)
    for file in namesakes where !file.isAudio {
      if let why = file.whyUnused(beside: stem) { reader.note(file.path, why) }
    }
    messages = Array(reader.problems.dropFirst(problemCount) + reader.notes.dropFirst(noteCount))
  }
}

extension LibraryFile {
  fileprivate func isNamed(after video: String) -> Bool {
    [".", "_", "-", " "].contains { name.lowercased().hasPrefix(video.lowercased() + $0) }
  }

  fileprivate func whyUnused(beside video: String) -> String? {
    if isVideo, FolderDubs.track(in: stem.dropFirst(video.count)) != nil {
      return "not used: it is another video; if its audio is a dub, add it with marquee track add"
    }
    if ending == "xml" { return "not used: if it has TTML or IMSC subtitles, rename it to .ttml" }
    return refusal.map { "not used: \($0)" }
  }
}
