// The search for one ladder: what each rung is to have of each shot once all are probed, and when an encode is near
// enough to that. All of it is a function of the probes, so any node comes to the same.
//
// The top rung has the target, and each other a share of the bits of the one above. What is sharp, as text is, wants
// the source's size even with few bits: so the first smaller rungs may have twins, with the same bits and more size.
// Twins are numbered after the rungs, and have no probes. A twin that would gain little gets its rung's plan.
//
// The top size may be scored on a larger screen than the others. Then the second rung has the target too, on its own
// screen.

import Glibc

public struct Goal: Sendable {
  /// The top rung's mean VMAF, and the least of any of its shots.
  var target: Double
  var floor: Double
  /// Otherwise a rung has one factor for all shots, and no floor.
  var isPerShot: Bool
  /// What the encoder takes; multiples of a quarter.
  var factors: ClosedRange<Double>
  /// An encode within this VMAF of its plan is the final one. Not all frames are scored, which may add half a point.
  static let tolerance = 0.7
  /// The same at the top size.
  public var topTolerance = tolerance

  public init(target: Double, floor: Double, isPerShot: Bool, factors: ClosedRange<Double>) {
    (self.target, self.floor, self.isPerShot, self.factors) = (target, isPerShot ? floor : 0, isPerShot, factors)
  }

  var steps: [Double] { Array(stride(from: factors.lowerBound, through: factors.upperBound, by: RungSearch.step)) }
}

public struct LadderSearch: Sendable {
  public struct Size: Sendable {
    /// Pixels.
    var height: Int
    /// No shot has more, kilobits a second.
    var capKbps: Double

    public init(height: Int, capKbps: Int) { (self.height, self.capKbps) = (height, Double(capKbps)) }
  }

  public struct Subject: Sendable {
    public var seconds: Double
    /// Mean differences of neighbouring pixels and frames of its thumbnails, 0 to 255.
    var spatial: Double
    var temporal: Double
    /// It goes on where the one before has ended, without a cut.
    public var continues: Bool
    /// By size.
    public var probes: [[Point]]

    public init(seconds: Double, spatial: Double, temporal: Double, continues: Bool, probes: [[Point]]) {
      (self.seconds, self.spatial, self.temporal, self.continues) = (seconds, spatial, temporal, continues)
      self.probes = probes
    }
  }

  /// A twin is made only if its size would match its rung's VMAF with this share of the bits.
  private static let maxTwinShare = 0.85
  /// A twin's encode is final if its bitrate is within this ratio of the plan.
  private static let twinTolerance = 1.35
  /// Encodes of one shot and size, and one more for each twin.
  private static let maxProbes = 6
  /// What a shot may cost of its plan's bits, unless the floor wants more: at the source's size grain sets in at once.
  private static let maxOverrun = 1.5
  /// The most that a rung has of the bits of the one above.
  private static let maxShare = 0.6

  let sizes: [Size]
  private let twinSizes: [Int]
  private let topHasOwnScreen: Bool
  let goal: Goal
  let calibration: Calibration

  /// - Parameters:
  ///   - sizes: the largest first.
  ///   - twinSizes: the size of each twin. There are none if the top has its own screen.
  public init(
    sizes: [Size], twinSizes: [Int] = [], topHasOwnScreen: Bool = false, goal: Goal,
    calibration: Calibration = .x264
  ) {
    self.sizes = sizes
    self.twinSizes = twinSizes
    self.topHasOwnScreen = topHasOwnScreen
    self.goal = goal
    self.calibration = calibration
  }

  private func size(ofRung rung: Int) -> Int { rung < sizes.count ? rung : twinSizes[rung - sizes.count] }

  func curve(_ shot: Subject, _ rung: Int) -> Curve {
    // The size that fills the screen on which this one is scored.
    let screen = topHasOwnScreen && rung > 0 ? 1 : 0
    func reduction(_ rung: Int) -> Double { Double(sizes[screen].height) / Double(sizes[rung].height) }
    // Sizes that are nearly the same tell nothing.
    let next = sizes.indices.first { reduction($0) >= 1.3 }
    let traits = Traits(
      top: shot.probes[screen][0], temporal: shot.temporal,
      smaller: next.flatMap { next in shot.probes[next].first.map { ($0, reduction(next)) } }, calibration: calibration)
    return Curve(shot.probes[rung], of: traits, reduction: reduction(rung))
  }

  private func tolerance(_ planned: Point) -> Double { planned.size == 0 ? goal.topTolerance : Goal.tolerance }

  private func floor(_ rung: Int) -> Double { rung == 0 ? goal.floor : -.infinity }

  private func search(_ shots: [Subject], _ rung: Int) -> RungSearch {
    let curves = shots.map { curve($0, size(ofRung: rung)) }
    return RungSearch(curves, seconds: shots.map(\.seconds), caps: sizes.map(\.capKbps), floor: floor(rung), goal: goal)
  }

  // MARK: The plan

  /// - Parameter shots: at least one, each probed at every rung.
  /// - Returns: by rung, the twins last; then by shot.
  public func plan(_ shots: [Subject]) -> [[Point]] {
    var plan = ideals(shots).enumerated().map { rung, ideal in
      ideal.search.keepingProbes(at: ideal.price, within: rung == 0 ? .top : .lower)
    }
    for twin in twinSizes.indices { plan.append(self.plan(shots, twin: twin, after: plan)) }
    return plan
  }

  private func plan(_ shots: [Subject], twin: Int, after others: [Trajectory]) -> Trajectory {
    let own = search(shots, sizes.count + twin)
    let replaced = others[twin + 1]
    let kbps = own.mean(\.kbps, of: replaced)
    let price = own.price(reaching: kbps, of: \.kbps)
    let matching = own.trajectory(at: own.price(reaching: own.mean(\.vmaf, of: replaced), of: \.vmaf))
    // A viewer's renditions must not grow in size as their bitrate falls.
    let fits = twin == 0 || others[others.count - 1][0].size <= twinSizes[twin]
    return fits && own.mean(\.kbps, of: matching) <= Self.maxTwinShare * kbps ? own.trajectory(at: price) : replaced
  }

  /// The best factor for each shot at a rung's own size, whatever was probed.
  func idealFactors(_ shots: [Subject], rung: Int) -> [Double] {
    let ideal = ideals(shots)[rung]
    return ideal.search.trajectory(at: ideal.price).map(\.factor)
  }

  private func ideals(_ shots: [Subject]) -> [(search: RungSearch, price: Double)] {
    let top = search(shots, 0)
    var rungs = [(search: top, price: top.price(forTarget: goal.target))]
    for rung in sizes.indices.dropFirst() {
      let (own, above) = (search(shots, rung), rungs[rung - 1])
      let kbps = above.search.mean(\.kbps, of: above.search.trajectory(at: above.price))
      if topHasOwnScreen, rung == 1 {
        let lowest = own.price(reaching: Self.maxShare * kbps, of: \.kbps)
        rungs.append((own, max(lowest, own.price(reaching: goal.target, of: \.vmaf))))
      } else {
        rungs.append((own, own.price(reaching: share(rung) * kbps, of: \.kbps)))
      }
    }
    return rungs
  }

  /// What a rung has of the bits of the one above: steps that are worth a player's taking, and about where the sizes'
  /// curves cross.
  private func share(_ rung: Int) -> Double {
    min(Self.maxShare, pow(Double(sizes[rung].height) / Double(sizes[rung - 1].height), 1.7))
  }

  // MARK: The final encode

  /// At which factor a shot is to be encoded next, in the planned size; nil when one of its probes will do.
  public func nextFactor(of shot: Subject, rung: Int, planned: Point) -> Double? {
    if planned.size != size(ofRung: rung) { return nil }
    let probes = shot.probes[planned.size]
    guard probes.contains(where: { $0.factor == planned.factor }) else { return planned.factor }
    let (chosen, limits) = (choice(of: shot, rung: rung, planned: planned), limits(shot, rung))
    let isNear = !goal.isPerShot || miss(of: chosen, planned, rung: rung) <= 1
    // A picture that costs next to nothing may well be better than it has to be.
    let isFree = chosen.vmaf > planned.vmaf && chosen.kbps < sizes[size(ofRung: rung)].capKbps / 400
    let isTooDear = probes.contains { $0.vmaf <= planned.vmaf + tolerance(planned) && overruns($0, planned) }
    let isSaturated = chosen.vmaf < planned.vmaf && Self.isSaturated(probes)
    let isSpent = probes.count >= Self.maxProbes + twinSizes.count
    if limits.hold(chosen) && (isNear || isFree || isTooDear || isSaturated) || isSpent { return nil }
    let allowed = limits.allowed(goal.steps.map(curve(shot, planned.size).at), measured: probes)
    let least = min(limits.lowestFactor(after: probes), goal.factors.upperBound)
    let next = max(nearest(allowed, to: planned, rung: rung).factor, least)
    return probes.contains { $0.factor == next } ? nil : next
  }

  /// Whether more bits have added nothing to the score, as in a black shot.
  private static func isSaturated(_ probes: [Point]) -> Bool {
    let best = probes.sorted { $0.factor < $1.factor }
    return best.count > 1 && best[1].factor - best[0].factor >= 2 && abs(best[0].vmaf - best[1].vmaf) < 0.1
  }

  /// The probe that is published.
  public func choice(of shot: Subject, rung: Int, planned: Point) -> Point {
    let probes = shot.probes[planned.size]
    let allowed = limits(shot, rung).allowed(probes, measured: probes)
    let thrifty = allowed.filter { !overruns($0, planned) }
    return nearest(thrifty.isEmpty ? allowed : thrifty, to: planned, rung: rung)
  }

  /// Whether an encode that the target does not need costs far more than planned: grain has set in, or the score cannot
  /// rise further.
  private func overruns(_ point: Point, _ planned: Point) -> Bool {
    let isLimited = planned.size > 0 || planned.vmaf > goal.target + 2
    let maxKbps = max(Self.maxOverrun * planned.kbps, sizes[planned.size].capKbps / 25)
    return goal.isPerShot && isLimited && point.kbps > maxKbps
  }

  private func limits(_ shot: Subject, _ rung: Int) -> Limits {
    Limits(caps: sizes.map(\.capKbps), seconds: shot.seconds, floor: floor(rung))
  }

  /// How far an encode is from its plan; up to 1 is near enough. A twin aims at its rung's bitrate, and all others at
  /// a VMAF.
  private func miss(of point: Point, _ planned: Point, rung: Int) -> Double {
    if rung >= sizes.count, planned.size == size(ofRung: rung) {
      return abs(log(point.kbps / planned.kbps)) / log(Self.twinTolerance)
    }
    return abs(point.vmaf - planned.vmaf) / tolerance(planned)
  }

  /// The one at the planned factor, wherever that is near enough.
  private func nearest(_ points: [Point], to planned: Point, rung: Int) -> Point {
    func distance(_ point: Point) -> Double {
      guard goal.isPerShot else { return abs(point.factor - planned.factor) }
      let miss = miss(of: point, planned, rung: rung)
      return point.factor == planned.factor && miss <= 1 ? -1 : miss
    }
    return points.min { distance($0) < distance($1) } ?? planned
  }

  /// The twins that are no better than their rungs, or too near to the bitrate above to be a step down.
  /// - Parameter chosen: by rung, the twins last; then by shot.
  public func uselessTwins(_ chosen: [[Point]], seconds: [Double]) -> [Int] {
    var useless: [Int] = []
    var above = chosen[0]
    for twin in twinSizes.indices {
      let own = chosen[sizes.count + twin]
      let replaced = chosen[twin + 1]
      let isBetter = own.mean(\.vmaf, weights: seconds) > replaced.mean(\.vmaf, weights: seconds)
      let isStep = own.mean(\.kbps, weights: seconds) <= 0.8 * above.mean(\.kbps, weights: seconds)
      let isUseful = isBetter && isStep && own[0].size >= above[0].size
      if !isUseful { useless.append(sizes.count + twin) }
      above = isUseful ? own : replaced
    }
    return useless
  }

  // MARK: For people

  /// A rung's curve over the whole title, around what it has: each shot's factor is moved alike.
  /// - Parameter chosen: by shot.
  public func titleCurve(_ shots: [Subject], rung: Int, around chosen: [Point]) -> [Point] {
    let seconds = shots.map(\.seconds)
    return stride(from: 7.0, through: -7, by: -1).map { steps in
      let moved = zip(shots, chosen).map { curve($0, $1.size).at($1.factor + steps) }
      return Point(
        factor: moved.mean(\.factor, weights: seconds), kbps: moved.mean(\.kbps, weights: seconds),
        vmaf: max(0, moved.mean(\.vmaf, weights: seconds)), size: size(ofRung: rung))
    }
  }

  /// What a shot is expected to be worth at a bitrate.
  public func vmaf(of shot: Subject, rung: Int, atKbps kbps: Double) -> Double {
    let points = stride(from: 5.0, through: 51, by: 0.5).lazy.map(curve(shot, size(ofRung: rung)).at)
    return max(0, points.first { $0.kbps <= kbps }?.vmaf ?? 0)
  }
}
