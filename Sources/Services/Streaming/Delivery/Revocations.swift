// Refuses the keys that were revoked, and the tracks that are encrypted with them.
//
// A track's own header names its key. So this also finds the tracks of earlier encodes, which no row lists.

import Base
import Media
import Web

/// Loop-bound.
final class Revocations {
  private let parts: TrackParts
  private let revokedIDs: () async -> Set<[UInt8]>
  /// Empty for a clear track.
  private var keyIDs = BoundedCache<PublishedFile, [UInt8]>(capacity: 65_536)

  init(parts: TrackParts, revokedIDs: @escaping () async -> Set<[UInt8]>) {
    self.parts = parts
    self.revokedIDs = revokedIDs
  }

  /// - Parameter name: of any published file, or of keys.
  func check(_ name: String) async throws {
    let revoked = await revokedIDs()
    guard !revoked.isEmpty, try await ids(in: name).contains(where: revoked.contains) else { return }
    throw Problem(403, "keys-replaced", "The title's keys were replaced", "Request a new playback manifest.")
  }

  private func ids(in name: String) async throws -> [[UInt8]] {
    if let keys = KeyName(fileName: name) { return keys.keys.map(\.id) }
    guard let file = PublishedFile(name: name), file.type == "mp4" else { return [] }
    if let known = keyIDs.get(file) { return [known] }
    let id = try await parts.index(of: file).keyID ?? []
    keyIDs.set(file, id)
    return [id]
  }
}
