// One folder of a library: which of its files are videos, and what lies beside them. No link is followed and only
// regular files are read, so that a library cannot have anything outside it published.

import Text

final class LibraryFolder {
  /// A video that is not an extra.
  struct Video {
    let file: LibraryFile
    /// Its name read as an episode's, which it may not be.
    let episode: EpisodeName?
  }

  private static let imageEndings = ["jpg", "jpeg", "png", "webp"]
  /// By Marquee's kinds; the first that exists is used.
  private static let imageNames = [
    "poster": ["poster", "folder", "cover", "default"], "backdrop": ["backdrop", "fanart", "background"],
    "thumbnail": ["thumb", "landscape"], "logo": ["logo", "clearlogo"],
  ]

  let path: String
  let name: String
  let parent: LibraryFolder?
  let depth: Int
  let reader: LibraryReader
  /// The largest first, because the first of several versions is imported.
  private(set) var videos: [Video] = []
  private(set) var extras: [LibraryFile] = []
  private(set) var subtitles: [LibraryFile] = []
  private(set) var folders: [LibraryFile] = []
  /// The other files, by name in lower case.
  private var files: [String: LibraryFile] = [:]
  private var nfos: [String: Result<NFO?, LibraryMessage>] = [:]
  private var ignored: IgnoreRules?

  // These are used once for each video, and some depend on all videos.
  private(set) lazy var filmName = TitleName(name)
  private(set) lazy var seasonName = SeasonName(name)
  private(set) lazy var pack = findPack()
  private(set) lazy var seriesName = TitleName(pack ?? name, isSeries: true)
  private(set) lazy var season = findSeason()
  private(set) lazy var hasSeasons = findSeasons()
  private(set) lazy var belongsToTitle = findBelongsToTitle()
  /// Whether its episodes' names give their series different years.
  private(set) lazy var hasRemakes = Set(videos.compactMap { $0.episode?.series.year }).count > 1
  private(set) lazy var paddedNumberCount = videos.count { $0.episode?.form == .padded }

  /// Itself, then the folders above it up to the library's.
  var lineage: [LibraryFolder] { Array(sequence(first: self, next: \.parent)) }

  init(_ path: String, parent: LibraryFolder?, reader: LibraryReader) {
    self.path = path
    name = String(path.split(separator: "/").last ?? "")
    self.parent = parent
    depth = parent.map { $0.depth + 1 } ?? 0
    self.reader = reader
    ignored = parent?.ignored
    let all = reader.files(in: path)
    if let why = readIgnoreRules(among: all) {
      for file in all { reader.skip(file, because: why) }
      return
    }
    for file in all { add(file) }
    videos.sort { $0.file.bytes > $1.file.bytes }
  }

  /// - Returns: the reason if the whole folder is excluded.
  private func readIgnoreRules(among all: [LibraryFile]) -> String? {
    if all.contains(where: { $0.name == ".nomedia" }) { return "\(path)/.nomedia excludes it" }
    guard let file = all.first(where: { $0.name == ".ignore" }) else { return nil }
    do {
      let bytes = file.kind == .regular ? try reader.disk.read(file.path, maxBytes: IgnoreRules.maxBytes) : []
      ignored = IgnoreRules(try DecodedText(bytes).text, in: path)
      return ignored?.excludesEverything == true ? "\(file.path) excludes it" : nil
    } catch {
      reader.refuse(file.path, "\(error); its folder is skipped")
      return "\(file.path) cannot be read"
    }
  }

  private func add(_ file: LibraryFile) {
    if file.isHidden {
      reader.skipHidden(file)
    } else if let ignored, ignored.excludes(file.path, isFolder: file.kind == .folder) {
      reader.skip(file, because: "\(ignored.folder)/.ignore excludes it")
    } else if let why = file.refusal {
      reader.refuse(file.path, why)
      guard file.ending == "nfo" else { return }
      files[file.name.lowercased()] = file
      nfos[file.name] = .failure(Self.skipped(until: file))
    } else if file.kind == .folder {
      folders.append(file)
    } else if file.isSubtitles {
      subtitles.append(file)
    } else if file.isVideo {
      addVideo(file)
    } else {
      files[file.name.lowercased()] = file
      reader.skip(file, because: "its extension is not that of a supported video")
    }
  }

  private func addVideo(_ file: LibraryFile) {
    let episode = EpisodeName(file.stem, series: seriesName)
    // In `S01E02 - Trailer` and `S01E02.The.Sample`, the word is the episode's title.
    let isTitled = episode?.hasBothNumbers == true && NameTokens(file.stem).isTitleOfEpisode
    guard !file.isExtra || isTitled || isOwnFilm(file) else {
      extras.append(file)
      return reader.skip(file, because: "its name marks it as an extra")
    }
    videos.append(Video(file: file, episode: episode))
  }

  /// As in `The Big Short (2015)/The-Big-Short.mkv`.
  private func isOwnFilm(_ file: LibraryFile) -> Bool {
    filmName.isYearCertain && TitleName.words(of: file.stem) == filmName.words
  }

  /// Hands the subtitle files to the folder above, whose videos they belong to.
  func takeSubtitles() -> [LibraryFile] {
    defer { subtitles = [] }
    return subtitles
  }

  func has(_ name: String) -> Bool { files[name] != nil }

  /// The first of these NFO files that holds XML, with the rating of the first that has one.
  /// - Throws: if one is broken. Its title is then left out, because without its rating children might be shown it.
  func nfo(_ stems: [String]) throws(LibraryMessage) -> NFO? {
    var first: NFO?
    for file in stems.compactMap({ files["\($0.lowercased()).nfo"] }) where first?.ratings.main == nil {
      let result = nfos[file.name] ?? readNFO(file)
      nfos[file.name] = result
      guard let nfo = try result.get() else { continue }
      first = first ?? nfo
      first?.ratings = nfo.ratings
    }
    return first
  }

  private func readNFO(_ file: LibraryFile) -> Result<NFO?, LibraryMessage> {
    do {
      let nfo = try NFO(reader.disk.read(file.path, maxBytes: NFO.maxBytes), encoding: reader.encoding)
      for note in nfo?.notes ?? ["ignored: it has no XML, so it gives no title and no rating"] {
        reader.note(file.path, note)
      }
      return .success(nfo)
    } catch {
      reader.refuse(file.path, "\(error)")
      return .failure(Self.skipped(until: file))
    }
  }

  private static func skipped(until file: LibraryFile) -> LibraryMessage {
    LibraryMessage(path: file.path, why: "skipped until \(file.name) is fixed or removed")
  }

  /// Paths by kind.
  /// - Parameters:
  ///   - stem: a film's, for `FILM-poster.jpg` and `FILM.jpg`.
  ///   - ownsFolder: whether `poster.jpg` is this title's.
  func artwork(stem: String?, ownsFolder: Bool) -> [String: String] {
    Self.imageNames.compactMapValues { names in
      let own = stem.map { stem in names.map { "\(stem)-\($0)" } + (names.contains("poster") ? [stem] : []) } ?? []
      let candidates = (own + (ownsFolder ? names : [])).flatMap { stem in Self.imageEndings.map { "\(stem).\($0)" } }
      return candidates.compactMap { files[$0.lowercased()]?.path }.first
    }
  }
}

extension NameTokens {
  /// Whether the last word follows ` - ` directly after the episode's number, or follows an article.
  fileprivate var isTitleOfEpisode: Bool {
    (gap(count - 1) == " - " && isAttached(count - 2) && number(count - 2) != nil && number(count - 4) != nil)
      || ["the", "a"].contains(text(count - 2))
  }
}
