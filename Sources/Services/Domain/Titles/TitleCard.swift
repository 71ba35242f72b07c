// Lists are written straight into their answers, from bytes that each title has ready.

import Base
import Codec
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
  public var hasNewEpisode: Bool?
  public var details = Details.blank

  public mutating func list(_ field: inout APIFields) {
    field("id", &id, "The title's video_id.")
    field("title", &title)
    field("artwork", &artwork, "The poster's URL.")
    field("type", &type, kind: .oneOf(Title.types))
    field("is_available", &isAvailable, "Whether the title can be played yet.")
    field(Shelf.newEpisodeKey, &hasNewEpisode, Shelf.newEpisodeNote)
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
  /// Nil without a synopsis.
  public let synopsisDigest: Int64?
  /// Its JSON up to the part of the poster's URL that can change: a home page has hundreds.
  private let opening: [UInt8]
  let hasTranslations: Bool
  private let hasPosterURL: Bool

  init(_ whole: Title, keywords: [UInt32]) {
    self.keywords = keywords
    digest = whole.hashValue
    synopsisDigest = whole.synopsis.map(Self.digest)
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
    opening = Self.opening(title.id, title.text(in: nil))
  }

  /// The same on every node.
  public static func digest(ofSynopsis text: String) -> Int64 { Int64(bitPattern: XXH3.hash(Array(text.utf8))) }

  private static func opening(_ id: String, _ text: Title.Translation) -> [UInt8] {
    let url = text.artwork["poster"] ?? TitleImages.folder(of: id)
    let json = JSON.object(["id": .string(id), "title": .string(text.title), "artwork": .string(url)])
    return Array(json.utf8.dropLast(#""}"#.utf8.count))
  }

  /// Writes a `ListedTitle` whose details are `more`.
  fileprivate func write(
    to writer: inout ByteWriter, in language: String?, images: TitleImages, isAvailable: Bool, more: [JSON.Member]
  ) {
    let text = hasTranslations && title.translations[language: language] != nil ? title.text(in: language) : nil
    writer.append(text.map { Self.opening(title.id, $0) } ?? opening)
    if !hasPosterURL, text?.artwork["poster"] == nil { writer.append(utf8: images.posterName) }
    writer.append(title.isSeries ? #"","type":"series""# as StaticString : #"","type":"movie""#)
    writer.append(isAvailable ? #","is_available":true"# as StaticString : #","is_available":false"#)
    if more.isEmpty { writer.uint8(UInt8(ascii: "}")) } else { writer.close(with: more) }
  }
}

extension Shelf {
  /// With the name that its own entry has for a language.
  public func translated(_ episode: Title.Episode, into language: String?) -> Title.Episode {
    guard language != nil, let text = self[episode.id]?.card?.title.translations[language: language] else {
      return episode
    }
    var translated = episode
    translated.title = text.title
    return translated
  }

  /// Writes the JSON member `videos`: the cards of titles that are listed, each with more members of its own.
  public func write(
    videos: [(number: Int, more: [JSON.Member])], for viewer: Viewer, in language: String?, to writer: inout ByteWriter
  ) {
    writer.append(#""videos":["# as StaticString)
    for (index, (number, more)) in videos.enumerated() {
      if index > 0 { writer.uint8(UInt8(ascii: ",")) }
      let slot = slots[number]
      // A row that knows the profile's progress has decided itself.
      let hasBadge =
        slot.hasEpisodes && !more.contains { $0.key == Self.newEpisodeKey }
        && newEpisode(of: number, for: viewer) != nil
      slot.card?.write(
        to: &writer, in: language, images: images(in: slot, language: language),
        isAvailable: isAvailable(number, to: viewer),
        more: hasBadge ? more + [JSON.Member(Self.newEpisodeKey, .bool(true))] : more)
    }
    writer.uint8(UInt8(ascii: "]"))
  }
}
