// What the search has come to so far: each encode of a shot that was made, where its bytes are, and what is planned.
// Each task hands its own on as a piece.

import Base
import Hull
import Media

/// CPU seconds of a job's tools, by what they did.
struct Cost: Equatable, Sendable {
  /// The raw values are the report's names.
  enum Part: String, CaseIterable { case analysis, decoding, encoding, scoring, packaging }

  var seconds: [Part: Double] = [:]

  var total: Double { Part.allCases.reduce(0) { $0 + seconds[$1, default: 0] } }

  static func += (sum: inout Cost, more: Cost) { sum.seconds.merge(more.seconds, uniquingKeysWith: +) }
}

/// One shot in one rendition, both by their numbers.
struct Place: Hashable, Sendable {
  var shot: Int
  var rendition: Int
}

/// An encode of a shot.
struct Take: Hashable, Sendable {
  /// Whose size it has; a rung above may be the one that publishes it.
  var place: Place
  /// The rendition that has asked for it.
  var madeFor: Int
  /// The fixed ladder's has only a bitrate.
  var point: Point
  var scores: Scores
  /// Its segment's size.
  var bytes: Int64
  /// What its encoder has used, and what VMAF has.
  var cpuSeconds: Double
  var scoringSeconds: Double
  /// The encoder's file: in which of `Findings.packs`, and where there.
  var pack = 0
  var range: FileRange
}

struct Findings: Equatable, Sendable {
  static let allShots = 0..<Int.max

  /// Pieces that hold encoders' files, one behind the other.
  var packs: [PublishedFile] = []
  private(set) var takes: [Place: [Take]] = [:]
  /// Empty until all shots are probed.
  var planned: [Place: Point] = [:]
  var cost = Cost()

  mutating func add(_ take: Take) { takes[take.place, default: []].append(take) }

  static func += (sum: inout Findings, more: Findings) {
    for var take in more.takes.values.joined() {
      take.pack += sum.packs.count
      sum.add(take)
    }
    sum.packs += more.packs
    sum.planned.merge(more.planned) { first, _ in first }
    sum.cost += more.cost
  }
}

// MARK: As the search sees them

extension Analysis {
  /// - Parameter ladder: its place in the plan's.
  func search(_ ladder: Int) -> LadderSearch {
    let recipe = plan.recipe
    let coding = plan.ladders[ladder]
    var goal = Goal(
      target: Double(recipe.targetVMAF), floor: Double(recipe.floorVMAF), isPerShot: recipe.profile == .perShot,
      factors: coding.codec.factors)
    // The errors of a few shots do not cancel out in the mean.
    if shots.count < 8 { goal.topTolerance = 0.5 }
    let calibration: Calibration =
      switch coding.codec {
      case .h264: recipe.preset == .veryfast ? .x264Veryfast : .x264
      case .hevc: .x265
      case .av1: .svtAV1
      }
    return LadderSearch(
      sizes: plan.rungs.map { LadderSearch.Size(height: $0.size.height, capKbps: $0.maxBitrateKbps) },
      twinSizes: plan.twinSizes, topHasOwnScreen: plan.topHasOwnScreen, goal: goal, calibration: calibration)
  }

  /// - Parameter rung: as the search counts, the twins last.
  func place(_ shot: Int, ladder: Int, rung: Int) -> Place {
    Place(shot: shot, rendition: numbers.firstIndex { $0 == (ladder, rung) } ?? 0)
  }

  func places(of shot: Int) -> [Place] { numbers.indices.map { Place(shot: shot, rendition: $0) } }
  func ladderAndRung(_ place: Place) -> (Int, Int) {
    numbers.indices.contains(place.rendition) ? numbers[place.rendition] : (0, -1)
  }
  func isTwin(_ place: Place) -> Bool { ladderAndRung(place).1 >= plan.rungs.count }

  func subject(_ shot: Int, ladder: Int, _ findings: Findings) -> LadderSearch.Subject {
    LadderSearch.Subject(
      seconds: seconds(shot), spatial: shots[shot].spatial, temporal: shots[shot].temporal,
      continues: shots[shot].continues,
      probes: plan.rungs.indices.map { findings.takes[place(shot, ladder: ladder, rung: $0)]?.map(\.point) ?? [] })
  }

  /// Whether each shot has a take of each size, and all sizes are the ladder's.
  /// - Parameter wanted: nil for the whole title.
  func isCovered(by findings: Findings, in wanted: Range<Int>? = nil) -> Bool {
    (wanted ?? shots.indices).allSatisfy { places(of: $0).allSatisfy { isTwin($0) || findings.takes[$0] != nil } }
      && findings.takes.allSatisfy { place, takes in takes.allSatisfy { $0.point.size == ladderAndRung(place).1 } }
      && findings.planned.values.allSatisfy { plan.rungs.indices.contains($0.size) }
  }

  /// What each place is to have; nothing for the fixed ladder.
  /// - Parameter findings: they cover all.
  func planned(_ findings: Findings) -> [Place: Point] {
    var planned: [Place: Point] = [:]
    for ladder in plan.ladders.indices where plan.recipe.profile != .fixed {
      let rungs = search(ladder).plan(shots.indices.map { subject($0, ladder: ladder, findings) })
      for (rung, points) in rungs.enumerated() {
        for (shot, point) in points.enumerated() { planned[place(shot, ladder: ladder, rung: rung)] = point }
      }
    }
    return planned
  }

  /// Nil when one of those that there are will do.
  func nextTake(_ place: Place, _ findings: Findings) -> (place: Place, factor: Double)? {
    guard let planned = findings.planned[place] else { return nil }
    let (ladder, rung) = ladderAndRung(place)
    return search(ladder).nextFactor(of: subject(place.shot, ladder: ladder, findings), rung: rung, planned: planned)
      .map { (self.place(place.shot, ladder: ladder, rung: planned.size), $0) }
  }

  func unsettled(_ shots: Range<Int>, _ findings: Findings) -> [Int] {
    shots.filter { places(of: $0).contains { nextTake($0, findings) != nil } }
  }

  /// The takes that are published, by rendition and shot.
  /// - Parameter findings: they cover all.
  func chosen(_ findings: Findings, of shots: Range<Int>) -> [[Take]] {
    numbers.indices.map { rendition in
      shots.compactMap { shot in
        let place = Place(shot: shot, rendition: rendition)
        guard let planned = findings.planned[place] else { return findings.takes[place]?.first }
        let (ladder, rung) = ladderAndRung(place)
        let point = search(ladder).choice(of: subject(shot, ladder: ladder, findings), rung: rung, planned: planned)
        return findings.takes[self.place(shot, ladder: ladder, rung: point.size)]?.first { $0.point == point }
      }
    }
  }

  /// The renditions that viewers get: all but the twins that were not made, or have turned out no better.
  /// - Parameter chosen: by rendition and shot.
  func publishedRenditions(_ chosen: [[Take]]) -> [Int] {
    let unpublished = plan.ladders.indices.flatMap { ladder in
      let own = (0..<numbers.count { $0.ladder == ladder }).map { place(0, ladder: ladder, rung: $0).rendition }
      let points = own.map { chosen[$0].map(\.point) }
      return search(ladder).uselessTwins(points, seconds: shots.indices.map(seconds)).map { own[$0] }
    }
    return numbers.indices.filter { !unpublished.contains($0) }
  }
}

// MARK: Bytes

extension Cost: ByteCodable {
  func encode(to writer: inout ByteWriter) { for part in Part.allCases { writer.real(seconds[part, default: 0]) } }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for part in Part.allCases { seconds[part] = try reader.real(0...1e12) }
  }
}

extension Findings: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    func write(_ place: Place, _ point: Point, to writer: inout ByteWriter) {
      for number in [place.shot, place.rendition, point.size] { writer.count(number) }
      for value in [point.factor, point.kbps, point.vmaf] { writer.real(value) }
    }
    func ordered<Value>(_ all: [Place: Value]) -> [(key: Place, value: Value)] {
      all.sorted { ($0.key.shot, $0.key.rendition) < ($1.key.shot, $1.key.rendition) }
    }
    writer.list(packs) { $1.encode(to: &$0) }
    writer.list(ordered(takes).flatMap(\.value)) { writer, take in
      write(take.place, take.point, to: &writer)
      for value in [take.scores.harmonic, take.scores.firstPercentile, take.cpuSeconds, take.scoringSeconds] {
        writer.real(value)
      }
      for number in [take.madeFor, Int(take.bytes), take.pack, Int(take.range.offset), Int(take.range.count)] {
        writer.count(number)
      }
    }
    writer.list(ordered(planned)) { write($1.key, $1.value, to: &$0) }
    cost.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) { try self.init(from: &reader, shots: Self.allShots) }

  /// - Parameter shots: other shots are skipped.
  init(from reader: inout ByteReader, shots: Range<Int>, withTakes: Bool = true) throws(DecodeError) {
    func read(_ reader: inout ByteReader) throws(DecodeError) -> (Place, Point) {
      let (place, size) = try (Place(shot: reader.number(), rendition: reader.number()), reader.number())
      return try (
        place,
        Point(factor: reader.real(0...100), kbps: reader.real(1e-9...1e12), vmaf: reader.real(-1e6...100), size: size)
      )
    }
    packs = try reader.list { reader throws(DecodeError) in try PublishedFile(from: &reader) }
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let (place, point) = try read(&reader)
      let scores = try Scores(mean: point.vmaf, harmonic: reader.real(-1...101), firstPercentile: reader.real(0...100))
      let seconds = try (encoding: reader.real(0...1e12), scoring: reader.real(0...1e12))
      let (madeFor, bytes, pack) = try (reader.number(), reader.number(), reader.count(max: packs.count - 1))
      let range = try FileRange(offset: Int64(reader.number()), count: Int64(reader.number()))
      guard withTakes, shots.contains(place.shot) else { continue }
      add(
        Take(
          place: place, madeFor: madeFor, point: point, scores: scores, bytes: Int64(bytes),
          cpuSeconds: seconds.encoding,
          scoringSeconds: seconds.scoring, pack: pack,
          range: range))
    }
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let (place, point) = try read(&reader)
      if shots.contains(place.shot) { planned[place] = point }
    }
    cost = try Cost(from: &reader)
  }
}
