// One folder of a Jellyfin library: which of its files are films, and what stands beside them. No link is followed and
// only regular files are read, so that a library cannot have anything outside it published.

import Glibc

struct LibraryFile {
  let path: String
  let stem: String
  /// In lower case.
  let ending: String

  init(_ name: String, in folder: String) {
    let dot = name.lastIndex(of: ".") ?? name.endIndex
    path = "\(folder)/\(name)"
    stem = String(name[..<dot])
    ending = name[dot...].dropFirst().lowercased()
  }
}

struct LibraryProblem: Error {
  let path: String
  let why: String
}

struct LibraryFolder {
  private static let videoEndings: Set = [
    "mkv", "mp4", "m4v", "mov", "avi", "webm", "ts", "m2ts", "mts", "mpg", "mpeg", "wmv", "flv", "ogv", "mxf", "3gp",
  ]
  private static let subtitleEndings: Set = ["srt", "vtt", "ass", "ssa"]
  private static let refusedEndings: Set = ["iso", "vob", "strm", "sub", "sup"]
  private static let imageEndings = ["jpg", "jpeg", "png", "webp"]
  /// By our kinds; the first that is there counts.
  private static let imageNames = [
    "poster": ["poster", "folder", "cover", "default"], "backdrop": ["backdrop", "fanart", "background"],
    "thumbnail": ["thumb", "landscape"], "logo": ["logo", "clearlogo"],
  ]
  private static let extrasFolders: Set = [
    "extras", "trailers", "featurettes", "behind the scenes", "deleted scenes", "interviews", "samples", "sample",
    "backdrops", "@eadir",
  ]

  let path: String
  private(set) var folders: [String] = []
  private(set) var videos: [LibraryFile] = []
  private(set) var problems: [LibraryProblem] = []
  /// By the stem of their video.
  private(set) var subtitles: [String: [LibraryFile]] = [:]
  /// By name in lower case.
  private var files: [String: LibraryFile] = [:]

  var name: String { String(path.split(separator: "/").last ?? "") }
  var isSeason: Bool { name.wholeMatch(of: /(?i)(season|series|staffel|s)[ ._]*[0-9]+|specials/) != nil }

  init(_ path: String) {
    self.path = path
    if !Files.isFolder(path) { refuse(path, "the folder cannot be read: \(Files.reason(errno))") }
    let names = Files.names(in: path)
    guard !names.contains(".ignore") else { return }
    for name in names where !name.hasPrefix(".") { add(name) }
    let stems = Set(videos.map(\.stem))
    for file in files.values.sorted(by: { $0.path < $1.path }) where Self.subtitleEndings.contains(file.ending) {
      // The longest name wins: Rocky.II.en.srt is not Rocky's.
      let beginnings = sequence(first: file.stem) { stem in stem.lastIndex(of: ".").map { String(stem[..<$0]) } }
      guard let stem = beginnings.first(where: stems.contains) else {
        refuse(file.path, "no video in this folder has a matching name: rename it to VIDEO.LANGUAGE.\(file.ending)")
        continue
      }
      subtitles[stem, default: []].append(file)
    }
  }

  private mutating func add(_ name: String) {
    let file = LibraryFile(name, in: path)
    switch Files.type(of: file.path) {
    case S_IFDIR: if !Self.extrasFolders.contains(name.lowercased()) { folders.append(file.path) }
    case S_IFREG where Self.refusedEndings.contains(file.ending):
      refuse(file.path, "disc images, .strm files and image-based subtitles are not supported: convert it")
    case S_IFREG where Self.videoEndings.contains(file.ending):
      let extra = /(?i)(^|[-._])(trailer|sample)$|-(featurette|behindthescenes|deleted|interview|extra)$/
      if !file.stem.contains(extra) { videos.append(file) }
    case S_IFREG: files[name.lowercased()] = file
    case S_IFLNK: refuse(file.path, "symbolic links are not followed: put the file itself here")
    case nil: refuse(file.path, "cannot read its metadata: check that its name is valid UTF-8")
    default: refuse(file.path, "it is not a regular file")
    }
  }

  private mutating func refuse(_ path: String, _ why: String) { problems.append(LibraryProblem(path: path, why: why)) }

  func has(_ name: String) -> Bool { files[name] != nil }

  /// The first that is there, or an empty one.
  /// - Throws: where it is broken. Its title waits then, since without its rating it might be shown to the young.
  func nfo(_ stems: [String]) throws(LibraryProblem) -> NFO {
    guard let file = stems.compactMap({ files["\($0.lowercased()).nfo"] }).first else { return NFO() }
    do { return try NFO(Files.read(file.path, maxBytes: NFO.maxBytes)) } catch {
      throw LibraryProblem(path: file.path, why: "\(error); its title is skipped")
    }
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
