// Finds the film, series or episode that a row names, by its ID or by its name in any of its languages.

import CatalogFiles
import Search
import Titles

/// For worker threads.
struct TitleFinder: Sendable {
  struct Found: Sendable {
    let titleID: String
    var episodeID: String?
    /// Nil if it is unknown.
    var durationMilliseconds: Int64?
  }

  typealias Refusal = HistoryImportReport.Refusal

  /// Numbers on the shelf.
  private var byName: [String: [Int]] = [:]

  init(_ slots: Shelf.Snapshot) {
    for (number, slot) in slots.enumerated() where !slot.isEpisode {
      guard let title = slot.card?.title, title.deletedAtMilliseconds == nil else { continue }
      let names = [title.title, title.originalTitle ?? ""] + title.aliases + title.translations.values.map(\.title)
      for key in Set(names.flatMap(Self.keys)) where !key.isEmpty { byName[key, default: []].append(number) }
    }
  }

  /// Whole, and without the other name of "The Postman (Il Postino)".
  private static func keys(of name: String) -> [String] {
    let name = name.contains(",") ? CatalogName.withArticlesInFront(name) : name
    return [key(name[...])] + (name.hasSuffix(")") ? [key(name.prefix { $0 != "(" })] : [])
  }

  private static func key(_ name: Substring) -> String { Keywords.words(of: name).joined(separator: " ") }

  func find(_ row: ImportedViewing, in slots: Shelf.Snapshot) throws(Refusal) -> Found {
    let byID = row.videoID.flatMap { id in slots[id].flatMap { found($0, in: slots) } }
    guard let name = row.title else {
      guard let byID else {
        throw Refusal(line: row.line, why: "No title has this video_id.", value: row.videoID ?? "")
      }
      return try withEpisode(of: row, byID, in: slots)
    }
    let named = matches(of: name, year: row.year, in: slots)
    if let byID {
      // Another system's IDs may be those of other titles here.
      let episode = slots[byID.titleID]?.card?.title.episode(byID.episodeID)
      guard
        named.contains(where: { $0.titleID == byID.titleID })
          || episode.map({ Self.names($0, name, in: slots) }) == true
      else {
        let why = "The video_id is that of a title with another name. Ignore one of the two with --columns."
        throw Refusal(line: row.line, why: why, value: name)
      }
      return try withEpisode(
        of: row, byID.episodeID == nil ? named.first { $0.titleID == byID.titleID } ?? byID : byID, in: slots)
    }
    guard named.count == 1 else {
      let why = named.isEmpty ? "No title has this name." : "Several titles have this name. Add a year or a video_id."
      throw Refusal(line: row.line, why: why, value: name + (row.year.map { " (\($0))" } ?? ""))
    }
    return try withEpisode(of: row, named[0], in: slots)
  }

  private func found(_ slot: Shelf.Slot, in slots: Shelf.Snapshot) -> Found? {
    guard let title = (slot.series.map { slots[$0] } ?? slot).card?.title, title.deletedAtMilliseconds == nil else {
      return nil
    }
    let episode = slot.isEpisode ? title.episode(slot.id) : nil
    let duration = slot.durationMilliseconds ?? episode?.durationMilliseconds ?? title.durationMilliseconds
    return Found(titleID: title.id, episodeID: episode?.id, durationMilliseconds: duration)
  }

  private func matches(of name: String, year: Int64?, in slots: Shelf.Snapshot) -> [Found] {
    var readings = [(name: name, year: year)]
    if let dated = CatalogName.splittingYear(name) { readings.insert((dated.name, dated.year), at: 0) }
    for reading in readings {
      for key in Self.keys(of: reading.name) {
        let all = (byName[key] ?? []).map { slots[$0] }
        // Sources differ by a year on when a film came out.
        let distances = all.map { slot in
          reading.year.flatMap { year in slot.card?.title.year.map { abs($0 - year) } } ?? 1
        }
        guard let nearest = distances.min(), nearest <= 1 else { continue }
        return zip(all, distances).filter { $1 == nearest }.compactMap { found($0.0, in: slots) }
      }
    }
    return episodes(named: name, in: slots)
  }

  /// As in "Dark: Season 1: Secrets (Episode 1)".
  private func episodes(named name: String, in slots: Shelf.Snapshot) -> [Found] {
    let season = name.firstMatch(of: /: (?:Season|Series|Part|Staffel|Teil|Saison|Temporada|Stagione) ([0-9]{1,4}):/)
      .flatMap { Int64($0.1) }
    for colon in name.indices.filter({ name[$0] == ":" }).prefix(3).reversed() {
      let series = (byName[Self.key(name[..<colon])] ?? []).compactMap { slots[$0].card?.title }
      let named = series.flatMap(\.episodes).filter {
        $0.season == (season ?? $0.season) && Self.names($0, name, in: slots)
      }
      if !named.isEmpty { return named.compactMap { slots[$0.id].flatMap { found($0, in: slots) } } }
    }
    return []
  }

  /// Whether a text is the episode's name in any of its languages, or ends with it.
  private static func names(_ episode: Title.Episode, _ text: String, in slots: Shelf.Snapshot) -> Bool {
    let end =
      text.hasSuffix(")") ? text.firstRange(of: #/ \((?:Episode|Folge|Épisode|Episodio) [0-9]+\)$/#)?.lowerBound : nil
    let text = text[..<(end ?? text.endIndex)]
    let translated = slots[episode.id]?.card?.title.translations.values.map(\.title) ?? []
    let wanted = ([episode.title] + translated).map { key($0[...]) }.filter { !$0.isEmpty }
    let starts = [text.startIndex] + text.indices.filter { text[$0] == ":" }.prefix(4)
    return starts.contains { wanted.contains(key(text[$0...])) }
  }

  private func withEpisode(of row: ImportedViewing, _ title: Found, in slots: Shelf.Snapshot) throws(Refusal) -> Found {
    guard title.episodeID == nil, let number = row.episode, let series = slots[title.titleID]?.card?.title,
      series.isSeries
    else { return title }
    let season = row.season ?? 1
    let episode = series.episodes.first { $0.season == season && $0.number == number }
    guard let slot = episode.flatMap({ slots[$0.id] }), let found = found(slot, in: slots) else {
      throw Refusal(
        line: row.line, why: "The series has no such episode.", value: "\(series.title) S\(season):E\(number)")
    }
    return found
  }
}
