// An export has an episode's name and synopsis twice: in its series' list, and in its own row. That row's `listed_as`
// is a digest of each, so an import can tell an edited row from an untouched one, whatever is stored by then. An edited
// row wins over the list, and the list over an untouched row.

import Base
import Titles
import Web

enum ListedTexts {
  static let field = "listed_as"
  private static let names = ["title", "synopsis"]

  /// The value of `listed_as`.
  static func digest(of row: JSON) -> String { names.map { digest(row[$0]) }.joined(separator: "-") }

  /// The name and the synopsis of an episode's own row, without those that are as they were exported.
  static func edits(in row: JSON) -> [JSON.Member] {
    let exported = (row[field]?.string ?? "").split(separator: "-").map(String.init)
    return names.enumerated().compactMap { index, name in
      guard let value = row[name], exported.dropFirst(index).first != digest(value) else { return nil }
      return JSON.Member(name, value)
    }
  }

  /// It starts with a letter, so that a spreadsheet does not take it for a number.
  private static func digest(_ text: JSON?) -> String { "x" + Title.version(text?.string ?? "") }
}

/// Keeps a series' list from undoing the edits of exported rows that come before it in one import.
public final class EpisodeRenames {
  public private(set) var byteCount = 0
  /// By episode ID.
  private var edits: [String: [JSON.Member]] = [:]

  public init() {}

  public func note(_ line: JSON) {
    guard line[ListedTexts.field]?.string != nil, let id = line["video_id"]?.string else { return }
    let edited = ListedTexts.edits(in: line)
    guard !edited.isEmpty else { return }
    edits[id] = edited
    byteCount += edited.reduce(id.utf8.count) { $0 + ($1.value.string?.utf8.count ?? 0) }
  }

  public func applied(to line: JSON) -> JSON {
    guard !edits.isEmpty, let episodes = line["episodes"]?.array else { return line }
    let renamed = episodes.map { episode in
      episode["episode_id"]?.string.flatMap { edits[$0] }.map(episode.setting) ?? episode
    }
    return line.setting([JSON.Member("episodes", .array(renamed))])
  }
}
