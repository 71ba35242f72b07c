// Routes with the access `profile`. The dispatcher enforces it, and `Viewers` knows what a profile is.

import Base
import World

/// What a route wants to know of its profile.
public enum ProfileLookup: Sendable {
  /// That it is the account's, and what it may watch.
  case alone
  /// Its language besides.
  case withLanguage
  /// Its account's plan and country besides those.
  case withAccount
  /// Its epoch besides those.
  case withEpoch
  /// As `withAccount` without the account's language, and it may be as old as a token gets:
  /// for what players report every few seconds.
  case remembered
}

/// A profile that the request's account may use.
public protocol AuthorizedProfile: Sendable {}

public protocol ProfileAuthorizer: AnyObject {
  /// - Throws: a `Problem` if the account may not use this profile; what the store throws.
  func profile(_ id: UUID, of account: Account, _ lookup: ProfileLookup, now: Instant) async throws
    -> any AuthorizedProfile
}
