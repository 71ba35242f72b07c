// An unlocked profile locks again once it has played nothing on its device for a while. That is checked at each
// refresh, so neither refreshing nor another profile's viewing keeps it open.

import AccountRecords
import Slots
import Viewers
import Web
import World

public struct ProfileSettings: SettingsGroup {
  var restSeconds = 1800

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "limits", name: "profile_rest_s", kind: .integer(\.restSeconds, 5...7_776_000),
        comment: "After how many seconds without playback a device must enter a profile's PIN again.")
    ]
  }
}

/// Loop-bound.
struct ProfileRest {
  let settings: ProfileSettings
  let streams: Streams
  let clock: any Clock

  /// The session as it is from this refresh on.
  func applied(to signIn: SignIn, in record: AccountRecord) async -> SignIn {
    guard let lockID = signIn.lockID, lockID != lockID.asRestingLock else { return signIn }
    var active = signIn.activeMilliseconds ?? signIn.usedMilliseconds
    for stream in record.streams where stream.sessionID == signIn.id && stream.lockID == lockID {
      active = max(active, await streams.lastRenewal(of: stream))
    }
    var next = signIn
    next.activeMilliseconds = active
    if clock.wallMilliseconds - active >= Int64(settings.restSeconds) * 1000 { next.lockID = lockID.asRestingLock }
    return next
  }
}
