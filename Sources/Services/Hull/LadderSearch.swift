// The search for one ladder: where to probe a shot first, what each rung is to have of each shot once all are probed,
// and when an encode is near enough to that. All of it is a function of the probes, so any node comes to the same.
//
// A rung keeps one size, since many devices cannot change it within a stream. The top one has the target; each other
// stands where its size is on the title's convex hull, that is, clearly better than the size above at as many bits.

import Glibc

public struct Goal: Sendable {
  /// The top rung's mean VMAF, and the least of any of its shots.
  var target: Double
  var floor: Double
  /// Otherwise a rung has one factor for all shots, and no floor.
  var isPerShot: Bool
  /// What the encoder takes; multiples of a quarter.
  var factors: ClosedRange<Double>

  public init(target: Double, floor: Double, isPerShot: Bool, factors: ClosedRange<Double>) {
    (self.target, self.floor, self.isPerShot, self.factors) = (target, isPerShot ? floor : 0, isPerShot, factors)
  }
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
    var seconds: Double
    /// Mean differences of neighbouring pixels and frames of its thumbnails, 0 to 255.
    var spatial: Double
    var temporal: Double
    /// It goes on where the one before has ended, without a cut.
    var continues: Bool
    /// By rung.
    public var probes: [[Point]]

    public init(seconds: Double, spatial: Double, temporal: Double, continues: Bool, probes: [[Point]]) {
      (self.seconds, self.spatial, self.temporal, self.continues) = (seconds, spatial, temporal, continues)
      self.probes = probes
    }
  }

  /// An encode that is so near to its plan is the final one; VMAF.
  private static let tolerance = 1.0
  /// Encodes of one shot and rung.
  private static let maxProbes = 6
  /// What a rung may have of the bits of the one above, so that players have steps that are worth taking.
  private static let shares = [0.6, 0.54, 0.48, 0.42, 0.36]

  private let sizes: [Size]
  private let goal: Goal

  /// - Parameter sizes: the largest first.
  public init(sizes: [Size], goal: Goal) { (self.sizes, self.goal) = (sizes, goal) }

  private func curve(_ shot: Subject, _ rung: Int) -> Curve {
    func reduction(_ rung: Int) -> Double { Double(sizes[0].height) / Double(sizes[rung].height) }
    // Sizes that are nearly the same tell nothing.
    let next = sizes.indices.first { reduction($0) >= 1.3 }
    let top = Curve(
      shot.probes[0], smaller: next.flatMap { next in shot.probes[next].first.map { ($0, reduction(next)) } })
    return rung == 0 ? top : Curve(shot.probes[rung], below: top, reduction: reduction(rung))
  }

  private func floor(_ rung: Int) -> Double { rung == 0 ? goal.floor : -.infinity }

  private func search(_ shots: [Subject], _ rung: Int) -> RungSearch {
    RungSearch(
      shots.map { curve($0, rung) }, seconds: shots.map(\.seconds), capKbps: sizes[rung].capKbps, floor: floor(rung),
      goal: goal)
  }

  // MARK: The first probe

  /// The factor at which to probe a shot first: by how much it moves, corrected by what the shots before it have
  /// turned out to want, the more the more alike they are. The top rung comes first, and tells the others more.
  /// - Parameter known: those before it, probed at every rung.
  public func firstFactor(of shot: Subject, rung: Int, after known: [Subject]) -> Double {
    let weights = known.indices.map { known[$0].likeness(to: shot) * (shot.continues && $0 == known.count - 1 ? 8 : 1) }
    let ideal = known.isEmpty ? [] : ideals(known).map { $0.search.trajectory(at: $0.price).map(\.factor) }
    func corrected(_ usual: Double, by seen: (Int) -> Double) -> Double {
      let doubt = 0.5
      return known.indices.reduce(doubt * usual) { $0 + weights[$1] * seen($1) } / weights.reduce(doubt, +)
    }
    guard rung > 0 else {
      let usual = 26 + log(max(1, 98 - goal.target) / 5) / 0.145
      return snapped(shot.lead + corrected(usual) { ideal[0][$0] - known[$0].lead })
    }
    let all = search(known + [shot], 0)
    let top = all.trajectory(at: all.price(reaching: goal.target, of: \.vmaf))[known.count].factor
    return snapped(top + corrected(1 + Double(rung)) { ideal[rung][$0] - ideal[0][$0] })
  }

  private func snapped(_ factor: Double) -> Double {
    min(max((factor / RungSearch.step).rounded() * RungSearch.step, goal.factors.lowerBound), goal.factors.upperBound)
  }

  // MARK: The plan

  /// - Parameter shots: at least one, each probed at every rung.
  /// - Returns: by rung, then by shot.
  public func plan(_ shots: [Subject]) -> [[Point]] {
    ideals(shots).enumerated().map { rung, ideal in
      ideal.search.keepingProbes(at: ideal.price, waste: rung == 0 ? 0.04 : 0.08, tolerance: rung == 0 ? 0.4 : 4)
    }
  }

  private func ideals(_ shots: [Subject]) -> [(search: RungSearch, price: Double)] {
    let top = search(shots, 0)
    var rungs = [(search: top, price: top.price(reaching: goal.target, of: \.vmaf))]
    for rung in sizes.indices.dropFirst() {
      let own = search(shots, rung)
      rungs.append((own, price(of: own, below: rungs[rung - 1].search, at: rungs[rung - 1].price)))
    }
    return rungs
  }

  /// The most bits at which a size is as good as the one above is with a twentieth more; else where it comes nearest.
  private func price(of own: RungSearch, below above: RungSearch, at abovePrice: Double) -> Double {
    let upper = above.trajectory(at: abovePrice)
    var best = (price: 0.0, lead: -Double.infinity)
    for share in Self.shares where best.lead < 0 {
      let price = own.price(reaching: share * above.mean(\.kbps, of: upper), of: \.kbps)
      let lower = own.trajectory(at: price)
      let steps = log(above.mean(\.kbps, of: upper) / own.mean(\.kbps, of: lower) / 1.05) / Curve.usualFall
      let rival = zip(above.curves, upper).map { $0.at($1.factor + steps) }
      let lead = own.mean(\.vmaf, of: lower) - above.mean(\.vmaf, of: rival)
      if lead > best.lead { best = (price, lead) }
    }
    return best.price
  }

  // MARK: The final encode

  /// At which factor a shot is to be encoded next; nil when one of its probes will do.
  public func nextFactor(of shot: Subject, rung: Int, planned: Point) -> Double? {
    let probes = shot.probes[rung]
    guard probes.contains(where: { $0.factor == planned.factor }) else { return planned.factor }
    let (chosen, limits) = (choice(of: shot, rung: rung, planned: planned), limits(shot, rung))
    let isNear = !goal.isPerShot || abs(chosen.vmaf - planned.vmaf) <= Self.tolerance
    // A picture that costs next to nothing may well be better than it has to be.
    let isFree = chosen.vmaf > planned.vmaf && chosen.kbps < sizes[rung].capKbps / 100
    if limits.hold(chosen) && (isNear || isFree) || probes.count >= Self.maxProbes { return nil }
    let curve = curve(shot, rung)
    let factors = stride(from: goal.factors.lowerBound, through: goal.factors.upperBound, by: RungSearch.step)
    let next = nearest(limits.allowed(factors.map(curve.at), of: curve), to: planned)
    return probes.contains { $0.factor == next.factor } ? nil : next.factor
  }

  /// The probe that is published.
  public func choice(of shot: Subject, rung: Int, planned: Point) -> Point {
    nearest(limits(shot, rung).allowed(shot.probes[rung], of: curve(shot, rung)), to: planned)
  }

  private func limits(_ shot: Subject, _ rung: Int) -> Limits {
    Limits(capKbps: sizes[rung].capKbps, seconds: shot.seconds, floor: floor(rung))
  }

  /// By VMAF; the one at the planned factor, wherever that is near enough.
  private func nearest(_ points: [Point], to planned: Point) -> Point {
    func distance(_ point: Point) -> Double {
      guard goal.isPerShot else { return abs(point.factor - planned.factor) }
      let gap = abs(point.vmaf - planned.vmaf)
      return point.factor == planned.factor && gap <= Self.tolerance ? -1 : gap
    }
    return points.min { distance($0) < distance($1) } ?? planned
  }

  // MARK: For people

  /// A size's curve over the whole title, around what its rung has: each shot's factor is moved alike.
  /// - Parameter chosen: by shot.
  public func titleCurve(_ shots: [Subject], rung: Int, around chosen: [Point]) -> [Point] {
    let search = search(shots, rung)
    return stride(from: 7.0, through: -7, by: -1).map { steps in
      let moved = zip(search.curves, chosen).map { $0.at($1.factor + steps) }
      return Point(
        factor: search.mean(\.factor, of: moved), kbps: search.mean(\.kbps, of: moved),
        vmaf: max(0, search.mean(\.vmaf, of: moved)))
    }
  }

  /// What a shot is expected to be worth at a bitrate.
  public func vmaf(of shot: Subject, rung: Int, atKbps kbps: Double) -> Double {
    let points = stride(from: 5.0, through: 51, by: 0.5).lazy.map(curve(shot, rung).at)
    return max(0, points.first { $0.kbps <= kbps }?.vmaf ?? 0)
  }
}

extension LadderSearch.Subject {
  /// What moves costs more bits for each point of VMAF, and so gets a higher factor at the same slope.
  fileprivate var lead: Double { min(max(0.7 * log((temporal + 0.02) / 0.7), -1.5), 1.5) }

  /// 1 for the same complexity, less for another; and more for a longer shot, up to two seconds.
  fileprivate func likeness(to other: Self) -> Double {
    let apart = abs(log((spatial + 1) / (other.spatial + 1))) + abs(log((temporal + 0.1) / (other.temporal + 0.1))) / 2
    return min(1, seconds / 2) / (1 + apart)
  }
}
