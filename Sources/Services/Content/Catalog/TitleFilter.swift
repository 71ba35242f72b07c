// Narrows the editors' list to a kind of title, or to those that lack something.

import Titles
import Web

struct TitleFilter: Sendable {
  private enum Gap: String, CaseIterable, APIValue, Sendable { case video, rating, genres, synopsis, subtitles }

  static let fields = [
    RouteField("type", .oneOf(Title.types), isRequired: false), RouteField("genre", .string, isRequired: false),
    RouteField(
      "lacks", Gap.apiKind(isRequest: true), isRequired: false,
      "Only titles without this. A series lacks a video or a track if one of its episodes does."),
    RouteField("lacks_subtitles", .string, isRequired: false, "Only videos without them in this language, such as de."),
    RouteField("lacks_audio", .string, isRequired: false, "Only videos without audio in this language."),
    RouteField("lacks_translation", .string, isRequired: false, "Only titles without a name in this language."),
  ]

  private let type: String?
  private let genre: String?
  private let gap: Gap?
  private let subtitles: LanguageTag?
  private let audio: LanguageTag?
  private let translation: LanguageTag?

  init(_ query: RequestValue) throws(Problem) {
    func language(_ name: String) throws(Problem) -> LanguageTag? {
      guard let value = query.optional(name) else { return nil }
      return LanguageTag(try LanguageTag.canonical(value.text()))
    }
    type = try query.optional("type")?.oneOf(Title.types)
    genre = try query.optional("genre")?.text().lowercased()
    gap = try query.optional("lacks").map { value throws(Problem) in try Gap(request: value) }
    subtitles = try language("lacks_subtitles")
    audio = try language("lacks_audio")
    translation = try language("lacks_translation")
  }

  func admits(_ slot: Shelf.Slot, in slots: Shelf.Snapshot) -> Bool {
    func lacks(_ wish: LanguageTag?, in tracks: KeyPath<TrackLanguages, [String]>) -> Bool {
      guard let wish else { return true }
      return slots.videos(of: slot).contains {
        $0.languages?[keyPath: tracks].contains(where: wish.sharesLanguage) == false
      }
    }
    if let type, type != slot.card?.title.type ?? "movie" { return false }
    if let genre, slot.card?.title.genres.contains(where: { $0.lowercased() == genre }) != true { return false }
    if let translation, slot.card?.title.translations.keys.contains(where: translation.sharesLanguage) == true {
      return false
    }
    return hasGap(slot, in: slots) && lacks(subtitles, in: \.subtitles) && lacks(audio, in: \.audio)
  }

  private func hasGap(_ slot: Shelf.Slot, in slots: Shelf.Snapshot) -> Bool {
    switch gap {
    case nil: true
    case .video: slots.videos(of: slot).contains { !$0.isEncoded }
    case .rating: slot.card?.title.rating == nil
    case .genres: slot.card?.title.genres.isEmpty != false
    case .synopsis: slot.card?.synopsisDigest == nil
    case .subtitles: slots.videos(of: slot).contains { $0.languages?.subtitles.isEmpty == true }
    }
  }
}

extension RandomAccessCollection where Element == Shelf.Slot, Index == Int {
  /// A series' episodes that are not deleted, or else the title itself.
  func videos(of slot: Shelf.Slot) -> [Shelf.Slot] {
    guard !slot.episodes.isEmpty else { return [slot] }
    return slot.episodes.map { self[$0] }.filter { $0.card?.title.deletedAtMilliseconds == nil }
  }
}

extension [TrackLanguages] {
  /// The languages in which all of these videos have subtitles.
  var commonSubtitles: [String] { first?.subtitles.filter { one in allSatisfy { $0.subtitles.contains(one) } } ?? [] }
}
