// The films of one folder: their parts, their versions, and whether the folder's name and files are theirs.

extension Library {
  private struct Film {
    let file: LibraryFile
    let name: TitleName
    /// Whether the folder's `movie.nfo` is this film's.
    let ownsFolder: Bool
  }

  /// Names that say nothing about the film.
  private static let genericNames = wordSet("movie film video main feature")

  mutating func addFilms(_ files: [LibraryFile], in folder: LibraryFolder, subtitles: FolderSubtitles) {
    let whole = withoutParts(files, in: folder)
    let isAlone = whole.count == 1 || whole.allSatisfy { $0.stem.hasPrefix(folder.name) }
    let folderName = folder.filmName
    let isFilmFolder = folder.has("movie.nfo") || folderName.isYearCertain
    let films = whole.map { file in
      let name = TitleName(file.stem)
      let isNamesake = name.words == folderName.words && (name.year == nil || name.year == folderName.year)
      let isGeneric = folder.depth > 0 && Self.genericNames.contains(file.stem.lowercased())
      // As in `Alien Collection (1979-1997)/Aliens (1986).mkv`.
      let isOtherFilm =
        name.isYearCertain && name.year != folderName.year && name.words != folderName.words && !folder.has("movie.nfo")
      let ownsFolder = (isFilmFolder && !isOtherFilm && (isAlone || isNamesake)) || (isAlone && isGeneric)
      if !ownsFolder, folderName.isYearCertain, name.year == nil {
        reader.note(file.path, "read as a film of its own; if it is its folder's film or an extra, rename it")
      }
      return Film(file: file, name: ownsFolder ? folderName : name, ownsFolder: ownsFolder)
    }
    let isNFOUnclaimed = folder.has("movie.nfo") && !films.contains(where: \.ownsFolder)
    for (id, versions) in orderedGroups(films, by: { $0.name.id(type: "movie") }) {
      let film = versions[0]
      let ownsFolder = versions.contains(where: \.ownsFolder)
      let nfo: NFO?
      do {
        let others = versions.dropFirst().map(\.file.stem)
        nfo = try folder.nfo([film.file.stem] + (ownsFolder ? ["movie", folder.name] : []) + others)
      } catch {
        for version in versions { reader.refuse(version.file.path, error.why) }
        continue
      }
      if nfo == nil, isNFOUnclaimed {
        let why = "movie.nfo could belong to any film in this folder: rename it to VIDEO.nfo"
        for version in versions { reader.refuse(version.file.path, why) }
        continue
      }
      guard let file = chooseVersion(of: id, among: versions.map(\.file)) else { continue }
      let artwork = folder.artwork(stem: file.stem, ownsFolder: ownsFolder || film.name.words == folderName.words)
      var title = LibraryTitle(film.name, type: "movie", path: file.path, nfo: nfo, artwork: artwork)
      title.videos = [LibraryVideo(path: file.path, subtitles: subtitles.tracks(ofVideo: file.stem), episode: nil)]
      titlesByID[id] = title
    }
  }

  /// Refuses the files that are only a part of a film.
  private func withoutParts(_ files: [LibraryFile], in folder: LibraryFolder) -> [LibraryFile] {
    guard !files.isEmpty else { return [] }
    let isInPart = folder.depth > 0 && PartMarker(film: folder.name)?.isCertain == true
    let titlePart = PartMarker(film: folder.filmName.title)?.number
    var groups = PartGroups()
    let marked = files.map { file in
      var part = PartMarker(film: file.stem)
      // The folder `Mockingjay Part 1 (2014)` says that the part is a film of its own.
      if files.count == 1, part?.number == titlePart { part = nil }
      let isInFilmFolder = folder.filmName.isYearCertain && part.map { TitleName($0.base).year == nil } == true
      if isInFilmFolder, titlePart == nil { part?.isCertain = true }
      let name = TitleName(part?.base ?? file.stem)
      // `Dune` is not the first part of `Dune Part 2`.
      let isSequel = part?.isCertain == false
      let key = name.id(type: isSequel ? "sequel" : "movie")
      groups.add(part, of: key)
      return (file: file, part: part, key: key)
    }
    return marked.compactMap { file, part, key in
      guard isInPart || groups.isPart(part, of: key) else { return file }
      reader.refuse(file.path, PartGroups.advice + ", or name a film of its own \"TITLE Part N (YEAR)\"")
      return nil
    }
  }
}
