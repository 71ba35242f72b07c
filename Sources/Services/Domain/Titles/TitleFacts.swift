// All that a start needs to know of one film, series or episode. It is the same for every viewer.

import Base
import Sessions

/// What the catalogue's tables have under an ID.
public struct StoredTitle {
  /// Only its publication, unless it exists.
  public var title: Title
  /// Whether it has a row in `videos`.
  public var exists: Bool
  public var writtenAtMicroseconds: Int64 = 0

  public init(title: Title, exists: Bool) {
    self.title = title
    self.exists = exists
  }

  public init(absent id: String) { self.init(title: Title(id: id, title: ""), exists: false) }
}

/// A published encode, with its JSON parsed.
public struct PlayableEncode {
  public let dashPath: String
  public let hlsPath: String
  public let trickPlayPath: String?
  public let holders: [String]
  public let variants: [JSON]
  public let audioTracks: [JSON]
  public let subtitleTracks: [JSON]
  public let chapters: Chapters
  public let durationMilliseconds: Int64?
  fileprivate let byteCount: Int

  /// Nil if it names no manifests.
  /// - Parameter row: has `EncodeTable.Columns.playback`.
  init?(_ row: EncodeRow) throws(QueryFailure) {
    guard let dashPath = try row.dashPath, let hlsPath = try row.hlsPath else { return nil }
    self.dashPath = dashPath
    self.hlsPath = hlsPath
    trickPlayPath = try row.trickPlayPath
    holders = try row.holders
    variants = try row.variants
    audioTracks = try row.audioTracks
    subtitleTracks = try row.subtitleTracks
    chapters = try row.chapters
    durationMilliseconds = try row.durationMilliseconds
    // Parsed JSON takes about four times its text.
    byteCount = 512 + 4 * (try row.playbackTextBytes)
  }
}

public final class TitleFacts {
  public let stored: StoredTitle
  /// A failure without a quorum. A title that nobody may play is still refused as such then.
  public let rights: Result<TitleRights, any Error>
  public let encode: PlayableEncode?

  init(stored: StoredTitle, rights: Result<TitleRights, any Error>, encode: PlayableEncode?) {
    self.stored = stored
    self.rights = rights
    self.encode = encode
  }

  /// An estimate of its memory. Nil unless it may be cached: an ID without a video must play once it has one.
  var cachedBytes: Int? {
    let title = stored.title
    guard case .success(let rights) = rights, encode != nil || !title.episodes.isEmpty else { return nil }
    var texts = [title.title, title.synopsis ?? ""] + title.genres + title.people + title.artwork.values
    texts += title.aliases + [title.originalTitle ?? ""]
    texts += title.translations.values.flatMap { [$0.title, $0.synopsis ?? ""] }
    texts += title.episodes.flatMap { [$0.id, $0.title, $0.synopsis ?? ""] }
    let terms = rights.windows.map { 2 + $0.territories.count } + title.otherLicensors.map { 2 + $0.territories.count }
    let items = texts.count + terms.reduce(0, +) + title.ratings.count + 2 * title.markers.count
    return 1024 + 48 * items + texts.reduce(0) { $0 + $1.utf8.count } + (encode?.byteCount ?? 0)
  }
}
