// What the names of a Jellyfin library's files say (https://jellyfin.org/docs/general/server/media/movies, and /shows).

import Base
import Crypto
import Media

/// `Metropolis (1927) [imdbid-tt0017136]`, `Metropolis.1927.1080p`.
struct LibraryName {
  let title: String
  let year: Int64?

  init(_ name: some StringProtocol) {
    let plain = String(name).replacing(/\[[^\]]*\]|\{[^}]*\}/, with: "")
    // Between spaces a number is a part of the title: Blade Runner 2049.
    let dated =
      plain.firstMatch(of: /^(.+)\(((?:18|19|20)[0-9]{2})\)/)
      ?? plain.firstMatch(of: /^(.+)[._]((?:19|20)[0-9]{2})(?:[._]|$)/)
    let words = dated.map { String($0.1) } ?? plain
    let spaced = words.contains(" ") ? words : words.replacing(/[._]/, with: " ")
    title = spaced.singleLine.replacing(/^[ -]+|[ -]+$/, with: "")
    year = dated.flatMap { Int64($0.2) }
  }

  /// The words of the title, to compare.
  var words: [Substring] { title.lowercased().split { !$0.isLetter && !$0.isNumber } }

  /// The same wherever the library stands, and whatever its NFO files say. The digest tells titles in other scripts
  /// apart, and keeps all of them from the ids that editors choose.
  func id(type: String) -> String {
    let all = words.map(String.init) + (year.map { ["\($0)"] } ?? [])
    let digest = Hex.encode(SHA256.digest(Array("\(type) \(all.joined(separator: " "))".utf8)).prefix(4))
    let slug = all.map { $0.filter(\.isASCII) }.filter { !$0.isEmpty }.joined(separator: "-").prefix(64)
    return slug.isEmpty ? digest : "\(slug)-\(digest)"
  }
}

/// `Series S01E02 Title`. A file of several episodes (`S01E02-E03`) counts as its first.
struct EpisodeName {
  let series: LibraryName
  let season: Int64
  let number: Int64
  let title: String

  init?(_ stem: String) {
    let pattern = /(?i)(?:^|[^a-z0-9])s([0-9]{1,4})[ ._]?e([0-9]{1,5})(?:-?e[0-9]+)*/
    guard let match = stem.firstMatch(of: pattern), let season = Int64(match.1), let number = Int64(match.2) else {
      return nil
    }
    series = LibraryName(stem[..<match.range.lowerBound])
    (self.season, self.number) = (season, number)
    let rest = LibraryName(stem[match.range.upperBound...]).title
    title = rest.isEmpty ? "Episode \(number)" : rest
  }
}

extension SubtitleTrack {
  /// - Parameter tags: what stands between the film's name and the ending, such as `.default.en.forced`.
  init?(tags: Substring) {
    let tags = tags.lowercased().split(separator: ".").map(String.init)
    let languages = tags.filter { !["sdh", "cc"].contains($0) && SubtitleTrack(language: $0, kind: .full) != nil }
    // Alone, hi is Hindi; beside a language it is "hearing impaired".
    let isSDH = tags.contains("sdh") || tags.contains("cc") || (languages.count > 1 && languages.contains("hi"))
    let isForced = tags.contains("forced") || tags.contains("foreign")
    self.init(
      language: languages.last { $0 != "hi" } ?? languages.first ?? "und",
      kind: isForced ? .forced : isSDH ? .sdh : .full)
  }
}
