// The XML that Jellyfin and Kodi keep beside a film, a series or an episode (https://kodi.wiki/view/NFO_files).

import Base
import XML

struct NFO {
  static let maxBytes = 1 << 20
  /// As many genres or people as the catalogue takes.
  private static let maxNames = 100
  private static let maxEpisodes = 32

  /// The name of the root element, such as `movie`.
  private(set) var root = ""
  private(set) var title: String?
  private(set) var synopsis: String?
  private(set) var season: Int?
  private(set) var episode: Int?
  var ratings = NFORatings()
  /// What the user should know about how the file was read.
  private(set) var notes: [String] = []
  private var originalTitle: String?
  private var year: Int?
  private var genres: [String] = []
  private var cast: [String] = []
  private var directors: [String] = []

  init() {}

  /// Nil for release notes and bare links.
  init?(_ bytes: [UInt8], encoding: String? = nil) throws {
    guard let text = try NFOText(bytes, encoding: encoding) else { return nil }
    var element = Self.lowercased(try XMLElement.root(of: text.xml))
    if !NFOText.roots.contains(element.name) {
      element = element.children.first { NFOText.roots.contains($0.name) } ?? element
    }
    let lines = element.lines
    root = element.name
    title = lines("title").first
    originalTitle = lines("originaltitle").first { $0 != title }
    year = ["year", "premiered", "releasedate"].flatMap(lines).compactMap(Self.year).first
    season = lines("season").compactMap { Int($0) }.first { (0...10_000).contains($0) }
    episode = lines("episode").compactMap { Int($0) }.first { (0...100_000).contains($0) }
    let genreLines = lines("genre") + lines("genres/genre")
    genres = genreLines.flatMap { $0.split(separator: " / ").map(String.init) }
    cast = (element.all("actor") + element.all("actors/actor")).compactMap { actor in
      actor.children.isEmpty ? actor.text.singleLine : actor.lines("name").first
    }.filter { !$0.isEmpty }
    directors = lines("director").flatMap { $0.split(separator: " / ").map(String.init) }
    synopsis = (element.all("plot") + element.all("outline")).map { Self.paragraphs($0.text) }.first { !$0.isEmpty }
    ratings = Self.ratings(of: element)
    // A video of several episodes has a root element for each.
    for start in text.xml.ranges(of: "<episodedetails".utf8).dropFirst().prefix(Self.maxEpisodes) {
      let episode = try XMLElement.root(of: Array(text.xml[start.lowerBound...]))
      ratings.raise(to: Self.ratings(of: Self.lowercased(episode)))
    }
    if let encoding = text.guessedEncoding {
      notes.append("the encoding was guessed as \(encoding); if the text looks wrong, save the file as UTF-8")
    }
    notes += ratings.unknown.map {
      "the rating \"\($0)\" is not understood, so it counts as adults only; write an age such as 12+ in <customrating>"
    }
  }

  private static func ratings(of element: XMLElement) -> NFORatings {
    NFORatings(custom: element.lines("customrating"), official: ["mpaa", "certification"].flatMap(element.lines))
  }

  private static func lowercased(_ element: XMLElement) -> XMLElement {
    var element = element
    element.name = element.name.lowercased()
    element.children = element.children.map(lowercased)
    return element
  }

  /// `1927`, `1927-01-10`, `10/01/1927`.
  private static func year(in text: String) -> Int? {
    text.split { !$0.isASCIIDigit }.filter { $0.count == 4 || $0.count == 8 }.compactMap { Int($0.prefix(4)) }
      .first { (1800...2200).contains($0) }
  }

  private static func paragraphs(_ text: String) -> String {
    text.split(whereSeparator: \.isNewline).map(\.singleLine).filter { !$0.isEmpty }.joined(separator: "\n")
  }

  /// Whether two files cannot describe the same title.
  func contradicts(_ other: NFO) -> Bool { title != other.title || year != other.year || ratings != other.ratings }

  /// The catalogue's fields without the ratings; what the file does not say comes from `name`.
  func members(or name: TitleName) -> [JSON.Member] {
    JSON.present([
      "title": .string(title ?? (name.title.isEmpty ? name.source.singleLine : name.title)),
      "release_year": (year ?? name.year).map { .integer(Int64($0)) }, "synopsis": synopsis.map(JSON.string),
      "original_title": originalTitle.map(JSON.string),
      "genres": Self.list(genres), "cast": Self.list(cast), "directors": Self.list(directors),
    ]).members ?? []
  }

  private static func list(_ names: [String]) -> JSON? {
    names.isEmpty ? nil : .array(names.prefix(maxNames).map(JSON.string))
  }
}

extension XMLElement {
  fileprivate func lines(_ path: String) -> [String] { all(path).map(\.text.singleLine).filter { !$0.isEmpty } }
}
