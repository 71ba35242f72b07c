// Lists are written straight into their answers, from bytes that each title has ready.

import Base
import Web

/// An item of what `Shelf.write(videos:)` writes, with the fields that its list adds.
public struct ListedTitle<Details: APIObject>: APIListItem {
  public static var blank: Self { Self() }
  public static var listName: String { "videos" }
  public static var schemaName: String {
    Details.fields.isEmpty ? "ListedTitle" : "ListedTitleWith" + Details.schemaName
  }
  public var id = ""
  public var title = ""
  public var artwork = ""
  public var type = ""
  public var isAvailable = false
  public var details = Details.blank

  public mutating func list(_ field: inout APIFields) {
    field("id", &id, "The title's video_id.")
    field("title", &title)
    field("artwork", &artwork, "The poster's URL.")
    field("type", &type, kind: .oneOf(Title.types))
    field("is_available", &isAvailable, "Whether the title can be played yet.")
    details.list(&field)
  }
}

/// A title as a node keeps it in memory and lists show it. Never changed: an edit makes another.
public final class TitleCard: Sendable {
  /// Without synopses, which are most of a catalogue's bytes.
  public let title: Title
  /// What the recommender keeps of the synopsis: the hashes of its first words.
  public let keywords: [UInt32]
  /// The JSON members `type` and `release_year`, each behind a comma, for searches' results.
  public let facts: [UInt8]
  /// The whole title's hash in this process.
  public let digest: Int
  let posterDigest: Int64
  /// Its JSON up to the part of the poster's URL that can change: a home page has hundreds.
  private let opening: [UInt8]
  private let hasTranslations: Bool
  private let hasPosterURL: Bool

  init(_ whole: Title, keywords: [UInt32]) {
    self.keywords = keywords
    digest = whole.hashValue
    var title = whole
    title.synopsis = nil
    for language in whole.translations.keys { title.translations[language]?.synopsis = nil }
    for index in title.episodes.indices { title.episodes[index].synopsis = nil }
    self.title = title
    let members = JSON.present(["type": .string(title.type), "release_year": title.year.map(JSON.integer)])
    facts = [UInt8(ascii: ",")] + members.utf8.dropFirst().dropLast()
    hasTranslations = !title.translations.isEmpty
    hasPosterURL = title.artwork["poster"] != nil
    posterDigest = title.posterDigest
    opening = Self.opening(title, name: title.title)
  }

  private static func opening(_ title: Title, name: String) -> [UInt8] {
    let url = title.artwork["poster"] ?? TitleImages.folder(of: title.id)
    let json = JSON.object(["id": .string(title.id), "title": .string(name), "artwork": .string(url)])
    return Array(json.utf8.dropLast(#""}"#.utf8.count))
  }

  /// Writes a `ListedTitle` whose details are `more`.
  fileprivate func write(
    to writer: inout ByteWriter, in language: String?, images: TitleImages, isAvailable: Bool, more: [JSON.Member]
  ) {
    let isTranslated = language != nil && hasTranslations
    writer.append(isTranslated ? Self.opening(title, name: title.text(in: language).title) : opening)
    if !hasPosterURL { writer.append(utf8: images.posterName) }
    writer.append(title.isSeries ? #"","type":"series""# as StaticString : #"","type":"movie""#)
    writer.append(isAvailable ? #","is_available":true"# as StaticString : #","is_available":false"#)
    if more.isEmpty { writer.uint8(UInt8(ascii: "}")) } else { writer.close(with: more) }
  }
}

extension Shelf {
  /// Writes the JSON member `videos`: the cards of titles that are listed, each with more members of its own.
  public func write(
    videos: [(number: Int, more: [JSON.Member])], for viewer: Viewer, in language: String?, to writer: inout ByteWriter
  ) {
    writer.append(#""videos":["# as StaticString)
    for (index, (number, more)) in videos.enumerated() {
      if index > 0 { writer.uint8(UInt8(ascii: ",")) }
      let slot = slots[number]
      slot.card?.write(
        to: &writer, in: language, images: images(in: slot), isAvailable: isAvailable(number, to: viewer), more: more)
    }
    writer.uint8(UInt8(ascii: "]"))
  }
}
