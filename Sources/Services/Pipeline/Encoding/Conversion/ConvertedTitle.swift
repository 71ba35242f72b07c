// A published title with a conversion's renditions in place of its H.264 ladder.

import Base
import Media
import Titles
import Web

extension RewrittenTitle {
  /// Nil if the plan was made for another encode.
  /// - Parameters:
  ///   - variants: the title's renditions, as its row has them.
  ///   - tracks: one for each of the plan's outputs.
  init?(converting old: PublishedTitle, variants: [JSON], plan: ConversionPlan, tracks: [WrittenTrack]) {
    self.init(
      title: old, renditions: [], newFiles: tracks.map(\.file), finding: (ConversionPlan.findingPrefix, plan.finding))
    title.videos = []
    var remaining = Array(zip(old.videos, variants))[...]
    for (output, written) in zip(plan.outputs, tracks) {
      // An alternate rendition may have the same file as another.
      remaining = remaining.drop { $0.0.name != output.model.name || $0.0.twinOf != output.model.twinOf }
      guard let (model, variant) = remaining.popFirst() else { return nil }
      var video = model
      video.name = written.file.name
      video.coding.codec = .h264
      video.track = written.track
      var rendition = VideoRendition(response: variant)
      rendition.codec = VideoCodec.h264.rawValue
      rendition.codecString = video.track.header.codec
      rendition.bitrate = (video.track.averageBitrate + 500) / 1000
      rendition.peakBitrate = (video.track.peakBitrate + 999) / 1000
      // A score against the master holds only for the same frames.
      if !output.isRepackaged { rendition.vmaf = nil }
      title.videos.append(video)
      renditions.append(rendition)
    }
    for (video, variant) in zip(old.videos, variants) where video.coding.codec != .h264 {
      title.videos.append(video)
      renditions.append(VideoRendition(response: variant))
    }
  }
}
