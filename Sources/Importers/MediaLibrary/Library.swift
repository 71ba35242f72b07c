// Reads a Jellyfin or Kodi library as Marquee's titles. It is read whole before anything is sent, because the episodes
// of a series may be in many folders. Every video ends up in a title, a problem or a note.

public struct Library {
  /// What the user says that the library holds.
  public enum Kind: String, CaseIterable, Sendable {
    case films, shows
  }

  let reader: LibraryReader
  var titlesByID: [String: LibraryTitle] = [:]
  /// The path of each film and episode, by its id.
  var videoPaths: [String: String] = [:]
  /// Where each series was found, by its id.
  var seriesSources: [String: SeriesSource] = [:]

  public var titles: [LibraryTitle] { titlesByID.values.sorted { $0.id < $1.id } }
  /// Files that should have been imported and were not.
  public var problems: [LibraryMessage] { reader.problems }
  /// Files that were left out on purpose, or read by an assumption.
  public var notes: [LibraryMessage] { reader.notes }

  /// - Parameters:
  ///   - kind: nil to decide for each file.
  ///   - encoding: of the NFO files that are not UTF-8; nil to detect it.
  public init(_ path: String, kind: Kind?, encoding: String? = nil, on disk: any LibraryDisk) {
    reader = LibraryReader(disk, kind: kind, encoding: encoding)
    read(LibraryFolder(path, parent: nil, reader: reader), opened: [:])
  }

  /// The ids under which an earlier release may have imported titles, by their present ids. An id that two titles could
  /// claim is left out.
  public func formerIDs() -> [String: String] {
    let former = titlesByID.compactMapValues(\.formerID)
    let claims = Dictionary(former.values.map { ($0, 1) }, uniquingKeysWith: +)
    return former.filter { claims[$0.value] == 1 && titlesByID[$0.value] == nil }
  }

  /// - Parameter opened: folders that were already read for their subtitles.
  private mutating func read(_ folder: LibraryFolder, opened: [String: LibraryFolder]) {
    let subtitles = FolderSubtitles(folder)
    var films: [LibraryFile] = []
    var episodes: [LibraryFile] = []
    for video in folder.videos {
      switch role(of: video, in: folder) {
      case .episode: episodes.append(video.file)
      case .film: films.append(video.file)
      case .numberedFilm:
        films.append(video.file)
        reader.note(video.file.path, "read as a film; if it is an episode, pass --kind shows")
      case .ambiguous:
        reader.refuse(video.file.path, "it could be an episode or a film: pass --kind shows or --kind films")
      }
    }
    addFilms(films, in: folder, subtitles: subtitles)
    addEpisodes(episodes, in: folder, subtitles: subtitles)
    for file in folder.folders {
      if folder.holdsExtras(file) {
        reader.skip(file, because: "it is in a folder of extras")
      } else if folder.depth + 1 == LibraryReader.maxDepth {
        reader.refuse(file.path, "it is more than \(LibraryReader.maxDepth) folders deep")
      } else {
        let inner = subtitles.folders[file.path] ?? opened[file.path]
        read(inner ?? LibraryFolder(file.path, parent: folder, reader: reader), opened: subtitles.folders)
      }
    }
  }

  private enum Role {
    case film, episode, ambiguous
    /// Probably a film, although its name would do for an episode.
    case numberedFilm
  }

  /// The user's word decides, then a standard episode name, the NFO files, the folders, and last a number in the name.
  private func role(of video: LibraryFolder.Video, in folder: LibraryFolder) -> Role {
    if let kind = reader.kind { return kind == .films ? .film : .episode }
    if video.episode?.form == .standard { return .episode }
    let root = (try? folder.nfo([video.file.stem]))?.root
    if root == "episodedetails" { return .episode }
    if root == "movie" || folder.has("movie.nfo") { return .film }
    if folder.show != nil { return .episode }
    let film = TitleName(video.file.stem)
    let isNamesake = film.words == folder.filmName.words
    if !(isNamesake && film.isYearCertain), folder.lineage.contains(where: { $0.season != nil }) { return .episode }
    guard let episode = video.episode, !episode.precedesYear else { return .film }
    if episode.form == .cross || episode.form == .marked || (folder.hasSeasons && folder.depth > 0) { return .episode }
    if episode.form != .plain, !episode.series.words.isEmpty, episode.series.words == folder.seriesName.words {
      return .episode
    }
    if episode.form == .padded, folder.paddedNumberCount > 1, film.year == nil { return .ambiguous }
    return isNamesake || film.year != nil ? .film : .numberedFilm
  }

  /// Reports all but the first file of a video as its other versions.
  /// - Returns: the first file, unless another folder has the video already.
  mutating func chooseVersion(of id: String, among files: [LibraryFile]) -> LibraryFile? {
    guard let first = files.first else { return nil }
    let chosen = videoPaths[id] ?? first.path
    videoPaths[id] = chosen
    for file in files where file.path != chosen {
      reader.refuse(file.path, "skipped: it is another version of \(chosen)")
    }
    return chosen == first.path ? first : nil
  }
}

/// Groups values by key, in the order in which the keys first appear.
func orderedGroups<Value>(_ values: [Value], by key: (Value) -> String) -> [(key: String, values: [Value])] {
  var positions: [String: Int] = [:]
  var groups: [(key: String, values: [Value])] = []
  for value in values {
    let key = key(value)
    if let at = positions[key] {
      groups[at].values.append(value)
    } else {
      positions[key] = groups.count
      groups.append((key, [value]))
    }
  }
  return groups
}
