// What renewing a stream gives its player. Accounts makes it, and playback's heartbeat answers with it too.

import Base

public struct StreamRenewal: Equatable, Sendable {
  /// Since 1970.
  public var heldUntilMilliseconds: Int64
  public var mediaPass: String
  public var isPlanLarger: Bool
  /// For the next heartbeat.
  public var lease: String

  public init(heldUntilMilliseconds: Int64, mediaPass: String, isPlanLarger: Bool, lease: String) {
    self.heldUntilMilliseconds = heldUntilMilliseconds
    self.mediaPass = mediaPass
    self.isPlanLarger = isPlanLarger
    self.lease = lease
  }

  public static let fields = [
    RouteField("held_until_ms", .integer, format: "int64"),
    RouteField("media_pass", .string, "Replaces the path segment after /media/ in all later media URLs."),
    RouteField(
      "is_plan_larger", .boolean, isRequired: false,
      "The plan was upgraded: a new manifest may offer higher resolutions."),
    RouteField("lease", .string, "Send it with the next heartbeat."),
  ]

  public static let refusals = [
    (402, "The account no longer has a plan."),
    (403, "The device is no longer signed in, or the title was taken down."),
    (409, "The stream was ended or lost its slot, or the plan was downgraded."),
    (503, "Too few nodes are up for a quorum."),
  ]

  public var json: JSON {
    .present([
      "is_plan_larger": isPlanLarger ? true : nil, "held_until_ms": .integer(heldUntilMilliseconds),
      "media_pass": .string(mediaPass), "lease": .string(lease),
    ])
  }
}
