// Who counts an account's streams.

import Base
import Web

/// Asks whether a device may play now.
public struct StreamQuestion: Equatable, Sendable {
  /// The playback session's.
  public var id: UUID
  public var account: Account
  /// A device plays one thing at a time.
  public var device: String
  public var videoID: String
  /// It says how many may play at once.
  public var plan: Plan
}

public protocol StreamSlots {
  /// - Throws: where the device may not play.
  func claim(_ question: StreamQuestion) async throws
  /// - Parameter lease: from the last renewal.
  /// - Throws: where the stream may not go on.
  func renew(_ id: UUID, of account: Account, lease: String?) async throws -> StreamRenewal
}
