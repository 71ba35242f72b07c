// Where each decoded frame goes in the title, and how long that is. Picture and sound keep their places: whatever is
// mended in one is mended alike in the other, and where one is missing it is held, or silent. Times are microseconds.

public struct Timeline: Sendable {
  private static let maxLength: Int64 = 12 * 3_600_000_000
  /// So much sound before and behind the picture is its encoder's padding.
  private static let maxLead: Int64 = 50_000
  private static let maxTail: Int64 = 70_000
  /// So long a time without picture or sound is no pause but a wrong clock. Silent slides may stand for minutes.
  private static let maxVoid: Int64 = 10_000_000
  private static let maxSilentVoid: Int64 = 600_000_000
  /// Less is not worth a remark.
  private static let noticeable: Int64 = 1_000_000
  /// In one track.
  private static let maxSteps = 200
  private static let pulldownFrames: Int64 = 5
  private static let settlingCycles: Int64 = 3
  private static let disordered = MediaFailure(
    .unreadable, "its timestamps have discontinuities that cannot be repaired; export it again")

  /// The picture, then each sound.
  private(set) var tracks: [TrackTimes]
  /// The clip's time at which the title begins.
  private(set) var origin: Int64 = 0
  public private(set) var rate = FrameRate.film
  public private(set) var frameCount = 0
  /// Whether four frames of film were spread over the fields of five.
  private(set) var isTelecined = false
  /// Whether the clip has many more frames than the title.
  private(set) var isThinned = false
  private(set) var remarks: [Remark] = []

  var length: Int64 { microseconds(ofFrame: frameCount) }
  private let longestPause: Int64
  /// The picture's, as the clip has them.
  private let frameTimes: FrameTimes
  /// How far before a frame decoding begins. A broadcast has no index: a key frame may be seconds away. So may the
  /// start of a subtitle that is burnt in.
  private let runUp: Int64

  /// - Throws: `unreadable` without a frame or where times cannot be mended, `unsupported` where it is too long.
  public init(_ survey: Survey, _ recipe: Recipe = Recipe()) throws(MediaFailure) {
    guard !survey.frameTimes.isEmpty else {
      throw MediaFailure(.unreadable, survey.complaint ?? "none of its frames can be decoded")
    }
    (tracks, frameTimes) = (survey.tracks, survey.frameTimes)
    runUp = survey.source.isBroadcast || recipe.burntInStream != nil ? 10_000_000 : 250_000
    longestPause = tracks.count > 1 || survey.source.isBroadcast ? Self.maxVoid : Self.maxSilentVoid
    try mend()
    let late = min(tracks[0].start, Int64(survey.source.lateFrames) * survey.lastFrameMicroseconds)
    if late > 0 { tracks[0].move(from: 0, by: -late) }
    var times = tracks[0].mending(survey.frameTimes)
    if zip(times, times.dropFirst()).contains(where: >) { times = FrameTimes(times.sorted()) }
    // A title ends with a whole frame, and sound should not wait long for that.
    rate = FrameRate.of(
      times, claimed: survey.source.video.claimedRates, lowest: tracks.count > 1 ? FrameRate.lowestMoving : 0.1)
    // Two of five frames repeat a field, where anything moves.
    isTelecined = rate == FrameRate.television && (20...45).contains(survey.repeatedFields * 100 / times.count)
    if isTelecined {
      rate = FrameRate.film
      remarks.append(Remark(.converted, .pass, "3:2 pulldown was removed (inverse telecine)"))
    }
    // The last frame lasts as long as it says, if that is like any other's time or a pause.
    let shortest = zip(times.dropFirst(), times).lazy.map { $0 - $1 }.min() ?? 0
    let isBelieved = (min(shortest / 2 + 1, longestPause)...longestPause).contains(survey.lastFrameMicroseconds)
    let last = isBelieved ? survey.lastFrameMicroseconds : Int64(1e6 / rate.double)
    let picture = times[0]..<times[times.count - 1] + last
    try place(picture, isBroadcast: survey.source.isBroadcast, endsWithVideo: recipe.dub != nil)
    isThinned = times.count > frameCount * 3 / 2
    if isThinned {
      remarks.append(Remark(.converted, .pass, "frames were dropped to reduce the frame rate to \(rate) fps"))
    }
    remarks +=
      Self.losses(survey, gaps: missingFrames(in: times, of: survey))
      + drifts(from: picture, survey.source.audio)
    for index in remarks.indices { remarks[index].atMicroseconds = position(of: remarks[index].code, in: times) }
  }

  /// Where in the title a finding of this kind shows best.
  /// - Parameter times: the frames', repaired and sorted.
  private func position(of code: Remark.Code, in times: FrameTimes) -> Int64? {
    let time: Int64?
    switch code {
    case .cutShort: time = times.last
    case .lostFrames: time = zip(times, times.dropFirst()).max { $0.1 - $0.0 < $1.1 - $1.0 }?.0
    case .mended:
      time = tracks[0].steps.max { abs($0.by) < abs($1.by) }.map { times[min(Int($0.first), times.count - 1)] }
    default: time = nil
    }
    return time.map { max(0, $0 - origin) }
  }

  private mutating func place(_ picture: Range<Int64>, isBroadcast: Bool, endsWithVideo: Bool) throws(MediaFailure) {
    origin = tracks.map(\.start).min() ?? 0
    // Subtitles and chapters count from 0.
    if !isBroadcast, (0...Self.maxVoid).contains(origin) { origin = 0 }
    if picture.lowerBound - origin <= Self.maxLead { origin = picture.lowerBound }
    let soundEnd = tracks.dropFirst().map(\.end).max() ?? picture.upperBound
    let end = soundEnd - picture.upperBound > Self.maxTail && !endsWithVideo ? soundEnd : picture.upperBound
    guard end - origin <= Self.maxLength else {
      throw MediaFailure(.unsupported, "it is \(secondsText(end - origin)) long; the limit is 12 hours")
    }
    frameCount = max(1, Int((Double(end - origin) * rate.double / 1e6).rounded()))
  }

  /// A frame of the clip: its number, and its time there.
  public struct Seek: Sendable {
    var frame: Int
    var time: Int64
    /// The title's frame at which the filters start to count. Its time is a whole number of microseconds, so that they
    /// round other times as they would from the start.
    var firstFrame: Int
    /// In a telecined source, the frame at 29.97 fps, counted from `origin`, that starts a pulldown cycle.
    var cycleStart: Int64?
  }

  /// Where decoding may begin for a frame of the title; nil: at the start.
  public func seek(to frame: Int) -> Seek? {
    let times = tracks[0].mending(frameTimes)
    var needed = origin + microseconds(ofFrame: frame)
    var cycleStart: Int64?
    if isTelecined {
      let cycle = pulldownCycle(before: min(needed, times[times.count - 1]), firstTime: times[0])
      cycleStart = cycle
      needed = origin + Int64(Double(cycle) * 1e6 / FrameRate.television.double)
    }
    guard let later = times.firstIndex(where: { $0 > needed - runUp }) ?? times.indices.last, later > 2 else {
      return nil
    }
    let seconds = Double(max(0, times[later - 2] - origin)) / 1e6
    var firstFrame = min(frame, Int(seconds * rate.double))
    while !(Int64(firstFrame) * rate.denominator * 1_000_000).isMultiple(of: rate.numerator) { firstFrame -= 1 }
    // A little before it: a container rounds its times.
    return Seek(frame: later - 2, time: frameTimes[later - 2] - 1000, firstFrame: firstFrame, cycleStart: cycleStart)
  }

  /// The part of the source that is decoded for some frames of the title.
  public func sourceSpan(of frames: Range<Int>) -> SourceSpan {
    let end = origin + microseconds(ofFrame: frames.upperBound)
    let after = tracks[0].mending(frameTimes).firstIndex { $0 > end }
    return SourceSpan(from: seek(to: frames.lowerBound)?.time, to: after.map { frameTimes[$0] })
  }

  public func microseconds(ofFrame frame: Int) -> Int64 {
    scaled(Int64(frame) * rate.denominator, by: 1_000_000, over: rate.numerator)
  }

  /// Pulldown is removed in cycles of five frames, which count from the source's first frame. The filters compare each
  /// frame with its neighbours, so they get some cycles to settle.
  private func pulldownCycle(before time: Int64, firstTime: Int64) -> Int64 {
    func number(at time: Int64) -> Int64 {
      Int64((Double(time - origin) * FrameRate.television.double / 1e6).rounded())
    }
    let first = number(at: firstTime)
    let cycles = (number(at: time) - first) / Self.pulldownFrames - Self.settlingCycles
    return first + max(0, cycles) * Self.pulldownFrames
  }

  // MARK: Mending

  private mutating func mend() throws(MediaFailure) {
    for index in tracks.indices { tracks[index].fetchStrays() }
    try joinRestarts()
    try closeVoids()
    guard tracks.allSatisfy({ $0.steps.count <= Self.maxSteps }) else { throw Self.disordered }
    guard let farthest = tracks.flatMap(\.steps).map({ abs($0.by) }).max() else { return }
    remarks.append(
      Remark(
        .mended, farthest < Self.noticeable ? .pass : .look,
        "the timestamps jump by up to \(secondsText(farthest)); the parts were joined end to end"))
  }

  /// Where the picture's clock goes back and the sound's does too, another recording begins.
  private mutating func joinRestarts() throws(MediaFailure) {
    var overlaps = tracks.map { $0.overlaps[...] }
    // Many little ones are frames out of order, which lose no time.
    if overlaps[0].count > Self.maxSteps { overlaps[0].removeAll { $0.by < Self.noticeable } }
    guard overlaps[0].count <= Self.maxSteps else { throw Self.disordered }
    for restart in overlaps[0] {
      // Recordings are cut by bytes, where picture and sound may be a second or two apart.
      let (time, slack) = (tracks[0].runs[restart.run].start, min(restart.by + 500_000, 4_000_000))
      var matches: [(track: Int, run: Int, by: Int64)] = []
      for sound in tracks.indices.dropFirst() {
        let runs = tracks[sound].runs
        let found = overlaps[sound].firstIndex {
          abs(runs[$0.run].start - time) < slack && abs($0.by - restart.by) < slack && $0.by > restart.by / 4
        }
        guard let found else { continue }
        matches.append((sound, overlaps[sound][found].run, overlaps[sound][found].by))
        overlaps[sound] = overlaps[sound][(found + 1)...]
      }
      guard !matches.isEmpty || tracks.count == 1 else { continue }
      // The picture waits where more than padding of the sound would be lost.
      let shift = matches.map(\.by).filter { $0 > restart.by + Self.maxTail }.max() ?? restart.by
      tracks[0].move(from: restart.run, by: shift)
      for match in matches { tracks[match.track].move(from: match.run, by: shift) }
    }
    if tracks.flatMap(\.overlaps).contains(where: { $0.by >= Self.noticeable }) { throw Self.disordered }
  }

  private mutating func closeVoids() throws(MediaFailure) {
    let stretches = tracks.flatMap { $0.runs.map(\.mended) }.sorted { $0.lowerBound < $1.lowerBound }
    var (voids, reached): ([Range<Int64>], Int64) = ([], stretches[0].upperBound)
    for stretch in stretches {
      if stretch.lowerBound - reached > longestPause { voids.append(reached..<stretch.lowerBound) }
      reached = max(reached, stretch.upperBound)
    }
    guard voids.count <= Self.maxSteps else { throw Self.disordered }
    for void in voids.reversed() {
      for index in tracks.indices {
        guard let run = tracks[index].runs.firstIndex(where: { $0.mended.lowerBound >= void.upperBound }) else {
          continue
        }
        tracks[index].move(from: run, by: -Int64(void.count))
      }
    }
  }

  // MARK: Remarks

  /// Only a broadcast and MXF leave no frames out by themselves.
  private func missingFrames(in times: FrameTimes, of survey: Survey) -> Int {
    let source = survey.source
    if source.container == "mxf", let stated = source.durationMicroseconds, !isTelecined, !isThinned {
      // The frames after a hole may move up and leave no gap. A file that ends early has a finding of its own.
      guard stated - (survey.tracks.map(\.end).max() ?? 0) < Self.noticeable else { return 0 }
      let missing = Int(Double(min(stated, Self.maxLength)) * rate.double / 1e6) - times.count
      return missing > 3 ? missing : 0
    }
    guard source.isBroadcast else { return 0 }
    let first = times[0] - origin > Self.noticeable ? origin : times[0]
    let steps = zip(times, [first] + times).map { Int((Double($0 - $1) * rate.double / 1e6).rounded()) }
    return steps.filter { $0 > 3 }.reduce(0) { $0 + $1 - 1 }
  }

  /// More than a tenth is no glitch.
  private static func losses(_ survey: Survey, gaps: Int) -> [Remark] {
    var remarks: [Remark] = []
    let pictureEnd = (survey.frameTimes.last ?? 0) + survey.lastFrameMicroseconds
    let end = survey.tracks.map(\.end).reduce(pictureEnd, max)
    if let claimed = survey.source.durationMicroseconds, claimed - end >= noticeable {
      let text = "the source is truncated: \(secondsText(claimed - end)) of its \(secondsText(claimed)) are missing"
      remarks.append(Remark(.cutShort, claimed - end > claimed / 10 ? .hold : .look, text))
    }
    // Without a complaint, packets that give no frame are what an edit list leaves out.
    guard let complaint = survey.complaint ?? (gaps > 0 ? "they are missing from the source" : nil) else {
      return remarks
    }
    let (video, decoded) = (survey.source.video, survey.frameTimes.count)
    let hasFieldPackets = video.isInterlaced && video.packetCount > decoded * 3 / 2
    let frames = max(decoded + gaps, video.packetCount / (hasFieldPackets ? 2 : 1))
    guard frames > decoded else {
      return remarks + [Remark(.damaged, .look, "the decoder reported an error: \(complaint)")]
    }
    let text = "\(frames - decoded) of \(frames) frames were lost, so the video freezes there: \(complaint)"
    return remarks + [Remark(.lostFrames, frames - decoded > max(30, frames / 10) ? .hold : .look, text)]
  }

  private func drifts(from picture: Range<Int64>, _ sounds: [AudioSource]) -> [Remark] {
    zip(sounds, tracks.dropFirst()).compactMap { sound, track in
      let (late, longer) = (track.start - picture.lowerBound, track.end - picture.upperBound)
      let missing = track.end - track.start - track.units / Int64(AudioPlan.sampleRate / 1000) * 1000
      let findings: [(by: Int64, text: String)] = [
        (late, "begins \(secondsText(late)) \(late > 0 ? "after" : "before") the video"),
        (longer, "ends \(secondsText(longer)) \(longer > 0 ? "after" : "before") the video"),
        (missing, "has \(secondsText(missing)) \(missing > 0 ? "less" : "more") audio than its timestamps span"),
      ]
      let words = findings.filter { abs($0.by) >= Self.noticeable }.map(\.text).joined(separator: " and ")
      return words.isEmpty ? nil : Remark(.drift, .look, "audio stream \(sound.index) \(words); the timing was kept")
    }
  }
}
