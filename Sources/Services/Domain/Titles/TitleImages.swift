// The URLs of a title's images. Their version changes whenever any of the images does, so browsers keep them for good.

import Base
import Codec
import HTTP

public struct TitleImages: Sendable {
  private let id: String
  /// By `ArtworkKind.index`: the image's stamp, a generated poster's `Title.posterDigest`, or 0 for no image. Nil if
  /// this node cannot tell.
  private let sources: SIMD4<Int64>?

  fileprivate init(id: String, sources: SIMD4<Int64>?) {
    self.id = id
    self.sources = sources
  }

  public var version: String? { sources.map { String(ImageStamps.hash($0), radix: 36) } }

  /// Identifies the image that `version` stands for.
  public func source(of kind: ArtworkKind) -> Int64? { sources?[kind.index] }

  /// It has no query, so a client may add `?width=`.
  public func url(of kind: ArtworkKind) -> String { Self.folder(of: id) + name(of: kind) }

  static func folder(of id: String) -> String { "/api/v1/titles/\(id.percentEncoded)/" }

  /// What follows `folder` in a card.
  var posterName: String { sources == nil ? "poster" : name(of: .poster) }

  private func name(of kind: ArtworkKind) -> String {
    guard let version else { return "artwork/\(kind.rawValue)" }
    return "artwork/\(kind.rawValue)/\(version)"
  }
}

extension Title {
  /// Raise it when `Artwork/Poster.swift` draws differently, so that generated posters get new URLs.
  private static let posterDesign: UInt64 = 1

  /// A hash of all that its generated poster shows.
  public var posterDigest: Int64 {
    var writer = ByteWriter()
    writer.lengthPrefixed(title)
    writer.int64(year ?? .min)
    for genre in genres { writer.lengthPrefixed(genre) }
    return Int64(bitPattern: XXH3.hash(writer.bytes, seed: Self.posterDesign))
  }
}

extension Shelf {
  /// For a title or an episode.
  public func images(of id: String) -> TitleImages { self[id].map(images(in:)) ?? TitleImages(id: id, sources: nil) }

  /// The URL that editors have set, else that of the nodes' own poster.
  public func posterURL(of title: Title) -> String {
    title.artwork["poster"] ?? TitleImages.folder(of: title.id) + images(of: title.id).posterName
  }

  func images(in slot: Slot) -> TitleImages {
    guard isWhole, imageStamps.isEnabled(), let card = slot.series.map({ slots[$0].card }) ?? slot.card else {
      return TitleImages(id: slot.id, sources: nil)
    }
    var sources = imageStamps.stamps(of: slot.id)
    for episode in slot.hasEpisodes ? picturedIDs(of: slot.id).dropFirst() : [] {
      sources.replace(with: imageStamps.stamps(of: episode), where: sources .== 0)
    }
    if sources[ArtworkKind.poster.index] == 0 { sources[ArtworkKind.poster.index] = card.posterDigest }
    return TitleImages(id: slot.id, sources: sources)
  }

  /// The title, or an episode's series, if anybody may watch it by what this node knows.
  public func releasedTitle(holding id: String) -> Title? {
    guard isWhole, let slot = self[id], decision(on: id, for: nil).isReleased else { return nil }
    guard let series = slot.series else { return slot.card?.title }
    return slots[series].card.flatMap { $0.title.episode(id) == nil ? nil : $0.title }
  }
}
