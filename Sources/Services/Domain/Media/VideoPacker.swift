// Joins a rendition's shots into one track. Their frames stay as they are, each behind a new fragment header that has
// the shot's time in the title. It takes one shot at a time, and keeps only those headers.

public struct VideoPacker: Sendable {
  private var first: TrackFile?
  private var cuts: [TrackFile.Cut] = []
  private var time: Int64 = 0
  private var frameCount = 0

  public init() {}

  /// - Parameter shot: has passed `TrackFile.check`.
  /// - Throws: `badOutput` if the first shot's initialisation segment does not fit it.
  public mutating func add(_ shot: TrackFile) throws(MediaFailure) {
    let first = first ?? shot
    self.first = first
    let number = cuts.count
    guard shot.initialisation == first.initialisation else {
      throw MediaFailure(
        .badOutput, "shot \(number) has different codec parameters from the first; use the same ffmpeg on all nodes")
    }
    let contents = shot.fragments[0].contents
    let data = shot.fragments[0].data
    let head = FragmentWriter.head(
      sequence: UInt32(clamping: number + 1), trackID: shot.header.trackID, decodeTime: time,
      samples: contents.samples, dataBytes: data.count, isGroup: true)
    cuts.append(
      TrackFile.Cut(
        media: [.bytes(head), .source(data, file: number)], startTicks: time, durationTicks: contents.durationTicks,
        keyFrameBytes: Int64(head.count) + Int64(contents.samples[0].sizeBytes)))
    time += contents.durationTicks
    frameCount += shot.sampleCount
  }

  /// A piece's file is its shot's number.
  public func finish() throws(MediaFailure) -> PackedTrack {
    guard let first else { throw MediaFailure(.badOutput, "the video track is empty") }
    return try first.assembled(cuts, frameCount: frameCount)
  }
}
