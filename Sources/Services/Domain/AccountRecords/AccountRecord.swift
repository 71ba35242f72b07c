// An account's partition, as one serial read returns it.

import Base

/// One account as it stands.
public struct AccountRecord: Equatable, Sendable {
  /// Nil where nothing was decided about it yet.
  var version: UUID?
  /// As `StoredPassword` has it in text.
  public var password: String?
  /// Whether somebody had a letter that went to its address.
  public var isConfirmed = false
  /// It was imported, or was a user of format 1. Only such an account has `is_confirmed` set to false rather than null.
  public var isMigrated = false
  /// The digest of its address in hexadecimal, once it is being erased; empty: it had none any more.
  public var leaving: String?
  public var signIns: [SignIn] = []
  public var streams: [PlayingStream] = []
  public var downloads: [Download] = []
  /// Downloads that were given back, and until when they count, in milliseconds since 1970.
  public var returnedUntil: [UUID: Int64] = [:]
  /// Their ids: what else is known of them stands in `marquee.profiles`.
  public var profiles: [UUID] = []

  public var awaitsFirstPassword: Bool { isMigrated && password == nil && leaving == nil }

  /// A device that is signed in has its name there alone.
  mutating func nameDevices() {
    let names = Dictionary(signIns.map { ($0.id, $0.device) }) { first, _ in first }
    func name(of thing: some OnDevice) -> String { thing.sessionID.flatMap { names[$0] } ?? thing.device }
    for index in streams.indices { streams[index].device = name(of: streams[index]) }
    for index in downloads.indices { downloads[index].device = name(of: downloads[index]) }
  }
}
