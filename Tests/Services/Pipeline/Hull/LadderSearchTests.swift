// The search against shots whose curves are known, and not quite of the shape that it assumes.

import Base
import Glibc
import Testing

@testable import Hull

private struct TrueShot {
  /// At the top size and factor 26.
  var kbps: Double
  var loss: Double
  /// What each halving of the height takes.
  var blur: Double
  var growth = 0.13
  var fall = 0.11
  /// Where the encoder's own rate control flattens the bitrate.
  var maxKbps = Double.infinity

  func encode(_ factor: Double, rung: Int) -> Point {
    let reduction = Double(Run.sizes[0].height) / Double(Run.sizes[rung].height)
    let vmaf = 98.5 - blur * log2(reduction) - loss * reduction * exp(growth * pow(reduction, -0.3) * (factor - 26))
    let free = kbps * pow(reduction, -10 * fall - 0.3) * exp(-fall * (factor - 26))
    return Point(factor: factor, kbps: min(free, maxKbps), vmaf: max(0, vmaf), size: rung)
  }
}

/// A whole search, as a job does it.
private struct Run {
  static let sizes = [(720, 3500), (480, 1600), (240, 400)].map { LadderSearch.Size(height: $0, capKbps: $1) }

  var subjects: [LadderSearch.Subject] = []
  /// By rung and shot.
  var planned: [[Point]]
  var chosen: [[Point]] = []
  var uselessTwins: [Int] = []

  init(
    _ shots: [TrueShot], target: Double = 93, floor: Double = 88, isPerShot: Bool = true,
    twins: Int = 0, topHasOwnScreen: Bool = false, calibration: Calibration = .x264, chunkShots: Int = .max,
    pilot: [LadderSearch.Subject] = [], topTolerance: Double = Goal.tolerance
  ) {
    var goal = Goal(target: target, floor: floor, isPerShot: isPerShot, factors: 14...42)
    goal.topTolerance = topTolerance
    let search = LadderSearch(
      sizes: Self.sizes, twinSizes: Array(repeating: 0, count: twins), topHasOwnScreen: topHasOwnScreen,
      goal: goal, calibration: calibration)
    for shot in shots {
      let earlier = Array(subjects.suffix(subjects.count % chunkShots))
      var subject = LadderSearch.Subject(
        seconds: 2, spatial: 10, temporal: shot.kbps / 1000, continues: false, probes: Self.sizes.map { _ in [] })
      while let (size, factor) = ProbeChooser(search, known: pilot + earlier).next(for: subject) {
        subject.probes[size].append(shot.encode(factor, rung: size))
      }
      subjects.append(subject)
    }
    planned = search.plan(subjects)
    for (rung, points) in planned.enumerated() {
      for (number, point) in points.enumerated() {
        while let factor = search.nextFactor(of: subjects[number], rung: rung, planned: point) {
          subjects[number].probes[point.size].append(shots[number].encode(factor, rung: point.size))
        }
      }
      chosen.append(zip(subjects, points).map { search.choice(of: $0, rung: rung, planned: $1) })
    }
    uselessTwins = search.uselessTwins(chosen, seconds: subjects.map(\.seconds))
  }

  func mean(_ value: KeyPath<Point, Double>, rung: Int = 0) -> Double {
    chosen[rung].reduce(0) { $0 + $1[keyPath: value] } / Double(subjects.count)
  }
}

private func film(seed: UInt64, shots: Int = 8) -> [TrueShot] {
  var random = SeededGenerator(seed: seed)
  func draw(_ low: Double, _ high: Double) -> Double { low + (high - low) * Double(random.below(1000)) / 1000 }
  return (0..<shots).map { _ in
    TrueShot(
      kbps: 200 * exp(draw(0, 2.3)), loss: draw(3, 8), blur: draw(4, 14), growth: draw(0.12, 0.17),
      fall: draw(0.08, 0.14))
  }
}

private func curve(_ probes: [Point], smaller: (probe: Point, reduction: Double)? = nil) -> Curve {
  Curve(probes, of: Traits(top: probes[0], temporal: 1, smaller: smaller, calibration: .x264), reduction: 1)
}

@Suite struct LadderSearchTests {
  private let grain = TrueShot(kbps: 9000, loss: 16, blur: 10, growth: 0.07, fall: 0.2)

  @Test(arguments: 1...6 as ClosedRange<UInt64>) func theTargetIsMetWithFewProbes(seed: UInt64) {
    let run = Run(film(seed: seed))
    #expect(abs(run.mean(\.vmaf) - 93) < 0.7 && run.chosen[0].allSatisfy { $0.vmaf >= 88 })
    #expect(zip(run.chosen.joined(), run.planned.joined()).allSatisfy { abs($0.vmaf - $1.vmaf) <= 1 })
    #expect(run.subjects.flatMap(\.probes).joined().count <= 8 * 3 * 7 / 4)
    for rung in [1, 2] {
      #expect((0.2...0.7).contains(run.mean(\.kbps, rung: rung) / run.mean(\.kbps, rung: rung - 1)))
      #expect(run.chosen[rung].allSatisfy { $0.kbps <= Run.sizes[rung].capKbps })
    }
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>, [false, true])
  func theTargetIsMetAtVeryfast(seed: UInt64, topHasOwnScreen: Bool) {
    let run = Run(film(seed: seed), topHasOwnScreen: topHasOwnScreen, calibration: .x264Veryfast)
    #expect(abs(run.mean(\.vmaf) - 93) < 0.7 && run.chosen[0].allSatisfy { $0.vmaf >= 88 })
    #expect(zip(run.chosen.joined(), run.planned.joined()).allSatisfy { abs($0.vmaf - $1.vmaf) <= 1 })
  }

  @Test func thePilotSavesEncodesInATitleOfManyChunks() {
    let shots = film(seed: 9, shots: 56)
    func repeatedEncodes(pilot: [LadderSearch.Subject]) -> Int {
      Run(shots.suffix(48), chunkShots: 3, pilot: pilot).subjects.flatMap(\.probes).joined().count - 48 * 3
    }
    #expect(4 * repeatedEncodes(pilot: Run(Array(shots.prefix(8))).subjects) < 3 * repeatedEncodes(pilot: []))
  }

  @Test func aSmallerSizeWarnsOfAShotThatWouldExceedTheCap() {
    let usual = TrueShot(kbps: 1500, loss: 5, blur: 9)
    let run = Run([usual, usual, usual, TrueShot(kbps: 4500, loss: 5, blur: 9)], floor: 30)
    #expect(run.subjects[3].probes[0][0].kbps <= Run.sizes[0].capKbps)
  }

  @Test func aGrainyTitleReachesItsTarget() {
    let shot = TrueShot(kbps: 300, loss: 10, blur: 10, growth: 0.07, fall: 0.25)
    let run = Run([shot, shot, shot, shot], topTolerance: 0.5)
    #expect(abs(run.mean(\.vmaf) - 93) < 0.7)
  }

  @Test func aTwinOfOneSizeIsMadeOnlyWhereItPays() {
    let twin = Run.sizes.count
    let text = Run(Array(repeating: TrueShot(kbps: 400, loss: 2, blur: 30), count: 3), twins: 1)
    #expect(text.uselessTwins.isEmpty && text.chosen[twin].allSatisfy { $0.size == 0 })
    #expect(text.mean(\.vmaf, rung: twin) > text.mean(\.vmaf, rung: 1) + 4)
    #expect(abs(text.mean(\.kbps, rung: twin) / text.mean(\.kbps, rung: 1) - 1) < 0.2)
    let soft = Array(repeating: TrueShot(kbps: 2000, loss: 6, blur: 1), count: 3)
    #expect(Run(soft, twins: 1).uselessTwins == [twin])
    #expect(Run(soft, twins: 1).subjects.map(\.probes) == Run(soft).subjects.map(\.probes))
  }

  @Test func equalSlopesCostLessThanEqualQualityOrOneFactor() {
    let shots = film(seed: 7) + [TrueShot(kbps: 2400, loss: 5, blur: 9)]
    let (sloped, flat, even) = (Run(shots, floor: 30), Run(shots, isPerShot: false), Run(shots, floor: 93))
    #expect(Set(flat.chosen[0].map(\.factor)).count == 1 && even.chosen[0].allSatisfy { $0.vmaf >= 93 })
    // A point of VMAF is about 15% here.
    func bits(_ run: Run) -> Double { run.mean(\.kbps) * exp(0.15 * (93 - run.mean(\.vmaf))) }
    #expect(bits(sloped) < 0.97 * bits(flat) && bits(sloped) < 0.97 * bits(even))
  }

  @Test func belowATopRungWithItsOwnScreenTheNextHasTheTarget() {
    let shots = Array(repeating: TrueShot(kbps: 1500, loss: 5, blur: 0), count: 4)
    let run = Run(shots, target: 85, floor: 30, topHasOwnScreen: true)
    #expect(run.mean(\.kbps, rung: 1) <= 0.7 * run.mean(\.kbps) && run.mean(\.vmaf, rung: 1) < 86)
  }

  @Test func anEncodeThatCostsFarMoreThanPlannedIsNotTaken() {
    let goal = Goal(target: 89, floor: 30, isPerShot: true, factors: 14...42)
    let search = LadderSearch(sizes: Run.sizes, goal: goal)
    let probes = [Point(factor: 26, kbps: 900, vmaf: 88, size: 0), Point(factor: 23, kbps: 3000, vmaf: 90, size: 0)]
    let shot = LadderSearch.Subject(seconds: 2, spatial: 9, temporal: 1, continues: false, probes: [probes, [], []])
    let planned = Point(factor: 23, kbps: 1200, vmaf: 91.5, size: 0)
    #expect(search.nextFactor(of: shot, rung: 0, planned: planned) == nil)
    #expect(search.choice(of: shot, rung: 0, planned: planned) == probes[0])
  }

  @Test func aBitrateThatFallsSlowlyDoesNotEndTheSearchBelowThePlan() throws {
    let goal = Goal(target: 93, floor: 88, isPerShot: true, factors: 14...42)
    let search = LadderSearch(sizes: Run.sizes, goal: goal, calibration: .x264Veryfast)
    let probes = [Point(factor: 26, kbps: 700, vmaf: 98, size: 0), Point(factor: 34, kbps: 280, vmaf: 91, size: 0)]
    let shot = LadderSearch.Subject(seconds: 4, spatial: 8, temporal: 3, continues: false, probes: [probes, [], []])
    let planned = Point(factor: 34, kbps: 170, vmaf: 93, size: 0)
    #expect((31...33.5).contains(try #require(search.nextFactor(of: shot, rung: 0, planned: planned))))
  }

  @Test func aScoreThatCannotRiseIsNotChased() {
    let goal = Goal(target: 93, floor: 88, isPerShot: true, factors: 14...42)
    let search = LadderSearch(sizes: Run.sizes, goal: goal)
    let probes = [Point(factor: 26, kbps: 250, vmaf: 96.5, size: 0), Point(factor: 20, kbps: 500, vmaf: 97, size: 0)]
    let shot = LadderSearch.Subject(seconds: 4, spatial: 8, temporal: 0, continues: false, probes: [probes, [], []])
    let planned = Point(factor: 20, kbps: 300, vmaf: 98.5, size: 0)
    #expect(search.nextFactor(of: shot, rung: 0, planned: planned) == nil)
    #expect(search.choice(of: shot, rung: 0, planned: planned) == probes[0])
  }

  /// The probes of one shot, from a first one at factor 28.
  private func probes(of truth: TrueShot, planned: Point) -> [Point] {
    let goal = Goal(target: 93, floor: 88, isPerShot: true, factors: 14...42)
    var shot = LadderSearch.Subject(
      seconds: 2, spatial: 8, temporal: 1, continues: false, probes: [[truth.encode(28, rung: 0)], [], []])
    while let factor = LadderSearch(sizes: Run.sizes, goal: goal).nextFactor(of: shot, rung: 0, planned: planned) {
      shot.probes[0].append(truth.encode(factor, rung: 0))
    }
    return shot.probes[0]
  }

  @Test func aBitrateThatIsFlatAboveTheCapDoesNotUseUpTheProbes() {
    let noise = TrueShot(kbps: 600, loss: 40, blur: 0, fall: 0.5, maxKbps: 3900)
    let tried = probes(of: noise, planned: Point(factor: 14, kbps: 1000, vmaf: 90, size: 0))
    #expect(tried.contains { (2500...3500).contains($0.kbps) })
  }

  @Test func aBlackShotIsEncodedAtMostTwice() {
    let black = TrueShot(kbps: 3, loss: 0, blur: 0, fall: 0.01)
    #expect(probes(of: black, planned: Point(factor: 23, kbps: 5, vmaf: 99.9, size: 0)).count == 2)
  }

  @Test func theCapComesBeforeTheFloor() throws {
    let worst = try #require(Run(film(seed: 8, shots: 4) + [grain]).chosen[0].last)
    #expect((3000...3500).contains(worst.kbps) && worst.vmaf < 88)
  }

  @Test func aTargetOutOfReachIsNotChasedWithAllBits() {
    let curve = curve([TrueShot(kbps: 600, loss: 5, blur: 9).encode(20, rung: 0)])
    let goal = Goal(target: 99, floor: 0, isPerShot: true, factors: 14...42)
    let search = RungSearch([curve], seconds: [2], caps: [3500], floor: 0, goal: goal)
    #expect((15...19).contains(search.trajectory(at: search.price(forTarget: 99))[0].factor))
  }

  @Test func aPictureThatCostsNothingIsNotFussedOver() {
    let run = Run([TrueShot(kbps: 3, loss: 0, blur: 0, fall: 0.01)])
    #expect(run.subjects[0].probes.allSatisfy { $0.count <= 2 })
  }

  @Test func theNextSizeTellsHowFastGrainGoes() {
    let curve = curve([grain.encode(25, rung: 0)], smaller: (grain.encode(26, rung: 1), 1.5))
    #expect(abs(curve.at(22).kbps / grain.encode(22, rung: 0).kbps - 1) < 0.1)
  }

  @Test func aCurveGoesThroughItsProbes() {
    let probes = [22, 25.5, 31].map { grain.encode($0, rung: 0) }
    let curve = curve(probes)
    #expect(probes.allSatisfy { curve.at($0.factor) == $0 })
    #expect(abs(curve.at(28).vmaf - grain.encode(28, rung: 0).vmaf) < 0.5)
    #expect(abs(curve.at(28).kbps / grain.encode(28, rung: 0).kbps - 1) < 0.01)
  }
}
