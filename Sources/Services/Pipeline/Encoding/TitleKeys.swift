// The keys that titles are encrypted with: one a title, made once, and kept when it is encoded anew, so that what
// devices have kept goes on playing. Of a key server's only the name is kept.

import Base
import Media
import Sessions
import Web
import World

/// Loop-bound.
public struct TitleKeys {
  private let session: StrongSession
  private let entropy: any Entropy

  public init(session: StrongSession, entropy: any Entropy) { (self.session, self.entropy) = (session, entropy) }

  /// Makes it where there is none.
  func key(of videoID: String) async throws -> [UInt8] {
    let name = Encryption.keyName(of: videoID, isLicensed: false)
    try await keep(entropy.bytes(Encryption.keyBytes), as: name, of: videoID)
    guard let key = try await key(named: name)?.key else {
      throw MediaFailure(.storeFailed, "the title's content key is missing")
    }
    return key
  }

  func noteLicensedKey(of videoID: String) async throws {
    try await keep([], as: Encryption.keyName(of: videoID, isLicensed: true), of: videoID)
  }

  private func keep(_ key: [UInt8], as name: PublishedFile, of videoID: String) async throws {
    _ = try await session.settle(
      "INSERT INTO marquee_strong.title_keys (name, video_id, content_key) VALUES (?, ?, ?) IF NOT EXISTS",
      [.text(name.name), .text(videoID), .blob(key)])
  }

  /// By a serial read; nil where no title has a key of this name. A key server's is empty.
  public func key(named name: PublishedFile) async throws(QueryFailure) -> (videoID: String, key: [UInt8])? {
    let rows = try await session.read(
      "SELECT video_id, content_key FROM marquee_strong.title_keys WHERE name = ?", [.text(name.name)])
    guard let row = rows.first else { return nil }
    return (try row.required("video_id"), (try row.required("content_key") as Blob).bytes)
  }
}

extension TitleKeys {
  static let tables = [
    ServiceTable(
      "marquee_strong.title_keys",
      "A title's content key, by the name under which players ask for it.",
      """
      (name TEXT PRIMARY KEY, video_id TEXT, content_key BLOB)
      """)
  ]
}
