// What a video carries besides its pixels, by ffprobe's names. Shots are encoded from uncompressed frames, which have
// none of it. Captions and Dolby Vision 8.1 take other ways; all else that a viewer would miss is named in a finding.

import Base

struct SideData {
  static let dolbyVisionLoss =
    "the Dolby Vision metadata was left out, and only the base layer is published;"
    + " to keep it, deliver profile 8.1 with a mastering display and intact RPUs"
  private static let lost: [(type: String, verdict: Verdict, text: String)] = [
    ("HDR10+", .look, "the HDR10+ metadata was left out; the HDR renditions are HDR10"),
    ("Vivid", .look, "the HDR Vivid metadata was left out"),
    ("Dolby Vision", .look, dolbyVisionLoss),
    ("Spherical", .look, "the 360-degree projection was left out, so players show the video flat"),
    ("Stereo 3D", .pass, "the stereoscopic layout was left out; the frames are published as they are"),
  ]

  private let types: [String]

  /// - Parameter holders: the video stream and its first frames.
  init(of holders: [JSON]) {
    types = holders.flatMap { $0["side_data_list"]?.array ?? [] }.compactMap { $0["side_data_type"]?.string }
  }

  var hasCaptions: Bool { types.contains { $0.contains("Closed Captions") } }
  var hasRPUs: Bool { types.contains("Dolby Vision Metadata") }

  var remarks: [Remark] {
    Self.lost.filter { kind in types.contains { $0.contains(kind.type) } }.map { Remark(.leftOut, $0.verdict, $0.text) }
  }
}
