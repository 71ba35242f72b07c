// The rows of an account that belong to a device: its session, its stream and its downloads. Times are since 1970.

import Base
import Viewers
import Web

/// The session of a signed-in device.
public struct SignIn: Equatable, Sendable, APIListItem {
  public static let listName = "sessions"
  public static let schemaName = "DeviceSession"
  public static let blank = SignIn(id: .blank, device: "", esn: nil, createdMilliseconds: 0)

  public var id: UUID
  public var device: String
  /// The serial number tells whether a device is signed in already. It grants nothing.
  public var esn: String?
  /// The number of the newest refresh token.
  public var turn: Int64 = 1
  /// That of the token which was exchanged for the newest, and may be retried; 0 if none may. Those between are void.
  public var previousTurn: Int64 = 0
  var createdMilliseconds: Int64
  public var usedMilliseconds: Int64
  /// The lock of the profile that this device unlocked last.
  public var lockID: UUID?
  /// When that profile was unlocked, or was last found playing on this device. Nil if an earlier release unlocked it.
  public var activeMilliseconds: Int64?
  private var isCaller = false

  public init(id: UUID, device: String, esn: String?, createdMilliseconds: Int64) {
    self.id = id
    self.device = device
    self.esn = esn
    self.createdMilliseconds = createdMilliseconds
    usedMilliseconds = createdMilliseconds
  }

  /// Both turns as they are stored: the number of void tokens in the high 32 bits, and the newest in the low ones.
  public var storedTurn: Int64 {
    get { (turn - previousTurn - 1) << 32 | turn }
    set {
      turn = newValue & 0xFFFF_FFFF
      previousTurn = turn - (newValue >> 32) - 1
    }
  }

  /// Sets `is_this` for a response.
  public func shown(to caller: Account) -> SignIn {
    var shown = self
    shown.isCaller = id == caller.sessionID
    return shown
  }

  public mutating func list(_ field: inout APIFields) {
    field("session_id", &id)
    field("device", &device, "The device name.")
    field("esn", &esn, "The device's serial number, if it sent one.")
    field("signed_in_at_ms", &createdMilliseconds)
    field("used_at_ms", &usedMilliseconds, "The last refresh. A browser's may be up to an hour later.")
    field("is_this", &isCaller, "Whether this is the session making the request.")
  }
}

/// Something that a device of the account does.
public protocol OnDevice {
  /// Nil for a token that no sign-in has made.
  var sessionID: UUID? { get }
  var device: String { get }
}

extension OnDevice {
  /// Whoever has signed in is one device.
  public func isSameDevice(as other: Self) -> Bool {
    sessionID == other.sessionID && (sessionID != nil || device == other.device)
  }
}

public struct PlayingStream: Equatable, Sendable, OnDevice, APIListItem {
  public static let listName = "streams"
  public static let blank = PlayingStream(id: .blank, sessionID: nil, device: "", videoID: "")

  /// The manifest's `playback_session_id`.
  public var id: UUID
  public var sessionID: UUID?
  public var device: String
  public var videoID: String
  /// The plan that its manifest was cut to.
  public var plan: Entitlement?
  public var heldUntilMilliseconds: Int64 = 0
  /// Nil if an earlier release began the stream.
  public var profileID: UUID?
  /// That of its profile, if it has a PIN.
  public var lockID: UUID?
  /// Nil unless the stream is metered.
  public var budget: StreamBudget?
  /// The journals of the nodes that may renew it in batches, and from memory (`AccountWatchers`).
  public var watchers: [UUID] = []

  public init(id: UUID, sessionID: UUID?, device: String, videoID: String) {
    self.id = id
    self.sessionID = sessionID
    self.device = device
    self.videoID = videoID
  }

  public mutating func list(_ field: inout APIFields) {
    field("stream_id", &id)
    field("session_id", &sessionID, "The device's session, if it is signed in.")
    field("device", &device, "The device name.")
    field("video_id", &videoID)
  }
}

public struct Download: Equatable, Sendable, OnDevice, APIListItem {
  public static let lifetimeMilliseconds: Int64 = 30 * 86_400_000
  /// How long a device may take to fetch it.
  public static let fetchMilliseconds: Int64 = 86_400_000
  public static let listName = "downloads"
  public static let blank = Download(id: .blank, sessionID: nil, device: "", videoID: "", profileID: .blank)

  public var id: UUID
  public var sessionID: UUID?
  public var device: String
  public var videoID: String
  public var profileID: UUID
  public var expiresMilliseconds = Int64.max
  /// When the URLs of its last renewal expire.
  public var fetchUntilMilliseconds: Int64 = 0

  public init(id: UUID, sessionID: UUID?, device: String, videoID: String, profileID: UUID) {
    self.id = id
    self.sessionID = sessionID
    self.device = device
    self.videoID = videoID
    self.profileID = profileID
  }

  public mutating func list(_ field: inout APIFields) {
    field("download_id", &id)
    field("session_id", &sessionID, "The device's session, if it is signed in.")
    field("device", &device, "The device name.")
    field("video_id", &videoID)
    field("profile_id", &profileID, "The profile that requested the download.")
    field("expires_at_ms", &expiresMilliseconds)
  }
}
