// What an editor is told about the timing and the unreadable cues of a subtitle file.

import Media
import Subtitles

extension SubtitleTrack {
  func remarks(skippedCues: String?) -> [Remark] {
    guard let skippedCues else { return [] }
    return [Remark(.damaged, .look, "\(TitleTrack.subtitles(self).findingPrefix)lack \(skippedCues)")]
  }
}

extension AlignedSubtitles {
  func remarks(about track: SubtitleTrack) -> [Remark] {
    let subject = TitleTrack.subtitles(track).findingPrefix
    var remarks = track.remarks(skippedCues: skippedCues)
    if shift > 0 || isGuessed {
      let start = clockText(microseconds: Int64(shift) * 1000)
      let text = "\(subject)were taken to count from \(start)" + (isGuessed ? "; check their timing" : "")
      remarks.append(Remark(.converted, isGuessed ? .look : .pass, text))
    }
    if cuesOutside > 0 {
      remarks.append(Remark(.drift, .look, "\(subject)have \(cuesOutside) of \(cueCount) cues outside the title"))
    }
    return remarks
  }
}
