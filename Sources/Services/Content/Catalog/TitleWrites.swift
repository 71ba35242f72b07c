// The rows that one edit of the catalogue writes, in the form that the journal stores and replays.

import Base
import Sessions
import Titles
import Web

/// One title's part.
struct TitleWrite {
  /// As it is stored, but with only the episodes to write.
  var title: Title
  /// Those of `videos` to write.
  var columns: [String] = []
  var writesPublication = false
  var removedEpisodes: [Title.Episode] = []
  /// Whether it becomes a series, and so must not inherit rows that plain CQL has left in `episodes`.
  var becomesSeries = false
  var isPurged = false
  var version: TitleVersions.Prepared?
  /// For the list of changes; nil for no entry there.
  var kind: TitleChange.Kind?
  var members: [String] = []
  /// The title's `storedJSON`.
  let text: String

  init(from old: StoredTitle, to new: StoredTitle, isPurged: Bool) {
    title = new.title
    self.isPurged = isPurged
    writesPublication = isPurged || !old.exists || new.title.publicationText != old.title.publicationText
    if new.exists {
      columns = TitleTable.columns(of: new.title, differingFrom: old.exists ? old.title : nil)
      becomesSeries = new.title.isSeries && !old.title.isSeries
      let known = Set(old.title.episodes)
      let labels = Set(new.title.episodes.map(\.label))
      title.episodes.removeAll(where: known.contains)
      removedEpisodes = old.title.episodes.filter { !labels.contains($0.label) }.map {
        Title.Episode(season: $0.season, number: $0.number, id: $0.id, title: "")
      }
    }
    text = title.storedJSON.text
  }

  var changesRows: Bool {
    writesPublication || !columns.isEmpty || !title.episodes.isEmpty || !removedEpisodes.isEmpty
  }

  fileprivate func write(to writer: inout ByteWriter) {
    for flag in [writesPublication, becomesSeries, isPurged] { writer.flag(flag) }
    let texts = [
      text, columns.joined(separator: ","), removedEpisodes.isEmpty ? "[]" : removedEpisodes.apiJSON.text,
      kind?.rawValue ?? "", members.joined(separator: ","), version?.name ?? "", version?.text ?? "",
    ]
    for text in texts { writer.lengthPrefixed(text) }
  }

  fileprivate init(_ reader: inout ByteReader) throws {
    writesPublication = try reader.flag()
    becomesSeries = try reader.flag()
    isPurged = try reader.flag()
    text = try reader.lengthPrefixedString()
    title = Title(unchecked: try JSON(parsing: text))
    columns = try reader.lengthPrefixedString().split(separator: ",").map(String.init)
    removedEpisodes = [Title.Episode].apiValue(try JSON(parsing: reader.lengthPrefixedString())) ?? []
    kind = TitleChange.Kind(rawValue: try reader.lengthPrefixedString())
    members = try reader.lengthPrefixedString().split(separator: ",").map(String.init)
    let prepared = TitleVersions.Prepared(
      name: try reader.lengthPrefixedString(), text: try reader.lengthPrefixedString())
    version = prepared.name.isEmpty ? nil : prepared
  }
}

struct TitleWrites {
  var editor: String
  var titles: [TitleWrite] = []
  var latestWriteMicroseconds: Int64 = 0
}

extension TitleWrites: JournaledEdit {
  var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.lengthPrefixed(editor)
    for title in titles { title.write(to: &writer) }
    return writer.take()
  }

  init(bytes: [UInt8]) throws {
    self = try bytes.withReader { reader in
      var writes = TitleWrites(editor: try reader.lengthPrefixedString())
      while !reader.isAtEnd { writes.titles.append(try TitleWrite(&reader)) }
      return writes
    }
  }
}
