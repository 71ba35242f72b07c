// A chunk's shots are encoded: once each for a probe, and again where the plan wants something else. The frames are
// decoded once for all rungs, a stretch at a time, so that the disk need not hold more than that.

import Base
import Hull
import Media
import Shots
import World

extension Attempt {
  private static let maxScratchBytes: Int64 = 2 << 30
  /// The first probes learn from so many shots before them.
  private static let maxNeighbours = 12

  /// - Returns: a take of each shot in each size.
  func probe(_ shots: Range<Int>, _ analysis: Analysis) async throws -> Findings {
    try await encode(Array(shots), analysis, after: Findings()) { place, findings in
      guard findings.takes[place] == nil, !analysis.isTwin(place) else { return nil }
      guard analysis.plan.recipe.profile != .fixed else { return (place, 0) }
      let (ladder, rung) = analysis.ladderAndRung(place)
      let known = (shots.lowerBound..<place.shot).suffix(Self.maxNeighbours)
      let subjects = (Array(known) + [place.shot]).map { analysis.subject($0, ladder: ladder, findings) }
      return try await self.beside { [search = analysis.search(ladder)] in
        (place, search.firstFactor(of: subjects[known.count], rung: rung, after: subjects.dropLast()))
      }
    }
  }

  func plan(_ findings: Findings, _ analysis: Analysis) async throws -> Findings {
    guard analysis.isCovered(by: findings) else { throw MediaFailure(.badOutput, "a shot was not probed") }
    var planned = findings
    planned.planned = try await beside { analysis.planned(findings) }
    return planned
  }

  /// - Returns: the takes that it has added.
  func settle(_ shots: Range<Int>, _ analysis: Analysis, by planned: Findings) async throws -> Findings {
    guard analysis.isCovered(by: planned) else { throw MediaFailure(.badOutput, "a shot was not planned") }
    return try await encode(analysis.unsettled(shots, planned), analysis, after: planned, next: analysis.nextTake)
  }

  /// Encodes for each place of some shots for as long as it wants a take: at its own size, or at another place's.
  private func encode(
    _ shots: [Int], _ analysis: Analysis, after earlier: Findings,
    next: (Place, Findings) async throws -> (place: Place, factor: Double)?
  ) async throws -> Findings {
    guard !shots.isEmpty else { return Findings() }
    var (all, own) = (earlier, Findings())
    let pack = try await NamedWriter("\(directory)/pack", on: world.disk)
    let room = try await world.disk.space().spareBytes / 4
    let frames = shots.reduce(0) { $0 + analysis.shots[$1].frames.count }
    var done = 0
    for stretch in analysis.stretches(of: shots, maxBytes: Int(min(Self.maxScratchBytes, room))) {
      try await decode(stretch, analysis)
      for shot in stretch {
        for place in analysis.places(of: shot) {
          while let (sized, factor) = try await next(place, all) {
            var take = try await take(sized, at: factor, analysis, from: stretch, into: pack)
            take.madeFor = place.rendition
            all.add(take)
            own.add(take)
          }
        }
        done += analysis.shots[shot].frames.count
        advance(to: done * 100 / frames)
      }
    }
    own.packs = [try await pack.finish(type: "pack")]
    try await keep("\(directory)/pack", as: own.packs[0])
    return own
  }

  /// From near the stretch if that gives the frames which the analysis has seen; else from the clip's start; and where
  /// a copy of the clip gives others even so, from a new copy. The clip has decoded before: it is not to blame.
  private func decode(_ stretch: Range<Int>, _ analysis: Analysis) async throws {
    let frames = analysis.frames(of: stretch)
    func decode(from seek: Timeline.Seek?, thumbnail: String? = nil) async throws {
      let input = try await clip()
      let command = analysis.plan.framesCommand(
        context.tools, input: input, directory: try absolute(directory), frames: frames, seek: seek,
        thumbnail: thumbnail)
      try await run(command, input, for: .decoding)
    }
    func isAsSeen(from seek: Timeline.Seek?) async throws -> Bool {
      do { try await decode(from: seek, thumbnail: ShotDetector.filters) } catch let failure as MediaFailure
        where failure.code == .badOutput
      { return false }
      let seen = try await SourceAnalyser.read(Thumbnails(), in: self)
      return stretch.allSatisfy { shot in
        let (first, count) = (
          analysis.shots[shot].frames.lowerBound - frames.lowerBound, analysis.shots[shot].frames.count
        )
        return seen.digest(of: first..<first + count) == analysis.digests[shot]
      }
    }
    if let seek = analysis.plan.timeline.seek(to: frames.lowerBound) {
      if try await isAsSeen(from: seek) { return }
      context.logger.info("seeking returned the wrong frames; decoding the source from the start", names)
    }
    if hasKeptCopy {
      if try await isAsSeen(from: nil) { return }
      context.logger.warning("the local copy of a source decodes to the wrong frames; fetching it again", names)
      try await dropKeptCopy()
    }
    try await decode(from: nil)
  }

  private func take(
    _ place: Place, at factor: Double, _ analysis: Analysis, from stretch: Range<Int>, into pack: NamedWriter
  ) async throws -> Take {
    let (plan, rendition) = (analysis.plan, analysis.plan.renditions[place.rendition])
    let frames = analysis.shots[place.shot].frames
    let first = frames.lowerBound - analysis.frames(of: stretch).lowerBound
    let path = try absolute(directory)
    let commands = ShotCommands(plan, context.tools, directory: path, rendition, frames: first..<first + frames.count)
    let isScored = plan.recipe.profile != .fixed
    let cpuSeconds = try await run(
      commands.encode(factor: isScored ? factor : nil), path, for: .encoding, blaming: .unsupported
    ).cpuSeconds
    let file = try await world.disk.open("\(directory)/\(ShotCommands.encodeFile)", .read)
    defer { file.close() }
    let whole = FileRange(offset: 0, count: file.sizeBytes)
    let bytes = try await scan(whole, of: file).check(plan, rung: rendition.rung, frames: frames.count)
    var (scores, scoringSeconds) = (Scores(mean: 0, harmonic: 0, firstPercentile: 0), 0.0)
    if isScored {
      scoringSeconds = try await run(commands.score(), path, for: .scoring).cpuSeconds
      let text = try await contents(of: ShotCommands.scoresFile, maxBytes: 1 << 20)
      scores = try Scores(csv: String(decoding: text ?? [], as: UTF8.self), frames: frames.count)
    }
    let range = FileRange(offset: pack.sizeBytes, count: whole.count)
    try await pack.append(whole, of: file)
    let kbps = Double(max(1, bytes)) / 125 / analysis.seconds(place.shot)
    return Take(
      place: place, madeFor: place.rendition,
      point: Point(factor: factor, kbps: kbps, vmaf: scores.mean, size: analysis.ladderAndRung(place).1),
      scores: scores, bytes: bytes,
      cpuSeconds: cpuSeconds, scoringSeconds: scoringSeconds, range: range)
  }

  /// Reads an encoder's file that is a range of another; what it says of places counts from that range's start.
  func scan(_ range: FileRange, of file: any DiskFile) async throws -> TrackFile {
    var scan = TrackScan(sizeBytes: range.count)
    while let wanted = scan.wanted {
      try scan.take(try await file.read(at: range.offset + wanted.offset, count: Int(wanted.count)))
    }
    return try scan.finish()
  }
}
