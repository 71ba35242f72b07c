// What Encoding writes of a title as JSON, and both it and Playback show.

import Web

public enum EncodeFields {
  private static let verdict = RouteField(
    "verdict", .oneOf(["pass", "look", "hold"]),
    "QC verdict. look: published, but needs review. hold: not published unless an editor overrules it.")
  private static let remark = [
    RouteField("code", .string, "The type of QC finding, such as lost_frames."), verdict, RouteField("text", .string),
  ]
  private static let overruling = [
    RouteField("by", .string), RouteField("reason", .string), RouteField("at_ms", .integer, format: "int64"),
  ]

  public static let quality = RouteField(
    "quality",
    .object([
      verdict, RouteField("remarks", .array(of: .object(remark))),
      RouteField("overruled", .object(overruling), isRequired: false),
    ]), isRequired: false, "QC findings: what was left out, repaired or found faulty. Present after encoding.")

  public static let chapters = RouteField(
    "chapters",
    .array(
      of: .object([RouteField("title", .string), RouteField("from_ms", .integer), RouteField("to_ms", .integer)])),
    isRequired: false, "The chapters of the source file.")
}
