// Matches audio files to the video that they lie beside, such as `film.de.wav`.

import Media

public struct LibraryDub {
  public let track: AudioTrackName
  public let path: String
}

struct FolderDubs {
  private static let kinds: [Substring: AudioSource.Kind] = [
    "commentary": .commentary, "description": .description, "original": .original,
  ]

  /// - Parameter files: the audio files that are named after the video. Each that is not used gets a note.
  static func dubs(among files: [LibraryFile], ofVideo stem: String, reader: LibraryReader) -> [LibraryDub] {
    var dubs: [LibraryDub] = []
    // Of 5.1 and stereo in one language, the larger file has both.
    for file in files.sorted(by: { $0.bytes > $1.bytes }) {
      guard let track = track(in: file.stem.dropFirst(stem.count)) else {
        let remedy = "name it \(stem).LANGUAGE.\(file.ending), with all its channels in that one file"
        reader.note(file.path, "not used: \(remedy)")
        continue
      }
      if file.bytes == 0 {
        reader.note(file.path, "not used: it is empty")
      } else if dubs.contains(where: { $0.track == track }) {
        reader.note(file.path, "not used: a larger file has the track \(track.name)")
      } else {
        dubs.append(LibraryDub(track: track, path: file.path))
      }
    }
    return dubs.sorted { $0.path < $1.path }
  }

  /// - Parameter tags: what follows the video's name, such as `.de` or `_en.commentary`.
  static func track(in tags: Substring) -> AudioTrackName? {
    let fields = tags.dropFirst().split(separator: ".")
    // Rocky 2.en.wav and Rocky.2.en.wav are not Rocky's.
    guard tags.first == "." || tags.first == "_", fields.first?.first?.isLetter == true else { return nil }
    let kind = fields.lazy.compactMap { kinds[$0.lowercased()[...]] }.first ?? .main
    let name = SubtitleName(fields.filter { kinds[$0.lowercased()[...]] == nil }.joined(separator: "."))
    guard name.isOnlyTags, name.language != nil, let language = name.track?.language else { return nil }
    return AudioTrackName(language: language, kind: kind)
  }
}
