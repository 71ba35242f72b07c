// A chunk's shots are encoded: once each in the first pass, and again where the plan wants something else. The frames
// are decoded once for all rungs, a stretch at a time, so that the disk need not hold more than that.

import Base
import Hull
import Media
import World

/// Loop-bound.
struct ChunkEncoder {
  static let packType = "pack"
  /// The first probes learn from so many shots before them.
  private static let maxNeighbours = 12

  let attempt: Attempt
  let analysis: Analysis
  private var disk: any Disk { attempt.world.disk }
  private var tools: MediaTools { attempt.context.tools }

  /// - Returns: a take of each shot in each size.
  func firstPass(_ shots: Range<Int>, packType: String = packType) async throws -> Findings {
    try await encode(Array(shots), after: Findings(), packType: packType) { place, findings in
      guard findings.takes[place] == nil, !analysis.isTwin(place) else { return nil }
      guard analysis.plan.recipe.profile != .fixed else { return (place, 0) }
      let (ladder, rung) = analysis.ladderAndRung(place)
      let known = (shots.lowerBound..<place.shot).suffix(Self.maxNeighbours)
      let subjects = (Array(known) + [place.shot]).map { analysis.subject($0, ladder: ladder, findings) }
      return try await attempt.beside { [search = analysis.search(ladder)] in
        (place, search.firstFactor(of: subjects[known.count], rung: rung, after: subjects.dropLast()))
      }
    }
  }

  func plan(_ findings: Findings) async throws -> Findings {
    guard analysis.isCovered(by: findings) else { throw MediaFailure(.badOutput, "a shot was not probed") }
    var planned = findings
    planned.planned = try await attempt.beside { [analysis] in analysis.planned(findings) }
    return planned
  }

  /// - Returns: the takes that it has added.
  func secondPass(_ shots: Range<Int>, by planned: Findings) async throws -> Findings {
    guard analysis.isCovered(by: planned, in: shots) else { throw MediaFailure(.badOutput, "a shot was not planned") }
    return try await encode(
      analysis.unsettled(shots, planned), after: planned, packType: Self.packType, next: analysis.nextTake)
  }

  /// Copies a chunk's chosen takes into one pack for each rendition, so that the others can be deleted and a
  /// rendition's packaging fetches only its own.
  /// - Returns: all takes of the chunk. Those that are ruled out keep their figures, but have no bytes.
  func keepChosen(ofChunk chunk: Int, among planned: Findings, _ added: Findings) async throws -> Findings {
    let shots = analysis.chunks[chunk]
    var all = planned
    all += added
    var kept = Findings()
    var moved: [Take: (pack: Int, range: FileRange)] = [:]
    for takes in analysis.chosen(all, of: shots) where takes.contains(where: { moved[$0] == nil }) {
      let pack = try await NamedWriter("\(attempt.directory)/pack", on: disk)
      for take in takes where moved[take] == nil {
        let file = try await disk.open(
          try await attempt.results.path(of: all.packs[take.pack], by: Stage(.firstPass, chunk)), .read)
        defer { file.close() }
        moved[take] = (kept.packs.count, FileRange(offset: pack.sizeBytes, count: take.range.count))
        try await pack.append(take.range, of: file)
      }
      kept.packs.append(try await pack.finish(type: Self.packType))
      try await attempt.results.add("pack", as: kept.packs[kept.packs.count - 1])
    }
    for var take in shots.flatMap(analysis.places).flatMap({ all.takes[$0] ?? [] }) {
      let location = moved[take]
      take.pack = location?.pack ?? 0
      take.range = location?.range ?? FileRange(offset: 0, count: 0)
      kept.add(take)
    }
    return kept
  }

  /// Encodes for each place of some shots for as long as it wants a take: at its own size, or at another place's.
  private func encode(
    _ shots: [Int], after earlier: Findings, packType: String,
    next: (Place, Findings) async throws -> (place: Place, factor: Double)?
  ) async throws -> Findings {
    guard !shots.isEmpty else { return Findings() }
    var all = earlier
    var own = Findings()
    let pack = try await NamedWriter("\(attempt.directory)/pack", on: disk)
    let maxBytes = min(analysis.plan.maxStretchBytes, try await disk.space().spareBytes / 4)
    let frames = shots.reduce(0) { $0 + analysis.shots[$1].frames.count }
    var done = 0
    for stretch in analysis.stretches(of: shots, maxBytes: Int(maxBytes)) {
      move(to: stretch.lowerBound)
      let decoder = ShotDecoder(attempt: attempt, analysis: analysis)
      try await decoder.decode(stretch)
      let rpus = try await decoder.dolbyVision(of: stretch)
      for shot in stretch {
        move(to: shot)
        for place in analysis.places(of: shot) {
          while let (sized, factor) = try await next(place, all) {
            var take = try await take(sized, at: factor, from: stretch, rpus, into: pack)
            take.madeFor = place.rendition
            all.add(take)
            own.add(take)
          }
        }
        done += analysis.shots[shot].frames.count
        attempt.advance(to: done * 100 / frames)
      }
    }
    attempt.position = nil
    own.packs = [try await pack.finish(type: packType)]
    try await attempt.results.add("pack", as: own.packs[0])
    return own
  }

  private func move(to shot: Int) {
    attempt.position = analysis.plan.timeline.microseconds(ofFrame: analysis.shots[shot].frames.lowerBound)
  }

  private func take(
    _ place: Place, at factor: Double, from stretch: Range<Int>, _ rpus: DolbyVisionFrames?, into pack: NamedWriter
  ) async throws -> Take {
    let plan = analysis.plan
    let rendition = analysis.plan.renditions[place.rendition]
    let frames = analysis.shots[place.shot].frames
    let first = frames.lowerBound - analysis.frames(of: stretch).lowerBound
    let path = try attempt.absolute(attempt.directory)
    let inStretch = first..<first + frames.count
    let commands = ShotCommands(plan, tools, directory: path, rendition, frames: inStretch)
    if let rpus, plan.hasDolbyVision(rendition.coding) {
      let stream = rpus.stream(of: inStretch, from: plan.source.video.storedSize, to: rendition.rung.size)
      try await disk.replace("\(attempt.directory)/\(ShotCommands.dolbyVisionFile)", with: stream)
    }
    let isScored = plan.recipe.profile != .fixed
    let cpuSeconds = try await attempt.run(
      commands.encode(factor: isScored ? factor : nil), path, for: .encoding, blaming: .unsupported
    ).cpuSeconds
    let file = try await disk.open("\(attempt.directory)/\(ShotCommands.encodeFile)", .read)
    defer { file.close() }
    let whole = FileRange(offset: 0, count: file.sizeBytes)
    let bytes = try await file.scanTrack(in: whole).check(plan, rung: rendition.rung, frames: frames.count)
    var scores = Scores(mean: 0, harmonic: 0, firstPercentile: 0)
    var scoringSeconds = 0.0
    if isScored {
      scoringSeconds = try await attempt.run(commands.score(), path, for: .scoring).cpuSeconds
      let text = try await attempt.contents(of: ShotCommands.scoresFile, maxBytes: 1 << 20)
      scores = try commands.scores(csv: String(decoding: text ?? [], as: UTF8.self))
    }
    let range = FileRange(offset: pack.sizeBytes, count: whole.count)
    try await pack.append(whole, of: file)
    let kbps = Double(max(1, bytes)) / 125 / analysis.seconds(place.shot)
    return Take(
      place: place, madeFor: place.rendition,
      point: Point(factor: factor, kbps: kbps, vmaf: scores.mean, size: analysis.ladderAndRung(place).1),
      scores: scores, bytes: bytes, cpuSeconds: cpuSeconds, scoringSeconds: scoringSeconds, range: range)
  }
}

extension DiskFile {
  /// Reads an encoder's file that is a range of this one. Its offsets count from that range's start.
  func scanTrack(in range: FileRange) async throws -> TrackFile {
    var scan = TrackScan(sizeBytes: range.count)
    while let wanted = scan.wanted {
      try scan.take(try await read(at: range.offset + wanted.offset, count: Int(wanted.count)))
    }
    return try scan.finish()
  }
}
