// What Encoding writes of a title as JSON, and both it and Playback show.

import Web

public enum EncodeFields {
  private static let verdict = RouteField(
    "verdict", .oneOf(["pass", "look", "hold"]), "look: somebody should watch it; hold: published only if overruled.")
  private static let remark = [
    RouteField("code", .string, "Such as lost_frames."), verdict, RouteField("text", .string),
  ]
  private static let overruling = [
    RouteField("by", .string), RouteField("reason", .string), RouteField("at_ms", .integer, format: "int64"),
  ]

  public static let quality = RouteField(
    "quality",
    .object([
      verdict, RouteField("remarks", .array(of: .object(remark))),
      RouteField("overruled", .object(overruling), isRequired: false),
    ]), isRequired: false, "What was left out, mended or found wrong; there once the clip is encoded.")

  public static let chapters = RouteField(
    "chapters",
    .array(
      of: .object([RouteField("title", .string), RouteField("from_ms", .integer), RouteField("to_ms", .integer)])),
    isRequired: false, "As the clip had them.")
}
