// What a player gets when it renews its stream.

import Web

public struct StreamRenewal: APIObject, Sendable {
  public static let refusals = [
    (402, "The account no longer has a plan."),
    (403, "The device is no longer signed in, or the title was taken down."),
    (409, "The stream was ended or lost its slot, or the plan was downgraded."),
  ]

  public static var blank: Self { Self() }
  var isPlanLarger: Bool?
  var heldUntilMilliseconds: Int64 = 0
  var mediaPass = ""
  var lease = ""
  var isProvisional: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("is_plan_larger", &isPlanLarger, "The plan was upgraded: a new manifest may offer higher resolutions.")
    field("held_until_ms", &heldUntilMilliseconds)
    field("media_pass", &mediaPass, "Replaces the path segment after /media/ in all later media URLs.")
    field("lease", &lease, "Send it with the next heartbeat.")
    field("is_provisional", &isProvisional, "There is no quorum: the media pass is new, but the slot was not extended.")
  }
}
