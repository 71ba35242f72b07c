// When one track's frames are, as runs of frames that follow one another, and how far each run is moved to mend that.
// All times are microseconds.

import Base

struct TrackTimes: Sendable {
  struct Run: Sendable {
    /// How many frames, or samples of sound, come before it.
    var first: Int64
    var start: Int64
    /// When its last frame begins.
    var last: Int64
    var end: Int64
    var shift: Int64 = 0

    var mended: Range<Int64> { start + shift..<end + shift }
  }

  /// Pictures that are farther apart begin another run; a shorter run may have strayed.
  static let maxStepMicroseconds: Int64 = 500_000
  /// Sound that is less out of place is left where it is: containers round.
  static let soundSlackMicroseconds: Int64 = 15_000
  static let maxRuns = 20_000

  let isPicture: Bool
  private(set) var runs: [Run] = []
  /// Frames, or samples of sound.
  private(set) var units: Int64 = 0

  var start: Int64 { runs.first?.mended.lowerBound ?? 0 }
  var end: Int64 { runs.map(\.mended.upperBound).max() ?? 0 }

  mutating func add(at time: Int64, lasting duration: Int64, units count: Int64) {
    if let run = runs.last, follows(time, run) || runs.count == Self.maxRuns {
      runs[runs.count - 1].last = max(run.last, time)
      runs[runs.count - 1].end = max(run.last, time) + duration
    } else {
      runs.append(Run(first: units, start: time, last: time, end: time + duration))
    }
    units = min(units + count, 1 << 48)
  }

  private func follows(_ time: Int64, _ run: Run) -> Bool {
    guard isPicture else { return abs(time - run.end) <= Self.soundSlackMicroseconds }
    return (0...Self.maxStepMicroseconds).contains(time - run.last)
  }

  /// Puts a few frames that lie far from their neighbours, which agree, back between them.
  mutating func fetchStrays() {
    let step = Self.maxStepMicroseconds
    for index in runs.indices where runs[index].last - runs[index].start < step {
      let run = runs[index]
      let before = index > 0 ? runs[index - 1].last + runs[index - 1].shift : nil
      let after = index + 1 < runs.count ? runs[index + 1].start : nil
      if let before, let after, after < before { continue }
      let isEarly = before.map { run.last + step < $0 } ?? false
      let isLate = after.map { run.start > $0 + step } ?? false
      guard isEarly || isLate else { continue }
      runs[index].shift = index > 0 ? runs[index - 1].mended.upperBound - run.start : (after ?? 0) - run.end
    }
  }

  /// The runs that begin before the one before them has ended, and by how much.
  var overlaps: [(run: Int, by: Int64)] {
    runs.indices.dropFirst().map { ($0, runs[$0 - 1].mended.upperBound - runs[$0].mended.lowerBound) }
      .filter { $0.1 > Self.soundSlackMicroseconds }
  }

  /// Moves a run and all behind it.
  mutating func move(from run: Int, by shift: Int64) {
    for index in run..<runs.count { runs[index].shift += shift }
  }

  /// Where the shift changes, and by how much.
  var steps: [(first: Int64, by: Int64)] {
    zip(runs, [0] + runs.map(\.shift)).filter { $0.shift != $1 }.map { ($0.first, $0.shift - $1) }
  }

  /// For `setpts` and `asetpts`: the mended time, counted from `origin`.
  /// - Parameter first: the frame with which decoding begins, if it is not the clip's first.
  func expression(origin: Int64, from first: Int? = nil) -> String {
    // In groups, since ffmpeg takes no sum of a hundred terms.
    let terms = steps.enumerated().map {
      ($0 % 16 == 0 ? ")+(" : "+") + "gte(N,\($1.first - Int64(first ?? 0)))*(\($1.by))"
    }
    return "'PTS+round(((\(-origin)\(terms.joined())))/1000000/TB)'"
  }

  /// - Parameter times: the picture's, as they were added.
  func mending(_ times: FrameTimes) -> FrameTimes {
    // Most sources need no repair, and so no copy.
    guard runs.contains(where: { $0.shift != 0 }) else { return times }
    var repaired = FrameTimes()
    for (run, end) in zip(runs, runs.dropFirst().map(\.first) + [units]) {
      for time in times[Int(run.first)..<Int(end)] { repaired.append(time + run.shift) }
    }
    return repaired
  }
}

extension TrackTimes {
  /// Before anything is mended.
  func encode(to writer: inout ByteWriter) {
    writer.count(Int(units))
    writer.list(runs) { writer, run in
      for value in [run.first, run.start, run.last, run.end] { writer.signedVarint(value) }
    }
  }

  init(from reader: inout ByteReader, isPicture: Bool) throws(DecodeError) {
    self.isPicture = isPicture
    units = Int64(try reader.number())
    runs = try reader.list { reader throws(DecodeError) in
      var values: [Int64] = []
      for _ in 0..<4 { values.append(try reader.signedVarint()) }
      guard values.allSatisfy({ $0.magnitude < 1 << 56 }), values[1] <= values[3] else { throw .badValue("a run") }
      return Run(first: values[0], start: values[1], last: values[2], end: values[3])
    }
    let firsts = runs.map(\.first) + [units]
    guard firsts[0] == 0, firsts == firsts.sorted() else { throw .badValue("the order of runs") }
  }
}
