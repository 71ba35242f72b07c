// The episodes of one folder: which series they belong to, and their numbers.

extension Library {
  /// Where the details of a series came from.
  struct SeriesSource {
    /// Nil for a series that is known only from the names of its episodes.
    var folder: String?
    var nfo: NFO?
    /// Other folders of the same series.
    var others: Set<String> = []
  }

  private struct Episode {
    let file: LibraryFile
    let name: EpisodeName?
    let nfo: NFO?
    let series: TitleName
    let home: LibraryFolder?
    let season: Int
    let number: Int

    var id: String { "\(series.id(type: "series"))-s\(season)e\(number)" }
  }

  mutating func addEpisodes(_ files: [LibraryFile], in folder: LibraryFolder, subtitles: FolderSubtitles) {
    let episodes = files.compactMap { file in
      do throws(LibraryMessage) { return try episode(file, in: folder) } catch {
        reader.refuse(file.path, error.why)
        return nil
      }
    }
    for (id, versions) in orderedGroups(episodes, by: \.id) {
      var groups = PartGroups()
      for version in versions { groups.add(version.name?.part, of: id) }
      // If an unmarked file is the first part, the marked ones are parts too.
      let isSplit = versions.contains { groups.isPart($0.name?.part, of: id) }
      let isAllSplit = isSplit && groups.isPart(nil, of: id)
      var whole = versions.filter { !isAllSplit && $0.name?.part == nil }
      if !isSplit { whole += versions.filter { $0.name?.part != nil } }
      for version in versions where isAllSplit || (isSplit && version.name?.part != nil) {
        reader.refuse(version.file.path, PartGroups.advice + ", or give each its own episode number")
      }
      guard let episode = whole.first else { continue }
      do { try addSeries(of: episode) } catch {
        for version in whole { reader.refuse(version.file.path, error.why) }
        continue
      }
      if chooseVersion(of: id, among: whole.map(\.file)) != nil { add(episode, in: folder, subtitles: subtitles) }
    }
  }

  private func episode(_ file: LibraryFile, in folder: LibraryFolder) throws(LibraryMessage) -> Episode {
    let nfo = try folder.nfo([file.stem])
    let folderSeason = folder.lineage.prefix { !$0.has("tvshow.nfo") }.lazy
      .compactMap { $0.season ?? $0.seasonName?.number }.first
    let suggested = home(in: folder, ofSeries: [])
    let name = EpisodeName(file.stem, series: suggested?.seriesName, season: folderSeason)
    // Before a bare number there may be any text, so it does not outweigh the folder.
    let isNamed = name.map { $0.form != .plain || folder.depth == 0 } ?? false
    let home = isNamed ? home(in: folder, ofSeries: name?.series.words ?? []) : suggested
    guard let series = home?.seriesName ?? name?.series, !series.words.isEmpty else {
      throw LibraryMessage(path: file.path, why: "its series has no name: put it in a folder named after the series")
    }
    if let name, name.hasBothNumbers, folderSeason == nil, folder.show == nil, !name.series.words.isEmpty,
      Set(name.series.words).isDisjoint(with: series.words)
    {
      reader.note(file.path, "read as an episode of \(series.title), which its folder names")
    }
    // Both numbers in the name win, as in Kodi. Otherwise the NFO file does, as in Jellyfin.
    let isExplicit = name?.hasBothNumbers == true
    guard let number = (isExplicit ? nil : nfo?.episode) ?? name?.number else {
      throw LibraryMessage(path: file.path, why: "no episode number in the file name: add one such as S01E02")
    }
    let isNumberedByNFO = !isExplicit && nfo?.episode != nil
    if name?.hasFraction == true, !isNumberedByNFO {
      throw LibraryMessage(
        path: file.path, why: "its episode number has a fraction: give it a whole one, or name it as a special (S00E01)"
      )
    }
    let nameSeason = isNumberedByNFO && name?.form == .date ? folderSeason ?? name?.season : name?.season
    let season = (isNumberedByNFO ? nfo?.season : nil) ?? nameSeason ?? folderSeason ?? 1
    return Episode(file: file, name: name, nfo: nfo, series: series, home: home, season: season, number: number)
  }

  /// The folder of the series that an episode belongs to, or nil if only the episode's name tells the series.
  /// - Parameter words: the series in the episode's name.
  private func home(in folder: LibraryFolder, ofSeries words: [String]) -> LibraryFolder? {
    if let show = folder.show { return show }
    if folder.hasRemakes { return nil }
    let lineage = folder.lineage
    let candidates = lineage.filter { $0.season == nil && !$0.isDisc && !$0.seriesName.words.isEmpty }
    if let season = lineage.first(where: { $0.season != nil }) { return candidates.first { $0.depth < season.depth } }
    let pack = candidates.first.flatMap { $0.pack == nil ? nil : $0 }
    let words = words.isEmpty ? pack?.seriesName.words ?? [] : words
    let nearest = candidates.first { $0.pack == nil }
    if !words.isEmpty, let nearest, nearest.seriesName.words.starts(with: words) { return nearest }
    if let pack, pack.seriesName.words.starts(with: words) { return pack }
    if reader.kind == .shows, let top = candidates.first(where: { $0.depth == 1 }) { return top }
    return words.isEmpty ? nearest : nil
  }

  /// Folders of the same name are one series, unless their `tvshow.nfo` files disagree.
  private mutating func addSeries(of episode: Episode) throws(LibraryMessage) {
    let id = episode.series.id(type: "series")
    let home = episode.home
    let nfo = try home?.nfo(["tvshow"])
    var source = seriesSources[id]
    if let known = source {
      guard let home, home.path != known.folder, !known.others.contains(home.path) else { return }
      if let nfo, let other = known.nfo, nfo.contradicts(other) {
        let why = "another series has the same name, in \(known.folder ?? ""): add the years to the folders' names"
        throw LibraryMessage(path: home.path, why: why)
      }
      if home.pack == nil, let first = known.folder {
        reader.note(home.path, "merged with \(first); if it is another series, add its year to the folder's name")
      }
      seriesSources[id]?.others.insert(home.path)
      guard known.folder == nil || (known.nfo == nil && nfo != nil) else { return }
      source?.others.formUnion(known.folder.map { [$0] } ?? [])
    }
    seriesSources[id] = SeriesSource(folder: home?.path, nfo: nfo, others: source?.others ?? [])
    var title = LibraryTitle(
      episode.series, type: "series", path: home?.path ?? episode.file.path, nfo: nfo,
      artwork: home?.artwork(stem: nil, ownsFolder: true) ?? [:])
    if let earlier = titlesByID[id] {
      title.videos = earlier.videos
      title.ratings.raise(to: earlier.ratings)
    }
    titlesByID[id] = title
  }

  private mutating func add(_ episode: Episode, in folder: LibraryFolder, subtitles: FolderSubtitles) {
    let id = episode.series.id(type: "series")
    let path = episode.file.path
    let readAs = "read as season \(episode.season), episode \(episode.number)"
    if let last = episode.name?.lastNumber {
      reader.note(path, "\(readAs), although it holds the episodes up to \(last)")
    } else if episode.name?.isAmbiguous == true, episode.nfo?.episode == nil {
      reader.note(path, "its date was read with the day first; write it as YYYY-MM-DD to be sure")
    } else if let nfo = episode.nfo, let number = nfo.episode,
      number != episode.number || (nfo.season ?? episode.season) != episode.season
    {
      reader.note(path, "\(readAs) from its name, although its NFO file has other numbers")
    }
    let images = folder.artwork(stem: episode.file.stem, ownsFolder: false)
    let details = LibraryVideo.Episode(
      season: episode.season, number: episode.number,
      title: episode.nfo?.title ?? episode.name?.title ?? LibraryVideo.Episode.placeholder(episode.number),
      synopsis: episode.nfo?.synopsis, ratings: episode.nfo?.ratings, thumbnail: images["thumbnail"] ?? images["poster"]
    )
    titlesByID[id]?.videos.append(
      LibraryVideo(path: path, subtitles: subtitles.tracks(ofVideo: episode.file.stem), episode: details))
  }
}
