// A stream or a download that a profile was given, as `ViewingRule` compares it with players' reports.

import Base

public struct GrantedPlayback: Sendable {
  public enum Kind: Sendable {
    case stream, download
  }

  let id: UUID
  let profileID: UUID
  let kind: Kind
  /// A film, a series or an episode.
  let requestedID: String
  /// The film or the episode. Nil if an earlier release granted it, which recorded neither this nor the kind.
  let playedID: String?
  /// When it can no longer be played, since 1970.
  let endMilliseconds: Int64

  public init(id: UUID, profileID: UUID, kind: Kind, requestedID: String, playedID: String?, endMilliseconds: Int64) {
    self.id = id
    self.profileID = profileID
    self.kind = kind
    self.requestedID = requestedID
    self.playedID = playedID
    self.endMilliseconds = endMilliseconds
  }
}
