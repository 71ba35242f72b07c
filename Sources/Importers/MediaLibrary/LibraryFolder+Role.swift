// What a folder is: a season, a series, a title's extras, or a collection of titles.

extension LibraryFolder {
  private static let extrasNames: Set = [
    "extras", "trailers", "featurettes", "behind the scenes", "deleted scenes", "interviews", "samples", "sample",
    "backdrops",
  ]
  /// Extras inside a title's folder, but elsewhere a category of titles.
  private static let categoryNames = wordSet("extra other shorts scenes clips")

  /// The nearest folder with a `tvshow.nfo`.
  var show: LibraryFolder? { lineage.first { $0.has("tvshow.nfo") } }

  /// Whether it is named only `Disc 1` or `Part 2`.
  var isDisc: Bool { PartMarker(film: name)?.base.isEmpty == true }

  /// The series in the name of a download, such as `Show.S01.1080p`, `Show (01-24)` or `Show Complete Series`.
  func findPack() -> String? {
    guard !has("tvshow.nfo") else { return nil }
    if let episode = EpisodeName(name), episode.form == .standard { return episode.series.source }
    if let seasonName { return seasonName.prefix }
    let tokens = NameTokens(name)
    let end = tokens.indices.dropFirst().first { at in
      let words = (at..<at + 3).map(tokens.text).drop { $0 == "the" }
      let isRange = tokens.wholeNumber(at + 1) != nil && ["-", "~"].contains(tokens.gap(at + 1).singleLine)
      return words.starts(with: ["complete", "series"]) || (tokens.word(at) == "01" && isRange)
    }
    return end.map(tokens.prefix)
  }

  /// The number of a folder that is a season of the folder above it.
  func findSeason() -> Int? {
    guard !has("tvshow.nfo") else { return nil }
    if let seasonName {
      let isOwn = seasonName.prefix.isEmpty || seriesName.words == parent?.seriesName.words
      return isOwn ? seasonName.number : nil
    }
    // A name such as `1` or `Book 1` is a season if the episodes in the folder say so.
    let tokens = NameTokens(name)
    let numbers = tokens.indices.compactMap(tokens.number)
    guard let parent, tokens.count <= 2, numbers.count == 1, let number = numbers.first else { return nil }
    let episodes = videos.compactMap(\.episode).filter(\.hasBothNumbers)
    if !episodes.isEmpty {
      let agrees = episodes.allSatisfy { $0.season == number && $0.series.words != seriesName.words }
      return agrees && (tokens.count == 1 || depth > 1) ? number : nil
    }
    guard tokens.count == 1, number <= 10_000 else { return nil }
    let looksLikeSeason = reader.kind == .shows || (number < 100 && paddedNumberCount > 0)
    return parent.show != nil || (depth > 1 && looksLikeSeason) ? number : nil
  }

  func findSeasons() -> Bool { folders.contains { SeasonName($0.name)?.prefix.isEmpty == true } }

  /// Whether it holds one film or is within one series, unlike a collection of titles.
  func findBelongsToTitle() -> Bool {
    if show != nil || has("movie.nfo") || hasSeasons || season != nil || filmName.isYearCertain { return true }
    let names = Set(
      videos.map { $0.episode.flatMap { $0.form == .plain ? nil : $0.series.words } ?? TitleName($0.file.stem).words })
    return depth > 0 ? reader.kind == .shows || names.count == 1 : names == [filmName.words]
  }

  /// Whether a folder in this one holds extras. A series may itself be called Extras.
  func holdsExtras(_ folder: LibraryFile) -> Bool {
    let name = folder.name.lowercased()
    guard Self.extrasNames.contains(name) || Self.categoryNames.contains(name) else { return false }
    let files = (try? reader.disk.files(in: folder.path)) ?? []
    if files.contains(where: { $0.name.lowercased() == "tvshow.nfo" }) { return false }
    if belongsToTitle { return true }
    let isSeries = files.contains { file in
      file.kind == .folder ? SeasonName(file.name) != nil : EpisodeName(file.stem)?.hasBothNumbers == true
    }
    return !isSeries && !Self.categoryNames.contains(name)
  }
}
