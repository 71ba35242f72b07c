// Pictures are small, so they are rows, and are replicated, repaired and moved as all rows are. A variant is a
// partition whose first row is the best there is.

import Base
import Crypto
import Sessions
import Titles
import Web

struct StoredImage {
  /// A strong entity tag, with its quotes.
  var tag: String
  var bytes: [UInt8]

  static func tag(of bytes: [UInt8]) -> String { "\"\(Hex.encode(SHA256.digest(bytes).prefix(12)))\"" }
}

/// Loop-bound.
struct ArtworkStore {
  private static let editorsRow = "marquee.artwork WHERE video_id = ? AND variant = ? AND origin = 'editor'"

  let session: AvailableSession

  /// The image of the first of these IDs that has one.
  func best(_ variant: Variant, among ids: [String]) async throws(QueryFailure) -> StoredImage? {
    for id in ids { if let image = try await own(variant, of: id) { return image } }
    return nil
  }

  private func own(_ variant: Variant, of id: String) async throws(QueryFailure) -> StoredImage? {
    let rows = try await session.execute(
      "SELECT tag, image FROM marquee.artwork WHERE video_id = ? AND variant = ? LIMIT 1",
      [.text(id), .text(variant.name)])
    guard let row = rows.first else { return nil }
    let image: Blob = try row.required("image")
    return StoredImage(tag: try row.required("tag"), bytes: image.bytes)
  }

  /// Reads the smallest variant. Nil after a second without an answer.
  func has(_ kind: ArtworkKind, among ids: [String]) async -> Bool? {
    let variant = Variant(kind, atLeast: 1, format: .webp).name
    let text = "SELECT tag FROM marquee.artwork WHERE video_id = ? AND variant = ? LIMIT 1"
    let found = await session.attempt(
      ids.map { SimpleStatement(text, [.text($0), .text(variant)]) }, within: .seconds(1))
    return found.contains { $0 == nil } ? nil : found.contains { $0?.isEmpty == false }
  }

  /// Live or not.
  func hasTitle(_ id: String) async throws(QueryFailure) -> Bool {
    try await session.read(TitleTable.exists(id))
  }

  /// An upload that broke off between its variants does not count.
  func hasUpload(_ kind: ArtworkKind, of id: String) async throws(QueryFailure) -> Bool {
    try await session.execute(statements("SELECT tag FROM \(Self.editorsRow)", kind, id)).allSatisfy { !$0.isEmpty }
  }

  func apply(_ edit: ArtworkEdit, at timestamp: Int64) async throws {
    guard edit.images.isEmpty else {
      return try await put(edit.images, edit.kind, of: edit.videoID, from: .editor, at: timestamp)
    }
    _ = try await session.execute(
      statements("DELETE FROM \(Self.editorsRow)", edit.kind, edit.videoID), timestampMicroseconds: timestamp)
  }

  func removeAll(of id: String) async throws(QueryFailure) {
    let text = "DELETE FROM marquee.artwork WHERE video_id = ? AND variant = ?"
    _ = try await session.execute(ArtworkKind.allCases.flatMap { statements(text, $0, id) })
  }

  private func statements(_ text: String, _ kind: ArtworkKind, _ id: String) -> [SimpleStatement] {
    kind.variants.map { SimpleStatement(text, [.text(id), .text($0.name)]) }
  }

  /// All have one timestamp: of two uploads at once the same wins in every size.
  /// - Parameter images: in the order of `kind.variants`.
  func put(
    _ images: [[UInt8]], _ kind: ArtworkKind, of id: String, from origin: ArtworkOrigin, at timestamp: Int64? = nil
  ) async throws {
    _ = try await session.execute(
      zip(kind.variants, images).map { variant, image in
        SimpleStatement(
          "INSERT INTO marquee.artwork (video_id, variant, origin, tag, image) VALUES (?, ?, ?, ?, ?)",
          [.text(id), .text(variant.name), .text(origin.rawValue), .text(StoredImage.tag(of: image)), .blob(image)])
      }, timestampMicroseconds: timestamp)
  }
}

extension ArtworkStore {
  static let tables = [
    ServiceTable(
      "marquee.artwork",
      """
      A title's images: a partition for each kind, width and format (a variant, such as poster-320.webp). origin is
      editor or frame, so the first row is the best. tag is the ETag.
      """,
      """
      (video_id TEXT, variant TEXT, origin TEXT, tag TEXT, image BLOB, PRIMARY KEY ((video_id, variant), origin))
      """)
  ]
}
