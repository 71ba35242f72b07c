// An encode of another length than the one that it replaces. What editors have timed for the old one is kept, and named
// in QC findings.

import Base
import Media
import Titles

struct NewCut {
  private static let slackMilliseconds: Int64 = 1000

  private let lengths: String

  /// Nil if the lengths are about the same.
  init?(oldMilliseconds old: Int64, newMilliseconds new: Int64) {
    guard abs(new - old) > Self.slackMilliseconds else { return nil }
    lengths =
      "the length has changed from \(clockText(microseconds: old * 1000)) to \(clockText(microseconds: new * 1000))"
  }

  /// - Parameter subtitles: the uploaded tracks that both encodes have.
  func findings(subtitles: [SubtitleTrack], markers: [Marker]) -> [Remark] {
    let tracks = subtitles.map {
      "\(TitleTrack.subtitles($0).findingPrefix)may not fit the new cut, because \(lengths); check or replace them"
    }
    let marks = markers.map {
      "the \($0.kind) marker at \(clockText(microseconds: $0.fromMilliseconds * 1000)) may not fit the new cut,"
        + " because \(lengths); check or move it"
    }
    return (tracks + marks).map { Remark(.drift, .look, $0) }
  }
}
