// A Jellyfin library as titles of ours. It is read whole before anything is sent, since a series' episodes may stand in
// many folders.

import Base
import Media

/// A film or an episode.
struct LibraryVideo {
  var id: String
  var path: String
  var subtitles: [(track: SubtitleTrack, path: String)] = []
  /// As the catalogue takes it; nil for a film.
  var episode: JSON?
}

struct LibraryTitle {
  var id: String
  /// What its problems are told of.
  var path: String
  /// As the catalogue takes them, without the episodes.
  var members: [JSON.Member]
  /// Paths by kind.
  var artwork: [String: String]
  var videos: [LibraryVideo] = []

  /// What the catalogue is to hold.
  /// - Parameters:
  ///   - known: what it holds now; what the library does not say stays in any case.
  ///   - replaces: whether the library wins where both say something.
  func merged(with known: JSON?, replaces: Bool) -> JSON {
    func union<Item>(_ old: [Item], _ new: [Item], by key: (Item) -> String) -> [Item] {
      var seen: Set<String> = []
      return (replaces ? new + old : old + new).filter { seen.insert(key($0)).inserted }
    }
    let episodes = union(known?["episodes"]?.array ?? [], videos.compactMap(\.episode)) { episode in
      ["season_number", "episode_number"].map { episode[$0]?.text ?? "" }.joined(separator: " ")
    }
    let old = (known?.members ?? []).filter { $0.key != "episodes" && $0.value != .array([]) }
    return .object(union(old, members, by: \.key) + [JSON.Member("episodes", .array(episodes))])
  }
}

struct Library {
  private static let maxDepth = 16

  private(set) var problems: [LibraryProblem] = []
  private var titlesByID: [String: LibraryTitle] = [:]

  var titles: [LibraryTitle] { titlesByID.values.sorted { $0.id < $1.id } }

  /// - Parameter path: absolute.
  init(_ path: String) { read(LibraryFolder(path), below: []) }

  private mutating func read(_ folder: LibraryFolder, below parents: [LibraryFolder]) {
    guard parents.count < Self.maxDepth else {
      return problems.append(LibraryProblem(path: folder.path, why: "it is more than \(Self.maxDepth) folders deep"))
    }
    problems += folder.problems
    let series = (parents + [folder]).last { $0.has("tvshow.nfo") } ?? (folder.isSeason ? parents.last : nil)
    // Of several versions of a film the first is taken: so the largest comes first.
    let sizes = folder.videos.map { (try? Files.size($0.path)) ?? 0 }
    for (file, _) in zip(folder.videos, sizes).sorted(by: { $0.1 > $1.1 }) {
      do throws(LibraryProblem) { try add(file, in: folder, series: series) } catch {
        if problems.last?.path != error.path { problems.append(error) }
      }
    }
    for path in folder.folders { read(LibraryFolder(path), below: parents + [folder]) }
  }

  private mutating func add(_ file: LibraryFile, in folder: LibraryFolder, series: LibraryFolder?)
    throws(LibraryProblem)
  {
    if file.stem.contains(/(?i)[ ._-](cd|dvd|dis[ck]|part|pt)[0-9]$/) {
      throw LibraryProblem(path: file.path, why: "multi-part videos are not supported: join the parts into one file")
    }
    if let episode = EpisodeName(file.stem) { return try add(episode, file, in: folder, series: series) }
    guard series == nil else {
      throw LibraryProblem(path: file.path, why: "no episode number in the file name: add one such as S01E02")
    }
    try addFilm(file, in: folder)
  }

  private mutating func addFilm(_ file: LibraryFile, in folder: LibraryFolder) throws(LibraryProblem) {
    let (fileName, folderName) = (LibraryName(file.stem), LibraryName(folder.name))
    let isAlone = folder.videos.count == 1 || folder.videos.allSatisfy { $0.stem.hasPrefix(folder.name) }
    let ownsFolder = isAlone && (folder.has("movie.nfo") || folderName.year != nil)
    let name = ownsFolder ? folderName : fileName
    let nfo = try folder.nfo([file.stem] + (ownsFolder ? ["movie"] : []))
    let title = LibraryTitle(
      id: name.id(type: "movie"), path: file.path, members: nfo.members(or: name) + [JSON.Member("type", "movie")],
      artwork: folder.artwork(stem: file.stem, ownsFolder: ownsFolder || fileName.words == folderName.words))
    try add(LibraryVideo(id: title.id, path: file.path), file, in: folder, to: title)
  }

  private mutating func add(
    _ episode: EpisodeName, _ file: LibraryFile, in folder: LibraryFolder, series: LibraryFolder?
  ) throws(LibraryProblem) {
    let home = series ?? (LibraryName(folder.name).words.starts(with: episode.series.words) ? folder : nil)
    let name = home.map { LibraryName($0.name) } ?? episode.series
    let members = (try home?.nfo(["tvshow"]) ?? NFO()).members(or: name)
    let title = LibraryTitle(
      id: name.id(type: "series"), path: home?.path ?? file.path, members: members + [JSON.Member("type", "series")],
      artwork: home?.artwork(stem: nil, ownsFolder: true) ?? [:])
    let nfo = try folder.nfo([file.stem])
    let id = "\(title.id)-s\(episode.season)e\(episode.number)"
    let json = JSON.members([
      "season_number": .integer(episode.season), "episode_number": .integer(episode.number), "episode_id": .string(id),
      "title": .string(nfo.line("title") ?? episode.title), "synopsis": nfo.synopsis.map(JSON.string),
    ])
    try add(LibraryVideo(id: id, path: file.path, episode: .object(json)), file, in: folder, to: title)
  }

  private mutating func add(
    _ video: LibraryVideo, _ file: LibraryFile, in folder: LibraryFolder, to title: LibraryTitle
  ) throws(LibraryProblem) {
    if let other = titlesByID[title.id]?.videos.first(where: { $0.id == video.id }) {
      throw LibraryProblem(path: file.path, why: "skipped: it is another version of \(other.path)")
    }
    var video = video
    for subtitles in folder.subtitles[file.stem] ?? [] {
      guard let track = SubtitleTrack(tags: subtitles.stem.dropFirst(file.stem.count)),
        !video.subtitles.contains(where: { $0.track == track })
      else {
        problems.append(
          LibraryProblem(path: subtitles.path, why: "skipped: another subtitle file has the same language and kind"))
        continue
      }
      video.subtitles.append((track, subtitles.path))
    }
    titlesByID[title.id, default: title].videos.append(video)
  }
}
